/**
 * Anti-entropy. Two replicas compare Merkle trees and exchange the records that differ (Dynamo §4.7):
 *
 *     n1                     n2
 *      ── branch sums ──────►    some differ
 *      ◄── leaf sums ────────    for each branch that differs
 *      ── keys, digests ────►    for each leaf that differs
 *      ◄── records, wants ───
 *      ── records ──────────►
 *
 * Records are not acknowledged. So each window of large ones is followed by an empty `offer`, which every release answers,
 * and the next window waits for that response.
 */
import { below } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import { preferenceListOf } from '../configuration/cluster.ts';
import type { MessageBody, MessageOf } from '../message.ts';
import { isServing } from '../rebalancing/ring-transition.ts';
import { endTransfer, linkTo, pacedBytesOf, startTransfer } from '../replication/flow-control.ts';
import { lastRequestIdOf } from '../replication/requests.ts';
import type { Outputs, QuorumState } from '../state.ts';
import { durableOf, peekDurable } from '../storage/store.ts';
import { diskOf } from '../topology/topology.ts';
import { digestOf } from './digest.ts';
import { branchHashes, differing, digestsIn, FAN_OUT, leafHashes } from './merkle-tree.ts';

/** Maximum number of branches examined per round, so that two very different replicas do not flood each other. */
export const BRANCHES = 16;

/** Starts an anti-entropy round with the next peer, if one is due. */
export function maybeStartAntiEntropy(s: QuorumState, now: number, out: Outputs): void {
  if (now < s.antiEntropyAt) return;
  s.antiEntropyAt = now + s.settings.antiEntropyIntervalMs;
  const others = s.placement.ids.filter((id) => id !== s.id);
  if (others.length === 0 || !isServing(s) || !isComparable(s)) return;
  s.antiEntropyPeerIndex = (s.antiEntropyPeerIndex + 1) % others.length;
  const peer = others[s.antiEntropyPeerIndex]!;
  forgetRepairs(s, peer, now);
  send(peer, { type: 'sums', branch: null, sums: branchHashes(s.merkleTree, peer) }, out);
}

/** Whether this node's tree is complete. During a refill, anti-entropy would only send the same records again. */
export const isComparable = ({ id, reindex, rings: { topology } }: QuorumState): boolean =>
  reindex === null && (topology === undefined || diskOf(topology, id)?.state === 'filled');

/** Compares a peer's tree hashes with the local ones, and responds with the next level of each that differs. */
export function onTreeHashes(
  s: QuorumState,
  from: NodeId,
  { branch, sums }: MessageOf<'sums'>,
  now: number,
  out: Outputs,
): void {
  const own = branch === null ? branchHashes(s.merkleTree, from) : leafHashes(s.merkleTree, from, branch);
  const places = differing(own, sums);
  if (branch !== null) {
    for (const i of places) {
      const leaf = branch * FAN_OUT + i;
      send(from, { type: 'keys', leaf, keys: digestsIn(s.merkleTree, s.tables.get(s.id)!.index, from, leaf) }, out);
    }
    return;
  }

  forgetRepairs(s, from, now);

  // Start at a random offset, so that a branch that cannot be repaired does not starve the others.
  const first = places.length > BRANCHES ? below(s.random, places.length) : 0;
  for (const i of [...places.slice(first), ...places.slice(0, first)].slice(0, BRANCHES)) {
    send(from, { type: 'sums', branch: i, sums: leafHashes(s.merkleTree, from, i) }, out);
  }
}

/** Compares the key digests of one leaf, sends the local records that differ, and requests the peer's. */
export function onKeys(
  s: QuorumState,
  from: NodeId,
  { leaf, keys }: MessageOf<'keys'>,
  now: number,
  out: Outputs,
): void {
  const theirs = new Map(keys.map(({ key, digest }) => [key, digest]));
  const own = digestsIn(s.merkleTree, s.tables.get(s.id)!.index, from, leaf);
  const offered = own.filter(({ key, digest }) => theirs.get(key) !== digest).map(({ key }) => key);
  sendRecords(s, from, offered, now, out);
  const wanted = keys.filter(({ key, digest }) => digestIn(s, key) !== digest).map(({ key }) => key);
  if (wanted.length > 0) send(from, { type: 'want', keys: wanted }, out);
}

/** Sends the records that a peer requested. */
export const onWant = (s: QuorumState, from: NodeId, { keys }: MessageOf<'want'>, now: number, out: Outputs): void =>
  sendRecords(s, from, keys, now, out);

/** Sends the durable record of each key for which the peer is a replica. */
function sendRecords(s: QuorumState, to: NodeId, keys: readonly string[], now: number, out: Outputs): void {
  for (const key of keys) {
    if (pacedBytesOf(peekDurable(s, s.id, key)) > 0) {
      linkTo(s, to).repairKeys.add(key);
    } else {
      sendRecord(s, to, key, out);
    }
  }
  sendRepairs(s, to, now, out);
}

function sendRecord(s: QuorumState, to: NodeId, key: string, out: Outputs): void {
  const record = durableOf(s, s.id, key);
  if (record !== null && preferenceListOf(s.placement, key).includes(to)) {
    send(to, { type: 'store', ticket: null, sentAt: lastRequestIdOf(s), home: null, key, record }, out);
  }
}

/** Sends the large records that wait, until the window is full. */
function sendRepairs(s: QuorumState, to: NodeId, now: number, out: Outputs): void {
  const link = s.links.get(to);
  if (link === undefined || link.repairs !== null) return;

  for (const key of link.repairKeys) {
    link.repairKeys.delete(key);
    link.repairBytes += pacedBytesOf(peekDurable(s, s.id, key));
    sendRecord(s, to, key, out);
    if (link.repairBytes < link.windowBytes) continue;
    link.repairs = { ...startTransfer(s, to, link.repairBytes, now), number: ++s.lastRequestNumber };
    link.repairBytes = 0;
    send(to, { type: 'offer', ticket: lastRequestIdOf(s), keys: [] }, out);
    return;
  }
}

/** Sends the next window of records, if this response shows that the previous one has arrived. */
export function onRepairsReceived(
  s: QuorumState,
  from: NodeId,
  { ticket }: MessageOf<'lacks'>,
  now: number,
  out: Outputs,
): void {
  const link = s.links.get(from);
  if (link?.repairs?.number !== ticket.number) return;
  endTransfer(s, from, link.repairs, now);
  link.repairs = null;
  sendRepairs(s, from, now, out);
}

/** A new round finds the waiting keys again, unless another replica has repaired them meanwhile. */
function forgetRepairs(s: QuorumState, peer: NodeId, now: number): void {
  const link = s.links.get(peer);
  if (link === undefined) return;
  link.repairKeys.clear();
  link.repairBytes = 0;
  if (link.repairs === null || now < link.repairs.expiresAt) return;
  endTransfer(s, peer, link.repairs, now);
  link.repairs = null;
}

/** Returns the digest of the key's durable record, or -1 if there is none. */
export function digestIn(s: QuorumState, key: string): number {
  const record = peekDurable(s, s.id, key);
  return record === null ? -1 : digestOf(key, record);
}

const send = (to: NodeId, message: MessageBody, out: Outputs): void => {
  out.push({ type: 'send', to: [to], message, lane: 'bulk' });
};
