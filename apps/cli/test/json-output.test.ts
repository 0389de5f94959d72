import { BloomFilter } from '@dsys/bloom';
import { expect, test } from 'vitest';
import { dsys, file } from './dsys.ts';

const KEY = 'größe\u009b31m\x7f\u202e\u{e0001}';

function filterFile(): string {
  const filter = BloomFilter.forItems({ expected: 10, falsePositiveRate: 0.01 });
  filter.add(KEY);
  return file('control.bloom', filter.toBytes());
}

test.each([
  ['top', () => []],
  ['ring explain', () => ['--nodes', 'a,b']],
  ['bloom filter', () => [filterFile()]],
])('%s --json escapes control characters, and the key keeps its value', async (command, args) => {
  const { out } = await dsys([...command.split(' '), ...args(), '--keys', '-', '--json'], { stdin: `${KEY}\n` });
  expect(out).toContain('größe\\u009b31m\\u007f\\u202e\\udb40\\udc01');
  expect(JSON.stringify(JSON.parse(out))).toContain(KEY);
});
