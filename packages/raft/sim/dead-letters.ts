/**
 * Prunes frames that can no longer have an effect, for model checking with a monotonic network, where each remaining
 * frame doubles the state space. A frame is dead if it changes nothing now or later, even if its receiver crashes, so
 * the receiver's *durable* state decides.
 *
 * Any request can still trigger a response with a later term. Among the requests on a link that can do nothing else,
 * keeping the first is enough. None is needed if the sender has already stored the highest term of the search.
 */
import type { Frame, World } from '@dsys/sim';
import type { AppendEntries, AppendEntriesResult, RaftMessage, RaftState, RaftTypes } from '../src/index.ts';
import { RAFT, stateOf } from './variants.ts';

export interface LettersOptions {
  /** Whether a node may still crash and lose its volatile state. */
  readonly mayCrash: boolean;
  /** No later term is visited. */
  readonly lastTerm: number;
}

/** Removes the dead frames from the network. */
export function dropDeadLetters<Op>(world: World<RaftTypes, Op>, options: LettersOptions): void {
  const durableTerm = (id: string): number => {
    const { executor } = world.nodes.get(id)!;
    return executor === null ? 0 : stateOf(executor.core).durable.term;
  };
  const frames = world.network.inOrder();
  for (const frame of frames) {
    const { executor } = world.nodes.get(frame.to)!;
    if (executor === null) continue;
    const to = stateOf(executor.core);
    if (!isDeadTo(to, frame, frames, options.mayCrash)) continue;
    const isOfUse = isRequest(frame) && durableTerm(frame.from) < options.lastTerm && isFirst(frame, frames);
    if (!isOfUse) world.network.drop(frame.id);
  }
}

const isRequest = (frame: Frame): boolean => {
  const { type } = messageIn(frame);
  return type === 'requestVote' || type === 'appendEntries';
};

/** Returns whether the frame is the first request of the lowest term on its link. */
function isFirst(frame: Frame, frames: readonly Frame[]): boolean {
  const { term } = messageIn(frame);
  return !frames.some((other) => {
    if (other === frame || other.from !== frame.from || other.to !== frame.to || !isRequest(other)) return false;
    const message = messageIn(other);
    return message.term < term || (message.term === term && isBefore(other, frame));
  });
}

const isBefore = (a: Frame, b: Frame): boolean => rankOf(a) < rankOf(b) || (rankOf(a) === rankOf(b) && a.id < b.id);

/** Vote requests rank first, because every term has one and its fingerprint has no node names. */
const rankOf = (frame: Frame): number => (messageIn(frame).type === 'requestVote' ? 0 : 1);

/** Returns whether the frame is dead, apart from the term that a response could carry. */
function isDeadTo(to: Readonly<RaftState>, frame: Frame, frames: readonly Frame[], mayCrash: boolean): boolean {
  const message = messageIn(frame);
  if (message.term !== to.durable.term) return message.term < to.durable.term;
  switch (message.type) {
    case 'requestVote':
      // The vote went to another node, or the grant was already sent.
      if (to.durable.votedFor !== frame.from) return to.durable.votedFor !== null;
      return frames.some((each) => each.from === frame.to && each.to === frame.from && isGrant(each, message.term));
    case 'vote':
      return !message.granted || !isCandidate(to) || to.votes.includes(frame.from);
    case 'appendEntries':
      return !mayCrash && isKnown(message, frame.from, to);
    case 'appendEntriesResult':
      return !leads(to) || isOld(message, frame.from, to);
    default:
      return false;
  }
}

function isGrant(frame: Frame, term: number): boolean {
  const message = messageIn(frame);
  return message.type === 'vote' && message.granted && message.term === term;
}

/**
 * Returns whether the node is a candidate in its durable term. If not, it never will be, because a new candidacy starts
 * a new term.
 */
const isCandidate = (s: Readonly<RaftState>): boolean => s.role === 'candidate' && s.term === s.durable.term;
const leads = (s: Readonly<RaftState>): boolean => s.role === 'leader' && s.term === s.durable.term;

/** Returns whether all entries in the message are already durable and acknowledged. */
function isKnown(message: AppendEntries, from: string, s: Readonly<RaftState>): boolean {
  const { prevLogIndex, entries, commitIndex, round } = message;
  const end = prevLogIndex + entries.length;
  const isHere = s.term === message.term && s.leader === from && s.matchedIndex >= end && s.commitIndex >= commitIndex;
  return isHere && s.durable.lastIndex >= end && s.ackedIndex >= s.matchedIndex && s.ackedRound >= round;
}

/**
 * Returns whether this rejects an entry that has matched since. Old acknowledgements are not dead, because any of them
 * ends a probe.
 */
function isOld({ round, result }: AppendEntriesResult, from: string, s: Readonly<RaftState>): boolean {
  const progress = s.progress.get(from);
  return (
    !result.matched &&
    progress !== undefined &&
    round <= progress.ackedRound &&
    result.rejectedIndex <= progress.matchIndex
  );
}

/** Caches decoded messages. All forks share a frame's bytes. */
const READ = /* @__PURE__ */ new WeakMap<Uint8Array, RaftMessage>();

function messageIn({ bytes }: Frame): RaftMessage {
  let message = READ.get(bytes);
  if (message === undefined) {
    message = RAFT.decodeMessage(bytes);
    READ.set(bytes, message);
  }
  return message;
}
