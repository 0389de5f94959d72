/** Regression tests for leader election and for what a leader sends. */
import { describe, expect, test } from 'vitest';
import { Harness } from '../harness.ts';
import { behind, inject, matched, preVoteResult } from '../message-builders.ts';

describe('pre-votes', () => {
  test('R23, R25: the only node with the whole log is elected even though its term is behind', () => {
    const harness = new Harness();
    harness.elect('n1');
    harness.propose('n1', 'x');
    harness.settle(['n1', 'n3']); // n1 and n3 have the entry, but n2 does not.
    harness.drop();
    // n1 is down. n2 has a later term, but is missing the committed entry.
    inject(harness, 'n1', 'n2', preVoteResult(20, false));
    harness.settle(['n2', 'n3']);
    expect([harness.state('n2').term, harness.state('n3').term]).toEqual([20, 2]);
    harness.now += 1000;
    for (let tries = 0; tries < 4 && harness.state('n3').role !== 'leader'; tries++) {
      harness.wake('n3');
      harness.settle(['n2', 'n3']);
    }
    expect(harness.state('n3')).toMatchObject({ role: 'leader', term: 21 });
  });

  test('R24: any node can be elected while only some nodes use pre-vote', () => {
    for (const updated of [['n1'], ['n1', 'n2']]) {
      const harness = new Harness(3, { preVote: false });
      for (const id of updated) harness.restart(id, { preVote: true });
      for (const id of ['n1', 'n2', 'n3', 'n1']) {
        const others = harness.ids.filter((each) => each !== id);
        // The previous leader is down, and one other node can vote.
        const quorum = [id, others.find((each) => harness.state(each).role !== 'leader')!];
        harness.now += 1000;
        for (let tries = 0; tries < 4 && harness.state(id).role !== 'leader'; tries++) {
          harness.step(id, { type: 'timeout' });
          harness.settle(quorum);
          harness.now += 1000;
        }
        expect(harness.state(id).role, `${id}, where ${updated.join()} use it`).toBe('leader');
        harness.heartbeat(id);
      }
    }
  });
});

describe('leaders', () => {
  test('R27: a leader that can send but not receive is replaced', () => {
    const harness = new Harness(5);
    harness.elect('n1');
    const others = ['n2', 'n3', 'n4', 'n5'];
    // All messages to n1 are lost, but its own messages arrive.
    for (let i = 0; i < 10; i++) {
      if (harness.state('n1').role === 'leader') harness.wake('n1');
      else harness.now += 20;
      harness.drop({ to: 'n1' });
      for (let envelope = harness.mail.shift(); envelope !== undefined; envelope = harness.mail.shift())
        if (envelope.to !== 'n1') harness.deliver(envelope);
    }
    expect(harness.state('n1').role).toBe('follower');
    for (let tries = 0; tries < 3 && harness.state('n2').role !== 'leader'; tries++) {
      harness.wake('n2');
      harness.settle(others);
    }
    expect(harness.state('n2').role).toBe('leader');
  });

  test('R10: no node is elected during a lease unless leadership is transferred', () => {
    const harness = new Harness(3, { preVote: false, leaseReads: { maxDriftPpm: 1000 } });
    harness.elect('n1');
    // n3 receives nothing more. n1 and n2 stay connected.
    for (let i = 0; i < 5; i++) harness.heartbeat('n1', ['n1', 'n2']);
    harness.wake('n3');
    expect(harness.state('n3').role).toBe('candidate');
    harness.settle(['n2', 'n3']);
    harness.propose('n3', 'newer');
    harness.settle(['n2', 'n3']);
    expect(harness.outcome('n1', harness.read('n1'))).toBe('readable');
    expect(harness.applied('n3')).toEqual(harness.applied('n1'));
    expect(harness.state('n3').role).toBe('candidate');
  });
});

test('R16: acknowledged entries are not resent', () => {
  const harness = new Harness(3, { appendBytes: 1 });
  harness.elect('n1');
  harness.wake('n1');
  harness.propose('n1', 'a', 'b');
  const last = harness.state('n1').log.lastIndex;
  // The two messages are reordered: n2 rejects the second and then has both, so one resend is expected.
  const { term, round } = harness.state('n1');
  const refusal = { matched: false, rejectedIndex: last - 1, conflictTerm: 2, conflictIndex: 2 } as const;
  inject(harness, 'n2', 'n1', {
    type: 'appendEntriesResult',
    term,
    incarnation: 1,
    boot: 1,
    round,
    speaks: 1,
    result: refusal,
  });
  expect(harness.state('n1').progress.get('n2')).toMatchObject({ mode: 'probe', nextIndex: 3 });
  harness.drop();
  inject(harness, 'n2', 'n1', matched(term, last, round));
  expect(harness.state('n1').progress.get('n2')).toMatchObject({ matchIndex: last, nextIndex: last + 1 });
  // The probe did not include the last entry, so the leader sends it once for comparison (`sendSkippedEntries`).
  expect(harness.take({ from: 'n1', to: 'n2' })).toMatchObject([{ message: { entries: [{ index: last }] } }]);
  harness.propose('n1', 'c');
  expect(harness.take('n1', 'n2').message).toMatchObject({ prevLogIndex: last, entries: [{ index: last + 1 }] });
});

test('R38, R41: the end of a truncated or unreadable snapshot is never sent', () => {
  for (const left of [6, 0]) {
    const harness = behind();
    harness.restart('n1');
    harness.elect('n1', ['n1', 'n2']);
    // The disk loses the end of it, or all.
    const { snapshots } = harness.node('n1');
    const damaged = new Set(snapshots.keys());
    for (const [name, bytes] of snapshots)
      if (left === 0) snapshots.delete(name);
      else snapshots.set(name, bytes.slice(0, left));
    const chunks: number[] = [];
    for (let i = 0; i < 6; i++) {
      harness.wake('n1');
      for (let envelope = harness.mail.shift(); envelope !== undefined; envelope = harness.mail.shift()) {
        if (envelope.message.type === 'installSnapshot' && damaged.has(envelope.message.snapshot.name))
          chunks.push(envelope.message.offset + envelope.message.bytes.length);
        harness.deliver(envelope);
        for (const id of harness.ids) harness.flush(id);
      }
    }
    expect(harness.node('n1').outputs.some(({ type }) => type === 'readSnapshot')).toBe(true);
    // Intact chunks may be sent repeatedly, but nothing after them.
    expect([...new Set(chunks)]).toEqual(left === 0 ? [] : [4]);
    // The follower catches up from the snapshot that replaces it.
    expect(harness.applied('n3')).toEqual(harness.applied('n1'));
  }
});
