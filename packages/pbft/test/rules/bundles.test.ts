/** Bundles in the core: negotiation, admission, answers and size limits. */
import { expect, test } from 'vitest';
import { decodeRequests, encodeBundle } from '../../src/codec/bundles.ts';
import { versionOfKind } from '../../src/codec/messages.ts';
import type { PbftCluster, PbftOptions, Request } from '../../src/index.ts';
import { batchOf, only, Replica, requestOf, signature, stableOf } from './replica.ts';

const encoded = (replica: Replica, name: string) => encodeBundle(replica.cluster, 'c1', batchOf(name), () => signature);
const bundleOf = (replica: Replica, name: string) => [...decodeRequests(replica.cluster, encoded(replica, name))];
const confirm = (replica: Replica, peers = replica.peers) =>
  peers.flatMap((peer) => replica.receive(peer, { type: 'bundleReply' }));

function submit(replica: Replica, name: string) {
  const ref = replica.propose(replica.id, encoded(replica, name));
  return () => replica.answerTo(ref);
}

function confirmed(id = 'n4', limits: Partial<PbftCluster> = {}, options: PbftOptions = {}): Replica {
  const replica = new Replica(id, limits, options);
  confirm(replica);
  return replica;
}

test('a bundle is rejected until every peer has confirmed, and the others are queried once per interval', () => {
  const replica = new Replica();
  confirm(replica, [0, 1]);
  expect(replica.during(() => submit(replica, 'ab'))).toEqual(['bundleQuery']);
  expect(replica.last[0]!.to).toEqual(['n3']);
  expect(replica.during(() => expect(submit(replica, 'ab')()).toEqual({ outcome: 'malformed' }))).toEqual([]);
  replica.runTo(100);
  expect(replica.during(() => submit(replica, 'ab'))).toEqual(['bundleQuery']);
  confirm(replica, [2]);
  expect(replica.during(() => submit(replica, 'ab'))).toEqual(['requests ab']);
});

test('a client’s probe starts the negotiation, and an ordinary request does not', () => {
  const replica = new Replica();
  const sent = [1, 0].map((timestamp) => replica.during(() => replica.submit(requestOf('a', 'c1', timestamp))));
  expect(sent).toEqual([['requests a'], ['bundleQuery', 'requests a']]);
});

test('a query confirms its sender, and the first one makes the receiver query the others', () => {
  const replica = new Replica();
  expect(replica.receive(0, { type: 'bundleQuery' })).toEqual(['bundleReply', 'bundleQuery']);
  expect(replica.last.map(({ to }) => to)).toEqual(['n1', ['n2', 'n3']]);
  replica.runTo(100);
  expect(replica.receive(0, { type: 'bundleQuery' })).toEqual(['bundleReply']);
});

test('with acceptBundles off, a replica neither confirms nor admits bundles', () => {
  const replica = confirmed('n4', {}, { acceptBundles: false });
  expect(replica.receive(0, { type: 'bundleQuery' })).toEqual([]);
  expect(replica.during(() => expect(submit(replica, 'ab')()).toEqual({ outcome: 'malformed' }))).toEqual([]);
  expect(() => new Replica('n4', {}, { acceptBundles: 'no' as never })).toThrow(/acceptBundles/);
});

test('without confirmations, the primary orders a forwarded bundled request only if f + 1 replicas vouch for it', () => {
  const replica = new Replica('n1');
  const [a, b] = bundleOf(replica, 'ab');
  replica.receive(1, { type: 'requests', requests: [a!, b!, requestOf('c')] });
  expect(replica.persist()).toEqual(['prePrepare 0.1 c']);
  replica.vouch(a!, 1, 2);
  expect(only('prePrepare', replica.persist())).toEqual(['prePrepare 0.2 a']);
});

test('a bundle is answered once, when its last request is executed, with the results in its own order', () => {
  const replica = confirmed();
  const [whole, first] = [submit(replica, 'ab'), replica.submit(requestOf('a'))];
  expect(replica.s.pendingRequests.size).toBe(2);
  replica.decided(1, 'b');
  const copy = replica.core('n4').clone();
  expect(whole()).toBeUndefined();
  replica.decided(2, 'a');
  const { result } = first() as { result: Uint8Array };
  expect(whole()).toMatchObject({ outcome: 'applied', results: [result, expect.not.objectContaining(result)] });
  expect([replica.s.bundleResults.size, [...copy.state.bundleResults.values()][0]![0]]).toEqual([0, null]);
});

test('each request of a bundle counts toward the quota, and a bundle that exceeds it is unknown', () => {
  const replica = confirmed('n4', {}, { maxRequestsPerClient: 2 });
  expect(submit(replica, 'abcd')()).toEqual({ outcome: 'unknown' });
  expect([replica.s.pendingRequests.size, replica.s.bundleResults.size]).toEqual([2, 0]);
  replica.decided(1, 'ab');
  expect(replica.node('n4').outputs.filter(({ type }) => type === 'answer')).toHaveLength(1);
});

test('the operations and digests of a bundle must fit in requestBytes', () => {
  const replica = confirmed('n4', { requestBytes: 66 });
  expect(submit(replica, 'ab')()).toBeUndefined();
  expect(submit(replica, 'cde')()).toEqual({ outcome: 'too-large', operationBytes: 99 });
});

test('a bundle counts toward batchBytes once in every batch that holds a part of it', () => {
  const replica = confirmed('n1', { checkpointSlots: 8, requestBytes: 66, batchBytes: 131 }, { pipeline: 1 });
  replica.submit(requestOf('a'));
  for (const name of ['bc', 'de', 'fg']) submit(replica, name);
  for (const [i, name] of ['a', 'bcd', 'efg'].entries()) {
    expect(replica.persist()).toEqual([`prePrepare 0.${i + 1} ${name}`]);
    replica.decided(i + 1, name);
  }
});

test('a backup accepts a proposal with bundles without confirmations, and keeps the proof across a restart', () => {
  const replica = new Replica();
  const batch = bundleOf(replica, 'ab');
  replica.prePrepare(0, 1, 'ab', batch);
  expect(replica.persist()).toEqual(['prepare 0.1 ab']);
  replica.reboot();
  expect(replica.s.slots.get(1)!.bodies[0]!.batch).toEqual(batch);
});

test('a new primary proposes the pending requests of a bundle with their proof', () => {
  const replica = confirmed('n2');
  submit(replica, 'ab');
  replica.lead(1);
  expect(only('prePrepare', replica.persist())).toEqual(['prePrepare 1.1 ab']);
  expect(replica.last.at(-1)!.message).toMatchObject({ batch: bundleOf(replica, 'ab') });
});

test('a peer that has not confirmed gets decided and fetched batches in version 1', () => {
  const replica = new Replica();
  const certificate = replica.certificate(0, 1, 'ab');
  replica.receive(1, { type: 'decided', certificate, batch: bundleOf(replica, 'ab') });
  const versions = () =>
    [() => replica.status(0), () => replica.receive(0, { type: 'fetchBatch', ...certificate })].map((ask) => {
      ask();
      return versionOfKind(replica.last.at(-1)!.message);
    });
  expect(versions()).toEqual([1, 1]);
  confirm(replica, [0]);
  expect(versions()).toEqual([3, 3]);
});

test.each(['decided', 'batch'] as const)('a %s message cannot inflate a batch with bundles', (type) => {
  const replica = new Replica('n4', { requestBytes: 100, batchBytes: 100 });
  const certificate = replica.certificate(0, 1, 'a');
  const batch: Request[] = [{ ...requestOf('a'), bundle: new Array(64).fill(certificate.digest) }];
  replica.votes('commit', 0, 1, 'a', 0, 1, 2);
  replica.receive(0, type === 'batch' ? { type, sequence: 1, batch } : { type, certificate, batch });
  expect(replica.applied('n4')).toEqual(['a']);
  expect(replica.s.slots.get(1)!.bodies[0]!.batch[0]!.bundle).toBeUndefined();
});

test('a peer that keeps sending STATUS without confirming again ends the use of bundles', () => {
  const replica = confirmed();
  const [bundle, single] = [submit(replica, 'ab'), replica.submit(requestOf('c'))];
  const queries = (count: number) => Array.from({ length: count }, () => only('bundleQuery', replica.status(0)).length);
  expect(queries(3)).toEqual([0, 1, 1]);
  confirm(replica, [0]);
  queries(8);
  expect(bundle()).toBeUndefined();
  queries(1);
  expect([bundle(), single(), submit(replica, 'de')()]).toEqual([
    { outcome: 'unknown' },
    undefined,
    { outcome: 'malformed' },
  ]);
  expect(replica.s.pendingRequests.size).toBe(1);

  confirm(replica, [0]);
  expect(submit(replica, 'de')()).toBeUndefined();
});

test('a checkpoint discards slots with bundles like any others', () => {
  const replica = confirmed();
  for (const [i, request] of bundleOf(replica, 'ab').entries()) {
    const certificate = replica.certificate(0, i + 1, 'ab'[i]!);
    replica.receive(0, { type: 'decided', certificate, batch: [request] });
  }
  replica.checkpoints(stableOf(2), 0, 1);
  replica.persist();
  replica.reboot();
  expect([replica.s.baseSnapshot?.stable.sequence, replica.s.slots.size]).toEqual([2, 0]);
});
