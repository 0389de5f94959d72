/**
 * Compares three-process services with fsync enabled. They are interleaved within each round and receive the same load:
 *
 *     await compareServed(bench, {
 *       title: 'three processes', loads: [{ what: 'put', clients: 64 }], rounds: 7, seconds: 2, baseline: 'etcd',
 *       contenders: [{ name: 'lin-kv', start: (folder) => startLinKv(folder, 'raft') }, ...etcd()],
 *     });
 */
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { alternate, type Round } from '../alternate.ts';
import type { Bench } from '../bench.ts';
import { median, ratioSpread, rounded, spread } from '../numbers.ts';
import type { Cluster, Pace, Served } from './cluster.ts';
import { rawSyncs } from './disk.ts';

export { Cluster, type Command, type Pace, type Served } from './cluster.ts';
export { buildGoClient, etcd, etcdCluster, etcdMembers } from './etcd.ts';
export { startLinKv } from './lin-kv.ts';

/** A running service and its load generator. */
export type Running = Pick<Cluster, 'pids' | 'serve' | 'leadership' | 'close'>;

/** A service that starts with its data in an empty directory. */
export interface Service {
  readonly name: string;
  readonly start: (folder: string) => Promise<Running>;
}

/** A load of 256-byte requests. By default it is a closed loop, in which each client has one request in flight. */
export interface Load {
  readonly what: 'put' | 'get';
  readonly clients: number;
  /**
   * Requests per second of an open loop, in which requests start at random times, without waiting for earlier ones.
   * Only `etcdCluster` and the embedded store support it.
   */
  readonly rate?: number;
}

export interface ServedComparison {
  readonly title: string;
  readonly contenders: readonly Service[];
  readonly loads: readonly Load[];
  readonly rounds: number;
  /** Duration of each load per round. */
  readonly seconds: number;
  /** The contender that ratios are relative to, if it is available. */
  readonly baseline: string;
}

/** The JIT compilers of three nodes compete with the load for the cores, so they need more than one round. */
const WARMUP_ROUNDS = 3;

/** Prints a table for each load that `--only` selects. */
export async function compareServed(bench: Bench, comparison: ServedComparison): Promise<void> {
  const { title, contenders, rounds, seconds, baseline } = comparison;
  const titleOf = ({ what, clients, rate }: Load): string =>
    `${title}: ${what}, ${rate ? `${rate} per second` : `${clients} client${clients === 1 ? '' : 's'}`}`;
  const loads = comparison.loads.filter((load) => !bench.skips(titleOf(load)));
  if (loads.length === 0) return;

  // Avoid /tmp, which may be in memory.
  const folder = await mkdtemp(join(process.cwd(), '.bench-'));
  const clusters: Running[] = [];
  let measured: Round<Served>[][];
  const syncs: number[] = [];
  try {
    for (const { name, start } of contenders) {
      const own = join(folder, name);
      await mkdir(own);
      clusters.push(await start(own));
    }

    const sides = clusters.flatMap((cluster) =>
      loads.map(({ what, clients, rate }) => ({
        pids: cluster.pids,
        leadership: cluster.leadership,
        run: () => cluster.serve(what, clients, seconds, rate),
      })),
    );
    syncs.push(await rawSyncs(join(folder, 'raw')));
    measured = await alternate(sides, { rounds, warmup: bench.isQuick ? 1 : WARMUP_ROUNDS });
    syncs.push(await rawSyncs(join(folder, 'raw')));
  } finally {
    for (const cluster of clusters) await cluster.close();
    await rm(folder, { recursive: true, force: true });
  }

  const seen = loads.map((_, i) => contenders.map((_, j) => measured[j * loads.length + i]!));
  const base = contenders.findIndex(({ name }) => name === baseline);
  for (const [i, load] of loads.entries()) {
    bench.table(
      `${titleOf(load)}; ${Math.round(median(syncs))} raw fdatasync/s`,
      contenders.map(({ name }, j) => ({
        name,
        ...figuresOf(seen[i]![j]!),
        ...(base === -1 || base === j ? {} : ratiosOf(seen[i]![j]!, seen[i]![base]!, baseline)),
      })),
    );
  }
}

function figuresOf(served: readonly Round<Served>[]): Record<string, unknown> {
  const of = (pick: (pace: Pace) => number): number => median(served.map(pick));
  const costs = served.flatMap(({ costUs }) => (costUs === null ? [] : [costUs]));
  return {
    'requests/s': spread(served.map(({ perSecond }) => perSecond)),
    cores: spread(served.map(({ cores }) => cores)),
    'p50 ms': rounded(of((pace) => pace.p50Ms)),
    'p99 ms': rounded(of((pace) => pace.p99Ms)),
    ...(costs.length > 0 && { 'nodes µs/request': Math.round(median(costs)) }),
  };
}

function ratiosOf(ours: readonly Served[], theirs: readonly Served[], baseline: string): Record<string, unknown> {
  const times = (pick: (round: Served) => number): string => ratioSpread(ours.map(pick), theirs.map(pick));
  return {
    [`relative to ${baseline}: rate`]: times((round) => round.perSecond),
    p50: times((round) => round.p50Ms),
    p99: times((round) => round.p99Ms),
  };
}
