/**
 * Measures a large store in three processes: its memory, its restart, and the longest put during heavy background work.
 *
 *     npm run bench -- kv-large [--keys 1000000] [--overwrites 10000000] [--quick]
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { IDS, Members } from './members.ts';

const { values } = parseArgs({
  options: { keys: { type: 'string' }, overwrites: { type: 'string' }, quick: { type: 'boolean' } },
});
const keys = Number(values.keys ?? (values.quick ? 20_000 : 1_000_000));
const overwrites = Number(values.overwrites ?? (values.quick ? 100_000 : 10_000_000));
const folder = await mkdtemp(join(process.cwd(), '.bench-'));

const memoryOf = async (members: Members): Promise<string> =>
  `${(await members.statuses()).map(({ rss }) => Math.round(rss / 2 ** 20)).join(', ')} MiB resident`;

/** Runs `work` while the leader measures puts, and a little longer, because memory is freed in the background. */
async function probe(members: Members, name: string, work: (leader: string) => Promise<unknown>): Promise<void> {
  const leader = await members.leader();
  const termOf = (statuses: readonly { term: number }[]): number => Math.max(...statuses.map(({ term }) => term));
  const term = termOf(await members.statuses());
  await members.run(leader, 'startProbe');
  await work(leader);
  await sleep(3_000);
  const longestMs = await members.run(leader, 'stopProbe');
  const after = await members.statuses();
  const gcMs = Math.max(...after.map(({ longestGcMs }) => longestGcMs));
  const figures = `longest put ${longestMs.toFixed(0)} ms, longest garbage collection ${gcMs.toFixed(0)} ms`;
  console.log(`${name}: ${figures}, ${termOf(after) - term} elections`);
}

async function measureLarge(members: Members): Promise<void> {
  console.log(`empty, with the TypeScript loader: ${await memoryOf(members)}`);
  await members.run(await members.leader(), 'fill', keys);
  console.log(`${keys} keys of 256 bytes: ${await memoryOf(members)}`);

  const leader = await members.leader();
  const follower = IDS.find((id) => id !== leader)!;
  await members.kill(follower);
  const since = performance.now();
  await members.launch(follower);
  console.log(`restart after kill -9: ${((performance.now() - since) / 1_000).toFixed(1)} s`);

  await probe(members, 'idle', async () => undefined);
  await probe(members, 'snapshots on all members', () => Promise.all(IDS.map((id) => members.run(id, 'snapshot'))));
  await probe(members, 'compaction', (id) => members.run(id, 'compact'));
  console.log(`afterwards: ${await memoryOf(members)}`);

  await members.run(leader, 'grant', 10_000, 5);
  await members.run(leader, 'transfer', follower);
  await probe(members, '10,000 leases expire', (id) => members.run(id, 'untilExpired'));
  await probe(members, 'deleting and compacting all keys', (id) => members.run(id, 'deleteAll'));
}

async function measureOverwrites(members: Members): Promise<void> {
  for (let tenth = 1; tenth <= 10; tenth++) {
    await members.run(await members.leader(), 'overwrite', overwrites / 10);
    console.log(`${(overwrites / 10) * tenth} overwrites of 10,000 keys: ${await memoryOf(members)}`);
  }
}

try {
  for (const [count, measure] of [[keys, measureLarge] as const, [overwrites, measureOverwrites] as const]) {
    if (count === 0) continue;
    const members = await Members.start(join(folder, measure.name));
    await measure(members).finally(() => members.close());
  }
} finally {
  await rm(folder, { recursive: true, force: true });
}
