/**
 * Recovery that yields to the event loop. Replaying a long log takes seconds, and would otherwise block the whole
 * process.
 *
 * The generator is attached to the `recover` function rather than to the protocol. If a wrapper replaces `recover`, the
 * driver therefore calls the replacement.
 *
 * `docs/decisions/0071-incremental-recovery.md` has the reasons.
 */
import { wrongType } from '@dsys/codec';
import type { StoredRecord } from '@dsys/wal';
import type { Protocol, Recovered, Recovery } from './protocol.ts';
import type { ProtocolTypes } from './protocol-types.ts';

/**
 * A recovery in progress. It yields after each unit of work, and returns a function that takes the start time and
 * builds the core.
 */
export type Recovering<V extends ProtocolTypes> = Generator<undefined, (now: number) => Recovered<V>>;

/** A generator function that recovers a core. It does no work until its first `next()`. */
export type RecoveryGenerator<V extends ProtocolTypes> = (
  options: V['options'],
  recovery: Recovery,
  records: readonly StoredRecord[],
) => Recovering<V>;

/**
 * Builds a protocol's `recover` from a generator function. At each `yield`, the driver lets the event loop run if its
 * time slice is used up. Calling the returned function directly runs the whole recovery synchronously.
 *
 * @throws TypeError if `begin` is not a function.
 * @example
 * ```ts
 * import { type CoreOf, incrementalRecovery, type ProtocolTypes } from '@dsys/core';
 *
 * declare function createCore(logBytes: number, now: number): CoreOf<ProtocolTypes>;
 *
 * const recover = incrementalRecovery<ProtocolTypes>(function* (_options, _recovery, records) {
 *   let logBytes = 0;
 *   for (const record of records) {
 *     logBytes += record.bytes.length;
 *     yield;
 *   }
 *   // Keep this last step short: the driver reads the clock just before it.
 *   return (now) => ({ core: createCore(logBytes, now), outputs: [] });
 * });
 * ```
 */
export function incrementalRecovery<V extends ProtocolTypes>(begin: RecoveryGenerator<V>): Protocol<V>['recover'] {
  if (typeof begin !== 'function') throw wrongType('begin', 'a generator function', begin);
  const recover: Protocol<V>['recover'] = (options, recovery, records, now) =>
    runToCompletion(begin(options, recovery, records))(now);
  return Object.assign(recover, { begin });
}

/**
 * Runs a generator to its end synchronously, and returns its result.
 *
 * @throws TypeError if `pieces` is not a generator.
 */
export function runToCompletion<T>(pieces: Generator<unknown, T>): T {
  if (typeof pieces?.next !== 'function') throw wrongType('pieces', 'a generator', pieces);
  for (;;) {
    const { done, value } = pieces.next();
    if (done) return value;
  }
}

/** Returns the generator of a protocol's `recover`, or a single-step generator if it has none. */
export function recoveryGeneratorOf<V extends ProtocolTypes>(protocol: Protocol<V>): RecoveryGenerator<V> {
  const { begin } = protocol.recover as { readonly begin?: RecoveryGenerator<V> };
  const inOneStep: RecoveryGenerator<V> = function* (options, recovery, records) {
    return (now) => protocol.recover(options, recovery, records, now);
  };
  return begin ?? inOneStep;
}
