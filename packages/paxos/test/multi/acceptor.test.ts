/** The rules of the Multi-Paxos acceptor. n3 receives hand-written messages. */
import { expect, test } from 'vitest';
import { MAX_SLOTS } from '../../src/multi/codec/limits.ts';
import { accept, ballotOf, commit, flushed, led, pendingRecords, prepare, receive } from './scripted.ts';

const FIRST = ballotOf(1, 'n1');
const SECOND = ballotOf(2, 'n2');

/** In a new ballot, a follower also requests its last chosen slot, to compare it with the leader's. */
const HISTORY_CHECK = { missing: 1 };

test('an acceptor ignores candidates for exactly one election timeout after it hears the leader', () => {
  const harness = led();
  harness.now += 299;
  receive(harness, 'n2', 'n3', prepare(SECOND));
  expect(flushed(harness, 'n3')).toEqual([]);
  harness.now += 1;
  expect(receive(harness, 'n2', 'n3', prepare(SECOND))).toEqual([]);
  expect(flushed(harness, 'n3')).toMatchObject([{ type: 'promise', ballot: SECOND }]);
});

test('an acceptor promises a new ballot of its own leader at once', () => {
  const harness = led();
  receive(harness, 'n1', 'n3', prepare(ballotOf(2, 'n1')));
  expect(flushed(harness, 'n3')).toMatchObject([{ type: 'promise' }]);
});

test('an acceptor that has promised one candidate promises a higher one at once, and rejects the first', () => {
  const harness = led();
  receive(harness, 'n1', 'n3', prepare(ballotOf(2, 'n1')));
  receive(harness, 'n2', 'n3', prepare(SECOND));
  expect(flushed(harness, 'n3')).toMatchObject([{ type: 'promise', ballot: SECOND }]);
  expect(receive(harness, 'n1', 'n3', prepare(ballotOf(2, 'n1')))).toMatchObject([
    { type: 'refused', promised: SECOND },
  ]);
});

test('a repeated prepare is answered again, but only a further page postpones the election timer', () => {
  const harness = led();
  harness.now += 300;
  receive(harness, 'n2', 'n3', prepare(SECOND));
  harness.flush('n3');
  const deadline = harness.deadline('n3');
  harness.now += 10;
  expect(receive(harness, 'n2', 'n3', prepare(SECOND))).toMatchObject([{ type: 'promise', first: 2 }]);
  expect(harness.deadline('n3')).toBe(deadline);
  expect(receive(harness, 'n2', 'n3', prepare(SECOND, 3))).toMatchObject([{ type: 'promise', first: 3 }]);
  expect(harness.deadline('n3')).toBe(deadline + 10);
});

test('a promise is sent once, and not again after an unrelated write', () => {
  const harness = led();
  harness.now += 300;
  receive(harness, 'n2', 'n3', prepare(SECOND));
  expect(flushed(harness, 'n3')).toHaveLength(1);
  harness.takeSnapshot('n3');
  expect(pendingRecords(harness, 'n3')).toContain('snapshot');
  expect(flushed(harness, 'n3')).toEqual([]);
});

test.each([
  [1, [2], 4],
  [65, [2], 4],
  [66, [2, 4], 5],
  [99, [2, 4, 5], null],
])('with appendBytes %i, the first page of a promise has the slots %j', (appendBytes, slots, next) => {
  const harness = led({ appendBytes });
  receive(harness, 'n1', 'n3', accept(FIRST, 2, ['b']));
  receive(harness, 'n1', 'n3', accept(FIRST, 4, ['d', 'e']));
  harness.flush('n3');
  receive(harness, 'n1', 'n3', prepare(ballotOf(2, 'n1')));
  expect(flushed(harness, 'n3')).toMatchObject([{ votes: slots.map((index) => ({ index })), next }]);
});

test('a candidate that requests a compacted slot gets no promise, but one that requests the next slot does', () => {
  const harness = led({ keepBytes: 0 });
  commit(harness, ['b']);
  harness.takeSnapshot('n3');
  harness.flush('n3');
  harness.now += 300;
  expect(receive(harness, 'n2', 'n3', prepare(SECOND, 2))).toMatchObject([{ type: 'behind' }]);
  expect(pendingRecords(harness, 'n3')).toEqual([]);
  receive(harness, 'n2', 'n3', prepare(SECOND, 3));
  expect(flushed(harness, 'n3')).toMatchObject([{ type: 'promise' }]);
});

test('an acceptor that compacts the requested slots while it persists its promise reports no votes', () => {
  const harness = led({ keepBytes: 0 });
  harness.now += 300;
  receive(harness, 'n2', 'n3', prepare(SECOND, 1));
  harness.takeSnapshot('n3');
  expect(flushed(harness, 'n3')).toMatchObject([{ type: 'behind' }]);
});

test('an unknown candidate gets a promise only if it knows a newer configuration', () => {
  const harness = led();
  harness.join('n4');
  harness.now += 300;
  receive(harness, 'n4', 'n3', prepare(ballotOf(2, 'n4'), 2, 0));
  expect(flushed(harness, 'n3')).toEqual([]);
  receive(harness, 'n4', 'n3', prepare(ballotOf(2, 'n4'), 2, 7));
  expect(flushed(harness, 'n3')).toMatchObject([{ type: 'promise' }]);
});

test('a vote from an older ballot is neither acknowledged nor applied until the new leader replaces it', () => {
  const harness = led();
  receive(harness, 'n1', 'n3', accept(FIRST, 2, ['old']));
  harness.flush('n3');
  receive(harness, 'n2', 'n3', { ...accept(SECOND, 2), chosenIndex: 2 });
  const response = { type: 'accepted', ballot: SECOND, index: 1 };
  expect(flushed(harness, 'n3')).toMatchObject([{ ...response, ...HISTORY_CHECK }, response]);
  expect(harness.applied('n3')).toEqual(['a']);
  expect(receive(harness, 'n2', 'n3', { ...accept(SECOND, 2, ['new']), chosenIndex: 2 })).toEqual([]);
  expect(harness.applied('n3')).toEqual(['a']);
  expect(flushed(harness, 'n3')).toMatchObject([{ type: 'accepted', index: 2 }]);
  expect(harness.applied('n3')).toEqual(['a', 'new']);
});

test('a heartbeat in a new ballot is acknowledged only after the promise is durable', () => {
  const harness = led();
  expect(receive(harness, 'n2', 'n3', accept(SECOND, 2))).toEqual([]);
  expect(pendingRecords(harness, 'n3')).toEqual(['promise']);
  const response = { type: 'accepted', ballot: SECOND, round: 1 };
  expect(flushed(harness, 'n3')).toMatchObject([{ ...response, ...HISTORY_CHECK }, response]);
});

test('a flush that does not include the latest promise sends nothing', () => {
  const harness = led();
  receive(harness, 'n1', 'n3', accept(FIRST, 2, ['b']));
  receive(harness, 'n2', 'n3', accept(SECOND, 2));
  harness.flush('n3', 1);
  expect(harness.mail).toEqual([]);
});

test('votes after a gap are kept, the gap is reported at once, and filling it acknowledges them all', () => {
  const harness = led();
  expect(receive(harness, 'n1', 'n3', accept(FIRST, 3, ['c', 'd']))).toMatchObject([{ index: 1, missing: 2 }]);
  expect(flushed(harness, 'n3')).toMatchObject([{ index: 1 }]);
  expect(receive(harness, 'n1', 'n3', accept(FIRST, 2, ['b']))).toEqual([]);
  expect(flushed(harness, 'n3')).toMatchObject([{ index: 4, missing: 0 }]);
});

test('a repeated accept is acknowledged again without a write', () => {
  const harness = led();
  receive(harness, 'n1', 'n3', accept(FIRST, 2, ['b']));
  harness.flush('n3');
  expect(receive(harness, 'n1', 'n3', accept(FIRST, 2, ['b']))).toMatchObject([{ index: 2, missing: 0 }]);
  expect(pendingRecords(harness, 'n3')).toEqual([]);
});

test('a delayed heartbeat does not lower the acknowledged round', () => {
  const harness = led();
  receive(harness, 'n1', 'n3', { ...accept(FIRST, 2), round: 9 });
  expect(receive(harness, 'n1', 'n3', { ...accept(FIRST, 2), round: 8 })).toMatchObject([{ round: 9 }]);
});

test('an acceptor keeps a vote only up to one message of slots beyond a gap', () => {
  const harness = led();
  receive(harness, 'n1', 'n3', accept(FIRST, 1 + MAX_SLOTS, ['kept', 'dropped']));
  expect(harness.state('n3').log.lastIndex).toBe(1 + MAX_SLOTS);
});

test('a joining node writes each promise once, and the cluster identity once it knows the members', () => {
  const harness = led();
  harness.join('n4');
  receive(harness, 'n1', 'n4', accept(FIRST, 2));
  expect(pendingRecords(harness, 'n4')).toEqual(['promise']);
  harness.flush('n4');
  receive(harness, 'n1', 'n4', { ...accept(FIRST, 1, ['a']), founders: harness.state('n1').epochs[0]!.members });
  expect(pendingRecords(harness, 'n4')).toEqual(['identity', 'votes']);
});
