/** The Cluster and Maintenance services of one member. `apps/cli` tests them with etcdctl and several processes. */
import { createHash } from 'node:crypto';
import { expect, onTestFinished, test } from 'vitest';
import { connectKv } from '../../../src/etcd-client.ts';
import { startTestEtcd } from '../../../src/etcd-server.ts';

async function start(options: Parameters<typeof startTestEtcd>[0] = {}) {
  const etcd = await startTestEtcd(options);
  const client = await connectKv({ endpoints: etcd.url });
  onTestFinished(async () => {
    await client.close();
    await etcd.close();
  });
  return { client, member: etcd.member, url: etcd.url };
}

const refusalOf = (call: Promise<unknown>) =>
  call.then(
    () => 'no refusal',
    ({ cause }) => `${cause.status} ${cause.message}`,
  );

test('MemberAdd answers before the member starts, and its ID survives MemberUpdate', async () => {
  const { client, member, url } = await start();
  const added = await client.call('MemberAdd', { peerURLs: ['https://[::1]:7001'], isLearner: true });
  const { ID } = added.member!;
  expect(added.members).toContainEqual(added.member);
  await client.call('MemberUpdate', { ID, peerURLs: ['http://b.example:80'] });
  expect(await client.members()).toEqual([
    { id: ID, name: '', peerUrls: ['http://b.example:80'], clientUrls: [], isLearner: true },
    { id: member.memberId, name: 'local', peerUrls: ['http://local'], clientUrls: [url], isLearner: false },
  ]);
  expect((await client.call('MemberRemove', { ID })).members).toMatchObject([{ name: 'local' }]);
});

test("invalid membership changes get etcd's codes and texts", async () => {
  const { client, member } = await start();
  const add = (...peerURLs: string[]) => client.call('MemberAdd', { peerURLs, isLearner: true });
  const { ID } = (await add('http://a:1')).member!;
  const own = member.memberId;
  const BAD_URLS = '3 etcdserver: given member URLs are invalid';
  const NOT_FOUND = '5 etcdserver: member not found';
  const cases: [() => Promise<unknown>, string][] = [
    [() => add(), BAD_URLS],
    [() => add('b:1'), BAD_URLS],
    [() => add('http://b'), BAD_URLS],
    [() => add('http://b:1/path'), BAD_URLS],
    [() => add('http://b:1', 'http://b:2'), '3 A member has one peer URL, but 2 were given.'],
    [() => add('http://a:1'), '9 etcdserver: Peer URLs already exists'],
    [
      () => client.call('MemberUpdate', { ID: own, peerURLs: ['http://a:1'] }),
      '9 etcdserver: Peer URLs already exists',
    ],
    [() => client.call('MemberUpdate', { ID: 5n, peerURLs: ['http://b:1'] }), NOT_FOUND],
    [() => client.call('MemberRemove', { ID: 5n }), NOT_FOUND],
    [() => client.call('MemberPromote', { ID: 5n }), NOT_FOUND],
    [() => client.call('MemberPromote', { ID: own }), '9 etcdserver: can only promote a learner member'],
    [
      () => client.call('MemberPromote', { ID }),
      '9 etcdserver: can only promote a learner member which is in sync with leader',
    ],
    [
      () => client.call('MemberRemove', { ID: own }),
      '9 etcdserver: re-configuration failed due to not enough started members',
    ],
    [() => client.call('MoveLeader', { targetID: ID }), '9 etcdserver: bad leader transferee'],
    [() => client.call('MoveLeader', { targetID: 5n }), '9 etcdserver: bad leader transferee'],
  ];
  for (const [call, expected] of cases) expect(await refusalOf(call()), String(call)).toBe(expected);
});

test('NOSPACE is active while the store is full, and cannot be disarmed or raised', async () => {
  const { client, member } = await start({ quotaBytes: 4_000 });
  const alarms = async () => (await client.call('Alarm', { action: 0 })).alarms;
  await client.put('a', new Uint8Array(3_000));
  expect(await alarms()).toEqual([]);
  await expect(client.put('b', new Uint8Array(3_000))).rejects.toMatchObject({ code: 'quota-exceeded' });
  const NOSPACE = { memberID: member.memberId, alarm: 1 };
  expect((await client.call('Alarm', { action: 2, ...NOSPACE })).alarms).toEqual([]);
  expect(await alarms()).toEqual([NOSPACE]);
  expect((await client.status())[0]!.status).toMatchObject({
    leaderId: member.memberId,
    errors: [`memberID:${member.memberId} alarm:NOSPACE `, expect.stringMatching(/^warning: The store is full/)],
  });
  await client.backend.compact((await client.delete('a')).revision);
  expect(await alarms()).toEqual([]);
  expect(await refusalOf(client.call('Alarm', { action: 1, ...NOSPACE }))).toMatch(/^12 /);
});

test('HashKV covers a revision, and refuses compacted and future ones', async () => {
  const { client } = await start();
  await client.put('a', '1');
  const first = await client.call('HashKV', {});
  expect(first.compact_revision).toBe(-1);
  await client.put('a', '2');
  expect((await client.call('HashKV', {})).hash).not.toBe(first.hash);
  expect((await client.call('HashKV', { revision: 2 })).hash).toBe(first.hash);
  await client.backend.compact(3);
  await client.call('Defragment', {});
  expect((await client.call('HashKV', {})).compact_revision).toBe(3);
  await expect(client.call('HashKV', { revision: 2 })).rejects.toThrow('compacted');
  await expect(client.call('HashKV', { revision: 4 })).rejects.toThrow('future revision');
});

test('a snapshot is a multiple of 512 bytes, followed by their SHA-256', async () => {
  const { client } = await start();
  await client.put('a', new Uint8Array(1_000_000));
  const chunks: Uint8Array[] = [];
  for await (const chunk of client.snapshot()) chunks.push(chunk);
  const file = Buffer.concat(chunks);
  expect(file.length % 512).toBe(32);
  expect(createHash('sha256').update(file.subarray(0, -32)).digest()).toEqual(file.subarray(-32));
});
