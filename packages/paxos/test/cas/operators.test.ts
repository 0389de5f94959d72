/** CASPaxos membership changes that are invalid, repeated, or lose their coordinator. */
import { expect, test } from 'vitest';
import { decodeMembers } from '../../src/cas/codec/members.ts';
import { begun, eraOf, NEW, OLD, until } from './members-harness.ts';

test('a change does not start if the target has no reachable majority', () => {
  const harness = begun({ requestTimeoutMs: 1_000 });
  const among = ['n1', 'n2'];
  const ref = harness.change('n1', ['n1', 'n3']);
  for (let i = 0; i < 10; i++) {
    harness.settle(among);
    harness.wake('n1');
  }
  expect(harness.outcome(ref)).toBe('not-caught-up');
  expect(harness.answered('n2', harness.ask('n2', 'append', '2'), among)).toBe('12');
});

test('a node with corrupted storage is not added', () => {
  const harness = begun({ requestTimeoutMs: 1_000 });
  harness.corrupt('n4', harness.node('n4').records.length);
  harness.settle();
  const ref = harness.change('n1', ['n1', 'n4']);
  for (let i = 0; i < 10; i++) {
    harness.settle();
    harness.wake('n1');
  }
  expect(harness.outcome(ref)).toBe('not-caught-up');
  expect(harness.answered('n2', harness.ask('n2', 'append', '2'))).toBe('12');
});

test('a change without a majority times out', () => {
  const harness = begun({ requestTimeoutMs: 1_000 });
  const ref = harness.change('n1', [...OLD, 'n4', 'n5']);
  harness.settle(['n1', 'n4', 'n5']);
  for (let i = 0; i < 30; i++) {
    harness.wake('n1');
    harness.settle(['n1', 'n4', 'n5']);
  }
  expect(harness.outcome(ref)).toBe('unknown');
});

test('repeating a change that is in progress returns its result', () => {
  const harness = begun();
  const first = harness.change('n1', NEW);
  const again = harness.change('n1', NEW);
  until(harness, () => eraOf(harness, 'n2') === 2);
  const elsewhere = harness.change('n2', NEW);
  until(harness, () => [first, again, elsewhere].every((ref) => harness.outcome(ref) !== null));
  expect([first, again, elsewhere].map((ref) => harness.outcome(ref))).toEqual(['changed', 'changed', 'changed']);
});

test('a change completes although its coordinator crashed before announcing the decision', () => {
  const harness = begun();
  harness.change('n1', ['n2', 'n3', 'n4']);
  const hasVotedForJoint = (id: string): boolean => {
    const value = harness.state(id).slots.get('')?.durable.vote?.value;
    return value != null && decodeMembers(value)!.era === 2;
  };
  until(harness, () => ['n2', 'n3'].every(hasVotedForJoint));
  expect(eraOf(harness, 'n2')).toBe(1);
  harness.take();
  until(harness, () => eraOf(harness, 'n4') === 3, ['n2', 'n3', 'n4']);
  expect(harness.state('n4').members.voters.map(({ id }) => id)).toEqual(['n2', 'n3', 'n4']);
});

test('a member’s address can be changed', () => {
  const harness = begun();
  const ref = harness.change('n1', OLD, 'now at');
  until(harness, () => harness.outcome(ref) !== null);
  expect(harness.addresses('n2')).toEqual(['now at n1', 'now at n3']);
});

test('new nodes become transport peers before they are members, and are removed if the change fails', () => {
  const harness = begun({ requestTimeoutMs: 1_000 });
  const ref = harness.change('n1', ['n1', 'n2', 'n4']);
  expect(harness.addresses('n1')).toEqual(['at n2', 'at n3', 'at n4']);
  expect(harness.answered('n1', ref, OLD)).toBe('not-caught-up');
  expect(harness.addresses('n1')).toEqual(['at n2', 'at n3']);
});

test('voters that take over many keys migrate them in different orders, which avoids contention', {
  tags: 'extended',
}, () => {
  const harness = begun();
  for (let i = 0; i < 2_000; i++) harness.ask('n1', 'set', '1', `key ${i}`);
  harness.settle();
  harness.change('n1', ['n2', 'n3', 'n4']);
  until(harness, () => ['n2', 'n3'].every((id) => eraOf(harness, id) === 2));
  const [second, third] = ['n2', 'n3'].map((id) => {
    while (harness.state(id).proposals.size < 100) harness.wake(id);
    return [...harness.state(id).proposals.keys()];
  });
  // Two random choices of 256 among 2,000 share 33.
  expect(second!.filter((key) => third!.includes(key)).length).toBeLessThan(80);
});
