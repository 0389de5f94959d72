/** With a small heap, the built command refuses a large input, where V8 would abort the process. */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { file } from './dsys.js';

const cli = fileURLToPath(new URL('../dist/cli.js', import.meta.url));
const linesOf = (length: number, line: (i: number) => string) => Array.from({ length }, (_, i) => line(i)).join('\n');

function withHeap(mebibytes: number, ...args: string[]) {
  const env = { ...process.env, NODE_OPTIONS: `--max-old-space-size=${mebibytes}` };
  return spawnSync(process.execPath, [cli, ...args], { env, encoding: 'utf8', stdio: ['ignore', 'ignore', 'pipe'] });
}

const write = (i: number) =>
  JSON.stringify({ process: 0, type: i % 2 ? 'ok' : 'invoke', f: 'write', key: 'k', value: i >> 1 });

test.each([
  ['history', () => ['check', file('long.ndjson', linesOf(100_000, write))]],
  [
    'node list',
    () => [
      'ring',
      'nodes',
      '--nodes',
      file(
        'many.txt',
        linesOf(50_000, (i) => `node-${i}`),
      ),
    ],
  ],
])('a %s that would fill the heap is refused, and is accepted with the suggested heap', (_, makeArgs) => {
  const args = makeArgs();
  const { status, stderr } = withHeap(24, ...args);
  expect([status, stderr]).toEqual([3, expect.stringMatching(/too large for the heap of 24 MiB.*size=96/s)]);
  expect(withHeap(96, ...args).status).toBe(0);
});

test('a search that fills the heap is undecided', () => {
  const line = (type: string, f: string, value: number, process = value) => JSON.stringify({ process, type, f, value });
  // No order of the 40 concurrent operations explains the result of the last one.
  const history = [
    ...['invoke', 'ok'].map((type) => linesOf(40, (i) => line(type, 'enqueue', i))),
    ...['invoke', 'ok'].map((type) => line(type, 'dequeue', -1, 0)),
  ].join('\n');
  const { status, stderr } = withHeap(24, 'check', '--model', 'queue', file('hard.ndjson', history));
  expect([status, stderr]).toEqual([2, expect.stringContaining('the heap is nearly full')]);
});
