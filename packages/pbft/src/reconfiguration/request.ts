/**
 * A reconfiguration is ordered as a request, so forwarding, batching and view changes apply to it unchanged. It has no
 * client. Its timestamp is the epoch, and its operation holds the change and the signatures of a quorum.
 */
import { isDecodeError } from '@dsys/codec';
import { isQuorum } from '../authentication/certificates.ts';
import type { Cluster } from '../cluster.ts';
import { APPROVED_CHANGE, type ApprovedChange, decodeAs, encodeAs } from '../codec/reconfiguration.ts';
import { type Request, UNSIGNED } from '../message.ts';
import { problemWith } from './change.ts';

export const reconfigurationRequest = (epoch: number, approved: ApprovedChange): Request => ({
  client: '',
  timestamp: epoch,
  operation: encodeAs(APPROVED_CHANGE, approved),
  signature: UNSIGNED,
});

/**
 * Returns the contents of a reconfiguration request, or null unless it is a valid change of this configuration with a
 * quorum of signatures. The signatures must be verified separately.
 */
export function approvedChangeIn(cluster: Cluster, { timestamp, operation }: Request): ApprovedChange | null {
  if (timestamp !== cluster.epoch) return null;
  try {
    const approved = decodeAs(APPROVED_CHANGE, operation);
    return isQuorum(cluster, approved.signatures) && problemWith(cluster, approved.change) === null ? approved : null;
  } catch (error) {
    if (isDecodeError(error)) return null;
    throw error;
  }
}
