/** The direct codec, compared with the `cborg` codec of earlier releases. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { Decoder } from '../../src/values/cbor/decoder.ts';
import { Encoder } from '../../src/values/cbor/encoder.ts';
import { Scanner } from '../../src/values/cbor/scanner.ts';
import { CborWriter } from '../../src/values/cbor/writer.ts';
import { decodeValue, encodeValue } from '../../src/values/values.ts';
import * as oracle from './cborg-values.ts';

const encoded = (value: unknown) => encodeValue(value, 'state', true).toHex();
const nested = (depth: number, inner = '') => JSON.parse(`${'['.repeat(depth)}${inner}${']'.repeat(depth)}`);

const LIMITS = [24, 2 ** 8, 2 ** 16, 2 ** 32, 2 ** 53].flatMap((limit) => [limit - 1, limit, -limit, -limit - 1]);
const strings = fc.oneof(
  fc.string({ maxLength: 70, size: 'max' }),
  fc.string({ unit: 'binary' }),
  fc.string({ unit: fc.constantFrom('a', '\x7f', '\x80', '\ud800', '\udc00', '\ufeff') }),
  fc.constant('__proto__'),
);
const trees = fc.anything({
  key: strings,
  values: [
    strings,
    fc.double({ noNaN: true }),
    fc.maxSafeInteger(),
    fc.bigInt(),
    fc.date({ noInvalidDate: true }),
    fc.uint8Array({ minLength: 1 }),
    fc.constantFrom(null, undefined, true, false, 0, -0, 0n, ...LIMITS),
  ],
  withMap: true,
  withSet: true,
  withNullPrototype: true,
  maxDepth: 3,
});
/** Values with shared references and a cycle. */
const graphs = fc.tuple(trees, trees).map(([first, second]) => {
  const root: unknown[] = [first, new Map([[second, first]]), { second }];
  root.push(new Set([root]));
  return root;
});
const values = fc.oneof(trees, graphs);

/** Returns the re-encoded value, which also shows key order and sharing, or null if the bytes are rejected. */
function outcomeOf(decode: (bytes: Uint8Array) => unknown, bytes: Uint8Array): string | null {
  let value: unknown;
  try {
    value = decode(bytes);
  } catch {
    return null;
  }
  return encoded(value);
}

describe('encoding', () => {
  test('any value has the bytes of earlier releases, also with a pause after every step', async () => {
    const property = fc.property(values, (value) => {
      const source = { value, name: 'state', isState: true };
      const [scanner, writer] = [new Scanner(source), new CborWriter()];
      while (!scanner.advance(1));
      const encoder = new Encoder(source, scanner.shared, writer);
      while (!encoder.advance(1));
      const expected = oracle.encodeValue(value, 'state', true).toHex();
      expect([encoded(value), writer.take().toHex()]).toEqual([expected, expected]);
    });
    await fc.assert(property, { seed: 1, numRuns: 200 });
  });

  test('numbers and lengths at the limit of each size have the bytes of earlier releases', () => {
    const sized = (length: number) => ['a'.repeat(length), '€'.repeat(length), new Uint8Array(length).fill(1)];
    for (const value of [LIMITS, 0n, '\x80', nested(500, '1'), ...[0, 8, 23, 24, 33, 64, 256, 65_536].map(sized)]) {
      const bytes = oracle.encodeValue(value, 'state');
      expect([encoded(value), outcomeOf(decodeValue, bytes)]).toEqual([bytes.toHex(), bytes.toHex()]);
    }
  });

  test.each(['7ff8000000000000', 'fff8000000000000', '7ff8000000000123'])('the NaN %s is canonical', (bits) => {
    expect(encoded(Buffer.from(bits, 'hex').readDoubleBE())).toBe('fb7ff8000000000000');
  });

  test.each([
    Symbol('s'),
    { a: new Map([[() => 1, 1]]) },
    { a: new Map([[{}, [0, new Set([/x/])]]]) },
    { a: 1, b: new Map([[7, { c: Symbol('s') }]]) },
    { a: [undefined].concat(new Array(1)) },
    { a: nested(500) },
  ])('an unsupported value has the message of earlier releases (%#)', (value) => {
    const [ours, theirs] = [encodeValue, oracle.encodeValue].map((encode) => {
      try {
        return encode(value, 'result');
      } catch (error) {
        return String(error);
      }
    });
    expect(ours).toMatch(/^TypeError: result/);
    expect(ours).toBe(theirs);
  });

  test('a getter that encodes another value does not disturb the outer one', () => {
    const value = {
      a: 1,
      get b() {
        return encodeValue('inner', 'result').length;
      },
    };
    expect(encoded(value)).toBe(encoded({ a: 1, b: 6 }));
  });

  test('an object is recognized as shared after more objects than one set holds', () => {
    const value = Array.from({ length: 2 ** 19 + 1 }, () => []);
    value.push(value[0]!);
    const scanner = new Scanner({ value, name: 'state', isState: true });
    scanner.advance(2 ** 20);
    expect([scanner.shared?.size, scanner.shared?.has(value[0]!)]).toEqual([1, true]);
  });

  test('a Map that shrinks during a pause is rejected', () => {
    const value = new Map(Object.entries({ a: 1, b: 2 }));
    const encoder = new Encoder({ value, name: 'state', isState: true }, null, new CborWriter());
    encoder.advance(1);
    value.clear();
    expect(() => encoder.advance(9)).toThrow('state changed while it was serialized');
  });
});

describe('decoding', () => {
  test('chunks of any size give the same value', async () => {
    const property = fc.property(values, fc.integer({ min: 1, max: 40 }), (value, size) => {
      const bytes = encodeValue(value, 'state');
      const decoder = new Decoder();
      for (let at = 0; at < bytes.length; at += size) decoder.write(bytes.subarray(at, at + size));
      expect(encoded(decoder.end())).toBe(bytes.toHex());
    });
    await fc.assert(property, { seed: 2, numRuns: 100 });
  });

  test('a changed or truncated input has the same outcome as in earlier releases', async () => {
    const property = fc.property(values, fc.nat(), fc.nat(255), (value, position, byte) => {
      const bytes = encodeValue(value, 'state');
      const at = position % bytes.length;
      for (const input of [bytes.with(at, byte), bytes.subarray(0, at)])
        expect(outcomeOf(decodeValue, input)).toBe(outcomeOf(oracle.decodeValue, input));
    });
    await fc.assert(property, { seed: 3, numRuns: 200 });
  });

  test.each([
    ['short floats', '87f90001f93e00f9c400f97c00f9fc00f97e01fa3fc00000'],
    ['an integer that is not minimal', '1b0000000000000001'],
    ['an unsafe integer', '1b0020000000000000'],
    ['an unsafe negative integer', '3b001fffffffffffff'],
    ['a reserved length', `1c${'00'.repeat(16)}`],
    ['invalid UTF-8 and a byte order mark', '82618063efbbbf'],
    ['empty byte strings', '824040'],
    ['a number as a key', 'a10101'],
    ['an unknown type', 'd81b82617880'],
    ['a type without contents', 'd81b81644461746503'],
    ['a value at depth 501', `${'81'.repeat(501)}00`],
  ])('%s: the outcome is that of earlier releases', (_, input) => {
    const bytes = Buffer.from(input, 'hex');
    expect(outcomeOf(decodeValue, bytes)).toBe(outcomeOf(oracle.decodeValue, bytes));
  });

  test('short strings with the same hash stay distinct', () => {
    const colliding = ['Aa', 'BB', 'Aa', '\0\0', '\0', ''];
    expect(decodeValue(encodeValue(colliding, 'state'))).toEqual(colliding);
  });

  test('bytes from a Buffer are copied', () => {
    const input = Buffer.from('4107', 'hex');
    const value = decodeValue(input);
    input.fill(0);
    expect(value).toStrictEqual(Uint8Array.of(7));
  });
});
