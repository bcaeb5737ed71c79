/** A tab lives for minutes, and is opened again and again (decision 41). */

import { afterEach, describe, expect, test } from 'vitest';
import { BROWSERS } from './drive/browsers.js';
import { PAGE } from './drive/built.js';
import { oneTab } from './drive/site.js';
import type { Tab } from './drive/tab.js';
import { PRELUDE } from './page/prelude.js';

describe.each(BROWSERS)('in %s', (_, startBrowser) => {
  let tab: Tab;

  oneTab(PAGE, startBrowser, async (opened, { origin }) => {
    tab = opened;
    await tab.open(`${origin}/`);
    await tab.look('await (await ottla.ready).stop()');
  });
  afterEach(() => expect(tab.errors.splice(0)).toEqual([]));

  test.each([1, 3])('the members of the last life are gone, and their offsets are there: %i brokers', async brokers => {
    const found = await tab.look(
      `${PRELUDE}
      const options = { name: 'members-' + of, brokers: of, config: { 'group.initial.rebalance.delay.ms': '0' } };
      const groups = { classic: { 'group.protocol': 'classic' }, consumer: {}, static: { 'group.instance.id': 'i' } };
      const live = async (cluster, value) => {
        await cluster.produce({ topic: 't', partition: 0, records: [{ value }] });
        const had = await Promise.all(Object.entries(groups).map(async ([groupId, config]) => {
          const member = new cluster.client.Kafka().consumer({ groupId, config });
          await member.subscribe({ topics: ['t'], fromBeginning: true });
          const { message } = await new Promise(eachMessage => member.run({ eachMessage }));
          await member.commitOffsets([{ topic: 't', partition: 0, offset: message.offset + 1n }]);
          await member.stop();
          return text(message.value);
        }));
        cluster.kill();
        return had;
      };
      const before = await Cluster.start(options);
      await before.createTopic({ name: 't', partitions: 1 });
      await live(before, 'old');
      const again = await Cluster.start(options);
      const members = (await new again.client.Kafka().admin().describeGroups()).map(group => group.members.length);
      return members.some(count => count > 0) ? { members } : { members, had: await live(again, 'new') };`,
      brokers,
    );
    expect(found).toEqual({ members: [0, 0, 0], had: ['new', 'new', 'new'] });
  });

  test('what was decided long ago takes no room', async () => {
    const found = await tab.look<{ stored: number; had: string[] }>(`${PRELUDE}
      const before = await Cluster.start({ name: 'decided' });
      // So many may have so long a list.
      await before.createTopic({ name: 't', partitions: 60 });
      await before.produce({ topic: 't', partition: 0, records: [{ value: 'kept' }] });
      // 6 MB for each broker, in few decisions.
      for (let round = 0; round < 200; round++)
        await before.alterConfigs('t', { 'leader.replication.throttled.replicas': Array.from({ length: 3_000 }, (_, at) => 1e6 + round + at + ':1').join() });
      before.kill();
      const again = await Cluster.start({ name: 'decided' });
      const found = { stored: (await again.status()).storedBytes, had: await values(again, 't', 0) };
      await again.stop();
      return found;`);
    expect(found.had).toEqual(['kept']);
    expect(found.stored).toBeLessThan(9_000_000);
  });
});
