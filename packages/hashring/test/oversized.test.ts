import { ByteWriter, sealEnvelope, writeF64, writeString, writeVarint } from '@dsys/codec';
import { describe, expect, test } from 'vitest';
import * as compat from '../src/compat/index.ts';
import { Maglev, Ring } from '../src/index.ts';
import { Ring as LeanRing } from '../src/ring/lean.ts';
import { minPointsOf } from '../src/ring/point-limit.ts';

const TOO_MANY = 'number of points must be at most 8388608';
/** With this many points per node, 128 nodes fill a ring. */
const DENSE = { pointsPerNode: 65_536 };

/** A list that ends with an invalid node, which causes a different error if the list is read to its end. */
const overlong = (count: number, weight = 1) => [
  ...Array.from({ length: count }, (_, i) => ({ id: `${i + 1}`, weight })),
  { id: '' },
];

test.each<[string, (nodes: { id: string }[]) => unknown]>([
  ['Ring.of', (nodes) => Ring.of(nodes, DENSE)],
  ['the lean Ring.of', (nodes) => LeanRing.of(nodes, DENSE)],
  ['apply', (add) => Ring.of([{ id: 'a', weight: 1e-4 }], DENSE).apply({ add })],
  ['Ring.from', (nodes) => Ring.from({ ...Ring.of(['a']).toJSON(), ...DENSE, nodes })],
])('%s refuses a list at the first node that does not fit', (_, create) => {
  expect(() => create(overlong(200))).toThrow(`${TOO_MANY} (exceeded at node 129: lower pointsPerNode`);
});

describe('stored bytes', () => {
  /** The bytes of a ring whose last node is invalid. */
  function stored(count: number, weight: number, weightUnit: number): Uint8Array {
    const writer = new ByteWriter();
    writeString(writer, 'dsys', 255);
    writeVarint(writer, DENSE.pointsPerNode);
    writeVarint(writer, count);
    for (let i = 1; i <= count; i++) {
      writeString(writer, `${1_000 + i}`, 255);
      writeString(writer, '', 255);
      writeF64(writer, i < count ? weight : -1);
    }
    if (weightUnit !== 1) writeF64(writer, weightUnit);
    return sealEnvelope({ kind: 'ring', version: weightUnit === 1 ? 1 : 2 }, writer.finish());
  }

  test.each([1, 1_000])('with the weight unit %i are refused at the first node that does not fit', (unit) => {
    expect(() => Ring.from(stored(130, unit, unit))).toThrow(
      expect.objectContaining({
        name: 'DecodeError',
        field: 'nodes[128].weight',
        expected: 'a ring of at most 8388608 points',
      }),
    );
    expect(() => Ring.from(stored(129, unit, unit))).toThrow('found -1');
  });
});

describe.each(
  [
    compat.haproxy(),
    compat.libketama(),
    compat.libmemcached(),
    compat.libmemcachedWeighted(),
    compat.nginx(),
    compat.npmHashringDialect(),
    compat.npmHashringDialect({ vnodeCount: 7, replicas: 3 }),
    compat.pythonHashRing(),
    compat.spymemcached(),
    compat.spymemcached({ client: 'java' }),
    compat.twemproxy(),
    compat.uhashring(),
  ].map((dialect) => [dialect.name, dialect] as const),
)('the dialect %s', (_, dialect) => {
  test('bounds its number of points from below, within a factor of two', () => {
    for (const weightOf of [() => 1, (i: number) => 1 + (i % 7)]) {
      const nodes = Array.from({ length: 25 }, (_, i) => ({ id: `${i + 1}`, weight: weightOf(i) }));
      const { pointCount, pointsPerNode } = Ring.of(nodes, { dialect });
      const bound = nodes.reduce((sum, { weight }) => sum + minPointsOf(dialect, weight, pointsPerNode), 0);
      expect(bound).toBeLessThanOrEqual(pointCount);
      expect(bound).toBeGreaterThan(pointCount / 2);
    }
  });
});

test('a dialect with a fixed point count refuses a list before it hashes any node', () => {
  const dialect = compat.nginx();
  expect(() => Ring.of(overlong(20, 6_000), { dialect })).toThrow('exceeded at node 9: use fewer or lighter nodes');
  expect(() => Ring.of([{ id: 'a', weight: 1e6 }], { dialect })).toThrow('weight in the dialect nginx');
});

test('a derived dialect with its own points does not inherit the bound', () => {
  const dialect = {
    ...compat.nginx(),
    points: (members: readonly unknown[]) => members.map((_, i) => Uint32Array.of(i)),
  };
  expect(Ring.of(overlong(20, 6_000).slice(0, -1), { dialect }).pointCount).toBe(20);
});

test('Maglev.of refuses more nodes than table entries before it validates them', () => {
  expect(() => Maglev.of(overlong(7), { tableSize: 7 })).toThrow('at least the number of nodes (8), got 7');
});

test('apply adds 150,000 nodes without overflowing the stack', { tags: 'extended' }, () => {
  const add = Array.from({ length: 150_000 }, (_, i) => `node-${i}`);
  expect(Ring.of(['a'], { pointsPerNode: 1 }).apply({ add }).nodes.length).toBe(150_001);
});
