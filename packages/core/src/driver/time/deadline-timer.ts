/**
 * Schedules the core's timeouts. A late timer means that the process was paused, so heartbeats that would have moved
 * the deadline may be waiting in the sockets. Stepping `timeout` first would start a needless election. If a timer is
 * late by more than half of its duration, the timeout therefore waits for one poll phase of the event loop, in which
 * the sockets are read.
 *
 *     set ├────────── duration ──────────┤ deadline
 *                                        ├── up to half the duration late: timeout immediately
 *                                        ├────────────────────── later: queued frames first, then timeout if still due
 */
import type { Clock } from './clock.ts';

/** A timer that is this late reveals a pause. The frames that waited meanwhile are read within the same time. */
const PAUSE_MS = 50;

/** The timer for the core's deadline. */
export class Wake {
  private readonly clock: Clock;
  private readonly onWake: () => void;
  private deadline: number | null = null;
  /** When this deadline was first seen. */
  private since = 0;
  /** Whether the timeout for this deadline has already been deferred until after a poll phase. */
  private hasWaited = false;
  private armedFor = Number.POSITIVE_INFINITY;
  /** When a timer last fired after a pause. */
  private resumedAt = Number.NEGATIVE_INFINITY;
  private disarm: (() => void) | null = null;

  /** `onWake` schedules a turn. */
  constructor(clock: Clock, onWake: () => void) {
    this.clock = clock;
    this.onWake = onWake;
  }

  /**
   * Returns the driver's next action: wait for the deadline, deliver `timeout` to the core, or run another turn first.
   */
  verdict(deadline: number | null, now: number): 'wait' | 'timeout' | 'turn' {
    this.trackDeadline(deadline, now);
    if (deadline === null || now < deadline) return 'wait';
    const isLate = (now - deadline) * 2 > deadline - this.since;
    if (!isLate || this.hasWaited) return 'timeout';
    this.hasWaited = true;
    return 'turn';
  }

  /**
   * Ensures a turn at the deadline. An earlier timer is kept rather than reset, because the deadline moves on every
   * heartbeat.
   */
  arm(deadline: number | null, now: number): void {
    this.trackDeadline(deadline, now);
    if (deadline === null || this.armedFor <= deadline) return;
    this.disarm?.();
    this.armedFor = deadline;
    this.disarm = this.clock.wakeAfter(Math.max(0, Math.ceil(deadline - this.clock.now())), () => this.fired());
  }

  /** Whether the process has just resumed. A pause that ends before the timer is due goes unnoticed. */
  wasPaused(): boolean {
    const now = this.clock.now();
    return now - this.armedFor >= PAUSE_MS || now - this.resumedAt < PAUSE_MS;
  }

  /** Cancels the timer. */
  stop(): void {
    this.disarm?.();
    this.disarm = null;
    this.armedFor = Number.POSITIVE_INFINITY;
    this.deadline = null;
  }

  private fired(): void {
    const now = Math.floor(this.clock.now());
    if (now - this.armedFor >= PAUSE_MS) this.resumedAt = now;

    this.disarm = null;
    this.armedFor = Number.POSITIVE_INFINITY;
    const { deadline } = this;
    if (deadline === null) return;
    // The deadline has moved on, or the timer was a little early.
    if (now < deadline) return this.arm(deadline, now);
    // The turn runs after the poll phase, so queued frames are stepped before the deadline is checked.
    this.hasWaited = true;
    this.onWake();
  }

  private trackDeadline(deadline: number | null, now: number): void {
    if (deadline === this.deadline) return;
    this.deadline = deadline;
    this.since = now;
    // An overdue deadline does not wait for another turn. Otherwise a deadline that changes in every turn would never
    // fire.
    if (deadline === null || deadline > now) this.hasWaited = false;
  }
}
