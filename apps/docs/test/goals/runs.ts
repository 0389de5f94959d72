/** The runs with which `goals.test.ts` tests each goal of each demo. */
import type { Demo } from '../../demos/kit/run.ts';

/** Options, which are merged into the demo's defaults, and actions. */
export interface GoalRun {
  readonly options?: object;
  readonly actions: readonly unknown[];
}

export interface GoalRuns {
  /** A run that reaches the goal, or `impossible` if that is the goal's lesson. Default: the goal's solution. */
  readonly hit?: (() => GoalRun) | 'impossible';
  /** Runs that come close and must not reach the goal, each named by how it falls short. */
  readonly misses: Readonly<Record<string, () => GoalRun>>;
}

export interface DemoRuns {
  // biome-ignore lint/suspicious/noExplicitAny: each demo has its own types.
  readonly demo: Demo<any, any, any>;
  readonly goals: Readonly<Record<string, GoalRuns>>;
  /** Whether the runs take too long for the short tier. */
  readonly isSlow?: boolean;
}
