/** The replicated SQLite example in real processes. `DSYS_SQLITE_MB=500` sets the size of the database that survives. */
import { createHash } from 'node:crypto';
import { readdirSync, rmSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { openLog } from '@dsys/wal/file';
import { describe, expect, test } from 'vitest';
import { argv, type Cluster, dsys, exec, freePortRange, IDS, launch, NODES, scratch } from './sqlite-cluster.ts';

const MEGABYTES = Number(process.env['DSYS_SQLITE_MB'] ?? 8);
const NOTE_BYTES = 8_000;
const TEA = { product: 'tea', quantity: 1 };

/** Only large orders fill the database, so that its size does not depend on how long the faults take. */
const noteOf = (id: string) =>
  createHash('shake128', { outputLength: id.startsWith('large') ? NOTE_BYTES / 2 : 8 })
    .update(id)
    .digest('hex');

async function started(supply: number) {
  const [dir, port] = [scratch(), await freePortRange()];
  const cluster = launch(dir, port);
  await cluster.ready();
  await cluster.retry(IDS, '/products/tea', { supply });
  return { dir, port, cluster };
}

/** Places orders through all members while `during` runs. Each is retried until it is acknowledged. */
async function underWrites(
  cluster: Cluster,
  acknowledged: Map<string, string>,
  size: 'large' | 'small',
  during: () => Promise<unknown>,
) {
  let next = acknowledged.size;
  let isDone = false;
  const writers = Array.from({ length: 24 }, async (_, writer) => {
    const ids = IDS.map((_, i) => IDS[(writer + i) % IDS.length]!);
    while (!isDone) {
      const id = `${size}-${next++}`;
      const { status, body } = await cluster.retry(ids, `/orders/${id}`, { ...TEA, note: noteOf(id) });
      expect(status).toBe(200);
      acknowledged.set(id, body.placedAt);
      if (size === 'small') await sleep(200);
    }
  });
  await Promise.all([during().finally(() => (isDone = true)), ...writers]);
}

/** Reads a member's whole database. An order that was applied twice would be sold twice. */
async function ordersOf(cluster: Cluster, member: string) {
  const orders = new Map<string, string>();
  for (let path = '/orders'; ;) {
    const { body: page } = await cluster.retry([member], path);
    if (page.length === 0) break;
    for (const { id, note, placedAt } of page) {
      if (orders.has(id) || note !== noteOf(id)) expect.fail(`${id} is duplicated or damaged on ${member}`);
      orders.set(id, placedAt);
    }
    path = `/orders?after=${page.at(-1).id}`;
  }
  expect((await cluster.retry([member], '/products/tea')).body.sold).toBe(orders.size);
  return orders;
}

async function expectExactly(cluster: Cluster, acknowledged: Map<string, string>) {
  for (const member of IDS) {
    const orders = await ordersOf(cluster, member);
    expect([...acknowledged].filter(([id, placedAt]) => orders.get(id) !== placedAt)).toEqual([]);
    expect(orders.size).toBe(acknowledged.size);
  }
}

async function killAndWait(cluster: Cluster, ids: string[]) {
  const before = ids.map(cluster.starts);
  for (const id of ids) cluster.signal(id, 'SIGKILL');
  await cluster.until(() => ids.every((id, i) => cluster.starts(id) > before[i]!));
}

describe('the SQLite example', () => {
  test.each(NODES)('the state machine passes its tests on $name', async ({ path }) => {
    const args = [...argv('test/sqlite-machine.ts'), scratch()];
    const { stdout } = await exec(path, args).catch((error) => expect.fail(error.stdout + error.stderr));
    expect(stdout).toMatch(/pass [1-9]/);
  });

  test.each(NODES)('mistakes in an application are refused on $name', async ({ path }) => {
    const args = [...argv('test/sqlite-mistakes.ts'), scratch(), String(await freePortRange())];
    const { stdout } = await exec(path, args).catch((error) => expect.fail(error.stdout + error.stderr));
    expect(stdout).toMatch(/pass [1-9]/);
  });

  test.each(NODES)('schema changes and errors have one result on $name', async ({ path }) => {
    const args = [...argv('test/sqlite-changes.ts'), scratch()];
    const { stdout } = await exec(path, args).catch((error) => expect.fail(error.stdout + error.stderr));
    expect(stdout).toMatch(/pass [1-9]/);
  });

  test('a member refuses too few file descriptors, and a log in the wrong folder', async () => {
    const env = { NODE_ID: 'n1', MEMBERS: 'n1=127.0.0.1:0', HTTP_PORT: '0', DATA_DIR: scratch() };
    const member = [NODES[0]!.path, ...argv('advanced/sqlite/node.ts')];
    const start = (files: number) => exec('/bin/sh', ['-c', `ulimit -n ${files}; exec "$0" "$@"`, ...member], { env });
    await expect(start(100)).rejects.toThrow('from 100 to at least 128');

    await (await openLog(env.DATA_DIR)).close();
    await expect(start(128)).rejects.toThrow(`Move its contents into ${join(env.DATA_DIR, 'raft')}`);
  });

  test(`a database of ${MEGABYTES} MB survives kill -9, an emptied disk and a restore, with each order exactly once`, {
    timeout: 600_000 + 3_000 * MEGABYTES,
  }, async () => {
    const { dir, port, cluster } = await started(1e9);
    const acknowledged = new Map<string, string>();
    const filled = () => cluster.until(() => acknowledged.size * NOTE_BYTES >= MEGABYTES * 1e6);
    const admin = `http://127.0.0.1:${port + 3}`;
    const backup = join(dir, 'orders.backup');

    await underWrites(cluster, acknowledged, 'large', filled);
    let beforeBackup: string[] = [];
    await underWrites(cluster, acknowledged, 'small', async () => {
      // Killing each member in turn includes the leader.
      for (const id of IDS) await killAndWait(cluster, [id]);

      beforeBackup = [...acknowledged.keys()];
      await dsys('raft', 'backup', backup, '--url', admin);

      cluster.signal('n2', 'SIGSTOP');
      rmSync(join(dir, 'orders/n2'), { recursive: true, maxRetries: 3 });
      await killAndWait(cluster, ['n2']);

      await killAndWait(cluster, IDS);
    });
    await expectExactly(cluster, acknowledged);
    for (const id of IDS) expect(readdirSync(join(dir, 'orders', id, 'working-copy'))).toHaveLength(2);
    expect(cluster.output().match(/has stopped/g), 'only the killed members stopped').toHaveLength(7);
    expect(await cluster.ctrlC()).toBe(0);

    rmSync(join(dir, 'orders'), { recursive: true });
    const identity = ['--cluster', 'orders-2', '--id', 'n1', '--address', `127.0.0.1:${port + 6}`];
    await dsys('raft', 'restore', backup, join(dir, 'orders-2/n1/raft'), ...identity);
    const restored = launch(dir, port, { name: 'orders-2' });
    await restored.ready();

    const kept = await ordersOf(restored, 'n1');
    expect(beforeBackup.filter((id) => kept.get(id) !== acknowledged.get(id))).toEqual([]);
    for (const id of [beforeBackup[0]!, 'after-restore']) {
      const { body } = await restored.retry(['n3'], `/orders/${id}`, { ...TEA, note: noteOf(id) });
      if (!kept.has(id)) kept.set(id, body.placedAt);
    }
    await expectExactly(restored, kept);
    expect(restored.output()).not.toContain('has stopped');
    if (process.env['DSYS_SQLITE_MB'])
      console.log(`${cluster.output()}${restored.output()}${acknowledged.size} orders`);
  });

  test('a retry returns the same order, and violations and bad input change nothing', async () => {
    const { send } = (await started(3)).cluster;
    const order = { ...TEA, note: "'); DROP TABLE orders; -- \ufeff🍵" };
    const responses = await Promise.all(IDS.map((id) => send(id, '/orders/a', order)));
    for (const response of responses) expect(response).toMatchObject({ status: 200, body: responses[0]!.body });

    for (const [path, body, status, message] of [
      ['/orders/a', TEA, 409, 'orders.id'],
      ['/orders/b', { ...TEA, quantity: 3 }, 409, 'in_stock'],
      ['/orders/b', { ...TEA, product: 'coffee' }, 409, 'FOREIGN KEY'],
      ['/products/tea', { supply: 0 }, 409, 'in_stock'],
      ...[0, 1.5, '1', null, 1e300].map((quantity) => ['/orders/b', { ...TEA, quantity }, 400, 'quantity']),
      ...['\0', '\ud800', {}].map((note) => ['/orders/b', { ...TEA, note }, 400, 'note']),
      ['/orders/b', { ...TEA, placedAt: 'now' }, 400, 'additional'],
      ['/orders/b', { quantity: 1 }, 400, 'product'],
      ['/orders/b', '{', 400, 'JSON'],
      ['/orders/b', 'null', 400, 'object'],
      ['/orders/b', { ...TEA, note: 'x'.repeat(17_000) }, 413, 'too large'],
      ['/orders/b%20c', TEA, 400, 'id'],
      ['/orders?after=a&after=b', undefined, 400, 'after'],
      ['/orders/b', undefined, 404, 'no order'],
    ]) {
      expect(await send('n2', path, body)).toMatchObject({
        status,
        body: { message: expect.stringContaining(message) },
      });
    }
    expect((await send('n3', '/orders')).body).toEqual([{ ...order, ...responses[0]!.body }]);
    expect((await send('n3', '/products/tea')).body).toEqual({ id: 'tea', supply: 3, sold: 1 });
  });

  test('requests beyond the limit are refused without effect, and later ones succeed', async () => {
    const { cluster } = await started(1e9);
    for (const id of ['n2', 'n3']) cluster.signal(id, 'SIGSTOP');
    const requests = Array.from({ length: 300 }, (_, i) => cluster.send('n1', `/orders/${i}`, TEA));
    const refusal = { status: 503, headers: { 'retry-after': '1' }, body: { code: 'overloaded' } };
    expect(await Promise.race(requests)).toMatchObject(refusal);

    for (const id of ['n2', 'n3']) cluster.signal(id, 'SIGCONT');
    const accepted = (await Promise.all(requests)).filter(({ status }) => status === 200);
    expect((await cluster.send('n1', '/orders/later', TEA)).status).toBe(200);
    expect((await cluster.send('n1', '/products/tea')).body.sold).toBe(accepted.length + 1);
  });

  test('a damaged database stops its member, and the restart rebuilds it', async () => {
    const { dir, port, cluster } = await started(1e9);
    const acknowledged = new Map<string, string>();
    // The database must exceed SQLite's cache, and the backup moves all of it into the main file.
    await underWrites(cluster, acknowledged, 'large', () => cluster.until(() => acknowledged.size > 500));
    await dsys('raft', 'backup', join(dir, 'orders.backup'), '--url', `http://127.0.0.1:${port + 3}`);
    const folder = join(dir, 'orders/n1/working-copy');
    truncateSync(join(folder, readdirSync(folder)[0]!));

    await expectExactly(cluster, acknowledged);
    expect(cluster.output()).toMatch(/n1 stopped: .*malformed/);
  });

  test('a second start fails harmlessly, Ctrl-C cleans up, and the next start has the orders', async () => {
    const { dir, port, cluster } = await started(3);
    for (const [otherDir, message] of [
      [dir, /in use by a running member/],
      [scratch(), /stopped: .*in use/],
    ] as const) {
      const second = launch(otherDir, port);
      expect(await second.ended).toBe(1);
      expect(second.output()).toMatch(message);
    }
    for (const id of IDS) expect(readdirSync(join(dir, 'orders', id, 'working-copy'))).toHaveLength(2);
    expect((await cluster.send('n1', '/orders/a', TEA)).status).toBe(200);

    expect(await cluster.ctrlC()).toBe(0);
    for (const id of IDS) expect(readdirSync(join(dir, 'orders', id))).toEqual(['lock', 'raft']);
    for (const id of IDS) await dsys('raft', 'inspect', join(dir, 'orders', id, 'raft'), '--check-snapshot');
    expect(cluster.output()).not.toContain('last started with');

    const next = launch(dir, port, { node: NODES.at(-1) });
    await next.ready();
    expect((await next.send('n2', '/products/tea')).body.sold).toBe(1);
    const [before, after] = await Promise.all(
      [NODES[0]!, NODES.at(-1)!].map(({ path }) => exec(path, ['-p', 'process.versions.sqlite'])),
    );
    expect(next.output().includes('last started with')).toBe(before.stdout !== after.stdout);

    // The members end with their launcher.
    next.child.kill('SIGKILL');
    await next.ended;
  });
});
