import { expect, test } from 'vitest';
import { Ring } from '../src/index.ts';
import * as lean from '../src/ring/lean.ts';
import { keysOf } from './properties.ts';

test('the lean ring places every key like the full ring, after every change', () => {
  const nodes = [
    { id: 'a', zone: 'x' },
    { id: 'b', weight: 2, zone: 'y' },
    { id: 'c', zone: 'x' },
  ];
  const change = { remove: ['a'], add: [{ id: 'e', zone: 'z' }] };
  const pairs = [
    [Ring.of(nodes), lean.Ring.of(nodes)],
    [Ring.of(nodes).with({ id: 'd', zone: 'z' }), lean.Ring.of(nodes).with({ id: 'd', zone: 'z' })],
    [Ring.of(nodes).without('a'), lean.Ring.of(nodes).without('a')],
    [Ring.of(nodes).reweight('b', 0.5), lean.Ring.of(nodes).reweight('b', 0.5)],
    [Ring.of(nodes).apply(change), lean.Ring.of(nodes).apply(change)],
  ] as const;
  for (const [whole, small] of pairs) {
    expect(small).not.toBeInstanceOf(Ring);
    for (const key of keysOf(200)) {
      expect(small.owner(key)).toEqual(whole.owner(key));
      expect(small.owners(key, { n: 3, spread: 'zone' })).toEqual(whole.owners(key, { n: 3, spread: 'zone' }));
    }
  }
});

test('the fast path of a full ring finds the same owners as the lean ring, also across the end of the circle', () => {
  const ids = keysOf(70);
  for (const size of [1, 2, 3, 10, 70])
    for (const pointsPerNode of [1, 4]) {
      const whole = Ring.of(ids.slice(0, size), { pointsPerNode });
      const small = lean.Ring.of(ids.slice(0, size), { pointsPerNode });
      const lists = (ring: lean.Ring<string>) =>
        keysOf(40).flatMap((key) => [1, 2, 3, 4, 8, 9, 11].map((n) => ring.owners(key, { n }).join()));
      expect(lists(whole)).toEqual(lists(small));
    }
});

test('changing a full ring returns a full ring', () => {
  const ring: Ring<string> = Ring.of(['a', 'b']);
  for (const changed of [ring.with('c'), ring.without('a'), ring.reweight('a', 2), ring.apply({ add: ['c'] })])
    expect(changed.fingerprint).toMatch(/^[0-9a-f]{16}$/);
});
