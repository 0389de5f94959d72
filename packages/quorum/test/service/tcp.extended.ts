import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempDisposableSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { Bundles } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { expect, onTestFinished, test } from 'vitest';
import { openQuorum } from '../../src/entry-points/service.ts';
import { failure } from './cluster.ts';

const secretOf = (name: string) => `${name}-0123456789abcdefghijklmnopqrstuvwxyz`;

async function setup() {
  const { path: root, remove } = mkdtempDisposableSync(join(tmpdir(), 'dsys-quorum-service-'));
  onTestFinished(remove);
  const ports = await Promise.all([1, 2, 3, 4, 5].map(() => freePort()));
  return { root, addresses: ports.map((port) => `127.0.0.1:${port}`) };
}

function launch(argv: string[]) {
  const env = { ...process.env, CLUSTER_SECRET: secretOf('node') };
  const child = spawn(process.execPath, argv, { env, stdio: ['pipe', 'pipe', 'inherit'] });
  const exited = once(child, 'exit');
  const kill = async () => {
    child.kill('SIGKILL');
    await exited;
  };
  onTestFinished(kill);
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  const logs: string[] = [];
  const next = async () => {
    const { done, value } = await lines.next();
    if (done) throw new Error(`the process has exited:\n${logs.join('\n')}`);
    const line = JSON.parse(value);
    if ('log' in line) logs.push(line.log);
    return line;
  };
  return {
    kill,
    async logged(text: string) {
      while (!logs.some((line) => line.includes(text))) await next();
    },
    async call(...call: unknown[]) {
      child.stdin.write(`${JSON.stringify(call)}\n`);
      for (;;) {
        const line = await next();
        if ('result' in line) return line.result;
      }
    },
    async stop() {
      child.stdin.end();
      return (await exited)[0];
    },
  };
}

test('one command line serves the first start, kill -9, an emptied disk and a fourth node', async () => {
  const { root, addresses } = await setup();
  const program = new Bundles(import.meta.dirname, ['node-process.ts']).argv('node-process.ts');
  const initial = { n1: addresses[0], n2: addresses[1], n3: addresses[2] };
  const nodes: Record<string, ReturnType<typeof launch>> = {};
  const start = (id: string) => {
    const members = id === 'n4' ? { ...initial, n4: addresses[3] } : initial;
    nodes[id] = launch([...program, id, join(root, id), JSON.stringify(members)]);
    return nodes[id];
  };
  const restart = async (id: string, { isEmptied = false } = {}) => {
    await nodes[id]!.kill();
    if (isEmptied) rmSync(join(root, id), { recursive: true });
    await start(id).logged('serving');
  };
  await Promise.all(['n1', 'n2', 'n3'].map((id) => start(id).logged('serving')));
  await nodes['n1']!.call('put', 'a', 'first');
  await nodes['n2']!.call('count', 2);

  await Promise.all(['n1', 'n2', 'n3'].map((id) => restart(id)));
  expect(await nodes['n3']!.call('get', 'a')).toEqual(['first']);

  // The peers have seen this node's second boot, and must accept the first boot of its new disk.
  await restart('n2', { isEmptied: true });
  expect(await nodes['n2']!.call('localKeys')).toEqual(['a', 'views/home']);
  await nodes['n2']!.call('count', 3);

  const n4 = start('n4');
  await n4.logged('waiting for a member to call members.add("n4"');
  await nodes['n1']!.call('add', 'n4', addresses[3]);
  await n4.logged('serving');
  await n4.call('put', 'a', 'second');
  await n4.call('remove', 'n1');
  await nodes['n1']!.logged('closed: removed');

  // The members option of n3 does not list n4, and still lists n1.
  await restart('n3', { isEmptied: true });
  await restart('n4');
  expect(await nodes['n3']!.call('localKeys')).toEqual(['a', 'views/home']);
  expect([await nodes['n4']!.call('get', 'a'), await nodes['n3']!.call('counted')]).toEqual([['second'], 5]);
  expect(await Promise.all(Object.values(nodes).map((node) => node.stop()))).toEqual([0, 0, 0, 0]);
});

test('the probes and the admin API respond, and start-up mistakes name their cause and remedy', async () => {
  const { root, addresses } = await setup();
  const [first, second, third, admin] = addresses as [string, string, string, string];
  const members = { n1: first, n2: second };
  const open = async (id: string, more: object = {}) => {
    const db = await openQuorum({
      name: 'shop',
      id,
      dir: join(root, id),
      members,
      secret: secretOf('node'),
      log() {},
      ...more,
    });
    onTestFinished(() => db.close());
    return db;
  };
  const fails = (id: string, more: object, code: string, text: string) =>
    expect(open(id, more)).rejects.toMatchObject(failure('StartupFailed', code, text));
  const [, n2] = await Promise.all([open('n1', { admin }), open('n2')]);
  expect((await fetch(`http://${first}/ready`)).status).toBe(200);
  expect(await (await fetch(`http://${admin}/metrics`)).text()).toContain('dsys_');
  expect((await fetch(`http://${admin}/backup`)).status).toBe(403);

  const other = { dir: join(root, 'other') };
  await fails('n1', other, 'address-in-use', 'choose another port in members or listen');
  await fails('n2', { ...other, members: { n1: first, n2: third } }, 'duplicate-id', 'give this node a different id');
  const wrong = { secret: secretOf('wrong') };
  await fails('n3', { ...wrong, members: { ...members, n3: third } }, 'wrong-secret', 'Use the same secret');
  await expect(n2.members.add('n3', '0.0.0.0:1')).rejects.toThrow(/an address that other machines can dial/);
  await n2.close();
  await fails('n2', wrong, 'wrong-secret', 'Use the same secret');
  await expect(open('n2', { n: 1 })).rejects.toMatchObject({ code: 'other-ring' });
  expect((await open('n2')).health().ready).toBe(true);
});

test('the admin API refuses an address that the network cannot dial, and starts no change', async () => {
  const { root, addresses } = await setup();
  const [address, admin] = addresses;
  await using store = await openQuorum({
    name: 's',
    id: 'n1',
    dir: root,
    members: { n1: address },
    admin,
    create: 'if-all-empty',
    log() {},
  });
  const post = (...nodes: object[]) =>
    fetch(`http://${admin}/nodes`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ nodes }),
    });

  for (const wrong of [`tcp://u:hunter2@${addresses[2]}`, '127.0.0.1', '', undefined]) {
    const response = await post({ id: 'n1', address }, { id: 'n2', address: wrong });
    expect([response.status, await response.text()]).toEqual([400, expect.stringMatching(/^(?!.*hunter2).*host:port/)]);
  }
  expect((await post({ id: 'n1', address: `tcp://${address}` })).status).toBe(400);
  expect(await store.members.list()).toMatchObject([{ id: 'n1', address }]);
  expect((await post({ id: 'n1', address })).status).toBe(200);
});
