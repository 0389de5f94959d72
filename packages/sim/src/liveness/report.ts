/** Describes a stall for people. */
import { unreachable } from '@dsys/codec';
import type { LastingFault, LivenessPlan } from './types.ts';

/** A gap that has reached its limit. */
export interface Stall {
  /** The kind of operation that has stopped, or null if all have. */
  readonly kind: string | null;
  readonly gapUs: number;
  /** The virtual time at which the gap reached its limit. */
  readonly atUs: number;
}

const duration = (us: number): string =>
  us < 1_000_000 ? `${Math.round(us / 1_000)} ms` : `${Math.round(us / 100_000) / 10} s`;

const summaryOf = ({ kind, gapUs, atUs }: Stall): string =>
  `No ${kind === null ? 'operation' : JSON.stringify(kind)} succeeded for ${duration(gapUs)}, until ${duration(atUs)}.`;

function flushTimesOf({ flushUs }: LivenessPlan): string {
  const flushes = Object.entries(flushUs).map(([id, us]) => `${id} ${duration(us)}`);
  return `Flush times: ${flushes.join(', ') || 'all fast'}`;
}

/** Returns the `detail` of the violation for a run whose lasting faults never began. */
export function noStartReport(stall: Stall, plan: LivenessPlan, replay: string): string {
  const cause = 'No member finished its start, although all nodes were running and connected.';
  return [summaryOf(stall), cause, flushTimesOf(plan), `Replay: ${replay}`].join('\n  ');
}

/** Returns the `detail` of the violation. `phaseStartUs` is the time at which the lasting phase began. */
export function stallReport(stall: Stall, plan: LivenessPlan, phaseStartUs: number, replay: string): string {
  const outside = plan.outside.flatMap((id) => {
    const faults = plan.faults.filter(({ node }) => node === id);
    if (faults.length === 0) return [`${id} is healthy`];
    return faults.map((fault) => `${id} ${describeFault(fault)} (from ${duration(phaseStartUs + fault.afterUs)})`);
  });
  const idle = plan.idleUs?.map((us) => duration(phaseStartUs + us));

  return [
    summaryOf(stall),
    `Core: ${plan.core.join(', ')}`,
    `Outside: ${outside.join('; ') || 'none'}`,
    flushTimesOf(plan),
    ...(idle === undefined ? [] : [`Idle clients: from ${idle[0]} to ${idle[1]}`]),
    `Replay: ${replay}`,
  ].join('\n  ');
}

function describeFault(fault: LastingFault): string {
  switch (fault.kind) {
    case 'dead':
      return 'is dead';
    case 'crash-loop':
      return `crashes ${duration(fault.upUs)} after each start, and restarts ${duration(fault.downUs)} later`;
    case 'pauses':
      return `pauses for ${duration(fault.downUs)} after every ${duration(fault.upUs)}`;
    case 'far-behind':
      return `is cut off for ${duration(fault.downUs)}, and then receives frames ${duration(fault.lagUs)} late`;
    case 'hung-disk':
      return 'has a hung disk';
    case 'full-disk':
      return 'has a full disk';
    case 'slow-disk':
      return `takes ${duration(fault.flushUs)} per flush`;
    case 'send-only':
      return 'can only send';
    case 'receive-only':
      return 'can only receive';
    case 'partial-links':
      return `is cut off from ${fault.peers.join(', ')}`;
    case 'flapping':
      return `is cut off from ${fault.peers.join(', ')} for ${duration(fault.downUs)} after every ${duration(fault.upUs)}`;
    case 'clock-drift':
      return `has a clock that is ${Math.abs(fault.ppm) / 10_000}% ${fault.ppm > 0 ? 'fast' : 'slow'}`;
    default:
      return unreachable(fault);
  }
}
