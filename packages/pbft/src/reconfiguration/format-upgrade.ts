/**
 * The request that switches a service to format version 4. Like a reconfiguration, it has no client, and its timestamp
 * is the epoch. It does not end the epoch, so clients never see it.
 *
 *     version 4 │ the signed consent of each replica, in the order of the configuration
 *
 * Guarantee: it is ordered only if every honest replica can execute it. A quorum of consents would not do, because the
 * Byzantine replicas in that quorum could then halt the cluster by withholding their votes.
 */
import { joinBytes } from '@dsys/codec';
import type { Cluster } from '../cluster.js';
import { SIGNATURE_BYTES, UPGRADE_VERSION } from '../codec/limits.js';
import { isReconfiguration, type Request, UNSIGNED } from '../message.js';

/** The operation of a configuration change starts with 0 or 1. */
export const isUpgrade = (request: Request): boolean =>
  isReconfiguration(request) && request.operation[0] === UPGRADE_VERSION;

export const upgradeRequest = (epoch: number, consents: readonly Uint8Array[]): Request => ({
  client: '',
  timestamp: epoch,
  operation: joinBytes([Uint8Array.of(UPGRADE_VERSION), ...consents]),
  signature: UNSIGNED,
});

/** Returns one unverified signature per replica, or null if the request has another number or another epoch. */
export function consentsIn({ epoch, ids }: Cluster, { timestamp, operation }: Request): readonly Uint8Array[] | null {
  const signatures = operation.subarray(1);
  if (timestamp !== epoch || signatures.length !== ids.length * SIGNATURE_BYTES) return null;
  return ids.map((_, i) => signatures.subarray(i * SIGNATURE_BYTES, (i + 1) * SIGNATURE_BYTES));
}
