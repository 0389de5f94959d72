/**
 * `this.now` is the highest time that a leader has stamped on an entry, so one wrong clock can leave it in the future. It
 * then stands still until real time catches up. Members warn about that, but never correct it by themselves: commands
 * may rely on `this.now` never decreasing, and only an operator knows which clock is right.
 */

import type { HealthIssue } from '../../../driver/telemetry/health.ts';
import { NotApplied } from '../../../replicated/errors.ts';
import type { Deadline } from '../../deadline.ts';
import type { ServiceClock } from '../../types.ts';
import type { Replica } from '../replica.ts';

export type ClockContext = Pick<Replica, 'barrier' | 'clock' | 'machine' | 'runner' | 'system'>;

/** Differences up to this size count as ordinary clock skew. */
const MAX_AHEAD_MS = 60_000;

export const clockOf = ({ machine }: ClockContext): ServiceClock => ({
  now: machine.now,
  clockEpoch: machine.registry.clockEpoch,
});

/** A custom state machine has no `this.now`, and so gets no warning. */
export function clockWarnings({ runner, machine, clock }: ClockContext): HealthIssue[] {
  const aheadMs = machine.now - (clock.wallNow?.() ?? Date.now());
  if (runner === null || aheadMs <= MAX_AHEAD_MS) return [];
  const detail = `this.now is ${new Date(machine.now).toISOString()}, which is ${durationOf(aheadMs)} ahead of this member's clock. Correct the clocks of all members. If this.now is still ahead, call resetClock(), or run dsys raft reset-clock (dsys paxos reset-clock for Multi-Paxos).`;
  return [{ code: 'clock-ahead', detail }];
}

/** Sets `this.now` to the leader's wall clock, and starts a new clock epoch. */
export async function resetClock(context: ClockContext, deadline: Deadline): Promise<ServiceClock> {
  if (context.runner === null) throw new NotApplied('rejected', 'resetClock requires the commands option.');
  await context.barrier(deadline);
  await context.system({ type: 'resetClock' }, deadline);
  return clockOf(context);
}

function durationOf(ms: number): string {
  const minutes = ms / 60_000;
  if (minutes < 2) return `${Math.round(ms / 1_000)} seconds`;
  if (minutes < 120) return `${Math.round(minutes)} minutes`;
  return minutes < 2 * 1_440 ? `${Math.round(minutes / 60)} hours` : `${Math.round(minutes / 1_440)} days`;
}
