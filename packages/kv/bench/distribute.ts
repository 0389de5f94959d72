/**
 * Measures `distribute` on three member processes: the time for which a moving item has no worker, and the processor time
 * of idle items. The baselines are the idle store, and a lock per item.
 *
 *     npm run bench -- kv-distribute [--without-idle] [--quick]
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { IDS, Members } from './members.ts';

const isQuick = process.argv.includes('--quick');
const [MANY, LOCKS] = isQuick ? [1_000, 100] : [10_000, 1_000];
/** Three default TTLs. Each has three renewals and one check for unclaimed items. */
const IDLE_MS = isQuick ? 1_000 : 30_000;
const MAX_IDLE_PERCENT = 2;
const folder = await mkdtemp(join(process.cwd(), '.bench-'));
const members = await Members.start(folder);

/** Returns the processor time of the three processes together, in percent of a core. */
async function measureIdle(title: string, ms: number): Promise<number> {
  // The garbage collection after the previous step is not part of the idle cost.
  await sleep(IDLE_MS);
  const [before, startMs] = [await members.statuses(), performance.now()];
  await sleep(ms);
  const after = await members.statuses();
  const percents = after.map(({ cpuUs }, i) => (cpuUs - before[i]!.cpuUs) / (performance.now() - startMs) / 10);
  const total = percents.reduce((sum, each) => sum + each);
  console.log(`${title}: ${total.toFixed(2)} % of a core (${percents.map((each) => each.toFixed(2)).join(' + ')})`);
  return total;
}

/** Waits until these members, and no others, work on all items, and each has at most its capacity. */
async function untilBalanced(ids: readonly string[], count: number): Promise<void> {
  for (; ; await sleep(50)) {
    const loads = await Promise.all(ids.map((id) => members.run(id, 'groupLoad')));
    const isComplete = loads.reduce((sum, load) => sum + load) === count;
    if (isComplete && Math.max(...loads) <= Math.ceil((1.125 * count) / ids.length)) return;
  }
}

/** Returns the time from the end of each moved item's work to its next start, in ms. */
async function takeGaps(): Promise<number[]> {
  const events = await Promise.all(IDS.map((id) => members.run(id, 'groupEvents')));
  const stopsMs = new Map(events.flatMap(({ stops }) => stops));
  return events.flatMap(({ starts }) => starts).map(([item, ms]) => ms - stopsMs.get(item)!);
}

function printGaps(title: string, gapsMs: number[], rounds: number): void {
  const sorted = Float64Array.from(gapsMs).sort();
  const times = `median ${sorted[sorted.length >> 1]!.toFixed(0)} ms, longest ${sorted.at(-1)!.toFixed(0)} ms`;
  console.log(`${title}: ${Math.round(sorted.length / rounds)} items move; time without a worker: ${times}`);
}

async function handovers(count: number, rounds: number): Promise<void> {
  await Promise.all(IDS.map((id) => members.run(id, 'joinGroup', count)));
  await untilBalanced(IDS, count);
  await sleep(300);
  await takeGaps();
  const gapsMs = { leaves: [] as number[], joins: [] as number[] };
  for (let round = 0; round < rounds; round++) {
    const id = IDS[round % IDS.length]!;
    await members.run(id, 'leaveGroup');
    await untilBalanced(
      IDS.filter((each) => each !== id),
      count,
    );
    gapsMs.leaves.push(...(await takeGaps()));
    await members.run(id, 'joinGroup', count);
    await untilBalanced(IDS, count);
    gapsMs.joins.push(...(await takeGaps()));
  }
  for (const [change, gaps] of Object.entries(gapsMs)) printGaps(`${count} items, an instance ${change}`, gaps, rounds);
}

const leaveAll = () => Promise.all(IDS.map((id) => members.run(id, 'leaveGroup')));

/** Expects the members to be working on `MANY` items. */
async function compareIdleCosts(): Promise<void> {
  const idle = await measureIdle(`with ${MANY} idle items`, IDLE_MS);
  await leaveAll();
  const baseline = await measureIdle('the idle store', IDLE_MS);
  console.log(`the items add ${(idle - baseline).toFixed(2)} % of a core`);
  if (!isQuick && idle - baseline >= MAX_IDLE_PERCENT) process.exitCode = 1;
  await members.run('n1', 'holdLocks', LOCKS);
  await measureIdle(`with ${LOCKS} idle locks`, IDLE_MS / 3);
}

try {
  await handovers(32, isQuick ? 1 : 9);
  await leaveAll();
  await handovers(MANY, isQuick ? 1 : 3);
  if (!process.argv.includes('--without-idle')) await compareIdleCosts();
} finally {
  await members.close();
  await rm(folder, { recursive: true, force: true });
}
