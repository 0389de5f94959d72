/** Helpers for tests of single Multi-Paxos rules. The election timeout is 300 ms, and the heartbeat interval 50 ms. */
import { bytesOf, type Filter } from '@dsys/scenario-kit';
import type { Ballot, LogMessage, MultiPaxosEvent, MultiPaxosOptions } from '../../src/index.ts';
import type { LogMessageBody } from '../../src/multi/message.ts';
import type { SlotEntry } from '../../src/multi/replication/entry.ts';
import { Harness } from './harness.ts';

export const THREE = ['n1', 'n2', 'n3'];
export const FIVE = [...THREE, 'n4', 'n5'];

export const ballotOf = (round: number, id: string): Ballot => ({ round, incarnation: 1, boot: 1, id });

/** Returns a vote. It counts as 32 bytes plus the length of `text`. */
export const voteOf = (index: number, ballot: Ballot, text: string, timeMs = 0): SlotEntry => ({
  index,
  ballot,
  origin: ballot,
  kind: 'command',
  timeMs,
  bytes: bytesOf(text),
});

/** Returns an idle cluster in which n1 leads in round 1, and all nodes have applied `a` in slot 1. */
export function led(options: MultiPaxosOptions = {}, ids = THREE): Harness {
  const harness = new Harness(ids, options);
  harness.elect('n1', ids.slice(1));
  commit(harness, ['a']);
  return harness;
}

/** Has n1 choose each command, and then announce that with a heartbeat. Only `among` receive messages. */
export function commit(harness: Harness, commands: readonly string[], among?: readonly string[]): void {
  for (const command of commands) {
    harness.propose('n1', command);
    harness.settle(among);
  }
  harness.wake('n1');
  harness.settle(among);
}

/** Has all three nodes store the no-op that precedes a membership change, so that n1 proposes the change. */
export function storeProbe(harness: Harness): void {
  for (const to of ['n2', 'n3']) harness.deliver({ to, type: 'accept' });
  for (const id of THREE) harness.flush(id);
  harness.deliver({ to: 'n1', type: 'accepted' });
}

/** Fires the timers of `awake` for `ms`. Only `among` receive messages and complete writes. */
export function runFor(harness: Harness, ms: number, among: readonly string[], awake = among): void {
  const end = harness.now + ms;
  for (;;) {
    harness.settle(among);
    const [next] = [...awake].sort((a, b) => harness.deadline(a) - harness.deadline(b));
    if (harness.deadline(next!) > end) break;
    harness.wake(next!);
  }
  harness.now = end;
}

/** Removes and returns the matching messages. */
export const sent = (harness: Harness, filter: Filter = {}): LogMessage[] =>
  harness.take(filter).map(({ message }) => message);

/** Delivers a message, and returns the receiver's immediate messages to the sender. */
export function receive(harness: Harness, from: string, to: string, body: LogMessageBody, disk = 1): LogMessage[] {
  harness.drop({ from: to, to: from });
  harness.inject({ from, to, message: { mark: harness.state(from).configurationHash, disk, ...body } });
  return sent(harness, { from: to, to: from });
}

/** Completes a node's writes, and returns the messages that waited for them. */
export function flushed(harness: Harness, id: string): LogMessage[] {
  harness.drop({ from: id });
  harness.flush(id);
  return sent(harness, { from: id });
}

export const prepare = (ballot: Ballot, first = 2, newest = 0) =>
  ({ type: 'prepare', ballot, first, newest, reads: 1 }) as const;

export const promise = (ballot: Ballot, votes: readonly SlotEntry[] = []) =>
  ({ type: 'promise', ballot, first: 2, votes, next: null, chosenIndex: 1 }) as const;

export function accept(ballot: Ballot, first: number, commands: readonly string[] = []) {
  const entries = commands.map((command, i) => voteOf(first + i, ballot, command));
  return { type: 'accept', ballot, round: 1, chosenIndex: 1, first, entries, founders: null, readable: 1 } as const;
}

/** Returns an acknowledgement of n1's current ballot and round. */
export function accepted(harness: Harness, index: number, missing = 0) {
  const { promised, leading } = harness.state('n1');
  const idle = { inForce: 1, snapshotIndex: 0, offset: 0, reads: 1 };
  return { type: 'accepted', ballot: promised!, round: leading!.round, index, missing, ...idle } as const;
}

/** Returns a node's events of one type. */
export const eventsOf = <Type extends MultiPaxosEvent['type']>(harness: Harness, id: string, type: Type) =>
  harness.events(id).filter((event): event is Extract<MultiPaxosEvent, { type: Type }> => event.type === type);

/** Returns a node's latest role, with the reason for it. */
export function roleOf(harness: Harness, id: string): string {
  const { role, reason } = eventsOf(harness, id, 'role').at(-1)!;
  return `${role}: ${reason}`;
}

/** Returns the types of a node's pending records. */
export const pendingRecords = (harness: Harness, id: string): string[] =>
  harness.node(id).writing.flatMap(({ writes }) => writes.map(({ type }) => type));
