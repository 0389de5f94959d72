/** The encoding of Temporal values. */
import { runInNewContext } from 'node:vm';
import { seededRandom, unit } from '@dsys/codec/random';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { Decoder } from '../../src/values/cbor/decoder.ts';
import { firstDifference } from '../../src/values/difference.ts';
import { temporalFrom } from '../../src/values/temporal.ts';
import { argumentFormat, fullFormat, SHARD_FORMAT } from '../../src/values/value-format.ts';
import { copyValue, decodeValue, encodeLosslessly, encodeValue, holdsTemporal } from '../../src/values/values.ts';
import { described, NO_TEMPORAL, temporalSamples, temporalValues } from './temporal-samples.ts';

const FORMAT = fullFormat([]);
const encode = (value: unknown, format = FORMAT): Uint8Array => encodeValue(value, 'state', true, format);
/** Tag 27 around a name and its contents. */
const named = (name: string, contents: unknown): Uint8Array => Uint8Array.of(0xd8, 27, ...encode([name, contents]));

beforeEach(({ skip }) => skip(!globalThis.Temporal, NO_TEMPORAL));
afterEach(() => void vi.unstubAllGlobals());

test('each class has its frozen bytes, which restore an equal value', () => {
  for (const [value, text] of temporalSamples()) {
    const bytes = named(value[Symbol.toStringTag], text);
    expect(encode(value)).toEqual(bytes);
    expect(described(decodeValue(bytes, FORMAT))).toBe(described(value));
  }
});

test('shared values stay shared, and equal ones stay apart, in chunks of one byte', () => {
  const values = temporalValues();
  const decoder = new Decoder(FORMAT);
  for (const byte of encode([values, [...values], temporalValues()])) decoder.write(Uint8Array.of(byte));
  const [first, second, third] = decoder.end() as object[][];
  expect(first!.map(described)).toEqual(values.map(described));
  expect(first!.every((value, i) => value === second![i] && value !== third![i])).toBe(true);
});

test('a value of another realm is accepted, and an instance of a subclass is refused', () => {
  const foreign = runInNewContext('new Temporal.PlainDate(2030, 1, 31)');
  expect(copyValue(foreign, 'value', FORMAT)).toBeInstanceOf(Temporal.PlainDate);

  class DueDate extends Temporal.PlainDate {}
  expect(() => encode(new DueDate(2030, 1, 31))).toThrow('it is an instance of DueDate');
});

test('a value that could not be decoded is not encoded', () => {
  const prototype = {
    [Symbol.toStringTag]: 'Temporal.ZonedDateTime',
    timeZoneId: 'Mars/Olympus',
    calendarId: 'iso8601',
  };
  const polyfilled = Object.create({ ...prototype, epochNanoseconds: 0n });
  expect(() => encode(polyfilled)).toThrow('this runtime lacks its time zone or calendar');
});

test('a format without Temporal values has the errors of release 0.12.0', () => {
  const date = new Temporal.PlainDate(2030, 1, 31);
  const text =
    'state cannot be serialized, because it is an instance of PlainDate. Use JSON values, Map, Set, Date, bigint or Uint8Array.';
  expect(() => encode(date, argumentFormat([], false))).toThrow(new TypeError(text));
  expect(() => encode(date, fullFormat([], false))).toThrow(
    new TypeError(`${text} A class must be in the definition's types, on all members.`),
  );
  expect(() => decodeValue(encode(date))).toThrow(/^The serialized value is malformed: it has an unknown type\.$/);
});

test('a shard refuses a property of a value, and does not advise types', () => {
  const noted = Object.assign(new Temporal.PlainTime(), { note: 1 });
  expect(() => encodeLosslessly({ noted }, 'value', SHARD_FORMAT)).toThrow(
    'value.noted cannot be stored, because it is a Temporal value with the property "note".',
  );
  expect(() => encode(new URL('a:b'), SHARD_FORMAT)).toThrow(/Uint8Array\.$/);
});

test.each([
  ['Temporal.Instant', '1.5', 'is out of range'],
  ['Temporal.Instant', '9'.repeat(256), 'is out of range'],
  ['Temporal.Instant', '0'.repeat(257), 'it has an invalid Temporal.Instant'],
  ['Temporal.Instant', '1 2', 'it has an invalid Temporal.Instant'],
  ['Temporal.Instant', 1, 'in place of a string'],
  ['Temporal.PlainDate', '2030 1 31', 'it has an invalid Temporal.PlainDate'],
  ['Temporal.PlainDate', '2030 2 30 iso8601', 'is out of range'],
  ['Temporal.PlainDate', '2030 1 31 martian', 'lacks its time zone or calendar'],
  ['Temporal.ZonedDateTime', '0 Mars/Olympus iso8601', 'lacks its time zone or calendar'],
  ['Temporal.Duration', '1 -1 0 0 0 0 0 0 0 0', 'is out of range'],
  ['Temporal.Now', '', 'it has an unknown type'],
])('%s with the contents %j is refused', (name, contents, problem) => {
  expect(() => decodeValue(named(name as string, contents), FORMAT)).toThrow(problem as string);
});

test('extreme arguments are refused, or give a value that can be stored again', () => {
  const words = [
    '0',
    '-0',
    '1',
    '-1',
    '1.5',
    '255',
    '275760',
    '-271821',
    '4294967296',
    '1e21',
    '1e308',
    'NaN',
    'chinese',
  ];
  const seed = Number(process.env['DSYS_SEED'] ?? 1);
  const random = seededRandom(seed);
  const mutated = (word: string): string =>
    unit(random) < 0.3 ? words[Math.floor(unit(random) * words.length)]! : word;

  let accepted = 0;
  for (const [value, text] of temporalSamples()) {
    for (let i = 0; i < 40; i++) {
      const contents = text.split(' ').map(mutated).join(' ');
      const where = `${contents}; replay with DSYS_SEED=${seed} npx vitest run test/values/temporal.test.ts`;
      let decoded: unknown;
      try {
        decoded = decodeValue(named(value[Symbol.toStringTag], contents), FORMAT);
      } catch (error) {
        expect((error as Error).message, where).toContain('is out of range');
        continue;
      }
      accepted++;
      expect(encode(copyValue(decoded, 'value', FORMAT)), where).toEqual(encode(decoded));
    }
  }
  expect(accepted).toBeGreaterThan(50);
});

test('a runtime without Temporal says so', () => {
  const bytes = encode(new Temporal.PlainTime());
  vi.stubGlobal('Temporal', undefined);
  expect(() => decodeValue(bytes, FORMAT)).toThrow('Temporal.PlainTime cannot be decoded, because this runtime has no');
});

test('an exhausted stack is not taken for an invalid value', () => {
  function Instant(): unknown {
    return [Instant()];
  }
  vi.stubGlobal('Temporal', { Instant });
  expect(() => temporalFrom('0', 'Temporal.Instant')).toThrow(/^Maximum call stack size exceeded$/);
});

test('values are compared by their contents', () => {
  const [values, copies] = [temporalValues(), temporalValues()];
  for (const [i, a] of values.entries()) {
    const differences = copies.map((b) => firstDifference({ a }, { a: b }, 'state'));
    expect(differences).toEqual(copies.map((_, j) => (i === j ? null : 'state.a')));
  }
});

test('only a Temporal value counts as one in a state', () => {
  expect(holdsTemporal(encode({ a: [new Temporal.PlainTime()] }), [])).toBe(true);
  expect(holdsTemporal(encode({ a: ['Temporal.PlainTime', new Date(0)] }), [])).toBe(false);
});
