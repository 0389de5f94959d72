import { describe, expect, test } from 'vitest';
import type { RaftMessage } from '../../src/index.ts';
import { Harness, sentBy } from '../harness.ts';

const preVote = (term: number, lastIndex = 9, lastTerm = 9): RaftMessage => ({
  type: 'preVote',
  term,
  incarnation: 1,
  lastIndex,
  lastTerm: Math.min(lastTerm, term),
});
const requestVote = (term: number, lastIndex = 9, lastTerm = 9): RaftMessage => ({
  type: 'requestVote',
  term,
  incarnation: 1,
  lastIndex,
  lastTerm: Math.min(lastTerm, term),
  transfer: false,
});
const inject = (harness: Harness, from: string, to: string, message: RaftMessage): RaftMessage[] =>
  sentBy(harness.step(to, { type: 'receive', from, message }));

describe('votes', () => {
  test('one per term, first come first served (Raft §5.2)', () => {
    const harness = new Harness();
    inject(harness, 'n2', 'n1', requestVote(5));
    harness.flush('n1');
    expect(inject(harness, 'n3', 'n1', requestVote(5))).toMatchObject([{ type: 'vote', granted: false, term: 5 }]);
    expect(inject(harness, 'n2', 'n1', requestVote(5))).toMatchObject([{ type: 'vote', granted: true, term: 5 }]);
  });

  test('a vote survives a restart and is reset in a later term (R3, R5)', () => {
    const harness = new Harness();
    inject(harness, 'n2', 'n1', requestVote(5));
    harness.flush('n1');
    harness.restart('n1');
    harness.now += 1000;
    expect(harness.state('n1')).toMatchObject({ term: 5, votedFor: 'n2' });
    expect(inject(harness, 'n3', 'n1', requestVote(5))).toMatchObject([{ granted: false }]);
    inject(harness, 'n3', 'n1', requestVote(6));
    expect(harness.state('n1')).toMatchObject({ term: 6, votedFor: 'n3' });
  });

  test('are denied to a log that is behind, by last term and then by length (Raft §5.4.1, R6)', () => {
    const harness = new Harness();
    harness.elect('n1');
    harness.propose('n1', 'x');
    harness.settle();
    const { lastIndex, lastTerm } = harness.state('n2').log;
    harness.now += 1000;
    expect(inject(harness, 'n3', 'n2', requestVote(20, lastIndex - 1, lastTerm))).toMatchObject([{ granted: false }]);
    expect(inject(harness, 'n3', 'n2', requestVote(21, lastIndex + 9, lastTerm - 1))).toMatchObject([
      { granted: false },
    ]);
    inject(harness, 'n3', 'n2', requestVote(22, lastIndex - 2, lastTerm + 1));
    expect(harness.state('n2').votedFor).toBe('n3');
  });
});

describe('pre-votes', () => {
  test('are denied while there is a live leader, except to that leader (R26)', () => {
    const harness = new Harness();
    harness.elect('n1');
    expect(inject(harness, 'n3', 'n2', preVote(9))).toMatchObject([{ granted: false }]);
    expect(inject(harness, 'n1', 'n2', preVote(9))).toMatchObject([{ granted: true }]);
    harness.now += 100;
    expect(inject(harness, 'n3', 'n2', preVote(9))).toMatchObject([{ granted: true, term: 9 }]);
  });

  test('a pre-vote does not reset the election timer (R26)', () => {
    const harness = new Harness();
    const before = harness.core('n2').deadline();
    harness.now += 50;
    inject(harness, 'n3', 'n2', preVote(2));
    expect(harness.core('n2').deadline()).toBe(before);
  });

  test('a rejection with a later term updates the pre-candidate’s term (R23, R25)', () => {
    const harness = new Harness();
    inject(harness, 'n3', 'n2', requestVote(7));
    harness.settle();
    harness.wake('n1');
    harness.deliver(harness.take('n1', 'n2'));
    harness.deliver(harness.take('n2', 'n1'));
    expect(harness.state('n1')).toMatchObject({ role: 'follower', term: 7 });
  });

  test('a response that arrives after the election is ignored (R26)', () => {
    const harness = new Harness(5);
    harness.elect('n1');
    const { term } = harness.state('n2');
    harness.now += 1000;
    harness.step('n2', { type: 'timeout' });
    inject(harness, 'n3', 'n2', { type: 'preVoteResult', term, incarnation: 1, granted: true });
    expect(harness.state('n2')).toMatchObject({ role: 'preCandidate', votes: ['n2'] });
  });
});

describe('leaders', () => {
  test('healing a partition raises no term', () => {
    const harness = new Harness();
    harness.elect('n1');
    const { term } = harness.state('n1');
    for (let i = 0; i < 5; i++) {
      harness.wake('n3');
      harness.drop();
    }
    harness.heartbeat('n1');
    expect(harness.state('n3')).toMatchObject({ role: 'follower', leader: 'n1', term });
  });

  test('a leader without quorum contact for an election timeout steps down (R27)', () => {
    const harness = new Harness();
    harness.elect('n1');
    for (let i = 0; i < 7 && harness.state('n1').role === 'leader'; i++) {
      harness.wake('n1');
      harness.drop();
    }
    expect(harness.state('n1').role).toBe('follower');
    expect(harness.node('n1').outputs.findLast(({ type }) => type === 'event')).toMatchObject({
      event: { type: 'role', reason: 'no quorum' },
    });
  });

  test('a leader with a hung disk steps down and does not campaign until it recovers (R28)', () => {
    const harness = new Harness();
    harness.elect('n1');
    harness.propose('n1', 'x');
    const term = harness.state('n1').term;
    for (let i = 0; i < 9 && harness.state('n1').role === 'leader'; i++) {
      harness.wake('n1');
      // Only its disk is stuck. It still receives all responses.
      for (let envelope = harness.mail.shift(); envelope !== undefined; envelope = harness.mail.shift()) {
        harness.deliver(envelope);
        for (const id of ['n2', 'n3']) harness.flush(id);
      }
    }
    expect(harness.state('n1').role).toBe('follower');
    expect(harness.node('n1').outputs.findLast(({ type }) => type === 'event')).toMatchObject({
      event: { type: 'role', reason: 'disk hangs' },
    });
    harness.wake('n1');
    expect(harness.state('n1')).toMatchObject({ role: 'follower', term });
    harness.flush('n1');
    harness.wake('n1');
    expect(harness.state('n1').role).toBe('preCandidate');
  });

  test('a single voter leads immediately and applies only durable entries (R20)', () => {
    const harness = new Harness(1);
    harness.wake('n1');
    harness.settle();
    const ref = harness.propose('n1', 'x');
    expect(harness.outcome('n1', ref)).toBeUndefined();
    harness.flush('n1');
    expect(harness.outcome('n1', ref)).toBe('applied');
  });

  test('a deposed leader reports its proposals as superseded or applied', () => {
    const harness = new Harness();
    harness.elect('n1');
    const kept = harness.propose('n1', 'kept');
    harness.deliver(harness.take('n1', 'n2', 'appendEntries'));
    harness.flush('n2');
    harness.drop();
    const lost = harness.propose('n1', 'lost');
    harness.drop();
    harness.flush('n1');
    harness.elect('n2', ['n2', 'n3']);
    harness.propose('n2', 'other');
    harness.settle();
    harness.heartbeat('n2');
    harness.heartbeat('n2');
    expect(harness.outcome('n1', kept)).toBe('applied');
    expect(harness.outcome('n1', lost)).toBe('superseded');
    expect(harness.applied('n1')).toEqual(['kept', 'other']);
  });

  test('a leader contacted by its successor steps down once and redirects pending reads', () => {
    const harness = new Harness();
    harness.elect('n1');
    const ref = harness.read('n1');
    harness.drop();
    harness.elect('n2', ['n2', 'n3']);
    harness.wake('n2');
    const append = harness.take('n2', 'n1', 'appendEntries');
    const outputs = harness.step('n1', { type: 'receive', from: 'n2', message: append.message });
    const roles = outputs.flatMap((output) =>
      output.type === 'event' && output.event.type === 'role' ? output.event : [],
    );
    expect(roles).toEqual([{ type: 'role', role: 'follower', term: 3, leader: 'n2', reason: 'heard a leader' }]);
    expect(harness.answer('n1', ref)).toMatchObject({ answer: { outcome: 'not-leader', hint: 'n2' } });
    // It also emits an event when the same node leads a later term.
    harness.restart('n2');
    harness.elect('n2', ['n2', 'n3']);
    harness.wake('n2');
    const again = harness.take('n2', 'n1', 'appendEntries');
    expect(harness.step('n1', { type: 'receive', from: 'n2', message: again.message })).toContainEqual({
      type: 'event',
      event: { type: 'role', role: 'follower', term: 4, leader: 'n2', reason: 'heard a leader' },
    });
  });

  test('a proposal whose fate cannot be determined returns unknown (R44)', () => {
    const harness = new Harness();
    harness.elect('n1');
    const ref = harness.propose('n1', 'x');
    harness.drop();
    inject(harness, 'n2', 'n1', { type: 'preVoteResult', term: 50, incarnation: 1, granted: false });
    expect(harness.outcome('n1', ref)).toBeUndefined();
    harness.now += 1000;
    harness.step('n1', { type: 'timeout' });
    expect(harness.outcome('n1', ref)).toBe('unknown');
  });
});
