/** Starting points for tests that check one rule on one node, with handwritten messages. */
import type { Output } from '@dsys/core';
import { bytesOf, snapshotInfo } from '@dsys/scenario-kit';
import { encodeConfiguration } from '../../src/codec/configuration.ts';
import { encodeVersion } from '../../src/codec/version.ts';
import type { AppendEntriesResult, LogEntry, RaftMessage, RaftOptions, RaftTypes } from '../../src/index.ts';
import { Harness, members, sentBy } from '../harness.ts';
import { append, inject, matched, wholeSnapshot } from '../message-builders.ts';

type Options = Partial<RaftOptions>;

/** n1 leads term 2, and all nodes have committed its first entry, at index 2. */
export function leading(options: Options = {}, count = 3, initialMembers?: readonly string[]): Harness {
  const harness = new Harness(count, options, initialMembers);
  harness.elect('n1');
  return harness;
}

/** n2 follows n1 in term 2, and has these entries on disk after index 1. */
export function following(terms: readonly number[] = [2], commitIndex = 0, options: Options = {}): Harness {
  const harness = new Harness(3, options);
  exchange(harness, 'n1', 'n2', append(2, 1, 1, terms, { commitIndex }));
  harness.drop();
  return harness;
}

/** Completes a node's writes, and returns the messages that it sent as a result. */
export function flushed(harness: Harness, id: string, count?: number): RaftMessage[] {
  const { outputs } = harness.node(id);
  const before = outputs.length;
  harness.flush(id, count);
  return sentBy(outputs.slice(before));
}

/** Delivers a message and completes the receiver's writes. Returns all messages that it sent meanwhile. */
export const exchange = (harness: Harness, from: string, to: string, message: RaftMessage): RaftMessage[] => [
  ...inject(harness, from, to, message),
  ...flushed(harness, to),
];

/** A peer acknowledges the entries up to `index` and the current round of the leader n1. */
export function acknowledge(harness: Harness, from: string, index: number, more: Partial<AppendEntriesResult> = {}) {
  const { term, round } = harness.state('n1');
  return inject(harness, from, 'n1', { ...matched(term, index, round), ...more });
}

export const rejection = (rejectedIndex: number, conflictIndex: number, conflictTerm: number) =>
  ({ result: { matched: false, rejectedIndex, conflictIndex, conflictTerm } }) as const;

/** Returns the outputs of a timeout at this time, without changing the node. */
export const timeoutAt = (harness: Harness, id: string, now: number): Output<RaftTypes>[] =>
  harness.core(id).clone().step({ type: 'timeout' }, now);

export const outcomesIn = (outputs: readonly Output<RaftTypes>[]): string[] =>
  outputs.flatMap((output) => (output.type === 'answer' ? [output.answer.outcome] : []));

/** Returns the `what` or `reason` of a node's events of one type. */
export const eventsOf = (harness: Harness, id: string, type: string): string[] =>
  harness
    .events(id)
    .filter((event) => event.type === type)
    .map((event) => ('what' in event ? event.what : 'reason' in event ? event.reason : type));

/** Returns the types of the records that a node is writing. */
export const writing = (harness: Harness, id: string): string[] =>
  harness.node(id).writing.flatMap(({ writes }) => writes.map(({ type }) => type));

export const configurationOf = (voters: string) => ({ voters: members(voters), outgoing: null, learners: [] });

export const configurationEntry = (index: number, term: number, voters: string): LogEntry => ({
  index,
  term,
  kind: 'configuration',
  timeMs: 0,
  bytes: encodeConfiguration(configurationOf(voters)),
});

/** An entry that assigns this cluster UID. */
export const uidEntry = (index: number, term: number, uid: number): LogEntry => ({
  index,
  term,
  kind: 'version',
  timeMs: uid,
  bytes: encodeVersion({ spoken: 1, readable: 1 }),
});

/** An InstallSnapshot message of `term` with a whole snapshot that ends at `index` and `lastTerm`. */
export function snapshotAt(term: number, index: number, lastTerm: number, more = {}, name = 'theirs') {
  const bytes = bytesOf('state');
  const { checksum } = snapshotInfo(name, bytes);
  const cluster = {
    configuration: configurationOf('n1 n2 n3'),
    configurationIndex: 1,
    version: { spoken: 1, readable: 1 },
  };
  const point = { name, index, term: lastTerm, timeMs: 0, bytes: bytes.length, checksum, ...cluster };
  return wholeSnapshot(term, point, bytes, more);
}
