/**
 * Determines which node's timer fires first. The user may fire any timer at any time, so the `World` has no running
 * clock. This module advances time from one timeout to the next, treating messages and disk writes as instantaneous.
 *
 *     n1 ██████░░░ 326 ms      n1 times out first, and the others have 326 ms less to wait:
 *     n2 ████████░ 424 ms      n2 98 ms, n3 204 ms. A message from the leader resets a node's timer.
 */
import type { ProtocolTypes } from '@dsys/core';
import type { World } from '@dsys/sim';

export interface Timer {
  /** The core's deadline on its node's clock. A different value means a new timer. */
  readonly deadline: number;
  /** The timer's total and remaining time, in milliseconds. */
  readonly lengthMs: number;
  readonly leftMs: number;
}

export type Timers = ReadonlyMap<string, Timer>;

/** A core also sets deadlines for a hung disk. Those timers are ignored. */
const LONGEST_MS = 10_000;

/** The timers in this `World`. `before`: the timers before the event. `fired`: the node that timed out. */
export function timersIn<V extends ProtocolTypes>(
  { nodes, now }: World<V, unknown>,
  before: Timers = new Map(),
  fired: string | null = null,
): Timers {
  const passed = fired === null ? 0 : (before.get(fired)?.leftMs ?? 0);
  const timers = new Map<string, Timer>();
  for (const [id, node] of nodes) {
    const deadline = node.isUp ? node.deadline() : null;
    if (deadline === null) continue;
    const old = before.get(id);
    const lengthMs = deadline - node.nowMs(now);
    if (old !== undefined && old.deadline === deadline && id !== fired)
      timers.set(id, { ...old, leftMs: Math.max(0, old.leftMs - passed) });
    else if (lengthMs <= LONGEST_MS) timers.set(id, { deadline, lengthMs, leftMs: lengthMs });
  }
  return timers;
}

/** The node, among these, whose timer fires first, or null if no timer is running. */
export function firstToFire(timers: Timers, ids: readonly string[]): string | null {
  const running = ids.flatMap((id) => (timers.has(id) ? [{ id, leftMs: timers.get(id)!.leftMs }] : []));
  return running.sort((a, b) => a.leftMs - b.leftMs)[0]?.id ?? null;
}
