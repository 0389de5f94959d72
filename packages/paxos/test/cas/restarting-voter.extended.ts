/** The known stall of a membership change on slow disks, and its remedy. */
import { casNodes, lastingFaultsSystem } from '@dsys/scenario-kit/lasting';
import { simulateService } from '@dsys/sim';
import { expect, test } from 'vitest';
import { CasRegister } from '../../src/driver/index.ts';

const CHOICE = { core: ['n1', 'n2', 's1', 's2'], outside: ['n3'] };
const STOP_AT_US = 100_000_000;

const planOf = (flushUs: number, upUs: number) => ({
  ...CHOICE,
  faults: [{ kind: 'crash-loop', node: 'n3', afterUs: 0, downUs: 170_000, upUs }],
  flushUs: { n1: flushUs, n2: 50_000, n3: 0.8 * flushUs, s1: flushUs, s2: flushUs },
  idleUs: null,
});

test.each([
  [{ ballotTimeoutMs: 100 }, planOf(870_000, 1_270_000)],
  [{}, planOf(1_400_000, 2_200_000)],
])('with the options %j, a stalled change completes once the restarting voter is stopped', async (options, plan) => {
  const subject = casNodes(CasRegister);
  const scenario = lastingFaultsSystem('restarting-voter', {
    ...subject,
    steps: ['add voter'],
    startMember(machine) {
      const isStopped = machine.env.id === 'n3' && machine.cluster.run.nowUs() > STOP_AT_US;
      return isStopped ? new Promise(() => undefined) : subject.startMember({ ...machine, options });
    },
  });
  const system = { ...scenario.system, chooseCore: () => CHOICE };
  const liveness = { ...scenario.options.liveness, plan, maxGapUs: 2 * STOP_AT_US };
  const { violation, virtualUs } = await simulateService(system, { ...scenario.options, seed: 1, liveness });

  expect(violation).toBeNull();
  // The run ends with the change.
  expect(virtualUs).toBeGreaterThan(STOP_AT_US);
  expect(system.excludesPlan(plan)).toBe(true);
});

test('the scenarios keep a restarting voter if the disks are fast', () => {
  expect(lastingFaultsSystem('cas', casNodes(CasRegister)).system.excludesPlan(planOf(200_000, 500_000))).toBe(false);
});
