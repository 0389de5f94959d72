import { checkHas } from '../checked.ts';
import type { LastingFault, LivenessPlan } from './types.ts';

const SLOW_FLUSH_US = 300_000;

/**
 * Returns whether a plan of the liveness mode can cause the known stall that `@dsys/raft` and Multi-Paxos in
 * `@dsys/paxos` have with default options. It needs both of these:
 *
 * - Every majority within the core has a disk that takes 300 ms or more per flush.
 * - Another voter keeps restarting, has a link that flaps, or runs for less than twice the core's longest flush time
 *   between pauses. It starts or decides an election, and is gone before a slow disk has stored the result.
 *
 * Use it as `excludesPlan` of a system that calls `replicateIn`, so that this limit is not reported as a bug in your
 * service. It counts all nodes in `core` and `outside` as voters.
 *
 * @example
 * ```ts
 * import { disruptsSlowElections, type ServiceSystem, simulateService } from '@dsys/sim';
 *
 * declare const system: ServiceSystem<object>;
 * await simulateService({ ...system, excludesPlan: disruptsSlowElections }, { seed: 1, liveness: true });
 * ```
 */
export function disruptsSlowElections(plan: LivenessPlan): boolean {
  checkHas('plan', plan, 'faults');
  const { core, outside, faults, flushUs } = plan;
  // A disk may have to finish one flush before it can store a new term or ballot.
  const catchUpUs = 2 * Math.max(...core.map((id) => flushUs[id] ?? 0));
  const isDisruptive = (fault: LastingFault): boolean =>
    fault.kind === 'crash-loop' || fault.kind === 'flapping' || (fault.kind === 'pauses' && fault.upUs < catchUpUs);
  if (!faults.some(isDisruptive)) return false;

  const fast = core.filter((id) => (flushUs[id] ?? 0) < SLOW_FLUSH_US);
  return 2 * fast.length <= core.length + outside.length;
}
