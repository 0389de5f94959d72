/**
 * Scripted scenarios for the known pitfalls of Multi-Paxos. Each ID in a title has a mutant in `test/multi/mutants.ts`.
 */
import { expect, test } from 'vitest';
import type { LogMessage } from '../../src/index.js';
import { CHECKSUM, Hand } from './harness.js';

const FIVE = ['n1', 'n2', 'n3', 'n4', 'n5'];
const counted = (members: readonly string[], needed: number) => ({ kind: 'counted', members, needed }) as const;

/** Leader n1 replicates the command `a` in slot 1 to all nodes. */
function begun(...given: ConstructorParameters<typeof Hand>): Hand {
  const hand = new Hand(...given);
  hand.elect('n1', (given[0] ?? ['n1', 'n2', 'n3']).slice(1));
  hand.propose('n1', 'a');
  hand.settle();
  hand.wake('n1');
  hand.settle();
  return hand;
}

test('P7: a leader serves no read until a quorum acknowledges a new round', () => {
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

test('P8: with flexible quorums, an election needs a phase 1 quorum', () => {
  const hand = begun(FIVE, {}, { phase1: counted(FIVE, 4), phase2: counted(FIVE, 2) });
  hand.propose('n1', 'b');
  hand.settle(['n1', 'n2']);
  expect(hand.applied('n1')).toEqual(['a', 'b']);
  hand.stand('n3');
  hand.settle(['n3', 'n4', 'n5']);
  expect(hand.state('n3').role).toBe('candidate'); // None of the three nodes has b.
});

test('P11: a command is reported as superseded if another command is chosen in its slot', () => {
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

test('P12: a new leader fills a gap, so that later slots can be applied', () => {
  const hand = withHole();
  hand.elect('n2', ['n3']);
  hand.settle(['n2', 'n3']);
  expect(hand.state('n2').log.at(2)?.kind).toBe('noop');
  expect(hand.applied('n2')).toEqual(['a', 'c']);
});

test('P12: a new leader serves no read until the recovered slots are chosen', () => {
  const hand = begun();
  hand.propose('n1', 'b');
  hand.settle(['n1', 'n2']);
  expect(hand.applied('n1')).toEqual(['a', 'b']); // n2 has voted, and doesn’t know that b is chosen
  hand.elect('n2', ['n3']);
  const ref = hand.read('n2');
  for (const _round of [1, 2]) {
    hand.deliver({ to: 'n3' });
    hand.deliver({ from: 'n3', type: 'accepted' }); // n3 acknowledges the round before its vote for b is durable.
  }
  expect(hand.outcome(ref)).toBeNull();
  hand.settle(['n2', 'n3']);
  expect(hand.outcome(ref)).toBe('readable');
  expect(hand.applied('n2')).toEqual(['a', 'b']);
});

test('P18: a node that missed slots receives them again', () => {
  const hand = begun();
  hand.propose('n1', 'b');
  hand.lose({ to: 'n3' });
  hand.propose('n1', 'c');
  hand.settle();
  hand.wake('n1');
  hand.settle();
  expect(hand.applied('n3')).toEqual(['a', 'b', 'c']);
});

test('P20: a new vote does not truncate later slots, so a leader crash during recovery loses nothing', () => {
  const hand = begun();
  hand.propose('n1', 'b');
  hand.propose('n1', 'c');
  hand.settle(['n1', 'n2']);
  expect(hand.applied('n1')).toEqual(['a', 'b', 'c']); // acknowledged
  // n3 is elected, but only gets as far as resending slot 2 to n2.
  hand.elect('n3', ['n2']);
  const [accept] = hand.waiting({ from: 'n3', to: 'n2', type: 'accept' });
  if (accept?.message.type !== 'accept') throw new Error('no slot is recovered');
  hand.deliverOne({ ...accept, message: { ...accept.message, entries: accept.message.entries.slice(0, 1) } });
  hand.flush('n2');
  hand.lose();
  // While n1 is down, only n2 can report c.
  hand.restart('n3');
  hand.elect('n2', ['n3']);
  hand.settle(['n2', 'n3']);
  expect(hand.applied('n2')).toEqual(['a', 'b', 'c']);
});

test('P21: the state machine receives monotonic timestamps even if the log’s timestamps decrease', () => {
  const hand = begun();
  // n1 stamps slot 2 with its own clock, and no other node receives it.
  hand.now += 10_000;
  hand.propose('n1', 'late');
  hand.flush('n1');
  hand.lose();
  // n2 has not seen that timestamp, and only n3 receives its slot 3.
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

test('P22: a paged promise counts only after its last page', () => {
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

test('P23: a slot rejected by a full disk is not considered chosen after a restart', () => {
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
  // Free space returns. The recorded chosen index must be correct after every write of slot 2.
  hand.full.delete('n3');
  hand.wake('n3');
  hand.flush('n3');
  hand.restart('n3');
  expect(hand.applied('n3')).toEqual(['a']);
  hand.wake('n1');
  hand.settle();
  expect(hand.applied('n3')).toEqual(['a', 'b']);
});

test('P2: a promise is durable before it is sent to the candidate', () => {
  const hand = begun();
  hand.now += 300;
  hand.stand('n2');
  const [prepare] = hand.waiting({ from: 'n2', to: 'n3', type: 'prepare' });
  hand.deliverOne(prepare!);
  hand.deliverOne(prepare!); // Deliver a duplicate.
  expect(hand.waiting({ from: 'n3', type: 'promise' })).toEqual([]);
  hand.flush('n3');
  expect(hand.waiting({ from: 'n3', type: 'promise' })).toHaveLength(1);
});

test('P2: a vote is durable before the leader counts it', () => {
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

test('acknowledgements of nonexistent slots or rounds are ignored', () => {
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

test('durable votes after a gap count once a snapshot fills the gap', () => {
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

test('a delayed rejection from a former candidate does not depose the new leader', () => {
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
  // Continued rejections mean a real promise of a higher ballot, which the leader must exceed.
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
