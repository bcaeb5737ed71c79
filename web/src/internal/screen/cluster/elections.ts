/** Which partitions have got another leader since the last look. */

import { partitionsOf, type Host } from '../../quorum.js';

export interface Election {
  topic: string;
  partition: number;
  from: number;
  to: number;
}

export class Elections {
  /** By topic id and partition: the last leader there was. */
  #leaders = new Map<string, number>();

  /** Nothing at the first look, and nothing of a topic that was not there before. */
  look(hosts: readonly Host[]): Election[] {
    const before = this.#leaders;
    this.#leaders = new Map();
    return partitionsOf(hosts).flatMap(({ topic, index, leader, on }) => {
      const [any] = on.values();
      const name = `${any?.topicId}-${index}`;
      const from = before.get(name) ?? leader;
      // Once those that run have deleted a topic, one that is down still says that it leads.
      const to = hosts.some(({ id, state }) => id === leader && state !== 'down') ? leader : from;
      this.#leaders.set(name, to);
      return from < 0 || to === from ? [] : [{ topic, partition: index, from, to }];
    });
  }
}
