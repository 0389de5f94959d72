/**
 * Detects and resolves duplicate node IDs. Two processes can have the same ID if a virtual machine was cloned, a
 * service was started twice, or a page is open in two tabs. If the latest handshake always won, they would disconnect
 * each other dozens of times per second while every node reported its peer as up. Instead, the process that was first
 * seen later wins:
 *
 *     first process    hello ── up ──┐ evicted    hello ── rejected   hello ── rejected   …
 *     second process        hello ───┴─ up ────────────────────────────────────────────── …
 *
 * The older process is admitted again once the newer one has no connection.
 */

import type { Machine } from './piped/machine.ts';
import type { TransportStats } from './stats.ts';
import type { NodeId } from './transport.ts';

/** Maximum number of sessions remembered per node ID. */
const MAX_SESSIONS = 16;

/** The sessions of one peer, in order of first admission. A session identifies one opened transport. */
export class Sessions {
  private readonly order: number[] = [];

  add(session: number): void {
    if (this.order.includes(session)) return;
    this.order.push(session);
    if (this.order.length > MAX_SESSIONS) this.order.shift();
  }

  /** Whether `session` was admitted before `other`. An unknown session counts as the newest. */
  isBefore(session: number, other: number): boolean {
    const place = this.order.indexOf(session);
    return place >= 0 && place < this.order.indexOf(other);
  }

  /** Clears all sessions. Called when the peer has restarted. */
  clear(): void {
    this.order.length = 0;
  }
}

/** A killed process can leave one hello per lane in flight. A third rejection proves that the process is alive. */
const CERTAIN_REFUSALS = 3;
/** A rejected process retries within a second, so after this much silence it has stopped. */
const QUIET_MS = 30_000;

/** Raises the duplicate-ID warning when an older process is rejected repeatedly. */
export class DuplicateIdDetector {
  private readonly machine: Machine;
  private readonly stats: TransportStats;
  private readonly refusals = new Map<NodeId, { count: number; cancel: () => void }>();

  constructor(machine: Machine, stats: TransportStats) {
    this.machine = machine;
    this.stats = stats;
  }

  /** Records a rejection. `addresses` are those of the connected process and the rejected one, in that order. */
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
