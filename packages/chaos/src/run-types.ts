/** The options and results of `record` and `experiment`. */
import type { ClusterEvent, ProgressOptions } from './cluster-types.ts';
import type { FaultContext } from './schedule.ts';
import type { Anomaly, RecordedEvent, Workload } from './workloads/types.ts';

/**
 * Options of both {@link record} and {@link experiment}.
 *
 * @category Recording
 */
export interface RunOptions extends ProgressOptions {
  /**
   * Timeout for one call to the system under test, in milliseconds.
   *
   * @defaultValue 2,000
   */
  readonly timeoutMs?: number;
  /**
   * Timeout for each wait for progress, a condition or the first and last successful calls, in milliseconds.
   *
   * @defaultValue 30,000
   */
  readonly waitTimeoutMs?: number;
  /**
   * Minimum number of successful calls of each kind, such as reads and writes. With fewer, the run cannot be `ok`.
   *
   * @defaultValue 20
   */
  readonly minSuccesses?: number;
  /**
   * Whether a run can be `ok` although a node exited by itself.
   *
   * @defaultValue `false`
   */
  readonly allowExits?: boolean;
  /**
   * Path of an HTML report to write. Until the run ends, it has the seed, and the faults and logs so far.
   *
   * @defaultValue a temporary file, which remains only if the run is interrupted
   */
  readonly report?: string | undefined;
}

/**
 * Options of {@link record}.
 *
 * @category Recording
 */
export interface RecordOptions extends RunOptions {
  /** The operations and their checker. The keys that it uses must be empty. */
  readonly workload: Workload;
  /**
   * Fault schedule, such as {@link randomFaults}. When it returns, remaining faults are ended, and each client runs
   * until it has completed each kind of operation.
   *
   * @defaultValue no faults, until 10 × `minSuccesses` operations have succeeded
   */
  readonly faults?: (context: FaultContext) => Promise<unknown>;
  /**
   * Hook that waits for background work, such as replication, after the writers have stopped and before the final reads.
   *
   * @defaultValue none
   */
  readonly settle?: (context: FaultContext) => unknown;
  /**
   * Time for a delayed write to appear, in milliseconds. Final reads that lack acknowledged writes are repeated until
   * none has appeared for this long. The remaining ones are then lost.
   *
   * @defaultValue 5,000
   */
  readonly settleMs?: number;
  /**
   * Number of concurrent clients.
   *
   * @defaultValue 5
   */
  readonly clients?: number;
  /**
   * Mean time that a client waits between operations, in milliseconds.
   *
   * @defaultValue 20
   */
  readonly intervalMs?: number;
  /**
   * Seed for the random choices of the schedule and the clients. It does not determine timing, or the verdict.
   *
   * @defaultValue random
   */
  readonly seed?: number | undefined;
  /**
   * Predicate for errors which prove that the operation had no effect, such as a serialization failure. After any other
   * error or a timeout, the operation may take effect at any later time.
   *
   * @defaultValue no error is definite
   */
  readonly isDefiniteFailure?: (error: Error & { readonly code?: unknown; readonly status?: unknown }) => boolean;
}

/**
 * A fault, and what it touched.
 *
 * @category Recording
 */
export interface FaultImpact extends Pick<ClusterEvent, 'type' | 'target' | 'time'> {
  /** Number of client calls that were in progress during the fault. */
  readonly calls: number;
  /** Number of those calls that threw or timed out. */
  readonly errors: number;
  /** For a network fault, the number of bytes that were sent on its links during it. */
  readonly bytes?: number;
}

/**
 * The result of {@link record}.
 *
 * @category Recording
 */
export interface RecordResult {
  /** `illegal` if there is an anomaly. Otherwise `unknown` if the run proves too little, and `ok` if not. */
  readonly verdict: 'ok' | 'illegal' | 'unknown';
  /** The verdict, its reasons and the seed as text, for the message of an assertion. */
  readonly summary: string;
  /** One example per kind of anomaly. */
  readonly anomalies: readonly Anomaly[];
  /** Number of operations that succeeded, failed definitely, or have an unknown outcome (`info`). */
  readonly counts: { readonly ok: number; readonly fail: number; readonly info: number };
  /** The faults in order, and what each touched. */
  readonly faults: readonly FaultImpact[];
  /** All invocations and completions, in order. */
  readonly history: readonly RecordedEvent[];
  /** The seed that was used. */
  readonly seed: number;
}

/**
 * Options of {@link experiment}.
 *
 * @category Experiments
 */
export interface ExperimentOptions<Id extends string = string> extends RunOptions {
  /** ID of the instance that gets no fault. */
  readonly control: Id;
  /** ID of the instance that gets the fault. */
  readonly experiment: Id;
  /**
   * Sends one request to an instance. It fails if it throws, times out, or returns a `Response` that is not `ok`. After a
   * failed assertion or a programming error, the verdict cannot be `ok`, whatever the budget.
   */
  readonly request: (id: Id, context: { readonly signal: AbortSignal }) => unknown;
  /** Injects a fault through the cluster, and returns. The fault lasts until the experiment ends. */
  readonly fault: (id: Id) => unknown;
  /**
   * Duration of the fault, in milliseconds.
   *
   * @defaultValue 10,000
   */
  readonly durationMs?: number;
  /**
   * Rate of requests to each instance. It does not depend on how fast they respond.
   *
   * @defaultValue 20
   */
  readonly requestsPerSecond?: number;
  /**
   * Maximum number of requests that may fail or be slow on the experiment instance only. If the control has failures
   * too, an allowance for chance is added.
   *
   * @defaultValue 10
   */
  readonly budget?: number;
  /**
   * Maximum time that a request may take longer than the control's before it counts as slow, in milliseconds.
   *
   * @defaultValue 500
   */
  readonly maxSlowdownMs?: number;
}

/**
 * The measurements of one instance in an experiment.
 *
 * @category Experiments
 */
export interface InstanceStats {
  /** Number of completed requests. */
  readonly requests: number;
  /** Number of requests that failed or timed out. */
  readonly errors: number;
  /** Median latency of all requests, in milliseconds. */
  readonly p50Ms: number;
  /** 99th percentile of the latency of all requests, in milliseconds. */
  readonly p99Ms: number;
}

/**
 * The result of {@link experiment}.
 *
 * @category Experiments
 */
export interface ExperimentResult {
  /**
   * `aborted` if the budget was exceeded. Otherwise `unknown` if the run proves too little, or if a request had a failed
   * assertion or a programming error, and `ok` if not.
   */
  readonly verdict: 'ok' | 'aborted' | 'unknown';
  /** The verdict and the comparison as text, for the message of an assertion. */
  readonly summary: string;
  /** The faults in order, and what each touched. */
  readonly faults: readonly FaultImpact[];
  /** Measurements of the instance without the fault. */
  readonly control: InstanceStats;
  /** Measurements of the instance with the fault. */
  readonly experiment: InstanceStats;
}
