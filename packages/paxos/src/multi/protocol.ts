import { resolveOptions } from '@dsys/codec';
import { inPieces, type Protocol } from '@dsys/core';
import { LOG_SPELLING, type LogSpelling } from './codec/versioned-codec.js';
import { fingerprintMessage, fingerprintRecords } from './fingerprint.js';
import { checkGroup, LOG_GROUP_NAMES, type MultiPaxosGroup } from './group.js';
import { recovering } from './recover.js';
import type { MultiPaxosTypes } from './types.js';

/**
 * A replicated log kept by Paxos, as a value: for `@dsys/sim`, `@dsys/check`, and drivers of your own. `MultiPaxosNode` of `/driver`
 * runs it. Throws `RangeError` or `TypeError` naming a bad option, and `NonIntersectingQuorums`.
 */
export const multiPaxos = (of: MultiPaxosGroup): Protocol<MultiPaxosTypes> =>
  multiPaxosOf(resolveOptions('multiPaxos', of, LOG_GROUP_NAMES), LOG_SPELLING);

/** The same with the bytes of another release: see `LogSpelling`. */
export function multiPaxosOf(of: MultiPaxosGroup, spelling: LogSpelling): Protocol<MultiPaxosTypes> {
  const group = checkGroup(of);
  return {
    name: 'multi-paxos',
    recover: inPieces((options, recovery, records) => recovering(group, options, recovery, records, spelling)),
    encodeMessage: (message) => spelling.encodeMessage(group, message),
    decodeMessage: (bytes) => spelling.decodeMessage(group, bytes),
    encodeRecords: spelling.encodeRecords,
    afterStandstill: ({ leaseReads = null }) => (leaseReads === null ? null : { type: 'endLease' }),
    fingerprintMessage,
    fingerprintRecords: (records, rename) => fingerprintRecords(records, rename, spelling),
  };
}
