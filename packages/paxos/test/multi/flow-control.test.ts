/** The leader's admission limits, batching, flow control and retransmission. */
import { expect, test } from 'vitest';
import { hasCapacity } from '../../src/multi/election/leader.ts';
import type { LogMessage } from '../../src/multi/message.ts';
import { accepted, led, receive, sent } from './scripted.ts';

/** Returns the slots of each `accept` that has entries. */
const slotsOf = (messages: readonly LogMessage[]): number[][] =>
  messages.flatMap((each) =>
    each.type === 'accept' && each.entries.length > 0 ? [each.entries.map(({ index }) => index)] : [],
  );

test('a command of commandBytes is admitted, and a larger one is rejected without a message', () => {
  const harness = led({ commandBytes: 2 });
  expect(harness.outcome(harness.propose('n1', 'abc'))).toBe('too-large');
  expect(harness.mail).toEqual([]);
  expect(harness.outcome(harness.propose('n1', 'ab'))).toBeNull();
});

test('a follower rejects a command, and names the leader', () => {
  const harness = led();
  expect(harness.answerTo(harness.propose('n2', 'b'))).toEqual({ outcome: 'not-leader', hint: 'n1' });
});

test('commands are admitted up to exactly maxUnchosenBytes, but a single one may exceed it', () => {
  const harness = led({ maxUnchosenBytes: 66 });
  const outcomes = (...commands: string[]) => commands.map((each) => harness.outcome(harness.propose('n1', each)));
  expect(outcomes('b', 'cc', 'c', '')).toEqual([null, 'busy', null, 'busy']);
  harness.settle();
  expect(outcomes('x'.repeat(100), '')).toEqual([null, 'busy']);
});

test('a leader has room for more commands while at most half of maxUnchosenBytes is in use', () => {
  const harness = led({ maxUnchosenBytes: 66 });
  harness.propose('n1', 'b');
  expect(hasCapacity(harness.state('n1'))).toBe(true);
  harness.propose('n1', '');
  harness.deliver({ to: 'n2' });
  expect([hasCapacity(harness.state('n1')), hasCapacity(harness.state('n2'))]).toEqual([false, true]);
});

test('a leader with a full disk has no room, and rejects commands and membership changes', () => {
  const harness = led();
  harness.propose('n1', 'b');
  harness.refuse('n1');
  expect(hasCapacity(harness.state('n1'))).toBe(false);
  expect(harness.outcome(harness.propose('n1', 'c'))).toBe('busy');
  expect(harness.outcome(harness.changeMembers('n1', ['n1']))).toBe('busy');
});

test.each([
  [1, [[2], [3], [4]]],
  [66, [[2, 3], [4]]],
  [98, [[2, 3], [4]]],
  [99, [[2, 3, 4]]],
])('with appendBytes %i, three commands are sent as %j', (appendBytes, batches) => {
  const harness = led({ appendBytes });
  harness.propose('n1', 'b', 'c', 'd');
  for (const to of ['n2', 'n3']) expect(slotsOf(sent(harness, { to }))).toEqual(batches);
});

test('a follower has at most windowBytes in flight, and each acknowledgement releases more', () => {
  const harness = led({ appendBytes: 1, windowBytes: 66 });
  harness.propose('n1', 'b', 'c', 'd', 'e');
  expect(slotsOf(sent(harness, { to: 'n2' }))).toEqual([[2], [3]]);
  expect(slotsOf(receive(harness, 'n2', 'n1', accepted(harness, 2)))).toEqual([[4]]);
});

test('followers at different positions each receive their own slots', () => {
  const harness = led({ appendBytes: 1, windowBytes: 1 });
  harness.propose('n1', 'b', 'c');
  harness.drop();
  receive(harness, 'n2', 'n1', accepted(harness, 2));
  expect(slotsOf(receive(harness, 'n3', 'n1', accepted(harness, 2)))).toEqual([[3]]);
  harness.wake('n1');
  expect(harness.take().map(({ to }) => to)).toEqual(['n2', 'n3']);
});

test('a gap is resent once, and again only if a later round still reports it', () => {
  const harness = led();
  harness.propose('n1', 'b', 'c');
  const report = accepted(harness, 1, 2);
  expect(slotsOf(receive(harness, 'n2', 'n1', report))).toEqual([[2, 3]]);
  expect(receive(harness, 'n2', 'n1', report)).toEqual([]);
  expect(slotsOf(receive(harness, 'n2', 'n1', accepted(harness, 1, 2)))).toEqual([[2, 3]]);
});

test('a report of a gap at the next slot to be sent does not suppress a real report', () => {
  const harness = led();
  const report = accepted(harness, 1, 2);
  expect(receive(harness, 'n2', 'n1', report)).toEqual([]);
  harness.propose('n1', 'b');
  expect(slotsOf(receive(harness, 'n2', 'n1', report))).toEqual([[2]]);
});

test('slots that a follower acknowledges before they are resent are skipped', () => {
  const harness = led({ appendBytes: 1, windowBytes: 1 });
  harness.propose('n1', 'b', 'c', 'd');
  expect(slotsOf(receive(harness, 'n2', 'n1', accepted(harness, 3)))).toEqual([[4]]);
});

test('a delayed acknowledgement does not undo a later one', () => {
  const harness = led();
  harness.propose('n1', 'b', 'c');
  receive(harness, 'n2', 'n1', accepted(harness, 3));
  receive(harness, 'n2', 'n1', accepted(harness, 2));
  harness.flush('n1');
  expect(harness.applied('n1')).toEqual(['a', 'b', 'c']);
});

test('a slot is chosen up to the highest index that a quorum has, even if the last voter lags', () => {
  const harness = led();
  harness.propose('n1', 'b', 'c', 'd');
  receive(harness, 'n3', 'n1', accepted(harness, 2));
  receive(harness, 'n2', 'n1', accepted(harness, 3));
  harness.flush('n1');
  expect(harness.applied('n1')).toEqual(['a', 'b', 'c']);
});
