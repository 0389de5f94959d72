/**
 * A node without an epoch: in a new cluster, on an empty disk, or on a log from before the first epoch. It uses format
 * version 1 and the ring from its configuration or log. The first epoch is decided once all members have advertised
 * version 2 and have the same stable ring.
 *
 * A node on an empty disk cannot tell whether its cluster is new. If it is not, the node's actor ID is already in use,
 * and its writes would look overwritten. It therefore holds client requests until a majority has responded.
 */
import type { NodeId } from '@dsys/transport';
import { TOPOLOGY_VERSION, VERSION } from '../codec/limits.ts';
import { isServing, REST } from '../rebalancing/ring-transition.ts';
import type { Outputs, QuorumState } from '../state.ts';
import { voteOf } from './acceptor.ts';
import { majorityOf, type Quorum } from './agreement.ts';
import { startRefill } from './pre-epoch-refill.ts';
import type { HeldRequest, Progress } from './state.ts';

/** Whether this node is a member of a ring that no change in format version 1 is replacing. */
export const hasStableRing = ({ rings, latestRings }: QuorumState): boolean =>
  rings === latestRings && rings.step === REST && rings.standing === 'member';

/** Whether this node should propose the first epoch to these acceptors. */
export function mayDecideFirstEpoch(s: QuorumState, { acceptors }: Quorum): boolean {
  if (s.highestVersion < TOPOLOGY_VERSION || !hasStableRing(s)) return false;
  // A single node needs no epoch yet. Without one, it can still learn that its cluster has grown since it lost its disk.
  if (s.rings.now.ids.length === 1 && s.control.requests.length === 0) return false;
  return acceptors.every((id) => id === s.id || s.versions.get(id) === TOPOLOGY_VERSION);
}

/** Whether `pre-epoch-changes.ts` must serve membership requests, because no first epoch can be decided yet. */
export const needsPreEpochChange = (s: QuorumState): boolean =>
  s.latestMembership.topology === null && (s.highestVersion < TOPOLOGY_VERSION || s.latestRings.step !== REST);

/** Returns the members that prevent the first epoch, because they have advertised only format version 1. */
export function tooOldMembers(s: QuorumState): NodeId[] {
  // A vote proves that all members read version 2, and the first epoch may already be chosen.
  if (s.latestMembership.topology !== null || voteOf(s) !== null) return [];
  const { now, lost } = s.latestRings;
  return now.ids.filter((id) => s.versions.get(id) === VERSION && !lost.includes(id));
}

/** Starts to hold client requests if this node may have lost its disk without knowing it. */
export function startUnconfirmed(s: QuorumState): void {
  const { durableMembership, rings, settings, tables } = s;
  // Without a random disk ID, the caller is responsible for `incarnation`.
  if (settings.diskId === 0 || durableMembership.topology !== null || !isServing(s)) return;
  if (rings.now.version > 1 || rings.now.ids.length === 1 || tables.get(s.id)!.size > 0) return;
  s.control.isUnconfirmed = true;
  s.control.held = [];
}

/** Holds a request if necessary, and returns whether it did. */
export function hold({ control, settings }: QuorumState, request: HeldRequest, now: number): boolean {
  if (control.held === null) return false;
  control.held.push(request);
  control.releaseAt ??= now + Math.ceil(settings.requestTimeoutMs / 2);
  return true;
}

/** Returns the held requests if they can be served now. */
export function release(s: QuorumState, now: number): readonly HeldRequest[] {
  const { control } = s;
  if (control.isUnconfirmed && hasResponseMajority(s)) control.isUnconfirmed = false;
  const { held, releaseAt, isUnconfirmed } = control;
  const isReady = !isUnconfirmed && isServing(s) && s.durableMembership.topology === s.latestMembership.topology;
  if (held === null || !(isReady || (releaseAt !== null && now >= releaseAt))) return [];
  // The node stays available without its peers, under an actor ID that no earlier disk can have used.
  if (isUnconfirmed) s.history = { ...s.history, life: actorNumberOf(s) };
  control.held = null;
  control.releaseAt = null;
  return held;
}

function hasResponseMajority({
  id,
  rings,
  versions,
  control,
  durableMembership,
  latestMembership,
}: QuorumState): boolean {
  if (latestMembership.topology !== null) return durableMembership.topology !== null;
  // A peer that reads only version 1 sends no progress, and never has an epoch.
  const hasResponded = (peer: NodeId) => control.reports.has(peer) || versions.get(peer) === VERSION;
  return rings.now.ids.filter((peer) => peer === id || hasResponded(peer)).length >= majorityOf(rings.now.ids);
}

/** Remembers a peer's disk, and detects that this disk is a replacement if the peer has seen another one. */
export function onFirstProgress(
  s: QuorumState,
  from: NodeId,
  { firstDiskId, diskId }: Progress & { readonly diskId: number },
  now: number,
  out: Outputs,
): void {
  if (!s.control.firstDiskIds.has(from)) s.control.firstDiskIds.set(from, diskId);
  const isReplacement = !s.wasInitialized && firstDiskId !== 0 && firstDiskId !== s.durableMembership.diskId;
  if (!isReplacement || s.history.hasForgotten || s.settings.incarnation > 1 || !isServing(s)) return;
  s.history = { life: actorNumberOf(s), losses: 0, hasForgotten: true };
  startRefill(s, now);
  out.push({ type: 'event', event: { type: 'forgot', reason: 'replaced' } });
}

/** Derives a number for the actor ID from the disk ID. It is short, because every record that the node writes has it. */
const actorNumberOf = ({ durableMembership }: QuorumState): number =>
  1_000_000 + (durableMembership.diskId % 9_000_000);
