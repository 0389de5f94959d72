/** Helpers for tests of single CASPaxos rules. Parts concern the key `a` unless stated otherwise. */
import { bytesOf, type Filter } from '@dsys/scenario-kit';
import type { Ballot, CasMessage, CasPart } from '../../src/index.ts';
import type { Harness } from './harness.ts';

export const ballotOf = (round: number, id = 'n2'): Ballot => ({ round, incarnation: 1, boot: 1, id });

/** Returns a vote without history. `null` is a tombstone. */
export const voteOf = (ballot: Ballot, text: string | null = 'x') => ({
  ballot,
  since: ballot.round,
  value: text === null ? null : bytesOf(text),
  earlier: [],
  forgotten: null,
});

export const prepare = (ballot: Ballot, key = 'a'): CasPart => ({ type: 'prepare', key, ballot });

export const accept = (ballot: Ballot, text: string | null = 'x', key = 'a'): CasPart => ({
  type: 'accept',
  key,
  vote: voteOf(ballot, text),
});

/** Removes the matching messages, and returns their parts. */
export const sent = (harness: Harness, filter: Filter = {}): CasPart[] =>
  harness.take(filter).flatMap(({ message }) => message.parts);

/** Delivers parts to n1 in its own epoch, and returns its immediate parts for the sender. */
export function receive(harness: Harness, from: string, ...parts: readonly CasPart[]): CasPart[] {
  const { era } = harness.state('n1').members;
  const message: CasMessage = era === 1 ? { parts } : { era, parts };
  harness.drop({ from: 'n1', to: from });
  harness.inject({ from, to: 'n1', message });
  return sent(harness, { from: 'n1', to: from });
}

/** Completes n1's writes, or the first `count`, and returns the parts for n2 that waited for them. */
export function flushed(harness: Harness, count?: number): CasPart[] {
  harness.drop();
  harness.flush('n1', count);
  return sent(harness, { to: 'n2' });
}

/** Returns the record types of each of n1's pending writes. */
export const pendingWrites = (harness: Harness): string[][] =>
  harness.node('n1').writing.map(({ writes }) => writes.map(({ type }) => type));

/** Fires timers for `ms`. Only `among` run and receive messages. */
export function runFor(harness: Harness, ms: number, among: readonly string[]): void {
  const end = harness.now + ms;
  for (;;) {
    harness.settle(among);
    const next = among.find((id) => among.every((other) => harness.deadline(id) <= harness.deadline(other)))!;
    if (harness.deadline(next) > end) break;
    harness.wake(next);
  }
  harness.now = end;
}
