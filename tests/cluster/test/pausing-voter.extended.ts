/**
 * The known stall of slow disks, caused by a voter that keeps pausing, and its remedy. That voter's vote elects a leader.
 * It then pauses, and the leader steps down for lack of a quorum, because the slow voter is still storing the election.
 */
import { MultiPaxosNode } from '@dsys/paxos/driver';
import { RaftNode } from '@dsys/raft/driver';
import { lastingFaultsSystem, logNodes } from '@dsys/scenario-kit/lasting';
import { simulateService } from '@dsys/sim';
import { expect, test } from 'vitest';

const CHOICE = { core: ['n1', 'n2', 's1', 's2'], outside: ['n3'] };
const STOP_AT_MS = 100_000;

const PLAN = {
  ...CHOICE,
  faults: [{ kind: 'pauses', node: 'n3', afterUs: 0, downUs: 800_000, upUs: 150_000 }],
  flushUs: { n1: 1_200_000, n2: 2_000, n3: 2_000, s1: 2_000, s2: 2_000 },
  idleUs: null,
};

/** Simulates the plan while an operator tries to promote a broken learner. If `stopsVoter`, n3 is stopped midway. */
function run(Node, seed: number, stopsVoter: boolean) {
  const subject = logNodes(Node);
  const { system, options } = lastingFaultsSystem('pausing-voter', {
    ...subject,
    steps: ['promote a broken learner'],
    startMember(machine) {
      const { env, cluster } = machine;
      if (stopsVoter && env.id === 'n3') {
        if (cluster.nowMs() >= STOP_AT_MS) return new Promise(() => undefined);
        env.clock.setTimer(STOP_AT_MS - cluster.nowMs(), () => env.exit('stopped by the operator'));
      }
      return subject.startMember(machine);
    },
  });
  expect(system.excludesPlan(PLAN)).toBe(true);
  return simulateService(
    { ...system, chooseCore: () => CHOICE },
    { ...options, seed, liveness: { ...options.liveness, plan: PLAN } },
  );
}

// Only some seeds stall: on Raft, about half. A change in a protocol's messages may require another seed.
test.each([
  ['Raft', RaftNode, 3, 'The operator waited 440 s'],
  ['Multi-Paxos', MultiPaxosNode, 1, 'succeeded for 60 s'],
])('on %s, a membership change stalls until the pausing voter is stopped', async (_, Node, seed, stall) => {
  const stalled = await run(Node, seed, false);
  expect(stalled.violation?.detail).toContain(stall);

  const remedied = await run(Node, seed, true);
  expect(remedied.violation).toBeNull();
  // The run ends with the operator's step.
  expect(remedied.virtualUs).toBeGreaterThan(1_000 * STOP_AT_MS);
});
