/** Registered types and deep values in the codec and in the log. */
import { describe, expect, test } from 'vitest';
import { handlersOf } from '../../src/replicated/definition.ts';
import {
  decodeSystemCommand,
  decodeUntrustedCall,
  encodeCall,
  encodeSystemCommand,
  PAYLOAD_KIND,
  prefixed,
} from '../../src/replicated/log-format.ts';
import type { SystemCommand } from '../../src/replicated/registry.ts';
import { StateSerializer } from '../../src/replicated/state-serializer.ts';
import { Decoder } from '../../src/values/cbor/decoder.ts';
import { firstDifference } from '../../src/values/difference.ts';
import { fullFormat } from '../../src/values/value-format.ts';
import { encodeValue } from '../../src/values/values.ts';

/** Its first byte is its size in memory, in KiB. */
class Box {
  readonly #bytes: Uint8Array;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  static fromBytes(bytes: Uint8Array): Box {
    return new Box(bytes);
  }

  get memoryBytes(): number {
    return 1_024 * this.#bytes[0]!;
  }

  toBytes(): Uint8Array {
    return this.#bytes;
  }
}
class Crate extends Box {}

const box = (...bytes: number[]) => new Box(Uint8Array.from(bytes));
const zeros = (length: number) => new Box(new Uint8Array(length));
const typesOf = (types: unknown, state: object = {}) => handlersOf({ types, state, commands: {} }).types;
const types = typesOf({ b: { class: Box, maxArgumentBytes: 2_048 } });
const format = fullFormat(types);
const encoded = (value: unknown, as = format) => encodeValue(value, 'state', true, as);
const custom = { is: () => true, toBytes: (value: Box) => value.toBytes(), fromBytes: Box.fromBytes };
const chain = (length: number, end: unknown) => Array.from({ length }).reduce((next) => ({ next }), end);

describe('a value of a registered type', () => {
  test('has a stable encoding, and keeps its identity when it is decoded byte by byte', () => {
    const bytes = encoded(Array(2).fill(box(7)));
    expect(bytes.toHex()).toBe('82d81cd81b8263783a624107d81d00');
    const decoder = new Decoder(format);
    for (const byte of bytes) decoder.write(Uint8Array.of(byte));
    const [first, second] = decoder.end() as Box[];
    expect([first === second, first!.toBytes()]).toEqual([true, Uint8Array.of(7)]);
  });

  test('gets the first matching name in sorted order, and is never a built-in value', () => {
    const greedy = typesOf({ c: custom, b: custom, d: custom });
    const value = () => [box(1), {}, Object.create(null), new Map()];
    expect(encoded(value(), fullFormat(greedy))).toEqual(encoded(value()));
    expect(firstDifference(value(), value(), 'state', greedy)).toBeNull();
  });

  test('differs from one with other bytes, and from a plain object', () => {
    expect(firstDifference([box(1)], [box(2)], 'state', types)).toBe('state[0]');
    expect(firstDifference([{}], [box(2)], 'state', types)).toBe('state[0]');
  });

  test('is hashed without regard to sharing up to 256 bytes', async () => {
    const checksumOf = async (...state: Box[]) => (await new StateSerializer({ state, format }).checksums(5))[0];
    const [small, large] = [zeros(256), zeros(257)];
    expect(await checksumOf(small, small)).toBe(await checksumOf(small, zeros(256)));
    expect(await checksumOf(large, large)).not.toBe(await checksumOf(large, zeros(257)));
  });
});

describe("a client's arguments", () => {
  const decode = (value: unknown, own = types) =>
    decodeUntrustedCall(prefixed(PAYLOAD_KIND.call, encoded(['f', value])), own);

  test('may use up the limit in every call', () => {
    for (const value of [zeros(2_048), box(2)])
      expect(decodeUntrustedCall(encodeCall('f', [value], 2, types), types).args).toEqual([expect.any(Box)]);
  });

  test.each<[string, unknown, string]>([
    ['too many bytes in total', [zeros(2_000), zeros(49)], 'at least 2049 bytes'],
    ['a few bytes that describe a large value', box(3), 'at least 3072 bytes'],
    ['too many empty values', Array.from({ length: 2_049 }, () => box()), 'at least 2049 bytes'],
    ['too many references to one value', Array(9_000).fill(box(2)), 'Pass IDs'],
    ['deep nesting', chain(600, box(0)), 'nested too deeply'],
  ])('are refused for %s', (_, value, text) => expect(() => decode(value)).toThrow(text));

  test.each([
    [0, 'not allowed in arguments'],
    [1, 'maxArgumentBytes is 1'],
  ])('do not reach fromBytes if they exceed a limit of %i', (maxArgumentBytes, text) => {
    const own = typesOf({ b: { ...custom, maxArgumentBytes, fromBytes: () => expect.unreachable() } });
    expect(() => decode(zeros(2), own)).toThrow(text);
  });
});

const manyTypes = (length: number) => Object.fromEntries(Array.from({ length }, (_, i) => [`t${i}`, Box]));

test.each<[unknown, string]>([
  [[Box], 'types must be an object such as'],
  [null, 'types must be an object such as'],
  [manyTypes(101), 'at most 100'],
  [{ 'a b': Box }, 'a name in types'],
  [{ b: undefined }, 'types.b must be a class'],
  [{ b: URL }, 'types.b must be a class'],
  [{ b: { class: { prototype: Box.prototype } } }, 'types.b must be a class'],
  [{ b: box(1) }, 'types.b must be a class'],
  [{ b: { class: Box, maxBytes: 1 } }, 'maxBytes'],
  [{ b: { ...custom, maxBytes: 1 } }, 'maxBytes'],
  [{ b: { class: Box, maxArgumentBytes: -1 } }, 'types.b.maxArgumentBytes'],
  [{ b: { ...custom, toBytes: () => 'text' } }, 'types.b.toBytes must be a Uint8Array'],
  [{ b: { ...custom, fromBytes: () => null } }, 'types.b.fromBytes must be a value of that type'],
  [{ b: { ...custom, fromBytes: () => box(9) } }, 'other bytes after a round trip'],
  [{ b: Crate }, 'types.b.fromBytes must be a value of that type'],
  [manyTypes(100), 'an instance of Crate. Use JSON values, Map, Set, Date, bigint or Uint8Array. A class must be in'],
])('an invalid definition is refused with its cause (%#)', (given, text) => {
  expect(() => typesOf(given, [new Crate(Uint8Array.of(1))])).toThrow(text);
});

test('a definition inherits the types of its predecessor, and may replace them', () => {
  const previous = { types: { a: Box, b: Box }, state: {}, commands: {} };
  const next = { ...previous, stateVersion: 2, previous, migrate: () => ({}) };
  expect(handlersOf({ ...next, types: { a: { class: Box, maxArgumentBytes: 9 } } }).types).toMatchObject([
    { name: 'a', maxArgumentBytes: 9 },
    { name: 'b', maxArgumentBytes: 0 },
  ]);
});

const active = { stateVersion: 1, commands: [], types: ['b'] };
const manifests = [{ ...active, queries: [] }];
const deployment = { id: 'a', diskId: 'd', manifests, isManual: false, dryRun: 'passed', error: '' } as const;

test.each<[string, SystemCommand]>([
  ['013c01a00100010162', { type: 'createWithTypes', state: Uint8Array.of(0xa0), active }],
  ['013d016101640101000001016200010007', { type: 'deployWithTypes', deployment, epoch: 7 }],
])('the log entry %s is stable', (bytes, command) => {
  expect(encodeSystemCommand(command).toHex()).toBe(bytes);
  expect(decodeSystemCommand(encodeSystemCommand(command))).toEqual(command);
});

test('the path to the end of a long chain is shortened', () => {
  expect(() => encoded(chain(20_000, { last: /x/ }))).toThrow(/^state(\.next){5}…(\.next){4}\.last cannot/);
  const path = firstDifference(chain(20_000, { last: 1 }), chain(20_000, { last: 2 }), 'state');
  expect(path).toMatch(/^state(\.next){19}…(\.next){19}\.last$/);
});
