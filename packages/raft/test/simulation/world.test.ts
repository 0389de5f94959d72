/** Simulated clusters of several sizes recover from partitions and crashes. */
import { describe, expect, test } from 'vitest';
import { failovers, VirtualCluster } from '../virtual-cluster.ts';
import { runOfSize } from './sizes.ts';

describe('a partition that heals', () => {
  test('raises no term if a follower was isolated (thesis §9.6)', () => {
    for (let seed = 1; seed <= 10; seed++) {
      const stage = new VirtualCluster(seed);
      stage.until(() => stage.leader !== undefined);
      stage.rest(500_000);
      const { id, term } = stage.leader!;
      const follower = stage.states.find((state) => state.id !== id)!.id;
      stage.isolate(follower);
      stage.rest(3_000_000);
      stage.heal(follower);
      stage.rest(1_000_000);
      expect(stage.states.map((state) => [state.term, state.leader])).toEqual([1, 2, 3].map(() => [term, id]));
    }
  });

  test('causes one election if the leader was isolated and has stepped down (thesis §6.2)', () => {
    for (let seed = 1; seed <= 10; seed++) {
      const stage = new VirtualCluster(seed);
      stage.until(() => stage.leader !== undefined);
      stage.rest(500_000);
      const old = stage.leader!.id;
      stage.isolate(old);
      stage.rest(3_000_000);
      const { id, term } = stage.leader!;
      expect(id).not.toBe(old);
      expect(stage.states.find((state) => state.id === old)!.role).not.toBe('leader');
      stage.heal(old);
      stage.rest(1_000_000);
      expect(stage.states.map((state) => [state.term, state.leader])).toEqual([1, 2, 3].map(() => [term, id]));
    }
  });
});

test('failover takes at most twice the maximum election timeout', () => {
  const took = failovers(40);
  expect(took[Math.floor(took.length * 0.95)]).toBeLessThan(2 * 300_000);
});

test.each([3, 5, 7])('%i nodes elect, replicate, and answer linearizably', (nodes) => {
  const { result, verdict } = runOfSize(nodes, 100);
  expect({ violation: result.violation, end: result.end, verdict }).toEqual({
    violation: null,
    end: 'peace',
    verdict: 'ok',
  });
  expect(result.acknowledgedAfterRecovery).toBeGreaterThan(50);
  expect(result.sometimes['a leader is elected']).toBe(1);
});
