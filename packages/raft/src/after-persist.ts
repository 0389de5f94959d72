/** Sends the messages that must wait for a durable write: votes, vote requests and acknowledgements. */
import { applyCommitted, maybeCommit } from './commit.js';
import { removeOutdated } from './compaction.js';
import { requestVotes } from './election.js';
import { maybeInstall } from './install-snapshot.js';
import { acknowledge, matchIndexHere, sendVote } from './send.js';
import type { Outputs, RaftState, Saved } from './state.js';

/** Sends the messages that a completed write allows. `before` is the durable state before that write. */
export function sendAfterPersist(s: RaftState, before: Saved, now: number, out: Outputs): void {
  const { durable } = s;
  if (durable.snapshotIndex > before.snapshotIndex) {
    maybeInstall(s, out);
    removeOutdated(s, out);
  }
  if (durable.term === s.term) {
    const isVoteNew = before.term !== durable.term || before.votedFor !== durable.votedFor;
    if (isVoteNew && durable.votedFor !== null) {
      if (durable.votedFor !== s.id) sendVote(s, durable.votedFor, out);
      else if (s.role === 'candidate') requestVotes(s, now, out);
    }
    if (s.role === 'leader') maybeCommit(s, now, out);
    else if (s.leader !== null && isNews(s)) acknowledge(s, out);
  }
  applyCommitted(s, now, out);
}

const isNews = (s: RaftState): boolean => s.answeredRound < s.heardRound || matchIndexHere(s) > s.toldIndex;
