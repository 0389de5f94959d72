/** Takes a node from ring to ring, step by step: `ring-transition.ts` has the steps. */
import type { NodeId } from '@dsys/transport';
import {
  homeOf,
  markOf,
  type Placement,
  placementOf,
  planOf,
  type QuorumMember,
  type RingPlan,
  ringAfter,
} from './cluster.js';
import { beginAnew, endAll } from './coordinator.js';
import { countAnew, durableOf, keep } from './disk.js';
import type { MessageBody } from './message.js';
import { beginMoving } from './rebalance.js';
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
} from './ring-transition.js';
import type { Outputs, QuorumState } from './state.js';
import { forget } from './tombstone-gc.js';
import type { QuorumInput } from './types.js';

type ChangeNodes = Extract<QuorumInput, { type: 'changeNodes' }>;
type RingMessage = Extract<MessageBody, { type: 'ring' }>;
/** The rings as a node tells others of them. */
type Told = Omit<PlacedRings, 'step' | 'standing'>;

/** An operator asks for other nodes. */
export function changeNodes(s: QuorumState, asked: ChangeNodes, out: Outputs): void {
  const { ref, nodes, lost, instead } = asked;
  const rings = s.ringsWanted;
  const answer = (outcome: 'unavailable' | 'changed' | 'other-change') =>
    void out.push({ type: 'answer', ref, answer: { outcome } });
  // The disk may be about to hold that the node has left, or waits again.
  if (!isServing(s) || rings.standing !== 'member') return answer('unavailable');
  const next = ringAfter(rings.now, nodes);
  const choice = 1 + Math.max(rings.choice, s.choiceHeard);
  const gone = lost.filter((id) => nodesOf(rings).includes(id));
  // A node that was given up stays so while the ring has it: keys whose homes are all gone wait on other nodes (`leaveBehind`).
  const goneBefore = rings.lost.filter((id) => rings.now.ids.includes(id));
  if (rings.next === null) {
    // The nodes of the first ring may have been started with other addresses than this one: only a new ring gives them all the same.
    const isToldToAll = rings.now.version > 1 || nodes.every(({ address, url }) => (address ?? url) === undefined);
    if (isToldToAll && markOf({ ...next, members: rings.now.members }) === next.mark) return answer('changed');
    const allGone = union(goneBefore, gone);
    if (mayLoseLastCopy(rings.now, next, allGone)) return answer('other-change');
    want(s, { ...rings, next, step: KNOWN, choice: 0, lost: allGone });
  } else if (rings.next.mark === next.mark)
    want(s, { ...rings, lost: union(rings.lost, gone), choice: instead ? choice : rings.choice });
  else if (instead && rings.step === KNOWN) {
    // The operator may take back that a node is gone, by naming it in the ring that they choose.
    const stillGone = goneBefore.filter((id) => !next.ids.includes(id));
    want(s, { ...rings, next, choice, lost: union(stillGone, gone) });
  } else if (mayFollow(rings, next, gone)) {
    // Another node may already have said that the change before is done, or that one needs a node which is gone for good. It ends without
    // such nodes, and this one follows.
    want(s, { ...rings, lost: union(rings.lost, gone) });
    return void s.nextChanges.push(asked);
  } else return answer('other-change');
  s.changing.set(ref, next.mark);
}

/** Whether the change that is under way can end without the nodes that are `gone`, and the ring `after` follow it. */
function mayFollow({ now, next, step, lost }: PlacedRings, after: Placement, gone: readonly NodeId[]): boolean {
  const leaving = now.ids.filter((id) => !next!.ids.includes(id));
  // A node that has left can't come back: the second change would wait for it for ever.
  if (leaving.some((id) => after.ids.includes(id))) return false;
  if (step === NEW) return true;
  return !mayLoseLastCopy(now, next!, union(lost, gone)) && gone.some((id) => next!.ids.includes(id));
}

/** A node that leaves would take the last copy of a key with it, where all new homes of that key are gone. */
function mayLoseLastCopy(now: Placement, next: Placement, lost: readonly NodeId[]): boolean {
  const isLeaving = (id: NodeId) => !next.ids.includes(id) && !lost.includes(id);
  const leastHomes = Math.min(next.leastCopies, next.ids.length);
  return now.ids.some(isLeaving) && next.ids.filter((id) => lost.includes(id)).length >= leastHomes;
}

/** Another node tells where it stands. */
export function onRing(
  s: QuorumState,
  from: NodeId,
  message: RingMessage & { readonly at: RingPosition },
  out: Outputs,
): void {
  const { at, asks } = message;
  const mine = s.ringsWanted;
  const theirs = toldIn(s, message);
  const isSame = theirs.now.mark === mine.now.mark;
  const isNextTaken = at.stage % STEPS.length >= BOTH;
  const isTaken = !isSame || isNextTaken;
  // A node that left, or is yet to join, may tell of a ring that others have long replaced.
  const isOfTheirs = (isNextTaken ? nodesOf({ ...mine, ...theirs }) : theirs.now.ids).includes(from);
  // One node may not have heard of a choice that all others know. A node that is to join by the one and not by the other would go back
  // and forth between them, as fast as its disk can write.
  const isGivenUp = isSame && theirs.next !== null && !isNextTaken && theirs.choice < s.choiceHeard;
  if (isSame && theirs.next !== null) s.choiceHeard = Math.max(s.choiceHeard, theirs.choice);
  if (mine.standing === 'new') {
    // This node may know a newer ring than the other one, if it lost only a part of its log.
    if (isOfTheirs && !isGivenUp && (theirs.next ?? theirs.now).version >= mine.now.version) believe(s, theirs, at);
    // The nodes of that ring can tell where the store went from there.
    else if (theirs.now.version > mine.now.version) want(s, firstRings(theirs.now, 'new'));
  } else if (theirs.lost.includes(s.id) && theirs.now.version >= mine.now.version) {
    if (mine.standing === 'member') leave(s);
  } else if (mine.next !== null && [theirs.now.mark, theirs.next?.mark].includes(mine.next.mark)) {
    // The other node may have ended the change already: this one must know the lost nodes before it drops old copies.
    const choice = isSame ? Math.max(mine.choice, theirs.choice) : mine.choice;
    want(s, { ...mine, lost: union(mine.lost, theirs.lost), choice });
    // A node that only knows of the ring may since have taken another one, by a choice of which this one has not heard.
    if (isTaken || theirs.choice === s.ringsWanted.choice)
      s.stages.set(from, Math.max(at.stage, s.stages.get(from) ?? 0));
    // Others count the steps that it took before it lost its disk, and may be too far ahead to hear it.
    if (at.stage > stageOf(mine) + 1 && mine.standing === 'member' && hasLostDisk(s))
      believe(s, isSame ? { ...theirs, lost: s.ringsWanted.lost } : theirs, at);
  } else if (isSame && theirs.next !== null) {
    // Two rings are to follow. Once all nodes knew one of them, the other one can't be taken any more.
    const isChosen = mine.step === KNOWN && (isTaken || theirs.choice > mine.choice);
    if (mine.next !== null && !isChosen) report(s, mine.next, theirs.next, out);
    else if (!nodesOf({ ...mine, ...theirs }).includes(s.id)) waitAgain(s, theirs);
    else if (mine.standing === 'member') {
      const choice = isTaken ? Math.max(mine.choice + 1, theirs.choice) : theirs.choice;
      want(s, { ...mine, ...theirs, choice, step: KNOWN });
      s.stages.set(from, at.stage);
    }
  } else if (!isSame && theirs.now.version === mine.now.version) report(s, mine.now, theirs.now, out);
  else if (theirs.now.version > mine.now.version && mine.standing === 'member')
    if (nodesOf(mine).includes(from) || (hasLostDisk(s) && isOfTheirs)) catchUp(s, theirs, at);
  if (asks || at.stage < stageOf(s.rings)) tell(s, [from], out);
}

/** Asks those for whom this node waits where they are, and tells them where it is. */
export function maybeAsk(s: QuorumState, now: number, out: Outputs): void {
  if (now < s.askAt) return;
  s.askAt = askAgainAt(s, now);
  if (!isChanging(s) || s.moving !== null) return;
  const others = awaited(s);
  if (others.length === 0) want(s, { ...s.ringsWanted, standing: 'member' });
  tell(s, others, out, true);
}

/** A change may go on at any moment. A node that is to join may wait for days, and hears of the change that lets it in. */
const askAgainAt = ({ settings, rings }: QuorumState, now: number): number =>
  now + Math.ceil(settings.requestTimeoutMs / (rings.standing === 'new' ? 1 : 8));

/** Nodes that have left are peers for a while longer: they may have to hear that all is done. */
export function maybeForgetPeers(s: QuorumState, now: number, out: Outputs): void {
  if (s.forgetPeersAt === null || now < s.forgetPeersAt) return;
  s.forgetPeersAt = null;
  if (s.rings.standing === 'member') reach(s, out);
}

/** Whether this node may have to wait for others. */
export const isChanging = ({ rings }: QuorumState): boolean =>
  (rings.step !== REST && rings.standing === 'member') || rings.standing === 'new';

/** Tells these nodes where this one stands. */
export function tell(s: QuorumState, to: readonly NodeId[], out: Outputs, asks = false): void {
  const { now, next, choice, lost } = s.rings;
  const others = to.filter((id) => id !== s.id);
  const message = { type: 'ring', now: planOf(now), next: next && planOf(next), choice, lost, asks } as const;
  if (others.length > 0) out.push({ type: 'send', to: others, message });
}

/** The disk may have the rings that it was asked to hold: then the node goes by them from now on. */
export function onRingsKept(s: QuorumState, id: number, now: number, out: Outputs): void {
  const { rings: before, ringsAsked: after } = s;
  if (after === null || after === before || id < s.ringsAskedBy) return;
  s.rings = after;
  const hasLeft = after.standing === 'left' && before.standing !== 'left';
  if (hasLeft) out.push({ type: 'event', event: { type: 'left' } });
  const isElsewhere = after.step !== before.step || after.next !== before.next;
  if (after.now !== before.now || (isElsewhere && !hasLeft)) enter(s, before, now, out);
  if (hasLeft) for (const ref of s.changing.keys()) out.push({ type: 'answer', ref, answer: { outcome: 'unknown' } });
  if (hasLeft) s.changing.clear();
  if (hasLeft) for (const asked of s.nextChanges.splice(0)) changeNodes(s, asked, out);
  if (hasLeft) endAll(s, out);
  if (hasLeft) s.moving = null;
  tell(s, union(nodesOf(before), nodesOf(after)), out);
}

/** Takes the next step, once all others are as far. Where one is further, it has seen to that. */
export function maybeGoOn(s: QuorumState): void {
  const { rings } = s;
  const { now, next, step, lost } = rings;
  if (next === null || s.ringsWanted !== rings || rings.standing !== 'member' || s.moving !== null) return;
  const stage = stageOf(rings);
  const stages = awaited(s).map((id) => stageIn(s, id));
  const isLed = stages.some((each) => each > stage);
  if (!isLed && (stages.some((each) => each < stage) || onlyFollows(s))) return;
  if (step < NEW) return want(s, { ...rings, step: step + 1 });
  // A node in neither ring was to join until its own operator gave that up: it never was in the store, and can join later.
  const before = now.ids.includes(s.id) ? 'left' : 'new';
  const standing = next.ids.includes(s.id) ? 'member' : before;
  want(s, { now: next, next: null, step: REST, choice: 0, lost, standing });
}

/**
 * Two steps are taken first by others. Until a ring is taken, operators may choose another one, of which a node that is yet to join may not
 * hear. And an operator stops a node once that has left: all others must know before that it is as far as they.
 */
function onlyFollows({ id, rings: { now, next, step, lost } }: QuorumState): boolean {
  const leaders = step === KNOWN ? now.ids : step === NEW ? next!.ids : [id];
  return !leaders.includes(id) && leaders.some((each) => !lost.includes(each));
}

const awaited = ({ id, rings }: QuorumState): readonly NodeId[] =>
  nodesOf(rings).filter((other) => other !== id && !rings.lost.includes(other));

const stageIn = ({ stages }: QuorumState, id: NodeId): number => stages.get(id) ?? 0;

/** Has the disk hold these rings, by the write that ends the step. */
function want(s: QuorumState, rings: PlacedRings): void {
  const { next, lost, choice, step, standing } = s.ringsWanted;
  if (rings.next?.mark !== next?.mark || rings.choice !== choice) s.conflicts.clear();
  if (rings.next?.mark !== next?.mark || (step === KNOWN && rings.choice !== choice)) s.stages.clear();
  else if (rings.now.mark === s.ringsWanted.now.mark && rings.step === step && rings.standing === standing)
    if (rings.lost.length === lost.length && rings.choice === choice) return;
  s.ringsWanted = rings;
}

function enter(s: QuorumState, before: PlacedRings, now: number, out: Outputs): void {
  const { rings } = s;
  const { step } = rings;
  const hasFollowed = [before.now.mark, before.next?.mark].includes(rings.now.mark);
  const hasSkipped = stageOf(rings) > stageOf(before) + 1;
  const wasNew = before.standing === 'new' || !hasFollowed || hasSkipped;
  out.push({ type: 'event', event: { type: 'ring', version: (rings.next ?? rings.now).version, step: STEPS[step]! } });
  const placement = step === NEW ? rings.next! : rings.now;
  const isOther = placement.mark !== s.placement.mark;
  s.placement = placement;
  s.collection = null;
  s.askAt = askAgainAt(s, now);
  if (isOther) countAnew(s);
  if (isOther || (step >= BOTH && before.step < BOTH)) beginAnew(s, now, out);
  if (step === KNOWN || wasNew) reach(s, out);
  if (wasNew) s.moving = null;
  if (step === MOVING) beginMoving(s);
  if (step === REST || (wasNew && step !== MOVING)) leaveBehind(s, wasNew);
  if (step !== REST) return;
  for (const [ref, mark] of s.changing)
    out.push({ type: 'answer', ref, answer: { outcome: mark === rings.now.mark ? 'changed' : 'other-change' } });
  s.changing.clear();
  s.conflicts.clear();
  if (rings.now.mark !== before.now.mark) s.choiceHeard = 0;
  s.forgetPeersAt = now + 10 * s.settings.requestTimeoutMs;
  for (const asked of s.nextChanges.splice(0)) changeNodes(s, asked, out);
}

/**
 * Drops the records of which the node is no home any more: all homes have them. Where the node had only now heard of its ring, it keeps
 * them for one of these instead. A record whose homes are all gone for good stays: the change that leaves these out gives it to others.
 */
export function leaveBehind(s: QuorumState, areTheyMissed = false): void {
  const strays = [...s.shelves.get(s.id)!.keys()].filter((key) => {
    const home = homeOf(s.placement, key);
    return !home.includes(s.id) && home.some((id) => !s.rings.lost.includes(id));
  });
  if (areTheyMissed)
    for (const key of strays) keep(s, { home: homeOf(s.placement, key)[0]!, key, record: durableOf(s, s.id, key) });
  forget(s, strays);
}

/** Drops them once more, where the disk was full. */
export function dropAgain(s: QuorumState): void {
  if (!s.areDropsRefused || s.rings.step !== REST) return;
  s.areDropsRefused = false;
  leaveBehind(s);
}

/**
 * A node that has just begun takes the word of others for the ring that there is. It waits where that has no place for it yet; but if it
 * was a node of the ring with which it began, it has left.
 */
function believe(s: QuorumState, theirs: Told, { stage }: RingPosition): void {
  const step = stage % STEPS.length;
  // It may have taken writes before it was told, and has yet to give these away.
  if (nodesOf({ ...s.rings, ...theirs }).includes(s.id) && !theirs.lost.includes(s.id))
    want(s, { ...theirs, step: step === MOVED ? MOVING : step, standing: 'member' });
  else if (s.rings.now.ids.includes(s.id)) leave(s);
}

/**
 * Nobody goes on so far without a node, unless that has left. Only one that lost its disk may have believed in a ring that was old
 * already, and has nothing that could be too old for a newer one.
 */
function catchUp(s: QuorumState, theirs: Told, at: RingPosition): void {
  if (!s.rings.now.ids.includes(s.id)) waitAgain(s, theirs);
  else if (hasLostDisk(s)) believe(s, theirs, at);
  else leave(s);
}

/** Whether the node's disk is a replacement, or has lost writes. */
export const hasLostDisk = ({ settings, memory }: QuorumState): boolean =>
  settings.incarnation > 1 || memory.hasForgotten;

/** A node that has left waits for no ring. Where others have gone on since it gave away its keys, it drops these. */
function leave(s: QuorumState): void {
  const { now, next, step } = s.ringsWanted;
  const isReplaced = step === NEW && !next!.ids.includes(s.id);
  want(s, { ...s.ringsWanted, now: isReplaced ? next! : now, next: null, step: REST, choice: 0, standing: 'left' });
}

/** A node was to join, and the others have given that up. */
function waitAgain(s: QuorumState, { now }: Told): void {
  if (s.ringsWanted.standing !== 'left') want(s, firstRings(now, 'new'));
}

function report(s: QuorumState, mine: Placement, theirs: Placement, out: Outputs): void {
  if (s.conflicts.has(theirs.mark)) return;
  s.conflicts.set(theirs.mark, theirs.ids);
  out.push({
    type: 'event',
    event: { type: 'conflict', version: mine.version, nodes: [mine.ids, theirs.ids] },
  });
}

/** Has the transport reach all nodes, where these have addresses. */
export function reach({ rings: { now, next } }: QuorumState, out: Outputs): void {
  const all = new Map<NodeId, QuorumMember>(now.members.map((member) => [member.id, member]));
  for (const member of next?.members ?? [])
    if (member.address !== undefined || !all.has(member.id)) all.set(member.id, member);
  const members = [...all.values()];
  if (members.some(({ address }) => address !== undefined))
    out.push({ type: 'peers', peers: members.map(({ id, address = '' }) => ({ id, address })) });
}

function toldIn({ placement, rings }: QuorumState, { now, next, choice, lost }: RingMessage): Told {
  // To place the points of a ring takes a while, and most messages tell of the same two.
  const known = [rings.now, rings.next];
  const ringOf = (plan: RingPlan): Placement => {
    const mark = markOf(plan);
    return known.find((ring) => ring?.mark === mark) ?? placementOf(placement, plan);
  };
  return { now: ringOf(now), next: next === null ? null : ringOf(next), choice, lost };
}

const union = (a: readonly NodeId[], b: readonly NodeId[]): readonly NodeId[] => [...new Set([...a, ...b])];
