import { nextUint32 } from '@dsys/core';
import { expect, test } from 'vitest';
import {
  NO_FAULTS,
  replayService,
  runOf,
  type ServiceEnv,
  type ServiceRun,
  type ServiceSystem,
  simulateService,
} from '../src/index.ts';

interface Shared {
  readonly run: ServiceRun;
  readonly log: string[];
}

/** Returns a system of two nodes that run a script, and the log of each of its runs. */
function scripted(script: (env: ServiceEnv, shared: Shared) => unknown) {
  const logs: string[][] = [];
  const system: ServiceSystem<unknown> = {
    name: 'scripted',
    nodes: ['n1', 'n2'],
    prepare(run): Shared {
      logs.push([]);
      return { run, log: logs.at(-1)! };
    },
    start: (env) => void script(env, env.shared as Shared),
  };
  return { system, logs };
}

async function tick({ clock }: ServiceEnv): Promise<never> {
  for (;;) await clock.sleep(10);
}

const OPTIONS = { seed: 1, profile: NO_FAULTS, maxUs: 1_000_000, recoveryUs: 1_000_000 };

test('injected actions happen at their time, and a replay performs each of them once', async () => {
  const { system, logs } = scripted((env, { run, log }) => {
    log.push(`${env.id} boot ${env.boot} at ${run.nowUs()}`);
    if (env.id !== 'n1') return;
    run.inject('crash n2 0', 5_000);
    run.inject('restart n2', 7_000);
    run.inject('resume n2', 8_000); // Not enabled.
  });
  const result = await simulateService(system, { ...OPTIONS, record: true });
  const { skipped } = await replayService(system, runOf(system, result));
  const expected = ['n1 boot 1 at 0', 'n2 boot 1 at 0', 'n2 boot 2 at 7000'];
  expect(logs).toEqual([expected, expected]);
  expect(skipped).toEqual([]);
});

test("the run's generator depends only on the seed", async () => {
  const { system, logs } = scripted((_, { run, log }) => log.push(`${nextUint32(run.random)}`));
  for (const seed of [1, 1, 2]) await simulateService(system, { ...OPTIONS, seed });
  expect(logs[1]).toEqual(logs[0]);
  expect(logs[2]).not.toEqual(logs[0]);
});

test('endFaults heals the cluster and starts the recovery phase early', async () => {
  const { system, logs } = scripted(async (env, { run, log }) => {
    if (env.id !== 'n1') return;
    run.inject('pause n2');
    await env.clock.sleep(100);
    log.push(run.nodes.get('n2')!.state);
    run.endFaults();
    await env.clock.sleep(100);
    log.push(run.nodes.get('n2')!.state);
    run.endFaults();
    await tick(env);
  });
  const { virtualUs } = await simulateService(system, OPTIONS);
  expect(logs).toEqual([['paused', 'up']]);
  expect(virtualUs).toBe(1_100_000);
});

test('finish ends the run at once, and the liveness check still runs', async () => {
  const { system } = scripted((env, { run }) => {
    env.clock.setTimer(50, run.finish);
    return tick(env);
  });
  const { virtualUs, violation } = await simulateService({ ...system, checkAfterRecovery: () => 'checked' }, OPTIONS);
  expect([virtualUs, violation?.detail]).toEqual([50_000, 'checked']);
});

test.each([
  ['explode n1', 0, 'action must be'],
  ['pause n1', -1, 'inUs must be'],
])('inject(%j, %i) throws', async (action, inUs, message) => {
  const { system } = scripted((_, { run }) => run.inject(action, inUs));
  expect((await simulateService(system, OPTIONS)).violation?.detail).toContain(message);
});
