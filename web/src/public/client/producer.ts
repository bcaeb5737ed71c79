/** Sends records: partitioned, gathered in batches and sent again as Kafka's own producer does. */

import { LazyClient, type Clients, type NewMessage, type TransactionStep } from '../../internal/clients.js';
import { checkNames, checkRecords, RECORD } from '../../internal/given.js';
import type { ClusterOptions, NewRecord, Pipeline, ProduceRequest } from '../types.js';
import type { GroupMetadata, PartitionOffset } from './consumer.js';

export interface ProducerOptions {
  /** By Kafka's names: 'linger.ms', 'acks', 'enable.idempotence', … */
  config?: ClusterOptions['config'];
}

export interface Message extends NewRecord {
  /** Default: by the key, else where there is room. */
  partition?: number;
}

export interface SendOptions extends Pick<ProduceRequest, 'acks' | 'compression' | 'signal'> {}

/** Where a message went. */
export interface Sent {
  topic: string;
  partition: number;
  /** -1 with acks=0. */
  offset: bigint;
}

export class Producer implements AsyncDisposable {
  readonly #client: LazyClient;
  /** Since it was connected. Whether one is open is for the engine to say. */
  #hasBegunTransactions = false;

  constructor(clients: Clients, clientId: string, { config }: ProducerOptions) {
    this.#client = new LazyClient(() => clients.open('producer', clientId, config));
  }

  /** Rejects with INVALID_CONFIG for configs that Kafka's producer does not take. */
  async connect(): Promise<void> {
    await this.#client.opened();
  }

  /** One for each message, in order. */
  send({ topic, messages, ...options }: { topic: string; messages: Message[] } & SendOptions): Promise<Sent[]> {
    return this.sendBatch({ topicMessages: [{ topic, messages }], ...options });
  }

  /** Rejects with what the first message was refused for. Others may have been kept. */
  async sendBatch({
    topicMessages,
    signal,
    ...options
  }: { topicMessages: { topic: string; messages: Message[] }[] } & SendOptions): Promise<Sent[]> {
    checkNames<SendOptions>('options', options, { acks: 1, compression: 1, signal: 1 });
    for (const { messages } of topicMessages) checkRecords(messages, { ...RECORD, partition: 1 });
    const messages = topicMessages.flatMap(({ topic, messages }) =>
      messages.map(({ partition, ...record }): NewMessage => {
        return { topic, record: copyOf(record), ...(partition === undefined ? {} : { partition }) };
      }),
    );
    if (messages.length === 0) return [];
    const kept = (await this.#client.ask({ messages, ...options }, signal)) as Omit<Sent, 'topic'>[];
    return kept.map((sent, index) => ({ topic: messages[index]!.topic, ...sent }));
  }

  /** Takes its 'transactional.id': whoever had it can do no more, and what was left open is aborted. */
  async initTransactions(): Promise<void> {
    await this.#transact('init');
  }

  /** What is sent from here on counts as a whole, or not at all. A send that is refused for its arguments is no part of it. */
  async beginTransaction(): Promise<void> {
    this.#hasBegunTransactions = true;
    await this.#transact('begin');
  }

  /**
   * Up to where a consumer has read, which counts with what is sent or not at all: so each record has its effect exactly once.
   * That consumer needs 'enable.auto.commit=false', and has to `seek` back after an abort. Where the group refuses them, as it
   * does once their partitions are somebody else's, the transaction can only be aborted.
   */
  async sendOffsetsToTransaction(offsets: PartitionOffset[], group: GroupMetadata): Promise<void> {
    checkNames("a group's metadata", group, { groupId: 1, memberId: 1, generationId: 1, groupInstanceId: 1 });
    await this.#client.ask({ offsets, group });
  }

  async commitTransaction(): Promise<void> {
    await this.#transact('commit');
  }

  async abortTransaction(): Promise<void> {
    await this.#transact('abort');
  }

  async #transact(step: TransactionStep): Promise<void> {
    await this.#client.ask({ transaction: step });
  }

  /** What it is up to: each batch, until it is answered. */
  async look(): Promise<Pipeline> {
    return (await this.#client.ask('look')) as Pipeline;
  }

  /** Done when everything is answered that was sent before. Nothing waits for more records meanwhile. */
  async flush(): Promise<void> {
    await this.#client.settle('flush');
  }

  /**
   * Sends what is left first, and aborts a transaction that is open, since readers of what is committed wait for its end. Without
   * a coordinator that is tried for 'default.api.timeout.ms'.
   */
  async disconnect(): Promise<void> {
    const aborted = this.#hasBegunTransactions && this.abortTransaction().catch(() => {});
    this.#hasBegunTransactions = false;
    await Promise.all([aborted, this.#client.leave('flush')]);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.disconnect();
  }
}

/** It reaches the engine after `send` has returned, and its caller may have filled the same bytes or date anew by then. */
function copyOf(record: NewRecord): NewRecord {
  const own = (part: unknown) => (part instanceof Uint8Array && part.length > 0 ? new Uint8Array(part) : part);
  const { key, value, headers, timestamp } = record;
  const ownHeaders =
    Array.isArray(headers) && headers.map(header => (Array.isArray(header) ? header.map(own) : header));
  return {
    ...record,
    key: own(key),
    value: own(value),
    ...(ownHeaders && { headers: ownHeaders }),
    ...(timestamp instanceof Date && { timestamp: new Date(timestamp) }),
  } as NewRecord;
}
