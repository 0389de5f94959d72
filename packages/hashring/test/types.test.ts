/** What the types promise also holds at run time. `user-types.ts` checks the types themselves. */
import { expect, test } from 'vitest';
import {
  Jump,
  JumpBack,
  Maglev,
  type Placement,
  type Ranked,
  type Removable,
  Rendezvous,
  Ring,
  type Weighted,
} from '../src/index.ts';

const ring = Ring.of(['a', 'b', 'c']);
const rendezvous = Rendezvous.of(['a', 'b', 'c']);
const maglev = Maglev.of(['a', 'b', 'c'], { tableSize: 251 });
const jump = Jump.of(['a', 'b', 'c']);
const jumpBack = JumpBack.of(['a', 'b', 'c']);

test('each strategy’s interfaces match its capabilities', () => {
  const faces: [Placement<string>, Ranked<string>?, Removable<string>?, Weighted<string>?][] = [
    [ring, ring, ring, ring],
    [rendezvous, rendezvous, rendezvous, rendezvous],
    [maglev, maglev, maglev, maglev],
    [jump],
    [jumpBack],
  ];
  for (const [placement, ranked, removable, weighted] of faces) {
    expect(placement.capabilities).toMatchObject({
      owners: ranked !== undefined,
      removal: removable === undefined ? 'last' : 'any',
      weights: weighted !== undefined,
      ranges: placement === ring,
      minimal: placement !== maglev,
    });
  }
});

test('a strategy without a capability lacks its method', () => {
  for (const name of ['without', 'reweight', 'owners', 'ranges']) {
    expect([name in ring, name in jump, name in jumpBack], name).toEqual([true, false, false]);
  }
});

test('a lookup returns the caller’s own node object', () => {
  const server = { id: 'a', port: 1 };
  for (const strategy of [Ring, Rendezvous, Maglev, Jump]) expect(strategy.of([server]).owner('key')).toBe(server);
});

test('adding or removing a node leaves the original ring unchanged', () => {
  expect(ring.with('d').nodes).toEqual(['a', 'b', 'c', 'd']);
  expect(ring.without('a').nodes).toEqual(['b', 'c']);
  expect(ring.nodes).toEqual(['a', 'b', 'c']);
});
