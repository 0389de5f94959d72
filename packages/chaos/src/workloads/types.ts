/** The contract between a workload and the recorder. */
import type { HistoryEvent } from '@dsys/check';
import type { FaultContext } from '../schedule.ts';

/**
 * The last argument of every call to the system under test.
 *
 * @category Workloads
 */
export interface CallContext {
  /** Zero-based number of the client. Use it to choose a node or a connection. */
  readonly client: number;
  /** Signal that aborts when the call times out. The client then continues, even if the call is still running. */
  readonly signal: AbortSignal;
}

/**
 * An event of a recorded history, in the format that `@dsys/check` and `dsys check` read.
 *
 * @category Workloads
 */
export interface RecordedEvent extends HistoryEvent {
  /** The value of `performance.now()`. */
  readonly time: number;
  /** Message of the error that ended the call. */
  readonly error?: string;
}

/**
 * A client, as a workload sees it.
 *
 * @category Workloads
 */
export interface WorkloadClient {
  /** Draws a seeded integer from 0 to `limit` − 1. */
  below(limit: number): number;
  /** Waits for a number of milliseconds. */
  sleep(ms: number): Promise<void>;
  /**
   * Waits while a lock is held, which lasts across a fault that begins meanwhile, for at most `maxMs`.
   *
   * @internal
   */
  hold?(maxMs: number): Promise<void>;
  /** Records an operation, makes the call with a timeout, and records its outcome. Returns whether it is `ok`. */
  perform(
    operation: Pick<HistoryEvent, 'f' | 'key' | 'value'>,
    call: (context: CallContext) => Promise<{ readonly type: 'ok' | 'fail'; readonly value?: unknown }>,
  ): Promise<boolean>;
}

/**
 * A violated guarantee, with one example.
 *
 * @category Workloads
 */
export interface Anomaly {
  /** A stable name, such as `lost-write`, `not-linearizable`, `two-holders` or `G2-item`. */
  readonly name: string;
  /** A short description. */
  readonly title: string;
  /** The evidence, one line per entry. */
  readonly explanation: readonly string[];
  /** The indexes in the history at which the operations involved were invoked. */
  readonly invocations: readonly number[];
}

/**
 * The result of checking a history.
 *
 * @category Workloads
 */
export interface Findings {
  /** One example per kind of anomaly. */
  readonly anomalies: readonly Anomaly[];
  /** Number of successful operations of each kind that a pass depends on, such as `{ reads: 90, writes: 0 }`. */
  readonly successes: Readonly<Record<string, number>>;
  /** Number of acknowledged writes that the final reads lack. If there are any, {@link RecordOptions.settleMs} applies. */
  readonly missingWrites?: number;
  /** Whether the checker reached its step limit. */
  readonly isUndecided?: boolean;
}

/**
 * Generates operations and checks their history. Implement it if none of the built-in workloads fits.
 *
 * @category Workloads
 */
export interface Workload {
  /** Name in summaries and reports. */
  readonly name: string;
  /** Kinds of operation that every client must complete after the faults. Without them, any one operation suffices. */
  readonly kinds?: readonly string[];
  /** Returns the kind of a completed operation, if that is not its `f`. */
  kindOf?(event: RecordedEvent): string;
  /** Whether a new write can hide a lost one. After a fault, each client then calls `observe` before its next step. */
  readonly overwrites?: boolean;
  /** Performs a client's next operation. */
  step(client: WorkloadClient): Promise<unknown>;
  /** Waits for background work, after the last step and before the final reads. */
  settle?(context: FaultContext): Promise<unknown>;
  /** Reads the whole state: before the first step, and through every client after the last. It is retried until true. */
  observe(client: WorkloadClient): Promise<boolean>;
  /** Checks a history. */
  check(history: readonly RecordedEvent[]): Findings;
}
