/** The state check that a restarted member runs in `close()`. */
import { describe, expect, test } from 'vitest';
import { IDS, PROTOCOLS, virtualCluster } from './virtual-cluster.ts';

describe.each(PROTOCOLS)('%s', (_, testCluster) => {
  test.each([
    ['together', [IDS]],
    ['one before the others', [['n1'], ['n2', 'n3']]],
  ])('restarted members that close %s wait for no timeout', async (_, groups) => {
    const { cluster, clock, run, advance, member } = await virtualCluster(testCluster);
    await run(Promise.all(IDS.map((id) => cluster.restart(id))));
    await advance(200);

    for (const group of groups) {
      await run(member(group[0]).call.add(1));
      const startMs = clock.now();
      await run(Promise.all(group.map((id) => member(id).close())));
      expect(clock.now() - startMs).toBeLessThanOrEqual(80);
    }
  });
});
