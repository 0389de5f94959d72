/** Which cluster a client uses when its endpoints report different ones. */
import { expect, test } from 'vitest';
import { connectTo, scriptedEtcd, until } from '../scripted-etcd.ts';

const OLD = { cluster_id: 1n, revision: 50 };
const EMPTY = { cluster_id: 2n, revision: 1 };
const RESTORED = { cluster_id: 3n, revision: 100 * Date.UTC(2200, 0) };
const RESTORED_LONG_AGO = { cluster_id: 4n, revision: 100 * Date.UTC(2020, 0) };

/** A server that belongs to a cluster, or is down. A read returns the cluster's revision. */
async function endpoint(header: typeof OLD | null) {
  const state = { header };
  const answer = (call) => (state.header === null ? call.refuse(14, 'etcdserver: server stopped') : call.reply(state));
  const server = await scriptedEtcd({ Status: answer, Range: answer });
  async function restartAs(next: typeof header) {
    state.header = next;
    await new Promise(setImmediate);
    for (const session of server.sessions) session.destroy();
  }
  return { ...server, restartAs };
}

async function setUp(second: typeof OLD | null, options: object = { pinCluster: false }) {
  const servers = [await endpoint(OLD), await endpoint(second)] as const;
  const kv = await connectTo(servers, { ...options, log() {} });
  const read = async (timeoutMs?: number) => (await kv.list({ prefix: '', timeoutMs })).revision;
  /** Makes the client connect to an endpoint, and waits until it has refused it. */
  const untilRefused = (index: number) =>
    until(async () => (await kv.status())[index]!.error?.message.includes('another cluster'));
  return { kv, servers, read, untilRefused };
}

test.each([
  ['an empty', EMPTY],
  ['a restored', RESTORED],
])('a client does not move to %s cluster while the old one answers', async (_, header) => {
  const { servers, read, untilRefused } = await setUp(OLD);
  await servers[0].restartAs(header);
  await untilRefused(0);
  expect([await read(), servers[0].received]).toEqual([OLD.revision, []]);
});

test('a cluster that ran next to the old one is still refused when the old one is down', async () => {
  const { servers, read, untilRefused } = await setUp(OLD);
  await servers[0].restartAs(EMPTY);
  await untilRefused(0);
  await servers[1].restartAs(null);
  await expect(read(300)).rejects.toThrow('timed out');
  await servers[0].restartAs(RESTORED);
  expect(await read()).toBe(RESTORED.revision);
});

test('a client moves to a cluster that was created again at its endpoint, and back if that one is gone', async () => {
  const { servers, read } = await setUp(null);
  for (const header of [EMPTY, OLD]) {
    await servers[0].restartAs(header);
    expect(await read()).toBe(header.revision);
  }
});

test('by default, a client refuses a restored cluster, and continues when its own returns', async () => {
  const { kv, servers, read } = await setUp(RESTORED, {});
  await servers[0].restartAs(RESTORED);
  await expect(read()).rejects.toThrow('as after a restore, restart the client');
  expect(kv.health().reasons[0]).toMatchObject({ code: 'cluster-replaced' });
  await servers[0].restartAs(OLD);
  await until(() => kv.health().ready);
  expect(await read()).toBe(OLD.revision);
});

test('a client moves to a restored cluster at an endpoint that it has never used', async () => {
  const { servers, read } = await setUp(RESTORED);
  await servers[0].restartAs(null);
  expect(await read()).toBe(RESTORED.revision);
});

test.each([EMPTY, RESTORED_LONG_AGO])(
  'an unrelated cluster at revision $revision is refused in an outage',
  async (header) => {
    const { servers, untilRefused } = await setUp(header);
    await servers[0].restartAs(null);
    expect(await untilRefused(1)).toBe(true);
  },
);
