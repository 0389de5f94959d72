/** Short captions and message labels for Raft. */
import type { RaftMessage, RaftState, RaftTypes } from '@dsys/raft';
import type { Act } from '../player/acts.ts';
import type { Brief } from '../player/captions.ts';
import type { Stage } from '../player/scene.ts';
import { type Step, stepsBy } from '../player/states.ts';
import { stateOf } from './broken.ts';
import { firstTruncated, labelOfMessage } from './narration.ts';

export const brief: Brief<RaftTypes> = {
  headline: (before, after, act) =>
    stepsBy(before, after, ({ executor }) => stateOf(executor!.core), act)
      .map((step) => roleChange(step) ?? logChange(step, act) ?? voteChange(step))
      .find((text) => text !== null) ?? heartbeat(before, act),
  label(message) {
    const label = shortLabel(message);
    if (label === null) return labelOfMessage(message);
    return message.version === undefined ? label : `${label} · v${message.version}`;
  },
};

type RaftStep = Step<RaftTypes, Readonly<RaftState>>;

/** The timer of a leader is not an election timer. */
function heartbeat({ world }: Stage<RaftTypes>, act: Act): string | null {
  if (act.type !== 'timeout') return null;
  const { id, role } = stateOf(world.nodes.get(act.node)!.executor!.core);
  return role === 'leader' ? `${id} sends heartbeats.` : null;
}

function roleChange({ was, is }: RaftStep): string | null {
  const { id, role, term } = is;
  if (was.recovery !== null && is.recovery === null) return `The log of ${id} is repaired, so it can vote again.`;
  if (role === 'candidate' && term > was.term)
    return `${id} becomes a candidate for term ${term} and votes for itself.`;
  if (role === was.role) return null;
  if (role === 'leader') return `${id} has a majority of votes and becomes leader of term ${term}.`;
  if (role === 'preCandidate') return `${id} times out and checks whether it could win an election.`;
  return term > was.term ? `${id} sees the higher term ${term} and steps down.` : `${id} becomes a follower.`;
}

function logChange({ was, is }: RaftStep, act: Act): string | null {
  const { id, log, commitIndex, snapshot } = is;
  const truncated = firstTruncated(was, is);
  if (truncated !== null) return `${id} discards its conflicting entries from index ${truncated} on.`;
  if (snapshot !== null && snapshot.index > (was.snapshot?.index ?? 0))
    return `${id} replaces its log up to entry ${snapshot.index} with a snapshot.`;
  if (is.role === 'leader' && commitIndex > was.commitIndex)
    return `A majority has entry ${commitIndex} on disk, so ${id} commits it.`;
  if (log.lastIndex > was.log.lastIndex) {
    const waiting = act.type === 'ask' ? ' The client waits for the commit.' : '';
    return `${id} appends entry ${log.lastIndex} to its log.${waiting}`;
  }
  return commitIndex > was.commitIndex ? `${id} learns that entries up to ${commitIndex} are committed.` : null;
}

function voteChange({ was, is, got, from }: RaftStep): string | null {
  if (got?.type !== 'requestVote') return null;
  const isNew = is.votedFor !== was.votedFor || is.term !== was.term;
  if (is.votedFor === from && is.term === got.term)
    return isNew ? `${is.id} votes for ${from} in term ${is.term}.` : null;
  return `${is.id} does not vote for ${from} in term ${got.term}.`;
}

/** The nodes show their terms, so the most frequent messages omit them. */
function shortLabel(message: RaftMessage): string | null {
  switch (message.type) {
    case 'requestVote':
      return 'RequestVote';
    case 'vote':
      return message.granted ? 'vote' : 'no vote';
    case 'appendEntries':
      return message.entries.length === 0 ? 'heartbeat' : `append ${message.prevLogIndex + message.entries.length}`;
    case 'appendEntriesResult':
      return message.result.matched ? `ack ${message.result.matchIndex}` : 'mismatch';
    default:
      return null;
  }
}
