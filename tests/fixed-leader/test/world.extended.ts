import { explore, worldSystem } from '@dsys/check';
import type { Protocol } from '@dsys/core';
import { intercept } from '@dsys/core/testing';
import { simulateSeeds, World } from '@dsys/sim';
import { expect, test } from 'vitest';
import type { FixedLeaderCore } from '../src/core.ts';
import { fixedLeader } from '../src/core.ts';
import type { FixedLeaderWords } from '../src/types.ts';
import { judge, system } from './system.ts';

test('all invariants hold in simulations with faults', () => {
  const size = { operations: 150, maxUs: 20_000_000, recoveryUs: 2_000_000 };
  const { failure, totals } = simulateSeeds(system, { seeds: 4, ...size, judge });
  expect(failure).toBeNull();
  expect(totals.acknowledged).toBeGreaterThan(1000);
  for (const what of ['an entry is applied', 'a snapshot is installed'])
    expect(totals.sometimes[what], what).toBeGreaterThan(0);
});

/** Two nodes, some writes at the leader and one crash, in every order. */
function exploreWith(protocol: Protocol<FixedLeaderWords>, writes: number) {
  const nodes = ['n1', 'n2'];
  const small = { ...system, protocol, nodes, options: () => ({ cluster: 'world', nodes, leader: 'n1' }) };
  const ask = (value: number) => ({ node: 'n1', client: value, op: { f: 'write', key: 0, value } as const });
  const budget = { timeouts: 0, crashes: 1, asks: Array.from({ length: writes }, (_, i) => ask(i + 1)) };
  const world = new World(small, { network: 'set', recordHistory: false, fused: 'machine', budget });
  return explore(worldSystem(world.boot()), { maxStates: 50_000 });
}

test('exhaustive exploration of short runs finds no violation', () => {
  const { violation, isComplete, states, sometimes } = exploreWith(fixedLeader, 1);
  expect({ violation, isComplete }).toEqual({ violation: null, isComplete: true });
  expect(states).toBeGreaterThan(100);
  expect(sometimes['an entry is applied']).toBeGreaterThan(0);
});

test('exploration detects a leader that replicates entries before they are durable', () => {
  const hasty = intercept<FixedLeaderWords, FixedLeaderCore>(fixedLeader, {
    step(core, input, now) {
      if (input.type === 'persisted' && core.state.inFlight.every(({ id }) => id > input.id)) return [];
      const outputs = core.step(input, now);
      if (input.type !== 'propose') return outputs;
      return [...outputs, ...core.step({ type: 'persisted', id: core.state.lastId, position: 1 }, now)];
    },
  });
  expect(exploreWith(hasty, 2).violation?.invariant).toBe('an index is the same entry on every node');
});
