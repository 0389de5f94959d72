/**
 * The acceptor (Paxos Made Simple §2.2). It rejects ballots below the highest one it has promised, and votes at most
 * once per ballot. Those rules are in `@dsys/core/synod`.
 *
 * The handlers only update memory. `sendDurable` sends promises and votes, and reads only the durable state.
 */

import { assert } from '@dsys/codec';
import { afterAccept, afterPrepare, hasVotedInPromised } from '@dsys/core/synod';
import type { NodeId } from '@dsys/transport';
import { type Ballot, isFast, isRecovery } from '../ballot.ts';
import type { Vote } from './choose.ts';
import { sendRecoveryAccept } from './coordinator.ts';
import { mayVote, type Outputs, type PaxosState } from './state.ts';

/** Phase 1b: promises to reject all lower ballots, unless a higher ballot is already promised. */
export function onPrepare(s: PaxosState, from: NodeId, ballot: Ballot, out: Outputs): void {
  if (!mayVote(s)) return;
  if (s.saved.chosen !== null) return sendDecision(from, s.saved.chosen, out);

  const next = afterPrepare(s.saved, ballot);
  if (next === null) {
    refuse(s, from, ballot, out);
  } else if (next === s.saved) {
    resendResponse(s, out);
  } else {
    s.saved = next;
  }
}

/** Phase 2b: votes for the proposal, unless a higher ballot is promised. */
export function onAccept(s: PaxosState, from: NodeId, vote: Vote, out: Outputs): void {
  if (!mayVote(s)) return;
  if (s.saved.chosen !== null) return sendDecision(from, s.saved.chosen, out);

  const voted = afterAccept(s.saved, vote);
  if (voted === null) {
    refuse(s, from, vote.ballot, out);
  } else if (voted === s.saved) {
    resendResponse(s, out);
  } else {
    s.saved = voted;
  }
}

/** Sends the durable state: the vote in the highest promised ballot if there is one, otherwise the promise. */
export function sendDurable({ id, instance, durable }: PaxosState, out: Outputs): void {
  const { promised, vote } = durable;
  if (promised === null) return;

  if (!hasVotedInPromised(durable)) {
    out.push({ type: 'send', to: [promised.id], message: { type: 'promise', ballot: promised, vote } });
    return;
  }

  const { ballot, value } = vote!;
  if (isRecovery(ballot) && ballot.id === id) sendRecoveryAccept(instance, { ballot, value }, out);

  const to = isFast(ballot) ? listenersToVotes(instance) : [ballot.id];
  out.push({ type: 'send', to, message: { type: 'accepted', ballot, value } });
}

/** Handles a duplicate request. Resends the response unless a pending write will trigger it. */
function resendResponse(s: PaxosState, out: Outputs): void {
  if (s.inFlight.length === 0 && s.saved === s.durable) sendDurable(s, out);
}

/** Fast-round votes go directly to all learners, so that they learn the value two message delays after the proposal. */
const listenersToVotes = ({ audience, coordinator }: PaxosState['instance']): readonly NodeId[] =>
  audience.includes(coordinator) ? audience : [...audience, coordinator];

/** An acceptor that knows the decision has discarded its promise and vote, and responds with the decision instead. */
function sendDecision(to: NodeId, value: Uint8Array, out: Outputs): void {
  out.push({ type: 'send', to: [to], message: { type: 'chosen', value } });
}

/**
 * Rejects a stale ballot and reports the ballot to exceed. A rejection does not affect safety, so it does not wait for
 * the disk.
 */
function refuse(s: PaxosState, from: NodeId, ballot: Ballot, out: Outputs): void {
  const { promised } = s.saved;
  assert(promised !== null, 'only a promise makes an acceptor reject a ballot');
  out.push({ type: 'send', to: [from], message: { type: 'refused', ballot, promised } });
}
