import { incrementalRecovery, type Protocol } from '@dsys/core';
import { CODEC, type VersionedCodec } from './codec/versioned-codec.ts';
import { CLUSTER_OPTION_NAMES, checkCluster, type QuorumCluster } from './configuration/cluster.ts';
import { checkOptions } from './configuration/option-names.ts';
import type { QuorumCore } from './core.ts';
import { fingerprintMessage, fingerprintRecords } from './fingerprint.ts';
import { recovering } from './storage/recover.ts';
import type { QuorumTypes } from './types.ts';

/**
 * Returns the store's protocol as a deterministic state machine without I/O, for `@dsys/sim`, `@dsys/check` or a custom
 * driver. To run a node in a service, use `QuorumNode` from `@dsys/quorum/driver`.
 *
 * @throws RangeError or TypeError if the cluster configuration is invalid.
 * @example
 * ```ts
 * import { quorum } from '@dsys/quorum';
 *
 * const protocol = quorum({ cluster: 'shop', nodes: [{ id: 'n1' }, { id: 'n2' }, { id: 'n3' }] });
 * console.log(protocol.name); // → quorum
 * ```
 */
export function quorum(of: QuorumCluster): Protocol<QuorumTypes> {
  return quorumOf(checkOptions('quorum', of, CLUSTER_OPTION_NAMES), CODEC);
}

/**
 * Returns the protocol with the codec of a given release.
 *
 * @param maxStoredValueBytes - The highest `maxValueBytes` that the node's transport and storage allow.
 */
export function quorumOf(
  of: QuorumCluster,
  codec: VersionedCodec,
  maxStoredValueBytes?: number,
): Protocol<QuorumTypes> {
  const placement = checkCluster(of);
  // Only the log shows which of the configured prefixes are initial ones, whose hash every frame carries.
  let initialPlacement = placement;
  return {
    name: 'quorum',
    recover: incrementalRecovery(function* (options, recovery, records) {
      const start = yield* recovering(placement, options, recovery, records, codec, maxStoredValueBytes);
      return (now) => {
        const recovered = start(now);
        initialPlacement = (recovered.core as QuorumCore).state.initialPlacement;
        return recovered;
      };
    }),
    encodeMessage: (message) => codec.encodeMessage(initialPlacement, message),
    decodeMessage: (bytes) => codec.decodeMessage(initialPlacement, bytes),
    encodeRecords: (records) => codec.encodeRecords(records),
    fingerprintMessage,
    fingerprintRecords: (records, rename) => fingerprintRecords(records, rename, codec),
  };
}
