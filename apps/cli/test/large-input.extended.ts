/** Files of many blocks, for which the reader reuses its buffers and switches to large chunks. */
import { gzipSync } from 'node:zlib';
import { TopK } from '@dsys/cms';
import { HyperLogLog } from '@dsys/hll';
import { expect, test } from 'vitest';
import { dsys, file } from './dsys.ts';

const lines = Array.from({ length: 150_000 }, (_, i) => `"ü\t${(i * i) % 40_009}"${'語'.repeat(i % 17)}`);
const text = lines.join('\n');

const [distinct, top] = [HyperLogLog.create({ precision: 14 }), TopK.spaceSaving({ capacity: 1_000 })];
for (const line of lines) {
  distinct.add(line);
  top.add(line);
}

test.each([
  ['UTF-8', Buffer.from(text)],
  ['a byte order mark, CRLF and blank lines', Buffer.from(`\ufeff${lines.join('\r\n \r\n')}`)],
  ['carriage returns alone', Buffer.from(lines.join('\r'))],
  ['UTF-16', Buffer.from(`\ufeff${text}`, 'utf16le')],
  ['gzip', gzipSync(text, { level: 0 })],
])('a large file with %s gives the results of adding its lines one by one', async (_name, bytes) => {
  const keys = file('large.txt', bytes);
  const report = async (command: string) => JSON.parse((await dsys(`${command} --json --keys ${keys}`)).out);

  expect(await report('distinct')).toMatchObject({ lines: lines.length, estimate: Math.round(distinct.estimate()) });
  expect(top.top(1_000)).toMatchObject((await report('top -n 1000')).entries);
});
