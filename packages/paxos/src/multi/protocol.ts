import { resolveOptions } from '@dsys/codec';
import { incrementalRecovery, type Protocol } from '@dsys/core';
import { LOG_CODEC, type LogCodec } from './codec/versioned-codec.ts';
import { fingerprintMessage, fingerprintRecords } from './fingerprint.ts';
import { checkGroup, LOG_GROUP_NAMES, type MultiPaxosGroup } from './membership/group.ts';
import { recovering } from './storage/recover.ts';
import type { MultiPaxosTypes } from './types.ts';

/**
 * Returns Multi-Paxos as a protocol without I/O, for `@dsys/sim`, `@dsys/check` or a custom driver. To run it in a
 * service, use `MultiPaxosNode` from `@dsys/paxos/driver`.
 *
 * @throws `RangeError` or `TypeError` if an option is invalid.
 * @throws {@link NonIntersectingQuorums} if the quorums of the two phases do not intersect.
 * @example
 * ```ts
 * import { multiPaxos } from '@dsys/paxos';
 *
 * const protocol = multiPaxos({ cluster: 'visits', members: [{ id: 'n1' }, { id: 'n2' }, { id: 'n3' }] });
 * ```
 */
export const multiPaxos = (of: MultiPaxosGroup): Protocol<MultiPaxosTypes> =>
  multiPaxosOf(resolveOptions('multiPaxos', of, LOG_GROUP_NAMES), LOG_CODEC);

/** Like `multiPaxos`, with the codec of another release. */
export function multiPaxosOf(of: MultiPaxosGroup, codec: LogCodec): Protocol<MultiPaxosTypes> {
  const group = checkGroup(of);
  return {
    name: 'multi-paxos',
    recoveryFamily: 'paxos',
    recover: incrementalRecovery((options, recovery, records) => recovering(group, options, recovery, records, codec)),
    encodeMessage: (message) => codec.encodeMessage(group, message),
    decodeMessage: (bytes) => codec.decodeMessage(group, bytes),
    encodeRecords: codec.encodeRecords,
    onSuspendResume: ({ leaseReads = null }) => (leaseReads === null ? null : { type: 'endLease' }),
    fingerprintMessage,
    fingerprintRecords: (records, rename) => fingerprintRecords(records, rename, codec),
  };
}
