import { expectProgress } from '@dsys/scenario-kit/seeds';
import { simulateService } from '@dsys/sim';
import { expect, test } from 'vitest';
import { systems } from '../../sim/lasting.systems.js';

test('R51: RaftNode keeps working while faults last', { timeout: 600_000 }, async () => {
  await expectProgress(systems['raft-lasting']!, 100);
});

test('raft-lasting waits for a refusal that slow disks delay by more than two minutes', async () => {
  const { system, options } = systems['raft-lasting']!;
  const { violation, virtualUs } = await simulateService(system, { ...options, seed: 70193554 });
  expect(violation).toBeNull();
  expect(virtualUs).toBeGreaterThan(160_000_000);
});
