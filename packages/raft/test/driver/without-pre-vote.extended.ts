/**
 * The known stall without pre-vote, and its remedy. In this seed, n2 has an outdated log and 220 ms flushes. It raises the
 * term about once a second, which is how long the other two voters take to store their own votes.
 */
import { drawnOptionsSystem, logNodes } from '@dsys/scenario-kit/lasting';
import { STALLED, simulateService } from '@dsys/sim';
import { expect, test } from 'vitest';
import { RAFT_NODE } from '../../sim/option-tables.ts';
import { systems } from '../../sim/options.systems.ts';
import { RaftNode } from '../../src/driver/index.ts';

/** These disks are slower than those that `raft-options` draws. */
const PLAN = {
  core: ['n1', 'n2', 'n3'],
  outside: [],
  faults: [],
  flushUs: { n1: 985_637, n2: 219_765, n3: 827_474 },
  idleUs: [3_818_976, 16_997_648],
};

const scenario = systems['raft-options'];
const RUN = { ...scenario.options, seed: 56201114, liveness: { ...scenario.options.liveness, plan: PLAN } };
const RESTARTS_MS = { n1: 35_000, n2: 45_000, n3: 55_000 };

test('an outdated voter with a faster disk stalls the cluster', async () => {
  expect((await scenario.runSeed(RUN)).violation).toMatchObject({
    invariant: STALLED,
    detail: expect.stringMatching(/needs these options: .*preVote: false/),
  });
});

/** Simulates the seed while an operator restarts the members one at a time, with this value of the option. */
function restartWith(preVote: boolean | undefined) {
  const subject = logNodes(RaftNode);
  const startMember = (machine) => {
    const { env, cluster, options } = machine;
    const leftMs = RESTARTS_MS[env.id] - cluster.nowMs();
    if (leftMs > 0) env.clock.setTimer(Math.ceil(leftMs), () => env.exit('restarted by the operator'));
    return subject.startMember(leftMs > 0 ? machine : { ...machine, options: { ...options, preVote } });
  };
  return simulateService(drawnOptionsSystem('raft-options', { ...subject, startMember }, RAFT_NODE).system, RUN);
}

test('a rolling restart ends the stall only if it turns pre-vote on', async () => {
  expect((await restartWith(false)).violation?.invariant).toBe(STALLED);

  const { violation, liveness } = await restartWith(undefined);
  expect(violation).toBeNull();
  expect(liveness.longestGapUs).toBeGreaterThan(20_000_000);
});
