/** Validates the sender and the epoch of a topology message, and passes it to the role that handles it. */
import type { NodeId } from '@dsys/transport';
import { ringHashOf } from '../configuration/cluster.ts';
import type { MessageBody } from '../message.ts';
import { resendTo } from '../rebalancing/rebalance.ts';
import { nodesOf, placeOf, type RingPosition } from '../rebalancing/ring-transition.ts';
import type { Outputs, QuorumState } from '../state.ts';
import { onBallot } from './acceptor.ts';
import { learn } from './adoption.ts';
import { sendProgress } from './barrier.ts';
import { hasStableRing, onFirstProgress } from './first-epoch.ts';
import { onCompetingBallot, onResponse } from './proposer.ts';
import { type BallotMessage, epochOf, type Progress, type TopologyMessage } from './state.ts';
import { compareEpochs, type Epoch, idsOf, isAdmitted, participantsOf, type Topology } from './topology.ts';

/** Whether the message belongs to the agreement on the topology. */
export const isTopologyMessage = <Message extends MessageBody>(
  message: Message,
): message is Extract<Message, TopologyMessage> => 'base' in message || message.type === 'decided';

/** Handles a topology message. `at` is the sender's position, which has the ID of its disk. */
export function onTopologyMessage(
  s: QuorumState,
  from: NodeId,
  message: TopologyMessage,
  at: RingPosition,
  now: number,
  out: Outputs,
): void {
  if (message.type === 'decided') return onDecided(s, from, message.topology, at, out);
  if (message.type === 'progress') return onProgress(s, from, { ...message, diskId: at.diskId! }, now, out);
  if (compareEpochs(message.base, epochOf(s.latestMembership.topology)) !== 0) {
    return exchangeEpochs(s, from, message.base, out);
  }
  if (!mayTakePart(s, from, message, at)) return;
  if (message.type !== 'prepare' && message.type !== 'accept') return onResponse(s, from, message, now, out);
  if (from !== s.id) onCompetingBallot(s, message, now);
  onBallot(s, from, message, out);
}

/** Whether both this node and the sender are acceptors for the next epoch, and the message belongs to that epoch. */
function mayTakePart(s: QuorumState, from: NodeId, message: BallotMessage, at: RingPosition): boolean {
  const { topology, diskId } = s.latestMembership;
  const isRequest = message.type === 'prepare' || message.type === 'accept';
  if (isRequest && message.ballot.id !== from) return false;
  if (message.type === 'accept' && message.value.epoch !== message.base.epoch + 1) return false;
  if (topology !== null) {
    return isAdmitted(topology, s.id, diskId) && (from === s.id || isAdmitted(topology, from, at.diskId));
  }

  const { now, lost } = s.rings;
  if (message.type === 'accept' && ringHashOf(message.value.now) !== now.mark) return false;

  const { stage, mark } = placeOf(s.rings);
  return hasStableRing(s) && at.stage === stage && at.mark === mark && now.ids.includes(from) && !lost.includes(from);
}

function onDecided(s: QuorumState, from: NodeId, theirs: Topology, at: RingPosition, out: Outputs): void {
  const { topology: ownTopology, diskId, vote } = s.latestMembership;
  if (ownTopology === null) {
    // A member accepts an epoch from another member, or one that lists it. Other nodes serve nothing until admitted.
    const isKnown = nodesOf(s.rings).includes(from) && !s.rings.lost.includes(from);
    if (isKnown || s.rings.standing !== 'member' || participantsOf(theirs).includes(s.id)) learn(s, theirs, out);
    return;
  }

  if (isAdmitted(ownTopology, s.id, diskId)) {
    if (!participantsOf(ownTopology).includes(from)) return;
    if (theirs.origin !== ownTopology.origin) return reportConflict(s, ownTopology, theirs, out);
    // A lost node can force an epoch together with empty disks. They must not pass it on to the store that it has left.
    if (theirs.forced > (vote?.value ?? ownTopology).forced && !isAdmitted(ownTopology, from, at.diskId)) return;
  }

  if (compareEpochs(theirs, ownTopology) > 0) learn(s, theirs, out);
}

/** Reports that two stores with the same name have met. They ignore each other. */
function reportConflict(s: QuorumState, ownTopology: Topology, theirs: Topology, out: Outputs): void {
  const nodes = [idsOf(ownTopology.now.members), idsOf(theirs.now.members)];
  if (s.conflictingRings.size > 0) return;
  s.conflictingRings.set(ringHashOf(theirs.now), nodes[1]!);
  out.push({ type: 'event', event: { type: 'conflict', version: ownTopology.now.version, nodes } });
}

function onProgress(
  s: QuorumState,
  from: NodeId,
  report: Progress & { readonly diskId: number },
  now: number,
  out: Outputs,
): void {
  const { topology } = s.latestMembership;
  const order = compareEpochs(report.base, epochOf(topology));
  const isKnown = nodesOf(s.latestRings).includes(from);
  const last = s.control.reports.get(from);
  if (topology !== null && order === 0 && (last === undefined || compareEpochs(last.base, topology) < 0)) {
    resendTo(s, from, now, out);
  }

  // Before the first epoch, a report counts as confirmation that the sender has none either.
  if (isKnown && (topology !== null || order === 0) && !isOutdated(s, from, report)) {
    s.control.reports.set(from, report);
  }

  if (isKnown && topology === null && order === 0) onFirstProgress(s, from, report, now, out);
  if (order < 0) {
    sendEpoch(s, from, out);
  } else if (report.asks || order > 0) {
    sendProgress(s, [from], out);
  }
}

/** Whether a reordered report would replace a later one. */
function isOutdated({ control }: QuorumState, from: NodeId, report: Progress & { readonly diskId: number }): boolean {
  const last = control.reports.get(from);
  return last?.diskId === report.diskId && compareEpochs(report.base, last.base) < 0;
}

/** Sends this node's epoch to a peer that is behind, or asks a peer that is ahead for its epoch. */
function exchangeEpochs(s: QuorumState, peer: NodeId, theirs: Epoch, out: Outputs): void {
  if (compareEpochs(theirs, epochOf(s.latestMembership.topology)) < 0) {
    sendEpoch(s, peer, out);
  } else {
    sendProgress(s, [peer], out);
  }
}

function sendEpoch({ latestMembership: { topology } }: QuorumState, to: NodeId, out: Outputs): void {
  out.push({ type: 'send', to: [to], message: { type: 'decided', topology: topology! } });
}

/** Responds to a peer that reads format version 2 and whose message this node could not accept, so that whichever is behind can catch up. */
export function onMismatch(s: QuorumState, from: NodeId, at: RingPosition, out: Outputs): void {
  const { topology } = s.latestMembership;
  if (topology !== null && (at.epoch ?? 0) <= topology.epoch) {
    sendEpoch(s, from, out);
  } else {
    sendProgress(s, [from], out);
  }
}
