import { expect, test } from 'vitest';
import { Harness } from './harness.ts';

function elected(): Harness {
  const harness = new Harness();
  harness.elect('n1', ['n2', 'n3']);
  harness.settle();
  return harness;
}

test('followers of an idle leader apply a command 2 ms after the leader, and heartbeats then resume', () => {
  const harness = elected();
  harness.propose('n1', 'a');
  harness.settle();
  harness.wake('n1', harness.now + 2);
  harness.settle();
  expect(['n1', 'n2', 'n3'].map(harness.applied)).toEqual([['a'], ['a'], ['a']]);
  expect(harness.deadline('n1') - harness.now).toBe(50);
});

test('under load, the next commands announce the chosen index and no heartbeat is added', () => {
  const harness = elected();
  for (const command of ['a', 'b', 'c']) {
    harness.propose('n1', command);
    harness.wake('n1', harness.now + 5);
    expect(harness.waiting()).toHaveLength(2);
    harness.settle();
  }
  expect(harness.applied('n2')).toEqual(['a', 'b']);
});
