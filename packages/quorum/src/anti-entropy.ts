/**
 * Two replicas find out what differs between them, and send each other that (Dynamo §4.7):
 *
 *     n1                     n2
 *      ── branch sums ──────►    some differ
 *      ◄── leaf sums ────────    of each branch that does
 *      ── keys, digests ────►    of each leaf that does
 *      ◄── records, wants ───
 *      ── records ──────────►
 */
import { below } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import { homeOf } from './cluster.js';
import { handOff, lastTicketOf } from './coordinator.js';
import { durableOf } from './disk.js';
import { branchSums, differing, digestOf, FAN_OUT, keysIn, leafSums } from './merkle-tree.js';
import type { MessageBody } from './message.js';
import { BOTH, isServing } from './ring-transition.js';
import type { Outputs, QuorumState } from './state.js';

type Of<Type extends MessageBody['type']> = Extract<MessageBody, { type: Type }>;

/** Branches that are looked into at a time: two replicas that have nothing in common must not flood each other. */
export const BRANCHES = 16;
/** Records that are offered to one node at a time. */
const OFFERS = 64;

/** Begins a comparison with the next node. */
export function maybeCompare(s: QuorumState, now: number, out: Outputs): void {
  if (now < s.compareAt) return;
  s.compareAt = now + s.settings.antiEntropyIntervalMs;
  const others = s.placement.ids.filter((id) => id !== s.id);
  if (others.length === 0 || !isServing(s)) return;
  s.comparedWith = (s.comparedWith + 1) % others.length;
  const peer = others[s.comparedWith]!;
  send(peer, { type: 'sums', branch: null, sums: branchSums(s.tree, peer) }, out);
}

export function onSums(s: QuorumState, from: NodeId, { branch, sums }: Of<'sums'>, out: Outputs): void {
  const own = branch === null ? branchSums(s.tree, from) : leafSums(s.tree, from, branch);
  const places = differing(own, sums);
  if (branch !== null) {
    for (const i of places) {
      const leaf = branch * FAN_OUT + i;
      const keys = keysIn(s.tree, s.placement, from, leaf);
      const digests = keys.map((key) => ({ key, digest: digestIn(s, key) }));
      send(from, { type: 'keys', leaf, keys: digests }, out);
    }
    return;
  }
  // Another part of them each time, so that one that can't be mended doesn't keep the others back.
  const first = places.length > BRANCHES ? below(s.random, places.length) : 0;
  for (const i of [...places.slice(first), ...places.slice(0, first)].slice(0, BRANCHES))
    send(from, { type: 'sums', branch: i, sums: leafSums(s.tree, from, i) }, out);
}

export function onKeys(s: QuorumState, from: NodeId, { leaf, keys }: Of<'keys'>, out: Outputs): void {
  const theirs = new Map(keys.map(({ key, digest }) => [key, digest]));
  const own = keysIn(s.tree, s.placement, from, leaf);
  give(
    s,
    from,
    own.filter((key) => theirs.get(key) !== digestIn(s, key)),
    out,
  );
  const wanted = keys.filter(({ key, digest }) => digestIn(s, key) !== digest).map(({ key }) => key);
  if (wanted.length > 0) send(from, { type: 'want', keys: wanted }, out);
}

export const onWant = (s: QuorumState, from: NodeId, { keys }: Of<'want'>, out: Outputs): void =>
  give(s, from, keys, out);

/** Offers records that are kept for others to those others. */
export function maybeHandOff(s: QuorumState, now: number, out: Outputs): void {
  if (now < s.handOffAt) return;
  s.handOffAt = now + s.settings.handoffIntervalMs;
  // An old home that has given away its keys could not give on what it gets: `rebalance.ts` takes the records to the new ones.
  if (s.rings.step >= BOTH) return;
  for (const [home, shelf] of s.shelves) {
    if (home === s.id) continue;
    // A node that was silent gets one offer, and all once it has answered.
    const offers = s.silent.has(home) ? 1 : OFFERS;
    const places = [...shelf];
    // Another part of them each time: the home may have no room for some.
    const first = places.length > offers ? below(s.random, places.length) : 0;
    for (const place of [...places.slice(first), ...places.slice(0, first)].slice(0, offers))
      handOff(s, home, place, now, out);
  }
}

/** Sends what is on disk of these keys, as far as the peer should have them. */
function give(s: QuorumState, to: NodeId, keys: readonly string[], out: Outputs): void {
  for (const key of keys) {
    const record = durableOf(s, s.id, key);
    if (record !== null && homeOf(s.placement, key).includes(to))
      send(to, { type: 'store', ticket: null, sentAt: lastTicketOf(s), home: null, key, record }, out);
  }
}

/** The digest of the key's versions on disk, or -1. */
export function digestIn(s: QuorumState, key: string): number {
  const record = durableOf(s, s.id, key);
  return record === null ? -1 : digestOf(key, record);
}

const send = (to: NodeId, message: MessageBody, out: Outputs): void => {
  out.push({ type: 'send', to: [to], message, lane: 'bulk' });
};
