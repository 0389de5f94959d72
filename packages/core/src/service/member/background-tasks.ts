/**
 * Runs a member's background tasks on one timer, and lets them sleep while they have no work.
 *
 * Almost all work follows from the log or from a change of leader. The member therefore wakes *all* tasks after each applied
 * entry, installed snapshot, role change and configuration change. A task declares only the work that needs no such event:
 * retries with `isPending`, and deadlines with `dueAtMs`.
 *
 * Guarantee: a tick of every task starts after each `wake`, even if that task is in the middle of a tick. Ticks start at
 * multiples of their interval, so they share the process's wake-ups, and their rate does not grow with the load.
 */
import type { Clock } from '../../driver/time/clock.ts';
import { onAbort } from '../deadline.ts';

/** Work that a member does in the background. */
export interface Task {
  /** Makes one attempt at the work, if there is any. The ticks of one task never overlap. */
  tick(): Promise<void> | void;
  /** Whether the task must keep ticking without an event. One that measures time always returns true. */
  isPending?(): boolean;
  /** Returns the time at which the task has work without an event, or infinity. It is read after each tick. */
  dueAtMs?(): number;
}

interface Scheduled {
  readonly task: Task;
  readonly intervalMs: number;
  /** The time of the next tick. It is `NEVER` during a tick. */
  atMs: number;
  isRunning: boolean;
  needsTick: boolean;
}

const NEVER = Number.POSITIVE_INFINITY;
/** Clocks limit the delay of a timer. */
const MAX_SLEEP_MS = 3_600_000;

export class BackgroundTasks {
  private readonly clock: Clock;
  private readonly signal: AbortSignal;
  private readonly onError: (error: Error) => void;
  private readonly all: Scheduled[] = [];
  private timer: { readonly atMs: number; readonly cancel: () => void } | null = null;
  /** The time for which the latest timer was set. A system timer can fire slightly before it. */
  private firedAtMs = Number.NEGATIVE_INFINITY;
  /** Whether no tick has started since the last `wake`. */
  private areAllAwake = false;

  /** The tasks run until the signal aborts. A task that fails does not run again. */
  constructor(clock: Clock, signal: AbortSignal, onError: (error: Error) => void) {
    this.clock = clock;
    this.signal = signal;
    this.onError = onError;
    onAbort(signal, () => this.timer?.cancel());
  }

  /** Adds a task that ticks at most once per interval. Its first tick needs no event. */
  add(intervalMs: number, task: Task): void {
    const scheduled = { task, intervalMs, atMs: NEVER, isRunning: false, needsTick: true };
    this.all.push(scheduled);
    this.schedule(scheduled);
  }

  /** Schedules a tick of every task. It is cheap enough to call for each log entry. */
  wake(): void {
    if (this.areAllAwake) return;
    this.areAllAwake = true;
    for (const scheduled of this.all) {
      scheduled.needsTick = true;
      if (!scheduled.isRunning) this.schedule(scheduled);
    }
  }

  private now(): number {
    return Math.max(this.clock.now(), this.firedAtMs);
  }

  private schedule(scheduled: Scheduled): void {
    const { task, intervalMs, needsTick } = scheduled;
    const now = this.now();
    const dueAtMs = needsTick || task.isPending?.() ? now : (task.dueAtMs?.() ?? NEVER);

    const multiple = Math.max(Math.floor(now / intervalMs) + 1, Math.ceil(dueAtMs / intervalMs));
    scheduled.atMs = Math.min(scheduled.atMs, multiple * intervalMs);
    this.armTimer(scheduled.atMs);
  }

  private armTimer(dueAtMs: number): void {
    if (dueAtMs >= (this.timer?.atMs ?? NEVER) || this.signal.aborted) return;
    const now = this.clock.now();
    const atMs = Math.min(dueAtMs, now + MAX_SLEEP_MS);
    this.timer?.cancel();
    this.timer = { atMs, cancel: this.clock.wakeAfter(Math.max(0, Math.ceil(atMs - now)), () => this.onTimer(atMs)) };
  }

  private onTimer(atMs: number): void {
    if (this.signal.aborted) return;
    this.firedAtMs = atMs;

    const now = this.now();
    for (const scheduled of this.all) {
      if (scheduled.atMs <= now) void this.run(scheduled);
    }

    // The expired timer has kept the ticks from setting one each.
    this.timer = null;
    this.armTimer(this.all.reduce((earliest, each) => Math.min(earliest, each.atMs), NEVER));
  }

  private async run(scheduled: Scheduled): Promise<void> {
    this.areAllAwake = false;
    scheduled.atMs = NEVER;
    scheduled.isRunning = true;
    try {
      // A pending condition can end during the tick, too late for the tick to notice. So one more tick follows.
      scheduled.needsTick = scheduled.task.isPending?.() ?? false;
      const ticking = scheduled.task.tick();
      if (ticking !== undefined) await ticking;
      scheduled.isRunning = false;
      this.schedule(scheduled);
    } catch (error) {
      this.onError(error as Error);
    }
  }
}
