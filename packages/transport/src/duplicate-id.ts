/**
 * Two processes may say that they are the same node: a virtual machine was copied with its disk, a service was started
 * twice, a page is open in two tabs. If the newest hello always won, the processes would disconnect each other dozens
 * of times a second, while every node saw its peer as up. So the order in which the processes were first heard decides:
 *
 *     first process    hello ── up ──┐ put out    hello ── refused    hello ── refused    …
 *     second process        hello ───┴─ up ────────────────────────────────────────────── …
 *
 * The earlier process gets in again once no connection of the later one stands.
 */

import type { Machine } from './piped/machine.js';
import type { TransportStats } from './stats.js';
import type { NodeId } from './transport.js';

/** More processes than this under one id are not told apart. */
const MAX_SESSIONS = 16;

/** The sessions of one peer, in the order in which they were first let in. A session is a transport that was opened. */
export class Sessions {
  private readonly order: number[] = [];

  letIn(session: number): void {
    if (this.order.includes(session)) return;
    this.order.push(session);
    if (this.order.length > MAX_SESSIONS) this.order.shift();
  }

  /** Whether `session` was let in before `other` was. A session that was never let in is the newest. */
  isBefore(session: number, other: number): boolean {
    const place = this.order.indexOf(session);
    return place >= 0 && place < this.order.indexOf(other);
  }

  /** Forgets all sessions, since the peer has started again. */
  clear(): void {
    this.order.length = 0;
  }
}

/** A process that was killed may leave a hello for each lane on the way. A third refusal shows that the process lives. */
const CERTAIN_REFUSALS = 3;
/** A refused process tries again within a second. After this long a silence it is gone. */
const QUIET_MS = 30_000;

/** Tells which ids are claimed twice, from the refusals of the earlier process. */
export class Claimants {
  private readonly machine: Machine;
  private readonly stats: TransportStats;
  private readonly refusals = new Map<NodeId, { count: number; cancel: () => void }>();

  constructor(machine: Machine, stats: TransportStats) {
    this.machine = machine;
    this.stats = stats;
  }

  /** A process that says it is `peer` was refused at the second address, since the one at the first stays. */
  refused(peer: NodeId, addresses: readonly [string, string], detail: string): void {
    const before = this.refusals.get(peer);
    before?.cancel();
    const count = (before?.count ?? 0) + 1;
    this.refusals.set(peer, { count, cancel: this.machine.after(QUIET_MS, () => this.forget(peer)) });
    if (count >= CERTAIN_REFUSALS) this.stats.warning({ kind: 'claimed-twice', peer, addresses, detail });
  }

  forget(peer: NodeId): void {
    this.refusals.get(peer)?.cancel();
    this.refusals.delete(peer);
    this.stats.clearWarning('claimed-twice', peer);
  }

  close(): void {
    for (const peer of [...this.refusals.keys()]) this.forget(peer);
  }
}
