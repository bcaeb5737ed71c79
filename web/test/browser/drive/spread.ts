import type { Tab } from './tab.js';

/**
 * Makes a topic of three partitions of which each broker leads one. On a busy machine a broker may be fenced just then,
 * and is given none: so it is made again until that is so.
 */
export function spreadTopic(tab: Tab, name: string, replicationFactor: 1 | 3): Promise<void> {
  return tab.look(
    `const cluster = await ottla.ready;
     for (;;) {
       await cluster.createTopic({ ...of, partitions: 3 });
       const { partitions } = (await cluster.topics()).find(({ name }) => name === of.name);
       if (new Set(partitions.map(({ replicas }) => replicas[0])).size === 3) return;
       await cluster.deleteTopic(of.name);
     }`,
    { name, replicationFactor },
  );
}
