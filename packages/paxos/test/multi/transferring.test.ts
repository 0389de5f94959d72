/** Leadership transfer. The election timeout is 300 ms. */
import { expect, test } from 'vitest';
import { Harness } from './harness.ts';

/** Leader n1 has a command that n3 has not received. */
function begun(): Harness {
  const harness = new Harness();
  harness.elect('n1', ['n2', 'n3']);
  harness.propose('n1', 'a');
  harness.settle(['n1', 'n2']);
  harness.wake('n1');
  harness.settle(['n1', 'n2']);
  return harness;
}

test('the target campaigns once it has caught up, without an election timeout', () => {
  const harness = begun();
  const ref = harness.transfer('n1', 'n3');
  expect(harness.waiting({ type: 'handOver' })).toEqual([]);
  expect(harness.answerTo(harness.propose('n1', 'b'))).toEqual({ outcome: 'transferring', to: 'n3' });
  expect(harness.answerTo(harness.transfer('n1', 'n2'))).toEqual({ outcome: 'transferring', to: 'n3' });
  harness.wake('n1');
  for (const id of ['n2', 'n3']) {
    harness.deliver({ to: id, type: 'accept' });
    harness.flush(id);
    harness.deliver({ from: id, type: 'accepted' });
  }
  // The target has reported that it is missing the command.
  expect(harness.waiting({ type: 'handOver' })).toEqual([]);
  const before = harness.now;
  harness.settle();
  expect(harness.state('n3').role).toBe('leader');
  expect(harness.now).toBe(before);
  expect(harness.answerTo(ref)).toEqual({ outcome: 'transferred', to: 'n3' });
  harness.propose('n3', 'c');
  harness.settle();
  expect(harness.applied('n3')).toEqual(['a', 'c']);
});

test('the leader remains if the target does not catch up', () => {
  const harness = begun();
  const ref = harness.transfer('n1', 'n3');
  harness.pass(299, 1, ['n1', 'n2']);
  expect(harness.outcome(ref)).toBeNull();
  harness.pass(2, 1, ['n1', 'n2']);
  expect(harness.answerTo(ref)).toEqual({ outcome: 'not-transferred', leader: 'n1' });
  harness.propose('n1', 'b');
  harness.settle(['n1', 'n2']);
  expect(harness.applied('n1')).toEqual(['a', 'b']);
});

test('if the target crashes during the handover, another node is elected and the caller is notified', () => {
  const harness = begun();
  harness.settle();
  harness.wake('n1');
  harness.settle();
  const ref = harness.transfer('n1', 'n3');
  harness.wake('n1');
  harness.drop({ to: 'n3' });
  harness.pass(1_000, 1, ['n1', 'n2']);
  const { leader } = harness.state('n1');
  expect(['n1', 'n2']).toContain(leader);
  expect(harness.outcome(ref)).toBe('not-transferred');
});

test('a delayed duplicate of handOver deposes no leader', () => {
  const harness = begun();
  const ref = harness.transfer('n1', 'n3');
  harness.wake('n1');
  while (harness.waiting({ type: 'handOver', to: 'n3' }).length === 0) {
    harness.flush('n3');
    harness.deliver();
  }
  const [copy] = harness.waiting({ type: 'handOver', to: 'n3' });
  harness.settle();
  expect(harness.outcome(ref)).toBe('transferred');
  const { ballotRound } = harness.state('n3');
  harness.deliver(copy!);
  harness.settle();
  expect(harness.state('n3')).toMatchObject({ role: 'leader', ballotRound });
});

test('only a leader can transfer leadership, and only to another voter', () => {
  const harness = begun();
  harness.settle();
  expect(harness.answerTo(harness.transfer('n2', 'n3'))).toEqual({ outcome: 'not-leader', hint: 'n1' });
  expect(harness.answerTo(harness.transfer('n1', 'n1'))).toMatchObject({
    outcome: 'refused',
    reason: 'leads-already',
  });
  expect(harness.answerTo(harness.transfer('n1', 'n9'))).toMatchObject({
    outcome: 'refused',
    reason: 'unknown-member',
  });
});

/** n3 has every slot. Its responses to n1 arrive after n2 has acknowledged the next heartbeat. */
function transferToDistant() {
  const harness = begun();
  harness.settle();
  harness.wake('n1');
  harness.settle();
  const heartbeat = () => {
    harness.wake('n1');
    for (const to of ['n2', 'n3']) harness.deliver({ to, type: 'accept' });
    harness.deliver({ from: 'n2', type: 'accepted' });
  };

  heartbeat();
  const ref = harness.transfer('n1', 'n3');
  expect(harness.waiting({ type: 'handOver' })).toEqual([]); // n3 may be down.
  heartbeat();
  harness.deliver(harness.waiting({ from: 'n3', type: 'accepted' })[0]!);
  return { harness, ref };
}

test('a target that is a heartbeat late takes over', () => {
  const { harness } = transferToDistant();
  expect(harness.waiting({ type: 'handOver', to: 'n3' })).toHaveLength(1);
});

test('a distant target has a whole election timeout to win after the handover', () => {
  const { harness, ref } = transferToDistant();
  harness.pass(299, 1, ['n1']);
  expect(harness.outcome(ref)).toBeNull();
  harness.pass(2, 1, ['n1']);
  expect(harness.outcome(ref)).toBe('not-transferred');
});
