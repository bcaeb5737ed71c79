import type { FromEngine, Port, ToEngine } from '../../src/internal/protocol.js';

/** A port whose other end is the test. */
export function port() {
  const sent: ToEngine[] = [];
  const listeners: ((event: MessageEvent) => void)[] = [];
  const near: Port = {
    postMessage: message => void sent.push(message as ToEngine),
    addEventListener: (_, listener) => void listeners.push(listener),
  };
  const say = (data: FromEngine) => listeners.forEach(listener => listener({ data } as MessageEvent));
  return { near, sent, say };
}
