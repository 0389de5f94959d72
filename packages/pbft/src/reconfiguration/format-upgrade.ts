/**
 * The request that switches a service to a newer format version. Like a reconfiguration, it has no client, and its
 * timestamp is the epoch. It does not end the epoch, so clients never see it.
 *
 *     version │ the signed consent of each replica, in the order of the configuration
 *
 * Guarantee: it is ordered only if every honest replica can execute it. A quorum of consents would not do, because the
 * Byzantine replicas in that quorum could then halt the cluster by withholding their votes.
 *
 * `docs/decisions/0118-pbft-format-version-4.md` has what each version changes, and why.
 */
import { joinBytes } from '@dsys/codec';
import type { Cluster } from '../cluster.ts';
import { SERVICE_VERSION, SIGNATURE_BYTES, UPGRADE_VERSION } from '../codec/limits.ts';
import { isReconfiguration, type Request, UNSIGNED } from '../message.ts';

/** Whether an upgrade request can activate this version. */
export const isUpgradeVersion = (version: number): boolean => version >= UPGRADE_VERSION && version <= SERVICE_VERSION;

/** Returns the version that the operation of an upgrade request activates. */
export const versionIn = (operation: Uint8Array): number => operation[0]!;

/** The operation of a configuration change starts with 0 or 1. */
export const isUpgrade = (request: Request): boolean =>
  isReconfiguration(request) && isUpgradeVersion(versionIn(request.operation));

/** The size of an upgrade request's operation, which `requestBytes` must allow. */
export const upgradeBytes = (replicas: number): number => 1 + replicas * SIGNATURE_BYTES;

export const upgradeRequest = (version: number, epoch: number, consents: readonly Uint8Array[]): Request => ({
  client: '',
  timestamp: epoch,
  operation: joinBytes([Uint8Array.of(version), ...consents]),
  signature: UNSIGNED,
});

/** Returns one unverified signature per replica, or null if the request has another number or another epoch. */
export function consentsIn({ epoch, ids }: Cluster, { timestamp, operation }: Request): readonly Uint8Array[] | null {
  const signatures = operation.subarray(1);
  if (timestamp !== epoch || signatures.length !== ids.length * SIGNATURE_BYTES) return null;
  return ids.map((_, i) => signatures.subarray(i * SIGNATURE_BYTES, (i + 1) * SIGNATURE_BYTES));
}
