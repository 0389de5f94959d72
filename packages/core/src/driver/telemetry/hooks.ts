import type { NodeId } from '@dsys/transport';
import type { Input } from '../../protocol/input.ts';
import type { Output } from '../../protocol/output.ts';
import type { ProtocolTypes } from '../../protocol/protocol-types.ts';

/** Severity of a log line. `error` needs immediate attention. */
export type LogLevel = 'debug' | 'info' | 'warn' | 'error';

/** The value of a structured log field. */
export type LogField = string | number | boolean | null;

/**
 * Receives structured log lines: a fixed message, and fields that always include `node` and `protocol`. For pino, use
 * `(level, message, fields) => logger[level](fields, message)`. If it throws, the error is rethrown in a separate
 * microtask.
 */
export type Log = (level: LogLevel, message: string, fields: Readonly<Record<string, LogField>>) => void;

/** One step of the core. It is immutable, so it is safe to retain. */
export interface TraceStep<V extends ProtocolTypes> {
  /** The node's ID. */
  readonly node: NodeId;
  /** Number of times that the node has started. */
  readonly boot: number;
  /** The time of the step, in milliseconds. */
  readonly now: number;
  /** The input, or `null` for the initial outputs from `recover`. */
  readonly input: Input<V> | null;
  /** The outputs of the step. */
  readonly outputs: readonly Output<V>[];
}

/** Receives each step before its outputs are performed. */
export type Trace<V extends ProtocolTypes> = (step: TraceStep<V>) => void;

/** Calls a user callback. An error is rethrown in a separate microtask, so that it cannot disrupt the driver. */
export function callSafely(call: () => void): void {
  try {
    call();
  } catch (error) {
    queueMicrotask(() => {
      throw error;
    });
  }
}
