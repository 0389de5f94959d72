import { Readable } from 'node:stream';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { LineReader } from '../src/shared/lines.ts';

/** All lines, copied batch by batch as a caller that keeps them has to. */
async function linesOf(chunks: readonly Uint8Array[], reader = new LineReader('keys.txt')): Promise<string[]> {
  const lines: string[] = [];
  for await (const batch of reader.read(Readable.from(chunks)))
    for (const line of batch) lines.push(Buffer.from(line).toString('latin1'));
  return lines;
}

const bytes = (text: string): Uint8Array => Buffer.from(text, 'latin1');

test('lines are intact for any chunk boundaries', async () => {
  const line = fc.string({ unit: fc.constantFrom('a', 'b', 'é', '\t', ' ', '\0'), maxLength: 12 });
  await fc.assert(
    fc.property(
      fc.array(line),
      fc.array(fc.nat(20)),
      fc.constantFrom('\n', '\r\n'),
      fc.boolean(),
      async (lines, cuts, end, atEnd) => {
        const text = lines.join(end) + (atEnd ? end : '');
        const chunks: Uint8Array[] = [];
        let start = 0;
        for (const cut of cuts) chunks.push(bytes(text.slice(start, (start += cut))));
        chunks.push(bytes(text.slice(start)));
        expect(await linesOf(chunks.filter((chunk) => chunk.length > 0))).toEqual(
          lines.filter((one) => /[^ \t]/.test(one)),
        );
      },
    ),
  );
});

test('a text in one chunk gives the same lines as byte by byte, where no key takes the fast path', async () => {
  const piece = fc.constantFrom(
    'a',
    'abcde',
    'a piece of thirty-one bytes ...',
    '\n',
    '\n',
    '\r\n',
    '\r',
    '\t',
    ' ',
    '\0',
    '\x0e',
    '\x8a',
    '\xef\xbb\xbf',
  );
  await fc.assert(
    fc.property(fc.array(piece, { maxLength: 40, size: 'max' }), async (pieces) => {
      const text = bytes(pieces.join(''));
      const [whole, single] = [new LineReader('keys.txt'), new LineReader('keys.txt')];
      const singleBytes = Array.from(text, (byte) => Uint8Array.of(byte));
      expect(await linesOf([text], whole)).toEqual(await linesOf(singleBytes, single));
      expect([whole.lineCount, whole.emptyCount]).toEqual([single.lineCount, single.emptyCount]);
    }),
  );
});

test('a batch of lines is not disturbed by what is carried over from the same chunk', async () => {
  const reader = new LineReader('keys.txt');
  const batches = reader.read(Readable.from([bytes('aaaa'), bytes('aa\nbbbbbbbb'), bytes('b\n')]));
  const first = (await batches.next()).value as Uint8Array[];
  expect(Buffer.from(first[0]!).toString()).toBe('aaaaaa');
});

test('empty and whitespace-only lines are counted and skipped', async () => {
  const reader = new LineReader('keys.txt');
  expect(await linesOf([bytes('\na\n\r\n \t\nb\n')], reader)).toEqual(['a', 'b']);
  expect(reader).toMatchObject({ lineCount: 5, emptyCount: 3 });
});

test('strips a leading byte order mark', async () => {
  const marked = Buffer.from('\ufeffa\nb\n');
  for (let cut = 0; cut <= 4; cut++)
    expect(await linesOf([marked.subarray(0, cut), marked.subarray(cut)])).toEqual(['a', 'b']);
});

test('strips a byte order mark between concatenated files', async () => {
  expect(await linesOf([Buffer.from('\ufeffa\n\ufeffb\n')])).toEqual(['a', 'b']);
});

test.each([
  ['a\rb', 'a carriage return'],
  ['a\0b', 'a NUL byte'],
  ['a\xef\xbb\xbfb', 'a byte order mark'],
  ['Jos\xe9', 'not in UTF-8'],
  ['\xc3', 'not in UTF-8'],
])('the key %j is refused as text and kept as bytes, wherever the stream is cut', async (key, cause) => {
  const text = bytes(`\xc3\xa9\n${key}\n\xc3\xa9\n`);
  const reader = (content: 'utf-8' | 'bytes') => new LineReader('keys.txt', 10, { content, areKeys: true });
  for (let cut = 0; cut <= text.length; cut++) {
    const chunks = [text.subarray(0, cut), text.subarray(cut)];
    await expect(linesOf(chunks, reader('utf-8'))).rejects.toThrow(new RegExp(`^keys.txt:2: .*${cause}`));
    expect(await linesOf(chunks, reader('bytes'))).toEqual(['\xc3\xa9', key, '\xc3\xa9']);
  }
});

test('lines that end in carriage returns alone are lines, wherever the stream is cut', async () => {
  for (let cut = 0; cut <= 7; cut++)
    expect(await linesOf([bytes('a\rb\r\rcd'.slice(0, cut)), bytes('a\rb\r\rcd'.slice(cut))])).toEqual([
      'a',
      'b',
      'cd',
    ]);
  // More of them than one line may have bytes.
  const reader = new LineReader('keys.txt', 10);
  expect(await linesOf([bytes('0123\r4567'), bytes('\r890'), bytes('1\rab\r')], reader)).toEqual([
    '0123',
    '4567',
    '8901',
    'ab',
  ]);
});

test('strips doubled carriage returns and a trailing DOS ^Z', async () => {
  expect(await linesOf([bytes('a\r\r\nb\r\n\x1a')])).toEqual(['a', 'b']);
});

test('accepts a line of the maximum length, and rejects a longer one with its line number', async () => {
  const longest = (): LineReader => new LineReader('keys.txt', 10);
  expect(await linesOf([bytes('0123456789\r\n0123456789')], longest())).toEqual(['0123456789', '0123456789']);
  expect(await linesOf([bytes('01234'), bytes('56789'), bytes('\r'), bytes('\n')], longest())).toEqual(['0123456789']);
  const refused = { exitCode: 3, message: 'keys.txt:2: the line is longer than 10 bytes' };
  await expect(linesOf([bytes('a\n0123456789a\n')], longest())).rejects.toMatchObject(refused);
  await expect(linesOf([bytes('a\n0123456789a\nmore\n')], longest())).rejects.toMatchObject(refused);
  await expect(linesOf([bytes('a\n01234'), bytes('56789'), bytes('a')], longest())).rejects.toMatchObject(refused);
});

test('rejects an endless line before memory runs out', async () => {
  let served = 0;
  async function* endless(): AsyncGenerator<Uint8Array> {
    for (;;) {
      served += 65_536;
      yield new Uint8Array(65_536).fill(0x61);
    }
  }
  const reader = new LineReader('stdin');
  await expect(reader.read(endless()).next()).rejects.toThrow('stdin:1: the line is longer than 1,048,576 bytes');
  expect(served).toBeLessThan(2 << 20);
});

test('two readers that take turns do not disturb each other', async () => {
  const [first, second] = ['a\nb\n', 'cc\ndd\n'].map((text) =>
    new LineReader('keys.txt').readPacked(Readable.from([bytes(text)])),
  );
  const { value } = await first.next();
  await second.next();
  expect(Buffer.from(value.bytes).toString('latin1', 0, 2)).toBe('ab');
});

test.each([2 ** 19, 2 ** 19 + 1])(
  'a chunk of %i one-byte lines, at the limit of the fast path, is read whole',
  { tags: 'extended' },
  async (count) => {
    expect((await linesOf([bytes('a\n'.repeat(count))])).join()).toBe(Array(count).fill('a').join());
  },
);
