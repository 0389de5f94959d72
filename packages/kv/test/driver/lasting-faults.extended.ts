import { simulateService } from '@dsys/sim';
import { expect, test } from 'vitest';
import { systems } from '../../sim/lasting.systems.ts';

test('kv-lasting reports no stall if the simulator sends every call to a member without a link to the leader', async () => {
  const { system, options } = systems['kv-lasting'];
  const choice = { core: ['n2', 'n3'], outside: ['n1'] };
  const fault = { kind: 'partial-links', node: 'n1', afterUs: 5_000_000, peers: ['n3'] };
  const plan = { ...choice, faults: [fault], flushUs: {}, idleUs: null };

  const unlucky = {
    ...system,
    chooseCore: () => choice,
    workload: { ...system.workload, acceptsClients: (id) => id === 'n3' },
  };
  const liveness = { ...options.liveness, plan };
  const result = await simulateService(unlucky, { ...options, seed: 16225396, liveness });

  expect(result.violation).toBeNull();
  // Calls on n3 have timed out, so n1 was the leader.
  expect(result.liveness.longestGapUs).toBeGreaterThan(10_000_000);
});
