/** The leader-down hint. n1 leads, and the election timeout is 100 ms. */
import { expect, test } from 'vitest';
import { leaseFreeTermOf } from '../../src/election/leader-down.ts';
import type { RaftOptions } from '../../src/index.ts';
import { Harness } from '../harness.ts';

const FOLLOWERS = ['n2', 'n3'];

function cluster(options: Partial<RaftOptions> = {}) {
  const harness = new Harness(3, options);
  harness.elect('n1');
  const leaseFreeTerm = leaseFreeTermOf(harness.state('n1'));
  const hint = (id: string, changes = {}): void => {
    if (leaseFreeTerm !== null) harness.step(id, { type: 'leaderDown', leader: 'n1', leaseFreeTerm, ...changes });
  };
  const pass = (ms: number): void => {
    harness.now += ms;
    for (const id of FOLLOWERS) if (harness.deadline(id) <= harness.now) harness.wake(id);
    harness.settle(FOLLOWERS);
  };
  return { harness, hint, pass, waitMs: (id: string) => harness.deadline(id) - harness.now };
}

test('followers with a hint campaign in the order of their IDs, and the first is elected', () => {
  const { harness, hint, pass, waitMs } = cluster();
  for (const id of FOLLOWERS) hint(id);
  expect(FOLLOWERS.map(waitMs)).toEqual([10, 40]);
  pass(10);
  expect(harness.state('n2').role).toBe('leader');
});

test('a false hint on one follower changes no term', () => {
  const { harness, hint, pass } = cluster();
  const { term } = harness.state('n1');
  hint('n2');
  pass(10);
  harness.heartbeat('n1');
  for (const id of harness.ids) expect(harness.state(id)).toMatchObject({ term, leader: 'n1' });
});

test('a repeated hint does not postpone the campaign, and a heartbeat cancels it', () => {
  const { harness, hint, pass, waitMs } = cluster();
  hint('n3');
  pass(5);
  hint('n3');
  expect(waitMs('n3')).toBe(35);
  harness.heartbeat('n1');
  expect(waitMs('n3')).toBe(100);
});

test('a repeated hint retries a pre-vote that came before the hint of the other voter', () => {
  const { harness, hint, pass } = cluster();
  hint('n2');
  pass(10);
  expect(harness.state('n2').role).toBe('preCandidate');
  hint('n3');
  hint('n2');
  pass(0);
  expect(harness.state('n2').role).toBe('leader');
});

test('if two followers campaign at once after a hint, the lower ID wins without a split vote', () => {
  const { harness, hint, pass } = cluster();
  for (const id of FOLLOWERS) hint(id);
  pass(40);
  expect(harness.state('n2').role).toBe('leader');
});

test('if the lower ID has a shorter log, the higher ID does not withdraw', () => {
  const { harness, hint, pass } = cluster();
  harness.propose('n1', 'a');
  harness.settle(['n1', 'n3']);
  for (const id of FOLLOWERS) hint(id);
  pass(40);
  expect(harness.state('n3').role).toBe('leader');
});

test('a follower that grants a pre-vote after a hint keeps its leader', () => {
  const { harness, hint } = cluster();
  for (const id of FOLLOWERS) hint(id);
  harness.wake('n2');
  harness.deliver(harness.take('n2', 'n3', 'preVote'));
  expect(harness.state('n3').leader).toBe('n1');
});

test('without a hint, no pre-candidate withdraws', () => {
  const { harness, pass } = cluster();
  pass(100);
  expect(FOLLOWERS.map((id) => harness.state(id).role)).toEqual(['candidate', 'candidate']);
});

test.each([
  ['for an earlier term', {}, { leaseFreeTerm: 1 }],
  ['for a later term', {}, { leaseFreeTerm: 9 }],
  ['for a node that does not lead', {}, { leader: 'n3' }],
  ['without preVote', { preVote: false }, {}],
  ['without checkQuorum', { checkQuorum: false }, {}],
])('a hint %s is ignored', (_, options, changes) => {
  const { harness, hint, waitMs } = cluster(options);
  hint('n2', changes);
  expect([waitMs('n2'), harness.state('n2').heardAt]).toEqual([100, harness.now]);
});

test('a follower does not declare its term free of lease reads', () => {
  expect(leaseFreeTermOf(cluster().harness.state('n2'))).toBeNull();
});

test('R11: false hints elect no successor while the leader has a lease', () => {
  const { harness, hint, pass } = cluster({ leaseReads: { maxDriftPpm: 0 } });
  for (const id of FOLLOWERS) hint(id);
  pass(10);
  const write = harness.propose('n2', 'new');
  pass(0);
  expect([harness.outcome('n2', write), harness.outcome('n1', harness.read('n1'))]).toEqual(['not-leader', 'readable']);
});
