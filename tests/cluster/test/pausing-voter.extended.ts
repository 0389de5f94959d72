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

const planOf = (downUs: number, upUs: number) => ({
  ...CHOICE,
  faults: [{ kind: 'pauses', node: 'n3', afterUs: 0, downUs, upUs }],
  flushUs: { n1: 1_200_000, n2: 2_000, n3: 2_000, s1: 2_000, s2: 2_000 },
  idleUs: null,
});

/** Simulates the plan while an operator tries to promote a broken learner. If `stopsVoter`, n3 is stopped midway. */
function run(Node, plan, seed: number, stopsVoter: boolean) {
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
  expect(system.excludesPlan(plan)).toBe(true);
  return simulateService(
    { ...system, chooseCore: () => CHOICE },
    { ...options, seed, liveness: { ...options.liveness, plan } },
  );
}

test.each([
  ['Raft', RaftNode],
  ['Multi-Paxos', MultiPaxosNode],
])('on %s, a stalled membership change ends once the pausing voter is stopped', async (_, Node) => {
  const plan = planOf(800_000, 150_000);
  const stalled = await run(Node, plan, 1, false);
  expect(stalled.violation?.detail).toContain('waited 180 s for the promotion of s1 to be refused');

  const remedied = await run(Node, plan, 1, true);
  expect(remedied.violation).toBeNull();
  expect(remedied.virtualUs).toBeGreaterThan(1_000 * STOP_AT_MS);
});

test('on Multi-Paxos, stalled calls resume once the pausing voter is stopped', async () => {
  const plan = planOf(1_122_000, 600_000);
  expect((await run(MultiPaxosNode, plan, 3, false)).violation?.detail).toContain('succeeded for 60 s');
  expect((await run(MultiPaxosNode, plan, 3, true)).violation).toBeNull();
});
