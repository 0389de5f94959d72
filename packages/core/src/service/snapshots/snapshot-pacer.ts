/**
 * Slows the application's writes while they outrun the leader's snapshot. The log stays in memory until the snapshot is
 * complete, so it could otherwise grow to many times the size of the state.
 *
 * This is a token bucket. A snapshot starts with a credit of `snapshotAfterBytes`, each byte that it writes adds one, and
 * each entry spends its size. Without credit, entries wait in order.
 *
 * No entry waits for longer than `MAX_WAIT_MS`, and the debt is then canceled. If the snapshot wrote nothing in that time,
 * no entry waits until it does. An urgent entry never waits, and takes the earlier ones with it. Pacing ends with the
 * snapshot.
 */
import type { LogView } from '../../driver/storage/log-view.ts';
import type { Clock } from '../../driver/time/clock.ts';
import { ENTRY_HEAP_BYTES } from '../../snapshots/log-limits.ts';
import type { ServiceNode } from '../protocol.ts';

/** It is well below the time after which a follower forwards an entry again. */
const MAX_WAIT_MS = 250;
const POLL_MS = 5;
/** A smaller log is not worth a delay. */
const MIN_CREDIT_BYTES = 2 ** 20;

/** Returns by how much the log may grow during a snapshot, before calls are delayed for it. */
export const logCreditBytes = (view: Pick<LogView, 'settings'> | undefined): number =>
  Math.max(view?.settings.snapshotAfterBytes ?? Number.POSITIVE_INFINITY, MIN_CREDIT_BYTES);

interface Waiting {
  readonly bytes: number;
  readonly propose: () => void;
  readonly sinceMs: number;
  /** The snapshot's progress at that time. */
  readonly writtenBytes: number;
}

export class SnapshotPacer {
  private readonly node: Pick<ServiceNode, 'logView' | 'status'>;
  private readonly clock: Clock;
  private readonly waiting: Waiting[] = [];
  /** The snapshot that the next three fields describe. */
  private name: string | null = null;
  private writtenBytes = 0;
  private creditBytes = 0;
  private isStalled = false;
  private cancelPoll: (() => void) | null = null;

  constructor(node: Pick<ServiceNode, 'logView' | 'status'>, clock: Clock) {
    this.node = node;
    this.clock = clock;
  }

  /** Returns whether an entry of this size may be proposed now. If not, call `wait`, or `release` if it is urgent. */
  admit(bytes: number): boolean {
    return this.waiting.length === 0 && this.spend(bytes);
  }

  wait(bytes: number, propose: () => void): void {
    this.waiting.push({ bytes, propose, sinceMs: this.clock.now(), writtenBytes: this.writtenBytes });
    this.cancelPoll ??= this.clock.wakeAfter(POLL_MS, () => this.poll());
  }

  /** Proposes all waiting entries. */
  release(): void {
    this.cancelPoll?.();
    this.cancelPoll = null;
    for (const { propose } of this.waiting.splice(0)) propose();
  }

  private poll(): void {
    const { waiting } = this;
    this.cancelPoll = null;
    while (waiting.length > 0 && this.spend(waiting[0]!.bytes)) waiting.shift()!.propose();

    const [oldest] = waiting;
    if (oldest === undefined) return;

    if (this.clock.now() - oldest.sinceMs < MAX_WAIT_MS) {
      this.cancelPoll = this.clock.wakeAfter(POLL_MS, () => this.poll());
    } else {
      this.isStalled = this.writtenBytes === oldest.writtenBytes;
      this.creditBytes = 0;
      this.release();
    }
  }

  private spend(bytes: number): boolean {
    const view = this.node.logView?.();
    if (!view?.taking) return true;

    if (view.taking.name !== this.name) {
      this.name = view.taking.name;
      this.writtenBytes = 0;
      this.creditBytes = logCreditBytes(view);
      this.isStalled = false;
    }

    if (this.creditBytes <= 0) this.collectProgress();
    if (this.creditBytes <= 0) return this.isStalled;
    this.creditBytes -= bytes + ENTRY_HEAP_BYTES;
    return true;
  }

  private collectProgress(): void {
    const { snapshotWrittenBytes = 0 } = this.node.status();
    if (snapshotWrittenBytes <= this.writtenBytes) return;
    this.creditBytes += snapshotWrittenBytes - this.writtenBytes;
    this.writtenBytes = snapshotWrittenBytes;
    this.isStalled = false;
  }
}
