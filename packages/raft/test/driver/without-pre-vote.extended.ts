/**
 * The known stall without pre-vote, and its remedy. In this seed, n2 has an outdated log and 220 ms flushes. It raises the
 * term about once a second, which is how long the other two voters take to store their own votes.
 */
import { drawnOptionsSystem, logNodes } from '@dsys/scenario-kit/lasting';
import { STALLED, simulateService } from '@dsys/sim';
import { expect, test } from 'vitest';
import { RAFT_NODE } from '../../sim/option-tables.js';
import { systems } from '../../sim/options.systems.js';
import { RaftNode } from '../../src/driver/index.js';

const scenario = systems['raft-options'];
const RUN = { ...scenario.options, seed: 56201114 };
const RESTART_AT_MS = 55_000;

test('an outdated voter with a faster disk stalls the cluster, and raft-options discounts the seed', async () => {
  expect((await simulateService(scenario.system, RUN)).violation?.invariant).toBe(STALLED);
  expect(await scenario.runSeed(RUN)).toMatchObject({ violation: null, discounted: expect.stringContaining('stall') });
});

test('the stall ends once the members restart with pre-vote', async () => {
  const subject = logNodes(RaftNode);
  const startMember = (machine) => {
    const { env, cluster, options } = machine;
    const leftMs = RESTART_AT_MS - cluster.nowMs();
    if (leftMs > 0) env.clock.setTimer(Math.ceil(leftMs), () => env.exit('restarted by the operator'));
    return subject.startMember(leftMs > 0 ? machine : { ...machine, options: { ...options, preVote: undefined } });
  };
  const { system } = drawnOptionsSystem('raft-options', { ...subject, startMember }, RAFT_NODE);
  const { violation, liveness } = await simulateService(system, RUN);

  expect(violation).toBeNull();
  expect(liveness.longestGapUs).toBeGreaterThan(30_000_000);
});
