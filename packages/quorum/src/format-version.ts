/**
 * Format version negotiation. Every store starts in version 1, and each message carries the highest version that its sender
 * reads:
 *
 *     n1   ── version 1, reads 2 ──►   n3, which has not responded yet
 *     n1   ── version 2 ──────────►    n3, once all members have advertised version 2
 *
 * The members then decide the first epoch, and from then on use only version 2. Until then, their logs have only records of
 * version 1. A peer that fails to respond may have restarted with another release, so its version is unknown until it reports
 * it again. A message that cannot be decoded is dropped, which the protocol tolerates like any message loss.
 *
 * `docs/decisions/0070-quorum-format-versions.md` has the reasons.
 */

import { commonVersion } from '@dsys/core/format';
import type { NodeId } from '@dsys/transport';
import { TOPOLOGY_VERSION, VERSION } from './codec/limits.ts';
import type { MessageBody, QuorumMessage } from './message.ts';
import { nodesOf, type RingPosition } from './rebalancing/ring-transition.ts';
import type { QuorumState } from './state.ts';

/** The fields that version negotiation adds to the state. */
export interface FormatVersionFields {
  /** The highest format version that this release reads. */
  readonly highestVersion: number;
  /** The highest format version that each peer last reported. */
  readonly versions: Map<NodeId, number>;
}

/** The messages that version 1 does not have. */
const NEWER: readonly MessageBody['type'][] = [
  'list',
  'listed',
  'progress',
  'decided',
  'prepare',
  'promise',
  'accept',
  'accepted',
  'outbid',
];

/** Records the highest version that both this node and a peer read. */
export function recordPeerVersion(
  { highestVersion, versions, rings }: QuorumState,
  from: NodeId,
  message: QuorumMessage,
): void {
  if (highestVersion > VERSION && rings.topology === undefined) {
    versions.set(from, readsVersion2(message) ? TOPOLOGY_VERSION : VERSION);
  }
}

/** Whether the sender of this message reads version 2. */
export const readsVersion2 = ({ at, reads = VERSION }: QuorumMessage): boolean =>
  at.diskId !== undefined || reads >= TOPOLOGY_VERSION;

/** Adds the header to an outgoing message. `at` is this node's position; the message is in version 2 if that has a disk ID. */
export function withHeader(
  s: QuorumState,
  message: MessageBody & { readonly at?: RingPosition },
  at: RingPosition,
): QuorumMessage {
  if (at.diskId !== undefined || s.highestVersion === VERSION) {
    return message.at === at ? (message as QuorumMessage) : { ...message, at };
  }
  if (message.type === 'ring' || !(NEWER.includes(message.type) || mayHaveEpoch(s))) {
    return { ...message, at, reads: TOPOLOGY_VERSION };
  }
  return { ...message, at: { ...at, epoch: 0, diskId: s.durableMembership.diskId } };
}

/** Whether peers may already have the first epoch, and so ignore messages without a disk ID. */
const mayHaveEpoch = (s: QuorumState): boolean =>
  s.latestMembership.topology !== null ||
  (s.durableMembership.promised !== null &&
    commonVersion(
      s,
      nodesOf(s.rings).filter((id) => !s.rings.lost.includes(id)),
    ) === TOPOLOGY_VERSION);
