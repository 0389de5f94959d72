/** Programs written for a release must run against the current packages and print the same output. */
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { testPrograms } from './program-tests.js';
import { ReleasedPrograms } from './released-programs.js';

testPrograms('35d365c', {
  examples: {
    'shard-a-cache.ts': '3000 of 3000 found',
    'same-placement.ts': 'as Redis has it, on redis-1',
    'skip-disk-reads.ts': '20 of them for nothing',
    'unique-visitors.ts': 'PFCOUNT 793',
    'heavy-hitters.ts': '(truth 90)',
    'ping-counter/main.ts': 'it is back, in boot 2: 5',
    'ping-counter/main.ts --tcp': 'it is back, in boot 2: 5',
    'counter/main.ts': 'it is back, and reads: 4',
    'http-kv/main.ts': 'everybody reads: 12,12,12',
    'job-runner/main.ts': 'the second is "THE INPUT OF JOB 2"',
    'lease-lock/main.ts --seeds 3': 'fenced, 3 seeds: nothing wrong',
    'migrate/migrate.ts': 'values are right where the new ring looks for them',
  },
  spawned: ['counter/node.ts', 'http-kv/node.ts', 'job-runner/worker.ts'],
  pages: 34,
});

test('an unknown option is detected even in a child process whose output is discarded', async () => {
  const programs = new ReleasedPrograms(fileURLToPath(new URL('fixture', import.meta.url)), ['unknown-option.ts']);
  const { status, output, unknownOptions } = await programs.run('unknown-option.ts');
  expect({ status, output }).toEqual({ status: 0, output: '' });
  expect(unknownOptions).toEqual([expect.stringContaining('timeuotMs')]);
});
