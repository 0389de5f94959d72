import { simulateService } from '@dsys/sim';
import { expect, test } from 'vitest';
import { systems } from '../sim/kv.systems.js';

const RUNS = Object.keys(systems).flatMap((name) => [1, 2, 3, 4].map((seed) => [name, seed] as const));

test.each(RUNS)('the guarantees hold under faults: npm run sim -- %s --seed %i', async (name, seed) => {
  const { system, options, judge } = systems[name]!;
  const { violation, history, acknowledged } = await simulateService(system as never, { ...options, seed } as never);
  expect(violation).toBeNull();
  expect(judge!(history).verdict).toBe('ok');
  expect(acknowledged).toBeGreaterThan(0);
});
