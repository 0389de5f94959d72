/**
 * Coordinated recovery (Fast Paxos): resolves a collision, in which acceptors voted for different values in the fast
 * round.
 *
 * The coordinator's ballot immediately follows the fast round, so no acceptor can have voted in between and a
 * fast-round vote serves as a promise. This skips phase 1. However, the ballot does not include the coordinator's boot
 * number, and must still never carry two values. The coordinator therefore votes first and sends `accept` only after
 * its own vote is durable (`sendRecoveryAccept`). An acceptor that has lost state never coordinates.
 */

import { isFast, recoveryBallot } from '../ballot.ts';
import type { Instance } from '../instance.ts';
import { hasQuorum } from '../quorums.ts';
import { choose, type Vote } from './choose.ts';
import { isSameValue, mayVote, type Outputs, type PaxosState } from './state.ts';

/** On the coordinator, starts the recovery ballot once the fast-round votes show a collision. */
export function maybeRecover(s: PaxosState): void {
  const { id, instance, saved } = s;
  if (instance.fast === null || instance.coordinator !== id || saved.chosen !== null || !mayVote(s)) return;
  if (saved.promised !== null && !isFast(saved.promised)) return;

  // The fast-round votes of a phase 1 quorum serve as its promises.
  const votes = new Map([...s.votes].filter(([, { ballot }]) => isFast(ballot)));
  if (!hasQuorum(instance.phase1, (acceptor) => votes.has(acceptor))) return;

  // While all votes agree, the fast round can still succeed.
  const [first] = votes.values();
  if ([...votes.values()].every(({ value }) => isSameValue(value, first!.value))) return;

  const ballot = recoveryBallot(id);
  s.saved = { ...saved, promised: ballot, vote: { ballot, value: choose(votes, instance.fast).value! } };
}

/** Phase 2a of the recovery ballot. The coordinator's vote must be durable, or a restart could change the value. */
export function sendRecoveryAccept({ acceptors }: Instance, { ballot, value }: Vote, out: Outputs): void {
  const others = acceptors.filter((acceptor) => acceptor !== ballot.id);
  out.push({ type: 'send', to: others, message: { type: 'accept', ballot, value } });
}
