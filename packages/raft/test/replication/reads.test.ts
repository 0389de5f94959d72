import { describe, expect, test } from 'vitest';
import type { RaftMessage } from '../../src/index.ts';
import { Harness, sentBy } from '../harness.ts';

const inject = (harness: Harness, from: string, to: string, message: RaftMessage): RaftMessage[] =>
  sentBy(harness.step(to, { type: 'receive', from, message }));

describe('reads', () => {
  test('R8: delayed acknowledgements of an earlier round do not confirm a read', () => {
    const harness = new Harness();
    harness.elect('n1');
    harness.wake('n1');
    const older = harness.mail;
    harness.drop();
    const ref = harness.read('n1');
    for (const envelope of older) harness.deliver(envelope);
    for (const envelope of harness.mail.splice(0).filter(({ to }) => to === 'n1')) harness.deliver(envelope);
    expect(harness.outcome('n1', ref)).toBeUndefined();
    harness.settle();
    expect(harness.outcome('n1', ref)).toBe('readable');
  });

  test('share a round', () => {
    const harness = new Harness();
    harness.elect('n1');
    const first = harness.read('n1');
    const sent = harness.mail.length;
    const later = [harness.read('n1'), harness.read('n1')];
    expect(harness.mail).toHaveLength(sent);
    harness.settle();
    expect([first, ...later].map((ref) => harness.outcome('n1', ref))).toEqual(['readable', 'readable', 'readable']);
  });

  test('a new leader serves none before an entry of its term is committed (R7)', () => {
    const harness = new Harness();
    harness.elect('n1');
    const written = harness.propose('n1', 'x');
    harness.deliver(harness.take('n1', 'n2', 'appendEntries'));
    harness.flush('n2');
    harness.flush('n1');
    harness.deliver(harness.take('n2', 'n1', 'appendEntriesResult'));
    expect(harness.outcome('n1', written)).toBe('applied');
    // n2 has the entry but does not know that it is committed. n2 becomes leader, and n3's disk is slow.
    harness.drop();
    harness.now += 1000;
    harness.step('n2', { type: 'timeout' });
    const deliverAll = () => {
      for (let envelope = harness.mail.shift(); envelope !== undefined; envelope = harness.mail.shift())
        if (envelope.to !== 'n1') harness.deliver(envelope);
    };
    deliverAll();
    harness.flush('n2');
    deliverAll();
    harness.flush('n3');
    deliverAll();
    expect(harness.state('n2').role).toBe('leader');
    const ref = harness.read('n2');
    for (let i = 0; i < 3; i++) {
      harness.wake('n2');
      deliverAll();
    }
    expect(harness.state('n2').quorumRound).toBeGreaterThan(1); // It knows that a quorum follows it.
    expect(harness.outcome('n2', ref)).toBeUndefined();
    harness.settle(['n2', 'n3']);
    expect(harness.outcome('n2', ref)).toBe('readable');
    expect(harness.applied('n2')).toEqual(['x']);
  });

  test('on a follower wait until it has applied the leader’s read index', () => {
    const harness = new Harness();
    harness.elect('n1');
    harness.propose('n1', 'x');
    harness.settle();
    const ref = harness.read('n2');
    harness.settle();
    expect(harness.outcome('n2', ref)).toBe('readable');
    expect(harness.applied('n2')).toEqual(['x']);
  });

  test('on a follower ignore a response for an earlier boot (R8)', () => {
    const harness = new Harness();
    harness.elect('n1');
    const ref = harness.read('n2');
    const { term, boot } = harness.state('n2');
    const word = { type: 'readIndexResult', term, incarnation: 1, asker: 1, number: 1, index: 1 } as const;
    inject(harness, 'n1', 'n2', { ...word, boot: boot - 1 });
    expect(harness.outcome('n2', ref)).toBeUndefined();
    inject(harness, 'n1', 'n2', { ...word, boot });
    expect(harness.outcome('n2', ref)).toBe('readable');
  });

  test('on a follower are retried if the response is lost, and fail after an election timeout', () => {
    const harness = new Harness();
    harness.elect('n1');
    const ref = harness.read('n2');
    harness.take('n2', 'n1', 'readIndex');
    harness.now += 20;
    harness.step('n2', { type: 'timeout' });
    harness.take('n2', 'n1', 'readIndex');
    harness.now += 100;
    harness.step('n2', { type: 'timeout' });
    expect(harness.outcome('n2', ref)).toBe('unknown');
  });

  test('without a leader return not-leader', () => {
    const harness = new Harness();
    expect(harness.outcome('n1', harness.read('n1'))).toBe('not-leader');
  });

  test('of a single voter wait for its own entry after a restart (R9)', () => {
    const harness = new Harness(1);
    harness.wake('n1');
    harness.settle();
    harness.propose('n1', 'x');
    harness.settle();
    harness.restart('n1');
    harness.wake('n1');
    harness.flush('n1');
    expect(harness.state('n1').role).toBe('leader');
    const ref = harness.read('n1');
    expect(harness.outcome('n1', ref)).toBeUndefined();
    harness.settle();
    expect(harness.outcome('n1', ref)).toBe('readable');
    expect(harness.applied('n1')).toEqual(['x']);
  });
});

describe('a lease', () => {
  const leased = () => {
    const harness = new Harness(3, { leaseReads: { maxDriftPpm: 100_000 } });
    harness.elect('n1');
    return harness;
  };

  test('serves reads immediately after a quorum has acknowledged a round', () => {
    const harness = leased();
    expect(harness.outcome('n1', harness.read('n1'))).toBe('readable');
    expect(harness.mail).toEqual([]);
  });

  test('expires the minimum election timeout, minus the drift, after the round started (R11)', () => {
    const harness = leased();
    harness.now += 87; // 100 ms, minus 10 % drift, minus 2 ms for clock rounding.
    expect(harness.outcome('n1', harness.read('n1'))).toBe('readable');
    harness.now += 1;
    expect(harness.outcome('n1', harness.read('n1'))).toBeUndefined();
  });

  test('runs from the start of the round, however late the responses are (R11)', () => {
    const harness = leased();
    harness.wake('n1');
    const began = harness.now;
    harness.now += 50; // The responses are delayed.
    for (let envelope = harness.mail.shift(); envelope !== undefined; envelope = harness.mail.shift())
      harness.deliver(envelope);
    harness.now = began + 87;
    expect(harness.outcome('n1', harness.read('n1'))).toBe('readable');
    harness.now = began + 88;
    expect(harness.outcome('n1', harness.read('n1'))).toBeUndefined();
  });

  test('is not trusted after a pause or a jump of the clock (R11)', () => {
    const harness = leased();
    harness.now += 100_000;
    const ref = harness.read('n1');
    expect(harness.outcome('n1', ref)).toBeUndefined();
  });
});
