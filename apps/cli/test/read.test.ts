import { gzipSync } from 'node:zlib';
import { HyperLogLog } from '@dsys/hll';
import { describe, expect, test } from 'vitest';
import { dsys, file } from './dsys.js';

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

  test('detects UTF-16 without a byte order mark, and warns', async () => {
    for (const bytes of [utf16(KEYS), swapped(KEYS)]) {
      const { out, err } = await dsys(['distinct', '--keys', file('unmarked.txt', bytes)]);
      expect(out).toMatch(/^3 different lines in 4 lines\n/);
      expect(err).toMatch(/^dsys: \S+unmarked\.txt was read as UTF-16: every second byte is 0\n$/);
    }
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
  ['zstd', '28b52ffd04000000', 'compressed by zstd', 'zstd -dc'],
  ['bzip2', Buffer.from('BZh91AY&SY').toString('hex'), 'compressed by bzip2', 'bzip2 -dc'],
  ['xz', 'fd377a585a000004', 'compressed by xz', 'xz -dc'],
  ['Excel', '504b030414000600', 'a ZIP archive', 'CSV UTF-8'],
  ['TextEdit', Buffer.from('{\\rtf1\\ansi').toString('hex'), 'a document in RTF', 'plain text'],
  ['tar', Buffer.from(`${'keys.txt'.padEnd(257, '\0')}ustar`).toString('hex'), 'a tar archive', 'tar -xOf'],
  ['UTF-32', 'fffe000061000000', 'text in UTF-32', 'iconv'],
] as const)('a binary input is refused with its format and a remedy: %s', async (_, hex, what, remedy) => {
  const path = file('odd', Buffer.from(hex, 'hex'));
  for (const call of [
    ['distinct', '--keys', path],
    ['ring', 'ownership', '--nodes', path],
  ]) {
    const { code, out, err } = await dsys(call);
    expect([code, out]).toEqual([3, '']);
    expect(err).toContain(`odd is ${what}`);
    expect(err.split('\n')[1]).toContain(remedy);
  }
});

test('rejects a sketch passed as --keys', async () => {
  const path = file('web.hll', HyperLogLog.create().toBytes());
  expect(await dsys(['distinct', '--keys', path])).toMatchObject({
    code: 3,
    err: expect.stringContaining(`dsys distinct ${path}`),
  });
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
