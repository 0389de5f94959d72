/**
 * Membership changes before the first epoch, in which nodes merge their views by gossip (format version 1).
 *
 * The first epoch needs a stable ring. If a log without an epoch has an unfinished change, this code finishes it, and serves
 * the operator's requests meanwhile, such as declaring a node lost. The older release of `mockUpgrade` also runs it.
 */
import type { NodeId } from '@dsys/transport';
import { purge } from '../anti-entropy/tombstone-gc.ts';
import {
  type Placement,
  placementOf,
  planOf,
  preferenceListOf,
  type RingPlan,
  ringAfter,
  ringHashOf,
} from '../configuration/cluster.ts';
import type { MessageBody } from '../message.ts';
import { startRebalance } from '../rebalancing/rebalance.ts';
import {
  BOTH,
  firstRings,
  isServing,
  KNOWN,
  MOVED,
  MOVING,
  NEW,
  nodesOf,
  type PlacedRings,
  REST,
  type RingPosition,
  STEPS,
  stageOf,
} from '../rebalancing/ring-transition.ts';
import { restartListings } from '../replication/listing.ts';
import { failAllRequests } from '../replication/requests.ts';
import { restartRequests } from '../replication/retries.ts';
import type { Outputs, QuorumState } from '../state.ts';
import { durableOf, queueWrite, usePlacement } from '../storage/store.ts';
import type { QuorumInput } from '../types.ts';
import { hasLostDisk } from './own-disk.ts';
import { reach } from './peers.ts';

type ChangeNodes = Extract<QuorumInput, { type: 'changeNodes' }>;
type RingMessage = Extract<MessageBody, { type: 'ring' }>;
/** The membership state that a node reports to its peers. */
type ReportedRings = Pick<PlacedRings, 'now' | 'next' | 'choice' | 'lost'>;

/** Handles an operator's request for a membership change. */
export function changeNodes(s: QuorumState, asked: ChangeNodes, out: Outputs): void {
  const { ref, nodes, lost, instead } = asked;
  const rings = s.latestRings;
  const answer = (outcome: 'unavailable' | 'changed' | 'other-change') =>
    void out.push({ type: 'answer', ref, answer: { outcome } });

  // A pending write may be about to record that the node has left, or is waiting to join again.
  if (!isServing(s) || rings.standing !== 'member') return answer('unavailable');

  const next = ringAfter(rings.now, nodes);
  const choice = 1 + Math.max(rings.choice, s.highestChoice);
  const newlyLost = lost.filter((id) => nodesOf(rings).includes(id));

  // A node stays lost while it is in the ring, because other nodes hold the keys whose replicas are all lost (see
  // `dropUnownedKeys`).
  const lostBefore = rings.lost.filter((id) => rings.now.ids.includes(id));
  if (rings.next === null) {
    // Initial members may have been started with different addresses. Only a new ring gives all of them the same ones.
    const areAddressesAgreed =
      rings.now.version > 1 || nodes.every(({ address, url }) => (address ?? url) === undefined);
    if (areAddressesAgreed && ringHashOf({ ...next, members: rings.now.members }) === next.mark) {
      return answer('changed');
    }
    const allLost = union(lostBefore, newlyLost);
    if (mayLoseLastCopy(rings.now, next, allLost)) return answer('other-change');
    want(s, { ...rings, next, step: KNOWN, choice: 0, lost: allLost });
  } else if (rings.next.mark === next.mark) {
    want(s, { ...rings, lost: union(rings.lost, newlyLost), choice: instead ? choice : rings.choice });
  } else if (instead && rings.step === KNOWN) {
    // The operator can revoke a `lost` declaration by including the node in the chosen ring.
    const stillLost = lostBefore.filter((id) => !next.ids.includes(id));
    want(s, { ...rings, next, choice, lost: union(stillLost, newlyLost) });
  } else if (mayFollow(rings, next, newlyLost)) {
    // The previous change may already be reported as done elsewhere, or may be blocked by a lost node. Let it finish
    // without the lost nodes, and queue this change.
    want(s, { ...rings, lost: union(rings.lost, newlyLost) });
    return void s.queuedChangeRequests.push(asked);
  } else {
    return answer('other-change');
  }

  s.changeRequests.set(ref, next.mark);
}

/** Whether the change in progress can finish without the nodes in `newlyLost`, and be followed by the ring `after`. */
function mayFollow({ now, next, step, lost }: PlacedRings, after: Placement, newlyLost: readonly NodeId[]): boolean {
  const leaving = now.ids.filter((id) => !next!.ids.includes(id));
  // A node that has left cannot return, so the second change would wait for it forever.
  if (leaving.some((id) => after.ids.includes(id))) return false;
  if (step === NEW) return true;
  return !mayLoseLastCopy(now, next!, union(lost, newlyLost)) && newlyLost.some((id) => next!.ids.includes(id));
}

/** Whether a leaving node could hold the last copy of a key, because all new replicas of that key are lost. */
function mayLoseLastCopy(now: Placement, next: Placement, lost: readonly NodeId[]): boolean {
  const isLeaving = (id: NodeId) => !next.ids.includes(id) && !lost.includes(id);
  const minReplicas = Math.min(next.minCopies, next.ids.length);
  return now.ids.some(isLeaving) && next.ids.filter((id) => lost.includes(id)).length >= minReplicas;
}

/** Handles a peer's report of its rings. */
export function onRing(
  s: QuorumState,
  from: NodeId,
  message: RingMessage & { readonly at: RingPosition },
  out: Outputs,
): void {
  const { at, asks } = message;
  const ownRings = s.latestRings;
  const theirs = reportedRingsOf(s, message);
  const isSame = theirs.now.mark === ownRings.now.mark;
  const isNextTaken = at.stage % STEPS.length >= BOTH;
  const isTaken = !isSame || isNextTaken;

  // A node that has left or has not joined yet may report an obsolete ring.
  const isSenderMember = (isNextTaken ? nodesOf({ ...ownRings, ...theirs }) : theirs.now.ids).includes(from);
  // Ignore a next ring that an operator has since replaced, which one peer may still report. Otherwise, a node that is
  // in only one of the two rings would keep switching between them.
  const isAbandoned = isSame && theirs.next !== null && !isNextTaken && theirs.choice < s.highestChoice;
  if (isSame && theirs.next !== null) s.highestChoice = Math.max(s.highestChoice, theirs.choice);

  if (ownRings.standing === 'new') {
    // This node may know a newer ring than the peer, if it lost only part of its log.
    if (isSenderMember && !isAbandoned && (theirs.next ?? theirs.now).version >= ownRings.now.version) {
      adoptRings(s, theirs, at);
    }
    // The members of that ring can report its successors.
    else if (theirs.now.version > ownRings.now.version) {
      want(s, firstRings(theirs.now, 'new'));
    }
  } else if (theirs.lost.includes(s.id) && theirs.now.version >= ownRings.now.version) {
    if (ownRings.standing === 'member') leave(s);
  } else if (ownRings.next !== null && [theirs.now.mark, theirs.next?.mark].includes(ownRings.next.mark)) {
    // The peer may have finished the change already. This node must learn of the lost nodes before it drops old copies.
    const choice = isSame ? Math.max(ownRings.choice, theirs.choice) : ownRings.choice;
    want(s, { ...ownRings, lost: union(ownRings.lost, theirs.lost), choice });

    // A peer at the step `known` can still switch to another next ring, if an operator makes a choice that this node
    // has not received yet.
    if (isTaken || theirs.choice === s.latestRings.choice) {
      s.peerStages.set(from, Math.max(at.stage, s.peerStages.get(from) ?? 0));
    }

    // After a disk loss, this node has forgotten steps that its peers saw it complete. They may be too far ahead to
    // accept its messages, so adopt their state.
    if (at.stage > stageOf(ownRings) + 1 && ownRings.standing === 'member' && hasLostDisk(s)) {
      adoptRings(s, isSame ? { ...theirs, lost: s.latestRings.lost } : theirs, at);
    }
  } else if (isSame && theirs.next !== null) {
    // There are two candidates for the next ring. Once all nodes have reached the step `known` for one of them, the
    // other can no longer be chosen.
    const isChosen = ownRings.step === KNOWN && (isTaken || theirs.choice > ownRings.choice);
    if (ownRings.next !== null && !isChosen) {
      report(s, ownRings.next, theirs.next, out);
    } else if (!nodesOf({ ...ownRings, ...theirs }).includes(s.id)) {
      waitAgain(s, theirs);
    } else if (ownRings.standing === 'member') {
      const choice = isTaken ? Math.max(ownRings.choice + 1, theirs.choice) : theirs.choice;
      want(s, { ...ownRings, ...theirs, choice, step: KNOWN });
      s.peerStages.set(from, at.stage);
    }
  } else if (!isSame && theirs.now.version === ownRings.now.version) {
    report(s, ownRings.now, theirs.now, out);
  } else if (theirs.now.version > ownRings.now.version && ownRings.standing === 'member') {
    if (nodesOf(ownRings).includes(from) || (hasLostDisk(s) && isSenderMember)) catchUp(s, theirs, at);
  }

  if (asks || at.stage < stageOf(s.rings)) sendRings(s, [from], out);
}

/** Periodically sends this node's rings to the peers that it waits for, and requests theirs. */
export function maybeAsk(s: QuorumState, now: number, out: Outputs): void {
  if (now < s.pollAt || s.latestMembership.topology !== null) return;
  s.pollAt = askAgainAt(s, now);
  if (!isChanging(s) || s.rebalance !== null) return;
  const others = awaited(s);
  if (others.length === 0) want(s, { ...s.latestRings, standing: 'member' });
  sendRings(s, others, out, true);
}

/**
 * Members poll often, because a change can advance at any moment. A joining node may wait for days, and is notified
 * when it is added.
 */
const askAgainAt = ({ settings, rings }: QuorumState, now: number): number =>
  now + Math.ceil(settings.requestTimeoutMs / (rings.standing === 'new' ? 1 : 8));

/** Whether this node is in a membership change or is waiting to join. */
export const isChanging = ({ rings, latestRings }: QuorumState): boolean =>
  latestRings.topology === undefined &&
  ((rings.step !== REST && rings.standing === 'member') || rings.standing === 'new');

/** Sends this node's rings to the given nodes. */
export function sendRings(s: QuorumState, to: readonly NodeId[], out: Outputs, asks = false): void {
  const { now, next, choice, lost } = s.rings;
  const others = to.filter((id) => id !== s.id);
  const message = { type: 'ring', now: planOf(now), next: next && planOf(next), choice, lost, asks } as const;
  if (others.length > 0) out.push({ type: 'send', to: others, message });
}

/** Puts the rings in `s.rings` into effect, which have just become durable. */
export function onRingsDurable(s: QuorumState, before: PlacedRings, now: number, out: Outputs): void {
  const after = s.rings;
  const hasLeft = after.standing === 'left' && before.standing !== 'left';
  if (hasLeft) out.push({ type: 'event', event: { type: 'left' } });

  const hasStageChanged = after.step !== before.step || after.next !== before.next;
  if (after.now !== before.now || (hasStageChanged && !hasLeft)) enter(s, before, now, out);
  if (hasLeft) {
    for (const ref of s.changeRequests.keys()) out.push({ type: 'answer', ref, answer: { outcome: 'unknown' } });
  }
  if (hasLeft) s.changeRequests.clear();
  if (hasLeft) for (const asked of s.queuedChangeRequests.splice(0)) changeNodes(s, asked, out);
  if (hasLeft) failAllRequests(s, out);
  if (hasLeft) s.rebalance = null;
  sendRings(s, union(nodesOf(before), nodesOf(after)), out);
}

/**
 * Advances to the next step once all peers have reached this one. A peer that is already ahead has verified that
 * condition.
 */
export function maybeAdvance(s: QuorumState): void {
  const { rings } = s;
  const { now, next, step, lost } = rings;
  if (rings.topology !== undefined) return;
  if (next === null || s.latestRings !== rings || rings.standing !== 'member' || s.rebalance !== null) return;

  const stage = stageOf(rings);
  const stages = awaited(s).map((id) => stageIn(s, id));
  const isPeerAhead = stages.some((each) => each > stage);
  if (!isPeerAhead && (stages.some((each) => each < stage) || onlyFollows(s))) return;
  if (step < NEW) return want(s, { ...rings, step: step + 1 });

  // A node in neither ring was joining until that change was cancelled. It was never a member, and can join later.
  const before = now.ids.includes(s.id) ? 'left' : 'new';
  const standing = next.ids.includes(s.id) ? 'member' : before;
  want(s, { now: next, next: null, step: REST, choice: 0, lost, standing });
}

/**
 * Whether this node must let others take the next step first. A joining node waits for the others at the step `known`,
 * because an operator may still choose another ring without its knowledge. A leaving node waits at the step `new`: it
 * is stopped once it has left, so all other nodes must first learn that it reached that step.
 */
function onlyFollows({ id, rings: { now, next, step, lost } }: QuorumState): boolean {
  const leaders = step === KNOWN ? now.ids : step === NEW ? next!.ids : [id];
  return !leaders.includes(id) && leaders.some((each) => !lost.includes(each));
}

const awaited = ({ id, rings }: QuorumState): readonly NodeId[] =>
  nodesOf(rings).filter((other) => other !== id && !rings.lost.includes(other));

const stageIn = ({ peerStages }: QuorumState, id: NodeId): number => peerStages.get(id) ?? 0;

/** Requests that the write at the end of this step persist these rings. */
function want(s: QuorumState, rings: PlacedRings): void {
  // The first epoch supersedes a step that was still being written.
  if (s.latestRings.topology !== undefined) return;
  const { next, lost, choice, step, standing } = s.latestRings;
  if (rings.next?.mark !== next?.mark || rings.choice !== choice) s.conflictingRings.clear();
  if (rings.next?.mark !== next?.mark || (step === KNOWN && rings.choice !== choice)) {
    s.peerStages.clear();
  } else if (rings.now.mark === s.latestRings.now.mark && rings.step === step && rings.standing === standing) {
    if (rings.lost.length === lost.length && rings.choice === choice) return;
  }
  s.latestRings = rings;
}

function enter(s: QuorumState, before: PlacedRings, now: number, out: Outputs): void {
  const { rings } = s;
  const { step } = rings;
  const hasFollowed = [before.now.mark, before.next?.mark].includes(rings.now.mark);
  const hasSkipped = stageOf(rings) > stageOf(before) + 1;
  const wasNew = before.standing === 'new' || !hasFollowed || hasSkipped;
  out.push({ type: 'event', event: { type: 'ring', version: (rings.next ?? rings.now).version, step: STEPS[step]! } });

  const placement = step === NEW ? rings.next! : rings.now;
  const previous = s.placement;
  const isOther = placement.mark !== previous.mark;
  usePlacement(s, placement, now);
  s.gcRound = null;
  s.pollAt = askAgainAt(s, now);
  if (isOther) restartListings(s, now, out);
  if (isOther || (step >= BOTH && before.step < BOTH)) restartRequests(s, previous, now, out);
  if (step === KNOWN || wasNew) reach(s, out);
  if (wasNew) s.rebalance = null;
  if (step === MOVING) startRebalance(s, now, out);
  if (step === REST || (wasNew && step !== MOVING)) dropUnownedKeys(s, wasNew);
  if (step !== REST) return;

  for (const [ref, mark] of s.changeRequests) {
    out.push({ type: 'answer', ref, answer: { outcome: mark === rings.now.mark ? 'changed' : 'other-change' } });
  }

  s.changeRequests.clear();
  s.conflictingRings.clear();
  if (rings.now.mark !== before.now.mark) s.highestChoice = 0;
  s.forgetPeersAt = now + 10 * s.settings.requestTimeoutMs;
  for (const asked of s.queuedChangeRequests.splice(0)) changeNodes(s, asked, out);
}

/**
 * Drops the records that this node no longer replicates, because their replicas have them. If the node has only just
 * learned of the ring, it converts them to hints instead. A record whose replicas are all lost is kept until the change
 * that removes those nodes transfers it.
 */
export function dropUnownedKeys(s: QuorumState, convertToHints = false): void {
  const unowned = [...s.tables.get(s.id)!.keys()].filter((key) => {
    const replicas = preferenceListOf(s.placement, key);
    return !replicas.includes(s.id) && replicas.some((id) => !s.rings.lost.includes(id));
  });
  if (convertToHints) {
    for (const key of unowned) {
      queueWrite(s, { home: preferenceListOf(s.placement, key)[0]!, key, record: durableOf(s, s.id, key) });
    }
  }
  purge(s, unowned);
}

/** Retries dropping old copies after the disk was full. */
export function dropAgain(s: QuorumState): void {
  if (!s.areDropsRefused || s.rings.step !== REST || s.rings.topology !== undefined) return;
  s.areDropsRefused = false;
  dropUnownedKeys(s);
}

/**
 * Adopts the rings that a peer reports. If they do not include this node, it has left if its current ring lists it, and
 * otherwise keeps waiting to join.
 */
function adoptRings(s: QuorumState, theirs: ReportedRings, { stage }: RingPosition): void {
  const step = stage % STEPS.length;
  // Repeat `moving`, because the node may have accepted writes that it must still transfer.
  if (nodesOf({ ...s.rings, ...theirs }).includes(s.id) && !theirs.lost.includes(s.id)) {
    want(s, { ...theirs, step: step === MOVED ? MOVING : step, standing: 'member' });
  } else if (s.rings.now.ids.includes(s.id)) {
    leave(s);
  }
}

/**
 * Handles a peer with a newer ring. A membership change waits for every member, so this normally means that this node
 * has been removed. The exception is a node that lost its disk: it may have adopted an obsolete ring, and it holds no
 * stale data, so it can safely adopt the newer ring.
 */
function catchUp(s: QuorumState, theirs: ReportedRings, at: RingPosition): void {
  if (!s.rings.now.ids.includes(s.id)) {
    waitAgain(s, theirs);
  } else if (hasLostDisk(s)) {
    adoptRings(s, theirs, at);
  } else {
    leave(s);
  }
}

/**
 * Marks this node as left. If it had reached `new` and is not in the next ring, it adopts that ring and so drops its
 * keys.
 */
function leave(s: QuorumState): void {
  const { now, next, step } = s.latestRings;
  const isReplaced = step === NEW && !next!.ids.includes(s.id);
  want(s, { ...s.latestRings, now: isReplaced ? next! : now, next: null, step: REST, choice: 0, standing: 'left' });
}

/** Returns a joining node to waiting after its change was cancelled. */
function waitAgain(s: QuorumState, { now }: ReportedRings): void {
  if (s.latestRings.standing !== 'left') want(s, firstRings(now, 'new'));
}

function report(s: QuorumState, ownRings: Placement, theirs: Placement, out: Outputs): void {
  if (s.conflictingRings.has(theirs.mark)) return;
  s.conflictingRings.set(theirs.mark, theirs.ids);
  out.push({
    type: 'event',
    event: { type: 'conflict', version: ownRings.version, nodes: [ownRings.ids, theirs.ids] },
  });
}

function reportedRingsOf({ placement, rings }: QuorumState, { now, next, choice, lost }: RingMessage): ReportedRings {
  // Reuse known placements, because building one is slow and most messages report the same two rings.
  const known = [rings.now, rings.next];
  const ringOf = (plan: RingPlan): Placement => {
    const mark = ringHashOf(plan);
    return known.find((ring) => ring?.mark === mark) ?? placementOf(placement, plan);
  };
  return { now: ringOf(now), next: next === null ? null : ringOf(next), choice, lost };
}

const union = (a: readonly NodeId[], b: readonly NodeId[]): readonly NodeId[] => [...new Set([...a, ...b])];
