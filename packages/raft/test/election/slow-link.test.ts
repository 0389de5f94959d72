/** The slow-link hint. n1 leads with lease reads, and the election timeout is 300 ms. */
import { expect, test } from 'vitest';
import { Harness } from '../harness.ts';

function cluster() {
  const timeouts = { electionTimeoutMs: { min: 300, max: 300 }, heartbeatMs: 50 };
  const harness = new Harness(3, { ...timeouts, leaseReads: { maxDriftPpm: 0 } });
  harness.elect('n1');
  harness.heartbeat('n1');
  /** Runs one node and the leader with hints. The leader's messages do not arrive. */
  const passWithHints = (ms: number, id: string, peer: string, maxSilenceMs = 10_000): void => {
    for (const end = harness.now + ms; harness.now < end;) {
      harness.now += 100;
      harness.step(id, { type: 'slowLink', peer, maxSilenceMs });
      for (const envelope of harness.take({ to: 'n1' })) harness.deliver(envelope);
      for (const each of new Set([id, 'n1'])) harness.wake(each, harness.now);
      harness.drop({ from: 'n1' });
    }
  };
  return { harness, passWithHints };
}

test.each([
  ['n2', 'n1'],
  ['n1', 'n2'],
])('hints on %s about %s keep the leader, but do not lengthen its lease', (id, peer) => {
  const { harness, passWithHints } = cluster();
  const read = () => harness.answerTo(harness.request('n1', { type: 'read' }));
  expect(read()).toMatchObject({ outcome: 'readable' });
  passWithHints(300, id, peer);
  expect(read()).toBeUndefined();
  passWithHints(1_000, id, peer);
  expect([harness.state('n1').role, harness.state(id).leader]).toEqual(['leader', 'n1']);
});

test.each([
  ['n2', 'n1'],
  ['n1', 'n2'],
])('hints on %s about %s have no effect after maxSilenceMs', (id, peer) => {
  const { harness, passWithHints } = cluster();
  passWithHints(700, id, peer, 500);
  expect(harness.state(id).leader).toBe('n1');
  passWithHints(100, id, peer, 500);
  expect(harness.state(id).leader).toBeNull();
});

test.each([
  ['n2', 'n3'],
  ['n1', 'stranger'],
])('hints on %s about %s are ignored', (id, peer) => {
  const { harness, passWithHints } = cluster();
  passWithHints(300, id, peer);
  expect(harness.state(id).leader).toBeNull();
});

test('a hint is ignored until a heartbeat is overdue', () => {
  const { harness } = cluster();
  harness.now += 50;
  harness.step('n2', { type: 'slowLink', peer: 'n1', maxSilenceMs: 1_000 });
  expect(harness.waiting({ from: 'n2' })).toEqual([]);
});

test.each([false, true])('a hinted follower supports a candidate only after a leader-down hint (%s)', (isDown) => {
  const { harness, passWithHints } = cluster();
  passWithHints(1_000, 'n2', 'n1');
  if (isDown) harness.step('n2', { type: 'leaderDown', leader: 'n1', leaseFreeTerm: harness.state('n1').term });
  harness.wake('n3', harness.now);
  harness.settle(['n2', 'n3']);
  expect(harness.state('n3').role === 'leader').toBe(isDown);
});

test('a follower acknowledges nothing after a hint until its term is durable', () => {
  const harness = new Harness();
  harness.wake('n1');
  harness.settle(['n1', 'n2']);
  harness.wake('n1');
  harness.deliver({ from: 'n1', to: 'n3' });
  harness.drop({ from: 'n3' });
  harness.now += 60;
  harness.step('n3', { type: 'slowLink', peer: 'n1', maxSilenceMs: 1_000 });
  expect([harness.state('n3').leader, harness.waiting({ from: 'n3' })]).toEqual(['n1', []]);
});

test('a node expects frames from all peers, unless it follows a leader', () => {
  const expected = (harness: Harness, id: string) =>
    ['n1', 'n2', 'n3'].filter((peer) => peer !== id && harness.node(id).core.slowLinkHooks!().expectsFrames(peer));
  const { harness } = cluster();
  expect(expected(harness, 'n1')).toEqual(['n2', 'n3']);
  expect(expected(harness, 'n2')).toEqual(['n1']);
  expect(expected(new Harness(), 'n2')).toEqual(['n1', 'n3']);
});
