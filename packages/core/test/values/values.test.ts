import { runInNewContext } from 'node:vm';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { decodeCall, PAYLOAD_KIND, prefixed } from '../../src/replicated/log-format.ts';
import { decodeValue, encodeValue } from '../../src/values/values.ts';

const roundTrip = <T>(value: T) => decodeValue(encodeValue(value, 'state', true)) as T;

describe('service values', () => {
  test('a received call with more than 10,000 arguments is malformed', () => {
    const payload = prefixed(PAYLOAD_KIND.call, encodeValue(['add', ...Array(10_001).fill(0)], 'argument'));
    expect(() => decodeCall(payload)).toThrow('more than 10000 arguments');
  });

  test('a value from another realm has the same bytes as one from this realm', () => {
    const code = `(() => {
      const shared = { list: [1, [2]], date: new Date(7), dictionary: Object.create(null) };
      const bytes = [new Uint8Array(0), Uint8Array.of(1, 2), new Uint8Array(5000).fill(3)];
      return { shared, map: new Map([[shared, new Set([shared, 'a'])]]), bytes };
    })()`;
    const [ours, theirs] = [new Function(`return ${code}`)(), runInNewContext(code)];
    expect(encodeValue(theirs, 'state', true)).toEqual(encodeValue(ours, 'state', true));
    expect(roundTrip(theirs)).toEqual(ours);
    expect(roundTrip(theirs.bytes[1])).toEqual(Uint8Array.of(1, 2));
  });

  test.each(['class Order {}', 'class Index extends Map {}', 'class Rows extends Array {}'])(
    'an instance of %s from another realm is rejected',
    (type) => {
      expect(() => roundTrip(runInNewContext(`new (${type})()`))).toThrow(`an instance of ${type.split(' ')[1]}`);
    },
  );

  test('arbitrary values survive a round trip, and encode to the same bytes again', async () => {
    const values = fc.anything({
      withBigInt: true,
      withDate: true,
      withMap: true,
      withSet: true,
      withNullPrototype: true,
    });
    await fc.assert(
      fc.property(values, (value) => {
        expect(roundTrip(value)).toEqual(value);
        expect(encodeValue(roundTrip(value), 'state')).toEqual(encodeValue(value, 'state'));
      }),
      { seed: 1, numRuns: 200 },
    );
  });

  test.each([-0, Number.NaN, 2 ** 60, -(2 ** 53), 5n, -(2n ** 80n), '\ud83d', '\ufeffa', '😀', undefined])(
    '%s is exact',
    (value) => {
      expect(roundTrip(value)).toBe(value);
    },
  );

  test('key order, shared references, cycles and __proto__ are preserved', () => {
    const shared = { bytes: Uint8Array.of(1) };
    const state = {
      z: new Map<unknown, unknown>([
        ['b', shared],
        [shared, 1],
      ]),
      a: [shared],
      odd: JSON.parse('{"__proto__":1}'),
    };
    state.z.set('root', state);
    const copy = roundTrip(state);
    expect(Object.keys(copy)).toEqual(['z', 'a', 'odd']);
    expect([...copy.z.keys()][1]).toBe(copy.a[0]);
    expect(copy.z.get('b')).toBe(copy.a[0]);
    expect(copy.z.get('root')).toBe(copy);
    expect(Object.keys(copy.odd)).toEqual(['__proto__']);
  });

  test('the format is stable', () => {
    const value = { b: [1, -1.5, 'x', null], a: new Set([2n]), m: new Map([[true, new Date(3)]]) };
    expect(encodeValue(value, 'state').toHex()).toBe(
      'a361628401fbbff80000000000006178f66161d9010281c24102616dd90103a1f5d81b82644461746503',
    );
  });

  test.each([
    [{ a: [() => 1] }, 'state.a[0] cannot be serialized, because it is a function'],
    [new Map([['k', Buffer.of(1)]]), 'state.k cannot be serialized, because it is an instance of Buffer'],
    [new Array(2), 'sparse array'],
    [JSON.parse('['.repeat(600) + ']'.repeat(600)), 'nested deeper'],
  ])('an unsupported value is rejected with its path (%#)', (value, message) => {
    expect(() => roundTrip(value)).toThrow(message);
  });

  test.each([
    ['deep nesting', '81'.repeat(50_000)],
    ['a huge length', '9b001fffffffffffff'],
    ['an unknown reference', 'd81d00'],
    ['a chain of tags', 'd81c'.repeat(50_000)],
    ['trailing bytes', '0000'],
  ])('input with %s is rejected', (_, hex) => {
    expect(() => decodeValue(Buffer.from(hex, 'hex'))).toThrow('malformed');
  });
});
