/** The byte-level API of a member: its argument checks, and the rules that the typed API does not reach. */

import { ManualClock } from '@dsys/core/driver';
import { describe, expect, test } from 'vitest';
import { Proposer } from '../../src/driver/requests/proposer.ts';
import { checkRequest, refusalError } from '../../src/driver/requests/request-checks.ts';
import { decodeCommand, encodeResults } from '../../src/store/commands.ts';
import { bytes, del, put, range, text, txn } from '../store/harness.ts';
import { track, virtualCluster } from '../virtual-cluster.ts';

describe('request checks', () => {
  const comparing = (more: object) => ({
    ...txn(),
    compare: [{ key: bytes('a'), field: 'version', operator: '=', operand: 1, ...more }],
  });
  const nested = (depth: number) => Array.from({ length: depth }).reduce((inner) => txn(inner), txn());

  test.each([
    ['a string as a key', { ...put('a'), key: 'a' }, /key must be a Uint8Array/],
    ['a string as an end', { ...del('a'), end: 'b' }, /end must be a Uint8Array/],
    ['a number as a lease', put('a', '', { lease: 1 }), /as a bigint/],
    ['a lease of 2^63', put('a', '', { lease: 2n ** 63n }), /signed 64-bit/],
    ['a negative revision', range('a', '', { revision: -1 }), /revision must be/],
    ['a negative limit', range('a', '', { limit: -1 }), /limit must be/],
    ['an unknown order', range('a', '', { sortBy: 'size' }), /sortBy must be one of/],
    ['a missing branch', { ...txn(), failure: undefined }, /are arrays/],
    ['a number compared with a value', comparing({ field: 'value' }), /operand must be a Uint8Array/],
    ['a number compared with a lease', comparing({ field: 'lease' }), /as a bigint/],
    ['NaN compared with a version', comparing({ operand: Number.NaN }), /finite number/],
    ['an empty key', put(''), /must not be empty/],
    ['20,000 nested transactions', nested(20_000), /at most 128 conditions/],
  ])('a request with %s is refused', (_, request, message) =>
    expect(() => checkRequest(request as never, 2 ** 20)).toThrow(message),
  );

  test.each([
    ['a put', put('a', 'bc', { lease: -1n }), 11],
    ['a range', range('a', 'bc', { revision: 1, limit: 1, sortBy: 'value' }), 11],
    ['a delete', del('a', 'bc'), 11],
    ['a comparison of a value', comparing({ field: 'value', operand: bytes('bc') }), 19],
    ['a comparison of a lease', comparing({ field: 'lease', operand: 1n }), 17],
    ['a comparison of a version', comparing({}), 17],
    ['128 nested transactions', nested(128), 129 * 8],
  ])('%s counts its keys, its values and 8 bytes per operation', (_, request, size) => {
    expect(checkRequest(request as never, size)).toBeGreaterThan(size);
    expect(() => checkRequest(request as never, size - 1)).toThrow(/the limit is/);
  });

  test('only a compacted revision is reported as Compacted', () =>
    expect([refusalError('compacted', 3).name, refusalError('empty-key').name]).toEqual(['Compacted', 'KvError']));
});

test('reads bypass the log, and each kind of write has its own response', async () => {
  const { leader, finish } = await virtualCluster();
  const run = (request) => finish(leader.backend.execute(request));
  expect(await run(put('a', '1'))).toEqual({ type: 'put', revision: 3, previous: null });
  expect(await run(del('a'))).toEqual({ type: 'delete', revision: 4, deleted: 1, previous: [] });
  const { appliedIndex } = leader.status();
  expect(await run(txn(range('a')))).toMatchObject({ responses: [{ count: 0 }] });
  expect(leader.status().appliedIndex).toBe(appliedIndex);
  await expect(run(put('a', '', { keepValue: true, previous: true }))).rejects.toMatchObject({ code: 'key-not-found' });
  expect(leader.status().appliedIndex).toBe(appliedIndex + 1);
  await expect(finish(leader.put('a', '', { signal: AbortSignal.abort() }))).rejects.toMatchObject({ code: 'aborted' });
});

test.each([
  { sizes: Array(256).fill(1), entries: 1 },
  { sizes: Array(257).fill(1), entries: 2 },
  { sizes: [40_000, 40_000, 1], entries: 2 },
  { sizes: [1, 70_000], entries: 2 },
])('$sizes.length concurrent writes take $entries log entries', async ({ sizes, entries }) => {
  const { leader, finish } = await virtualCluster();
  const { appliedIndex } = leader.status();
  await finish(Promise.all(sizes.map((size) => leader.put('a', new Uint8Array(size)))));
  expect(leader.status().appliedIndex).toBe(appliedIndex + entries);
});

test('concurrent writes with the same timeout share a log entry', async () => {
  const { leader, finish } = await virtualCluster();
  const { appliedIndex } = leader.status();
  await finish(Promise.all([500, 500, 900, 900].map((timeoutMs) => leader.put('a', '', { timeoutMs }))));
  expect(leader.status().appliedIndex).toBe(appliedIndex + 2);
});

test('concurrent writes with different timeouts each fail at their own', async () => {
  const { cluster, leader, elapse } = await virtualCluster();
  cluster.partition(leader.id);
  const writes = [900, 300, undefined].map((timeoutMs) => track(leader.put('a', '', { timeoutMs })));
  await elapse(600);
  expect(writes.map(({ isSettled }) => isSettled)).toEqual([false, true, false]);
  await elapse(600);
  expect(writes.map(({ isSettled }) => isSettled)).toEqual([true, true, false]);
});

test('a hash covers any revision from the compaction point to the latest', async () => {
  const { a, finish } = await virtualCluster();
  await finish(a.put('a', ''));
  await finish(a.compact(2));
  const hash = (revision?: number) => finish(a.backend.hash(revision));
  expect(await hash(2)).toMatchObject({ revision: 2, compactRevision: 2 });
  expect(await hash(3)).toEqual(await hash());
  await expect(hash(1)).rejects.toMatchObject({ code: 'compacted' });
  await expect(hash(4)).rejects.toMatchObject({ code: 'future-revision' });
});

test('a watch needs a non-empty range and a running member, and copies its keys', async () => {
  const { a, finish } = await virtualCluster();
  const watch = (key: string, end: string, more = {}, options = {}) =>
    a.backend.watch({ key: bytes(key), end: bytes(end), ...more }, options);
  for (const end of 'ab') await expect(watch('b', end)).rejects.toMatchObject({ code: 'empty-range' });
  await expect(watch('a', '', { fromRevision: -1 })).rejects.toThrow(/fromRevision/);
  await expect(watch('a', '', {}, { signal: AbortSignal.abort() })).rejects.toMatchObject({ code: 'aborted' });
  await finish(a.get('started')); // A watch starts at its member's revision.
  const end = bytes('c');
  const streams = await Promise.all([watch('', ''), watch('b', ''), watch('b', '\0'), watch('a', '', { end })]);
  end.fill(1);
  await finish(a.backend.execute(txn(put('\0'), put('b'), put('c'))));
  const batches = await finish(Promise.all(streams.map((stream) => stream.next())));
  const keys = batches.map((batch) => batch!.changes.map(({ entry }) => text(entry.key)).join(''));
  expect(keys).toEqual(['\0', 'b', 'bc', 'b']);
  await finish(a.close());
  await expect(streams[0]!.next()).rejects.toMatchObject({ code: 'closed' });
  await expect(watch('a', '')).rejects.toMatchObject({ code: 'closed' });
});

test('a lease has a chosen or a random ID, and is missing after its revocation', async () => {
  const { a, finish } = await virtualCluster();
  const { backend } = a;
  expect(await finish(backend.grantLease(9e9, 7n))).toEqual({ id: 7n, ttlSeconds: 9e9 });
  await expect(finish(backend.grantLease(9e9 + 1, 0n))).rejects.toMatchObject({ code: 'ttl-too-large' });
  for (let i = 0; i < 2; i++) await finish(backend.grantLease(60, 0n));
  await finish(a.put('a', '', { lease: 7n }));
  expect((await finish(backend.leaseStatus(7n, false)))?.keys).toEqual([]);
  expect((await finish(backend.leaseStatus(7n, true)))?.keys).toEqual([bytes('a')]);
  await finish(backend.revokeLease(7n));
  expect(await finish(Promise.all([backend.leaseStatus(7n, false), backend.renewLease(7n)]))).toEqual([null, null]);
});

test('a command outside the limits of the store is rejected as not applied', async () => {
  const { a, finish } = await virtualCluster();
  for (let i = 0; i < 3; i++) await finish(a.backend.bumpRevision(2 ** 48));
  await expect(finish(a.backend.bumpRevision(2 ** 48))).rejects.toMatchObject({ name: 'NotApplied', code: 'rejected' });
});

test('with manual compaction, a full store keeps its history', async () => {
  const { a, finish } = await virtualCluster({ history: 'manual', quotaBytes: 3_000 });
  const write = () => finish(a.put('a', new Uint8Array(1_000)));
  await write();
  await write();
  await expect(write()).rejects.toMatchObject({ code: 'quota-exceeded' });
  expect(a.status().compactRevision).toBe(0);
});

test('a backup fails once its member has closed', async () => {
  const { a, finish, until } = await virtualCluster();
  await finish(a.close());
  const backup = track(a.backup());
  await until(() => backup.isSettled);
  expect(backup.error).toMatchObject({ name: 'NotApplied', code: 'closed' });
});

test('a write that keeps exceeding the quota compacts at most three times', async () => {
  async function commandsOf(store: { usedBytes: number; historyBytes: number }, isFull: boolean) {
    const types: string[] = [];
    async function call(payload: Uint8Array) {
      const { type } = decodeCommand(payload.subarray(1));
      types.push(type);
      return encodeResults([{ refusal: type === 'compact' ? null : 'quota-exceeded', revision: 1, deleted: 0 }]);
    }
    const proposer = new Proposer(
      { quotaBytes: 1_000, history: {} } as never,
      { store: { ...store, revision: 1 }, machine: { isFull } } as never,
      { clock: new ManualClock(), caller: { call, refusal: () => null } } as never,
    );
    const grant = { type: 'grant', id: 1n, ttlSeconds: 1, quotaBytes: 1_000 } as const;
    await expect(proposer.submit(grant, { atMs: 1_000, signal: undefined })).rejects.toMatchObject({
      code: 'quota-exceeded',
    });
    return types.join(' ');
  }
  const repeated = `${'grant compact '.repeat(3)}grant`;
  expect(await commandsOf({ usedBytes: 1_100, historyBytes: 200 }, true)).toBe(repeated);
  expect(await commandsOf({ usedBytes: 900, historyBytes: 0 }, false)).toBe(repeated);
  expect(await commandsOf({ usedBytes: 900, historyBytes: 0 }, true)).toBe('grant');
});

test('only the leader compacts the history', async () => {
  const { cluster, leader, a, finish, elapse } = await virtualCluster();
  const eager = await finish(cluster.restart(a.id, { history: { maxBytes: 0 } }));
  await finish(leader.put('started', 'again'));
  await elapse(300);
  expect(eager.status().compactRevision).toBe(0);
  await finish(leader.transferLeadership(a.id));
  await elapse(300);
  expect(eager.status().compactRevision).toBe(3);
});

test('the leader gauges distinguish a leader, a follower and a member that is cut off', async () => {
  const { cluster, leader, a, b, until } = await virtualCluster();
  cluster.partition(b.id);
  await until(() => b.leader === null);
  const gauges = [leader, a, b].map((kv) => kv.metricsText().match(/(?<=^dsys_kv_(has|is)_leader\S* )\d/gm));
  expect(gauges.map(String)).toEqual(['1,1', '1,0', '0,0']);
});
