import { resolveOptions } from '@dsys/codec';
import type { Protocol } from '@dsys/core';
import { checkCluster, type PbftCluster } from './cluster.ts';
import { decodeMessage, encodeMessage } from './codec/messages.ts';
import { encodeRecords } from './codec/records.ts';
import { fingerprintMessage, fingerprintRecords } from './fingerprint.ts';
import { type ReplicaContext, recover } from './storage/recover.ts';
import type { PbftTypes } from './types.ts';

/**
 * Returns the PBFT protocol for a cluster, without I/O, for `@dsys/sim` or a custom driver. To run a replica, use
 * `PbftNode`.
 *
 * The protocol neither signs nor verifies. The driver must pass outgoing frames through {@link signFrame}, and verify
 * the result of {@link signaturesIn} for incoming frames, both with the configuration of the core's current epoch.
 * Reconfiguration requires a state machine without `appliedIndex`.
 *
 * @throws A `RangeError` or `TypeError` that names an invalid field of the cluster.
 * @example
 * ```ts
 * import { type PbftReplica, pbft } from '@dsys/pbft';
 *
 * declare const replicas: PbftReplica[];
 * const protocol = pbft({ name: 'ledger', replicas });
 * const frame = protocol.encodeMessage({ type: 'status', view: 0, isActive: true, executed: 0, stable: 0 });
 * console.log(protocol.decodeMessage(frame).type);
 * ```
 */
export function pbft(of: PbftCluster, context?: ReplicaContext): Protocol<PbftTypes>;
/** The same without a context, for use as a callback: `clusters.map(pbft)`. */
export function pbft(of: PbftCluster): Protocol<PbftTypes>;
export function pbft(of: PbftCluster, given: ReplicaContext = {}, array?: unknown): Protocol<PbftTypes> {
  const context = Array.isArray(array) ? {} : given;
  const cluster = checkCluster(of);
  resolveOptions('pbft', context, { history: true, publicKeys: true });

  return {
    name: 'pbft',
    recover: (options, recovery, records, now) => recover(cluster, context, options, recovery, records, now),
    encodeMessage: (message) => encodeMessage(cluster, message),
    decodeMessage: (bytes) => decodeMessage(cluster, bytes),
    encodeRecords,
    fingerprintMessage,
    fingerprintRecords,
  };
}
