/**
 * Clients in kafkajs's shape, by the engine's own producer and consumer:
 *
 *     const { Kafka } = cluster.client;
 *     const kafka = new Kafka({ clientId: 'web' });
 *
 * Differs from kafkajs: offsets are bigint, times are Date, keys and values come as Uint8Array; configs have Kafka's names;
 * whatever waits takes an AbortSignal, and all of them can be held by `await using`.
 */

import type { Clients } from '../../internal/clients.js';
import { checkNames } from '../../internal/given.js';
import { Admin } from './admin.js';
import { Consumer, type ConsumerOptions } from './consumer.js';
import { Producer, type ProducerOptions } from './producer.js';

export interface KafkaOptions {
  /** Default 'ottla'. */
  clientId?: string;
}

export class Kafka {
  readonly #clients: Clients;
  readonly #clientId: string;

  constructor(clients: Clients, options: KafkaOptions = {}) {
    checkNames('a client', options, { clientId: 1 }, ['brokers']);
    const { clientId = 'ottla' } = options;
    this.#clients = clients;
    this.#clientId = clientId;
  }

  producer(options: ProducerOptions = {}): Producer {
    checkNames('a producer', options, { config: 1 });
    return new Producer(this.#clients, this.#clientId, options);
  }

  consumer(options: ConsumerOptions = {}): Consumer {
    checkNames('a consumer', options, { groupId: 1, config: 1 });
    return new Consumer(this.#clients, this.#clientId, options);
  }

  admin(): Admin {
    return new Admin(this.#clients, this.#clientId);
  }
}
