/** The manual harness drives cores step by step. The test controls timeouts, delivery, loss and the disk. */
import { describe, expect, test } from 'vitest';
import { RaftCore } from '../src/index.ts';
import { Harness, sentBy, typesOf } from './harness.ts';

describe('an election and a command, message by message', () => {
  const harness = new Harness();

  test('a node without a leader runs a pre-vote before it campaigns (thesis §9.6)', () => {
    harness.wake('n1');
    expect(harness.state('n1')).toMatchObject({ role: 'preCandidate', term: 1, votes: ['n1'] });
    expect(harness.mail.map(({ to, message }) => `${to} ${message.type} ${message.term}`)).toEqual([
      'n2 preVote 2',
      'n3 preVote 2',
    ]);
  });

  test('a pre-vote raises no term', () => {
    harness.deliver(harness.take('n1', 'n2'));
    expect(harness.state('n2')).toMatchObject({ role: 'follower', term: 1 });
  });

  test('after a pre-vote quorum, it requests votes only once its own vote is durable', () => {
    const outputs = harness.deliver(harness.take('n2', 'n1'));
    expect(harness.state('n1')).toMatchObject({ role: 'candidate', term: 2, votedFor: 'n1', votes: [] });
    expect(typesOf(outputs)).toEqual(['event', 'persist']);
    harness.flush('n1');
    expect(harness.take('n1', 'n3', 'requestVote').message).toMatchObject({ term: 2, lastIndex: 1, lastTerm: 1 });
  });

  test('a vote is sent once it is durable (Raft §5.2)', () => {
    const outputs = harness.deliver(harness.take('n1', 'n2', 'requestVote'));
    expect(harness.state('n2')).toMatchObject({ term: 2, votedFor: 'n1' });
    expect(sentBy(outputs)).toEqual([]);
    harness.flush('n2');
    expect(harness.take('n2', 'n1').message).toMatchObject({ type: 'vote', term: 2, granted: true });
  });

  test('two of three elect it, and it appends an entry of its term', () => {
    harness.deliver({ from: 'n2', to: 'n1', message: { type: 'vote', term: 2, incarnation: 1, granted: true } });
    expect(harness.state('n1')).toMatchObject({ role: 'leader', leader: 'n1', term: 2 });
    expect(harness.state('n1').log.at(2)).toMatchObject({ term: 2, kind: 'noop' });
  });

  test('a command is applied when it is durable on a quorum, the leader’s disk included or not', () => {
    harness.settle();
    const ref = harness.propose('n1', 'x');
    // The leader replicates in parallel with its own write.
    expect(harness.node('n1').writing).toHaveLength(1);
    harness.deliver(harness.take('n1', 'n2'));
    harness.deliver(harness.take('n1', 'n3'));
    harness.flush('n2');
    harness.deliver(harness.take('n2', 'n1'));
    expect(harness.state('n1').commitIndex).toBe(2);
    harness.flush('n3');
    harness.deliver(harness.take('n3', 'n1'));
    expect(harness.state('n1').commitIndex).toBe(3);
    // The followers form the quorum. The leader applies only after its own write.
    expect(harness.outcome('n1', ref)).toBeUndefined();
    harness.flush('n1');
    expect(harness.outcome('n1', ref)).toBe('applied');
  });

  test('a cloned core is independent of the original', () => {
    const fork = harness.core('n1').clone();
    const before = harness.core('n1').fingerprint(harness.now);
    fork.step({ type: 'propose', commands: [{ ref: 99, bytes: new Uint8Array(1) }] }, harness.now);
    expect(harness.core('n1').fingerprint(harness.now)).toBe(before);
    expect(fork.fingerprint(harness.now)).not.toBe(before);
  });
});

test('a core continues from a copied state, including a leader’s', () => {
  const harness = new Harness(3);
  harness.elect('n1');
  const copy = new RaftCore({ ...harness.state('n1') });
  const input = { type: 'propose', commands: [{ ref: 1, bytes: new Uint8Array(1) }] } as const;
  expect(copy.step(input, harness.now).map(({ type }) => type)).toContain('send');
  expect([...copy.state.progress.keys()]).toEqual(['n2', 'n3']);
  expect([...new RaftCore({ ...harness.state('n2') }).state.progress.keys()]).toEqual([]);
});
