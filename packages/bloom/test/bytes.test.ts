import { DecodeError, openEnvelope, peekEnvelope, sealEnvelope } from '@dsys/codec';
import { codecLaws, insideEnvelope } from '@dsys/codec/testing';
import { describe, expect, test } from 'vitest';
import { BloomFilter } from '../src/index.ts';
import { kinds } from './samples.ts';
import { fileOf, jsonOf, keysOf } from './support.ts';

describe.each(Object.entries(kinds))('bytes of the kind %s', (kind, { fromBytes, samples }) => {
  const laws = codecLaws({
    encode: (filter: (typeof samples)[string]) => filter.toBytes(),
    decode: fromBytes,
    samples: Object.values(samples),
    equal: (a, b) => a.toBytes().toHex() === b.toBytes().toHex(),
    checksummed: true,
    inside: insideEnvelope,
  });
  for (const law of laws) test(law.name, () => void law.check());

  test('start with the common header: XXH64, seed 0 and the key encoding of @dsys/hash', () => {
    for (const filter of Object.values(samples)) {
      const bytes = filter.toBytes();
      expect(peekEnvelope(bytes)).toMatchObject({ kind, version: 1 });
      const { payload } = openEnvelope(bytes, { kind, versions: [1], maxBytes: 1e6 });
      expect(payload.subarray(0, 10).toHex()).toBe('01000000000000000001');
    }
  });

  test('with another hash, seed, key domain, kind or version throw a descriptive error', () => {
    const [sample] = Object.values(samples);
    const { payload } = openEnvelope(sample!.toBytes(), { kind, versions: [1], maxBytes: 1e6 });
    const edited = (at: number): Uint8Array =>
      sealEnvelope(
        { kind, version: 1 },
        payload.map((byte, i) => (i === at ? 9 : byte)),
      );
    expect(() => fromBytes(edited(0))).toThrow('hashId at byte 0: expected 1, found 9');
    expect(() => fromBytes(edited(1))).toThrow('seed at byte 1: expected 0, found 9');
    expect(() => fromBytes(edited(9))).toThrow('keyDomain at byte 9: expected 1, found 9');
    expect(() => fromBytes(sealEnvelope({ kind: 'ring', version: 1 }, payload))).toThrow(
      `kind at byte 4: expected ${kind}, found ring`,
    );
    expect(() => fromBytes(sealEnvelope({ kind, version: kind === 'bloom-r' ? 3 : 2 }, payload))).toThrow(
      /by a newer release/,
    );
    expect(() => fromBytes(Buffer.from('neither'))).toThrow(DecodeError);
  });
});

describe.each(Object.entries(jsonOf('frozen/v1.json') as Record<string, { kind: string; keys: number }>))(
  'version 1 fixture: %s',
  (name, { kind, keys }) => {
    const bytes = fileOf(`frozen/v1-${name.replace(/\W+/g, '-')}.bin`);

    test('is decoded correctly', () => {
      const filter = kinds[kind]!.fromBytes(bytes);
      expect(keysOf(keys).every((key) => filter.has(key))).toBe(true);
      expect(filter.toBytes().toHex()).toBe(bytes.toHex());
    });

    test('is reproduced bit for bit', () => {
      expect(kinds[kind]!.samples[name]!.toBytes().toHex()).toBe(bytes.toHex());
    });
  },
);

test('every kind has frozen bytes', () => {
  const frozen = Object.keys(jsonOf('frozen/v1.json') as object);
  expect(frozen).toEqual(Object.values(kinds).flatMap(({ samples }) => Object.keys(samples)));
});

describe('a filter over bytes', () => {
  const filter = kinds['bloom']!.samples['split-block'] as BloomFilter;

  test('is a copy by default, and a view on request', () => {
    const bytes = filter.toBytes();
    const before = bytes.toHex();
    BloomFilter.fromBytes(bytes).add('another');
    expect(bytes.toHex()).toBe(before);
    const view = BloomFilter.fromBytes(bytes, { view: true });
    expect(view.words.buffer).toBe(bytes.buffer);
    expect(view.words.byteOffset).toBe(32);
    view.add('another');
    expect(bytes.toHex()).not.toBe(before);
    expect(view.toBytes().toHex()).not.toBe(bytes.toHex()); // its checksum is right again
  });

  test('that are misaligned can be copied, but not viewed', () => {
    const askew = new Uint8Array(filter.toBytes().length + 1);
    askew.set(filter.toBytes(), 1);
    expect(BloomFilter.fromBytes(askew.subarray(1)).words).toEqual(filter.words);
    expect(() => BloomFilter.fromBytes(askew.subarray(1), { view: true })).toThrow(
      'bytes must be 4-byte aligned when view is true (byteOffset % 4 must be 0), got 1',
    );
  });
});
