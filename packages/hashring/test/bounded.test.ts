import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { bounded, type Lease, Ring, type RingNodeObject } from '../src/index.ts';
import { holds, keysOf, nodesOf } from './properties.ts';

type Step =
  | { readonly type: 'acquire'; readonly key: number }
  | { readonly type: 'release'; readonly lease: number }
  | { readonly type: 'down' | 'up'; readonly node: number };

const anyStep: fc.Arbitrary<Step> = fc.oneof(
  { weight: 6, arbitrary: fc.record({ type: fc.constant('acquire' as const), key: fc.nat(30) }) },
  { weight: 3, arbitrary: fc.record({ type: fc.constant('release' as const), lease: fc.nat(200) }) },
  { weight: 1, arbitrary: fc.record({ type: fc.constantFrom('down' as const, 'up' as const), node: fc.nat(7) }) },
);

test('acquire never exceeds a node’s capacity, and never fails while a node is up', async () => {
  await holds(
    fc.property(
      nodesOf(1, 8),
      fc.double({ min: 1e-9, max: 4, noNaN: true }),
      fc.array(anyStep, { maxLength: 200 }),
      (nodes, epsilon, steps) => {
        const ring = Ring.of(nodes, { pointsPerNode: 8, weightUnit: 1 });
        const loads = bounded(ring, { epsilon });
        const up = new Set(nodes.map(({ id }) => id));
        const leases: Lease<RingNodeObject>[] = [];
        const held = new Map(nodes.map(({ id }) => [id, 0]));
        const weightOf = (id: string) => ring.weightOf(id);
        for (const step of steps) {
          if (step.type === 'acquire') {
            if (up.size === 0) {
              expect(() => loads.acquire(step.key)).toThrow(expect.objectContaining({ code: 'no-node-up' }));
              continue;
            }
            const lease = loads.acquire(step.key);
            leases.push(lease);
            const { id } = lease.node;
            held.set(id, held.get(id)! + 1);
            expect(up).toContain(id);
            const m = [...up].reduce((sum, other) => sum + held.get(other)!, 0);
            const W = [...up].reduce((sum, other) => sum + weightOf(other), 0);
            expect(held.get(id)).toBeLessThanOrEqual(Math.ceil(((1 + epsilon) * m * weightOf(id)) / W + 1e-9));
            expect(loads.inFlight).toBe(m);
          } else if (step.type === 'release') {
            const lease = leases.splice(step.lease, 1)[0];
            if (lease === undefined) continue;
            lease.release();
            lease.release();
            held.set(lease.node.id, held.get(lease.node.id)! - 1);
          } else {
            const node = nodes[step.node];
            if (node === undefined) continue;
            if (step.type === 'down') {
              loads.setDown(node.id);
              up.delete(node.id);
            } else {
              loads.setUp(node.id);
              up.add(node.id);
            }
            expect(loads.isUp(node.id)).toBe(step.type === 'up');
          }
          for (const { id } of nodes) expect(loads.loadOf(id)).toBe(held.get(id));
        }
      },
    ),
  );
});

describe('a key', () => {
  test('goes to its owner until that is full, and then to the next node on the ring', () => {
    const ring = Ring.of(['a', 'b', 'c', 'd']);
    const loads = bounded(ring, { epsilon: 0.25 });
    const [first, second, third] = ring.owners('hot', { n: 3 });
    const got = Array.from({ length: 4 }, () => loads.acquire('hot').node);
    // Of m requests a node may hold ⌈1.25 · m / 4⌉: 1, 1, 1, 2 for m = 1..4.
    expect(got).toEqual([first, second, third, first]);
    expect(loads.capacityOf('a')).toBe(Math.ceil((1.25 * 5) / 4));
  });

  test('goes to its owner if capacity is ample', () => {
    const ring = Ring.of(['a', 'b', 'c']);
    const loads = bounded(ring, { epsilon: 1000 });
    for (const key of keysOf(500)) expect(loads.acquire(key).node).toBe(ring.owner(key));
  });

  test('of a node that is down goes where the ring would send it without that node', () => {
    const ring = Ring.of(['a', 'b', 'c']);
    const loads = bounded(ring, { epsilon: 1000 });
    loads.setDown('b');
    for (const key of keysOf(500)) expect(loads.acquire(key).node).toBe(ring.without('b').owner(key));
  });
});

test('loads stay within the bound, and most keys stay with their owner', () => {
  const ring = Ring.of(Array.from({ length: 20 }, (_, i) => `node-${i}`));
  const count = 20_000;
  for (const [epsilon, most] of [
    [0.1, 0.08],
    [0.25, 0.03],
  ] as const) {
    const loads = bounded(ring, { epsilon });
    const elsewhere = keysOf(count).filter((key) => loads.acquire(key).node !== ring.owner(key)).length;
    for (const id of ring.nodes) expect(loads.loadOf(id)).toBeLessThanOrEqual(Math.ceil(((1 + epsilon) * count) / 20));
    expect(elsewhere / count).toBeLessThan(most);
  }
});

test('when a node goes down, few keys other than its own move', () => {
  const ring = Ring.of(Array.from({ length: 20 }, (_, i) => `node-${i}`));
  const keys = keysOf(20_000);
  const placed = (down: string[]) => {
    const loads = bounded(ring, { epsilon: 0.25 });
    for (const id of down) loads.setDown(id);
    return keys.map((key) => loads.acquire(key).node);
  };
  const before = placed([]);
  const after = placed(['node-7']);
  const had = before.filter((node) => node === 'node-7').length;
  const moved = before.filter((node, i) => node !== after[i]).length;
  expect(moved).toBeGreaterThanOrEqual(had);
  expect(moved).toBeLessThan(2 * had);
});

test('follow keeps the load and state of the remaining nodes', () => {
  const ring = Ring.of(['a', 'b', 'c']);
  const loads = bounded(ring, { epsilon: 1000 });
  const leases = keysOf(30).map((key) => loads.acquire(key));
  const onB = leases.filter(({ node }) => node === 'b');
  const onC = leases.filter(({ node }) => node === 'c');
  expect([onB.length > 0, onC.length > 0]).toEqual([true, true]);
  loads.setDown('c');
  loads.follow(ring.with('d').without('b').reweight('a', 2));
  expect([loads.isUp('c'), loads.isUp('d'), loads.loadOf('d')]).toEqual([false, true, 0]);
  expect(loads.loadOf('c')).toBe(onC.length);
  expect(loads.inFlight).toBe(leases.length - onB.length - onC.length);
  expect(() => loads.loadOf('b')).toThrow(expect.objectContaining({ code: 'unknown-node' }));
  for (const lease of leases) lease.release();
  expect([loads.inFlight, loads.loadOf('a'), loads.loadOf('c')]).toEqual([0, 0, 0]);
});

test('nodes without points receive no requests and add no capacity', () => {
  const dialect = { ...Ring.of(['a']).dialect, name: 'sparse', points: () => [Uint32Array.of(1), Uint32Array.of()] };
  const loads = bounded(Ring.of(['a', 'b'], { dialect }), { epsilon: 0.01 });
  for (const key of keysOf(50)) expect(loads.acquire(key).node).toBe('a');
  expect(loads.capacityOf('b')).toBe(0);
});

describe('retries and health checks', () => {
  const ring = Ring.of([{ id: 'a' }, { id: 'b' }, { id: 'c' }]);
  const dead = ring.owner('hot');

  test.each([[[dead]], [new Set([dead.id])], [(node: RingNodeObject) => node === dead]])(
    'with skip %o, the other nodes share the whole load',
    (skip) => {
      const loads = bounded(ring, { epsilon: 0.01 });
      for (let i = 0; i < 100; i++) loads.acquire('hot', { skip });
      expect(ring.owners('hot', { n: 3 }).map(({ id }) => loads.loadOf(id))).toEqual([0, 51, 49]);
      expect(ring.owners('hot', { n: 3, skip })).toEqual(ring.owners('hot', { n: 3 }).slice(1));
      expect(() => loads.acquire('hot', { skip: ring.nodes })).toThrow('down or skipped');
    },
  );

  test('setHealth ignores a node that was removed during its check', () => {
    const loads = bounded(ring, { epsilon: 0.25 });
    loads.follow(ring.without('a'));
    for (const id of ['a', 'b']) loads.setHealth(id, false);
    loads.follow(ring);
    expect([loads.isUp('a'), loads.isUp('b')]).toEqual([true, false]);
  });
});

test('an epsilon given as text bounds the loads as the number does', () => {
  const ids = ['a', 'b', 'c', 'd'];
  const balancer = bounded(Ring.of(ids), { epsilon: '0.25' as never });
  for (let i = 0; i < 400; i++) balancer.acquire('hot');
  expect(Math.max(...ids.map((id) => balancer.loadOf(id)))).toBe(125);
  expect(balancer.epsilon).toBe(0.25);
});
