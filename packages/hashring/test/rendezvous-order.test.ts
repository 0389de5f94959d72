import { xxh32 } from '@dsys/hash';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { Rendezvous, type RingNodeObject } from '../src/index.ts';
import { preferenceList } from '../src/preference.ts';
import { RING_SEED } from '../src/ring/dialect.ts';
import { Roster } from '../src/roster.ts';
import { randomOf } from './pool/harness.ts';

/** Pairs of IDs with the same hash, whose scores tie for every key if their weights are equal. */
const TIED = [
  ['cache-15407.example.org', 'cache-162040.example.org'],
  ['cache-23653.example.org', 'cache-182811.example.org'],
];

afterEach(() => void vi.restoreAllMocks());

test('two owners among 300 nodes are found without sorting', () => {
  const placement = Rendezvous.of(Array.from({ length: 300 }, (_, i) => `cache-${i}`));
  const sort = vi.spyOn(Array.prototype, 'sort');
  placement.owners('user:42', { n: 2, skip: ['cache-1'] });
  expect(sort.mock.calls.length).toBe(0);
});

test('the tied IDs have equal hashes', () => {
  for (const [a, b] of TIED) expect(xxh32(a!, RING_SEED)).toBe(xxh32(b!, RING_SEED));
});

function compareWithSorting(seeds: number): void {
  const from = Number(process.env['DSYS_SEED'] ?? 0);
  for (let seed = from; seed < from + seeds; seed++) {
    const below = randomOf(seed);
    const [maxWeight, zones] = [1 + (seed % 3), 1 + below(4)];
    const ids = [...TIED.flat(), ...Array.from({ length: below(36) }, (_, i) => `node-${i}`)];
    const nodes = ids.map((id): RingNodeObject => ({ id, weight: 1 + below(maxWeight), zone: `zone-${below(zones)}` }));
    const key = `user:${seed}`;
    const skipped = ids.filter(() => below(4) < seed % 4);
    const options = {
      n: 1 + below(below(2) === 0 ? 3 : 45),
      spread: below(2) === 0 ? ('zone' as const) : undefined,
      skip: below(2) === 0 ? skipped : ({ id }: RingNodeObject) => skipped.includes(id),
    };

    // `owner` does not use the order under test, and a score does not depend on the other nodes.
    const roster = Roster.of(nodes);
    const sorted = roster.nodes.toSorted((a, b) => (Rendezvous.of([a, b]).owner(key) === a ? -1 : 1));
    const order = { length: sorted.length, nextNode: () => roster.indexOf(sorted.shift()!.id) };
    const expected = preferenceList(roster, order, options).map((i) => roster.nodes[i]);
    expect(Rendezvous.of(nodes).owners(key, options), `DSYS_SEED=${seed}`).toEqual(expected);
  }
}

describe('owners are those of a full sort, with weights, zones, skips and ties', () => {
  test('for 60 random inputs', () => compareWithSorting(60));
  test('for 1,000 random inputs', { tags: 'extended' }, () => compareWithSorting(1_000));
});
