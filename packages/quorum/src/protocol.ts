import { inPieces, type Protocol } from '@dsys/core';
import { checkCluster, type QuorumCluster, resolveCluster } from './cluster.js';
import { fingerprintMessage, fingerprintRecords } from './codec/fingerprints.js';
import { SPELLING, type Spelling } from './codec/versioned-codec.js';
import { recovering } from './recover.js';
import type { QuorumTypes } from './types.js';

/**
 * The store of one cluster, for whoever drives it: `@dsys/core`'s driver, a world of `@dsys/sim`, a hand. Throws `RangeError`
 * or `TypeError` for a bad cluster.
 */
export function quorum(of: QuorumCluster): Protocol<QuorumTypes> {
  return resolveCluster('quorum', of, (cluster) => quorumOf(cluster, SPELLING));
}

/** The protocol as `QuorumNode` runs it: a node that has lost its disk refills it at once, in addition to periodic anti-entropy. */
export const quorumWithRefill = (of: QuorumCluster): Protocol<QuorumTypes> => quorumOf(of, SPELLING, true);

/** The store as a release runs it that reads and writes these bytes. */
export function quorumOf(of: QuorumCluster, spelling: Spelling, refills = false): Protocol<QuorumTypes> {
  const placement = checkCluster(of);
  return {
    name: 'quorum',
    recover: inPieces((options, recovery, records) =>
      recovering(placement, options, recovery, records, spelling, refills),
    ),
    encodeMessage: (message) => spelling.encodeMessage(placement, message),
    decodeMessage: (bytes) => spelling.decodeMessage(placement, bytes),
    encodeRecords: (records) => spelling.encodeRecords(records),
    fingerprintMessage,
    fingerprintRecords: (records, rename) => fingerprintRecords(records, rename, spelling),
  };
}
