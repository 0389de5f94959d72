/** The leader-down hint. n1 leads, and the election timeout is 300 ms. */
import { expect, test } from 'vitest';
import type { MultiPaxosOptions } from '../../src/index.ts';
import { leaseFreeBallotOf } from '../../src/multi/election/leader-down.ts';
import { Harness } from './harness.ts';

const FOLLOWERS = ['n2', 'n3'];

function cluster(options: MultiPaxosOptions = {}) {
  const harness = new Harness(undefined, options);
  const heartbeat = (): void => {
    harness.wake('n1');
    harness.settle();
  };
  harness.elect('n1', FOLLOWERS);
  harness.propose('n1', 'a');
  harness.settle();
  heartbeat();
  const ballot = leaseFreeBallotOf(harness.state('n1'));
  const hint = (id: string, changes = {}): void => {
    if (ballot !== null) harness.step(id, { type: 'leaderDown', leaseFreeBallot: { ...ballot, ...changes } });
  };
  return { harness, hint, heartbeat, waitMs: (id: string) => harness.state(id).electionAt - harness.now };
}

test('followers with a hint campaign in the order of their IDs, and the first is elected', () => {
  const { harness, hint, waitMs } = cluster();
  for (const id of FOLLOWERS) hint(id);
  expect(FOLLOWERS.map(waitMs)).toEqual([10, 40]);
  harness.pass(20, 0, FOLLOWERS);
  expect(harness.state('n2').role).toBe('leader');
});

test('a false hint on one follower changes no promise', () => {
  const { harness, hint } = cluster();
  const { promised } = harness.state('n1');
  hint('n2');
  harness.pass(60, 0);
  for (const id of FOLLOWERS) expect(harness.state(id)).toMatchObject({ promised, leader: 'n1' });
});

test('a repeated hint does not postpone the campaign, and a heartbeat cancels it', () => {
  const { harness, hint, heartbeat, waitMs } = cluster();
  hint('n3');
  harness.now += 5;
  hint('n3');
  expect(waitMs('n3')).toBe(35);
  heartbeat();
  expect(waitMs('n3')).toBe(300);
});

test.each([{ round: 0 }, { round: 9 }, { incarnation: 2 }, { boot: 9 }, { id: 'n3' }])(
  'a hint for a ballot with %o is ignored',
  (changes) => {
    const { harness, hint, waitMs } = cluster();
    hint('n2', changes);
    expect([waitMs('n2'), harness.state('n2').heardAt]).toEqual([300, harness.now]);
  },
);

test('a node that knows no leader ignores a hint', () => {
  const { harness, hint, waitMs } = cluster();
  harness.restart('n2');
  hint('n2');
  expect(waitMs('n2')).toBe(300);
});

test.each<[string, (harness: Harness) => unknown]>([
  ['full', (harness) => harness.full.add('n2')],
  ['replaced', (harness) => harness.replaceDisk('n2')],
])('a follower with a %s disk ends its contact with the leader, but does not campaign early', (_, arrange) => {
  const { harness, hint, waitMs } = cluster();
  arrange(harness);
  harness.propose('n1', 'b');
  harness.settle();
  hint('n2');
  expect(harness.state('n2').heardAt).toBe(harness.now - 300);
  expect(waitMs('n2')).toBeGreaterThanOrEqual(300);
});

test('a follower does not declare its ballot free of lease reads', () => {
  expect(leaseFreeBallotOf(cluster().harness.state('n2'))).toBeNull();
});

test('P13: false hints elect no successor while the leader has a lease', () => {
  const { harness, hint } = cluster({ leaseReads: { maxDriftPpm: 0 } });
  for (const id of FOLLOWERS) hint(id);
  harness.pass(20, 0, FOLLOWERS);
  const write = harness.propose('n2', 'new');
  harness.pass(10, 0, FOLLOWERS);
  expect([harness.outcome(write), harness.outcome(harness.read('n1'))]).toEqual(['not-leader', 'readable']);
});
