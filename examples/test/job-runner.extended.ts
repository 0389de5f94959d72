import { expect, test } from 'vitest';
import { run } from './example.js';

test('job-runner: the fencing token rejects a late write from a paused leader', async () => {
  expect(await run('job-runner/main.ts')).toEqual([
    'job 1: written by the first leader',
    "job 2: its worker is paused, and doesn't know it",
    'job 2: written by the next',
    'job 3: written by the next',
    'job 4: written by the next',
    'job 2: rejected from the paused worker: true',
    'results: 4, the second is "THE INPUT OF JOB 2"',
  ]);
});
