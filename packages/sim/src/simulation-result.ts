import type { Violation } from '@dsys/core';
import type { HistoryEvent } from './checking/history.ts';
import type { Profile } from './faults/profile.ts';
import type { LivenessPlan } from './liveness/types.ts';
import type { RunOptions } from './runs/run.ts';
import type { SimulateOptions } from './simulate-options.ts';
import type { SimAction } from './world/action.ts';

/** The result of one seed. */
export interface SimulationResult {
  readonly seed: number;
  /** The fault profile of the run. */
  readonly profile: Profile;
  /** The first invariant violation, or null. */
  readonly violation: Violation | null;
  /**
   * Why the run ended: a violation, the end of the recovery phase (`peace`), or `maxEvents` (`events`). After `events`,
   * liveness was not checked.
   */
  readonly end: 'violation' | 'peace' | 'events';
  /** Hash of the run's events. It is the same for every run of a seed, in every JavaScript engine. */
  readonly traceHash: string;
  /**
   * Hash of the final state. A replay of a recorded run ends with the same hash. Without `record`, it excludes frames
   * in flight.
   */
  readonly finalDigest: string;
  /** Number of events processed. */
  readonly events: number;
  /** Number of frames delivered. */
  readonly deliveries: number;
  /** Virtual time at the end of the run, in microseconds. */
  readonly virtualUs: number;
  /** Number of operations that completed with `ok`. */
  readonly acknowledged: number;
  /** Number of operations that completed with `ok` in the recovery phase. */
  readonly acknowledgedAfterRecovery: number;
  /** Number of operations that clients invoked. */
  readonly asked: number;
  /** How often each kind of fault happened. */
  readonly faults: Readonly<Record<string, number>>;
  /** Hit count of each coverage assertion. */
  readonly sometimes: Readonly<Record<string, number>>;
  /** `true` if the system has no invariant, so that nothing but a `judge` examines its answers. */
  readonly hasNoInvariant?: boolean;
  /** `true` if an invariant's `only` lists `heard` or `answered`, so that it may require an operation to fail. */
  readonly hasOutcomeInvariant?: boolean;
  /** The client history. Empty if `recordHistory` is false. */
  readonly history: readonly HistoryEvent[];
  /** All actions with their times. Empty unless `record` is set. */
  readonly actions: readonly TimedAction[];
  /** The settings that a replay of `actions` needs. */
  readonly options: RunOptions;
  /** The digest with which a replay of `actions` is compared, as in {@link Run}. Present if `record` is set. */
  readonly effectsDigest?: string;
  /** Present if the run was in the liveness mode. */
  readonly liveness?: LivenessResult;
}

/** The part of a result that only the liveness mode has. */
export interface LivenessResult {
  /** The core, the lasting faults and the flush times of the run. */
  readonly plan: LivenessPlan;
  /** The longest time for which a kind of operation did not succeed, in microseconds. */
  readonly longestGapUs: number;
  /** The options that repeat the run. */
  readonly options: SimulateOptions;
}

/** An action and its virtual time in microseconds. */
export interface TimedAction {
  readonly at: number;
  readonly action: SimAction;
}
