/** Runs a cluster under load and faults, and collects the results. */
import type { Verdict } from '@dsys/check';
import { testWith } from '@dsys/machine-kit';
import { judge, NEEDS } from '../src/index.ts';
import { Clients, type Load } from './clients.ts';
import { type Fault, inflict } from './faults.ts';
import { KvCluster } from './kv-cluster.ts';

export interface Outcome {
  readonly verdict: Verdict;
  readonly acknowledged: number;
  readonly kills: number;
  /** From the end of each fault to the next change that was acknowledged, ms. */
  readonly backMs: readonly number[];
  /** The fault with the longest recovery time. */
  readonly worst: Fault | null;
}

/** Chooses the next fault and its victim (the leader by default). Null ends the run. */
export type Next = (soFar: Omit<Outcome, 'verdict'>) => { readonly fault: Fault; readonly victim?: string } | null;

export async function underFaults(kv: KvCluster, load: Load, next: Next): Promise<Outcome> {
  const clients = new Clients(kv, load);
  const backMs: number[] = [];
  let kills = 0;
  let worst: Fault | null = null;
  const soFar = () => ({ acknowledged: clients.acknowledged.length, kills, backMs, worst });
  for (let coming = next(soFar()); coming !== null; coming = next(soFar())) {
    const { fault, victim = await kv.leader() } = coming;
    kills += await inflict(kv, fault, victim);
    const ms = await clients.back();
    if (backMs.every((each) => each < ms)) worst = fault;
    backMs.push(ms);
  }
  await clients.stop();
  return { ...soFar(), verdict: judge(clients.history) };
}

/** Runs a function with a cluster and closes it. On failure, reports the nodes' stderr. */
export async function withCluster<T>(
  options: Parameters<typeof KvCluster.begin>[0],
  run: (kv: KvCluster) => Promise<T>,
): Promise<T> {
  const kv = await KvCluster.begin(options);
  try {
    return await run(kv);
  } catch (error) {
    console.error(kv.cluster.processes.logTails());
    throw error;
  } finally {
    await kv.close();
  }
}

/**
 * Defines a test that requires the cluster's prerequisites. Without them it is skipped, or fails with `DSYS_DEMAND=1`.
 */
export function clusterTest(name: string, run: () => Promise<void>, timeoutMs = 180_000): void {
  testWith(NEEDS, name, run, timeoutMs);
}

/** Returns the quantile for `share` in 0..1. */
export function quantile(values: readonly number[], share: number): number {
  const sorted = [...values].sort((a, b) => a - b);
  return sorted[Math.min(sorted.length - 1, Math.floor(share * sorted.length))]!;
}
