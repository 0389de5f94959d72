/** A leader whose disk is full or hung, including two golden transcripts. */
import { expect, test } from 'vitest';
import { Harness } from '../harness.ts';
import { Transcript } from '../transcript.ts';

test('golden: a leader with a full disk rejects writes, serves reads and transfers leadership', async () => {
  const harness = new Harness(3);
  harness.elect('n1');
  const transcript = new Transcript(harness);
  transcript.scene('There is no room for what n1 is proposed; the others have it, and it is committed');
  const kept = harness.propose('n1', 'a');
  harness.refuse('n1');
  harness.settle(['n1', 'n2', 'n3']);
  expect(harness.outcome('n1', kept)).toBeUndefined(); // The entry is not durable on n1, so n1 does not apply it.
  expect(harness.applied('n2')).toEqual([]);
  transcript.scene('No more is taken');
  const refused = harness.propose('n1', 'b');
  expect(harness.outcome('n1', refused)).toBe('busy');
  transcript.scene('A follower goes on reading by the leader’s word');
  const read = harness.read('n2');
  harness.settle();
  expect(harness.outcome('n2', read)).toBe('readable');
  expect(harness.applied('n2')).toEqual(['a']);
  transcript.scene('It gives way to one that has room; once it has room again, it takes what it lacked');
  harness.heartbeat('n1');
  expect(harness.state('n2').role).toBe('leader');
  expect(harness.outcome('n1', kept)).toBe('applied');
  const taken = harness.propose('n2', 'b');
  harness.settle();
  expect(harness.outcome('n2', taken)).toBe('applied');
  transcript.logs();
  await expect(transcript.toString()).toMatchFileSnapshot('../golden/full-disk.txt');
});

test('the leader remains leader if all disks are full', () => {
  const harness = new Harness(3);
  harness.elect('n1');
  harness.propose('n1', 'a');
  for (const id of ['n2', 'n3']) harness.deliver(harness.take('n1', id));
  for (const id of harness.ids) harness.refuse(id);
  harness.wake('n1');
  expect(harness.state('n1')).toMatchObject({ role: 'leader', transfer: null });
});

test('a disk that the log has filled is compacted to free space (R28)', () => {
  const harness = new Harness(1, { keepBytes: 0, snapshotAfterBytes: 10_000 });
  harness.elect('n1');
  const node = harness.node('n1');
  /** The disk has space for 10 records, plus essential writes. */
  const write = (): void => {
    while (node.writing.length > 0) {
      if (node.records.length < 10 || node.writing[0]!.essential) harness.flush('n1', 1);
      else harness.refuse('n1');
    }
  };
  let ref = 0;
  for (let i = 0; i < 10 && harness.outcome('n1', ref) !== 'busy'; i++) {
    ref = harness.propose('n1', `word${i}`);
    write();
  }
  for (let i = 0; i < 100; i++) {
    harness.wake('n1');
    write();
  }
  const late = harness.propose('n1', 'late');
  write();
  expect(harness.outcome('n1', late)).toBe('applied');
});

test('a leader with a full disk transfers leadership even under constant reads (R28)', () => {
  const harness = new Harness(3);
  harness.elect('n1');
  const settle = (): void => {
    for (let isBusy = true; isBusy;) {
      while (harness.mail.length > 0) harness.deliver(harness.mail.shift()!);
      if (harness.state('n1').role === 'leader' && harness.node('n1').writing.length > 0) harness.refuse('n1');
      for (const id of harness.ids) harness.flush(id);
      isBusy = harness.mail.length > 0;
    }
  };
  harness.propose('n1', 'a');
  settle();
  for (let ms = 0; ms < 2_000 && harness.state('n1').role === 'leader'; ms += 10) {
    harness.now += 10; // Half a heartbeat interval.
    for (const id of harness.ids) if (harness.now >= harness.core(id).deadline()) harness.step(id, { type: 'timeout' });
    harness.read('n2');
    settle();
  }
  expect(harness.state('n1').role).toBe('follower');
});

test('a leader with a full disk remains leader if the transfer fails', () => {
  const harness = new Harness(3);
  harness.elect('n1');
  harness.propose('n1', 'a');
  harness.refuse('n1');
  harness.settle();
  harness.wake('n1');
  expect(harness.state('n1').transfer).toMatchObject({ to: 'n2' });
  while (harness.state('n1').transfer !== null) {
    harness.drop({ type: 'timeoutNow' });
    harness.settle();
    harness.wake('n1');
  }
  expect(harness.state('n1')).toMatchObject({ role: 'leader', term: 2 });
});

test('golden: a leader with a hung disk steps down, and pending requests complete (R28)', async () => {
  const harness = new Harness(3, { hungDiskMs: 50 });
  harness.elect('n1');
  const transcript = new Transcript(harness);
  transcript.scene('n1’s disk does not end what it began');
  const ref = harness.propose('n1', 'a');
  while (harness.mail.length > 0) harness.deliver(harness.mail.shift()!);
  for (let i = 0; i < 4 && harness.state('n1').role === 'leader'; i++) harness.wake('n1');
  expect(harness.state('n1').role).toBe('follower');
  harness.drop();
  for (const id of ['n2', 'n3']) harness.flush(id);
  harness.drop();
  transcript.scene('Another leads, and commits what n1 began');
  harness.elect('n2', ['n2', 'n3']);
  expect(harness.applied('n2')).toEqual(['a']);
  transcript.scene('n1’s disk goes on');
  harness.settle();
  harness.heartbeat('n2');
  expect(['applied', 'unknown']).toContain(harness.outcome('n1', ref));
  transcript.logs();
  await expect(transcript.toString()).toMatchFileSnapshot('../golden/hung-disk.txt');
});
