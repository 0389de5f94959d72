/**
 * Deletion. A key without a value still takes room on all acceptors, and none may drop it too early: the others could have an
 * older value, which a quorum would then report (CASPaxos §3.1, P16).
 *
 *     1. A quorum has voted for no value, in ballot t. The client is answered.
 *     2. The proposer waits until every acceptor has voted in t: no acceptor reports an older value any more.
 *     3. It tells all of them to forget. Each drops the key if nothing has happened to it since t, and raises its *floor*: from
 *        then on it takes no ballot below the one after t, for any key that it doesn't know.
 *
 * The floor keeps out messages from before the deletion, however late they come, and proposers that still hold an old
 * value. Differs from §3.1, where each proposer is visited, given a new age, and acceptors remember that age.
 *
 * Nobody waits until it is on the disk that a key was dropped. After a crash before that, the key is as it was before step 3.
 */
import type { NodeId } from '@dsys/transport';
import { type Ballot, compareBallots } from '../ballot.js';
import { isSaidByVote } from './acceptor.js';
import { type CasState, type Clearing, type Turn, tellAll } from './state.js';

/** A quorum has voted for no value. */
export function clear(s: CasState, t: Turn, key: string, clearing: Clearing): void {
  s.clearing.set(key, clearing);
  forgetIfAll(s, t, key, clearing);
}

/** A vote that came after the decision. */
export function onLateVote(s: CasState, t: Turn, from: NodeId, key: string, ballot: Ballot): void {
  const clearing = s.clearing.get(key);
  if (clearing === undefined || compareBallots(clearing.vote.ballot, ballot) !== 0) return;
  if (!clearing.voters.includes(from)) clear(s, t, key, { ...clearing, voters: [...clearing.voters, from] });
}

/** An acceptor has promised a higher ballot to somebody who is gone: it never votes in this one. `sweep` goes on with the key in a new one. */
export function onLateRefusal({ clearing, owned }: CasState, key: string, ballot: Ballot): void {
  const vote = clearing.get(key)?.vote;
  if (vote === undefined || compareBallots(vote.ballot, ballot) !== 0) return;
  clearing.delete(key);
  if (owned.get(key) === vote) owned.delete(key); // the ballot after it may be too low as well
}

function forgetIfAll(s: CasState, t: Turn, key: string, { vote, voters }: Clearing): void {
  if (voters.length < s.nodes.length) return;
  s.clearing.delete(key);
  tellAll(t, { type: 'forget', key, ballot: vote.ballot });
}

/** Acceptor: all have voted for no value in this ballot. */
export function onForget(s: CasState, t: Turn, key: string, ballot: Ballot): void {
  const slot = s.slots.get(key);
  if (slot === undefined || slot.saved !== slot.durable) return;
  const { vote } = slot.saved;
  if (vote === null || compareBallots(vote.ballot, ballot) !== 0 || !isSaidByVote(slot.saved)) return;
  const promised = slot.saved.promised!;
  if (s.floor === null || compareBallots(promised, s.floor) > 0) s.floor = promised;
  t.dropped.push({ type: 'dropped', key, ballot: promised });
  s.slots.delete(key);
  s.deleted.delete(key);
  s.owned.delete(key);
}
