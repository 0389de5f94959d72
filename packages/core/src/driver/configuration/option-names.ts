/** The names of the options that all node classes share, as tables for `resolveOptions` from `@dsys/codec`. */
import { resolveOptions } from '@dsys/codec';
import { optionsOrIndex } from '../../protocol/options-or-index.ts';
import type { CallOptions } from '../requests/admission.ts';

/**
 * The options that every node class passes on to its driver. A node class spreads this table into its own.
 *
 * @internal
 */
export const NODE_OPTION_NAMES = {
  id: true,
  transport: true,
  storage: true,
  clock: true,
  log: true,
  metrics: true,
  trace: true,
  limits: true,
  signal: true,
} as const;

/**
 * All of `LogNodeOptions`: {@link NODE_OPTION_NAMES}, plus the options of a node with a state machine.
 *
 * @internal
 */
export const LOG_NODE_OPTION_NAMES = {
  id: true,
  transport: true,
  storage: true,
  clock: true,
  log: true,
  metrics: true,
  trace: true,
  limits: true,
  signal: true,
  stateMachine: true,
  commandBytes: true,
} as const;

/**
 * The options of a single call on a node.
 *
 * @internal
 */
export const CALL_OPTION_NAMES = { signal: true } as const;

/**
 * Returns the options of a call on a node, and throws for an unknown one. The driver validates the values.
 *
 * @internal
 */
export function callOptions(caller: string, options: CallOptions): CallOptions {
  return optionsOrIndex(caller, options, CALL_OPTION_NAMES);
}

/**
 * Returns the rejection of a `close` call with an unknown option, or null. Only a plain object counts as options, because
 * `close` may be used as a listener, and then receives an event, an error or a signal's name.
 */
export function closeRejection(caller: string, options: unknown): Promise<never> | null {
  if (Object.getPrototypeOf(options ?? 0) !== Object.prototype) return null;
  try {
    resolveOptions(caller, options as object, { abandon: true });
    return null;
  } catch (error) {
    return Promise.reject(error);
  }
}
