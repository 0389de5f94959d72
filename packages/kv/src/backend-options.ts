/** The names of the options that the methods of a backend take. */
import { type OptionNames, resolveOptions } from '@dsys/codec';
import type { CallOptions, ExecuteOptions, GrantOptions, PriorityOptions, ReadOptions } from './backend.ts';

export const CALL_NAMES: OptionNames<CallOptions> = { timeoutMs: true, signal: true };
export const READ_NAMES: OptionNames<ReadOptions> = { ...CALL_NAMES, stale: true };
export const GRANT_NAMES: OptionNames<GrantOptions> = { ...CALL_NAMES, isImplicit: true };
export const REVOKE_NAMES: OptionNames<PriorityOptions> = { ...CALL_NAMES, priority: true };
/** A backend with `hasAtomicTtl` also takes `ttlSeconds`. */
export const EXECUTE_NAMES: OptionNames<Omit<ExecuteOptions, 'ttlSeconds'>> = { ...READ_NAMES, priority: true };

/** Throws if there are options with an unknown name. */
export function checkOptions(method: string, options: object | undefined, names: object = CALL_NAMES): void {
  if (options !== undefined) resolveOptions(method, options, names);
}
