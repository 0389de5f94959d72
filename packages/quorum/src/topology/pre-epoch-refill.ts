/**
 * Refills a node whose disk was replaced or corrupted before the first epoch. Afterward, the topology tracks refills.
 *
 * The node runs anti-entropy rounds back to back (see `anti-entropy.ts`) until each leaf of each peer's Merkle tree has matched its own
 * once. It needs every peer, because any of them may hold the only other copy of a write. Its own tree covers durable records only.
 *
 * A peer does not respond for a branch that matches, and silence cannot be distinguished from a lost message. The node therefore sends
 * a placeholder hash for each branch that it has yet to verify, so that the peer responds with the leaf hashes of that branch.
 *
 * Progress is not stored. After a restart the node verifies all branches again, and transfers only the records that differ.
 */
import type { NodeId } from '@dsys/transport';
import { BRANCHES } from '../anti-entropy/anti-entropy.ts';
import { branchHashes, FAN_OUT, leafHash } from '../anti-entropy/merkle-tree.ts';
import type { MessageBody, TreeNodeHash } from '../message.ts';
import { isServing, ringsAt } from '../rebalancing/ring-transition.ts';
import type { Outputs, QuorumState } from '../state.ts';

/** The unverified branches of one peer, each with the peer's hashes of the unverified leaves, or null until the peer has sent them. */
type Unverified = Map<number, readonly TreeNodeHash[] | null>;

/** The progress of a refill. */
export interface Refill {
  /** Hash of the ring that `unverified` refers to. */
  readonly mark: bigint;
  /** The peers that have unverified branches. The first one is the peer of the current round. */
  readonly unverified: Map<NodeId, Unverified>;
  /** Number of responses that the current round still expects. */
  responsesDue: number;
  /** The branches whose records were requested in the current round. */
  requested: readonly number[];
  /** When the current round times out, unless it makes progress. */
  retryAt: number;
}

/** Any hash that the peer is unlikely to have. Zero is unsuitable, because it is the hash of an empty branch. */
const PLACEHOLDER_HASH = 1;

/** Starts a refill from all other members of the current ring. */
export function startRefill(s: QuorumState, now: number): void {
  const allBranches = (): Unverified => new Map(Array.from({ length: FAN_OUT }, (_, branch) => [branch, null]));
  const unverified = new Map(peersOf(s).map((peer) => [peer, allBranches()]));
  s.refill = { mark: s.placement.mark, unverified, responsesDue: 0, requested: [], retryAt: now };
}

/** Starts the next round when the current one has finished or timed out, and ends the refill when everything is verified. */
export function advanceRefill(s: QuorumState, now: number, out: Outputs): void {
  if (s.refill === null || !isServing(s) || s.reindex !== null) return;

  // Another ring assigns other keys to this node.
  if (s.refill.mark !== s.placement.mark) startRefill(s, now);
  const { refill } = s;
  const { unverified } = refill;
  for (const id of s.rings.lost) unverified.delete(id);

  const [current] = unverified;
  if (current === undefined) {
    // A pending membership change may have transferred keys to the lost disk, so the next ring must be verified too.
    if (s.rings.next === null) s.refill = null;
    return;
  }

  if (refill.responsesDue > 0 || refill.requested.length > 0) {
    if (now < refill.retryAt) return;
    // Move the peer to the end of the queue, so that an unreachable peer does not delay the others.
    unverified.delete(current[0]);
    unverified.set(...current);
  }

  const [peer, branches] = unverified.entries().next().value!;
  const sums = [
    ...branchHashes(s.merkleTree, peer).filter(({ place }) => !branches.has(place)),
    ...Array.from(branches.keys(), (place) => ({ place, sum: PLACEHOLDER_HASH })),
  ].sort((a, b) => a.place - b.place);
  refill.responsesDue = Math.min(BRANCHES, branches.size);
  refill.requested = [];
  refill.retryAt = retryTime(s, now);
  out.push({ type: 'send', to: [peer], message: { type: 'sums', branch: null, sums }, lane: 'bulk' });
}

/** Records a peer's leaf hashes. Anti-entropy handles the same message and requests the records that differ. */
export function onPeerHashes(
  s: QuorumState,
  from: NodeId,
  { branch, sums }: Extract<MessageBody, { type: 'sums' }>,
  stage: number,
  now: number,
): void {
  const { refill } = s;
  const branches = refill?.unverified.get(from);
  if (refill === null || branches === undefined || branch === null) return;

  // During a membership change, the peer's tree may cover the keys of another ring.
  if (ringsAt(s.rings, stage)[0]!.mark !== refill.mark) return;

  const before = branches.get(branch);
  // A leaf that has matched once stays verified. Otherwise, ongoing writes could keep the refill from finishing.
  const open = before && new Set(before.map(({ place }) => place));
  if (before !== undefined) branches.set(branch, open ? sums.filter(({ place }) => open.has(place)) : sums);

  if (from === refill.unverified.keys().next().value) {
    refill.responsesDue--;
    refill.requested = [...refill.requested, branch];
    refill.retryAt = retryTime(s, now);
  }
  verifyLeaves(s, from, [branch], now);
}

/** Verifies the requested leaves whose records have become durable. */
export function onRefillPersisted(s: QuorumState, now: number): void {
  const peer = s.refill?.unverified.keys().next().value;
  if (peer !== undefined) verifyLeaves(s, peer, s.refill!.requested, now);
}

function verifyLeaves(s: QuorumState, peer: NodeId, candidates: readonly number[], now: number): void {
  const refill = s.refill!;
  const branches = refill.unverified.get(peer)!;
  const isCurrent = peer === refill.unverified.keys().next().value;
  for (const branch of candidates) {
    const leaves = branches.get(branch);
    if (!leaves) continue;
    const differing = leaves.filter(({ place, sum }) => leafHash(s.merkleTree, peer, branch * FAN_OUT + place) !== sum);
    if (differing.length === 0) {
      branches.delete(branch);
    } else {
      branches.set(branch, differing);
    }
    if (isCurrent && differing.length < leaves.length) refill.retryAt = retryTime(s, now);
  }

  if (isCurrent) refill.requested = refill.requested.filter((branch) => branches.has(branch));
  if (branches.size > 0) return;

  refill.unverified.delete(peer);
  if (isCurrent) refill.responsesDue = 0;
}

/** Whether the node may still be missing keys that its peers have. */
export const isRefilling = (s: QuorumState): boolean =>
  s.refill !== null && isServing(s) && s.refill.unverified.size > 0;

/** Describes the progress of a running refill, for health reports. */
export function describeRefill(s: QuorumState): string {
  const { unverified } = s.refill!;
  let remaining = 0;
  for (const branches of unverified.values()) remaining += branches.size;
  const percent = Math.floor(100 * (1 - remaining / (FAN_OUT * peersOf(s).length)));
  const keys = s.tables.get(s.id)!.size;
  const peers = [...unverified.keys()].sort().join(', ');
  return `the node is refilling a replaced or corrupted disk from its peers: ${percent}% verified, ${keys} keys stored, waiting for ${peers}`;
}

const peersOf = ({ id, placement }: QuorumState): NodeId[] => placement.ids.filter((peer) => peer !== id);

const retryTime = ({ settings }: QuorumState, now: number): number => now + Math.ceil(settings.requestTimeoutMs / 8);
