/**
 * A `recover` that can be done in pieces. A long log takes seconds to read, and a node that did nothing else for so long could
 * not even answer its process's other work:
 *
 *     recover: incrementalRecovery(function* (options, recovery, records) {
 *       for (const record of records) { … ; yield; }      ◄── a driver that has been busy for long gives way here
 *       return (now) => ({ core, outputs });              ◄── short: the clock is read now
 *     })
 *
 * A plain call of `recover` does all of it in one go. The pieces belong to the function: a protocol whose `recover` was
 * replaced by another has none, and the driver calls the other.
 */
import { wrongType } from '@dsys/codec';
import type { StoredRecord } from '@dsys/wal';
import type { Protocol, Recovered, Recovery } from './protocol.js';
import type { ProtocolTypes } from './protocol-types.js';

/** Yields after each piece; its last step takes the time of the start. */
export type Recovering<V extends ProtocolTypes> = Generator<undefined, (now: number) => Recovered<V>>;

/** Begins a recovery. It does nothing until it is asked for its first piece. */
export type RecoveryGenerator<V extends ProtocolTypes> = (
  options: V['options'],
  recovery: Recovery,
  records: readonly StoredRecord[],
) => Recovering<V>;

/** The `recover` of a protocol whose driver may do it in pieces. Throws `TypeError` for what is no function. */
export function incrementalRecovery<V extends ProtocolTypes>(begin: RecoveryGenerator<V>): Protocol<V>['recover'] {
  if (typeof begin !== 'function') throw wrongType('begin', 'a generator function', begin);
  const recover: Protocol<V>['recover'] = (options, recovery, records, now) =>
    runToCompletion(begin(options, recovery, records))(now);
  return Object.assign(recover, { begin });
}

/** Does work that is cut into pieces without a pause, and returns its result. Throws `TypeError` for what is no generator. */
export function runToCompletion<T>(pieces: Generator<unknown, T>): T {
  if (typeof pieces?.next !== 'function') throw wrongType('pieces', 'a generator', pieces);
  for (;;) {
    const { done, value } = pieces.next();
    if (done) return value;
  }
}

/** The pieces of a protocol's `recover`; all in one where it has none. */
export function recoveryGeneratorOf<V extends ProtocolTypes>(protocol: Protocol<V>): RecoveryGenerator<V> {
  const { begin } = protocol.recover as { readonly begin?: RecoveryGenerator<V> };
  const inOne: RecoveryGenerator<V> = function* (options, recovery, records) {
    return (now) => protocol.recover(options, recovery, records, now);
  };
  return begin ?? inOne;
}
