/** Failover between the members of a real etcd cluster. */
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { describeWith, ETCD } from '@dsys/machine-kit';
import { portOf } from '@dsys/machine-kit/ports';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { type Etcd, startEtcdCluster } from '../processes.ts';
import { connectTo, timesOutWith, until } from '../scripted-etcd.ts';

/** A proxy that can turn into a black hole: it keeps connections open, accepts new ones, and forwards nothing. */
async function proxyTo({ port }: Etcd) {
  const sockets: Socket[] = [];
  const proxy = { url: '', isSilent: false };
  const server = createServer((near) => {
    const far = connect(port, '127.0.0.1');
    sockets.push(near, far);
    for (const [from, to] of [
      [near, far],
      [far, near],
    ] as const)
      from.on('data', (chunk) => proxy.isSilent || to.write(chunk)).on('error', () => to.destroy());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  return Object.assign(proxy, { url: `127.0.0.1:${portOf(server)}` });
}

describeWith([ETCD], 'failover in a real etcd cluster', () => {
  let members: Etcd[];
  beforeAll(async () => {
    members = await startEtcdCluster(3, { flags: ['--heartbeat-interval=50', '--election-timeout=500'] });
  });
  afterAll(() => Promise.all(members?.map((member) => member.close()) ?? []));

  test('pings reveal a black hole, and a watch moves to the next endpoint without a gap', async () => {
    const proxy = await proxyTo(members[0]!);
    const [kv, direct] = [await connectTo([proxy, members[1]!]), await connectTo([members[2]!])];
    const events = kv.watch({ prefix: 'hole/' })[Symbol.asyncIterator]();
    await kv.put('hole/a', '');
    expect((await events.next()).value).toMatchObject({ key: 'hole/a' });
    proxy.isSilent = true;
    const write = kv.put('hole/lost', '').catch((error) => error);
    await direct.put('hole/b', '');
    expect((await events.next()).value).toMatchObject({ key: 'hole/b' });
    await kv.put('hole/c', '');
    expect((await events.next()).value).toMatchObject({ key: 'hole/c' });
    await kv.close();
    expect([await write, await direct.get('hole/lost')]).toMatchObject([{ name: 'OutcomeUnknown' }, null]);
  });

  test('calls that time out sooner than a ping still reveal a black hole', async () => {
    const proxy = await proxyTo(members[0]!);
    const kv = await connectTo([proxy, members[1]!]);
    await kv.put('short', 'v');
    proxy.isSilent = true;
    await expect.poll(() => kv.getText('short', { timeoutMs: 400 }), { timeout: 60_000 }).toBe('v');
  });

  test('an endpoint that is a black hole from the start is skipped', async () => {
    const proxy = Object.assign(await proxyTo(members[0]!), { isSilent: true });
    const kv = await connectTo([proxy, members[1]!]);
    expect(await kv.put('skipped', '')).toMatchObject({ revision: expect.any(Number) });
  });

  test('when the leader is killed under load, no write is repeated or lost, and the watch and the lease continue', async () => {
    const statuses = await (await connectTo(members)).status();
    const leader = statuses.findIndex(({ status }) => status!.leaderId === status!.memberId);
    members = [members[leader]!, ...members.toSpliced(leader, 1)];
    const kv = await connectTo(members);
    const lease = await kv.lease({ ttlSeconds: 600 });
    const watcher = kv.watch({ prefix: 'load/' });
    await watcher.ready;
    const acknowledged: string[] = [];
    let [started, limit] = [0, Number.POSITIVE_INFINITY];
    const write = async () => {
      while (acknowledged.length < limit) {
        const key = `load/${started++}`;
        await kv.put(key, '', { timeoutMs: 1_000 }).then(
          () => acknowledged.push(key),
          (error) => expect(['OutcomeUnknown', 'NotApplied']).toContain(error.name),
        );
      }
    };
    const writers = Promise.all([write(), write(), write(), write()]);
    await until(() => acknowledged.length >= 100);
    await members[0]!.kill();
    limit = acknowledged.length + 100;
    await writers;

    const entries = (await kv.list({ prefix: 'load/' })).entries.toSorted((a, b) => a.modRevision - b.modRevision);
    expect(entries.filter(({ version }) => version !== 1)).toEqual([]);
    const stored = entries.map(({ key }) => key);
    expect(stored).toEqual(expect.arrayContaining(acknowledged));
    const watched: string[] = [];
    for await (const { key } of watcher) if (watched.push(key) === stored.length) break;
    expect(watched).toEqual(stored);
    expect(await kv.backend.renewLease(lease.id)).toBe(600);
  });

  test('without a leader, a write is certainly not applied, stale reads work, and a waiting write follows the election', async () => {
    const kv = await connectTo([members[2]!]);
    await kv.put('leaderless', 'old');
    await Promise.all([members[0]!.kill(), members[1]!.kill()]);
    await until(async () => (await kv.status())[0]!.status?.leaderId === null);
    expect(await kv.getText('leaderless', { stale: true })).toBe('old');
    await timesOutWith(/no leader/, (options) => kv.put('leaderless', 'refused', options));
    const waiting = kv.put('leaderless', 'new', { previous: true });
    await members[1]!.start();
    expect((await waiting).previous?.text()).toBe('old');
  });
});
