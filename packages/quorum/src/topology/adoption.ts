/** Stores a decided epoch, and puts it into effect once it is durable. */
import { below } from '@dsys/core';
import {
  type Placement,
  placementOf,
  type RingPlan,
  ringHashOf,
  withAddresses,
  withPrefixes,
} from '../configuration/cluster.ts';
import { startRebalance } from '../rebalancing/rebalance.ts';
import { BOTH, NEW, nodesOf, type PlacedRings, STEPS } from '../rebalancing/ring-transition.ts';
import { hasWork } from '../rebalancing/transfer-plan.ts';
import { unansweredMs } from '../replication/failure-detector.ts';
import { restartListings } from '../replication/listing.ts';
import { failAllRequests } from '../replication/requests.ts';
import { restartRequests } from '../replication/retries.ts';
import type { Outputs, QuorumState } from '../state.ts';
import { recordCountOf, usePlacement } from '../storage/store.ts';
import { sendDurableResponses } from './acceptor.ts';
import { peersOf, sendProgress } from './barrier.ts';
import { reach } from './peers.ts';
import { onRingsDurable } from './pre-epoch-changes.ts';
import { finishRequests } from './requests.ts';
import type { StoredTopology } from './state.ts';
import { completeRingOf, diskOf, idsOf, isAdmitted, isSettled, participantsOf, type Topology } from './topology.ts';

/** Requests that the write at the end of this step persist a newer epoch. A proposer `announces` it to all nodes. */
export function learn(
  s: QuorumState,
  topology: Topology,
  out: Outputs,
  { announces = false }: { readonly announces?: boolean } = {},
): void {
  const { id, control, latestMembership: before } = s;
  if (announces) {
    const to = [...new Set([...nodesOf(s.latestRings), ...participantsOf(topology)])].filter((other) => other !== id);
    if (to.length > 0) out.push({ type: 'send', to, message: { type: 'decided', topology } });
  }

  // An epoch that has refilled or newly admitted this disk supersedes the record of its loss.
  if (
    s.history.hasForgotten &&
    isRecordedAsFilled(s, topology) &&
    (before.topology !== null || diskOf(topology, id)!.since > 0)
  ) {
    s.history = { ...s.history, hasForgotten: false };
  }

  store(s, { diskId: before.diskId, topology, promised: null, vote: null, hasLeft: hasLeftIn(s, topology) });
  Object.assign(control, { attempt: null, round: 0, outbids: 0, proposeAt: null, responses: [] });
}

const isRecordedAsFilled = ({ id, latestMembership }: QuorumState, topology: Topology | null): boolean =>
  isAdmitted(topology, id, latestMembership.diskId) && diskOf(topology!, id)!.state === 'filled';

function store(s: QuorumState, stored: StoredTopology): void {
  s.latestMembership = stored;
  s.latestRings = ringsOf(s.id, s.initialPlacement, stored, s.latestRings);
}

/** Whether this disk must never serve again, because its records could resurrect values that were deleted since. */
function hasLeftIn(s: QuorumState, topology: Topology): boolean {
  const { id, latestMembership: before } = s;
  if (isAdmitted(topology, id, before.diskId)) return before.hasLeft && !idsOf(topology.target).includes(id);
  if (before.hasLeft || s.latestRings.standing === 'left') return true;

  const hasRecords = recordCountOf(s) > 0;
  if (before.topology === null) {
    return (
      s.latestRings.standing === 'member' &&
      (topology.lost.includes(id) || (s.wasInitialized && hasRecords && !participantsOf(topology).includes(id)))
    );
  }
  if (!isAdmitted(before.topology, id, before.diskId)) return false;

  // A joining node whose change was cancelled can join later, if it has received no keys and has no successor.
  const wasJoining = !idsOf([
    ...before.topology.now.members,
    ...completeRingOf(before.topology).members,
    ...before.topology.draining,
  ]).includes(id);
  return !wasJoining || hasRecords || diskOf(topology, id) !== undefined;
}

/** Derives the membership state from an epoch. It reuses the placements in `known`, which cache preference lists. */
export function ringsOf(
  id: string,
  initialPlacement: Placement,
  stored: StoredTopology,
  known?: PlacedRings,
): PlacedRings {
  const topology = stored.topology!;
  const { now, next, step, lost, prefixes } = topology;
  const rules = withPrefixes(initialPlacement, prefixes);

  const placed = (plan: RingPlan): Placement => {
    const mark = ringHashOf(plan);
    const same = [known?.now, known?.next].find(
      (ring) => ring?.mark === mark && ring.ranges.length === rules.ranges.length,
    );
    return same ?? withAddresses(placementOf(rules, plan), initialPlacement);
  };

  const standing = stored.hasLeft ? 'left' : isAdmitted(topology, id, stored.diskId) ? 'member' : 'new';
  const { diskId } = stored;
  return {
    now: placed(now),
    next: next && placed(next),
    step,
    choice: 0,
    lost,
    standing,
    topology,
    diskId,
    isSettled: isSettled(topology),
  };
}

/** Puts the submitted membership state into effect if the write `id` has made it durable. */
export function onMembershipPersisted(s: QuorumState, id: number, now: number, out: Outputs): void {
  const { rings: before, issuedRings, issuedMembership } = s;
  if (issuedRings === null || issuedMembership === null || id < s.membershipWriteId) return;
  s.rings = issuedRings;
  s.durableMembership = issuedMembership;
  if (s.rings !== before) (s.rings.topology === undefined ? onRingsDurable : adopt)(s, before, now, out);
  if (s.control.responses.length > 0) sendDurableResponses(s, out);
}

/** Puts the epoch in `s.rings` into effect. `before` is the previous state, or null after a restart. */
export function adopt(s: QuorumState, before: PlacedRings | null, now: number, out: Outputs): void {
  const { id, rings } = s;
  const topology = rings.topology!;
  const isMember = rings.standing === 'member';
  const previous = s.placement;
  if (isMember) s.incarnation = diskOf(topology, id)!.incarnation;
  usePlacement(s, rings.step === NEW ? rings.next! : rings.now, now);
  s.gcRound = null;
  s.refill = null;
  s.rebalance = null;
  s.pollAt = now;
  s.control.isPrefixUsed = false;

  for (const known of [s.control.reports, s.unansweredSince, s.suspected]) {
    for (const peer of [...known.keys()]) if (!nodesOf(rings).includes(peer)) known.delete(peer);
  }

  // The transport already has the addresses of the first ring.
  if (!isMember || rings.now.version > 1 || rings.next !== null) reach(s, out, before?.topology);
  s.forgetPeersAt =
    before !== null && nodesOf(before).some((peer) => !nodesOf(rings).includes(peer))
      ? now + 10 * s.settings.requestTimeoutMs
      : s.forgetPeersAt;
  if (before !== null) emitEvents(s, before, out);

  if (!isMember) {
    failAllRequests(s, out);
  } else if (
    before !== null &&
    (previous !== s.placement || (rings.step >= BOTH && before.step < BOTH) || hasOtherDisks(before, topology))
  ) {
    restartRequests(s, previous, now, out);
  }

  if (isMember && before !== null) restartListings(s, now, out);
  if (isMember && hasWork(topology)) startRebalance(s, now, out);

  // Calls that `pre-epoch-changes.ts` was serving when the first epoch overrode it.
  for (const ref of [...s.changeRequests.keys(), ...s.queuedChangeRequests.splice(0).map((request) => request.ref)]) {
    out.push({ type: 'answer', ref, answer: { outcome: 'unknown' } });
  }

  s.changeRequests.clear();
  s.conflictingRings.clear();
  finishRequests(s, out);

  // Report to the barrier, or request admission, without waiting for the next poll.
  if (!rings.isSettled || !isMember) sendProgress(s, peersOf(s), out);
}

/**
 * Whether pending requests must start over: responses from a replaced or lost disk no longer count, and a disk that is
 * now filled has ignored reads so far.
 */
function hasOtherDisks({ topology: before }: PlacedRings, after: Topology): boolean {
  if (before === undefined) return after.epoch > 1 || after.lost.length > 0;
  return before.disks.some(({ id, diskId, state }) => {
    const disk = diskOf(after, id);
    return disk?.diskId !== diskId || (state !== 'filled' && disk.state === 'filled');
  });
}

function emitEvents({ id, rings, settings, history }: QuorumState, before: PlacedRings, out: Outputs): void {
  if (rings.standing === 'left' && before.standing !== 'left') out.push({ type: 'event', event: { type: 'left' } });
  if (rings.standing === 'new' || (rings.standing === 'left' && before.standing !== 'member')) return;

  const isAnnounced = settings.incarnation > 1 || history.hasForgotten;
  if (before.standing !== 'member' && diskOf(rings.topology!, id)!.state !== 'filled' && !isAnnounced) {
    out.push({ type: 'event', event: { type: 'forgot', reason: 'replaced' } });
  }

  if (rings.step !== before.step || rings.now.mark !== before.now.mark || rings.next?.mark !== before.next?.mark) {
    out.push({
      type: 'event',
      event: { type: 'ring', version: (rings.next ?? rings.now).version, step: STEPS[rings.step]! },
    });
  }
}

/** Takes a new disk ID if the disk has turned out to be an old copy. The node is then admitted and refilled again. */
export function maybeRenewDisk(s: QuorumState): void {
  if (!s.history.hasForgotten || !isRecordedAsFilled(s, s.latestMembership.topology)) return;
  const diskId = 1 + ((s.latestMembership.diskId + s.settings.diskId + below(s.random, 2 ** 32)) % (2 ** 48 - 1));
  store(s, { ...s.latestMembership, diskId, promised: null, vote: null });
  s.control.responses = [];
}

/**
 * Lets a leaving node finish by itself if it has deleted all its copies and no peer has responded for a long time. The
 * others may have completed the change and removed it from their transports.
 */
export function maybeLeaveAlone(s: QuorumState, now: number): void {
  const { topology, standing, next } = s.rings;
  if (!topology?.isCleaning || standing !== 'member' || s.rings !== s.latestRings) return;
  if (idsOf([...next!.members, ...topology.target]).includes(s.id) || s.rebalance !== null || recordCountOf(s) > 0) {
    return;
  }
  if (next!.ids.every((id) => unansweredMs(s, id, now) >= 10 * s.settings.requestTimeoutMs)) {
    store(s, { ...s.latestMembership, hasLeft: true });
  }
}
