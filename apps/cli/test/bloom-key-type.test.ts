import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { PassThrough } from 'node:stream';
import { BloomFilter } from '@dsys/bloom';
import { describe, expect, test } from 'vitest';
import { dsys, file } from './dsys.ts';

const range = (from: number, to: number): number[] => Array.from({ length: to - from }, (_, i) => from + i);
const linesOf = (keys: readonly unknown[]): string => keys.map((key) => `${key}\n`).join('');
const digest = (id: number): Buffer => createHash('sha512').update(String(id)).digest();
const hex = (id: number): string => digest(id).toString('hex');
const IDS = range(0, 1_000);

function filterOf(keys: readonly (string | number | Uint8Array)[], falsePositiveRate = 0.01): BloomFilter {
  const filter = BloomFilter.forItems({ expected: keys.length, falsePositiveRate });
  for (const key of keys) filter.add(key);
  return filter;
}

function query(filter: BloomFilter, keys: readonly unknown[], ...flags: string[]) {
  const paths = [file('ids.bloom', filter.toBytes()), '--keys', file('ids.txt', linesOf(keys))];
  return dsys(['bloom', 'filter', ...paths, '--absent', ...flags]);
}

describe('without --key-type, dsys bloom filter', () => {
  test.each([
    ['added integers', filterOf(IDS), IDS, 'integer'],
    ['ten added integers below a header', filterOf(IDS), ['id', ...range(0, 10)], 'integer'],
    ['integers of which a tenth were added', filterOf(IDS), range(900, 1_900), 'integer'],
    ['added integers, at a false positive rate of 50 %', filterOf(IDS, 0.5), IDS, 'integer'],
    ['added digests', filterOf(IDS.map(digest)), IDS.map(hex), 'hex'],
    ['digests that are new in the first 64 KiB', filterOf(range(600, 1_000).map(digest)), IDS.map(hex), 'hex'],
  ])('fails for %s, before it prints a line', async (_, filter, keys, type) => {
    expect(await query(filter, keys)).toEqual({
      code: 2,
      out: '',
      err: expect.stringContaining(`Pass --key-type ${type} if`),
    });
  });

  const TEXTS = filterOf(IDS.map(String));
  const falsePositive = range(1_000, 9_000).find((id) => TEXTS.has(id) && !TEXTS.has(String(id)));
  test.each([
    ['absent numbers', TEXTS, range(5_000, 7_000)],
    ['absent digests', TEXTS, IDS.map(hex)],
    ['absent numbers, at a false positive rate of 50 %', filterOf(IDS.map(String), 0.5), range(5_000, 6_000)],
    ['absent numbers, in a tiny filter', filterOf(['1', '2'], 1e-4), range(5_000, 6_000)],
    ['one repeated number that is a false positive as an integer', TEXTS, IDS.map(() => falsePositive)],
    ['numbers that spell added text in hexadecimal', TEXTS, range(3_000, 4_000)],
    [
      'numbers that were added as both types',
      filterOf([...IDS, ...IDS.map(String)]),
      range(0, 1_100).map((id) => `${id % 1_000}`),
    ],
  ])('prints the absent lines among %s', async (_, filter, keys) => {
    const absent = keys.filter((key) => !filter.has(String(key)));
    expect(await query(filter, keys)).toEqual({ code: 0, out: linesOf(absent), err: '' });
  });

  test('prints the lines of a stream as they arrive, and fails once they show the type', async () => {
    const [stdin, stdout] = [new PassThrough(), new PassThrough()];
    const ended = dsys(['bloom', 'filter', file('ids.bloom', filterOf(IDS).toBytes()), '--absent'], { stdin, stdout });
    stdin.write('500\n501\n');
    expect(String((await once(stdout, 'data'))[0])).toBe('500\n501\n');

    stdin.write(linesOf(range(0, 10)));
    expect(await ended).toMatchObject({ code: 2, err: expect.stringContaining('--key-type integer') });
  });
});

test('with --key-type text, lines that are present as integers are looked up as text', async () => {
  expect(await query(filterOf(IDS), range(1, 11), '--key-type', 'text')).toEqual({
    code: 0,
    out: linesOf(range(1, 11)),
    err: '',
  });
});
