/** Raft's own rules for slow disks. `log-suite.test.ts` runs the tests that it shares with Multi-Paxos. */
import { startWithSlowDisks } from '@dsys/scenario-kit/log-suite';
import { expect, test } from 'vitest';
import { Harness } from '../harness.ts';
import { Cluster } from '../running.ts';

test('without pre-vote, a candidate with an outdated log does not keep a node with a slow disk from campaigning', async () => {
  const { cluster, delays } = await startWithSlowDisks(new Cluster(), { preVote: false });
  const first = await cluster.leader();
  const [slow, outdated] = [...cluster.nodes.values()].filter((node) => node !== first);
  delays.set(slow.id, 40);
  for (const { id } of [first, slow]) cluster.network.cut(outdated.id, id);
  for (let i = 0; i < 5; i++) await cluster.during(first.propose(new Uint8Array(0)));

  await cluster.stop(first);
  cluster.network.heal();
  for (let ms = 0; ms < 3_000; ms += 10) await cluster.pass(10);
  expect(slow.status().role).toBe('leader');
  await cluster.close();
});

test.each([
  [99, true],
  [100, false],
])('during a flush that has taken %i of 100 ms, a pre-vote is granted: %s', (ms, granted) => {
  const harness = new Harness();
  const request = { incarnation: 1, lastIndex: 9, lastTerm: 1 };
  harness.inject({ from: 'n3', to: 'n1', message: { type: 'requestVote', term: 1, transfer: false, ...request } });
  harness.now += ms;
  harness.inject({ from: 'n2', to: 'n1', message: { type: 'preVote', term: 2, ...request } });
  expect(harness.take({ to: 'n2', type: 'preVoteResult' })).toMatchObject([{ message: { granted } }]);
});

test('a new leader that has had a late vote still leads after a silent timeout', () => {
  const harness = new Harness();
  const silentFor = (ms: number) => {
    for (const end = harness.now + ms; harness.now < end;) harness.wake('n1', harness.now + 10);
    return harness.state('n1').role;
  };
  const electByN2 = () => {
    while (harness.state('n1').role !== 'preCandidate') harness.wake('n1');
    const term = harness.state('n1').term + 1;
    for (const type of ['preVoteResult', 'vote']) {
      harness.inject({ from: 'n2', to: 'n1', message: { type, term, incarnation: 1, granted: true } });
      harness.flush('n1');
    }
    return term;
  };

  const term = electByN2();
  expect(silentFor(150)).toBe('follower');
  harness.inject({ from: 'n3', to: 'n1', message: { type: 'vote', term, incarnation: 1, granted: true } });

  electByN2();
  expect(silentFor(150)).toBe('leader');
  expect(silentFor(400)).not.toBe('leader');
});
