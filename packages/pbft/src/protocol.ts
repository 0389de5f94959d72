import type { Protocol } from '@dsys/core';
import { checkCluster, type PbftCluster } from './cluster.js';
import { decodeMessage, encodeMessage } from './codec/messages.js';
import { encodeRecords } from './codec/records.js';
import { fingerprintMessage, fingerprintRecords } from './fingerprint.js';
import { recover } from './recover.js';
import type { PbftTypes } from './types.js';

/**
 * PBFT between the replicas of one cluster, for whoever drives it: `@dsys/core`'s driver, a world of `@dsys/sim`, a hand. It takes messages as
 * verified: put a guard before it. Throws `RangeError` or `TypeError` for a bad cluster.
 */
export function pbft(of: PbftCluster): Protocol<PbftTypes> {
  const cluster = checkCluster(of);
  return {
    name: 'pbft',
    recover: (options, recovery, records, now) => recover(cluster, options, recovery, records, now),
    encodeMessage: (message) => encodeMessage(cluster, message),
    decodeMessage: (bytes) => decodeMessage(cluster, bytes),
    encodeRecords,
    fingerprintMessage,
    fingerprintRecords,
  };
}
