/** With a small heap, the built command refuses a large input, where V8 would abort the process. */
import { spawnSync } from 'node:child_process';
import { totalmem } from 'node:os';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { file } from './dsys.ts';

const cli = fileURLToPath(new URL('../dist/cli.js', import.meta.url));
const linesOf = (length: number, line: (i: number) => string) => Array.from({ length }, (_, i) => line(i)).join('\n');

const withHeap = (mebibytes: number, ...args: string[]) => withFlag(`--max-old-space-size=${mebibytes}`, ...args);

function withFlag(flag: string, ...args: string[]) {
  const env = { ...process.env, NODE_OPTIONS: flag };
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

test('a heap that is set as a percentage of the memory refuses a history too', () => {
  const percentage = (100 * 24 * 2 ** 20) / Math.min(totalmem(), process.constrainedMemory() || totalmem());
  const history = file('long.ndjson', linesOf(100_000, write));
  const { status, stderr } = withFlag(`--max-old-space-size-percentage=${percentage}`, 'check', history);
  expect([status, stderr]).toEqual([3, expect.stringContaining('too large for the heap of 24 MiB')]);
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

const event = (at: number) =>
  JSON.stringify({ at, node: `n${at % 3}`, type: 'send', peers: [`n${(at + 1) % 3}`], text: `append ${at}` });
const trace = (...options: string[]) => ['trace', file('trace.ndjson', linesOf(150_000, event)), ...options];
const fleet = (name: string) =>
  file(
    `${name}.txt`,
    linesOf(150, (i) => `${name}-${i}`),
  );
const plan = (...options: string[]) => ['ring', 'plan', '--before', fleet('old'), '--after', fleet('new'), ...options];

test.each([
  ['the end of a trace', () => trace('--last', '40')],
  ['a whole trace', () => trace()],
  ['a trace as JSON', () => trace('--json')],
  ['a plan', () => plan()],
  ['a plan with replicas as JSON', () => plan('--replicas', '3', '--json')],
])('%s is refused with a small heap, and fits into the heap that is estimated for it', (_, makeArgs) => {
  const args = makeArgs();
  const { status, stderr } = withHeap(16, ...args);
  expect([status, stderr]).toEqual([3, expect.stringContaining('too large for the heap of 16 MiB')]);

  // The suggestion is above four times the heap, so it is the estimate itself.
  const suggestedMiB = Number(/size=(\d+)/.exec(stderr)![1]);
  expect(suggestedMiB).toBeGreaterThan(64);
  expect(withHeap(suggestedMiB, ...args).status).toBe(0);
});

test('a small change of a large ring fits into a small heap', () => {
  expect(withHeap(24, 'ring', 'plan', '--nodes', fleet('old'), '--add', 'new').status).toBe(0);
});
