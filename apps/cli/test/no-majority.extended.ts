/** Members in real processes have all diverged. The operator does only what the status command prints. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { statSync } from 'node:fs';
import { openKv } from '@dsys/kv';
import { serveEtcd } from '@dsys/kv/etcd-server';
import { newFolder } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { expect, onTestFinished, test } from 'vitest';
import { dsys } from './dsys.ts';

const TOKEN = 'a-token-that-only-operators-know';
const POLL = { timeout: 60_000, interval: 200 };

/** It makes the calls that its parent sends, and replies with their results. */
const MEMBER = `
  const { family, isCorrected, ...options } = JSON.parse(process.argv[1]);
  const { replicate } = await import('@dsys/' + family + '/service');
  const order = (ids) => ids[ids.push('order of ' + process.pid) - 1];
  const corrected = (ids) => ids[ids.push('order ' + ids.length) - 1];
  const db = await replicate({
    ...options,
    log() {},
    checkIntervalMs: 200,
    state: [],
    commands: { order: isCorrected ? [order, corrected] : order },
  });
  process.on('SIGTERM', () => db.close().then(() => process.exit()));
  process.on('message', (name) =>
    (name === 'order' ? db.call.order() : db.read((ids) => ids)).then(
      (result) => process.send(result),
      (error) => process.send(error.code),
    ),
  );
  process.send('started');
`;

test.each([
  ['raft', 3, 0],
  ['paxos', 2, 0],
  ['raft', 3, 1],
])('dsys %s: %i voters, of which %i is down, serve again after the printed steps', async (family, voters, down) => {
  const folder = newFolder('dsys-no-majority-');
  const ids = ['n1', 'n2', 'n3'].slice(0, voters);
  const [members, admins]: Record<string, string>[] = [{}, {}];
  for (const id of ids) [members[id], admins[id]] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];

  const children = new Map<string, ReturnType<typeof spawn>>();
  const start = async (id: string, isCorrected = false) => {
    const admin = { listen: admins[id], token: TOKEN };
    const options = JSON.stringify({ family, isCorrected, name: 'shop', id, dir: `${folder}/${id}`, members, admin });
    const child = spawn(process.execPath, ['--input-type=module', '-e', MEMBER, options], {
      cwd: new URL('..', import.meta.url),
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    });
    onTestFinished(() => void child.kill('SIGKILL'));
    children.set(id, child);
    await once(child, 'message');
  };
  const stop = (id: string) => children.get(id)!.kill() && once(children.get(id)!, 'exit');
  const ask = async (id: string, name: string) =>
    children.get(id)!.send(name) && (await once(children.get(id)!, 'message'))[0];

  const running = ids.slice(0, voters - down);
  const urls = running.map((id) => `http://${admins[id]}`).join();
  const run = (line: string) => dsys(`${line} --url ${urls}`, { env: { DSYS_ADMIN_TOKEN: TOKEN } });
  const status = async () => {
    const { code, out } = await run(`${family} status`);
    return { code, out: out.replace(/\s+/g, ' ') };
  };

  await Promise.all(ids.map((id) => start(id)));
  await expect.poll(async () => (await run(`${family} status --json`)).out, POLL).not.toMatch(/"active":[1-5]\b/);
  for (const id of ids.slice(running.length)) await stop(id);
  const acknowledged = await ask('n1', 'order');
  await expect
    .poll(() => Promise.all(running.map((id) => ask(id, 'read'))), POLL)
    .toEqual(running.map(() => 'diverged'));

  const { code, out } = await status();
  expect([code, out]).toEqual([1, expect.stringContaining('deploy the correction to all members')]);
  expect((await run(`${family} backup ${folder}/diverged.backup`)).code).toBe(0);
  expect(statSync(`${folder}/diverged.backup`).size).toBeGreaterThan(0);

  for (const id of running) {
    await stop(id);
    await start(id, true);
  }
  const repair = /run "dsys (\w+ repair --from) ID"/.exec((await status()).out)![1];
  const repairing = run(`${repair} n1 --yes`);
  await expect.poll(async () => (await status()).code, POLL).toBe(0);

  await Promise.all(ids.slice(running.length).map((id) => start(id, true)));
  expect((await repairing).code).toBe(0);
  await expect.poll(async () => (await run(`${family} status --json`)).out, POLL).toMatch(/"order":2/);
  expect(await ask('n2', 'order')).toBe('order 1');
  for (const id of ids) expect(await ask(id, 'read')).toEqual([acknowledged, 'order 1']);
});

test('dsys kv status fails while two stores differ, and the repair that it prints ends that', async () => {
  const folder = newFolder('dsys-no-majority-');
  const address = async () => `127.0.0.1:${await freePort()}`;
  const members = { n1: await address(), n2: await address() };
  const admin = { listen: await address(), token: TOKEN };
  const start = async (id: string, options = {}) => {
    const kv = await openKv({ name: 'store', id, dir: `${folder}/${id}`, members, log() {}, ...options });
    onTestFinished(() => kv.close());
    return kv;
  };
  const [n1, n2] = await Promise.all([start('n1', { admin }), start('n2')]);
  await n2.put('key', 'value');
  const { store } = n2.backend.parts.local;
  store.versions.valueView(store.get(new TextEncoder().encode('key'))).fill(0);
  await expect.poll(() => [n1, n2].map((kv) => kv.health().ready), POLL).toEqual([false, false]);

  const server = await serveEtcd(n2, { listen: '127.0.0.1:0' });
  onTestFinished(() => server.close());
  const run = (line: string) => dsys(`${line} --endpoints ${server.url}`);
  const { code, out } = await run('kv status');
  expect(code).toBe(1);

  const repair = /run "dsys (kv repair --from) ID"/.exec(out.replace(/\s+/g, ' '))![1];
  const repaired = await dsys(`${repair} n1 --yes --url http://${admin.listen}`, { env: { DSYS_ADMIN_TOKEN: TOKEN } });
  expect([repaired.code, (await run('kv status')).code, (await run('kv get key')).out]).toEqual([0, 0, 'value\n']);
  await expect.poll(async () => (await run('kv members --json')).out, POLL).toContain(server.url);
});
