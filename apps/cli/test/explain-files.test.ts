import { Readable } from 'node:stream';
import { gzipSync } from 'node:zlib';
import { HyperLogLog } from '@dsys/hll';
import { RedisHyperLogLog } from '@dsys/hll/redis';
import { expect, test } from 'vitest';
import { dsys, file, missing } from './dsys.ts';

const keys = Array.from({ length: 1000 }, (_, i) => `key:${i}`);
const sketchOf = (precision: number): Uint8Array => {
  const sketch = HyperLogLog.create({ precision });
  sketch.addMany(keys);
  return sketch.toBytes();
};

test('continues after a file in an unknown format', async () => {
  const [first, last] = [file('p10.hll', sketchOf(10)), file('p14.hll', sketchOf(14))];
  const { code, out, err } = await dsys(['explain', '--json', first, file('keys.txt', 'user:1\n'), missing('x'), last]);
  expect(code).toBe(3);
  expect(
    out
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line).file),
  ).toEqual([first, last]);
  expect(err).toMatch(/keys\.txt is not a known sketch format.*\n.*\n.*there is no file/);
});

test('the note on merging precisions matches dsys distinct', async () => {
  const [first, last] = [file('p10.hll', sketchOf(10)), file('p14.hll', sketchOf(14))];
  const { out } = await dsys(['explain', last]);
  expect(out.replace(/\s+/g, ' ')).toContain('the result has the lowest precision among them');
  expect(JSON.parse((await dsys(['distinct', '--json', last, first])).out)).toMatchObject({ precision: 10 });
});

test('reads a value with the trailing newline from redis-cli --raw, and notes it', async () => {
  const sketch = RedisHyperLogLog.create();
  sketch.addMany(keys);
  const bytes = sketch.toBytes();
  const plain = JSON.parse((await dsys(['explain', '--json', file('plain', bytes)])).out);
  for (const end of ['\n', '\r\n']) {
    const { code, out } = await dsys(['explain', '--json', file('raw', Buffer.concat([bytes, Buffer.from(end)]))]);
    const raw = JSON.parse(out);
    expect([code, raw.estimate]).toEqual([0, plain.estimate]);
    expect(raw.notes[0]).toMatch(/^The file ends in a line end, which redis-cli --raw has added/);
  }
});

test('the hint for a corrupted sketch does not suggest the same command', async () => {
  const { code, err } = await dsys(['explain', file('cut.hll', sketchOf(10).subarray(0, 50))]);
  expect(code).toBe(3);
  expect(err).not.toContain('dsys explain');
});

test('reads a gzipped sketch', async () => {
  const path = file('web.hll.gz', gzipSync(sketchOf(12)));
  expect((await dsys(['explain', path])).out).toContain('a HyperLogLog of @dsys/hll');
  expect((await dsys(['distinct', path])).code).toBe(0);
});

test('rejects an endless non-sketch input by its first bytes', async () => {
  for (const call of ['explain -', 'distinct -']) {
    let served = 0;
    const endless = Readable.from(
      (function* () {
        for (;;) {
          served++;
          yield Buffer.alloc(65_536);
        }
      })(),
    );
    expect(await dsys(call, { stdin: endless })).toMatchObject({ code: 3, out: '' });
    expect(served).toBeLessThan(100);
    expect(endless.destroyed).toBe(true);
  }
});
