import { resolveOptions } from '@dsys/codec';
import { inPieces, type Protocol } from '@dsys/core';
import { fingerprintMessage, fingerprintRecords } from './codec/fingerprints.js';
import { SPELLING, type Spelling } from './codec/versioned-codec.js';
import { checkGroup, GROUP_OPTION_NAMES, type RaftGroup } from './options.js';
import { recovering } from './recover.js';
import type { RaftTypes } from './types.js';

/**
 * Raft between the nodes of one group. `@dsys/core`'s driver runs it, a world of `@dsys/sim`, or code of your own.
 * Throws `RangeError` or `TypeError` for a bad group.
 */
export function raft(of: RaftGroup): Protocol<RaftTypes> {
  const protocol = raftOf(of, SPELLING);
  resolveOptions('raft', of, GROUP_OPTION_NAMES);
  return protocol;
}

/** The same with the bytes of another release: see `Spelling`. */
export function raftOf(of: RaftGroup, spelling: Spelling): Protocol<RaftTypes> {
  const group = checkGroup(of);
  return {
    name: 'raft',
    recover: inPieces((options, recovery, records) => recovering(group, options, recovery, records, spelling)),
    afterStandstill: ({ leaseReads = null }) => (leaseReads === null ? null : { type: 'endLease' }),
    encodeMessage: (message) => spelling.encodeMessage(group, message),
    decodeMessage: (bytes) => spelling.decodeMessage(group, bytes),
    encodeRecords: spelling.encodeRecords,
    fingerprintMessage,
    fingerprintRecords: (records, rename) => fingerprintRecords(records, rename, spelling),
  };
}
