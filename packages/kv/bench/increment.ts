/**
 * Compares `increment` with a compare-and-set loop per call. Three member processes change one key at the same time.
 *
 *     npm run bench -- kv-increment [--quick]
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { IDS, Members } from './members.ts';

const CALLERS = 100;
const MAX_TRANSACTIONS_PER_CALL = 3;
const rounds = process.argv.includes('--quick') ? 1 : 3;
const folder = await mkdtemp(join(process.cwd(), '.bench-'));
const members = await Members.start(folder);
let expectedSum = 0;

/** Returns the number of transactions per call. */
async function measure(title: string, how: 'increment' | 'loop', callers: number, seconds: number): Promise<number> {
  const results = await Promise.all(IDS.map((id) => members.run(id, 'count', how, callers, seconds)));
  const all = (field: keyof (typeof results)[number]): number[] => results.map((result) => result[field]);
  const total = (values: number[]): number => values.reduce((sum, value) => sum + value);
  expectedSum += total(all('calls'));
  if (Math.max(...all('sum')) !== expectedSum) throw new Error(`The counter is ${all('sum')}, not ${expectedSum}.`);
  const perCall = total(all('transactions')) / total(all('calls'));
  const slowest = `slowest ${Math.max(...all('slowestMs')).toFixed(0)} ms`;
  console.log(`${title}: ${perCall.toFixed(2)} transactions per call, ${all('calls').join(' + ')} calls, ${slowest}`);
  return perCall;
}

try {
  for (let round = 0; round < rounds; round++) {
    const perCall = await measure(`increment, ${CALLERS} calls per member`, 'increment', CALLERS, 0);
    if (perCall > MAX_TRANSACTIONS_PER_CALL) process.exitCode = 1;
    await measure(`compare-and-set loop, ${CALLERS} calls per member`, 'loop', CALLERS, 0);
    for (const callers of [CALLERS, 1])
      await measure(`increment for 3 s, ${callers} at a time per member`, 'increment', callers, 3);
  }
} finally {
  await members.close();
  await rm(folder, { recursive: true, force: true });
}
