/** Phase 1 with a page that may take two seconds to arrive. The election timeout is 300 ms. */
import { expect, test } from 'vitest';
import { Harness } from './harness.ts';

const RUNNING = ['n2', 'n3', 'n4'];

/** Only n3 has the large vote of the lost leader. n2 campaigns, and needs the promises of n3 and n4. */
function election(votes = 1) {
  const harness = new Harness(['n1', 'n2', 'n3', 'n4', 'n5']);
  harness.elect('n1', RUNNING);
  harness.settle();
  for (let i = 0; i < votes; i++) harness.propose('n1', 'x'.repeat(100_000));
  harness.settle(['n1', 'n3']);
  harness.drop({});
  harness.campaign('n2');
  /** Runs the election, and returns the pages from n3 instead of delivering them. */
  const pass = (ms: number, slowPeer = 'n3', maxSilenceMs = 10_000) => {
    const pages = [];
    for (const end = harness.now + ms; harness.now < end; harness.now += 50) {
      harness.step('n2', { type: 'slowLink', peer: slowPeer, maxSilenceMs });
      for (const to of ['n3', 'n4']) {
        for (const envelope of harness.take({ from: 'n2', to })) harness.deliver(envelope);
        harness.flush(to);
      }
      pages.push(...harness.take({ from: 'n3', type: 'promise' }));
      for (const envelope of harness.take({ from: 'n4', type: 'promise' })) harness.deliver(envelope);
      for (const id of RUNNING) harness.wake(id, harness.now);
    }
    return pages;
  };
  return { harness, pass, roles: () => RUNNING.map((id) => harness.state(id).role) };
}

test('a large page is sent once, and no acceptor campaigns while it is in transit', () => {
  const { harness, pass, roles } = election();
  const pages = pass(1_900);
  expect([pages.length, ...roles()]).toEqual([1, 'candidate', 'follower', 'follower']);
  harness.deliver(pages[0]!);
  harness.flush('n2');
  const accepts = harness.waiting({ from: 'n2', to: 'n4', type: 'accept' }).map(({ message }) => message);
  expect(accepts.slice(0, 2)).toMatchObject([{ entries: [] }, { entries: [{ kind: 'command' }] }]);
});

test('a large page that never arrives is resent, and then its sender campaigns', () => {
  const { pass, roles } = election();
  expect([pass(2_500).length, roles()[1]]).toEqual([2, 'candidate']);
});

test('a large page is sent at once for another ballot', () => {
  const { harness, pass } = election();
  pass(100);
  harness.campaign('n4');
  harness.settle(RUNNING);
  expect(harness.state('n4').role).toBe('leader');
});

/** Returns a function that sends n3 a request with a higher ballot of n2, and returns the number of pages. */
function duel(harness: Harness) {
  const request = harness.take({ from: 'n2', to: 'n3', type: 'prepare' })[0]!;
  const { ballot } = harness.state('n2').attempt!;
  return (round: number): number => {
    harness.deliver({
      ...request,
      message: { ...request.message, ballot: { ...ballot, round } } as typeof request.message,
    });
    harness.flush('n3');
    return harness.take({ from: 'n3', to: 'n2', type: 'promise' }).length;
  };
}

test('an acceptor ignores a candidate while pages for two of its ballots may be in transit', () => {
  const { harness } = election();
  const prepare = duel(harness);
  expect([10, 11, 12].map(prepare)).toEqual([1, 1, 0]);
  harness.now += 3_900;
  expect([13, 11].map(prepare)).toEqual([0, 0]);
  expect(harness.deadline('n3') - harness.now).toBe(300);
  harness.now += 200;
  expect([14, 15, 16].map(prepare)).toEqual([1, 1, 0]);
});

test('a resent page does not count as a second ballot', () => {
  const { harness } = election();
  const prepare = duel(harness);
  prepare(10);
  harness.now += 2_100;
  expect([10, 11, 12].map(prepare)).toEqual([1, 1, 0]);
});

test('the pages of one ballot do not count as a second ballot', () => {
  const { harness, pass } = election(2);
  harness.deliver(pass(200)[0]!);
  expect(pass(50)).toHaveLength(1);
  expect(duel(harness)(10)).toBe(1);
});

test.each(['n3', 'n4'])('after %s has led, earlier pages do not delay an election', (leader) => {
  const { harness } = election();
  const prepare = duel(harness);
  expect([10, 11].map(prepare)).toEqual([1, 1]);
  harness.elect(
    leader,
    RUNNING.filter((id) => id !== leader),
  );
  harness.settle(RUNNING);
  harness.now += 400;
  harness.wake('n3', harness.now);
  expect(prepare(100)).toBe(1);
});

test.each([
  ['name a member that has finished', 'n4', 10_000],
  ['have expired', 'n3', 500],
])('hints that %s do not keep an acceptor from campaigning', (_, peer, maxSilenceMs) => {
  const { pass, roles } = election();
  pass(1_000, peer, maxSilenceMs);
  expect(roles()[2]).toBe('candidate');
});
