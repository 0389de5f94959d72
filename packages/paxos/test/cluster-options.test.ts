/** Validation of the names and nodes of an instance or cluster, and of the storage that a node starts on. */
import { expect, test } from 'vitest';
import { casPaxos, fastQuorumSizes, multiPaxos, paxos, readLogDisk } from '../src/index.ts';
import { checkInstance } from '../src/instance.ts';
import { Harness as CasHarness } from './cas/harness.ts';
import { accept, ballotOf, led, receive } from './multi/scripted.ts';

const membersOf = (length: number) => Array.from({ length }, (_, i) => ({ id: `n${i + 1}` }));

test.each([
  [{ name: 1 }, /name.*a string/],
  [{ name: '' }, /name.*bytes of UTF-8/],
  [{ acceptors: 'n1' }, /acceptors.*an array/],
  [{ acceptors: [] }, /acceptors.*at least one/],
  [{ acceptors: ['n1', 'n1'] }, /each node once/],
  [{ proposers: [] }, /proposers.*at least one/],
  [{ fast: 1 }, /true or false/],
])('the instance option %j is rejected', (options, message) => {
  expect(() => paxos({ name: 'x', acceptors: ['n1'], ...options } as never)).toThrow(message);
});

test('the hash of an instance does not depend on the order of its nodes', () => {
  const instances = ['abc', 'cba', 'bca'].map((ids) => checkInstance({ name: 'x', acceptors: [...ids] }));
  expect(new Set(instances.map(({ mark, coordinator }) => `${mark} ${coordinator}`)).size).toBe(1);
});

test.each([0, 1.5, 1e6, '3'])('there are no fast quorums of %j acceptors', (count) => {
  expect(() => fastQuorumSizes(count as number)).toThrow(typeof count === 'number' ? RangeError : TypeError);
});

test.each([
  [{ cluster: 1 }, /cluster.*a string/],
  [{ cluster: '' }, /cluster.*bytes of UTF-8/],
  [{ cluster: 'x'.repeat(65) }, /cluster.*bytes of UTF-8/],
  [{ members: 'n1' }, /members.*an array/],
  [{ members: membersOf(101) }, /1\.\.100 members/],
])('the invalid cluster option %# is rejected', (options, message) => {
  for (const protocol of [multiPaxos, casPaxos])
    expect(() => protocol({ cluster: 'x', members: membersOf(1), ...options } as never)).toThrow(message);
});

test('a cluster may have a name of 64 bytes and 100 members', () => {
  for (const protocol of [multiPaxos, casPaxos])
    expect(() => protocol({ cluster: 'x'.repeat(64), members: membersOf(100) })).not.toThrow();
});

test('a CASPaxos node restarts without a member list, but not with another one', () => {
  const harness = new CasHarness();
  expect(() => harness.upgrade('n1', casPaxos({ cluster: 'test', members: membersOf(2) }))).toThrow(/members|quorum/i);
  harness.upgrade('n1', casPaxos({ cluster: 'test' }));
  expect(harness.state('n1').configurationHash).toBe(harness.state('n2').configurationHash);
  expect([harness.done('n1', 'set', '1'), harness.addresses('n1')]).toEqual(['1', ['at n2', 'at n3']]);
});

test('a Multi-Paxos node restarts only if its log or snapshot reaches the durable state machine', () => {
  const harness = led();
  harness.takeSnapshot('n3');
  receive(harness, 'n1', 'n3', accept(ballotOf(1, 'n1'), 2, ['b']));
  harness.flush('n3');
  const { records, disk } = harness.node('n3');
  const recover = (appliedIndex: number) => () => {
    const { nextPosition } = disk.status();
    const recovery = { id: 'n3', boot: 2, appliedIndex, nextPosition, snapshots: [], damage: null };
    return harness.protocol.recover({}, recovery, records, 0);
  };
  expect(recover(0)).toThrow(/snapshot .* is missing/);
  for (const appliedIndex of [1, 2]) expect(recover(appliedIndex)).not.toThrow();
  expect(recover(3)).toThrow(/slot 3 is applied/);
  for (const wrong of [null, 'text', {}]) expect(() => readLogDisk(wrong as never)).toThrow(/records.*array/);
});
