import { execFileSync } from 'node:child_process';
import { chmodSync, existsSync, lstatSync, readdirSync, readFileSync, statSync, symlinkSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { BloomFilter } from '@dsys/bloom';
import { TopK } from '@dsys/cms';
import { HyperLogLog } from '@dsys/hll';
import { POSIX, testWith } from '@dsys/machine-kit';
import { describe, expect, test } from 'vitest';
import { dsys, file, missing } from './dsys.ts';

const folder = dirname(file('anything', ''));
const at = (name: string): string => `${folder}/${name}`;
const lines = (from: number, to: number): string =>
  Array.from({ length: to - from }, (_, i) => `user:${from + i}\n`).join('');

describe('dsys distinct', () => {
  test('a few lines are counted exactly', async () => {
    const { code, out, err } = await dsys('distinct', { stdin: 'b\na\nb\n\nc\r\n' });
    expect([code, err]).toEqual([0, '']);
    expect(out).toBe('3 different lines in 4 lines, 1 empty line skipped\n  exact\n');
  });

  test('warns if a stored sketch has less than the requested precision', async () => {
    await dsys(['distinct', '--precision', '8', '--out', at('coarse.hll')], { stdin: lines(0, 500) });
    expect((await dsys(['distinct', at('coarse.hll'), '--precision', '8'])).err).toBe('');
    expect((await dsys(['distinct', at('coarse.hll'), '--precision', '14'])).err).toContain('14 is ignored');
  });

  test('large counts are estimated with a confidence interval', async () => {
    const { out } = await dsys('distinct', { stdin: lines(0, 20_000) + lines(0, 20_000) });
    await expect(out).toMatchFileSnapshot('golden/distinct.txt');
  });

  test('merges sketches, counts shared lines once, and matches the library', async () => {
    expect((await dsys(['distinct', '--out', at('1.hll')], { stdin: lines(0, 5000) })).code).toBe(0);
    await dsys(['distinct', '--out', at('2.hll')], { stdin: lines(4000, 9000) });
    const { code, out } = await dsys(['distinct', at('1.hll'), at('2.hll'), '--json'], { stdin: lines(8000, 10_000) });
    const whole = HyperLogLog.create();
    whole.addMany(lines(0, 10_000).trimEnd().split('\n'));
    const { lower, upper } = HyperLogLog.fromBytes(readFileSync(at('1.hll')))
      .merge(HyperLogLog.fromBytes(readFileSync(at('2.hll'))))
      .bounds(2);
    expect(code).toBe(0);
    const report = JSON.parse(out);
    expect(report).toMatchObject({ kind: 'dsys-distinct', version: 1, precision: 14, lines: 2000, sketches: 2 });
    expect(report.estimate / 10_000).toBeGreaterThan(0.97);
    expect(report.estimate / 10_000).toBeLessThan(1.03);
    expect(report.estimate).toBe(Math.round(whole.estimate('improved')));
    expect(lower).toBeLessThan(upper);
  });

  test('a written sketch is what a program would have made of the same keys', async () => {
    await dsys(['distinct', '--precision', '10', '--key-type', 'integer', '--out', at('ids.hll')], {
      stdin: '1\n2\n3\n2\n',
    });
    const sketch = HyperLogLog.create({ precision: 10 });
    sketch.addMany([1n, 2n, 3n]);
    expect(new Uint8Array(readFileSync(at('ids.hll')))).toEqual(sketch.toBytes());
  });

  test('without lines and sketches there is nothing to count', async () => {
    const { code, err } = await dsys('distinct');
    expect(code).toBe(2);
    expect(err).toBe(
      'dsys: there is nothing to count\n      Pipe lines to stdin, pass a file with --keys, or pass sketches to merge.\n',
    );
  });

  test('rejects a file that is not a sketch, with a hint', async () => {
    const { code, err } = await dsys(['distinct', file('not.hll', 'something else')]);
    expect(code).toBe(3);
    expect(err).toMatch(/not\.hll is not a dsys sketch: the file begins "something el"/);
    expect(err).toMatch(/For the lines of a file, write dsys distinct --keys \S*not\.hll\. /);
    expect(err).toMatch(/dsys explain .*not\.hll\.$/m);
    expect((await dsys(['distinct', missing('x')])).err).toContain('there is no file');
  });

  test('an output that can’t be written is bad input, and leaves nothing half-written', async () => {
    const { code, err } = await dsys(['distinct', '--out', missing('x.hll')], { stdin: 'a\n' });
    expect(code).toBe(3);
    expect(err).toContain("can't be written");
    expect(readdirSync(folder).filter((name) => name.endsWith('.tmp'))).toEqual([]);
  });

  testWith(
    [POSIX],
    'a pipe or a device is written to and never replaced, and a link keeps leading to its file',
    async () => {
      execFileSync('mkfifo', [at('pipe')]);
      const [bytes] = await Promise.all([
        readFile(at('pipe')),
        dsys(['distinct', '--out', at('pipe')], { stdin: 'a\n' }),
      ]);
      expect(HyperLogLog.fromBytes(bytes).estimate()).toBe(1);
      expect(lstatSync(at('pipe')).isFIFO()).toBe(true);
      symlinkSync(file('monday.hll', ''), at('latest.hll'));
      await dsys(['distinct', '--out', at('latest.hll')], { stdin: 'a\n' });
      expect(lstatSync(at('latest.hll')).isSymbolicLink()).toBe(true);
      expect(HyperLogLog.fromBytes(readFileSync(at('monday.hll'))).estimate()).toBe(1);
    },
  );

  testWith([POSIX], 'overwriting a file preserves its permissions', async () => {
    // The usual umasks remove bits of the last two.
    for (const mode of [0o600, 0o664, 0o666]) {
      chmodSync(file('own.top', ''), mode);
      await dsys(['top', '--out', at('own.top')], { stdin: 'a\n' });
      expect(statSync(at('own.top')).mode & 0o777).toBe(mode);
    }
  });

  test('the lower bound never exceeds the number of lines', async () => {
    const stdin = Array.from({ length: 20_000 }, (_, i) => `s31:${i}\n`).join('');
    const { lower, estimate, upper } = JSON.parse((await dsys('distinct --json', { stdin })).out);
    expect([lower, estimate, upper]).toEqual([20_000, 20_000, 20_000]);
  });

  test('Ctrl-C writes no sketch', async () => {
    const interrupt = new AbortController();
    interrupt.abort();
    const { code } = await dsys(['distinct', '--out', at('never.hll')], { stdin: 'a\n', signal: interrupt.signal });
    expect(code).toBe(130);
    expect(existsSync(at('never.hll'))).toBe(false);
  });
});

describe('dsys top', () => {
  const visits = 'a\nb\na\nc\na\nb\nd\n';

  test('counts are exact while all lines fit', async () => {
    const { code, out, err } = await dsys('top -n 3', { stdin: visits });
    expect([code, err]).toEqual([0, '']);
    await expect(out).toMatchFileSnapshot('golden/top.txt');
  });

  test('reports error bounds when lines exceed the capacity', async () => {
    const { out } = await dsys('top --capacity 2 -n 2', { stdin: visits });
    await expect(out).toMatchFileSnapshot('golden/top-full.txt');
  });

  test('with sizes, bytes are counted', async () => {
    const { out } = await dsys('top --sizes --json', { stdin: 'a\t100\nb\t5\na\t1\n' });
    expect(JSON.parse(out)).toMatchObject({
      kind: 'dsys-top',
      total: 106,
      entries: [
        { key: 'a', estimate: 101, lower: 101 },
        { key: 'b', estimate: 5, lower: 5 },
      ],
    });
  });

  test('a file of several batches gives the same sketch as the library', { tags: 'extended' }, async () => {
    const keys = Array.from({ length: 150_000 }, (_, i) => `/catalogue/${(i * i) % 5003}/reviews?language=en`);
    const expected = TopK.spaceSaving({ capacity: 1000 });
    for (const key of keys) expected.add(Buffer.from(key));
    // The long line is skipped, in the middle of a batch.
    const text = keys.toSpliced(70_000, 0, 'x'.repeat(70_000)).join('\r\n');
    const { code } = await dsys(`top --keys ${file('batches.txt', text)} --out ${at('batches.top')}`);
    expect(code).toBe(0);
    expect(readFileSync(at('batches.top')).equals(expected.toBytes())).toBe(true);
  });

  test('merges sketches from several machines', async () => {
    await dsys(['top', '--out', at('1.top')], { stdin: visits });
    await dsys(['top', '--out', at('2.top')], { stdin: 'b\nb\nb\n' });
    const { out } = await dsys(['top', at('1.top'), at('2.top'), '--json', '-n', '2'], { stdin: 'b\n' });
    expect(JSON.parse(out)).toEqual({
      kind: 'dsys-top',
      version: 1,
      total: 11,
      capacity: 1000,
      maxError: 0,
      lines: 1,
      sketches: 2,
      entries: [
        { key: 'b', estimate: 6, lower: 6 },
        { key: 'a', estimate: 3, lower: 3 },
      ],
    });
  });

  test('rejects sketches of another capacity or kind', async () => {
    await dsys(['top', '--capacity', '5', '--out', at('5.top')], { stdin: visits });
    await dsys(['top', '--capacity', '6', '--out', at('6.top')], { stdin: visits });
    expect(await dsys(['top', at('5.top'), at('6.top')])).toMatchObject({
      code: 3,
      err: expect.stringContaining('tracks 6 lines, the others track 5'),
    });
    const other = file('other.top', TopK.countMin({ k: 3, width: 10, depth: 2 }).toBytes());
    expect((await dsys(['top', other])).err).toContain('not by SpaceSaving');
  });

  test('skips and reports a line that is too long to track', async () => {
    const stdin = `a\n${'x'.repeat(65_537)}\na\n${'y'.repeat(65_536)}\n`;
    const { code, out } = await dsys('top', { stdin });
    expect(code).toBe(0);
    expect(out).toMatch(/ 2 {2}66\.67 % {2}a\n/);
    expect(out).toContain('3 lines in all; all counts are exact\n  not counted: 1 line of more than 65,536 bytes\n');
    expect(JSON.parse((await dsys('top --json', { stdin })).out)).toMatchObject({ total: 3, lines: 4, longLines: 1 });
    expect(JSON.parse((await dsys('top --json', { stdin: 'a\n' })).out)).not.toHaveProperty('longLines');
  });

  test('preserves non-UTF-8 keys, and escapes them on a terminal', async () => {
    const { out } = await dsys('top --json', { stdin: Buffer.from([0xff, 0x0a]) });
    expect(JSON.parse(out).entries[0].keyHex).toBe('ff');
    expect((await dsys('top', { stdin: '\u001b[2J\n', isTTY: true })).out).toContain('\\u{1b}[2J');
  });
});

describe('dsys bloom', () => {
  test('build, then filter: all lines that were put in come through, and few others', async () => {
    const built = await dsys(['bloom', 'build', '--expected', '1000', '--out', at('seen.bloom')], {
      stdin: lines(0, 1000),
    });
    expect([built.code, built.err]).toEqual([0, '']);
    expect(built.out).toContain('split-block Bloom filter, 1.3 kB');
    expect((await dsys(['bloom', 'filter', at('seen.bloom')], { stdin: lines(0, 1000) })).out).toBe(lines(0, 1000));
    const others = lines(1000, 11_000);
    const through = (await dsys(['bloom', 'filter', at('seen.bloom')], { stdin: others })).out;
    const absent = (await dsys(['bloom', 'filter', at('seen.bloom'), '--absent'], { stdin: others })).out;
    expect(through.length + absent.length).toBe(others.length);
    expect(through.split('\n').length).toBeLessThan(200);
    expect(through.split('\n').length).toBeGreaterThan(20);
  });

  test('lines come through as they are, bytes and all; with --json each is an object', async () => {
    const stdin = Buffer.from([0xff, 0x0a, 0x61, 0x0a]);
    await dsys(['bloom', 'build', '--expected', '10', '--out', at('odd.bloom'), '--key-type', 'bytes'], { stdin });
    const { out } = await dsys(['bloom', 'filter', at('odd.bloom'), '--json', '--key-type', 'bytes'], { stdin });
    expect(
      out
        .trimEnd()
        .split('\n')
        .map((line) => JSON.parse(line)),
    ).toEqual([
      { kind: 'dsys-bloom-line', version: 1, key: '\ufffd', keyHex: 'ff' },
      { kind: 'dsys-bloom-line', version: 1, key: 'a' },
    ]);
  });

  test('lines come through as they are, whatever their keys stand for', async () => {
    for (const [type, stdin] of [
      ['hex', '6162\n0a\nFF\n'],
      ['integer', '007\n+42\n'],
    ]) {
      const keys = ['--key-type', type!];
      await dsys(['bloom', 'build', '--expected', '10', '--out', at('typed.bloom'), ...keys], { stdin: stdin! });
      expect((await dsys(['bloom', 'filter', at('typed.bloom'), ...keys], { stdin: stdin! })).out).toBe(stdin);
    }
  });

  test.each(['text', 'bytes', 'integer', 'hex'])('build suggests a query that finds its %s keys', async (type) => {
    const [out, stdin] = [at(`my ${type}.bloom`), '10\n42\n'];
    const built = await dsys(['bloom', 'build', '--expected', '10', '--out', out, '--key-type', type], { stdin });
    const [, path, options] = /dsys bloom filter '(.*)' (.*)\n/.exec(built.out)!;
    const query = ['bloom', 'filter', path!, ...options!.replace('FILE', '-').split(' ')];
    expect(await dsys(query, { stdin })).toMatchObject({ code: 0, out: stdin });

    // The key type of merged filters is unknown.
    expect((await dsys(['bloom', 'build', out, '--out', at('merged.bloom')])).out).not.toContain('dsys bloom filter');
  });

  test('merges compatible filters, and reports how others differ', async () => {
    for (const [name, from] of [
      ['a', 0],
      ['b', 50],
    ] as const)
      await dsys(['bloom', 'build', '--expected', '100', '--out', at(`${name}.bloom`)], {
        stdin: lines(from, from + 50),
      });
    const { code, out } = await dsys([
      'bloom',
      'build',
      at('a.bloom'),
      at('b.bloom'),
      '--out',
      at('ab.bloom'),
      '--json',
    ]);
    expect(code).toBe(0);
    expect(JSON.parse(out)).toMatchObject({ kind: 'dsys-bloom-build', filters: 2, lines: null, layout: 'split-block' });
    const whole = BloomFilter.forItems({ expected: 100, falsePositiveRate: 0.01 });
    whole.addMany(lines(0, 100).trimEnd().split('\n'));
    expect(new Uint8Array(readFileSync(at('ab.bloom')))).toEqual(whole.toBytes());
    await dsys(['bloom', 'build', '--expected', '5000', '--out', at('large.bloom')], { stdin: 'a\n' });
    const refused = await dsys(['bloom', 'build', at('a.bloom'), at('large.bloom'), '--out', at('never.bloom')]);
    expect(refused.code).toBe(2);
    expect(refused.err).toMatch(/bitCount/);
    expect(existsSync(at('never.bloom'))).toBe(false);
  });

  test('reports missing arguments', async () => {
    expect((await dsys(['bloom', 'build', '--out', at('x')], { stdin: 'a\n' })).err).toContain('--expected is missing');
    expect((await dsys('bloom build --expected 5', { stdin: 'a\n' })).err).toContain("required option '--out <file>'");
    expect((await dsys(['bloom', 'filter', at('seen.bloom')])).err).toContain('there are no lines to filter');
    expect((await dsys('bloom build --expected 5 --rate 1 --out x', { stdin: 'a\n' })).code).toBe(2);
  });

  const build = (out: string, options: string[], stdin = '') =>
    dsys(['bloom', 'build', ...options, '--out', at(out)], { stdin });

  test.each([
    ['0.01', 3_000],
    ['0.01', 1_300],
    ['0.5', 10_000],
  ])('a filter for 1,000 lines at the rate %s does not replace its file if it has %i', async (rate, count) => {
    const path = file('full.bloom', 'before');
    const options = ['bloom', 'build', '--rate', rate, '--out', path, '--expected'];
    const { code, out, err } = await dsys([...options, '1000'], { stdin: lines(0, count) });
    expect([code, out, err]).toEqual([3, '', expect.stringContaining('more lines than its capacity')]);
    expect(readFileSync(path, 'utf8')).toBe('before');

    expect(await dsys([...options, `${count}`], { stdin: lines(0, count) })).toMatchObject({ code: 0, err: '' });
  });

  test.each([1, 2, 3, 5, 10, 30])('a filter for %i lines is written when it is exactly full', async (count) => {
    for (const rate of ['0.5', '0.01', '0.000001']) {
      for (let from = 0; from < 5 * count; from += count) {
        const options = ['--expected', `${count}`, '--rate', rate];
        expect(await build('tiny.bloom', options, lines(from, from + count))).toMatchObject({ code: 0, err: '' });
      }
    }
  });

  test('refuses a stored filter that is saturated, and would hide new lines', async () => {
    const filter = BloomFilter.forItems({ expected: 10, falsePositiveRate: 0.01 });
    filter.addMany(lines(0, 2000).split('\n'));
    const ended = await dsys(['bloom', 'filter', file('saturated.bloom', filter.toBytes()), '--absent'], {
      stdin: 'new\n',
    });
    expect(ended).toMatchObject({ code: 3, out: '', err: expect.stringContaining('is overfull') });
  });

  test('refuses a merge that overfills the filter, unless --rate allows it', async () => {
    await build('first.bloom', ['--expected', '1000'], lines(0, 1000));
    await build('second.bloom', ['--expected', '1000'], lines(1000, 2000));
    const merge = (...options: string[]) => build('both.bloom', [at('first.bloom'), at('second.bloom'), ...options]);
    expect(await merge('--json')).toMatchObject({
      code: 3,
      out: '',
      err: expect.stringContaining('all the original lines'),
    });
    expect(await merge('--rate', '0.2')).toMatchObject({ code: 0, err: '' });
  });

  test('warns that a stored filter cannot grow only if --expected needs a larger one', async () => {
    await build('daily.bloom', ['--expected', '1000'], lines(0, 100));
    const extend = (expected: string) => build('daily.bloom', [at('daily.bloom'), '--expected', expected], 'a\n');
    expect((await extend('1000')).err).toBe('');
    expect((await extend('1000000')).err).toMatch(/--expected 1000000 is ignored.*cannot grow/);
  });
});

test.each(['distinct', 'top', 'bloom build', 'bloom filter', 'explain'])(
  '%s --help has examples and --json, and every example that writes nothing runs as far as its files',
  async (name) => {
    const { code, out } = await dsys(`${name} --help`);
    expect(code).toBe(0);
    expect(out).toContain('--json');
    const [, examples = ''] = out.split('\nExamples:\n');
    const calls = examples.split('\n').filter((line) => /^ {2}[^#]/.test(line));
    expect(calls.length).toBeGreaterThan(1);
    for (const call of calls.filter((line) => !line.includes('--out'))) {
      const [, argv] = /dsys (.*?)(?: > .*)?$/.exec(call)!;
      const { code: ended, err } = await dsys(argv!, call.includes('| dsys') ? { stdin: 'a\t1\n' } : {});
      if (ended !== 0) expect(err).toMatch(/there is no file|is not a known sketch format/);
    }
  },
);
