/** The one interface of a member's parts. `running-member.ts` has their list. */
import type { HealthIssue } from '../../driver/telemetry/health.ts';
import type { BackgroundTasks, Task } from './background-tasks.ts';

/** A part implements only the methods that it needs. With a `tick`, it is a background task, whose errors stop the member. */
export interface Part extends Partial<Task> {
  /** Minimum time between two ticks. The default is 100 ms. */
  readonly intervalMs?: number;
  /** Called once, before the first tick. Later parts wait for it, and an error fails the member's start. */
  start?(): Promise<void> | undefined | void;
  /** Returns its warnings for `health()`. It can be called before `start`. */
  warnings?(): readonly HealthIssue[];
  /** Like `warnings`, for the problems that keep the member from being ready. */
  reasons?(): readonly HealthIssue[];
}

const DEFAULT_INTERVAL_MS = 100;

/** Returns a function that starts parts in order, and skips those that it has already started. */
export function partStarter(tasks: Pick<BackgroundTasks, 'add'>): (parts: readonly Part[]) => Promise<void> {
  const started = new Set<Part>();
  return async (parts) => {
    for (const part of parts) {
      if (started.has(part)) continue;
      started.add(part);

      const starting = part.start?.();
      if (starting !== undefined) await starting;
      if (part.tick !== undefined) tasks.add(part.intervalMs ?? DEFAULT_INTERVAL_MS, part as Task);
    }
  };
}
