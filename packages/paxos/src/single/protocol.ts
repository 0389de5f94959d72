import { resolveOptions } from '@dsys/codec';
import type { Protocol } from '@dsys/core';
import { checkInstance, INSTANCE_NAMES, type PaxosInstance } from '../instance.ts';
import { CODEC, type VersionedCodec } from './codec/versioned-codec.ts';
import { fingerprintMessage, fingerprintRecords } from './fingerprint.ts';
import { recover } from './recover.ts';
import type { PaxosTypes } from './types.ts';

/**
 * Returns single-decree Paxos as a protocol without I/O, for `@dsys/sim`, `@dsys/check` or a custom driver. To run it
 * in a service, use `PaxosNode` from `@dsys/paxos/driver`.
 *
 * @throws `RangeError` or `TypeError` if the instance is invalid.
 * @throws {@link NonIntersectingQuorums} if the quorums of the two phases do not intersect.
 * @example
 * ```ts
 * import { paxos } from '@dsys/paxos';
 *
 * const protocol = paxos({ name: 'leader', acceptors: ['n1', 'n2', 'n3'], fast: true });
 * ```
 */
export function paxos(of: PaxosInstance): Protocol<PaxosTypes> {
  return paxosOf(resolveOptions('paxos', of, INSTANCE_NAMES), CODEC);
}

/** Like `paxos`, with the codec of another release. */
export function paxosOf(of: PaxosInstance, codec: VersionedCodec): Protocol<PaxosTypes> {
  const instance = checkInstance(of);
  return {
    name: 'paxos',
    recover: (options, recovery, records, now) => recover(instance, options, recovery, records, now, codec),
    encodeMessage: (message) => codec.encodeMessage(instance, message),
    decodeMessage: (bytes) => codec.decodeMessage(instance, bytes),
    encodeRecords: codec.encodeRecords,
    fingerprintMessage,
    fingerprintRecords: (records, rename) => fingerprintRecords(records, rename, codec),
  };
}
