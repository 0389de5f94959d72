import { describe, expect, onTestFinished, test } from 'vitest';
import { openKv } from '../../src/index.ts';
import { virtualCluster } from '../virtual-cluster.ts';

describe('a cluster', () => {
  test('reports one leader, and the same numbers for its members on every member', async () => {
    const { leader, a, b, finish } = await virtualCluster();
    expect(leader.status()).toMatchObject({ name: 'test', id: leader.id, role: 'leader', leader: leader.id, keys: 1 });
    expect(a.status()).toMatchObject({ role: 'follower', leader: leader.id, term: leader.status().term });
    const listed = (await finish(b.members.list())).map((each) => b.memberIdOf(each));
    expect(new Set(listed)).toEqual(new Set([leader.memberId, a.memberId, b.memberId]));
    expect(new Set(listed).size).toBe(3);
    expect(a.clusterId).toBe(leader.clusterId);
  });

  test('keeps the number of an invitation through the start, a restart and a new disk', async () => {
    const { cluster, a, finish } = await virtualCluster();
    const memberId = a.memberIdOf({ id: await finish(a.members.invite('n4', { learner: true })) });
    expect((await finish(cluster.restart('n4'))).memberId).toBe(memberId);
    expect((await finish(cluster.restart('n4'))).status().role).toBe('learner');
    expect(a.status().role).toBe('follower');
    await finish(cluster.wipe('n4'));
    expect((await finish(cluster.restart('n4'))).memberId).toBe(memberId);
  });

  test('does not raise its revision when it restarts', async () => {
    const { cluster, a, finish } = await virtualCluster();
    const { revision } = await finish(a.put('k', 'v'));
    const members = await finish(Promise.all(['n1', 'n2', 'n3'].map((id) => cluster.restart(id))));
    expect(members.map((member) => member.status().revision)).toEqual([revision, revision, revision]);
  });

  test('transfers leadership only from the leader, and only to a voter that responds', async () => {
    const { cluster, leader, a, b, finish } = await virtualCluster();
    await expect(finish(a.transferLeadership(b.id))).rejects.toThrow(`Call it on ${leader.id}`);
    await expect(finish(leader.transferLeadership('n9'))).rejects.toThrow('n9 is not a member');
    await finish(leader.transferLeadership(leader.id));
    await finish(leader.transferLeadership(a.id));
    expect(leader.leader).toBe(a.id);
    await finish(cluster.crash(b.id));
    await expect(finish(a.transferLeadership(b.id))).rejects.toMatchObject({ name: 'OutcomeUnknown' });
    expect(a.status().role).toBe('leader');
  });

  test('makes a backup on a follower, but not without a majority', async () => {
    const { cluster, a, finish } = await virtualCluster();
    const backup = await finish(a.backup());
    let length = 0;
    for await (const chunk of backup) length += chunk.length;
    expect(length).toBe(backup.byteLength);
    cluster.partition(a.id);
    await expect(finish(a.backup({ timeoutMs: 500 }))).rejects.toMatchObject({ name: 'NotApplied', code: 'timeout' });
  });
});

describe('health', () => {
  const value = new Uint8Array(2_000);
  async function open(options: Parameters<typeof openKv>[0] = {}) {
    const kv = await openKv({ quotaBytes: 10_000, ...options });
    onTestFinished(() => kv.close());
    return { kv, codes: () => kv.health().warnings.map(({ code }) => code) };
  }

  test('warns near the quota and at it, stays ready, and recovers after a delete', async () => {
    const { kv, codes } = await open();
    for (const key of 'abc') await kv.put(key, value);
    expect(codes()).toEqual([]);
    await kv.put('d', value);
    expect(codes()).toEqual(['quota-nearly-reached']);
    await expect(kv.put('e', value)).rejects.toMatchObject({ code: 'quota-exceeded' });
    expect(kv.health()).toMatchObject({
      ready: true,
      warnings: [{ code: 'quota-exceeded', detail: expect.stringContaining('Delete keys, or raise quotaBytes') }],
    });
    await kv.delete({ prefix: '' });
    await kv.put('e', value);
    expect(codes()).toEqual([]);
  });

  test.each([
    [{}, []],
    ['manual', [expect.stringContaining('Compact revision 5 to free')]],
  ] as const)('counts the history only if compaction is manual (history: %j)', async (history, details) => {
    const { kv } = await open({ history });
    for (let i = 0; i < 4; i++) await kv.put('a', value);
    expect(kv.health().warnings.map(({ detail }) => detail)).toEqual(details);
  });
});

test('the metrics are read on collection, and only state gauges remain when the member closes', async () => {
  type Callback = (result: { observe(value: number, attributes?: object): void }) => void;
  const callbacks = new Map<string, Callback>();
  const observable = (name: string) => ({
    addCallback: (callback: Callback) => void callbacks.set(name, callback),
    removeCallback: () => void callbacks.delete(name),
  });
  const kv = await openKv({
    metrics: {
      createHistogram: () => ({ record() {} }),
      createObservableCounter: observable,
      createObservableGauge: observable,
    },
  });
  await kv.put('a', '1');
  await kv.put('b', '2');
  const observed: unknown[] = [];
  for (const name of ['keys', 'revision', 'is_leader'])
    callbacks.get(`dsys.kv.${name}`)!({ observe: (...args) => observed.push(args) });
  expect(observed).toEqual([2, 3, 1].map((value) => [value, { 'dsys.cluster': 'kv', 'dsys.node': 'local' }]));
  expect(kv.metricsText()).toContain(`# TYPE dsys_kv_size_bytes gauge\ndsys_kv_size_bytes ${kv.status().usedBytes}\n`);
  await kv.close();
  expect([...callbacks.keys()].filter((name) => !/ready|warning|_leader|full/.test(name))).toEqual([]);
});
