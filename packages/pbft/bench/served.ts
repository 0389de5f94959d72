/**
 * Measures four replica processes with TLS and synced logs, from clients in another process.
 *
 *     --baseline FOLDER   also measures a built checkout of another version of this repository
 *     --bft-smart FOLDER  also measures a checkout of BFT-SMaRt, in two modes
 *     --rounds N          number of rounds; the default is 10
 *     --warmup SECONDS    warm-up of each system under each load; the default is 10
 *
 * `--only bundles` selects the two loads whose ratio shows whether throughput holds under overload.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { alternate, Bench, type Round, ratioSpread, spread } from '@dsys/bench-kit';
import { startBftSmart } from './bft-smart/cluster.ts';
import { startCluster } from './served-cluster.ts';
import type { Measurement, ServedCluster } from './served-processes.ts';

const NORMAL = { title: 'bundles: 8 clients with 50 requests each', clients: 8, depth: 50, seconds: 2 };
const OVERLOAD = { title: 'bundles: 64 clients with 50 requests each', clients: 64, depth: 50, seconds: 4 };
const LOADS = [
  NORMAL,
  OVERLOAD,
  { title: '64 clients with one request each', clients: 64, depth: 1, seconds: 2 },
  { title: 'one request at a time', clients: 1, depth: 1, seconds: 1 },
];

const bench = new Bench('pbft-served', { from: import.meta.url });
const { values: flags } = parseArgs({
  options: {
    baseline: { type: 'string' },
    'bft-smart': { type: 'string' },
    rounds: { type: 'string', default: bench.isQuick ? '1' : '10' },
    warmup: { type: 'string', default: bench.isQuick ? '1' : '10' },
    only: { type: 'string', multiple: true },
    quick: { type: 'boolean' },
    json: { type: 'boolean' },
  },
});
const [rounds, warmupSeconds] = [positiveInteger('rounds'), positiveInteger('warmup')];
const loads = LOADS.filter(({ title }) => !bench.skips(title));
if (loads.length > 0) await compare();
bench.end();

function positiveInteger(flag: 'rounds' | 'warmup'): number {
  if (!/^[1-9]\d*$/.test(flags[flag])) throw new RangeError(`--${flag} must be a positive integer, got ${flags[flag]}`);
  return Number(flags[flag]);
}

async function compare(): Promise<void> {
  const { baseline, 'bft-smart': bftSmart } = flags;
  // Avoid /tmp, which may be in memory.
  const root = await mkdtemp(join(process.cwd(), '.bench-'));
  const newFolder = () => mkdtemp(join(root, 'cluster-'));
  const clusters = new Map<string, ServedCluster>();
  try {
    clusters.set('current', await startCluster(await newFolder()));
    if (baseline !== undefined) clusters.set('baseline', await startCluster(await newFolder(), resolve(baseline)));
    if (bftSmart !== undefined)
      for (const mode of ['signed', 'default'] as const)
        clusters.set(`${mode} BFT-SMaRt`, await startBftSmart(await newFolder(), resolve(bftSmart), mode));
    const sides = [...clusters.values()].flatMap(({ pids, measure, view }) =>
      loads.map((load) => ({
        pids,
        run: (round: number) => measure(load, round < 0 ? warmupSeconds : load.seconds),
        leadership: view,
      })),
    );
    report(clusters, await alternate(sides, { rounds }));
  } finally {
    for (const cluster of clusters.values()) await cluster.close();
    await rm(root, { recursive: true, force: true });
  }
}

/** `measured` has the rounds of each cluster under each load, ordered by cluster. */
function report(clusters: ReadonlyMap<string, ServedCluster>, measured: readonly Round<Measurement>[][]): void {
  const roundsOf = (cluster: number, load: typeof NORMAL) => measured[cluster * loads.length + loads.indexOf(load)]!;
  const ratesOf = (cluster: number, load: typeof NORMAL) => roundsOf(cluster, load).map(({ perSecond }) => perSecond);
  for (const load of loads) {
    const rows = Array.from(clusters, ([system, { view }], i) => {
      const [all, rates] = [roundsOf(i, load), ratesOf(i, load)];
      return {
        system,
        'requests/s': spread(rates),
        cores: spread(all.map(({ cores }) => cores)),
        'p50 ms': spread(all.map(({ p50Ms }) => p50Ms)),
        'p99 ms': spread(all.map(({ p99Ms }) => p99Ms)),
        failures: all.reduce((sum, { failures }) => sum + failures, 0),
        'final view': view() ?? 'unknown',
        ...(i > 0 && { 'current ÷ this': ratioSpread(ratesOf(0, load), rates) }),
        ...(load === OVERLOAD && loads.includes(NORMAL) && { '÷ 8 clients': ratioSpread(rates, ratesOf(i, NORMAL)) }),
      };
    });
    bench.table(load.title, rows);
  }
}
