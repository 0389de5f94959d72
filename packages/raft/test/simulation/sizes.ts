/** Measures the cost of an operation in fault-free clusters of several sizes. */
import { NO_FAULTS, type SimulationResult, simulate } from '@dsys/sim';
import { RUN, raftSystem } from '../../sim/cluster.ts';
import { judge } from '../../sim/workload.ts';

/** The result for one cluster size. */
export interface SizeReport {
  readonly result: SimulationResult;
  readonly verdict: string;
  /** A table row: nodes, messages per operation, and ms per write. */
  readonly row: string;
}

/** Runs clients until this many operations are acknowledged, and then for one more second. */
export function runOfSize(nodes: number, operations: number): SizeReport {
  const system = raftSystem({ nodes, options: { seed: nodes } });
  const result = simulate(system, { ...RUN, seed: nodes, profile: NO_FAULTS, operations, recoveryUs: 1_000_000 });
  const { history, deliveries, acknowledged } = result;
  const begun = new Map<unknown, number>();
  const writes: number[] = [];
  for (const { process, type, f, time } of history)
    if (type === 'invoke') begun.set(process, time!);
    else if (type === 'ok' && f === 'write') writes.push(time! - begun.get(process)!);
  writes.sort((a, b) => a - b);
  const median = writes[writes.length >> 1] ?? Number.NaN;
  const row = `${`${nodes}`.padStart(3)} nodes ${(deliveries / acknowledged).toFixed(1).padStart(7)} messages an operation, ${(median / 1_000).toFixed(1)} ms a write`;
  return { result, verdict: judge(history).verdict, row };
}
