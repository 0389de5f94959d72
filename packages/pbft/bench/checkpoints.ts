/**
 * Measures what a service's `checkpointSlots` trades: failovers and idle backups at their worst slots, against the cost
 * of calls with a large state. Each cluster has four processes with TLS, synced logs and default options.
 *
 *     --slots N    an interval to measure, which may be repeated; the default is 128, 512 and 1,024
 *     --rounds N   number of failovers and backups; the default is 10
 *     --only failover, --only calls, --only throughput
 */
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { alternate, Bench, spread } from '@dsys/bench-kit';
import type { PbftStatus } from '@dsys/pbft/driver';
import { connect } from '@dsys/pbft/service';
import { MEMBERS } from '../test/service/directories.ts';
import { type ServedCluster, start } from './served-processes.ts';
import { LOAD, overallRate, prepareService, startService } from './service-cluster.ts';

const LARGE_RECORDS = 100_000;

const bench = new Bench('pbft-checkpoints', { from: import.meta.url });
const { values: flags } = parseArgs({
  options: {
    slots: { type: 'string', multiple: true, default: ['128', '512', '1024'] },
    rounds: { type: 'string', default: bench.isQuick ? '1' : '10' },
    only: { type: 'string', multiple: true },
    quick: { type: 'boolean' },
    json: { type: 'boolean' },
  },
});
const intervals = flags.slots.map(Number);
// Avoid /tmp, which may be in memory.
const root = await mkdtemp(join(process.cwd(), '.bench-'));
const newFolder = () => mkdtemp(join(root, 'cluster-'));
try {
  if (!bench.skips('failover')) for (const slots of intervals) await measureFailovers(slots);
  if (!bench.skips('calls')) await measureCalls(intervals);
  if (!bench.skips('throughput')) await measureThroughput(intervals);
} finally {
  await rm(root, { recursive: true, force: true });
}
bench.end();

async function secondsOf(work: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await work();
  return (performance.now() - startMs) / 1_000;
}

function connectTo(folder: string) {
  const options = { cluster: join(folder, 'cluster.json'), dir: join(folder, 'c0'), timeoutMs: 300_000, log() {} };
  return connect<{ commands: { credit(state: never, user: string): number } }>(options);
}

/** One call at a time takes one slot each, which is the worst case. The clusters take turns, for whole intervals. */
async function measureCalls(all: readonly number[]): Promise<void> {
  const processes: ReturnType<typeof start>[] = [];
  const callsPerTurn = 128;
  const turns = bench.isQuick ? 1 : Math.ceil(Math.max(...all) / callsPerTurn);
  try {
    const sides = [];
    for (const slots of all) {
      const folder = await newFolder();
      const commandOf = await prepareService(folder, LARGE_RECORDS, slots);
      const members = MEMBERS.map((id) => start(commandOf(id)));
      processes.push(...members);
      await Promise.all(members.map((member) => member.nextLine('ready')));
      const db = await connectTo(folder);
      // After this warm-up, a checkpoint comes early in a turn, and ends within it.
      for (let i = 0; i < callsPerTurn - 16; i++) await db.call.credit('user-0');
      sides.push({ slots, db, seconds: [] as number[] });
    }

    for (let turn = 0; turn < turns; turn++) {
      for (const { db, seconds } of sides) {
        for (let i = 0; i < callsPerTurn; i++) seconds.push(await secondsOf(() => db.call.credit('user-0')));
      }
    }

    await Promise.all(sides.map(({ db }) => db.close()));
    const rows = sides.map(({ slots, seconds }) => ({
      checkpointSlots: slots,
      'calls/s': Math.round(seconds.length / seconds.reduce((sum, each) => sum + each)),
      'slowest call, ms': Math.round(1_000 * Math.max(...seconds)),
    }));
    bench.table('sequential calls with 100,000 records', rows);
  } finally {
    await Promise.all(processes.map(({ child }) => child.kill('SIGKILL') && once(child, 'exit')));
  }
}

async function measureFailovers(slots: number): Promise<void> {
  const folder = await newFolder();
  const commandOf = await prepareService(folder, 10, slots);
  const members = new Map<string, ReturnType<typeof start>>();
  const launch = (id: string) =>
    members
      .set(id, start(commandOf(id)))
      .get(id)!
      .nextLine('ready');
  const kill = async (id: string) => {
    const { child } = members.get(id)!;
    if (child.kill('SIGKILL')) await once(child, 'exit');
  };
  const ask = async (id: string, line = 'status'): Promise<PbftStatus> => {
    members.get(id)!.child.stdin.write(`${line}\n`);
    return JSON.parse(await members.get(id)!.nextLine('{'));
  };
  /** Waits until all members are at the same view and slot. */
  const settled = async (): Promise<PbftStatus> => {
    for (; ; await setTimeout(20)) {
      const all = await Promise.all(MEMBERS.map((id) => ask(id)));
      if (all.every(({ view, executed }) => view === all[0]!.view && executed === all[0]!.executed)) return all[0]!;
    }
  };
  try {
    await Promise.all(MEMBERS.map(launch));
    const db = await connectTo(folder);
    const call = () => db.call.credit('user-0');
    /** Makes calls until the cluster is this many slots past a checkpoint. */
    const advanceTo = async (offset: number): Promise<PbftStatus> => {
      for (;;) {
        const status = await settled();
        const missing = (offset + slots - (status.executed % slots)) % slots;
        if (missing === 0) return status;
        // A call can take a second slot.
        for (let i = 0; i < missing / 2; i++) await call();
      }
    };
    const rounds = [];
    for (let round = 0; round < Number(flags.rounds); round++) {
      const before = await advanceTo(slots - 1);
      await kill(before.primary);
      const failover = await secondsOf(call);
      await launch(before.primary);
      const after = await advanceTo(1);
      const backup = await secondsOf(() => ask(after.primary, 'backup'));
      rounds.push({ failover, backup, views: after.view - before.view });
    }
    await db.close();
    bench.table(`failover and backup with checkpointSlots ${slots}`, [
      {
        'wait after kill -9, s': spread(rounds.map(({ failover }) => failover)),
        'view changes': spread(rounds.map(({ views }) => views)),
        'idle backup, s': spread(rounds.map(({ backup }) => backup)),
      },
    ]);
  } finally {
    await Promise.all([...members.keys()].map(kill));
  }
}

async function measureThroughput(all: readonly number[]): Promise<void> {
  const clusters: ServedCluster[] = [];
  try {
    for (const slots of all) clusters.push(await startService(await newFolder(), LARGE_RECORDS, slots));
    const sides = clusters.map(({ pids, measure, view }) => ({
      pids,
      run: (round: number) => measure(LOAD, bench.isQuick ? 1 : round < 0 ? 3 : 12),
      leadership: view,
    }));
    // A slot carries many requests, so a slow machine needs more than a minute to fill the longest interval.
    const measured = await alternate(sides, { rounds: bench.isQuick ? 1 : 8 });
    const rows = measured.map((rounds, i) => ({
      checkpointSlots: all[i]!,
      'requests/s': Math.round(overallRate(rounds)),
      'p99 ms': spread(rounds.map(({ p99Ms }) => p99Ms)),
      failures: rounds.reduce((sum, { failures }) => sum + failures, 0),
      checkpoints: clusters[i]!.checkpoints() ?? 'unknown',
    }));
    bench.table('throughput with 100,000 records, and 8 clients with 50 requests each', rows);
  } finally {
    for (const cluster of clusters) await cluster.close();
  }
}
