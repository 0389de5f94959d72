/** Reads with `readOverlapMs`. The heartbeat interval is 50 ms. */
import { expect, test } from 'vitest';
import type { Harness } from './harness.ts';
import { accepted, ballotOf, led, receive, sent } from './scripted.ts';

const OVERLAP = { readOverlapMs: 4 };

const request = (harness: Harness, number: number, boot = 1, disk = 1) =>
  receive(harness, 'n2', 'n1', { type: 'readIndex', boot, number }, disk);

/** Delivers n3's acknowledgement, and returns the numbers of the requests that the leader answers. */
function answersAfter(harness: Harness, acknowledgement: ReturnType<typeof accepted>): number[] {
  receive(harness, 'n3', 'n1', acknowledgement);
  return sent(harness, { type: 'readable' }).map(({ number }) => number);
}

test('a request waits for a round in flight for readOverlapMs', () => {
  const harness = led(OVERLAP);
  const start = harness.now;
  expect(request(harness, 1)).toMatchObject([{ type: 'accept' }]);
  expect(harness.deadline('n1')).toBe(start + 50);

  harness.now += 3;
  expect([request(harness, 2), harness.deadline('n1')]).toEqual([[], start + 4]);
  harness.wake('n1');
  expect([sent(harness, { to: 'n2' }), harness.deadline('n1')]).toMatchObject([[{ type: 'accept' }], start + 54]);
});

test('P7b: each round confirms only the requests that arrived before it started', () => {
  const harness = led(OVERLAP);
  const acknowledgements = [1, 2, 3].map((number) => {
    harness.now += 4;
    request(harness, number);
    return accepted(harness, 1);
  });
  expect(acknowledgements.map((each) => answersAfter(harness, each))).toEqual([[1], [2], [3]]);
});

test('a repeated request starts no round, and is answered once', () => {
  const harness = led(OVERLAP);
  for (const number of [1, 2]) {
    request(harness, number);
    harness.now += 4;
  }
  expect([request(harness, 1), request(harness, 2)]).toEqual([[], []]);
  expect(answersAfter(harness, accepted(harness, 1))).toEqual([1, 2]);
  expect(harness.state('n1').leading!.questions.size).toBe(0);
});

test.each([
  ['boot', 2, 1],
  ['incarnation', 1, 2 ** 26 + 1],
])('a request from a follower’s next %s replaces all its earlier ones', (_, boot, disk) => {
  const harness = led(OVERLAP);
  for (const number of [1, 2]) {
    request(harness, number);
    harness.now += 4;
  }
  const earlier = accepted(harness, 1);
  request(harness, 1, boot, disk);
  expect(answersAfter(harness, earlier)).toEqual([]);
  expect(answersAfter(harness, accepted(harness, 1))).toEqual([1]);
});

test('a leader that no quorum answers keeps at most 32 requests of a node', () => {
  const harness = led({ ...OVERLAP, electionTimeoutMs: { min: 5_000, max: 5_000 } });
  for (let number = 1; number <= 40; number++) {
    request(harness, number);
    harness.wake('n1');
  }
  expect(answersAfter(harness, accepted(harness, 1))).toHaveLength(32);
});

test('a follower sends another request after readOverlapMs, and repeats it if the leader answers only the first', () => {
  const harness = led(OVERLAP);
  const start = harness.now;
  const refs = [harness.read('n2'), harness.read('n2'), harness.read('n2')];
  expect(sent(harness)).toMatchObject([{ type: 'readIndex', number: 1 }]);
  harness.wake('n2');
  expect([harness.now - start, sent(harness)]).toMatchObject([4, [{ type: 'readIndex', number: 3 }]]);

  const readable = {
    type: 'readable',
    ballot: ballotOf(1, 'n1'),
    incarnation: 1,
    boot: 1,
    number: 1,
    index: 1,
  } as const;
  expect(receive(harness, 'n1', 'n2', readable)).toEqual([]);
  expect(refs.map(harness.outcome)).toEqual(['readable', null, null]);
  harness.wake('n2');
  expect([harness.now - start, sent(harness)]).toMatchObject([54, [{ type: 'readIndex', number: 3 }]]);
});
