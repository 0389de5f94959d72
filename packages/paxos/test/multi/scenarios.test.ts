/**
 * The traps of a log that Paxos keeps, by hand. The numbers are those of the bug museum: `test/multi/mutants.ts` has a mutant for
 * each.
 */
import { expect, test } from 'vitest';
import type { LogMessage } from '../../src/index.js';
import { CHECKSUM, Hand } from './harness.js';

const FIVE = ['n1', 'n2', 'n3', 'n4', 'n5'];
const counted = (members: readonly string[], needed: number) => ({ kind: 'counted', members, needed }) as const;

/** All nodes have the command `a` in slot 1, by the leader n1. */
function begun(...given: ConstructorParameters<typeof Hand>): Hand {
  const hand = new Hand(...given);
  hand.elect('n1', (given[0] ?? ['n1', 'n2', 'n3']).slice(1));
  hand.propose('n1', 'a');
  hand.settle();
  hand.wake('n1');
  hand.settle();
  return hand;
}

test('P7: a leader answers no read before a quorum has answered it anew', () => {
  const hand = begun();
  hand.elect('n2', ['n3']);
  hand.propose('n2', 'b');
  hand.settle(['n2', 'n3']);
  expect(hand.applied('n2')).toEqual(['a', 'b']);
  expect(hand.state('n1').role).toBe('leader'); // as far as n1 knows
  const ref = hand.read('n1');
  hand.settle(['n1']);
  expect(hand.outcome(ref)).toBeNull();
});

test('P8: with quorums of two kinds, a leader is elected by the larger ones', () => {
  const hand = begun(FIVE, {}, { phase1: counted(FIVE, 4), phase2: counted(FIVE, 2) });
  hand.propose('n1', 'b');
  hand.settle(['n1', 'n2']);
  expect(hand.applied('n1')).toEqual(['a', 'b']);
  hand.stand('n3');
  hand.settle(['n3', 'n4', 'n5']);
  expect(hand.state('n3').role).toBe('candidate'); // three nodes that have never heard of b
});

test('P11: a command that was chosen in the place of another is not taken for that one', () => {
  const hand = begun();
  const lost = hand.propose('n1', 'same');
  hand.lose();
  hand.flush('n1');
  hand.elect('n2', ['n3']);
  const kept = hand.propose('n2', 'same');
  hand.settle();
  hand.wake('n2');
  hand.settle();
  expect([hand.outcome(lost), hand.outcome(kept)]).toEqual(['superseded', 'applied']);
  expect(hand.applied('n1')).toEqual(['a', 'same']);
});

/** The leader n1 has proposed b, c and d. Only c has reached another node, n2. */
function withHole(): Hand {
  const hand = begun();
  hand.propose('n1', 'b');
  hand.lose();
  hand.propose('n1', 'c');
  hand.deliver({ to: 'n2', type: 'accept' });
  hand.flush('n2');
  hand.lose();
  return hand;
}

test('P12: a new leader fills a hole, and what is behind it can be applied', () => {
  const hand = withHole();
  hand.elect('n2', ['n3']);
  hand.settle(['n2', 'n3']);
  expect(hand.state('n2').log.at(2)?.kind).toBe('noop');
  expect(hand.applied('n2')).toEqual(['a', 'c']);
});

test('P12: a new leader answers no read before the slots of older leaders are chosen', () => {
  const hand = begun();
  hand.propose('n1', 'b');
  hand.settle(['n1', 'n2']);
  expect(hand.applied('n1')).toEqual(['a', 'b']); // n2 has voted, and doesn’t know that b is chosen
  hand.elect('n2', ['n3']);
  const ref = hand.read('n2');
  for (const _round of [1, 2]) {
    hand.deliver({ to: 'n3' });
    hand.deliver({ from: 'n3', type: 'accepted' }); // n3 answers the round, and its vote for b is not on disk
  }
  expect(hand.outcome(ref)).toBeNull();
  hand.settle(['n2', 'n3']);
  expect(hand.outcome(ref)).toBe('readable');
  expect(hand.applied('n2')).toEqual(['a', 'b']);
});

test('P18: a node that has missed slots is sent them again', () => {
  const hand = begun();
  hand.propose('n1', 'b');
  hand.lose({ to: 'n3' });
  hand.propose('n1', 'c');
  hand.settle();
  hand.wake('n1');
  hand.settle();
  expect(hand.applied('n3')).toEqual(['a', 'b', 'c']);
});

test('P20: votes behind a slot stay when it is voted for anew, so a leader that dies while it recovers loses nothing', () => {
  const hand = begun();
  hand.propose('n1', 'b');
  hand.propose('n1', 'c');
  hand.settle(['n1', 'n2']);
  expect(hand.applied('n1')).toEqual(['a', 'b', 'c']); // acknowledged
  // n3 is elected, and gets only as far as to bring slot 2 to n2 again.
  hand.elect('n3', ['n2']);
  const [accept] = hand.waiting({ from: 'n3', to: 'n2', type: 'accept' });
  if (accept?.message.type !== 'accept') throw new Error('no slot is recovered');
  hand.deliverOne({ ...accept, message: { ...accept.message, entries: accept.message.entries.slice(0, 1) } });
  hand.flush('n2');
  hand.lose();
  // While n1 is away, n2 is the only one that has c and can say so.
  hand.restart('n3');
  hand.elect('n2', ['n3']);
  hand.settle(['n2', 'n3']);
  expect(hand.applied('n2')).toEqual(['a', 'b', 'c']);
});

test('P21: the state machine is told the latest time so far, though times in the log fall', () => {
  const hand = begun();
  // n1 has its own clock for slot 2, and nobody else hears of it.
  hand.now += 10_000;
  hand.propose('n1', 'late');
  hand.flush('n1');
  hand.lose();
  // n2 knows nothing of that time, and only n3 gets its slot 3.
  hand.elect('n2', ['n3']);
  hand.propose('n2', 'b');
  hand.lose();
  hand.propose('n2', 'c');
  hand.deliver({ to: 'n3', type: 'accept' });
  hand.flush('n3');
  hand.lose();
  hand.elect('n1', ['n3']);
  hand.settle(['n1', 'n3']);
  expect(hand.applied('n1')).toEqual(['a', 'late', 'c']);
  expect(hand.state('n1').log.at(3)!.timeMs).toBeLessThan(hand.state('n1').log.at(2)!.timeMs);
  const times = hand.times('n1');
  expect(times).toEqual(times.toSorted((a, b) => a - b));
  expect(times.at(-1)).toBeGreaterThan(9_000);
});

test('P22: a promise comes in pages, and an acceptor counts with its last one', () => {
  const hand = begun(undefined, { appendBytes: 100 });
  for (const word of ['b', 'c', 'd', 'e', 'f', 'g']) hand.propose('n1', word);
  hand.settle(['n1', 'n2']);
  expect(hand.applied('n1')).toHaveLength(7);
  hand.stand('n3');
  hand.deliver({ to: 'n2', type: 'prepare' });
  hand.flush('n2');
  const [page] = hand.waiting({ from: 'n2', type: 'promise' });
  expect(page!.message).toMatchObject({ first: 2, next: 5 });
  hand.deliver({ from: 'n2', type: 'promise' });
  hand.flush('n3');
  expect(hand.state('n3').role).toBe('candidate');
  hand.elect('n3', ['n2']);
  hand.settle(['n2', 'n3']);
  expect(hand.applied('n3')).toEqual(['a', 'b', 'c', 'd', 'e', 'f', 'g']);
});

test('P23: a slot that a full disk has refused is not taken for chosen after a restart', () => {
  const hand = begun();
  // n3 alone has a vote for x in slot 2. It is not chosen: b is.
  hand.propose('n1', 'x');
  hand.deliver({ to: 'n3', type: 'accept' });
  hand.flush('n3');
  hand.lose();
  hand.restart('n1'); // before its own disk had x
  hand.elect('n1', ['n2']);
  hand.propose('n1', 'b');
  hand.full.add('n3');
  hand.settle();
  hand.wake('n1');
  hand.settle();
  expect(hand.state('n3').chosenIndex).toBe(2);
  expect(hand.applied('n3')).toEqual(['a']);
  // There is room again. The disk gets slot 2, and what it says of that must be true at each moment.
  hand.full.delete('n3');
  hand.wake('n3');
  hand.flush('n3');
  hand.restart('n3');
  expect(hand.applied('n3')).toEqual(['a']);
  hand.wake('n1');
  hand.settle();
  expect(hand.applied('n3')).toEqual(['a', 'b']);
});

test('P2: a promise is on the disk before a candidate hears of it', () => {
  const hand = begun();
  hand.now += 300;
  hand.stand('n2');
  const [prepare] = hand.waiting({ from: 'n2', to: 'n3', type: 'prepare' });
  hand.deliverOne(prepare!);
  hand.deliverOne(prepare!); // It comes twice.
  expect(hand.waiting({ from: 'n3', type: 'promise' })).toEqual([]);
  hand.flush('n3');
  expect(hand.waiting({ from: 'n3', type: 'promise' })).toHaveLength(1);
});

test('P2: a vote is on the disk before a leader counts it', () => {
  const hand = begun();
  for (const word of ['b', 'c']) {
    hand.propose('n1', word);
    hand.deliver({ to: 'n2', type: 'accept' });
  }
  hand.flush('n1');
  hand.flush('n2', 1);
  hand.deliver({ from: 'n2', type: 'accepted' });
  expect(hand.applied('n1')).toEqual(['a', 'b']);
  hand.flush('n2');
  hand.deliver({ from: 'n2', type: 'accepted' });
  expect(hand.applied('n1')).toEqual(['a', 'b', 'c']);
});

test('an answer about slots or rounds that there never were counts for nothing', () => {
  const hand = begun();
  hand.propose('n1', 'b');
  const read = hand.read('n1');
  hand.flush('n1');
  const answer = {
    type: 'accepted',
    mark: hand.state('n1').mark,
    disk: 1,
    ballot: hand.state('n1').promised!,
    missing: 0,
    inForce: 1,
  } as const;
  for (const [index, round] of [
    [1_000, 1],
    [2, 1_000],
  ] as const) {
    const message = { ...answer, index, round, snapshotIndex: 0, offset: 0, reads: 1 };
    hand.deliverOne({ from: 'n2', to: 'n1', message });
  }
  expect(hand.applied('n1')).toEqual(['a']);
  expect(hand.outcome(read)).toBeNull();
});

test('votes that were on disk before a snapshot came count behind it', () => {
  const hand = new Hand();
  hand.elect('n1', ['n2']);
  const { mark, eras, promised } = hand.state('n1');
  const head = { mark, disk: 1, ballot: promised!, round: 1, founders: null, readable: 1 };
  const vote = { index: 3, origin: head.ballot, ballot: head.ballot, kind: 'command', timeMs: 0 } as const;
  const say = (message: LogMessage) => {
    hand.deliverOne({ from: 'n1', to: 'n3', message });
    hand.flush('n3');
  };
  const entries = [{ ...vote, bytes: new TextEncoder().encode('c') }];
  say({ type: 'accept', ...head, chosenIndex: 3, first: 3, entries });
  const snapshot = { name: 'taken-2-1-1', index: 2, term: 1, timeMs: 0, bytes: 1, checksum: CHECKSUM, eras };
  say({ type: 'chunk', ...head, snapshot, offset: 0, bytes: Uint8Array.of(7) });
  say({ type: 'accept', ...head, chosenIndex: 3, first: 4, entries: [] });
  expect(hand.state('n3').storedIndex).toBe(3);
  expect(hand.applied('n3')).toEqual(['c']);
});

test('a new leader is not deposed by the late refusal of a candidate that follows it by now', () => {
  const hand = new Hand();
  hand.stand('n1');
  hand.stand('n2');
  hand.deliver({ from: 'n1', to: 'n2', type: 'prepare' });
  const [refusal] = hand.waiting({ from: 'n2', to: 'n1', type: 'refused' });
  hand.deliver({ from: 'n1', to: 'n3', type: 'prepare' });
  hand.flush('n3');
  hand.deliver({ from: 'n3', to: 'n1', type: 'promise' });
  hand.flush('n1');
  hand.deliver({ from: 'n1', to: 'n2', type: 'accept' });
  expect([hand.state('n1').role, hand.state('n2').leader]).toEqual(['leader', 'n1']);
  hand.deliverOne(refusal!);
  expect(hand.state('n1').role).toBe('leader');
  // An acceptor that goes on refusing has promised a higher ballot for good, and the leader has to pass that.
  hand.now += 300;
  hand.deliverOne(refusal!);
  expect(hand.state('n1').role).toBe('follower');
});

test('P24: a re-elected leader ignores an acknowledgement from its earlier ballot', () => {
  const hand = begun();
  hand.propose('n1', 'b');
  hand.flush('n1');
  hand.deliver({ from: 'n1', to: 'n2', type: 'accept' });
  hand.flush('n2');
  const stale = hand.waiting({ from: 'n2', to: 'n1', type: 'accepted' }).at(-1)!;
  expect(stale.message).toMatchObject({ index: 2 });
  hand.lose();
  while (hand.state('n1').role === 'leader') hand.wake('n1');
  hand.lose();
  hand.elect('n1', ['n3']);
  hand.flush('n1');
  // Heartbeat rounds restart with each ballot. Catch up, so that only the ballot marks the message as stale.
  const { round } = stale.message as Extract<LogMessage, { type: 'accepted' }>;
  while (hand.state('n1').leading!.round < round) hand.wake('n1');
  hand.deliverOne(stale);
  expect(hand.applied('n1')).toEqual(['a']);
  hand.settle(['n1', 'n3']);
  expect(hand.applied('n1')).toEqual(['a', 'b']);
});
