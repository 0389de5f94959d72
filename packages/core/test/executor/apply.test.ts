/** The apply queue: batches, refs, and installing and taking snapshots. */
import { describe, expect, test } from 'vitest';
import { apply, install, read, remove, ScriptedNode, send, snapshot } from '../scripted.ts';

const info = (name: string) => ({ name, bytes: 3, checksum: '0'.repeat(16), damaged: false });

describe('entries', () => {
  test('are applied in order, one batch at a time, and callers get their results before the applied input', () => {
    const node = new ScriptedNode();
    node.does(apply(1, 2));
    expect(node.pump()).toEqual(['apply 1 2 reaching 2']);
    node.does(apply(3));
    expect(node.pump(), 'one at a time').toEqual([]);
    expect(node.done()).toEqual(['answer 100 applied 1 =1', 'answer 200 applied 2 =2', '→ applied 2']);
    expect(node.pump()).toEqual(['apply 3 reaching 3']);
    expect(node.done()).toEqual(['answer 300 applied 3 =3', '→ applied 3']);
    expect(node.executor.isIdle).toBe(true);
  });

  test('that have queued up are applied in one batch', () => {
    const node = new ScriptedNode();
    node.does(apply(1), apply(2));
    node.does(apply(3, 4));
    expect(node.pump()).toEqual(['apply 1 2 3 4 reaching 4']);
  });

  test('a batch has at most applyEntries entries, and a longer list is split', () => {
    const node = new ScriptedNode({ limits: { applyEntries: 2 } });
    node.does(apply(1, 2, 3), apply(4));
    const lines: string[] = [];
    for (let i = 0; i < 2; i++) lines.push(...node.pump(), ...node.done().filter((line) => line.startsWith('→')));
    expect(lines).toEqual(['apply 1 2 reaching 2', '→ applied 2', 'apply 3 4 reaching 4', '→ applied 4']);
  });

  test('a batch has at most applyBytes bytes, unless it is a single entry', () => {
    const node = new ScriptedNode({ limits: { applyBytes: 7 } });
    node.does(apply(1, 2, 3)); // Three bytes each.
    expect(node.pump()).toEqual(['apply 1 2 reaching 2']);
    const small = new ScriptedNode({ limits: { applyBytes: 1 } });
    small.does(apply(1, 2));
    expect(small.pump()).toEqual(['apply 1 reaching 1']);
  });

  test('may skip indexes, and applied reports the index reached even without entries', () => {
    const node = new ScriptedNode();
    node.does({ ...apply(2, 5), index: 9 });
    expect(node.pump()).toEqual(['apply 2 5 reaching 9']);
    expect(node.done().at(-1)).toBe('→ applied 9');
    node.does({ type: 'apply', index: 12, entries: [], refs: [] });
    expect(node.pump()).toEqual(['apply  reaching 12']);
    expect(node.done()).toEqual(['→ applied 12']);
  });

  test('a split batch reports the index of its last entry, not a later one', () => {
    const node = new ScriptedNode({ limits: { applyEntries: 1 } });
    node.does({ ...apply(2, 5), index: 9 });
    const lines: string[] = [];
    for (let i = 0; i < 2; i++) lines.push(...node.pump(), node.done().at(-1)!);
    expect(lines).toEqual(['apply 2 reaching 2', '→ applied 2', 'apply 5 reaching 9', '→ applied 9']);
  });

  test('an entry without a ref is applied without a response', () => {
    const node = new ScriptedNode();
    node.does({ ...apply(1, 2), refs: [null, 7] });
    node.pump();
    expect(node.done()).toEqual(['answer 7 applied 2 =2', '→ applied 2']);
  });

  test.each([
    ['a repeated index', [apply(3), apply(3)], 'the index of an apply output must increase'],
    ['entries with decreasing indexes', [{ ...apply(2, 1), index: 5 }], 'entry indexes must increase'],
    ['a duplicate entry', [{ ...apply(2, 2), index: 5 }], 'entry indexes must increase'],
    ['an entry above the index', [{ ...apply(1, 6), index: 5 }], 'entry indexes must not exceed the index'],
    ['too few refs', [{ ...apply(1, 2), refs: [1] }], 'refs must have one item'],
  ])('%s stops the node', (_what, outputs, claim) => {
    const node = new ScriptedNode();
    expect(() => node.does(...outputs)).toThrow(claim);
  });

  test('a state machine that returns too few results stops the node, and no caller gets a response', () => {
    const node = new ScriptedNode();
    node.does(apply(1, 2));
    node.pump();
    expect(() => node.executor.appliedDone(0, [new Uint8Array()])).toThrow('one result per entry');
    expect(node.host.take()).toEqual([]);
  });

  test('a completion without work in flight is rejected', () => {
    expect(() => new ScriptedNode().done()).toThrow('completed work must have been in flight');
  });

  test('a durable state machine resumes after its applied index', () => {
    expect(() => new ScriptedNode({ appliedIndex: 5 }).does(apply(5))).toThrow(
      'the index of an apply output must increase',
    );
    const node = new ScriptedNode({ appliedIndex: 5 });
    node.does(snapshot(5), apply(6));
    expect(node.pump()).toEqual(['snapshot 5 s5']);
  });

  test('lag counts unapplied entries and bytes, including the batch in flight', () => {
    const node = new ScriptedNode({ limits: { applyEntries: 2 } });
    node.does(apply(1, 2, 3), apply(4));
    expect(node.executor.lag).toEqual({ entries: 4, bytes: 12 });
    node.pump();
    expect(node.executor.lag).toEqual({ entries: 4, bytes: 12 });
    node.done();
    expect(node.executor.lag).toEqual({ entries: 2, bytes: 6 });
    node.does(install(3));
    expect(node.executor.lag).toEqual({ entries: 1, bytes: 3 });
    node.does(install(4));
    expect(node.executor.lag).toEqual({ entries: 0, bytes: 0 });
  });
});

describe('installing a snapshot', () => {
  test('drops queued work at or below its index, and resolves the dropped refs with unknown', () => {
    const node = new ScriptedNode();
    node.does(apply(1));
    node.pump();
    node.does(apply(2, 3), apply(4, 5));
    expect(node.does(install(4), send('n2', 'then'))).toEqual([
      'answer 200 unknown',
      'answer 300 unknown',
      'answer 400 unknown',
      'send n2 then',
    ]);
    // The batch in flight finishes first, and entries above the snapshot follow it.
    expect(node.pump()).toEqual([]);
    expect(node.done()).toEqual(['answer 100 applied 1 =1', '→ applied 1']);
    expect(node.pump()).toEqual(['install 4 s4']);
    expect(node.done()).toEqual(['→ applied 4']);
    expect(node.pump()).toEqual(['apply 5 reaching 5']);
  });

  test('keeps a queued index above it, even if no entry remains', () => {
    const node = new ScriptedNode();
    node.does({ ...apply(2), index: 6 }, install(4));
    node.pump();
    node.done();
    expect(node.pump()).toEqual(['apply  reaching 6']);
  });

  test('replaces an older snapshot that is still queued', () => {
    const node = new ScriptedNode();
    node.does(apply(1));
    node.pump();
    node.does(install(4), remove('s4'));
    expect(node.does(install(7)), 'the deferred removal of the replaced snapshot proceeds').toEqual(['remove s4']);
    node.done();
    expect(node.pump()).toEqual(['install 7 s7']);
    node.done();
    expect(node.executor.isIdle).toBe(true);
  });

  test('waits for an older one that is being restored', () => {
    const node = new ScriptedNode();
    node.does(install(4));
    expect(node.pump()).toEqual(['install 4 s4']);
    node.does(install(7));
    expect(node.pump()).toEqual([]);
    expect(node.done()).toEqual(['→ applied 4']);
    expect(node.pump()).toEqual(['install 7 s7']);
  });

  test('is allowed at the applied index, and stops the node below it', () => {
    const node = new ScriptedNode();
    node.does(apply(1, 2, 3));
    node.pump();
    node.does(install(3));
    const other = new ScriptedNode();
    other.does(apply(1, 2, 3));
    other.pump();
    expect(() => other.does(install(2))).toThrow('must not roll back the state machine');
    const durable = new ScriptedNode({ appliedIndex: 5 });
    expect(() => durable.does(install(4))).toThrow('must not roll back the state machine');
  });

  test('that is not newer than the previous one stops the node', () => {
    for (const index of [3, 4]) {
      const node = new ScriptedNode();
      node.does(install(4));
      expect(() => node.does(install(index))).toThrow('newer than the previous one');
    }
  });

  test('rejects later entries at or below its index', () => {
    const node = new ScriptedNode();
    node.does(install(4));
    expect(() => node.does(apply(4))).toThrow('the index of an apply output must increase');
  });

  test('can be the first output of a recovered core', () => {
    const node = new ScriptedNode();
    node.executor.start([install(9), apply(10)], 0);
    expect(node.pump()).toEqual(['install 9 s9']);
    node.done();
    expect(node.pump()).toEqual(['apply 10 reaching 10']);
  });
});

describe('taking a snapshot', () => {
  test('captures the state between batches, with exactly the entries up to its index applied', () => {
    const node = new ScriptedNode();
    node.does(apply(1, 2), snapshot(2), apply(3));
    expect(node.pump()).toEqual(['apply 1 2 reaching 2']);
    node.done();
    expect(node.pump()).toEqual(['snapshot 2 s2']);
    expect(node.done(), 'the state is captured but not yet written').toEqual([]);
    // It is streamed while further entries are applied.
    expect(node.pump()).toEqual(['apply 3 reaching 3']);
    expect(node.run(() => node.executor.snapshotted(0, 's2', 2, info('s2')))).toEqual(['→ snapshotted s2 durable']);
  });

  test('at an index other than that of the last apply output stops the node', () => {
    const node = new ScriptedNode();
    node.does(apply(1, 2));
    expect(() => node.does(snapshot(1))).toThrow('a snapshot must be taken at the index of the last apply output');
  });

  test('that an install drops is reported as failed after the installing step', () => {
    const node = new ScriptedNode();
    node.does(apply(1));
    node.pump();
    node.does(apply(2), snapshot(2));
    node.on('snapshotted', send('n2', 'noted'));
    expect(node.does(install(5), send('n2', 'installing'))).toEqual([
      'answer 200 unknown',
      'send n2 installing',
      '→ snapshotted s2 failed',
      'send n2 noted',
    ]);
  });

  test('that an install in the outputs of recover drops is also reported as failed', () => {
    const node = new ScriptedNode();
    const outputs = [apply(1), snapshot(1), install(5)];
    expect(node.run(() => node.executor.start(outputs, 0))).toEqual(['answer 100 unknown', '→ snapshotted s1 failed']);
  });

  test('that finishes after a newer one was installed is removed and reported as failed', () => {
    for (const installed of [5, 8]) {
      const node = new ScriptedNode();
      node.does(apply(5), snapshot(5));
      node.pump();
      node.done();
      node.pump();
      node.done();
      node.does(install(installed, 'received'));
      expect(node.run(() => node.executor.snapshotted(0, 'local', 5, info('local')))).toEqual([
        'remove local',
        '→ snapshotted local failed',
      ]);
    }
  });

  test('works at index 0', () => {
    const node = new ScriptedNode();
    node.does(snapshot(0));
    node.pump();
    node.done();
    expect(node.run(() => node.executor.snapshotted(0, 's0', 0, info('s0')))).toEqual(['→ snapshotted s0 durable']);
  });

  test('reports a failure to the core', () => {
    const node = new ScriptedNode();
    node.does(snapshot(0));
    expect(node.run(() => node.executor.snapshotted(0, 's0', 0, null))).toEqual(['→ snapshotted s0 failed']);
  });
});

describe('removing a snapshot', () => {
  test('happens immediately if it is not in use', () => {
    expect(new ScriptedNode().does(remove('s1'))).toEqual(['remove s1']);
  });

  test('waits for its last reader', () => {
    const node = new ScriptedNode();
    const readAll = (offset: number) => node.run(() => node.executor.snapshotRead(0, 's1', offset, null, true));
    expect(node.does(read('s1', 0), read('s1', 10), remove('s1'))).toEqual(['read s1 from 0', 'read s1 from 10']);
    expect(readAll(0)).toEqual(['→ snapshotRead s1 0']);
    expect(readAll(10)).toEqual(['remove s1', '→ snapshotRead s1 10']);
    // Removing the snapshot also removed its pins.
    expect(node.does(remove('s1'))).toEqual(['remove s1']);
  });

  test('waits until it is installed, without delaying other removals', () => {
    const node = new ScriptedNode();
    expect(node.does(install(4), remove('s4'), remove('s3'))).toEqual(['remove s3']);
    node.pump();
    expect(node.done()).toEqual(['remove s4', '→ applied 4']);
  });

  test('happens once, even if it is requested repeatedly', () => {
    const node = new ScriptedNode();
    node.does(read('s1'), remove('s1'), remove('s1'));
    const lines = node.run(() => node.executor.snapshotRead(0, 's1', 0, null, true));
    expect(lines).toEqual(['remove s1', '→ snapshotRead s1 0']);
  });

  test('does not happen merely because a read has finished', () => {
    const node = new ScriptedNode();
    node.does(read('s1'));
    expect(node.run(() => node.executor.snapshotRead(0, 's1', 0, null, true))).toEqual(['→ snapshotRead s1 0']);
  });
});

test('snapshot chunks are written concurrently with the flush in flight, and the result becomes an input', () => {
  const node = new ScriptedNode();
  const chunk = { type: 'writeSnapshot', name: 's9', offset: 0, bytes: new Uint8Array(4), isLast: false } as const;
  expect(node.does(chunk)).toEqual(['write s9 at 0']);
  expect(node.run(() => node.executor.snapshotWritten(0, 's9', 4, null))).toEqual(['→ snapshotWritten s9 4']);
});
