/** A leader's disk is full, or hangs: two stories as golden transcripts. */
import { expect, test } from 'vitest';
import { Hand } from './harness.js';
import { Transcript } from './transcript.js';

test('golden: a leader with a full disk takes no writes, reads go on, and it gives way to one that has room', async () => {
  const hand = new Hand(3);
  hand.elect('n1');
  const transcript = new Transcript(hand);
  transcript.scene('There is no room for what n1 is proposed; the others have it, and it is committed');
  const kept = hand.propose('n1', 'a');
  hand.refuse('n1');
  hand.settle(['n1', 'n2', 'n3']);
  expect(hand.outcome('n1', kept)).toBeUndefined(); // its own disk lacks it, so it is not applied here
  expect(hand.applied('n2')).toEqual([]);
  transcript.scene('No more is taken');
  const refused = hand.propose('n1', 'b');
  expect(hand.outcome('n1', refused)).toBe('busy');
  transcript.scene('A follower goes on reading by the leader’s word');
  const read = hand.read('n2');
  hand.settle();
  expect(hand.outcome('n2', read)).toBe('readable');
  expect(hand.applied('n2')).toEqual(['a']);
  transcript.scene('It gives way to one that has room; once it has room again, it takes what it lacked');
  hand.heartbeat('n1');
  expect(hand.state('n2').role).toBe('leader');
  expect(hand.outcome('n1', kept)).toBe('applied');
  const taken = hand.propose('n2', 'b');
  hand.settle();
  expect(hand.outcome('n2', taken)).toBe('applied');
  transcript.logs();
  await expect(transcript.toString()).toMatchFileSnapshot('golden/full-disk.txt');
});

test('where all disks are full the leader stays', () => {
  const hand = new Hand(3);
  hand.elect('n1');
  hand.propose('n1', 'a');
  for (const id of ['n2', 'n3']) hand.deliver(hand.take('n1', id));
  for (const id of hand.ids) hand.refuse(id);
  hand.timeout('n1');
  expect(hand.state('n1')).toMatchObject({ role: 'leader', transfer: null });
});

test('a disk that the log has filled is compacted: nothing else would ever make room (R28)', () => {
  const hand = new Hand(1, { keepBytes: 0, snapshotAfterBytes: 10_000 });
  hand.elect('n1');
  const node = hand.nodes.get('n1')!;
  /** There is room for 10 records, and for what is essential. */
  const write = (): void => {
    while (node.writing.length > 0) {
      const isEssential = node.outputs.some(
        (output) => output.type === 'persist' && output.id === node.writing[0]!.id && output.essential === true,
      );
      if (node.records.length < 10 || isEssential) hand.persist('n1', 1);
      else hand.refuse('n1');
    }
  };
  let ref = 0;
  for (let i = 0; i < 10 && hand.outcome('n1', ref) !== 'busy'; i++) {
    ref = hand.propose('n1', `word${i}`);
    write();
  }
  for (let i = 0; i < 100; i++) {
    hand.timeout('n1');
    write();
  }
  const late = hand.propose('n1', 'late');
  write();
  expect(hand.outcome('n1', late)).toBe('applied');
});

test('a leader with a full disk gives way also while others read (R28)', () => {
  const hand = new Hand(3);
  hand.elect('n1');
  const settle = (): void => {
    for (let isBusy = true; isBusy; ) {
      while (hand.wire.length > 0) hand.deliver(hand.wire.shift()!);
      if (hand.state('n1').role === 'leader' && hand.nodes.get('n1')!.writing.length > 0) hand.refuse('n1');
      for (const id of hand.ids) hand.persist(id);
      isBusy = hand.wire.length > 0;
    }
  };
  hand.propose('n1', 'a');
  settle();
  for (let ms = 0; ms < 2_000 && hand.state('n1').role === 'leader'; ms += 10) {
    hand.now += 10; // half a heartbeat's time
    for (const id of hand.ids) if (hand.now >= hand.core(id).deadline()) hand.step(id, { type: 'timeout' });
    hand.read('n2');
    settle();
  }
  expect(hand.state('n1').role).toBe('follower');
});

test('a leader with a full disk leads on when its successor does not make it', () => {
  const hand = new Hand(3);
  hand.elect('n1');
  hand.propose('n1', 'a');
  hand.refuse('n1');
  hand.settle();
  hand.timeout('n1');
  expect(hand.state('n1').transfer).toMatchObject({ to: 'n2' });
  while (hand.state('n1').transfer !== null) {
    hand.wire = hand.wire.filter(({ message }) => message.type !== 'timeoutNow');
    hand.settle();
    hand.timeout('n1');
  }
  expect(hand.state('n1')).toMatchObject({ role: 'leader', term: 2 });
});

test('golden: a disk that hangs deposes its leader, and what waited is answered (R28)', async () => {
  const hand = new Hand(3, { hungDiskMs: 50 });
  hand.elect('n1');
  const transcript = new Transcript(hand);
  transcript.scene('n1’s disk does not end what it began');
  const ref = hand.propose('n1', 'a');
  while (hand.wire.length > 0) hand.deliver(hand.wire.shift()!);
  for (let i = 0; i < 4 && hand.state('n1').role === 'leader'; i++) hand.timeout('n1');
  expect(hand.state('n1').role).toBe('follower');
  hand.wire = [];
  for (const id of ['n2', 'n3']) hand.persist(id);
  hand.wire = [];
  transcript.scene('Another leads, and commits what n1 began');
  hand.elect('n2', ['n2', 'n3']);
  expect(hand.applied('n2')).toEqual(['a']);
  transcript.scene('n1’s disk goes on');
  hand.settle();
  hand.heartbeat('n2');
  expect(['applied', 'unknown']).toContain(hand.outcome('n1', ref));
  transcript.logs();
  await expect(transcript.toString()).toMatchFileSnapshot('golden/hung-disk.txt');
});
