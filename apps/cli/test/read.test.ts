import { gzipSync } from 'node:zlib';
import { BloomFilter } from '@dsys/bloom';
import { HyperLogLog } from '@dsys/hll';
import { describe, expect, test } from 'vitest';
import { dsys, file } from './dsys.ts';

const KEYS = 'user:1\r\nuser:2\r\nuser:3\r\nuser:1\r\n';
const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');
const swapped = (text: string): Buffer => utf16(text).swap16();

describe('a key list gives the same keys in every encoding', () => {
  const forms: readonly (readonly [how: string, bytes: Uint8Array])[] = [
    ['in UTF-8 with a mark', Buffer.from(`\ufeff${KEYS}`)],
    ['in UTF-16, as by PowerShell', utf16(`\ufeff${KEYS}`)],
    ['in UTF-16 with the upper byte first', swapped(`\ufeff${KEYS}`)],
    ['packed by gzip', gzipSync(KEYS)],
    ['packed by gzip in two parts, joined', Buffer.concat([gzipSync(KEYS), gzipSync(KEYS)])],
    ['in UTF-16, packed by gzip', gzipSync(utf16(`\ufeff${KEYS}`))],
    ['in two files of UTF-16, joined', utf16(`\ufeff${KEYS}\ufeff${KEYS}`)],
    ['with the line ends of an old Mac', Buffer.from(KEYS.replaceAll('\r\n', '\r'))],
  ];
  test.each(forms)('%s', async (_, bytes) => {
    const ended = await dsys(['distinct', '--json', '--keys', file('keys', bytes)]);
    expect(ended).toMatchObject({ code: 0, err: '' });
    const plain = await dsys('distinct --json', { stdin: KEYS });
    const { lines, ...counts } = JSON.parse(ended.out);
    expect({ ...counts, lines: 4 }).toEqual(JSON.parse(plain.out));
    expect(lines % 4).toBe(0);
    // Every command that takes keys hashes the same bytes.
    const placed = await dsys(['ring', 'explain', '--nodes', 'a,b', '--keys', file('keys', bytes)]);
    expect(placed.out).toContain((await dsys('ring explain --nodes a,b', { stdin: KEYS })).out);
  });
});

test('text of another script in UTF-16 is the same text, wherever the stream is cut', async () => {
  const text = '\ufeffключ\r\n鍵🔑\r\n';
  const { out } = await dsys('ring explain --nodes a,b --json', {
    stdin: (await import('node:stream')).Readable.from([...utf16(text)].map((byte) => Buffer.of(byte))),
  });
  expect(
    out
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line).key),
  ).toEqual(['ключ', '鍵🔑']);
});

test.each([
  ['zstd', Buffer.from('28b52ffd04000000', 'hex')],
  ['xz', Buffer.from('fd377a585a000004', 'hex')],
  ['Excel', Buffer.from('504b030414000600', 'hex')],
  ['tar', Buffer.from(`${'keys.txt'.padEnd(257, '\0')}ustar`)],
  ['UTF-32', Buffer.from('fffe000061000000', 'hex')],
  ['UTF-16LE without a mark', utf16(KEYS)],
  ['UTF-16BE without a mark', swapped(KEYS)],
] as const)('every reader of text refuses %s, with a remedy', async (_, bytes) => {
  const path = file('odd', bytes);
  for (const call of ['distinct --keys', 'ring ownership --nodes', 'check', 'trace']) {
    const { code, out, err } = await dsys([...call.split(' '), path]);
    expect([code, out, err], call).toEqual([3, '', expect.stringMatching(/has a NUL byte.*\n.*Unpack an archive/)]);
  }
});

test('a sketch passed as --keys is refused', async () => {
  const { code, err } = await dsys(['distinct', '--keys', file('web.hll', HyperLogLog.create().toBytes())]);
  expect([code, err]).toEqual([3, expect.stringContaining('this is not text')]);
});

describe('keys in Windows-1252', () => {
  const stdin = Buffer.from('Ada\r\nJosé\r\n', 'latin1');
  const out = file('latin1.out', '');
  const filter = file('latin1.bloom', BloomFilter.forItems({ expected: 9, falsePositiveRate: 0.01 }).toBytes());

  test.each([
    ['ring explain', 'ring explain --nodes a,b'],
    ['ring ownership', 'ring ownership --nodes a,b'],
    ['ring plan', 'ring plan --nodes a --add b'],
    ['bloom build', `bloom build --expected 9 --out ${out}`],
    ['bloom filter', `bloom filter ${filter}`],
    ['distinct --out', `distinct --out ${out}`],
    ['distinct with a sketch', `distinct ${file('latin1.hll', HyperLogLog.create().toBytes())}`],
    ['top --out', `top --out ${out}`],
  ])('are refused by %s, until they are declared as bytes', async (_, call) => {
    const { code, err } = await dsys(call, { stdin });
    expect([code, err]).toEqual([3, expect.stringMatching(/stdin:2: "José" is not in UTF-8\n.*--key-type bytes/)]);
    expect(await dsys(`${call} --key-type bytes`, { stdin })).toMatchObject({ code: 0, err: '' });
  });

  test.each(['distinct', 'top'])('are counted by %s, because no hash leaves the command', async (call) => {
    expect(JSON.parse((await dsys(`${call} --json`, { stdin })).out)).toMatchObject({ lines: 2 });
  });
});

test.each([
  ['a\t10\nb\t20\nTotal\t30\n', 3],
  ['a\t10\nb\t20\nGrand total:\t30\n', 3],
  ['a\t10\nb\t20\n\t30\n', 3],
  ['a\t10\nb\t20\nc\t30\n', 0],
  ['a\t10\nb\t20\ntotal\t7\n', 0],
  ['total\t30\na\t10\nb\t20\n', 0],
])('the sizes %j exit with %i, because only a final total is refused', async (stdin, code) => {
  const err = code === 0 ? '' : expect.stringContaining('has the sum of all other sizes');
  for (const call of ['top', 'ring ownership --nodes a,b', 'ring plan --nodes a --add b']) {
    expect(await dsys(`${call} --sizes`, { stdin }), call).toMatchObject({ code, err });
  }
});

test('rejects a truncated gzip file', async () => {
  const packed = gzipSync(KEYS);
  const { code, out, err } = await dsys(['distinct', '--keys', file('cut.gz', packed.subarray(0, -9))]);
  expect([code, out]).toEqual([3, '']);
  expect(err).toMatch(/cut\.gz can't be unpacked: .*\n {6}The file was cut short/);
});

test('limits the decompressed size', { tags: 'extended' }, async () => {
  const bomb = file('bomb.gz', gzipSync(Buffer.alloc(65 * 2 ** 20, 0x61)));
  expect(await dsys(['ring', 'ownership', '--nodes', bomb])).toMatchObject({
    code: 3,
    err: expect.stringContaining('bomb.gz has more than 64 MiB'),
  });
  expect((await dsys(['distinct', '--keys', bomb])).err).toContain('bomb.gz:1: the line is longer than 1,048,576');
});

test('histories and runs are read from packed files and UTF-16 as well', async () => {
  const event = (type: string): string =>
    `${JSON.stringify({ process: 1, type, f: 'put', key: 'x', value: 1, at: 0, node: 'a' })}\r\n`;
  const history = event('invoke') + event('ok');
  for (const bytes of [gzipSync(history), utf16(`\ufeff${history}`)]) {
    expect((await dsys(['check', file('history', bytes)])).out).toContain('linearizable, 1 operation');
    expect((await dsys(['trace', file('trace', bytes)])).out).toContain('invoke');
  }
});

test('every counting command reports empty lines', async () => {
  const stdin = 'a\n\nb\n  \n';
  for (const call of ['distinct', 'top', `bloom build --expected 9 --out ${file('f.bloom', '')}`]) {
    expect((await dsys(call, { stdin })).out).toContain(', 2 empty lines skipped');
    expect(JSON.parse((await dsys(`${call} --json`, { stdin })).out)).toMatchObject({ lines: 2, emptyLines: 2 });
  }
});
