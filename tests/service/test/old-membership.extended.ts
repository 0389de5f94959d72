/** Repeats the tests of membership on old clusters. `old-clusters.extended.ts` has the rest of a cluster's life cycle. */
import { expect, test } from 'vitest';
import { FIRST_INDEX, repeatOnOldClusters } from './old-cluster.ts';
import { PROTOCOL_NAMES, scenario } from './scenario.ts';

repeatOnOldClusters(['./membership.test.ts', './membership-guarantees.test.ts', './learners.test.ts']);

test.each(PROTOCOL_NAMES)(
  'paxos P30: a cluster starts with an old log, and replaces a disk, on %s',
  async (protocol) => {
    const s = await scenario(protocol);
    await s.wipe('n3');
    await s.run(s.start('n3'));
    expect(s.member('n3').node.status().incarnation).toBeGreaterThan(FIRST_INDEX);
  },
);
