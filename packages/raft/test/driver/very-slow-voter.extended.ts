/**
 * The known stall of slow disks, caused by a voter whose flushes take 3 s, and its remedy. In this seed, only n2 has the
 * newest entry. n3 grants the pre-votes of n1, but stores each vote after that election has timed out. Each new term costs
 * n2 a slow flush, which restarts its election timer, so it never campaigns.
 */
import { lastingFaultsSystem, logNodes } from '@dsys/scenario-kit/lasting';
import { simulateService } from '@dsys/sim';
import { expect, test } from 'vitest';
import { RaftNode } from '../../src/driver/index.ts';

const STOP_AT_MS = 60_000;

const PLAN = {
  core: ['n1', 'n2', 's1', 's2'],
  outside: ['n3'],
  faults: [{ kind: 'slow-disk', node: 'n3', afterUs: 0, flushUs: 3_000_000 }],
  flushUs: { n1: 41_123, n2: 785_539, n3: 1_485_225, s1: 1_128_823, s2: 1_293_347 },
  idleUs: null,
};

/** Simulates the plan. If `stopsVoter`, an operator stops n3 during the stall. */
function run(stopsVoter: boolean) {
  const subject = logNodes(RaftNode);
  const { system, options } = lastingFaultsSystem('very-slow-voter', {
    ...subject,
    startMember(machine) {
      const { env, cluster } = machine;
      if (stopsVoter && env.id === 'n3') {
        if (cluster.nowMs() >= STOP_AT_MS) return new Promise(() => undefined);
        env.clock.setTimer(Math.ceil(STOP_AT_MS - cluster.nowMs()), () => env.exit('stopped by the operator'));
      }
      return subject.startMember(machine);
    },
  });
  expect(system.excludesPlan(PLAN)).toBe(true);
  return simulateService(system, { ...options, seed: 129000370, liveness: { ...options.liveness, plan: PLAN } });
}

test('elections on slow disks stall until the voter with a very slow disk is stopped', async () => {
  expect((await run(false)).violation?.detail).toMatch(/^No operation succeeded for 60 s/);

  const { violation, liveness } = await run(true);
  expect(violation).toBeNull();
  // The stall began at 20 s.
  expect(liveness.longestGapUs).toBeGreaterThan(40_000_000);
});
