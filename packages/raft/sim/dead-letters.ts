/**
 * Drops frames that can't matter any more, for exploration on a network that only grows: each frame that stays on its
 * way doubles the states to visit. A frame is dead if it changes nothing, now or later, even when its receiver crashes.
 * So the receiver's *durable* state decides.
 *
 * Every request may yet be answered with a later term, once its receiver has one. Among the requests on a link that can
 * do nothing else, the first is as good as all. And none is of use to a sender that has the last term there is on its
 * own disk.
 */
import type { Frame, World } from '@dsys/sim';
import type { AppendEntries, AppendEntriesResult, RaftMessage, RaftState, RaftTypes } from '../src/index.js';
import { RAFT, stateOf } from './variants.js';

export interface LettersOptions {
  /** A node may still crash, and lose the state that is not on its disk. */
  readonly mayCrash: boolean;
  /** No later term is visited. */
  readonly lastTerm: number;
}

/** Takes the dead frames out of the network. */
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

/** Whether the frame has the least term among the requests on its link, and is the first of that term. */
function isFirst(frame: Frame, frames: readonly Frame[]): boolean {
  const { term } = messageIn(frame);
  return !frames.some((other) => {
    if (other === frame || other.from !== frame.from || other.to !== frame.to || !isRequest(other)) return false;
    const message = messageIn(other);
    return message.term < term || (message.term === term && isBefore(other, frame));
  });
}

const isBefore = (a: Frame, b: Frame): boolean => rankOf(a) < rankOf(b) || (rankOf(a) === rankOf(b) && a.id < b.id);

/** Asking for votes comes first: each term has it, and its text has no names. */
const rankOf = (frame: Frame): number => (messageIn(frame).type === 'requestVote' ? 0 : 1);

/** Whether the frame is dead, but for the term with which it may be answered. */
function isDeadTo(to: Readonly<RaftState>, frame: Frame, frames: readonly Frame[], mayCrash: boolean): boolean {
  const message = messageIn(frame);
  if (message.term !== to.durable.term) return message.term < to.durable.term;
  switch (message.type) {
    case 'requestVote':
      // Another node has the vote, or the sender was told that it has it.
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
 * Whether the node is a candidate in a term that is on its disk. If it is not, it never will be: a candidate begins
 * another term.
 */
const isCandidate = (s: Readonly<RaftState>): boolean => s.role === 'candidate' && s.term === s.durable.term;
const leads = (s: Readonly<RaftState>): boolean => s.role === 'leader' && s.term === s.durable.term;

/** Whether everything in the append is here, durable, and was answered. */
function isKnown(message: AppendEntries, from: string, s: Readonly<RaftState>): boolean {
  const { prevLogIndex, entries, commitIndex, round } = message;
  const end = prevLogIndex + entries.length;
  const isHere = s.term === message.term && s.leader === from && s.agreedIndex >= end && s.commitIndex >= commitIndex;
  return isHere && s.durable.lastIndex >= end && s.toldIndex >= s.agreedIndex && s.answeredRound >= round;
}

/**
 * Whether this refuses an entry that has matched since. Old acknowledgements are not dead: a leader that probes goes on
 * by any of them.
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

/** Frames of all forks share their bytes. */
const READ = /* @__PURE__ */ new WeakMap<Uint8Array, RaftMessage>();

function messageIn({ bytes }: Frame): RaftMessage {
  let message = READ.get(bytes);
  if (message === undefined) {
    message = RAFT.decodeMessage(bytes);
    READ.set(bytes, message);
  }
  return message;
}
