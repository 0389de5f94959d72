/** Derives from a cluster's timeline what each fault touched, and which network faults touched nothing. */
import type { ClusterEvent } from '../cluster-types.ts';
import type { FaultImpact } from '../run-types.ts';
import type { Sample } from './summary.ts';

const NOT_FAULTS: readonly ClusterEvent['type'][] = ['start', 'resume', 'heal', 'exit'];

function faultsIn(events: readonly ClusterEvent[]): (ClusterEvent & { readonly endedAt: number })[] {
  return events.flatMap((fault, index) => {
    if (NOT_FAULTS.includes(fault.type)) return [];
    const isEnd = ({ type, target }: ClusterEvent): boolean =>
      fault.traffic === undefined ? target === fault.target : type === 'heal';
    return [{ ...fault, endedAt: events.slice(index + 1).find(isEnd)?.time ?? Number.POSITIVE_INFINITY }];
  });
}

export function impactsOf(events: readonly ClusterEvent[], samples: readonly Sample[]): FaultImpact[] {
  return faultsIn(events).map(({ type, target, time, endedAt, traffic }) => {
    const calls = samples.filter((call) => call.time < endedAt && call.time + call.latencyMs > time);
    const errors = calls.filter(({ error }) => error !== undefined).length;
    return { type, target, time, calls: calls.length, errors, ...(traffic && { bytes: traffic.bytes }) };
  });
}

export function describeImpact({ calls, errors, bytes }: FaultImpact): string {
  return `${bytes === undefined ? '' : `${bytes} bytes, `}${calls} calls, ${errors} errors`;
}

/**
 * Returns a message per network fault on unused links. Faults of one type that are healed together count as one,
 * because a schedule may build a partition link by link.
 */
export function unusedLinkProblems(events: readonly ClusterEvent[]): string[] {
  const faults = faultsIn(events).filter(({ traffic }) => traffic !== undefined);
  const effective = faults.filter(({ traffic }) => !traffic!.isUnused);
  const messages = faults
    .filter(({ type, endedAt }) => !effective.some((other) => other.type === type && other.endedAt === endedAt))
    .map(
      ({ type, target }) =>
        `"${type} ${target}" proves nothing, because no byte was seen on its links; ` +
        "check that the callers connect to the node's `port` or `address`.",
    );
  return [...new Set(messages)];
}
