/** An isolation level. Each level forbids everything that the previous one forbids. */
export type IsolationLevel = 'read-committed' | 'snapshot-isolation' | 'serializable' | 'strict-serializable';

/**
 * One operation of a transaction, in Jepsen's notation. An element may be appended to a key only once in a history.
 * The list of a read is `null` in an invocation. In a completion, `null` is the empty list.
 */
export type ListOperation =
  | readonly [f: 'append', key: string | number, element: string | number]
  | readonly [f: 'r', key: string | number, list: readonly (string | number)[] | null];

/** A transaction of a list-append history. */
export interface Transaction {
  /** Zero-based index in invocation order. Explanations call transaction 7 `T7`. */
  readonly id: number;
  readonly process: string | number;
  /** Type of the completion, or `info` if there is none. */
  readonly outcome: 'ok' | 'fail' | 'info';
  /** The operations. Reads have results only if the outcome is `ok`. */
  readonly operations: readonly ListOperation[];
  /** Index of the invocation event. */
  readonly start: number;
  /** Index of the `ok` event, or `Infinity` for other outcomes. */
  readonly end: number;
}

/** The reason why one transaction must precede another: an edge of the dependency graph. */
export interface Dependency {
  /** ID of the earlier transaction. */
  readonly from: number;
  /** ID of the later transaction. */
  readonly to: number;
  /**
   * - `ww`: `to` appended after `from`.
   * - `wr`: `to` read an append of `from`.
   * - `rw`: `from` did not read an append of `to` (an anti-dependency).
   * - `realtime`: `from` completed before `to` began.
   */
  readonly kind: 'ww' | 'wr' | 'rw' | 'realtime';
  /** The key that shows the dependency, or `null` for `realtime`. */
  readonly key: string | number | null;
  /** The evidence, as one sentence. */
  readonly explanation: string;
}

/** Name of a cycle of dependencies, after Adya. */
export type CycleName = 'G0' | 'G1c' | 'G-single' | 'G-nonadjacent' | 'G2-item';

/** Name of an anomaly. A cycle has the suffix `-realtime` if one of its edges is the real-time order. */
export type AnomalyName =
  | 'lost-write'
  | 'unknown-element'
  | 'duplicate-element'
  | 'internal'
  | 'incompatible-order'
  | 'G1a'
  | 'G1b'
  | 'lost-update'
  | 'write-conflict'
  | CycleName
  | `${CycleName}-realtime`;

/** One example of an anomaly. Its sentences quote keys and elements, so escape them for HTML. */
export interface Anomaly {
  readonly name: AnomalyName;
  /** The common name, such as "write skew". */
  readonly title: string;
  /** Number of occurrences that were found. Cycles are not counted, so it is 1 for them. */
  readonly count: number;
  /** The transactions of the example. */
  readonly transactions: readonly Transaction[];
  /** The edges of the cycle, where `cycle[i]` leaves `transactions[i]`. Empty if the anomaly is not a cycle. */
  readonly cycle: readonly Dependency[];
  /** The evidence, in plain sentences. If the history is serializable, but not strictly, the last ones say so. */
  readonly explanation: readonly string[];
}

/** Options of {@link checkTransactions}. */
export interface TransactionOptions {
  /**
   * Isolation level that the history must satisfy. The weaker levels ignore the real-time order, so they accept stale
   * reads, and can report lost writes as mere {@link TransactionVerdict.warnings}.
   *
   * @defaultValue `'strict-serializable'`
   */
  readonly level?: IsolationLevel;
  /**
   * Maximum number of steps spent ordering appends that were never read. Only snapshot isolation needs this search.
   *
   * @defaultValue 50,000,000
   */
  readonly steps?: number;
}

/** The result of {@link checkTransactions}. */
export interface TransactionVerdict {
  /** `unknown` means that no transaction committed, or the step limit was reached. Final reads of all keys avoid the limit. */
  readonly verdict: 'ok' | 'illegal' | 'unknown';
  readonly level: IsolationLevel;
  /** Number of transactions by outcome. A history in which few are `ok` proves little. */
  readonly counts: { readonly ok: number; readonly fail: number; readonly info: number };
  /** One example per name, starting with lost writes. Empty unless the verdict is `illegal`. */
  readonly anomalies: readonly Anomaly[];
  /**
   * Acknowledged appends that are missing from the last reads of a history that is not `illegal`. Either they were
   * lost, or those reads were stale. Only strict serializability forbids this.
   */
  readonly warnings: readonly Anomaly[];
}
