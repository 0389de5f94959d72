/** Rolling upgrade to a mock next release, and rollback. */
import type { Filter } from '@dsys/scenario-kit';
import { expect, test } from 'vitest';
import { NewerDisk } from '../src/index.ts';
import { mockUpgrade, needsNewer } from '../src/upgrade-testing.ts';
import { Harness } from './harness.ts';

const NODES = ['n1', 'n2', 'n3'];
const { older, newer } = mockUpgrade({ name: 'test', acceptors: NODES });
const ONE_PROPOSER = { name: 'test', acceptors: NODES, proposers: ['n1'], learners: ['n1'] };

/** The format versions of in-flight messages and of the records on all disks. */
const sentVersions = (harness: Harness, filter?: Filter) =>
  new Set(harness.waiting(filter).map(({ from, message }) => harness.protocolOf(from).encodeMessage(message)[0]));
const writtenIn = (harness: Harness) =>
  new Set(NODES.flatMap((id) => harness.node(id).records.map(({ bytes }) => bytes[0])));

/** Lets all nodes query for the decision, so that they exchange versions. */
function meet(harness: Harness): void {
  harness.now += 1_000;
  for (const id of NODES) harness.wake(id);
  harness.deliver({ type: 'learn' });
}

test('all nodes use version 1 while any node runs the older release', () => {
  const harness = new Harness({}, {}, older);
  for (const id of ['n1', 'n2']) harness.upgrade(id, newer);
  meet(harness);
  harness.propose('n1', 'a');
  while (harness.mail.length > 0) {
    expect(sentVersions(harness)).toEqual(new Set([1]));
    harness.deliver();
    for (const id of NODES) harness.flush(id);
  }
  expect(harness.decisions).toEqual(['a']);
  expect(writtenIn(harness)).toEqual(new Set([1]));
});

test('once all nodes advertise version 2, they send and write it', () => {
  const harness = new Harness({}, {}, older);
  for (const id of NODES) harness.upgrade(id, newer);
  meet(harness);
  harness.propose('n1', 'a');
  harness.deliver({ type: 'prepare' });
  expect(NODES.some((id) => needsNewer(harness.node(id).records))).toBe(false);
  harness.flush('n2');
  expect(sentVersions(harness, { from: 'n2', type: 'promise' })).toEqual(new Set([2]));
  harness.settle();
  expect(harness.decisions).toEqual(['a']);
  expect(writtenIn(harness)).toEqual(new Set([1, 2]));

  expect(() => harness.upgrade('n2', older)).toThrow(NewerDisk);
  harness.upgrade('n2', newer);
  expect(harness.decisions).toEqual(['a']);
});

test('a node that rolls back drops version 2 messages and takes part again in the next ballot', () => {
  const harness = new Harness({ proposers: ['n1'], learners: ['n1'] }, {}, mockUpgrade(ONE_PROPOSER).newer);
  const prepare = () => {
    harness.deliver({ type: 'prepare' });
    for (const id of NODES) harness.flush(id);
  };
  harness.propose('n1', 'a');
  prepare();
  harness.deliver({ type: 'promise' });
  harness.drop({});
  harness.upgrade('n3', mockUpgrade(ONE_PROPOSER).older);

  harness.nextBallot('n1');
  prepare();
  harness.deliver({ from: 'n2', type: 'promise' });
  expect(sentVersions(harness, { to: 'n3', type: 'accept' })).toEqual(new Set([2]));
  harness.deliver({ to: 'n3', type: 'accept' });
  harness.flush('n3');
  expect(harness.waiting({ from: 'n3', type: 'accepted' })).toEqual([]);
  harness.drop({ to: 'n2' });

  harness.nextBallot('n1');
  harness.drop({ to: 'n2' }); // n1 and n3 are left
  harness.settle();
  expect(harness.decisions).toEqual(['a']);
});
