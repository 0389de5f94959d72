/** One lifetime of the program on a machine. The simulator restarts a process that exits, as a supervisor would. */
import { between } from '@dsys/core';
import type { ServiceClock, ServiceEnv } from '@dsys/sim';
import type { Deployment } from './types.ts';

/** Whether an error, or one of its causes, has one of these codes. */
export const hasCode = (error: unknown, ...codes: unknown[]): boolean =>
  error instanceof Error && (codes.includes((error as { code?: unknown }).code) || hasCode(error.cause, ...codes));

export const isDiskError = (error: unknown): boolean =>
  hasCode(error, 'log-full', 'log-failed', 'snapshot-full', 'snapshot-failed');

/** Returns a clock whose wall time is later by `offsetMs`. */
export const withWallOffset = (clock: ServiceClock, offsetMs: number): ServiceClock => ({
  now: () => clock.now(),
  wallNow: () => clock.wallNow() + offsetMs,
  sleep: (ms, options) => clock.sleep(ms, options),
  setTimer: (ms, run) => clock.setTimer(ms, run),
  clearTimer: (timer) => clock.clearTimer(timer),
  timeout: (ms) => clock.timeout(ms),
  wakeAfter: (ms, run) => clock.wakeAfter(ms, run),
  nextTurn: (run) => clock.nextTurn(run),
});

export class Process<Handle = unknown> {
  readonly env: ServiceEnv;
  /** Null if the operator has stopped the service on this machine. */
  readonly deployment: Deployment | null;
  /** The member or client, from when it is ready until it starts to close. */
  handle: Handle | null = null;
  private isRepeating = true;
  private readonly isExpected: (error: unknown) => boolean;

  constructor(env: ServiceEnv, deployment: Deployment | null, isExpected: (error: unknown) => boolean) {
    this.env = env;
    this.deployment = deployment;
    this.isExpected = isExpected;
  }

  /** Resolves after a random time of up to `maxMs`. */
  sleepUpTo(maxMs: number): Promise<void> {
    return this.env.clock.sleep(between(this.env.random, 1, maxMs));
  }

  /** Runs a task again and again. It ignores the errors of an outage, and any other error fails the run. */
  repeat(task: () => Promise<unknown>, maxPauseMs = 1_000): void {
    const loop = async (): Promise<void> => {
      while (this.handle !== null && this.isRepeating) {
        await task().catch((error: unknown) => {
          if (!this.isExpected(error)) throw error;
        });
        await this.sleepUpTo(maxPauseMs);
      }
    };
    void loop();
  }

  /** Lets the tasks of `repeat` finish, and starts no more. */
  stopRepeating(): void {
    this.isRepeating = false;
  }
}
