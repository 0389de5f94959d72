/** STATUS, the responses to it, and the fetching of batches. */
import { expect, test } from 'vitest';
import { batchDigest } from '../../src/authentication/digest.ts';
import { batchOf, only, Replica, requestOf, stableOf } from './replica.ts';

test('an idle replica sends STATUS every ten intervals', () => {
  const replica = new Replica();
  expect([100, 1_099, 1_100].map((atMs) => replica.runTo(atMs))).toEqual([['status 0'], [], ['status 0']]);
});

test.each([
  ['a pending request', (replica: Replica) => replica.submit(requestOf('a'))],
  ['a vote for an unexecuted slot', (replica: Replica) => replica.votes('commit', 0, 1, 'a', 0)],
  ['a stable checkpoint ahead of it', (replica: Replica) => replica.checkpoints(stableOf(2), 0, 1, 2)],
  ['a view change', (replica: Replica) => replica.leaveFor(1)],
])('a replica with %s sends STATUS every interval', (_, act) => {
  const replica = new Replica();
  act(replica);
  expect(only('status', replica.runTo(200))).toHaveLength(2);
});

test('progress postpones STATUS, except during a view change', () => {
  const replica = new Replica();
  replica.decided(3, 'c');
  replica.now = 50;
  replica.decided(1, 'a');
  expect(replica.runTo(100)).toEqual([]);
  replica.leaveFor(1);
  replica.now = 150;
  replica.decided(2, 'b');
  expect(only('status', replica.runTo(200))).toEqual(['status 3']);
});

test('a replica that has executed everything is idle', () => {
  const replica = new Replica();
  replica.decided(1, 'a');
  expect(replica.runTo(999)).toEqual([]);
});

test.each([
  [1, true, ['newView 2']],
  [2, false, ['newView 2']],
  [2, true, []],
  [3, false, []],
])('in view 2, a STATUS of view %i (active: %s) is answered with %j', (view, isActive, expected) => {
  const replica = new Replica();
  replica.leaveFor(2);
  replica.persist();
  replica.newView(2);
  expect(replica.status(0, view, isActive)).toEqual([]);
  replica.persist();
  expect(replica.status(0, view, isActive)).toEqual(expected);
  replica.leaveFor(4);
  expect(replica.status(0, view, isActive)).toEqual([]);
});

test('a backup resends its votes of the current view, and none of an earlier one', () => {
  const replica = new Replica();
  replica.prePrepare(0, 2, 'a');
  replica.votes('prepare', 0, 2, 'a', 1);
  expect(replica.status(0)).toEqual([]);
  replica.persist();
  expect([replica.status(0), replica.status(2)]).toEqual([['prepare 0.2 a', 'commit 0.2 a'], []]);
  replica.newView(1);
  expect(replica.status(0)).toEqual([]);
});

test('a primary resends its proposal once it is durable', () => {
  const replica = new Replica('n1');
  replica.submit(requestOf('a'));
  expect(replica.status(0)).toEqual([]);
  expect([replica.persist(), replica.status(0)]).toEqual([['prePrepare 0.1 a'], ['prePrepare 0.1 a']]);
});

test('a peer that is behind gets up to 16 decisions and no votes, four times per interval', () => {
  const replica = new Replica('n4', { checkpointSlots: 32 });
  for (let sequence = 1; sequence <= 17; sequence++) replica.decided(sequence, '');
  for (const sequence of [18, 33, 34]) replica.prePrepare(0, sequence, 'a');
  replica.persist();
  expect([replica.status(16), replica.status(17)]).toEqual([['decided 17'], ['prepare 0.18 a', 'prepare 0.33 a']]);
  expect([0, 0, 0].map((executed) => replica.status(executed).length)).toEqual([16, 16, 0]);
  replica.runTo(100);
  expect(replica.status(0)).toHaveLength(16);
});

test('a replica resends its own unstable checkpoint, and the stable one to a peer that has reached it', () => {
  const replica = new Replica();
  replica.decided(1, 'a');
  replica.decided(2, 'b');
  replica.checkpoints(stableOf(4), 0);
  expect(replica.status(2)).toEqual(['checkpoint 2']);
  replica.checkpoints(stableOf(2), 0, 1);
  expect([replica.status(1), replica.status(2)]).toEqual([['decided 2'], ['stable 2']]);
});

test('a replica fetches the missing batches of decided slots and of the current view’s proposals', () => {
  const replica = new Replica('n4', { checkpointSlots: 32 });
  replica.newView(1, { prepared: [replica.certificate(0, 2, 'b')] });
  for (const sequence of [16, 17]) replica.votes('commit', 0, sequence, 'c', 0, 1, 2);
  expect(only('fetchBatch', replica.runTo(100))).toEqual(['fetchBatch 2', 'fetchBatch 16']);
  replica.leaveFor(2);
  expect(only('fetchBatch', replica.runTo(200))).toEqual(['fetchBatch 16']);
});

test('a fetched batch is accepted only if it is the decided or the proposed one', () => {
  const replica = new Replica();
  replica.newView(1, { prepared: [replica.certificate(0, 2, 'b')] });
  replica.votes('commit', 0, 1, 'a', 0, 1, 2);
  replica.persist();
  for (const sequence of [1, 2, 3]) replica.receive(0, { type: 'batch', sequence, batch: batchOf('c') });
  expect(replica.receive(0, { type: 'fetchBatch', sequence: 1, digest: replica.digestOf('c') })).toEqual([]);
  for (const [i, name] of ['a', 'b'].entries())
    replica.receive(0, { type: 'batch', sequence: i + 1, batch: batchOf(name) });
  expect([replica.applied('n4'), replica.persist()]).toEqual([['a'], ['prepare 1.2 b']]);
});

test('the decisions in one response have at most 1 MiB of operations, unless the first alone exceeds that', () => {
  const replica = new Replica('n4', { checkpointSlots: 8 });
  for (const [i, bytes] of [1, 2 ** 20 - 1, 1, 2 ** 20 + 1].entries()) {
    const batch = [{ ...requestOf('a'), operation: new Uint8Array(bytes) }];
    const certificate = { ...replica.certificate(0, i + 1, ''), digest: batchDigest(replica.cluster, batch) };
    replica.receive(0, { type: 'decided', certificate, batch });
  }
  expect([0, 2, 3].map((executed) => replica.status(executed).length)).toEqual([2, 1, 1]);
});
