/** Builders for the messages that tests inject into a node. */
import type {
  AppendEntries,
  AppendEntriesResult,
  InstallSnapshot,
  LogEntry,
  PreVote,
  PreVoteResult,
  RaftMessage,
  RequestVote,
  SnapshotPoint,
  Vote,
} from '../src/index.ts';
import { Harness, sentBy } from './harness.ts';

const incarnation = 1;

/** By default, the sender's log is ahead of all others. */
export const preVote = (term: number, lastIndex = 99, lastTerm: number = term - 1): PreVote => ({
  type: 'preVote',
  term,
  incarnation,
  lastIndex,
  lastTerm,
});

export const requestVote = (
  term: number,
  lastIndex = 99,
  lastTerm: number = term - 1,
  transfer = false,
): RequestVote => ({ type: 'requestVote', term, incarnation, lastIndex, lastTerm, transfer });

export const preVoteResult = (term: number, granted: boolean): PreVoteResult => ({
  type: 'preVoteResult',
  term,
  incarnation,
  granted,
});

export const vote = (term: number, granted: boolean): Vote => ({ type: 'vote', term, incarnation, granted });

export const entry = (index: number, term: number): LogEntry => ({
  index,
  term,
  kind: 'command',
  timeMs: 0,
  bytes: new TextEncoder().encode(`${index}.${term}`),
});

/** Builds an AppendEntries message with entries of these terms. */
export const append = (
  term: number,
  prevLogIndex: number,
  prevLogTerm: number,
  terms: readonly number[],
  more: Partial<AppendEntries> = {},
): AppendEntries => ({
  type: 'appendEntries',
  term,
  incarnation,
  prevLogIndex,
  prevLogTerm,
  entries: terms.map((each, i) => entry(prevLogIndex + 1 + i, each)),
  commitIndex: 0,
  round: 1,
  ...more,
});

export const matched = (term: number, matchIndex: number, round = 1, boot = 1): AppendEntriesResult => ({
  type: 'appendEntriesResult',
  term,
  incarnation,
  boot,
  round,
  speaks: 1,
  result: { matched: true, matchIndex },
});

/** Builds a whole snapshot as one chunk. */
export const wholeSnapshot = (
  term: number,
  snapshot: SnapshotPoint,
  bytes: Uint8Array,
  more: Partial<InstallSnapshot> = {},
): InstallSnapshot => ({
  type: 'installSnapshot',
  term,
  incarnation,
  snapshot,
  offset: 0,
  bytes,
  isLast: true,
  round: 1,
  ...more,
});

/** Delivers a message, and returns the messages sent in the same step. */
export const inject = (harness: Harness, from: string, to: string, message: RaftMessage): RaftMessage[] =>
  sentBy(harness.step(to, { type: 'receive', from, message }));

/** Returns the terms of all entries in a node's log. */
export function termsOf(harness: Harness, id: string): number[] {
  const { log } = harness.state(id);
  return log.slice(log.firstIndex, log.lastIndex).map(({ term }) => term);
}

/** Returns a cluster in which n1 is the leader and has compacted entries that n3 needs. */
export function behind(options: ConstructorParameters<typeof Harness>[1] = {}): Harness {
  const harness = new Harness(3, { keepBytes: 0, chunkBytes: 4, ...options });
  harness.elect('n1');
  for (let i = 0; i < 5; i++) {
    harness.propose('n1', `word${i}`);
    harness.settle(['n1', 'n2']);
  }
  harness.step('n1', { type: 'takeSnapshot' });
  harness.flush('n1');
  return harness;
}
