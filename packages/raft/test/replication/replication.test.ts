import { describe, expect, test } from 'vitest';
import type { RaftMessage } from '../../src/index.ts';
import { Harness } from '../harness.ts';
import { append, inject, termsOf } from '../message-builders.ts';

describe('a follower', () => {
  test('acknowledges entries only once they are durable', () => {
    const harness = new Harness();
    expect(inject(harness, 'n2', 'n1', append(2, 1, 1, [2, 2]))).toEqual([]);
    harness.flush('n1');
    expect(harness.take('n1', 'n2').message).toMatchObject({ result: { matched: true, matchIndex: 3 } });
    expect(inject(harness, 'n2', 'n1', append(2, 3, 2, [2], { round: 2 }))).toMatchObject([
      { round: 2, result: { matched: true, matchIndex: 3 } },
    ]);
  });

  test('keeps matching entries when AppendEntries is late or duplicated (R14)', () => {
    const harness = new Harness();
    inject(harness, 'n2', 'n1', append(2, 1, 1, [2, 2, 2]));
    inject(harness, 'n2', 'n1', append(2, 1, 1, [2]));
    expect(termsOf(harness, 'n1')).toEqual([1, 2, 2, 2]);
  });

  test('compares terms, in heartbeats too (Raft §5.3, R15)', () => {
    const harness = new Harness();
    inject(harness, 'n2', 'n1', append(2, 1, 1, [2, 2]));
    harness.flush('n1');
    expect(inject(harness, 'n3', 'n1', append(3, 3, 3, []))).toMatchObject([
      { result: { matched: false, rejectedIndex: 3, conflictTerm: 2, conflictIndex: 3 } },
    ]);
  });

  test('does not acknowledge replacement entries when the write of the overwritten ones completes (R17)', () => {
    const harness = new Harness();
    inject(harness, 'n2', 'n1', append(2, 1, 1, [2, 2, 2]));
    inject(harness, 'n3', 'n1', append(3, 1, 1, [3, 3, 3]));
    harness.flush('n1', 1);
    expect(harness.mail).toEqual([]);
    expect(harness.state('n1').durable.lastIndex).toBe(1);
  });

  test.each([
    ['replaces a committed entry', append(3, 1, 1, [3]), false],
    ['follows another entry at a committed index', append(3, 2, 3, []), false],
    ['replaces the last entry of its snapshot', append(3, 1, 1, [1, 1]), true],
  ])('stops if AppendEntries %s', (_, message, hasSnapshot) => {
    const harness = new Harness(3, { keepBytes: 0 });
    inject(harness, 'n2', 'n1', append(2, 1, 1, [2], { commitIndex: 2 }));
    harness.flush('n1');
    if (hasSnapshot) harness.step('n1', { type: 'takeSnapshot' });
    harness.flush('n1');
    expect(harness.state('n1').log.baseIndex).toBe(hasSnapshot ? 2 : 0);

    expect(() => inject(harness, 'n3', 'n1', message)).toThrow(
      expect.objectContaining({
        name: 'SafetyViolation',
        code: 'invariant-violation',
        message: expect.stringContaining('The leader n3 lacks entry 2, which n1 has committed.'),
      }),
    );
    expect(harness.state('n1').log.termAt(2)).toBe(2);
  });

  test('on a full disk acknowledges the entries that fit, and still votes', () => {
    const harness = new Harness();
    inject(harness, 'n2', 'n1', append(2, 1, 1, [2, 2]));
    harness.refuse('n1');
    expect(harness.node('n1').writing).toMatchObject([{ writes: [{ type: 'hardState', term: 2 }] }]);
    harness.flush('n1');
    expect(harness.take('n1', 'n2').message).toMatchObject({ result: { matched: true, matchIndex: 1 } });
    harness.wake('n1');
    harness.flush('n1');
    expect(harness.take('n1', 'n2').message).toMatchObject({ result: { matched: true, matchIndex: 3 } });
  });

  test('overwrites truncated entries even if the first write was rejected', () => {
    const harness = new Harness();
    inject(harness, 'n2', 'n1', append(2, 1, 1, [2, 2, 2]));
    harness.flush('n1');
    inject(harness, 'n3', 'n1', append(3, 1, 1, [3]));
    harness.refuse('n1');
    harness.flush('n1');
    harness.now += 20;
    harness.step('n1', { type: 'timeout' });
    harness.flush('n1');
    harness.restart('n1');
    expect(termsOf(harness, 'n1')).toEqual([1, 3]);
  });
});

describe('a leader', () => {
  test('sends one shared message to followers at the same position', () => {
    const harness = new Harness(5);
    harness.elect('n1');
    const outputs = harness.step('n1', { type: 'propose', commands: [{ ref: 1000, bytes: new Uint8Array(1) }] });
    expect(outputs.filter(({ type }) => type === 'send')).toMatchObject([{ to: ['n2', 'n3', 'n4', 'n5'] }]);
  });

  test('pipelines messages up to the flow-control window', () => {
    const harness = new Harness(3, { windowBytes: 200 });
    harness.elect('n1');
    for (let i = 0; i < 20; i++) harness.propose('n1', 'abcdefgh');
    // Each entry counts 40 bytes, and the window is 200.
    expect(harness.mail.filter(({ to }) => to === 'n2')).toHaveLength(5);
    harness.settle();
    expect(harness.state('n2').log.lastIndex).toBe(harness.state('n1').log.lastIndex);
  });

  test('counts replicas only for entries of its own term (Raft §5.4.2, R2)', () => {
    const harness = new Harness();
    harness.elect('n1');
    harness.propose('n1', 'old');
    harness.flush('n1');
    const old = harness.state('n1').log.lastIndex;
    harness.drop();
    harness.restart('n1');
    harness.elect('n2', ['n2', 'n3']); // n2 never receives the entry.
    harness.drop();
    harness.now += 1000;
    harness.restart('n2');
    harness.restart('n3');
    harness.now += 1000;
    // It leads again in a later term. The test injects the responses from n3.
    harness.step('n1', {
      type: 'receive',
      from: 'n3',
      message: { type: 'preVoteResult', term: 40, incarnation: 1, granted: false },
    });
    harness.flush('n1');
    harness.now += 1000;
    harness.step('n1', { type: 'timeout' });
    const inject = (message: RaftMessage) => harness.step('n1', { type: 'receive', from: 'n3', message });
    inject({ type: 'preVoteResult', term: 41, incarnation: 1, granted: true });
    harness.flush('n1');
    inject({ type: 'vote', term: 41, incarnation: 1, granted: true });
    harness.flush('n1');
    expect(harness.state('n1')).toMatchObject({ role: 'leader', term: 41 });
    const head = { type: 'appendEntriesResult', term: 41, incarnation: 1, boot: 1, round: 1, speaks: 1 } as const;
    inject({ ...head, result: { matched: true, matchIndex: old } });
    expect(harness.state('n1').commitIndex).toBeLessThan(old);
    inject({ ...head, result: { matched: true, matchIndex: old + 1 } });
    expect(harness.state('n1').commitIndex).toBe(old + 1);
  });

  test('returns busy above uncommittedBytes, and accepts more after a commit (R22)', () => {
    const harness = new Harness(3, { uncommittedBytes: 100 });
    harness.elect('n1');
    const refs = Array.from({ length: 4 }, () => harness.propose('n1', 'abcdefgh'));
    expect(refs.map((ref) => harness.outcome('n1', ref))).toEqual([undefined, undefined, 'busy', 'busy']);
    harness.settle();
    const again = harness.propose('n1', 'abcdefgh');
    harness.settle();
    expect(harness.outcome('n1', again)).toBe('applied');
  });

  test('resumes replication on the next heartbeat after message loss', () => {
    const harness = new Harness();
    harness.elect('n1');
    harness.propose('n1', 'a', 'b');
    harness.drop();
    harness.propose('n1', 'c');
    harness.drop();
    harness.heartbeat('n1');
    harness.heartbeat('n1');
    expect(harness.applied('n2')).toEqual(['a', 'b', 'c']);
  });

  test('backs up over a long divergent suffix in a few round trips (R40)', () => {
    const harness = new Harness();
    harness.elect('n1');
    harness.settle();
    // A suffix of many terms that no other node has.
    const { lastIndex, lastTerm } = harness.state('n3').log;
    const tail = Array.from({ length: 300 }, (_, i) => lastTerm + 1 + Math.floor(i / 3));
    inject(harness, 'n2', 'n3', append(lastTerm + 200, lastIndex, lastTerm, tail));
    harness.flush('n3');
    harness.drop();
    for (let i = 0; i < 5; i++) harness.propose('n1', `${i}`);
    harness.settle(['n1', 'n2']);
    harness.step('n1', {
      type: 'receive',
      from: 'n2',
      message: { type: 'preVoteResult', term: lastTerm + 200, incarnation: 1, granted: false },
    });
    harness.settle(['n1', 'n2']);
    harness.elect('n1', ['n1', 'n2']);
    harness.wake('n1');
    let rejections = 0;
    for (let left = 100; left > 0 && harness.mail.length > 0; left--) {
      const envelope = harness.mail.shift()!;
      if (envelope.message.type === 'appendEntriesResult' && !envelope.message.result.matched) rejections++;
      harness.deliver(envelope);
      for (const id of harness.ids) harness.flush(id);
    }
    expect(termsOf(harness, 'n3')).toEqual(termsOf(harness, 'n1'));
    expect(rejections).toBeLessThanOrEqual(2);
  });

  test('never moves progress back for a stale response (R16)', () => {
    const harness = new Harness();
    harness.elect('n1');
    harness.propose('n1', 'a');
    harness.settle();
    const before = { ...harness.state('n1').progress.get('n2')! };
    const { term } = harness.state('n1');
    const head = { type: 'appendEntriesResult', term, incarnation: 1, boot: 1, round: 1, speaks: 1 } as const;
    inject(harness, 'n2', 'n1', { ...head, result: { matched: true, matchIndex: 1 } });
    inject(harness, 'n2', 'n1', {
      ...head,
      result: { matched: false, rejectedIndex: 2, conflictTerm: 1, conflictIndex: 1 },
    });
    expect(harness.state('n1').progress.get('n2')).toMatchObject({
      matchIndex: before.matchIndex,
      nextIndex: before.nextIndex,
    });
  });

  test('returns too-large for an oversized command', () => {
    const harness = new Harness(1, { commandBytes: 3 });
    harness.wake('n1');
    harness.settle();
    expect(harness.outcome('n1', harness.propose('n1', 'abcd'))).toBe('too-large');
  });
});

test('a window of many small entries is sent over several steps, and arrives', { tags: 'extended' }, () => {
  const harness = new Harness();
  harness.elect('n1');
  const sent: number[] = [];
  harness.watch = (id, _input, outputs) => {
    let entries = 0;
    for (const output of outputs)
      if (output.type === 'send' && output.message.type === 'appendEntries' && [output.to].flat().includes('n2'))
        entries += output.message.entries.length;
    if (id === 'n1') sent.push(entries);
  };
  harness.propose('n1', ...Array(50_000).fill(''));
  harness.settle();
  expect(Math.max(...sent)).toBeGreaterThan(10_000);
  expect(Math.max(...sent)).toBeLessThan(25_000);
  expect(harness.state('n2').log.lastIndex).toBe(harness.state('n1').log.lastIndex);
});
