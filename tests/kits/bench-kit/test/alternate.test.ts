import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { alternate } from '../src/alternate.js';
import { ratioSpread, spread } from '../src/numbers.js';

const hasProc = process.platform === 'linux';

function startProcess(): number {
  const child = spawn('cat');
  onTestFinished(() => void child.kill('SIGKILL'));
  return child.pid!;
}

const isStopped = (pid: number) => readFileSync(`/proc/${pid}/stat`, 'utf8').includes(') T ');
const expectRunning = (all: number[], running: number[]) =>
  expect.poll(() => all.filter((pid) => !isStopped(pid)), { timeout: 30_000 }).toEqual(running);

test.runIf(hasProc)('on Linux, only the measured side runs, and it settles after each SIGCONT', async () => {
  const [first, second] = [startProcess(), startProcess()];
  const steps: string[] = [];
  const sides = Object.entries({ a: first, b: first, c: second }).map(([name, pid]) => ({
    pids: [pid],
    settle: async () => steps.push('settle'),
    async run(round: number) {
      await expectRunning([first, second], [pid]);
      steps.push(`${name}${round}`);
      return { name };
    },
  }));
  const results = await alternate(sides, { rounds: 1 });
  expect(steps.join(' ')).toBe('a-1 b-1 settle c-1 settle a0 b0 settle c0');
  expect(results).toEqual(['a', 'b', 'c'].map((name) => [{ name, cores: expect.any(Number) }]));
});

test.runIf(hasProc)('on Linux, a failed round leaves no process stopped', async () => {
  const pids = [startProcess(), startProcess()];
  const sides = pids.map((pid) => ({ pids: [pid], run: () => Promise.reject(new Error('no leader')) }));
  await expect(alternate(sides, { rounds: 1 })).rejects.toThrow('no leader');
  await expectRunning(pids, pids);
});

test('a spread shows the median and the range, and ratios are taken per round', () => {
  expect([spread([1_234, 2, 30]), spread([null])]).toEqual(['30 (2 to 1230)', 'unknown']);
  expect(ratioSpread([2, 30, 400], [1, 10, 100])).toBe('3 x (2 to 4)');
});
