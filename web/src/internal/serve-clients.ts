/** The producers and consumers that the page has opened, by number. */

import type { NativeCluster, NativeConsumer, NativeProducer } from './native.js';

type Kept = { producer: NativeProducer } | { consumer: NativeConsumer };

export class ServedClients {
  readonly #clients = new Map<number, Kept>();
  #next = 1;

  open(cluster: NativeCluster, [kind, clientId, configs]: unknown[]): number {
    const name = String(clientId);
    const client =
      kind === 'producer'
        ? { producer: cluster.openProducer(name, configs) }
        : { consumer: cluster.openConsumer(name, configs) };
    this.#clients.set(this.#next, client);
    return this.#next++;
  }

  ask(number: unknown, what: unknown, signal: AbortSignal): Promise<unknown> {
    const client = this.#clients.get(number as number);
    if (!client) throw { code: 'closed', retriable: false, detail: 'this client has ended' };
    if ('consumer' in client) return client.consumer.ask(what, signal);
    if (what === 'flush' || what === 'look') return client.producer[what]();
    const { transaction, offsets, group } = what as Record<string, unknown>;
    if (group !== undefined) return client.producer.sendOffsets(offsets, group);
    return transaction === undefined
      ? client.producer.send(what, signal)
      : client.producer.transact(String(transaction));
  }

  endAll(): void {
    for (const number of [...this.#clients.keys()]) this.end(number);
  }

  end(number: unknown): void {
    const client = this.#clients.get(number as number);
    this.#clients.delete(number as number);
    if (client) ('consumer' in client ? client.consumer : client.producer).free();
  }
}
