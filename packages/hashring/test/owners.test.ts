import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { Ring, type RingDialect, type RingNodeObject } from '../src/index.ts';
import { preferenceList } from '../src/preference.ts';
import { holds, keysOf, nodesOf } from './properties.ts';

const keys = keysOf(40);
const own = Ring.of(['a']).dialect;
/** Our own points under the other rules of search: preference lists must hold under each. */
const dialects: RingDialect[] = [
  own,
  { ...own, name: 'above', search: 'above' },
  { ...own, name: 'nearest', search: 'nearest' },
];
const idsOf = (nodes: readonly RingNodeObject[]): string => nodes.map(({ id }) => id).join('\n');
const zoneOf = (node: RingNodeObject): string => node.zone ?? '';

describe.each(dialects)('the preference list, owner $search', (dialect) => {
  const options = { dialect, pointsPerNode: 8, weightUnit: 1 };
  const anyRing = (min: number, max: number) => nodesOf(min, max).map((nodes) => Ring.of(nodes, options));

  test('starts with the owner and has min(n, size) distinct nodes', async () => {
    await holds(
      fc.property(anyRing(1, 12), fc.integer({ min: 1, max: 20 }), (ring, n) => {
        for (const key of keys) {
          const list = ring.owners(key, { n });
          const length = Math.min(n, ring.size);
          expect([list[0]!.id, new Set(list).size, list.length]).toEqual([ring.owner(key).id, length, length]);
        }
      }),
    );
  });

  test.each([undefined, 'zone'] as const)('for n is a prefix of the list for n + 1, spread: %s', async (spread) => {
    await holds(
      fc.property(anyRing(1, 14), fc.array(fc.nat(13), { maxLength: 4 }), (ring, down) => {
        const skip = down.flatMap((i) => ring.members[i]?.id ?? []);
        for (const key of keys.slice(0, 10)) {
          const all = ring.owners(key, { n: 14, spread, skip });
          const lists = Array.from({ length: 14 }, (_, i) => ring.owners(key, { n: i + 1, spread, skip }));
          expect(lists.map(idsOf)).toEqual(lists.map((_, i) => idsOf(all.slice(0, i + 1))));
        }
      }),
    );
  });

  test('lists the successive owners as each node is removed', async () => {
    await holds(
      fc.property(anyRing(2, 8), (ring) => {
        for (const key of keys.slice(0, 10)) {
          const list = ring.owners(key, { n: ring.size });
          let rest = ring;
          for (const node of list) {
            expect(rest.owner(key)).toBe(node);
            if (rest.size > 1) rest = rest.without(node.id);
          }
        }
      }),
    );
  });

  test.each([undefined, 'zone'] as const)(
    'with skipped nodes equals the list of a ring without them, spread: %s',
    async (spread) => {
      await holds(
        fc.property(anyRing(2, 12), fc.uniqueArray(fc.nat(11), { maxLength: 6 }), (ring, down) => {
          const gone = down.flatMap((i) => ring.members[i]?.id ?? []).slice(0, ring.size - 1);
          const rest = ring.apply({ remove: gone });
          const skips = [gone, new Set([...gone, 'never there']), (node: RingNodeObject) => gone.includes(node.id)];
          for (const key of keys) {
            const expected = rest.owners(key, { n: 12, spread });
            const found = skips.map((skip) => [
              ring.owners(key, { n: 12, spread, skip }),
              ring.owners(key, { n: 1, skip }),
            ]);
            const all = [idsOf(expected), rest.owner(key).id];
            expect(found.map((lists) => lists.map(idsOf))).toEqual(skips.map(() => all));
          }
        }),
      );
    },
  );

  test('spread over zones takes one node of each, then the second of each, and so on, each in the order of the ring', async () => {
    await holds(
      fc.property(anyRing(1, 14), (ring) => {
        for (const key of keys) {
          const plain = ring.owners(key, { n: ring.size });
          const round = (node: RingNodeObject) =>
            plain.slice(0, plain.indexOf(node)).filter((other) => zoneOf(other) === zoneOf(node)).length;
          const expected = [...plain].sort((a, b) => round(a) - round(b));
          expect(ring.owners(key, { n: ring.size, spread: 'zone' })).toEqual(expected);
        }
      }),
    );
  });
});

test('a skip predicate is called at most once per node and call', () => {
  const ring = Ring.of(['a', 'b', 'c', 'd']);
  for (const key of keys) {
    const asked: string[] = [];
    const skip = (node: string) => asked.push(node) > 0 && node < 'c';
    expect(ring.owners(key, { n: 4, skip }).sort()).toEqual(['c', 'd']);
    expect(new Set(asked).size).toBe(asked.length);
  }
});

test('when every node is skipped the list is empty', () => {
  const ring = Ring.of(['a', 'b']);
  expect(ring.owners('key', { n: 2, skip: ring.nodes })).toEqual([]);
  expect(ring.owners('key', { n: 2, spread: 'zone', skip: () => true })).toEqual([]);
});

test('a node without points is never listed, and the search still terminates', () => {
  const dialect = { ...own, name: 'sparse', points: () => [Uint32Array.of(1), Uint32Array.of(), Uint32Array.of(9)] };
  const ring = Ring.of(['a', 'b', 'c'], { dialect });
  expect(ring.owners('key', { n: 3 }).sort()).toEqual(['a', 'c']);
  expect(ring.owners('key', { n: 3, spread: 'zone' }).sort()).toEqual(['a', 'c']);
});

describe('a ring of 100 nodes', () => {
  const nodes = (zoneAt: (i: number) => number) =>
    Array.from({ length: 100 }, (_, i) => ({ id: `n${i}`, zone: `z${zoneAt(i)}` }));
  const even = Ring.of(
    nodes((i) => i % 3),
    { pointsPerNode: 16 },
  );
  const withSmallZone = Ring.of(
    nodes((i) => (i === 50 ? 2 : i % 2)),
    { pointsPerNode: 16 },
  );
  const isInLastZone = ({ zone }: RingNodeObject) => zone === 'z2';

  // Meeting every node takes about 450 steps.
  test.each([
    ['a predicate skips a zone', even, { n: 3, spread: 'zone', skip: isInLastZone }, 32],
    ['a list skips a zone', even, { n: 3, spread: 'zone', skip: even.nodes.filter(isInLastZone) }, 32],
    ['a zone has too few nodes', withSmallZone, { n: 6, spread: 'zone' }, 160],
    ['a list skips every node', even, { n: 1, skip: even.nodes }, 32],
    ['a predicate skips every zone', even, { n: 1, spread: 'zone', skip: () => true }, 32],
    ['a predicate has skipped every node', even, { n: 1, skip: () => true }, 600],
    ['all zones are up', even, { n: 3, spread: 'zone' }, 8],
    ['all zones supply two nodes', even, { n: 6, spread: 'zone' }, 12],
  ] as const)('ends its walk early if %s', (_, ring, options, maxMeanSteps) => {
    let steps = 0;
    for (const key of keys) {
      const walk = ring.walk(key);
      const nextNode = () => {
        steps++;
        return walk.nextNode();
      };
      preferenceList(ring.roster, { length: walk.length, nextNode }, options);
    }
    expect(steps / keys.length).toBeLessThan(maxMeanSteps);
  });

  test('without spread, passes nodes to the predicate in order, and none once it has accepted enough', async () => {
    const cases = fc.tuple(fc.constantFrom(...keys), fc.integer({ min: 1, max: 3 }), fc.array(fc.nat(99)));
    await holds(
      fc.property(cases, ([key, n, survivors]) => {
        const isUp = (node) => survivors.some((i) => even.nodes[i] === node);
        const order = even.owners(key, { n: 100 });
        const expected = order.filter(isUp).slice(0, n);

        const asked: unknown[] = [];
        expect(even.owners(key, { n, skip: (node) => asked.push(node) > 0 && !isUp(node) })).toEqual(expected);
        expect(asked).toEqual(expected.length < n ? order : order.slice(0, order.indexOf(expected.at(-1)!) + 1));
      }),
    );
  });

  test('with few nodes up gives the list of a complete walk, and passes no node to the predicate twice', async () => {
    const cases = fc.tuple(fc.constantFrom(...keys), fc.integer({ min: 1, max: 7 }), fc.array(fc.nat(99)), fc.nat(3));
    await holds(
      fc.property(cases, ([key, n, survivors, zoneUp]) => {
        const isUp = (node) => node.zone === `z${zoneUp}` || survivors.some((i) => even.nodes[i] === node);
        const walk = even.walk(key);
        const met = new Set(Array.from({ length: walk.length }, () => even.nodes[walk.nextNode()]!));
        const up = [...met].filter(isUp);
        const round = (node) => up.filter(({ zone }) => zone === node.zone).indexOf(node);

        const asked: unknown[] = [];
        const skip = (node) => asked.push(node) > 0 && !isUp(node);
        const expected = up.toSorted((a, b) => round(a) - round(b)).slice(0, n);
        expect(even.owners(key, { n, spread: 'zone', skip })).toEqual(expected);
        expect(new Set(asked).size).toBe(asked.length);
      }),
    );
  });
});
