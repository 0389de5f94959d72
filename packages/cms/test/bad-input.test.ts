import { DecodeError } from '@dsys/codec';
import { expect, test } from 'vitest';
import { DataSketchesCountMin } from '../src/compat/datasketches/index.ts';
import { RedisBloomCountMin } from '../src/compat/redisbloom/index.ts';
import {
  ConservativeCountMin,
  CountMinSketch,
  CountMinTopK,
  DyadicCountMin,
  fromTransferable,
  SpaceSaving,
  TopK,
  toTransferable,
  WindowedCountMin,
} from '../src/index.ts';

const small = { width: 10, depth: 2 };

/** What is thrown, as "name code option-or-message". */
function refusal(act: () => unknown): string {
  try {
    act();
  } catch (error) {
    const { name, code, option, message } = error as Error & { code?: string; option?: string };
    return `${name} ${code} ${option ?? message}`;
  }
  return 'nothing was thrown';
}

test.each([0, 1, -0.1, 2, Number.NaN, undefined])('epsilon and delta must be between 0 and 1: rejects %s', (bad) => {
  const value = bad as number;
  for (const make of [CountMinSketch, ConservativeCountMin]) {
    expect(refusal(() => make.forError({ epsilon: value, delta: 0.1 }))).toBe('RangeError bad-option epsilon');
    expect(refusal(() => make.forError({ epsilon: 0.1, delta: value }))).toBe('RangeError bad-option delta');
  }
  expect(refusal(() => WindowedCountMin.forError({ epsilon: 0.1, delta: value, panes: 3 }))).toBe(
    'RangeError bad-option delta',
  );
  expect(refusal(() => DyadicCountMin.forError({ epsilon: value, delta: 0.1, bits: 8 }))).toBe(
    'RangeError bad-option epsilon',
  );
  expect(refusal(() => TopK.countMin({ epsilon: 0.1, delta: value, k: 3 }))).toBe('RangeError bad-option delta');
  expect(refusal(() => RedisBloomCountMin.byProb({ error: value, probability: 0.1 }))).toBe(
    'RangeError bad-option epsilon',
  );
  expect(refusal(() => DataSketchesCountMin.forError({ epsilon: 0.1, delta: value }))).toBe(
    'RangeError bad-option delta',
  );
});

test.each([0, -1, 1.5, Number.NaN, Infinity, 2 ** 28 + 1, '10', undefined])(
  'width and depth must be integers in range: rejects %s',
  (bad) => {
    const value = bad as number;
    expect(refusal(() => CountMinSketch.create({ width: value, depth: 2 }))).toBe('RangeError bad-option width');
    expect(refusal(() => CountMinSketch.create({ width: 2, depth: value }))).toBe('RangeError bad-option depth');
    expect(refusal(() => RedisBloomCountMin.byDim({ width: value, depth: 2 }))).toBe('RangeError bad-option width');
    expect(refusal(() => DataSketchesCountMin.create({ width: 3, depth: value }))).toBe('RangeError bad-option depth');
  },
);

test('invalid option values are rejected', () => {
  const odd = { update: 'clever' } as never as { update: 'plain' };
  expect(refusal(() => CountMinSketch.create({ ...small, ...odd }))).toBe('TypeError bad-option update');
  expect(refusal(() => CountMinSketch.forError({ epsilon: 0.1, delta: 0.1, rule: 'mine' as never }))).toBe(
    'TypeError bad-option rule',
  );
  expect(refusal(() => CountMinSketch.create({ ...small, counterBits: 64 as never }))).toBe(
    'RangeError bad-option counterBits',
  );
  expect(refusal(() => WindowedCountMin.create({ ...small, panes: 0 }))).toBe('RangeError bad-option panes');
  expect(refusal(() => WindowedCountMin.create({ width: 2 ** 26, depth: 2, panes: 4 }))).toBe(
    'RangeError bad-option panes',
  );
  expect(refusal(() => DyadicCountMin.create({ ...small, bits: 54 }))).toBe('RangeError bad-option bits');
  expect(refusal(() => TopK.spaceSaving({ capacity: 0 }))).toBe('RangeError bad-option capacity');
  expect(refusal(() => TopK.countMin({ ...small, k: 1.5 }))).toBe('RangeError bad-option k');
  expect(refusal(() => DataSketchesCountMin.create({ width: 3, depth: 1, seed: 9001 as never }))).toBe(
    'TypeError bad-option seed',
  );
  expect(refusal(() => DataSketchesCountMin.create({ width: 3, depth: 1, rows: [1n, 2n] }))).toBe(
    'RangeError bad-option rows',
  );
  expect(refusal(() => RedisBloomCountMin.byDim(small).toDump({ rdbVersion: 7 }))).toBe(
    'RangeError bad-option rdbVersion',
  );
});

test.each([-1, 0.5, Number.NaN, Infinity, 2 ** 53, '1'])(
  'a count must be a non-negative integer: rejects %s',
  (bad) => {
    const n = bad as number;
    for (const sketch of [
      CountMinSketch.create(small),
      ConservativeCountMin.create(small),
      WindowedCountMin.create({ ...small, panes: 2 }),
      TopK.spaceSaving({ capacity: 3 }),
      TopK.countMin({ ...small, k: 3 }),
      RedisBloomCountMin.byDim(small),
      DataSketchesCountMin.create({ width: 3, depth: 1 }),
    ])
      expect(refusal(() => sketch.add('a', n))).toBe('RangeError bad-option n');
    expect(refusal(() => DyadicCountMin.create({ ...small, bits: 4 }).add(1, n))).toBe('RangeError bad-option n');
    expect(refusal(() => CountMinSketch.create(small).remove('a', n))).toBe('RangeError bad-option n');
    expect(refusal(() => CountMinSketch.create(small).addMany(['a'], [n]))).toBe('RangeError bad-option counts[0]');
  },
);

test('an invalid key is rejected, and nothing is counted', () => {
  const sketch = CountMinSketch.create(small);
  for (const key of [null, undefined, {}, [1], true]) {
    expect(refusal(() => sketch.add(key as never))).toMatch(/^TypeError key-type/);
    expect(refusal(() => sketch.count(key as never))).toMatch(/^TypeError key-type/);
  }
  expect(refusal(() => sketch.addMany('one key' as never))).toMatch(/^TypeError keys-type/);
  expect(refusal(() => sketch.addMany(['a', 'b'], [1]))).toBe('RangeError bad-option counts');
  expect(sketch.total).toBe(0);
});

test('an add that would overflow a counter throws and changes nothing', () => {
  const wide = { width: 1000, depth: 2 };
  for (const sketch of [CountMinSketch.create(wide), ConservativeCountMin.create(wide)]) {
    sketch.add('a', 0xffff_ffff);
    const before = sketch.toBytes();
    expect(refusal(() => sketch.add('a'))).toMatch(
      /^CountMinError counter-overflow a counter of 32 bits must be 0\.\.4294967295, but would be 4294967296/,
    );
    expect(refusal(() => sketch.addMany(['a']))).toMatch(/^CountMinError counter-overflow/);
    expect(refusal(() => sketch.add('b', Number.MAX_SAFE_INTEGER))).toMatch(
      /^CountMinError counter-overflow the sum of all/,
    );
    expect(sketch.toBytes()).toEqual(before);
    // The sum may pass it.
    sketch.add('b', 5);
    expect(sketch.total).toBe(0xffff_ffff + 5);
  }
});

const wideEnough = { width: 1000, depth: 2 };

test.each([
  ['CountMinSketch', (counterBits) => CountMinSketch.create({ ...wideEnough, counterBits })],
  ['ConservativeCountMin', (counterBits) => ConservativeCountMin.create({ ...wideEnough, counterBits })],
  ['WindowedCountMin', (counterBits) => WindowedCountMin.create({ ...wideEnough, panes: 2, counterBits })],
  ['DyadicCountMin', (counterBits) => DyadicCountMin.create({ ...wideEnough, bits: 4, counterBits })],
  ['CountMinTopK', (counterBits) => CountMinTopK.create({ ...wideEnough, k: 2, counterBits })],
] as [string, (counterBits: 32 | 53) => { add(key: number, n: number): unknown }][])(
  '%s: an overflow names counterBits only if wider counters avoid it',
  (_name, create) => {
    expect(refusal(() => create(32).add(1, 2 ** 32))).toMatch(/counter-overflow .* counterBits: 53/);

    const wide = create(53);
    wide.add(1, 2 ** 32);
    expect(refusal(() => wide.add(1, Number.MAX_SAFE_INTEGER))).toMatch(/counter-overflow (?!.*counterBits)/);
  },
);

test('a merge names counterBits for an overflow, but not for a negative count', () => {
  const [a, b] = [CountMinSketch.create(wideEnough), CountMinSketch.create(wideEnough)];
  a.add('a', 2 ** 31);
  b.add('b', 2 ** 31);
  expect(refusal(() => a.merge(b, { weight: 2 }))).toMatch(/counter-overflow .* counterBits: 53/);
  expect(refusal(() => a.merge(b, { weight: -1 }))).toMatch(/negative-count a counter (?!.*counterBits)/);
});

test('a merge that would overflow a counter throws', () => {
  const [a, b] = [CountMinSketch.create(small), CountMinSketch.create(small)];
  a.add('a', 2 ** 31);
  b.add('a', 2 ** 31);
  const before = a.toBytes();
  expect(refusal(() => a.merge(b))).toMatch(/^CountMinError counter-overflow/);
  expect(refusal(() => a.merge(b, { weight: 2 ** 40 }))).toMatch(/^CountMinError counter-overflow/);
  expect(refusal(() => a.merge(b, { weight: 0 }))).toBe('RangeError bad-option weight');
  expect(refusal(() => a.merge(b, { weight: 0.5 }))).toBe('RangeError bad-option weight');
  b.add('b');
  expect(refusal(() => a.merge(b, { weight: -1 }))).toMatch(/^CountMinError negative-count/);
  expect(a.toBytes()).toEqual(before);
});

test('removing more than was added throws', () => {
  const sketch = CountMinSketch.create(small);
  sketch.add('a', 3);
  const before = sketch.toBytes();
  expect(refusal(() => sketch.remove('a', 4))).toMatch(/^CountMinError negative-count at most 3/);
  expect(sketch.toBytes()).toEqual(before);
  const dyadic = DyadicCountMin.create({ ...small, bits: 8 });
  dyadic.add(7, 3);
  expect(refusal(() => dyadic.remove(7, 4))).toMatch(/^CountMinError negative-count/);
  expect(dyadic.total).toBe(3);
});

test('merging incompatible sketches throws an error that names the difference', () => {
  const sketch = CountMinSketch.create(small);
  const merging = (other: unknown): string => refusal(() => sketch.merge(other as CountMinSketch));
  expect(merging(CountMinSketch.create({ width: 11, depth: 2 }))).toMatch(
    /same width: this one has 10, the other one 11/,
  );
  expect(merging(CountMinSketch.create({ width: 10, depth: 3 }))).toMatch(/same depth/);
  expect(merging(CountMinSketch.create({ ...small, counterBits: 53 }))).toMatch(/same counterBits/);
  expect(merging(ConservativeCountMin.create(small))).toMatch(
    /different-parameters.*same update: this one has plain, the other one conservative/,
  );
  expect(merging(undefined)).toMatch(/different-parameters/);
  expect(refusal(() => sketch.innerProduct(ConservativeCountMin.create(small) as never))).toMatch(
    /different-parameters/,
  );
  const window = WindowedCountMin.create({ ...small, panes: 2 });
  expect(refusal(() => window.merge(WindowedCountMin.create({ ...small, panes: 3 })))).toMatch(/same panes/);
  const dyadic = DyadicCountMin.create({ ...small, bits: 8 });
  expect(refusal(() => dyadic.merge(DyadicCountMin.create({ ...small, bits: 9 })))).toMatch(/same bits/);
  expect(refusal(() => TopK.spaceSaving({ capacity: 3 }).merge(TopK.countMin({ ...small, k: 3 }) as never))).toMatch(
    /same algorithm/,
  );
  expect(refusal(() => TopK.countMin({ ...small, k: 3 }).merge(TopK.countMin({ ...small, k: 4 })))).toMatch(/same k/);
  const cpp = DataSketchesCountMin.create({ width: 3, depth: 1 });
  expect(refusal(() => cpp.merge(DataSketchesCountMin.create({ width: 3, depth: 1, seed: 1n })))).toMatch(/same seed/);
  expect(refusal(() => cpp.merge(DataSketchesCountMin.create({ width: 3, depth: 1, rows: 'java' })))).toMatch(
    /different row seeds/,
  );
});

test('out-of-range factors, quantiles, thresholds and panes are rejected', () => {
  const sketch = CountMinSketch.create(small);
  for (const factor of [0, 1, -1, Number.NaN])
    expect(refusal(() => sketch.decay(factor))).toBe('RangeError bad-option factor');
  expect(refusal(() => sketch.errorAt({ delta: 1 }))).toBe('RangeError bad-option delta');
  const dyadic = DyadicCountMin.create({ ...small, bits: 4 });
  for (const value of [-1, 16, 0.5, Number.NaN])
    expect(refusal(() => dyadic.add(value))).toBe('RangeError bad-option value');
  expect(refusal(() => dyadic.range(3, 2))).toBe('RangeError bad-option high');
  expect(refusal(() => dyadic.quantile(1.5))).toBe('RangeError bad-option q');
  expect(refusal(() => dyadic.heavyHitters({ above: 0.01 }))).toBe('RangeError bad-option above');
  const window = WindowedCountMin.create({ ...small, panes: 3 });
  window.advanceTo(10);
  expect(refusal(() => window.advanceTo(9))).toMatch(/^CountMinError outside-window/);
  expect(refusal(() => window.advanceTo(10.5))).toBe('RangeError bad-option pane');
  expect(refusal(() => window.add('a', 1, { pane: 7 }))).toMatch(
    /^CountMinError outside-window pane must be in the window, 8\.\.10, got 7/,
  );
  expect(refusal(() => window.count('a', { last: 4 }))).toBe('RangeError bad-option last');
});

test('bytes of another sketch type are rejected', () => {
  const bytes = CountMinSketch.create(small).toBytes();
  const decoding = (read: () => unknown): string => refusal(read).replace(/ at byte \d+/, '');
  expect(decoding(() => ConservativeCountMin.fromBytes(bytes))).toBe(
    'DecodeError decode-invalid-value update: expected conservative, which this class reads, found plain: use CountMinSketch',
  );
  expect(decoding(() => DyadicCountMin.fromBytes(bytes))).toMatch(/decode-other-kind kind: expected dyadic, found cms/);
  expect(decoding(() => TopK.fromBytes(bytes))).toMatch(/decode-other-kind/);
  expect(decoding(() => WindowedCountMin.fromBytes(bytes))).toMatch(/decode-other-kind/);
  expect(decoding(() => CountMinSketch.fromBytes(Buffer.from('HYLL\u0001')))).toMatch(/decode-not-an-envelope/);
  expect(decoding(() => RedisBloomCountMin.fromDump(bytes))).toMatch(/decode-other-kind type: expected 7/);
  expect(decoding(() => DataSketchesCountMin.fromBytes(bytes))).toMatch(/decode-other-kind family/);
  expect(() => CountMinSketch.fromBytes(undefined as never)).toThrow(TypeError);
});

test('a view is rejected if the counters cannot be used in place', () => {
  const bytes = CountMinSketch.create(small).toBytes();
  const shifted = new Uint8Array(bytes.length + 1);
  shifted.set(bytes, 1);
  expect(refusal(() => CountMinSketch.fromBytes(shifted.subarray(1), { view: true }))).toBe(
    'RangeError bad-option view',
  );
  const wide = CountMinSketch.create({ ...small, counterBits: 53 }).toBytes();
  expect(refusal(() => CountMinSketch.fromBytes(wide, { view: true }))).toBe('RangeError bad-option view');
});

test('top-k lists reject hashed keys and oversized keys', () => {
  const { hash } = { hash: { algorithm: 'xxh64', low: 1, high: 2 } };
  for (const top of [TopK.spaceSaving({ capacity: 3 }), TopK.countMin({ ...small, k: 3 })]) {
    expect(refusal(() => top.add(hash as never))).toBe('TypeError bad-option key');
    expect(refusal(() => top.addMany([hash] as never))).toBe('TypeError bad-option key');
    expect(refusal(() => top.add('x'.repeat(65_537)))).toBe('RangeError bad-option key');
    expect(refusal(() => top.add(new Uint8Array(65_537)))).toBe('RangeError bad-option key');
    expect(refusal(() => top.addMany('abc' as never))).toMatch(/^TypeError keys-type/);
    expect(refusal(() => top.addMany(new Uint8Array(3) as never))).toMatch(/^TypeError keys-type/);
    expect([top.total, top.top()]).toEqual([0, []]);
  }
});

test('invalid transfer messages are rejected', () => {
  for (const message of [null, {}, { tables: [] }, { tables: [null], kind: 'plain' }])
    expect(refusal(() => fromTransferable(message as never))).toMatch(/^TypeError bad-option/);
  const { message } = toTransferable(CountMinSketch.create(small));
  const cut = { ...message, tables: [{ ...message.tables[0]!, cells: new Uint32Array(3) }] };
  expect(refusal(() => fromTransferable(cut))).toMatch(/^TypeError bad-option message.tables/);
  expect(refusal(() => fromTransferable({ ...message, kind: 'other' } as never))).toMatch(
    /^TypeError bad-option message.kind/,
  );
  expect(refusal(() => toTransferable({} as never))).toBe('TypeError bad-option sketch');
});

test('invalid bytes throw a DecodeError', () => {
  expect(() => TopK.fromBytes(new Uint8Array(3))).toThrow(DecodeError);
});

test('calling the constructor by mistake names forError()', () => {
  for (const args of [[], [{ width: 8, depth: 2 }]])
    expect(() => Reflect.construct(CountMinSketch, args)).toThrow('CountMinSketch.forError()');
});

test('numbers in the style of other libraries name the factory to use', () => {
  expect(() => CountMinSketch.create(0.001, 0.99)).toThrow('CountMinSketch.forError()');
  expect(() => new CountMinTopK(10, 0.001, 0.99)).toThrow('CountMinTopK.forError()');
  expect(() => new SpaceSaving(10)).toThrow('SpaceSaving.create()');
});
