/** An event of a client history, in the format that `@dsys/check` reads. */
export interface HistoryEvent {
  /** ID of the client. */
  readonly process: string | number;
  /** `invoke` starts an operation. It completes with `ok`, `fail` (no effect) or `info` (unknown outcome). */
  readonly type: 'invoke' | 'ok' | 'fail' | 'info';
  /** Name of the operation, such as `read`. */
  readonly f: string;
  readonly key?: string | number | null;
  /** The argument of an `invoke`, or the result of an `ok`. */
  readonly value?: unknown;
  /** Microseconds of virtual time. */
  readonly time?: number;
}
