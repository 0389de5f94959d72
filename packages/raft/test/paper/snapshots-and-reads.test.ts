/** One test per rule of the paper about compaction and clients, and of the thesis about reads. */
import { snapshotInfo } from '@dsys/scenario-kit';
import { describe, expect, test } from 'vitest';
import type { SnapshotPoint } from '../../src/index.ts';
import { Harness } from '../harness.ts';
import { append, inject, matched, termsOf, wholeSnapshot } from '../message-builders.ts';

const SNAPSHOT = new TextEncoder().encode('a\nb');

/** Metadata of a snapshot with the commands a and b. */
function point(harness: Harness, index: number, term: number): SnapshotPoint {
  return {
    name: 'taken-3-1-1',
    index,
    term,
    timeMs: 0,
    configuration: harness.state('n1').configuration,
    configurationIndex: 1,
    version: { spoken: 1, readable: 1 },
    bytes: SNAPSHOT.length,
    checksum: snapshotInfo('', SNAPSHOT).checksum,
  };
}

describe('log compaction (Raft §7)', () => {
  test('a snapshot records its last included index and term, and the configuration at that index (§7)', () => {
    const harness = new Harness(3, { keepBytes: 0 });
    harness.elect('n1');
    harness.propose('n1', 'a');
    harness.settle();
    harness.heartbeat('n1');
    harness.step('n2', { type: 'takeSnapshot' });
    const { snapshot, configuration, log } = harness.state('n2');
    expect(snapshot).toMatchObject({ index: 3, term: 2, configuration, configurationIndex: 1 });
    // The consistency check of the next AppendEntries needs exactly these.
    expect([log.baseIndex, log.termAt(3)]).toEqual([3, 2]);
    expect(inject(harness, 'n1', 'n2', append(2, 3, 2, [], { round: 99 }))).toMatchObject([
      { result: { matchIndex: 3 } },
    ]);
  });

  test('each server snapshots its committed entries independently (§7)', () => {
    const harness = new Harness();
    harness.elect('n1');
    harness.propose('n1', 'a');
    harness.settle();
    harness.heartbeat('n1');
    harness.propose('n1', 'b'); // not committed yet
    for (const id of harness.ids) harness.step(id, { type: 'takeSnapshot' });
    expect(harness.ids.map((id) => harness.state(id).snapshot?.index)).toEqual([3, 3, 3]);
  });

  test('a snapshot is sent only to a follower that needs discarded entries (§7)', () => {
    const harness = new Harness(3, { keepBytes: 0 });
    harness.elect('n1');
    harness.propose('n1', 'a');
    harness.settle(['n1', 'n2']);
    harness.step('n1', { type: 'takeSnapshot' });
    harness.flush('n1');
    harness.restart('n1');
    harness.elect('n1', ['n1', 'n2']);
    const told: string[] = [];
    for (let i = 0; i < 3; i++) {
      harness.wake('n1');
      for (let envelope = harness.mail.shift(); envelope !== undefined; envelope = harness.mail.shift()) {
        if (envelope.message.type === 'installSnapshot') told.push(envelope.to);
        harness.deliver(envelope);
        for (const id of harness.ids) harness.flush(id);
      }
    }
    expect(told).toEqual(['n3']);
  });

  test('a snapshot that is ahead of the follower replaces its whole log (§7)', () => {
    const harness = new Harness();
    inject(harness, 'n2', 'n1', append(2, 1, 1, [2, 2, 2, 2]));
    harness.flush('n1');
    inject(harness, 'n3', 'n1', wholeSnapshot(5, point(harness, 3, 4), SNAPSHOT));
    harness.flush('n1');
    expect(harness.state('n1').log).toMatchObject({ baseIndex: 3, lastIndex: 3, lastTerm: 4 });
    expect(harness.applied('n1')).toEqual(['a', 'b']);
  });

  test('entries after a snapshot that covers a prefix of the log are kept (§7)', () => {
    const harness = new Harness();
    inject(harness, 'n2', 'n1', append(2, 1, 1, [2, 2, 2, 2]));
    harness.flush('n1');
    inject(harness, 'n3', 'n1', wholeSnapshot(5, point(harness, 3, 2), SNAPSHOT));
    harness.flush('n1');
    expect(harness.state('n1').log.baseIndex).toBe(3);
    expect(termsOf(harness, 'n1')).toEqual([2, 2]);
    expect(harness.applied('n1')).toEqual(['a', 'b']);
  });

  test('a snapshot from an earlier term’s leader is rejected (Figure 13, 1)', () => {
    const harness = new Harness();
    inject(harness, 'n3', 'n1', append(6, 1, 1, []));
    harness.flush('n1');
    expect(inject(harness, 'n2', 'n1', wholeSnapshot(5, point(harness, 3, 4), SNAPSHOT))).toMatchObject([{ term: 6 }]);
    expect(harness.state('n1')).toMatchObject({ receiving: null, snapshot: null, leader: 'n3' });
  });
});

describe('clients (Raft §8)', () => {
  test('a non-leader returns a leader hint (§8)', () => {
    const harness = new Harness();
    harness.elect('n1');
    const outputs = harness.step('n2', { type: 'propose', commands: [{ ref: 900, bytes: new Uint8Array(1) }] });
    expect(outputs).toEqual([{ type: 'answer', ref: 900, answer: { outcome: 'not-leader', hint: 'n1' } }]);
  });

  test('a leader starts its term by committing a no-op (§8)', () => {
    const harness = new Harness();
    harness.elect('n1');
    expect(harness.state('n1').log.at(2)).toMatchObject({ term: 2, kind: 'noop', bytes: new Uint8Array(0) });
    expect(harness.state('n1').commitIndex).toBe(2);
    expect(harness.applied('n1')).toEqual([]);
  });
});

describe('reads without an entry (Raft §8, thesis §6.4)', () => {
  test('a read completes once a majority acknowledges a heartbeat sent after the request (§6.4, step 3)', () => {
    const harness = new Harness(5);
    harness.elect('n1');
    const ref = harness.read('n1');
    const { round } = harness.state('n1');
    for (const envelope of harness.mail) expect(envelope.message).toMatchObject({ type: 'appendEntries', round });
    inject(harness, 'n2', 'n1', matched(2, 2, round - 1));
    inject(harness, 'n3', 'n1', matched(2, 2, round));
    expect(harness.outcome('n1', ref)).toBeUndefined();
    inject(harness, 'n4', 'n1', matched(2, 2, round));
    expect(harness.outcome('n1', ref)).toBe('readable');
  });

  test('a leader that does not know that it was deposed serves no reads (Raft §8)', () => {
    const harness = new Harness(5);
    harness.elect('n1');
    harness.now += 1000;
    harness.step('n3', { type: 'timeout' });
    harness.settle(['n3', 'n4', 'n5']);
    harness.propose('n3', 'newer');
    harness.settle(['n3', 'n4', 'n5']);
    expect(harness.applied('n3')).toEqual(['newer']);
    const ref = harness.read('n1');
    harness.settle(['n1', 'n2']);
    expect(harness.state('n1').role).toBe('leader');
    expect(harness.outcome('n1', ref)).toBeUndefined();
    harness.settle();
    harness.heartbeat('n3');
    expect(harness.outcome('n1', ref)).toBe('not-leader');
  });

  test('a read waits until the state machine has applied the read index (§6.4, step 4)', () => {
    const harness = new Harness();
    harness.elect('n1');
    harness.propose('n1', 'x');
    for (const id of ['n2', 'n3']) {
      harness.deliver(harness.take('n1', id));
      harness.flush(id);
      harness.deliver(harness.take(id, 'n1'));
    }
    // The followers form the quorum. The leader's disk, and so its state machine, is behind.
    expect(harness.state('n1')).toMatchObject({ commitIndex: 3, appliedIndex: 2 });
    const ref = harness.read('n1');
    for (let envelope = harness.mail.shift(); envelope !== undefined; envelope = harness.mail.shift())
      harness.deliver(envelope);
    expect(harness.state('n1').reads).toEqual([]); // a quorum has confirmed it
    expect(harness.outcome('n1', ref)).toBeUndefined();
    harness.flush('n1');
    expect(harness.outcome('n1', ref)).toBe('readable');
    expect(harness.applied('n1')).toEqual(['x']);
  });

  test('a follower gets the read index from the leader and reads its own state (§6.4)', () => {
    const harness = new Harness();
    harness.elect('n1');
    harness.propose('n1', 'x');
    harness.settle();
    const ref = harness.read('n3');
    expect(harness.take('n3', 'n1').message).toMatchObject({ type: 'readIndex' });
    inject(harness, 'n1', 'n3', {
      type: 'readIndexResult',
      term: 2,
      incarnation: 1,
      asker: 1,
      boot: 1,
      number: 1,
      index: 3,
    });
    expect(harness.outcome('n3', ref)).toBe('readable');
    expect(harness.applied('n3')).toEqual(['x']);
  });
});
