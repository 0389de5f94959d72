import { expect, test } from 'vitest';
import { Harness } from '../harness.ts';

test('followers of an idle leader apply an entry 2 ms after the leader, and heartbeats then resume', () => {
  const harness = new Harness();
  harness.elect('n1');
  harness.propose('n1', 'a');
  harness.settle();
  harness.wake('n1', harness.now + 2);
  harness.settle();
  expect(harness.ids.map(harness.applied)).toEqual([['a'], ['a'], ['a']]);
  expect(harness.deadline('n1') - harness.now).toBe(20);
});

test('under load, the next entries announce a commit and no heartbeat is added', () => {
  const harness = new Harness();
  harness.elect('n1');
  for (const command of ['a', 'b', 'c']) {
    harness.propose('n1', command);
    harness.wake('n1', harness.now + 5);
    expect(harness.waiting()).toHaveLength(2);
    harness.settle();
  }
  expect(harness.applied('n2')).toEqual(['a', 'b']);
});
