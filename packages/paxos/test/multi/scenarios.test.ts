/**
 * Scripted scenarios for the known pitfalls of Multi-Paxos. Each ID in a title has a mutant in `test/multi/mutants.ts`.
 */
import { bytesOf, snapshotInfo } from '@dsys/scenario-kit';
import { expect, test } from 'vitest';
import type { LogMessage } from '../../src/index.ts';
import { Harness } from './harness.ts';

const FIVE = ['n1', 'n2', 'n3', 'n4', 'n5'];
const counted = (members: readonly string[], needed: number) => ({ kind: 'counted', members, needed }) as const;

/** Leader n1 replicates the command `a` in slot 1 to all nodes. */
function begun(...given: ConstructorParameters<typeof Harness>): Harness {
  const harness = new Harness(...given);
  harness.elect('n1', (given[0] ?? ['n1', 'n2', 'n3']).slice(1));
  harness.propose('n1', 'a');
  harness.settle();
  harness.wake('n1');
  harness.settle();
  return harness;
}

test('P7: a leader serves no read until a quorum acknowledges a new round', () => {
  const harness = begun();
  harness.elect('n2', ['n3']);
  harness.propose('n2', 'b');
  harness.settle(['n2', 'n3']);
  expect(harness.applied('n2')).toEqual(['a', 'b']);
  expect(harness.state('n1').role).toBe('leader'); // as far as n1 knows
  const ref = harness.read('n1');
  harness.settle(['n1']);
  expect(harness.outcome(ref)).toBeNull();
});

test('P8: with flexible quorums, an election needs a phase 1 quorum', () => {
  const harness = begun(FIVE, {}, { phase1: counted(FIVE, 4), phase2: counted(FIVE, 2) });
  harness.propose('n1', 'b');
  harness.settle(['n1', 'n2']);
  expect(harness.applied('n1')).toEqual(['a', 'b']);
  harness.campaign('n3');
  harness.settle(['n3', 'n4', 'n5']);
  expect(harness.state('n3').role).toBe('candidate'); // None of the three nodes has b.
});

test('P11: a command is reported as superseded if another command is chosen in its slot', () => {
  const harness = begun();
  const lost = harness.propose('n1', 'same');
  harness.drop();
  harness.flush('n1');
  harness.elect('n2', ['n3']);
  const kept = harness.propose('n2', 'same');
  harness.settle();
  harness.wake('n2');
  harness.settle();
  expect([harness.outcome(lost), harness.outcome(kept)]).toEqual(['superseded', 'applied']);
  expect(harness.applied('n1')).toEqual(['a', 'same']);
});

/** The leader n1 has proposed b, c and d. Only c has reached another node, n2. */
function withHole(): Harness {
  const harness = begun();
  harness.propose('n1', 'b');
  harness.drop();
  harness.propose('n1', 'c');
  harness.deliver({ to: 'n2', type: 'accept' });
  harness.flush('n2');
  harness.drop();
  return harness;
}

test('P12: a new leader fills a gap, so that later slots can be applied', () => {
  const harness = withHole();
  harness.elect('n2', ['n3']);
  harness.settle(['n2', 'n3']);
  expect(harness.state('n2').log.at(2)?.kind).toBe('noop');
  expect(harness.applied('n2')).toEqual(['a', 'c']);
});

test('P12: a new leader serves no read until the recovered slots are chosen', () => {
  const harness = begun();
  harness.propose('n1', 'b');
  harness.settle(['n1', 'n2']);
  expect(harness.applied('n1')).toEqual(['a', 'b']); // n2 has voted, and doesn’t know that b is chosen
  harness.elect('n2', ['n3']);
  const ref = harness.read('n2');
  for (const _round of [1, 2]) {
    harness.deliver({ to: 'n3' });
    harness.deliver({ from: 'n3', type: 'accepted' }); // n3 acknowledges the round before its vote for b is durable.
  }
  expect(harness.outcome(ref)).toBeNull();
  harness.settle(['n2', 'n3']);
  expect(harness.outcome(ref)).toBe('readable');
  expect(harness.applied('n2')).toEqual(['a', 'b']);
});

test('P18: a node that missed slots receives them again', () => {
  const harness = begun();
  harness.propose('n1', 'b');
  harness.drop({ to: 'n3' });
  harness.propose('n1', 'c');
  harness.settle();
  harness.wake('n1');
  harness.settle();
  expect(harness.applied('n3')).toEqual(['a', 'b', 'c']);
});

test('P20: a new vote does not truncate later slots, so a leader crash during recovery loses nothing', () => {
  const harness = begun();
  harness.propose('n1', 'b');
  harness.propose('n1', 'c');
  harness.settle(['n1', 'n2']);
  expect(harness.applied('n1')).toEqual(['a', 'b', 'c']); // acknowledged
  // n3 is elected, but only gets as far as resending slot 2 to n2.
  harness.elect('n3', ['n2']);
  const [accept] = harness.waiting({ from: 'n3', to: 'n2', type: 'accept' });
  if (accept?.message.type !== 'accept') throw new Error('no slot is recovered');
  harness.deliver({ ...accept, message: { ...accept.message, entries: accept.message.entries.slice(0, 1) } });
  harness.flush('n2');
  harness.drop();
  // While n1 is down, only n2 can report c.
  harness.restart('n3');
  harness.elect('n2', ['n3']);
  harness.settle(['n2', 'n3']);
  expect(harness.applied('n2')).toEqual(['a', 'b', 'c']);
});

test('P21: the state machine receives monotonic timestamps even if the log’s timestamps decrease', () => {
  const harness = begun();
  // n1 stamps slot 2 with its own clock, and no other node receives it.
  harness.now += 10_000;
  harness.propose('n1', 'late');
  harness.flush('n1');
  harness.drop();
  // n2 has not seen that timestamp, and only n3 receives its slot 3.
  harness.elect('n2', ['n3']);
  harness.propose('n2', 'b');
  harness.drop();
  harness.propose('n2', 'c');
  harness.deliver({ to: 'n3', type: 'accept' });
  harness.flush('n3');
  harness.drop();
  harness.elect('n1', ['n3']);
  harness.settle(['n1', 'n3']);
  expect(harness.applied('n1')).toEqual(['a', 'late', 'c']);
  expect(harness.state('n1').log.at(3)!.timeMs).toBeLessThan(harness.state('n1').log.at(2)!.timeMs);
  const times = harness.times('n1');
  expect(times).toEqual(times.toSorted((a, b) => a - b));
  expect(times.at(-1)).toBeGreaterThan(9_000);
});

test('P22: a paged promise counts only after its last page', () => {
  const harness = begun(undefined, { appendBytes: 100 });
  for (const word of ['b', 'c', 'd', 'e', 'f', 'g']) harness.propose('n1', word);
  harness.settle(['n1', 'n2']);
  expect(harness.applied('n1')).toHaveLength(7);
  harness.campaign('n3');
  harness.deliver({ to: 'n2', type: 'prepare' });
  harness.flush('n2');
  const [page] = harness.waiting({ from: 'n2', type: 'promise' });
  expect(page!.message).toMatchObject({ first: 2, next: 5 });
  harness.deliver({ from: 'n2', type: 'promise' });
  harness.flush('n3');
  expect(harness.state('n3').role).toBe('candidate');
  harness.elect('n3', ['n2']);
  harness.settle(['n2', 'n3']);
  expect(harness.applied('n3')).toEqual(['a', 'b', 'c', 'd', 'e', 'f', 'g']);
});

test('P23: a slot rejected by a full disk is not considered chosen after a restart', () => {
  const harness = begun();
  // n3 alone has a vote for x in slot 2. It is not chosen: b is.
  harness.propose('n1', 'x');
  harness.deliver({ to: 'n3', type: 'accept' });
  harness.flush('n3');
  harness.drop();
  harness.restart('n1'); // before its own disk had x
  harness.elect('n1', ['n2']);
  harness.propose('n1', 'b');
  harness.full.add('n3');
  harness.settle();
  harness.wake('n1');
  harness.settle();
  expect(harness.state('n3').chosenIndex).toBe(2);
  expect(harness.applied('n3')).toEqual(['a']);
  // Free space returns. The recorded chosen index must be correct after every write of slot 2.
  harness.full.delete('n3');
  harness.wake('n3');
  harness.flush('n3');
  harness.restart('n3');
  expect(harness.applied('n3')).toEqual(['a']);
  harness.wake('n1');
  harness.settle();
  expect(harness.applied('n3')).toEqual(['a', 'b']);
});

test('P2: a promise is durable before it is sent to the candidate', () => {
  const harness = begun();
  harness.now += 300;
  harness.campaign('n2');
  const [prepare] = harness.waiting({ from: 'n2', to: 'n3', type: 'prepare' });
  harness.deliver(prepare!);
  harness.deliver(prepare!); // Deliver a duplicate.
  expect(harness.waiting({ from: 'n3', type: 'promise' })).toEqual([]);
  harness.flush('n3');
  expect(harness.waiting({ from: 'n3', type: 'promise' })).toHaveLength(1);
});

test('P2: a vote is durable before the leader counts it', () => {
  const harness = begun();
  for (const word of ['b', 'c']) {
    harness.propose('n1', word);
    harness.deliver({ to: 'n2', type: 'accept' });
  }
  harness.flush('n1');
  harness.flush('n2', 1);
  harness.deliver({ from: 'n2', type: 'accepted' });
  expect(harness.applied('n1')).toEqual(['a', 'b']);
  harness.flush('n2');
  harness.deliver({ from: 'n2', type: 'accepted' });
  expect(harness.applied('n1')).toEqual(['a', 'b', 'c']);
});

test('acknowledgements of nonexistent slots or rounds are ignored', () => {
  const harness = begun();
  harness.propose('n1', 'b');
  const read = harness.read('n1');
  harness.flush('n1');
  const answer = {
    type: 'accepted',
    mark: harness.state('n1').configurationHash,
    disk: 1,
    ballot: harness.state('n1').promised!,
    missing: 0,
    inForce: 1,
  } as const;
  for (const [index, round] of [
    [1_000, 1],
    [2, 1_000],
  ] as const) {
    const message = { ...answer, index, round, snapshotIndex: 0, offset: 0, reads: 1 };
    harness.deliver({ from: 'n2', to: 'n1', message });
  }
  expect(harness.applied('n1')).toEqual(['a']);
  expect(harness.outcome(read)).toBeNull();
});

test('durable votes after a gap count once a snapshot fills the gap', () => {
  const harness = new Harness();
  harness.elect('n1', ['n2']);
  const { configurationHash, epochs, promised } = harness.state('n1');
  const head = { mark: configurationHash, disk: 1, ballot: promised!, round: 1, founders: null, readable: 1 };
  const vote = { index: 3, origin: head.ballot, ballot: head.ballot, kind: 'command', timeMs: 0 } as const;
  const fromLeader = (message: LogMessage) => {
    harness.deliver({ from: 'n1', to: 'n3', message });
    harness.flush('n3');
  };
  const entries = [{ ...vote, bytes: new TextEncoder().encode('c') }];
  fromLeader({ type: 'accept', ...head, chosenIndex: 3, first: 3, entries });
  const { checksum } = snapshotInfo('', bytesOf('b'));
  const snapshot = { name: 'taken-2-1-1', index: 2, term: 1, timeMs: 0, bytes: 1, checksum, eras: epochs };
  fromLeader({ type: 'chunk', ...head, snapshot, offset: 0, bytes: bytesOf('b') });
  fromLeader({ type: 'accept', ...head, chosenIndex: 3, first: 4, entries: [] });
  expect(harness.state('n3').durableIndex).toBe(3);
  expect(harness.applied('n3')).toEqual(['b', 'c']);
});

test('a delayed rejection from a former candidate does not depose the new leader', () => {
  const harness = new Harness();
  harness.campaign('n1');
  harness.campaign('n2');
  harness.deliver({ from: 'n1', to: 'n2', type: 'prepare' });
  const [refusal] = harness.waiting({ from: 'n2', to: 'n1', type: 'refused' });
  harness.deliver({ from: 'n1', to: 'n3', type: 'prepare' });
  harness.flush('n3');
  harness.deliver({ from: 'n3', to: 'n1', type: 'promise' });
  harness.flush('n1');
  harness.deliver({ from: 'n1', to: 'n2', type: 'accept' });
  expect([harness.state('n1').role, harness.state('n2').leader]).toEqual(['leader', 'n1']);
  harness.deliver(refusal!);
  expect(harness.state('n1').role).toBe('leader');
  // Continued rejections mean a real promise of a higher ballot, which the leader must exceed.
  harness.now += 300;
  harness.deliver(refusal!);
  expect(harness.state('n1').role).toBe('follower');
});

test('P24: a re-elected leader ignores an acknowledgement from its earlier ballot', () => {
  const harness = begun();
  harness.propose('n1', 'b');
  harness.flush('n1');
  harness.deliver({ from: 'n1', to: 'n2', type: 'accept' });
  harness.flush('n2');
  const stale = harness.waiting({ from: 'n2', to: 'n1', type: 'accepted' }).at(-1)!;
  expect(stale.message).toMatchObject({ index: 2 });
  harness.drop();
  while (harness.state('n1').role === 'leader') harness.wake('n1');
  harness.drop();
  harness.elect('n1', ['n3']);
  harness.flush('n1');
  // Heartbeat rounds restart with each ballot. Catch up, so that only the ballot marks the message as stale.
  const { round } = stale.message as Extract<LogMessage, { type: 'accepted' }>;
  while (harness.state('n1').leading!.round < round) harness.wake('n1');
  harness.deliver(stale);
  expect(harness.applied('n1')).toEqual(['a']);
  harness.settle(['n1', 'n3']);
  expect(harness.applied('n1')).toEqual(['a', 'b']);
});
