/**
 * Faults in the Worker that the page starts, ordered by its page: what runs before the Worker's own script, and what a
 * test's code in the page calls. Functions go over as their own text.
 */

import { INSTALL_FAULTS, type FaultKind, type Faults } from './faults.js';

export type Order = { arm: [FaultKind, number] } | { disarm: true } | { panic: true } | { tell: true };
export interface Told {
  hit: string | undefined;
  durabilities: string[];
}

function takeOrders(faults: Faults): void {
  const orders = new BroadcastChannel('faults');
  orders.onmessage = ({ data }: { data: Order }) => {
    if ('arm' in data) faults.arm(...data.arm);
    if ('disarm' in data) faults.disarm();
    if ('panic' in data) faults.onWrite = () => queueMicrotask(panic);
    orders.postMessage({ hit: faults.hit, durabilities: faults.durabilities });
  };

  interface Live {
    cutLink(from: number, to: number, isCut: boolean): void;
    brokers(): unknown;
  }
  let live: Live | undefined;
  const { register } = FinalizationRegistry.prototype;
  FinalizationRegistry.prototype.register = function (target, ...rest) {
    if (typeof target === 'object' && 'cutLink' in target && 'brokers' in target) live = target as Live;
    return register.call(this, target, ...rest);
  };

  /** A link is cut while it is told which ones are, which no caller can do: a borrow of the engine's own is broken. */
  function panic(): void {
    const { set } = Reflect;
    Reflect.set = (...given: Parameters<typeof set>) => {
      if (given[1] === 'unheard') {
        Reflect.set = set;
        live!.cutLink(1, 2, true);
      }
      return set(...given);
    };
    live!.brokers();
  }
}

/**
 * An engine that can have no Workers for its brokers runs all of them itself: whoever orders a fault knows whom it meets,
 * and only one takes orders. Two would take each other's answers for some.
 */
export const IN_WORKER = `
  if (name === 'ottla broker') throw new Error('only one Worker here');
  (${takeOrders})((${INSTALL_FAULTS})());`;

/** `order(…)` for a test's code in the page: gives what the Worker tells once the order is carried out. */
export const ORDER = `
  const order = order => new Promise(told => {
    const orders = new BroadcastChannel('faults');
    orders.onmessage = ({ data }) => (orders.close(), told(data));
    orders.postMessage(order);
  });
`;
