/** Compares our reading of the heap flags with their effect on a real process. */
import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';

const HEAP = new URL('../../src/driver/configuration/heap.ts', import.meta.url);
const SEMI_SPACE_MIB = 16;
/** V8 reserves three semi-spaces for the young generation. */
const YOUNG_BYTES = 3 * SEMI_SPACE_MIB * 2 ** 20;

test.each([
  ['--max-old-space-size=100', '--max-old-space-size=128'],
  ['', '--max-old-space-size-percentage=12.5'],
  ['--max-old-space-size-percentage "10"', '--max-old-space-size=128'],
  ['--max-old-space-size-percentage=10', '--max_old_space_size_percentage 20'],
])('with NODE_OPTIONS "%s" and the flags "%s", the limit is that of the old generation', (NODE_OPTIONS, flags) => {
  const program = `import('${HEAP}').then(({ heapLimitBytes }) => console.log(v8.getHeapStatistics().heap_size_limit - heapLimitBytes()))`;
  const args = ['--conditions=@dsys/source', `--max-semi-space-size=${SEMI_SPACE_MIB}`, ...flags.split(' ')];
  const env = { ...process.env, NODE_OPTIONS, FORCE_COLOR: '0' };
  expect(Number(execFileSync(process.execPath, [...args, '-e', program], { env }))).toBe(YOUNG_BYTES);
});
