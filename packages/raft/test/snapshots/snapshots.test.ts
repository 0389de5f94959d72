import { describe, expect, test } from 'vitest';
import type { InstallSnapshot } from '../../src/index.ts';
import { Harness, typesOf } from '../harness.ts';
import { append, behind, inject, wholeSnapshot } from '../message-builders.ts';

describe('snapshots', () => {
  test('are recorded in the log, and compact earlier entries in memory and on disk', () => {
    const harness = behind({ keepBytes: 0 });
    const { snapshot, log } = harness.state('n1');
    expect(snapshot?.index).toBe(log.lastIndex);
    // n3 has none of the entries. The leader keeps them up to the retention limit, and then sends a snapshot.
    harness.step('n1', { type: 'takeSnapshot' });
    harness.restart('n1');
    expect(harness.state('n1').log.baseIndex).toBe(snapshot?.index);
    expect(harness.applied('n1')).toEqual(['word0', 'word1', 'word2', 'word3', 'word4']);
  });

  test('are sent in chunks, after which replication resumes', () => {
    const harness = behind();
    harness.restart('n1');
    harness.elect('n1', ['n1', 'n2']);
    for (let i = 0; i < 4; i++) harness.heartbeat('n1');
    harness.propose('n1', 'more');
    harness.settle();
    harness.heartbeat('n1');
    expect(harness.applied('n3')).toEqual(['word0', 'word1', 'word2', 'word3', 'word4', 'more']);
    expect(harness.state('n3').snapshot?.index).toBe(harness.state('n1').snapshot?.index);
    expect([...harness.node('n3').snapshots.keys()]).toEqual([harness.state('n3').snapshot?.name]);
  });

  test('with a corrupted byte are rejected at the end and resent (R38)', () => {
    const harness = behind();
    harness.restart('n1');
    harness.elect('n1', ['n1', 'n2']);
    harness.wake('n1');
    let isSpoilt = false;
    for (let left = 500; left > 0 && harness.mail.length > 0; left--) {
      const envelope = harness.mail.shift()!;
      const { message } = envelope;
      if (message.type === 'installSnapshot' && message.offset === 8 && !isSpoilt) {
        isSpoilt = true;
        harness.deliver({ ...envelope, message: { ...message, bytes: message.bytes.map((byte) => byte ^ 1) } });
      } else harness.deliver(envelope);
      for (const id of harness.ids) harness.flush(id);
    }
    expect(isSpoilt).toBe(true);
    for (let i = 0; i < 4; i++) harness.heartbeat('n1');
    expect(harness.applied('n3')).toEqual(['word0', 'word1', 'word2', 'word3', 'word4']);
  });

  test('reject a chunk at the wrong offset and report the expected offset (R38)', () => {
    const harness = new Harness();
    const chunk: InstallSnapshot = {
      type: 'installSnapshot',
      term: 2,
      incarnation: 1,
      snapshot: {
        name: 'taken-9-1-1',
        index: 9,
        term: 2,
        timeMs: 0,
        configuration: harness.state('n1').configuration,
        configurationIndex: 1,
        version: { spoken: 1, readable: 1 },
        bytes: 8,
        checksum: 'sum-1',
      },
      offset: 4,
      bytes: new Uint8Array(4),
      isLast: true,
      round: 1,
    };
    const outputs = harness.step('n1', { type: 'receive', from: 'n2', message: chunk });
    expect(typesOf(outputs)).not.toContain('writeSnapshot');
    expect(harness.take('n1', 'n2').message).toMatchObject({ type: 'installSnapshotResult', offset: 0 });
    harness.step('n1', {
      type: 'receive',
      from: 'n2',
      message: { ...chunk, offset: 0, isLast: false, bytes: new Uint8Array(3) },
    });
    expect(harness.take('n1', 'n2').message).toMatchObject({ type: 'installSnapshotResult', offset: 3 });
  });

  test('that are partly received are discarded when another leader has the entries', () => {
    const harness = new Harness();
    const { configuration } = harness.state('n1');
    const at = { index: 3, term: 2, timeMs: 0, configuration, configurationIndex: 1 };
    const point = { ...at, name: 'taken-3-1-1', version: { spoken: 1, readable: 1 }, bytes: 8, checksum: 'sum-1' };
    inject(harness, 'n2', 'n1', wholeSnapshot(2, point, new Uint8Array(4), { isLast: false }));
    const { name } = harness.state('n1').receiving!;
    const message = append(3, 1, 1, [2, 2, 3], { commitIndex: 4 });
    const outputs = harness.step('n1', { type: 'receive', from: 'n3', message });
    expect(harness.state('n1')).toMatchObject({ commitIndex: 4, receiving: null });
    expect(outputs).toContainEqual({ type: 'removeSnapshot', name });
  });

  test('that do not fit on the follower’s disk are retried only after a delay', () => {
    const harness = behind();
    const node = harness.node('n3');
    node.snapshotSpace = 8;
    harness.restart('n1');
    harness.elect('n1', ['n1', 'n2']);
    let chunks = 0;
    harness.watch = (id, input) => {
      if (id === 'n3' && input.type === 'receive' && input.message.type === 'installSnapshot') chunks++;
    };
    for (let i = 0; i < 50; i++) harness.heartbeat('n1'); // ten election timeouts
    expect(chunks).toBeGreaterThan(10);
    expect(chunks).toBeLessThan(60);
    node.snapshotSpace = Number.POSITIVE_INFINITY;
    for (let i = 0; i < 10; i++) harness.heartbeat('n1');
    expect(harness.applied('n3')).toEqual(['word0', 'word1', 'word2', 'word3', 'word4']);
  });

  test('that are not needed are acknowledged', () => {
    const harness = behind();
    const { snapshot, term } = harness.state('n1');
    const message = {
      type: 'installSnapshot',
      term,
      incarnation: 1,
      snapshot: snapshot!,
      offset: 0,
      bytes: new Uint8Array(1),
      isLast: false,
      round: 1,
    } as const;
    harness.heartbeat('n1', ['n1', 'n2']);
    harness.step('n2', { type: 'receive', from: 'n1', message });
    expect(harness.take('n2', 'n1', 'installSnapshotResult').message).toMatchObject({ offset: null });
  });

  test('that are not needed are acknowledged only once the covered entries are durable (R28)', () => {
    const harness = new Harness(3, { keepBytes: 0, snapshotAfterBytes: 1 });
    harness.elect('n1');
    const late = Array.from('abcdefgh', (text) => {
      harness.propose('n1', text);
      const envelope = harness.take('n1', 'n3');
      harness.settle(['n1', 'n2']);
      return envelope;
    });
    // n3 appears to have none of the entries, so it is sent a snapshot. Then the entries arrive and wait for its disk.
    harness.wake('n1');
    harness.deliver(harness.take('n1', 'n3'));
    harness.deliver(harness.take('n3', 'n1'));
    const chunk = harness.take('n1', 'n3', 'installSnapshot');
    for (const envelope of late) harness.deliver(envelope);
    harness.wake('n1');
    harness.deliver(harness.take('n1', 'n3'));
    expect(harness.state('n3').commitIndex).toBe(harness.state('n1').commitIndex);
    expect(harness.state('n3').durable.lastIndex).toBeLessThan(harness.state('n1').snapshot!.index);
    harness.drop();
    harness.deliver(chunk);
    for (const envelope of harness.mail.splice(0)) harness.deliver(envelope);
    harness.restart('n3');
    for (let i = 0; i < 10; i++) harness.heartbeat('n1');
    expect(harness.applied('n3')).toEqual([...'abcdefgh']);
  });

  test('replace the whole log if it conflicts at their index (R34, R35)', () => {
    const harness = behind();
    const { snapshot, term } = harness.state('n1');
    const { lastIndex, lastTerm } = harness.state('n3').log;
    // n3 has a longer suffix from a leader that reached no other node.
    const tail = Array.from({ length: 9 }, (_, i) => ({
      index: lastIndex + 1 + i,
      term: lastTerm,
      kind: 'command' as const,
      timeMs: 0,
      bytes: new TextEncoder().encode('lost'),
    }));
    harness.step('n3', {
      type: 'receive',
      from: 'n1',
      message: {
        type: 'appendEntries',
        term,
        incarnation: 1,
        prevLogIndex: lastIndex,
        prevLogTerm: lastTerm,
        entries: tail.map((entry) => ({ ...entry, term: lastTerm })),
        commitIndex: 0,
        round: 1,
      },
    });
    harness.flush('n3');
    // The same index in a later term.
    const later = { ...snapshot!, term: term + 1 };
    const bytes = harness.node('n1').snapshots.get(snapshot!.name)!;
    harness.step('n3', {
      type: 'receive',
      from: 'n2',
      message: {
        type: 'installSnapshot',
        term: term + 1,
        incarnation: 1,
        snapshot: later,
        offset: 0,
        bytes,
        isLast: true,
        round: 1,
      },
    });
    expect(harness.state('n3')).toMatchObject({ commitIndex: later.index });
    expect(harness.state('n3').log).toMatchObject({ baseIndex: later.index, lastIndex: later.index });
    // Nothing may be acknowledged before the snapshot record is durable.
    expect(harness.state('n3').durable.lastIndex).toBeLessThan(later.index);
    harness.flush('n3');
    expect(harness.applied('n3')).toEqual(harness.applied('n1'));
    harness.restart('n3');
    expect(harness.state('n3').log).toMatchObject({ baseIndex: later.index, lastIndex: later.index });
    expect(harness.applied('n3')).toEqual(harness.applied('n1'));
  });

  test('are not followed by replaced entries whose write was still in flight (R34)', () => {
    const harness = behind();
    const { snapshot, term } = harness.state('n1');
    const { lastIndex, lastTerm } = harness.state('n3').log;
    inject(harness, 'n1', 'n3', append(term, lastIndex, lastTerm, Array(9).fill(term)));
    const later = { ...snapshot!, term: term + 1 };
    const bytes = harness.node('n1').snapshots.get(snapshot!.name)!;
    inject(harness, 'n2', 'n3', wholeSnapshot(term + 1, later, bytes));
    harness.flush('n3');
    harness.restart('n3');
    expect(harness.state('n3').log).toMatchObject({ baseIndex: later.index, lastIndex: later.index });
  });

  test('lose no acknowledged entry, wherever a crash tears their write (R34)', () => {
    // n3 has acknowledged two entries, and writes the record of a snapshot that ends after them.
    const begin = () => {
      const harness = behind();
      const { snapshot, term } = harness.state('n1');
      const { lastIndex, lastTerm } = harness.state('n3').log;
      inject(harness, 'n1', 'n3', append(term, lastIndex, lastTerm, [term, term]));
      harness.flush('n3');
      const bytes = harness.node('n1').snapshots.get(snapshot!.name)!;
      inject(harness, 'n1', 'n3', wholeSnapshot(term, { ...snapshot!, index: lastIndex + 4 }, bytes));
      return {
        harness,
        acknowledged: lastIndex + 2,
        writes: harness.node('n3').writing.flatMap(({ writes }) => writes),
      };
    };
    const { length } = begin().writes;
    expect(length).toBeGreaterThan(2);
    for (let kept = 0; kept <= length; kept++) {
      const { harness, acknowledged, writes } = begin();
      harness.startWith('n3', ...writes.slice(0, kept));
      expect(harness.state('n3').log.lastIndex).toBeGreaterThanOrEqual(acknowledged);
    }
  });

  test('are kept, along with the later entries, while a follower is receiving them (R37)', () => {
    const harness = behind({ snapshotAfterBytes: 1000 });
    harness.restart('n1');
    harness.elect('n1', ['n1', 'n2']);
    harness.wake('n1');
    const fed = harness.state('n1').snapshot!;
    for (let left = 200; left > 0; left--) {
      const envelope = harness.mail.shift()!;
      if (envelope.message.type === 'installSnapshot') {
        harness.mail.unshift(envelope);
        break;
      }
      harness.deliver(envelope);
      for (const id of harness.ids) harness.flush(id);
    }
    harness.propose('n1', 'meanwhile');
    const held = harness.mail;
    harness.drop();
    harness.heartbeat('n1', ['n1', 'n2']);
    harness.heartbeat('n1', ['n1', 'n2']);
    harness.step('n1', { type: 'takeSnapshot' });
    harness.flush('n1');
    const { snapshot, log, progress } = harness.state('n1');
    expect(snapshot!.index).toBeGreaterThan(fed.index);
    expect(progress.get('n3')!.sending!.point.name).toBe(fed.name);
    expect([...harness.node('n1').snapshots.keys()]).toEqual([fed.name, snapshot!.name]);
    expect(log.baseIndex).toBeLessThanOrEqual(fed.index);
    harness.mail = held;
    harness.settle();
    for (let i = 0; i < 4; i++) harness.heartbeat('n1');
    expect(harness.applied('n3')).toEqual(harness.applied('n1'));
    expect([...harness.node('n1').snapshots.keys()]).toEqual([snapshot!.name]);
  });

  test('that cannot be read are replaced, and the replacement is sent', () => {
    const harness = behind();
    harness.restart('n1');
    harness.elect('n1', ['n1', 'n2']);
    harness.node('n1').snapshots.clear();
    for (let i = 0; i < 4; i++) harness.heartbeat('n1');
    expect(harness.applied('n3')).toEqual(harness.applied('n1'));
  });

  test('that cannot be read are never sent as complete (R41)', () => {
    const harness = behind();
    harness.restart('n1');
    harness.elect('n1', ['n1', 'n2']);
    harness.node('n1').snapshots.clear();
    harness.node('n1').snapshotSpace = 0; // It cannot be replaced either.
    harness.heartbeat('n1');
    harness.heartbeat('n1');
    expect(harness.node('n1').outputs.some(({ type }) => type === 'readSnapshot')).toBe(true);
    expect(harness.applied('n3')).toEqual([]);
    expect(harness.state('n3').receiving).toBeNull();
  });
});

test.each<[string, (harness: Harness) => void, boolean]>([
  ['before its record is written', () => undefined, false],
  ['after a full disk has rejected its record', (harness) => harness.node('n1').refuse(), false],
  ['in the middle of its write to the log', (harness) => harness.node('n1').tear(2), false],
  ['before the old file is removed', (harness) => harness.node('n1').tear(3), true],
  ['after the old file is removed', (harness) => harness.flush('n1'), true],
])('a node that replaces a snapshot at the same index survives a crash %s', (_, proceed, isReplaced) => {
  const harness = behind();
  harness.restart('n1');
  const old = harness.state('n1').snapshot!;
  harness.step('n1', { type: 'snapshotUnreadable', name: old.name });
  const replacement = harness.state('n1').snapshot!;
  expect(replacement).toEqual({ ...old, name: expect.not.stringMatching(old.name) });

  proceed(harness);
  harness.restart('n1');
  expect([...harness.node('n1').snapshots.keys()]).toEqual([(isReplaced ? replacement : old).name]);
  expect(harness.applied('n1')).toEqual(['word0', 'word1', 'word2', 'word3', 'word4']);
});

test('a snapshot is replaced only after a failed read, and not again within a second', () => {
  const harness = behind();
  const newest = () => harness.state('n1').snapshot!;
  const read = (bytes) =>
    harness.step('n1', { type: 'snapshotRead', name: newest().name, offset: 0, bytes, isLast: true });
  harness.step('n1', { type: 'snapshotUnreadable', name: newest().name });
  harness.flush('n1');
  expect([harness.step('n1', { type: 'takeSnapshot' }), read(null)]).toEqual([[], []]);

  harness.now += 1_000;
  expect(read(new Uint8Array(newest().bytes))).toEqual([]);
  harness.node('n1').snapshotSpace = 0;
  expect([read(null), read(null)]).toMatchObject([[{ type: 'snapshot' }], []]);
});
