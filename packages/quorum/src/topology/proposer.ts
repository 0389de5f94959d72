/**
 * The proposer role. A node proposes the operator requests that it receives. Any node can also admit a new disk or advance to
 * the next step; the one with the lowest ID goes first, so that ballots rarely compete.
 */
import { below } from '@dsys/core';
import { compareBallots } from '@dsys/core/synod';
import type { NodeId } from '@dsys/transport';
import type { Outputs, QuorumState } from '../state.ts';
import { voteOf } from './acceptor.ts';
import { learn } from './adoption.ts';
import {
  earlierValueOf,
  firstQuorum,
  hasAcceptQuorum,
  hasPromiseQuorum,
  missingFrom,
  type Quorum,
  quorumAfter,
  startProposal,
  withAccept,
  withPromise,
  withValue,
} from './agreement.ts';
import { advanceCommandOf, candidatesOf, pollIntervalOf, replacedIn } from './barrier.ts';
import { mayDecideFirstEpoch } from './first-epoch.ts';
import { onRequestDecided, onRequestRefused } from './requests.ts';
import { type Attempt, type BallotMessage, epochOf, type OperatorRequest } from './state.ts';
import { idsOf, isAdmitted, type Topology } from './topology.ts';
import { initialTopology, transition } from './transition.ts';

type Of<Type extends BallotMessage['type']> = Extract<BallotMessage, { type: Type }>;

/** A command that this node should propose, with its quorum. */
type Job = Pick<Attempt, 'command' | 'request' | 'quorum'>;

/** Starts a ballot if there is something to propose and it is this node's turn, or repeats the current ballot's messages. */
export function maybePropose(s: QuorumState, now: number, out: Outputs): void {
  const { control } = s;
  const job = jobOf(s);
  if (job === null || (control.attempt !== null && isObsolete(control.attempt, job))) {
    control.attempt = null;
    control.proposeAt = null;
  }

  if (job === null) return;

  control.proposeAt ??= now + (job.request === null ? rankOf(s) * pollIntervalOf(s) : 0);
  if (now < control.proposeAt) return;

  if (control.attempt === null) {
    const ballot = { round: ++control.round, incarnation: s.incarnation, boot: s.boot, id: s.id };
    control.attempt = { ...startProposal(ballot, job.quorum), ...job, disks: [] };
  }

  // A ballot never times out, so it also completes on slow disks.
  sendPhase(s, control.attempt, now, out);
}

function jobOf(s: QuorumState): Job | null {
  const { topology, diskId } = s.latestMembership;
  const { requests } = s.control;

  // A request that names lost nodes goes first, because the others may be waiting for those nodes.
  const urgent = requests.findLast((request) => lostIn(request).length > 0);
  const request = urgent ?? requests[0] ?? null;
  if (topology === null) {
    const quorum = firstQuorum(s.rings.now.ids, [...s.rings.lost, ...lostIn(request)]);
    return mayDecideFirstEpoch(s, quorum) ? { command: request?.command ?? null, request, quorum } : null;
  }

  if (!isAdmitted(topology, s.id, diskId)) return null;

  const candidates = candidatesOf(s, topology);
  const replaced = replacedIn(s, topology, urgent !== undefined);
  const quorum = quorumAfter(topology, [...replaced, ...lostIn(request)]);
  if (request !== null && (urgent !== undefined || candidates.length === 0)) {
    return { command: request.command, request, quorum };
  }

  const command = candidates[0] ?? advanceCommandOf(s, topology);
  return command === null && voteOf(s) === null ? null : { command, request: null, quorum };
}

const lostIn = (request: OperatorRequest | null): readonly NodeId[] =>
  request?.command.type === 'change' ? request.command.lost : [];

const isObsolete = (attempt: Attempt, { command, request, quorum }: Job): boolean =>
  !isSameQuorum(attempt.quorum, quorum) || (request !== null && attempt.command !== command);

const isSameQuorum = (a: Quorum, b: Quorum): boolean =>
  a.size === b.size && a.acceptors.length === b.acceptors.length && a.acceptors.every((id) => b.acceptors.includes(id));

/** Returns the number of responsive nodes that propose before this one. */
function rankOf(s: QuorumState): number {
  const { topology } = s.latestMembership;
  const all = topology === null ? s.rings.now.ids : idsOf(topology.disks);
  const replaced = topology === null ? [] : idsOf(candidatesOf(s, topology));
  return all.filter((id) => id < s.id && !s.suspected.has(id) && !replaced.includes(id)).length;
}

function sendPhase(s: QuorumState, attempt: Attempt, now: number, out: Outputs): void {
  const { ballot, value } = attempt;
  const base = epochOf(s.latestMembership.topology);
  const message: BallotMessage =
    value === null ? { type: 'prepare', base, ballot } : { type: 'accept', base, ballot, value };
  s.control.proposeAt = now + pollIntervalOf(s);
  out.push({ type: 'send', to: missingFrom(attempt), message });
}

/** Notes another node's ballot, and gives it time to complete. */
export function onCompetingBallot(s: QuorumState, { ballot }: BallotMessage, now: number): void {
  const { control } = s;
  control.round = Math.max(control.round, ballot.round);
  if (control.attempt === null && control.requests.length === 0) control.proposeAt = now + 4 * pollIntervalOf(s);
}

/** Handles an acceptor's response to this node's ballot. */
export function onResponse(
  s: QuorumState,
  from: NodeId,
  message: Of<'promise' | 'accepted' | 'outbid'>,
  now: number,
  out: Outputs,
): void {
  const { control } = s;
  const { attempt } = control;
  if (attempt === null || compareBallots(message.ballot, attempt.ballot) !== 0) return;
  if (message.type === 'promise') return onPromise(s, attempt, from, message, now, out);
  if (message.type === 'accepted') return onAccepted(s, attempt, from, out);
  control.attempt = null;
  control.round = Math.max(control.round, message.round);
  // Randomized exponential backoff lets one of several proposers finish. It is at most 64 poll intervals, and ends
  // with the next epoch.
  control.proposeAt = now + 1 + below(s.random, pollIntervalOf(s) * 2 ** Math.min(control.outbids++, 6));
}

function onPromise(
  s: QuorumState,
  before: Attempt,
  from: NodeId,
  { vote, disk }: Of<'promise'>,
  now: number,
  out: Outputs,
): void {
  const { control } = s;
  if (disk.id !== from || !missingFrom(before).includes(from)) return;

  const attempt = { ...before, ...withPromise(before, from, vote), disks: [...before.disks, disk] };
  control.attempt = attempt;
  if (!hasPromiseQuorum(attempt)) return;

  const earlier = earlierValueOf(attempt);
  const own = earlier === null ? ownValue(s, attempt, out) : null;
  const value = earlier ?? own ?? nextStepOf(s, attempt);
  if (value === null) {
    control.attempt = null;
    control.proposeAt = null;
    return;
  }

  // The first epoch is decided even if the request changes nothing, so the request is proposed again afterward.
  const { topology } = s.latestMembership;
  const request = own !== null && topology !== null ? attempt.request : null;
  control.attempt = { ...attempt, ...withValue(attempt, epochOf(topology), value), request };
  sendPhase(s, control.attempt, now, out);
}

/**
 * Returns the value to propose, or null if the command needs no epoch. A quorum has just promised without a vote, which
 * proves that this node's epoch is the latest. Only now can a request be refused, or be reported as already in effect.
 */
function ownValue(s: QuorumState, { command, request, quorum, disks }: Attempt, out: Outputs): Topology | null {
  const { topology, diskId } = s.latestMembership;
  const { now } = s.rings;
  const lost = now.ids.filter((id) => !quorum.acceptors.includes(id));
  const base = topology ?? initialTopology(now, { origin: diskId, lost, disks });
  const value = command === null ? base : transition(base, command);
  if (value !== base && value !== 'other-change') return value;
  if (topology === null) return { ...base, epoch: 1 };

  if (request !== null && value === base) {
    onRequestDecided(s, request, out);
  } else if (request !== null) {
    onRequestRefused(s, request, out);
  }
  return null;
}

/**
 * Returns the next step of the change in progress, for a ballot whose request needed no epoch. Every ballot delays the
 * other proposers, so a caller that keeps retrying a refused request would otherwise stop that change forever.
 */
function nextStepOf(s: QuorumState, { request }: Attempt): Topology | null {
  const topology = s.latestMembership.topology!;
  if (request === null || lostIn(request).length > 0 || candidatesOf(s, topology).length > 0) return null;
  const command = advanceCommandOf(s, topology);
  const value = command === null ? topology : transition(topology, command);
  return value === topology || value === 'other-change' ? null : value;
}

function onAccepted(s: QuorumState, before: Attempt, from: NodeId, out: Outputs): void {
  const attempt = { ...before, ...withAccept(before, from) };
  s.control.attempt = attempt;
  if (!hasAcceptQuorum(attempt)) return;
  learn(s, attempt.value!, out, { announces: true });
  if (attempt.request !== null) onRequestDecided(s, attempt.request, out);
}
