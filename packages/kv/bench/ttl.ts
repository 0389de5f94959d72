/**
 * Measures the processor time of an idle leader of three member processes, with a million keys that have a TTL.
 *
 *     npm run bench -- kv-ttl [--quick]
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Members } from './members.ts';

const [count, periodMs] = process.argv.includes('--quick') ? [10_000, 3_000] : [1_000_000, 70_000];
const MAX_PERCENT = 5;
const folder = await mkdtemp(join(process.cwd(), '.bench-'));
const members = await Members.start(folder);

/** Returns the percentage of a core that the leader uses during one period. */
async function measure(title: string): Promise<number> {
  const leader = await members.leader();
  const before = await members.run(leader, 'status');
  await sleep(periodMs);
  const { cpuUs, leases, rss, term } = await members.run(leader, 'status');
  if (term !== before.term) throw new Error('The leader changed during the measurement.');
  const percent = (cpuUs - before.cpuUs) / (10 * periodMs);
  console.log(
    `${title}: ${percent.toFixed(1)} % of a core, ${leases} leases, ${(rss / 2 ** 20).toFixed(0)} MiB resident`,
  );
  return percent;
}

try {
  await members.run(await members.leader(), 'fill', count, 86_400);
  // Each lease has its only checkpoint one minute after its write.
  await measure('just after the writes');
  if ((await measure('idle')) >= MAX_PERCENT) process.exitCode = 1;
} finally {
  await members.close();
  await rm(folder, { recursive: true, force: true });
}
