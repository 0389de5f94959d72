/** Reads with `readOverlapMs`. The heartbeat interval is 20 ms. */
import { expect, test } from 'vitest';
import { Harness } from '../harness.ts';

function led(options = {}): Harness {
  const harness = new Harness(3, options);
  harness.elect('n1');
  return harness;
}

/** Delivers the oldest heartbeat to n2, and its response. */
function acknowledgeRound(harness: Harness): void {
  harness.deliver(harness.take('n1', 'n2', 'appendEntries'));
  harness.deliver(harness.take('n2', 'n1', 'appendEntriesResult'));
}

const heartbeats = (harness: Harness): number => harness.waiting({ to: 'n2', type: 'appendEntries' }).length;
const requests = (harness: Harness): number[] =>
  harness.waiting({ type: 'readIndex' }).map(({ message }) => message.number);

test('a read waits for a round in flight for readOverlapMs, and shares the next one', () => {
  const harness = led();
  const start = harness.now;
  harness.read('n1');
  expect(harness.deadline('n1')).toBe(start + 20);

  harness.now += 3;
  harness.read('n1');
  harness.read('n1');
  expect([heartbeats(harness), harness.deadline('n1')]).toEqual([1, start + 4]);
  harness.wake('n1');
  expect([heartbeats(harness), harness.deadline('n1')]).toEqual([2, start + 24]);
});

test('R8c: each round confirms only the reads that arrived before it started', () => {
  const harness = led();
  const first = harness.read('n1');
  harness.now += 4;
  const refs = [first, harness.read('n1')];
  const outcomes = () => refs.map((ref) => harness.outcome('n1', ref));
  expect(heartbeats(harness)).toBe(2);

  acknowledgeRound(harness);
  expect(outcomes()).toEqual(['readable', undefined]);
  acknowledgeRound(harness);
  expect(outcomes()).toEqual(['readable', 'readable']);
});

test('a follower sends another request after readOverlapMs, and each response covers only earlier reads', () => {
  const harness = led();
  const start = harness.now;
  const refs = [harness.read('n2'), harness.read('n2'), harness.read('n2')];
  expect([requests(harness), harness.deadline('n2')]).toEqual([[1], start + 4]);
  harness.wake('n2');
  expect([requests(harness), harness.deadline('n2')]).toEqual([[1, 3], start + 24]);

  harness.deliver(harness.take('n2', 'n1', 'readIndex'));
  acknowledgeRound(harness);
  harness.deliver(harness.take('n1', 'n2', 'readIndexResult'));
  expect(refs.map((ref) => harness.outcome('n2', ref))).toEqual(['readable', undefined, undefined]);
  expect(requests(harness)).toEqual([3]);
});

test('a follower that has lost its leader sets no timer for another request', () => {
  const harness = led();
  harness.read('n2');
  harness.read('n2');
  const { term } = harness.state('n2');
  harness.inject({ from: 'n3', to: 'n2', message: { type: 'vote', term: term + 1, incarnation: 1, granted: false } });
  expect([harness.state('n2').leader, harness.deadline('n2')]).toEqual([null, harness.now + 20]);
});

test('continuous reads without a quorum start a limited number of rounds, and the leader still steps down', () => {
  const harness = led();
  const start = harness.now;
  while (harness.state('n1').role === 'leader' && harness.now < start + 200) {
    harness.read('n1');
    if (harness.deadline('n1') <= ++harness.now) harness.wake('n1');
  }
  expect(harness.now - start).toBeLessThanOrEqual(120);
  expect(heartbeats(harness)).toBeLessThanOrEqual(18);
});
