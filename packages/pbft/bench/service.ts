/**
 * Alternates `replicate()` with a bare `PbftNode` whose state machine does nothing. Each has four processes with TLS,
 * synced logs and default options. Checkpoints are rare and expensive, so the rate over all rounds is the one to quote.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { alternate, Bench, ratioSpread, spread } from '@dsys/bench-kit';
import { startCluster } from './served-cluster.ts';
import type { ServedCluster } from './served-processes.ts';
import { LOAD, overallRate, startService } from './service-cluster.ts';

const bench = new Bench('pbft-service', { from: import.meta.url });
// Avoid /tmp, which may be in memory.
const root = await mkdtemp(join(process.cwd(), '.bench-'));
const newFolder = () => mkdtemp(join(root, 'cluster-'));
/** Each system with its seconds per round. The large state runs longer, so that it reaches a checkpoint. */
const systems: { name: string; cluster: ServedCluster; seconds: number }[] = [];
try {
  systems.push({ name: 'bare PbftNode', cluster: await startCluster(await newFolder()), seconds: 5 });
  systems.push({ name: 'service, 10 records', cluster: await startService(await newFolder(), 10), seconds: 5 });
  systems.push({
    name: 'service, 100,000 records',
    cluster: await startService(await newFolder(), 100_000),
    seconds: 25,
  });
  const sides = systems.map(({ cluster: { pids, measure, view }, seconds }) => ({
    pids,
    run: (round: number) => measure(LOAD, bench.isQuick ? 1 : round < 0 ? 4 : seconds),
    leadership: view,
  }));
  const measured = await alternate(sides, { rounds: bench.isQuick ? 1 : 3 });
  const ratesOf = (i: number) => measured[i]!.map(({ perSecond }) => perSecond);
  const rows = systems.map(({ name, cluster }, i) => ({
    system: name,
    'requests/s': Math.round(overallRate(measured[i]!)),
    '÷ bare': overallRate(measured[i]!) / overallRate(measured[0]!),
    '÷ bare by round': ratioSpread(ratesOf(i), ratesOf(0)),
    'p99 ms': spread(measured[i]!.map(({ p99Ms }) => p99Ms)),
    failures: measured[i]!.reduce((sum, { failures }) => sum + failures, 0),
    'final view': cluster.view() ?? 'unknown',
    checkpoints: cluster.checkpoints() ?? 'unknown',
  }));
  bench.table('8 clients with 50 requests each', rows);
} finally {
  for (const { cluster } of systems) await cluster.close();
  await rm(root, { recursive: true, force: true });
}
bench.end();
