/**
 * Three member processes have the same empty cron jobs, all due at one tick. Each must run once, without an election.
 *
 *     npm run bench -- kv-jobs [--quick]
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { IDS, Members } from './members.ts';

const [count, leadSeconds] = process.argv.includes('--quick') ? [200, 3] : [5_000, 15];
const MAX_WAIT_MS = 300_000;
const folder = await mkdtemp(join(process.cwd(), '.bench-'));
const members = await Members.start(folder);
const latestTerm = async (): Promise<number> => Math.max(...(await members.statuses()).map(({ term }) => term));
const results = () => Promise.all(IDS.map((id) => members.run(id, 'tickRuns')));
const isDone = async (): Promise<boolean> =>
  (await results()).flatMap(({ jobs }) => jobs).length >= count &&
  (await members.statuses()).every(({ leases }) => leases === 0);

try {
  const term = await latestTerm();
  const tick = new Date((Math.floor(Date.now() / 1_000) + leadSeconds) * 1_000);
  const expression = `${tick.getUTCSeconds()} ${tick.getUTCMinutes()} * * * *`;
  await Promise.all(IDS.map((id) => members.run(id, 'schedule', count, expression)));
  while (Date.now() < tick.getTime() + MAX_WAIT_MS && !(await isDone())) await sleep(1_000);

  const all = await results();
  const runs = all.flatMap(({ jobs }) => jobs);
  const distinct = new Set(runs).size;
  const errors = all.reduce((sum, each) => sum + each.errors, 0);
  const elections = (await latestTerm()) - term;
  const seconds = (Math.max(...all.map(({ lastMs }) => lastMs)) - tick.getTime()) / 1_000;
  console.log(
    `${distinct} of ${count} jobs ran ${runs.length} times in ${seconds.toFixed(1)} s, with ${errors} errors and ${elections} elections`,
  );
  if (distinct !== count || runs.length !== count || errors + elections > 0) process.exitCode = 1;
} finally {
  await members.close();
  await rm(folder, { recursive: true, force: true });
}
