import { hash } from '@dsys/hash';
import { packKeys } from '@dsys/hash/batch';
import { describe, expect, test } from 'vitest';
import { DataSketchesHyperLogLog } from '../src/compat/datasketches/index.ts';
import { PostgresHyperLogLog } from '../src/compat/postgres/index.ts';
import { RedisHyperLogLog } from '../src/compat/redis/index.ts';
import { keys } from './support.ts';

test.each([
  ['Redis', () => RedisHyperLogLog.create()],
  ['PostgreSQL', () => PostgresHyperLogLog.create()],
  ['DataSketches', () => DataSketchesHyperLogLog.create()],
] as [string, () => PostgresHyperLogLog][])(
  'batches of %s: iterables and packed keys, and what is neither',
  (_, make) => {
    const elements = keys(0, 3000);
    const [plain, packed] = [make(), make()];
    expect(plain.addMany(new Set(elements))).toBe(3000);
    expect(packed.addMany(packKeys(elements))).toBe(3000);
    expect(packed.registers()).toEqual(plain.registers());
    expect(() => make().addMany('key' as never)).toThrow(expect.objectContaining({ code: 'bad-option' }));
    expect(() => make().addMany(null as never)).toThrow(expect.objectContaining({ code: 'bad-option' }));
    expect(() => make().addMany(new Uint8Array(3) as never)).toThrow(expect.objectContaining({ code: 'bad-option' }));
    const bytes = new Uint8Array(5);
    expect(() => make().addMany({ bytes, offsets: Uint32Array.of(0, 9) })).toThrow(RangeError);
    expect(() => make().addMany({ bytes, offsets: Uint32Array.of(4, 2) })).toThrow(RangeError);
    expect(() => make().addMany([hash('a')])).toThrow(expect.objectContaining({ code: 'foreign-hash' }));
  },
);

describe.each([RedisHyperLogLog, PostgresHyperLogLog, DataSketchesHyperLogLog])('format %#', (type) => {
  test.each([null, undefined, true, {}])('the key %j gets the same error in a batch as alone', (key) => {
    const error = expect.objectContaining({ name: 'TypeError', code: 'key-type' });
    expect(() => type.create().add(key)).toThrow(error);
    expect(() => type.create().addMany(['user:1', key])).toThrow(error);
  });
});

test('64-bit columns are integers, where integers are keys', () => {
  const [column, plain] = [PostgresHyperLogLog.create(), PostgresHyperLogLog.create()];
  column.addMany(BigInt64Array.of(1n, -5n, 7n));
  plain.addMany([1, -5, 7]);
  expect(column.toBytes()).toEqual(plain.toBytes());
});
