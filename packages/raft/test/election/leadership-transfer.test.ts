/** Leadership transfer, rule by rule (thesis §3.10). */
import { describe, expect, test } from 'vitest';
import type { TimeoutNow } from '../../src/index.ts';
import { Harness } from '../harness.ts';
import { inject, requestVote } from '../message-builders.ts';

const timeoutNow = (term: number, round: number): TimeoutNow => ({ type: 'timeoutNow', term, incarnation: 1, round });

describe('a transfer', () => {
  test.each([true, false])('R39: elects its target at once, without a timeout, with pre-vote %s', (preVote) => {
    const harness = new Harness(3, { preVote });
    harness.elect('n1');
    const before = harness.now;
    const ref = harness.transfer('n1', 'n3');
    harness.settle();
    expect(harness.state('n3')).toMatchObject({ role: 'leader', term: 3 });
    expect(harness.now).toBe(before);
    expect(harness.outcome('n1', ref)).toBe('transferred');
    expect(harness.state('n1')).toMatchObject({ role: 'follower', leader: 'n3', transfer: null });
  });

  test('first catches up its target, and rejects proposals until it ends (R39)', () => {
    const harness = new Harness();
    harness.elect('n1');
    const early = harness.propose('n1', 'early');
    harness.flush('n1');
    harness.transfer('n1', 'n3');
    expect(harness.mail.filter(({ message }) => message.type === 'timeoutNow')).toEqual([]);
    const late = harness.propose('n1', 'late');
    expect(harness.answer('n1', late)).toMatchObject({ answer: { outcome: 'transferring', to: 'n3' } });
    expect(harness.answer('n1', harness.change('n1', 'n1 n2'))).toMatchObject({ answer: { outcome: 'transferring' } });
    harness.deliver(harness.take('n1', 'n3', 'appendEntries'));
    expect(harness.mail.filter(({ message }) => message.type === 'timeoutNow')).toEqual([]);
    harness.flush('n3');
    harness.deliver(harness.take('n3', 'n1', 'appendEntriesResult'));
    expect(harness.take('n1', 'n3', 'timeoutNow').message).toMatchObject({ term: 2 });
    harness.heartbeat('n1');
    expect(harness.state('n3').role).toBe('leader');
    expect(harness.outcome('n1', early)).toBe('applied');
    expect(harness.applied('n3')).toEqual(['early']);
  });

  test('fails after an election timeout, and the leader continues', () => {
    const harness = new Harness();
    harness.elect('n1');
    harness.propose('n1', 'x'); // n3 does not receive it.
    harness.settle(['n1', 'n2']);
    const ref = harness.transfer('n1', 'n3');
    const began = harness.now;
    for (let i = 0; i < 20 && harness.outcome('n1', ref) === undefined; i++) harness.heartbeat('n1', ['n1', 'n2']);
    expect(harness.answer('n1', ref)).toMatchObject({ answer: { outcome: 'not-transferred', leader: 'n1' } });
    expect(harness.now - began).toBe(100);
    const next = harness.propose('n1', 'on');
    harness.settle();
    expect(harness.outcome('n1', next)).toBe('applied');
  });

  test('cannot be requested twice, and resends TimeoutNow every round', () => {
    const harness = new Harness();
    harness.elect('n1');
    harness.transfer('n1', 'n3');
    harness.take('n1', 'n3', 'timeoutNow'); // lost
    expect(harness.answer('n1', harness.transfer('n1', 'n2'))).toMatchObject({
      answer: { outcome: 'transferring', to: 'n3' },
    });
    expect(harness.mail).toEqual([]);
    harness.heartbeat('n1');
    expect(harness.state('n3').role).toBe('leader');
  });

  test.each([
    ['itself', 'n1', 'leads-already'],
    ['an unknown node', 'n9', 'unknown-member'],
    ['a learner', 'n4', 'not-a-voter'],
  ])('to %s is rejected', (_what, to, reason) => {
    const harness = new Harness(4, {}, ['n1', 'n2', 'n3']);
    harness.elect('n1');
    harness.change('n1', 'n1 n2 n3', 'n4');
    harness.stabilize();
    const ref = harness.transfer('n1', to);
    expect(harness.answer('n1', ref)).toMatchObject({
      answer: { outcome: 'refused', reason, message: expect.anything() },
    });
  });

  test('must be requested on the leader', () => {
    const harness = new Harness();
    harness.elect('n1');
    expect(harness.answer('n2', harness.transfer('n2', 'n3'))).toMatchObject({
      answer: { outcome: 'not-leader', hint: 'n1' },
    });
  });

  test('reports when another node, or the same node in a later term, becomes leader', () => {
    for (const successor of ['n2', 'n1']) {
      const harness = new Harness();
      harness.elect('n1');
      harness.propose('n1', 'x');
      harness.settle(['n1', 'n2']);
      const ref = harness.transfer('n1', 'n3');
      inject(harness, 'n2', 'n1', { type: 'vote', term: 7, incarnation: 1, granted: false });
      harness.elect(successor, ['n1', 'n2']);
      expect(harness.answer('n1', ref)).toMatchObject({ answer: { outcome: 'not-transferred' } });
      expect(harness.state('n1').transfer).toBe(null);
    }
  });
});

describe('the target', () => {
  test('ignores TimeoutNow from an earlier term or from a non-leader (R39)', () => {
    const harness = new Harness();
    harness.elect('n1');
    harness.elect('n2');
    const { term, round } = harness.state('n2');
    inject(harness, 'n1', 'n3', timeoutNow(term - 1, 99));
    inject(harness, 'n1', 'n3', timeoutNow(term, 99));
    expect(harness.state('n3')).toMatchObject({ role: 'follower', term });
    inject(harness, 'n2', 'n3', timeoutNow(term, round));
    expect(harness.state('n3')).toMatchObject({ role: 'candidate', term: term + 1 });
  });

  test('ignores TimeoutNow from an earlier round (R39)', () => {
    const harness = new Harness();
    harness.elect('n1');
    harness.transfer('n1', 'n3');
    const late = harness.take('n1', 'n3', 'timeoutNow');
    harness.propose('n1', 'x');
    for (let i = 0; i < 9; i++) {
      harness.wake('n1');
      harness.drop({ type: 'timeoutNow' });
      harness.settle();
    }
    expect(harness.state('n1')).toMatchObject({ role: 'leader', transfer: null });
    harness.deliver(late);
    expect(harness.state('n3').role).toBe('follower');
  });

  test('ignores TimeoutNow while its disk is hung or it is not a voter', () => {
    const harness = new Harness(4, {}, ['n1', 'n2', 'n3']);
    harness.elect('n1');
    harness.change('n1', 'n1 n2 n3', 'n4');
    harness.stabilize();
    const { term, round } = harness.state('n1');
    inject(harness, 'n1', 'n4', timeoutNow(term, round + 1));
    expect(harness.state('n4').role).toBe('follower');
    harness.propose('n1', 'x');
    harness.deliver(harness.take('n1', 'n3', 'appendEntries'));
    harness.now += 1000;
    inject(harness, 'n1', 'n3', timeoutNow(term, round + 1));
    expect(harness.state('n3').role).toBe('follower');
  });

  test('gets votes from nodes with a live leader, but only in its first attempt', () => {
    const harness = new Harness();
    harness.elect('n1');
    harness.transfer('n1', 'n3');
    harness.deliver(harness.take('n1', 'n3', 'timeoutNow'));
    harness.flush('n3');
    expect(harness.take('n3', 'n2', 'requestVote').message).toMatchObject({ transfer: true });
    harness.drop();
    harness.wake('n3'); // Its requests were lost. The retry is an ordinary election with a pre-vote.
    harness.settle(['n3']);
    harness.now += 1000;
    harness.elect('n3', ['n2', 'n3']);
    expect(harness.state('n3').isTransferTarget).toBe(false);
  });

  test('is not elected if its log is behind', () => {
    const harness = new Harness();
    harness.elect('n1');
    harness.propose('n1', 'x');
    harness.settle(['n1', 'n2']);
    inject(harness, 'n1', 'n3', timeoutNow(2, harness.state('n1').round));
    harness.settle();
    expect(harness.state('n3').role).not.toBe('leader');
  });
});

describe('reads during a transfer', () => {
  const LEASE = { leaseReads: { maxDriftPpm: 1000 } };

  test('R10: use no lease for the rest of the term', () => {
    const harness = new Harness(3, LEASE);
    harness.elect('n1');
    harness.heartbeat('n1');
    expect(harness.outcome('n1', harness.read('n1'))).toBe('readable'); // At once.
    const ref = harness.transfer('n1', 'n3');
    harness.drop(); // n3 may have received TimeoutNow and could campaign at any moment.
    const during = harness.read('n1');
    expect(harness.outcome('n1', during)).toBeUndefined();
    for (let i = 0; i < 9 && harness.outcome('n1', ref) === undefined; i++) {
      harness.wake('n1');
      harness.drop({ type: 'timeoutNow' });
      harness.settle();
    }
    expect(harness.outcome('n1', ref)).toBe('not-transferred');
    expect(harness.outcome('n1', during)).toBe('readable'); // A quorum confirmed it.
    harness.heartbeat('n1');
    const after = harness.read('n1');
    expect(harness.outcome('n1', after)).toBeUndefined();
    harness.settle();
    expect(harness.outcome('n1', after)).toBe('readable');
    // Once this node leads a later term, the old TimeoutNow can have no effect.
    harness.elect('n2');
    harness.elect('n1');
    harness.heartbeat('n1');
    expect(harness.outcome('n1', harness.read('n1'))).toBe('readable');
  });

  test('R10: succeed through ReadIndex only while a quorum still follows the leader', () => {
    const harness = new Harness();
    harness.elect('n1');
    harness.transfer('n1', 'n3');
    const word = harness.take('n1', 'n3', 'timeoutNow');
    const first = harness.read('n1');
    harness.drop({ type: 'timeoutNow' });
    harness.settle(['n1', 'n2']);
    expect(harness.outcome('n1', first)).toBe('readable');
    harness.deliver({ ...word, message: { ...word.message, round: 99 } as TimeoutNow });
    harness.settle(['n2', 'n3']);
    expect(harness.state('n3').role).toBe('leader');
    harness.propose('n3', 'newer');
    harness.settle(['n2', 'n3']);
    const second = harness.read('n1');
    harness.settle();
    expect(harness.outcome('n1', second)).toBe('not-leader');
  });

  test('R39: a node with a live leader votes only for the transfer target', () => {
    const harness = new Harness();
    harness.elect('n1');
    harness.heartbeat('n1');
    const { lastIndex, lastTerm } = harness.state('n2').log;
    inject(harness, 'n3', 'n2', requestVote(5, lastIndex, lastTerm));
    expect(harness.state('n2').term).toBe(2);
    inject(harness, 'n3', 'n2', requestVote(5, lastIndex, lastTerm, true));
    expect(harness.state('n2')).toMatchObject({ term: 5, votedFor: 'n3' });
  });
});
