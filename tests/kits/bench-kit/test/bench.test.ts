import { afterEach, expect, test, vi } from 'vitest';
import { Bench } from '../src/bench.ts';
import { Cluster, type Command } from '../src/served/cluster.ts';

afterEach(() => vi.restoreAllMocks());

/** Runs a comparison and a table with these arguments, and returns everything that was printed. */
async function printed(...args: string[]) {
  const lines: string[] = [];
  vi.spyOn(console, 'log').mockImplementation((line) => lines.push(line));
  vi.spyOn(console, 'table').mockImplementation((rows) => lines.push(JSON.stringify(rows)));
  const bench = new Bench('test', { from: import.meta.url, args });
  const contenders = ['ours', 'npm theirs'].map((name) => ({ name, run: () => 0 }));
  await bench.compare({ title: 'lookup', unit: 'keys', operations: 1, contenders, baseline: 'npm theirs', atLeast: 2 });
  bench.table('served', [{ 'requests/s': 100, rate: '1.4 x' }]);
  bench.end();
  return lines.join('\n');
}

test('a full run prints ratios and targets', async () => {
  const output = await printed();
  for (const part of ['x the fastest peer', '1.00 x', '1.4 x', 'at least 2 x']) expect(output).toContain(part);
});

test('--quick prints rates, but no ratios or targets', async () => {
  const output = await printed('--quick');
  expect(output).toContain('keys/s');
  expect(output).toContain('[{"requests/s":100}]');
  expect(output).not.toMatch(/\d x\b|Targets/);
});

test('a repeated --only selects the titles that match any of its values', () => {
  const bench = new Bench('test', { from: import.meta.url, args: ['--only', 'add', '--json', '--only', 'has'] });
  expect(['add, 1M', 'has, 1M', 'merge'].map((title) => bench.skips(title))).toEqual([false, false, true]);
});

test("a failed load is reported with the nodes' standard error", async () => {
  const script = (code: string): Command => [process.execPath, '-e', code];
  const node = script("console.error('disk full'); setInterval(() => {}, 1000)");
  const cluster = new Cluster([node], () => script('process.exit(1)'));
  try {
    const failure = () => cluster.serve('put', 1, 1).catch((error) => error.message);
    await expect.poll(failure, { timeout: 60_000 }).toMatch(/load generator failed\n.*node 1:\ndisk full/);
  } finally {
    await cluster.close();
  }
}, 60_000);
