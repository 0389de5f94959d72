import { readFileSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { DecodeError } from '@dsys/codec';
import { type CodecUnderTest, codecLaws, insideEnvelope } from '@dsys/codec/testing';
import { xxh64 } from '@dsys/hash';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type Member, Ring, type RingDialect, type RingError, type RingJson } from '../src/index.ts';
import { readRingBytes, ringBytes, type StoredRing } from '../src/ring/ring-bytes.ts';
import { anyWeight, holds, keysOf, nodesOf, shuffled } from './properties.ts';

const small = { pointsPerNode: 4, weightUnit: 1 };
const { dialect: own } = Ring.of(['a']);
/** The default dialect with one point per node, so that inputs that specify many points stay cheap. */
const light: RingDialect = { ...own, name: 'light', points: (members) => members.map((_, i) => Uint32Array.of(i)) };
const listed: RingDialect = { ...light, name: 'listed', ties: 'first' };

/** Treats an unknown dialect as a decoding error, which is what the codec properties expect. */
function refusing<T>(read: () => T): T {
  try {
    return read();
  } catch (error) {
    if ((error as RingError).code !== 'unknown-dialect') throw error;
    throw new DecodeError('decode-invalid-value', { offset: 0, field: 'dialect', expected: 'ours', found: 'another' });
  }
}

describe.each([light, listed])('the codec of the bytes, in the dialect $name', (dialect) => {
  const samples = [
    [{ id: 'a' }],
    [
      { id: 'b', weight: 0.5, zone: 'east' },
      { id: 'a', weight: 1e6 },
    ],
    [{ id: 'größe', zone: 'süd' }, { id: '\u{1f511}' }, { id: '\uffff' }],
    [{ id: 'x'.repeat(130) }],
  ].map((nodes, i): StoredRing => {
    const { members } = Ring.of(nodes, { dialect: { ...light, ties: dialect.ties } });
    return { dialect, pointsPerNode: 160, weightUnit: i === 1 ? 0.25 : 1, members };
  });
  const codec: CodecUnderTest<StoredRing> = {
    encode: ringBytes,
    decode: (bytes) => refusing(() => readRingBytes(bytes, dialect, (stored) => stored)),
    samples,
    equal: (a, b) => isDeepStrictEqual(a, b),
    checksummed: true,
    inside: insideEnvelope,
  };
  for (const law of codecLaws(codec)) test(law.name, () => void law.check());
});

describe('decoding with a dialect that has few points', () => {
  const codec: CodecUnderTest<Ring<Member>> = {
    encode: (ring) => ring.toBytes(),
    decode: (bytes) => refusing(() => Ring.from(bytes, { dialect: listed })),
    samples: [['a'], ['b', 'a', 'c']].map((ids) =>
      Ring.of(
        ids.map((id) => ({ id, weight: 2, zone: 'z' })),
        { dialect: listed },
      ),
    ),
    equal: (a, b) => a.toBytes().toHex() === b.toBytes().toHex(),
    checksummed: true,
    inside: insideEnvelope,
  };
  for (const law of codecLaws(codec)) test(law.name, () => void law.check());
});

test('a ring round-trips through bytes and JSON without moving any key', async () => {
  await holds(
    fc.property(nodesOf(1, 10), anyWeight, (nodes, weight) => {
      const ring = Ring.of(nodes, small).reweight(nodes[0]!.id, weight);
      const keys = keysOf(50);
      const expected = ring.ownerMany(keys).map(({ id }) => id);
      for (const restored of [Ring.from(ring.toBytes()), Ring.from(JSON.parse(JSON.stringify(ring)) as RingJson)]) {
        expect(restored.ownerMany(keys).map(({ id }) => id)).toEqual(expected);
        expect(restored.members).toEqual(ring.members);
        expect(restored.nodes).toEqual(ring.members);
        expect(restored.fingerprint).toBe(ring.fingerprint);
        expect(restored.toBytes().toHex()).toBe(ring.toBytes().toHex());
      }
    }),
  );
});

test('equal rings have equal bytes and fingerprints, regardless of node order and extra fields', async () => {
  await holds(
    fc.property(
      nodesOf(1, 10).chain((nodes) => fc.tuple(fc.constant(nodes), shuffled(nodes))),
      ([nodes, order]) => {
        const ring = Ring.of(nodes, small);
        const other = Ring.of(
          order.map((node) => ({ ...node, extra: Math.PI })),
          small,
        );
        expect(other.toBytes().toHex()).toBe(ring.toBytes().toHex());
        expect(other.fingerprint).toBe(ring.fingerprint);
        expect(JSON.stringify(other)).toBe(JSON.stringify(ring));
      },
    ),
  );
});

test('every difference between two rings changes the fingerprint', () => {
  const of = (weight: number, zone: string, options = {}) => Ring.of([{ id: 'a', weight, zone }, { id: 'b' }], options);
  const rings = [
    of(1, ''),
    of(1.0000000000000002, ''),
    of(1, 'z'),
    of(1, '', { pointsPerNode: 511 }),
    of(1, '', { dialect: light }),
    of(1, '').without('b'),
    Ring.of(['b', 'a'], { dialect: listed }),
    Ring.of(['a', 'b'], { dialect: listed }),
  ];
  expect(new Set(rings.map(({ fingerprint }) => fingerprint)).size).toBe(rings.length);
  for (const { fingerprint } of rings) expect(fingerprint).toMatch(/^[0-9a-f]{16}$/);
});

test('the bytes match the documented format, field by field', () => {
  const ring = Ring.of(
    [
      { id: 'b', weight: 2 },
      { id: 'a', zone: 'z' },
    ],
    { pointsPerNode: 300 },
  );
  const payload = [
    '04',
    Buffer.from('dsys').toString('hex'), // dialect
    'ac02', // 300 points per node
    '02', // nodes
    '01',
    '61',
    '01',
    '7a',
    '000000000000f03f', // a, zone z, weight 1
    '01',
    '62',
    '00',
    '0000000000000040', // b, no zone, weight 2
  ].join('');
  const head = `e4737973${Buffer.from('ring\0\0\0').toString('hex')}01${'1f000000'}`;
  const checksum = Buffer.alloc(8);
  checksum.writeBigUInt64LE(xxh64(Uint8Array.fromHex(head + payload)));
  expect(ring.toBytes().toHex()).toBe(head + payload + checksum.toString('hex'));
  expect(ring.fingerprint).toBe(xxh64(Uint8Array.fromHex(payload)).toString(16).padStart(16, '0'));
});

interface Frozen {
  readonly hex: string;
  readonly json: RingJson;
  readonly keys: readonly (string | number)[];
  readonly owners: readonly string[];
}

const frozen = JSON.parse(readFileSync(new URL('vectors/ring-v1.json', import.meta.url), 'utf8')) as Record<
  string,
  Frozen
>;

test.each(Object.entries(frozen))(
  'version 1 fixtures are read and written unchanged: %s',
  (_, { hex, json, keys, owners }) => {
    const ring = Ring.from(Uint8Array.fromHex(hex));
    expect(ring.toBytes().toHex()).toBe(hex);
    expect(ring.toJSON()).toEqual(json);
    expect(Ring.from(json).toBytes().toHex()).toBe(hex);
    expect(keys.map((key) => ring.owner(key).id)).toEqual(owners);
  },
);

describe('revive', () => {
  const servers = new Map([
    ['a', { id: 'a', url: 'http://a' }],
    ['b', { id: 'b', url: 'http://b' }],
  ]);
  const bytes = Ring.of([...servers.values()])
    .reweight('a', 3)
    .toBytes();

  test('substitutes the caller’s nodes, and keeps the stored weights and zones', () => {
    const ring = Ring.from(bytes, { revive: ({ id }) => servers.get(id)! });
    expect([...servers.values()]).toContain(ring.owner('key'));
    expect(ring.weightOf('a')).toBe(3);
    const names: readonly string[] = Ring.from(bytes, { revive: ({ id }) => id }).nodes;
    expect(names).toEqual(['a', 'b']);
  });

  test.each([
    ['another id', () => 'x'],
    ['nothing', () => undefined as never],
  ])('must not return %s', (_, revive) => {
    expect(() => Ring.from(bytes, { revive })).toThrow(
      expect.objectContaining({ name: 'RingError', code: 'different-node' }),
    );
  });
});
