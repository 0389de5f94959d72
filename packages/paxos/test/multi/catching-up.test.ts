/** Catch-up of followers for which the leader has stale progress. */
import { expect, test } from 'vitest';
import { isBehind } from '../../src/multi/election/follower.ts';
import { Harness } from './harness.ts';

/** n1 gets a and b chosen. Then n2 becomes leader, and n3 acknowledges both. */
function succeeded(): Harness {
  const harness = new Harness();
  harness.elect('n1', ['n2', 'n3']);
  for (const word of ['a', 'b']) harness.propose('n1', word);
  harness.settle();
  harness.wake('n1');
  harness.settle();
  harness.elect('n2', ['n1']);
  harness.settle();
  harness.wake('n2');
  harness.settle();
  return harness;
}

test('P18: a follower that lost its chosen index in a restart receives the slots again', () => {
  const harness = succeeded();
  expect(harness.applied('n3')).toEqual(['a', 'b']);
  harness.restart('n3');
  harness.propose('n2', 'c');
  for (const _round of [1, 2, 3]) {
    harness.settle();
    harness.wake('n2');
  }
  expect(harness.applied('n3')).toEqual(['a', 'b', 'c']);
});

test('P14: a delayed response from a lost disk does not count for its replacement', () => {
  const harness = succeeded();
  harness.propose('n2', 'c');
  harness.settle(['n1', 'n2']);
  harness.wake('n2');
  harness.settle();
  harness.wake('n2');
  harness.deliver({ to: 'n3' });
  const [late] = harness.waiting({ from: 'n3', type: 'accepted' });
  harness.drop();
  harness.replaceDisk('n3');
  harness.flush('n3');
  harness.wake('n2');
  harness.deliver({ to: 'n3' });
  harness.flush('n3');
  harness.deliver({ from: 'n3' });
  harness.deliver(late!);
  for (const _round of [1, 2, 3]) {
    harness.settle();
    harness.wake('n2');
  }
  expect(harness.applied('n3')).toEqual(['a', 'b', 'c']);
});

test('P14: a delayed read index for a lost disk does not complete reads on its replacement', () => {
  const harness = succeeded();
  harness.read('n3');
  harness.deliver({ from: 'n3', type: 'readIndex' });
  harness.deliver({ to: 'n1' });
  harness.deliver({ from: 'n1' });
  const [late] = harness.waiting({ to: 'n3', type: 'readable' });
  harness.drop();
  harness.replaceDisk('n3');
  for (const _round of [1, 2, 3]) {
    harness.settle();
    harness.wake('n2');
  }
  expect(harness.applied('n3')).toEqual(['a', 'b']);
  harness.propose('n2', 'c');
  harness.settle(['n1', 'n2']);
  expect(harness.applied('n2')).toEqual(['a', 'b', 'c']);
  const read = harness.read('n3');
  harness.deliver(late!);
  expect(harness.outcome(read)).toBeNull();
});

test('a follower that reads continuously does not starve when latency exceeds its retry interval', () => {
  const harness = succeeded();
  const read = harness.read('n3');
  for (let turn = 0; turn < 25; turn++) {
    harness.pass(20, 40);
    harness.read('n3');
  }
  expect(harness.outcome(read)).toBe('readable');
});

test('G5: a follower detects that it is missing chosen slots', () => {
  const harness = succeeded();
  harness.propose('n2', 'c');
  harness.settle(['n1', 'n2']);
  harness.restart('n3');
  harness.wake('n2');
  harness.deliver({ from: 'n2', to: 'n3' });
  expect([harness.state('n3').leader, isBehind(harness.state('n3'))]).toEqual(['n2', true]);
  for (const _round of [1, 2]) {
    harness.settle();
    harness.wake('n2');
  }
  expect(isBehind(harness.state('n3'))).toBe(false);
});
