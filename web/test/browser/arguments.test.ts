/** The package as JavaScript without types may call it: each part of each argument is wrong once. */

import { afterEach, describe, expect, test } from 'vitest';
import { BROWSERS } from './drive/browsers.js';
import { PAGE } from './drive/built.js';
import { oneTab } from './drive/site.js';
import type { Tab } from './drive/tab.js';
import { MISCALL } from './page/miscall.js';
import { PRELUDE } from './page/prelude.js';

describe.each(BROWSERS)('in %s', (_, startBrowser) => {
  let tab: Tab;

  oneTab(PAGE, startBrowser, async (opened, { origin }) => {
    tab = opened;
    await tab.open(`${origin}/`);
  });
  afterEach(() => expect(tab.errors.splice(0)).toEqual([]));

  test('what is of another type or has no such name is refused, and the cluster goes on', async () => {
    const found = await tab.look<{ tried: number; problems: string[] }>(`${PRELUDE} return ${MISCALL}(Cluster);`);
    expect(found.problems).toEqual([]);
    expect(found.tried).toBeGreaterThan(400);
  });

  test('a name that is not known is not passed over, and a text is no record', async () => {
    const told = await tab.look<string[]>(`${PRELUDE}
      const kafka = new first.client.Kafka({ brokers: first.bootstrap });
      const calls = [
        () => Cluster.start('mine'),
        () => Cluster.import(new Blob(), { nmae: 'mine', replace: true }),
        () => kafka.admin().createTopics({ topics: [{ name: 'n', numPartitions: 3 }] }),
        () => kafka.admin().createTopics({ topics: [{ name: 'n', configs: { 'retention.ms': 1000 } }] }),
        () => kafka.admin().deleteTopics({ topics: 'name' }),
        () => kafka.producer({ transactionalId: 'x' }),
        () => kafka.producer().send({ topic: 'n', messages: ['hello'] }),
        () => kafka.producer().send({ topic: 'n', messages: [{ key: 'k', vaule: 'v' }] }),
        () => kafka.consumer({ groupID: 'g' }),
        () => kafka.consumer().run({ eachMessage() {}, autoCommit: false }),
        () => kafka.consumer().messages({ singal: AbortSignal.abort() }).next(),
        () => new first.client.Kafka({ clientID: 'mine' }),
      ];
      return Promise.all(calls.map(call => Promise.resolve().then(call).then(() => 'taken', why => why.message)));`);
    const named = [
      'an object',
      'nmae',
      'numPartitions',
      'retention.ms',
      'an array',
      'transactionalId',
      'an object',
      'vaule',
      'groupID',
      'autoCommit',
      'singal',
      'clientID',
    ];
    expect(told).toEqual(named.map(word => expect.stringMatching(`^INVALID_REQUEST: .*${word}`)));
  });

  test('a start is called off before, and while its engine is being loaded', async () => {
    const told = await tab.look(`${PRELUDE}
      const opens = [signal => Cluster.start({ storage: 'memory', signal }), signal => ottla.Lab.open('ottla 1', { signal })];
      return Promise.all(opens.flatMap(open => [AbortSignal.abort(), AbortSignal.timeout(0)].map(open).map(refusal)));`);
    expect(told).toEqual(Array(4).fill('aborted'));
  });
});
