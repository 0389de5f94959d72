/** Operates a PBFT service in four processes, as its guide describes. `DSYS_RECORDS=100000` gives the full size. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { newFolder } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { connect } from '@dsys/pbft/service';
import { expect, onTestFinished, test } from 'vitest';
import { dsys } from './dsys.ts';

const RECORDS = Number(process.env['DSYS_RECORDS'] ?? 2_000);
/** Each call takes a slot. At full size, `DSYS_SLOTS=1000` makes the view change cover almost a checkpoint interval. */
const RECORDS_PER_CALL = RECORDS / Number(process.env['DSYS_SLOTS'] ?? 20);
const IDS = ['acme', 'bolt', 'corn', 'dune'];

const TOKEN = 'a-token-for-the-admin-api-of-this-test';
const MEMBER = `
import { replicate } from '@dsys/pbft/service';
const [cluster, dir, admin] = process.argv.slice(1);
await replicate({
  cluster, dir, admin: { listen: admin, token: '${TOKEN}' }, accept: () => true, state: new Map(),
  log: (level, message, fields) => level === 'error' && console.error(message, fields),
  commands: {
    add(users, count) {
      for (let i = 0; i < count; i++) users.set('user-' + users.size, { email: users.size + '@example.org', by: this.caller });
      return users.size;
    },
  },
});
console.log('started');`;

type Users = { commands: { add(state: never, count: number): number } };

async function pbft(...args: string[]): Promise<string> {
  const { code, out, err } = await dsys(['pbft', ...args], { env: { DSYS_ADMIN_TOKEN: TOKEN } });
  if (code !== 0) throw new Error(`dsys pbft ${args.join(' ')} exited with ${code}: ${out}${err}`);
  return out;
}

function workspace() {
  const root = newFolder('dsys-pbft-service-');
  const at = (name: string) => join(root, name);
  const running = new Map<string, { readonly child: ChildProcess; readonly url: string }>();
  async function kill(...dirs: string[]): Promise<void> {
    for (const dir of dirs) {
      const { child } = running.get(dir)!;
      running.delete(dir);
      if (child.kill('SIGKILL')) await once(child, 'exit');
    }
  }
  onTestFinished(() => kill(...running.keys()));
  return {
    at,
    kill,
    url: (dir: string) => ['--url', running.get(dir)!.url],
    init: async (id: string, dir: string, address?: string) =>
      JSON.parse(await pbft('init', id, '--dir', at(dir), '--address', address ?? `127.0.0.1:${await freePort()}`)),
    save(name: string, text: string) {
      writeFileSync(at(name), text);
      return at(name);
    },
    async start(cluster: string, dir: string) {
      const admin = `127.0.0.1:${await freePort()}`;
      const args = ['--input-type=module', '-e', MEMBER, cluster, at(dir), admin];
      const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] });
      running.set(dir, { child, url: `http://${admin}` });
      expect(String(await Promise.race([once(child.stdout, 'data'), once(child, 'exit')]))).toBe('started\n');
    },
    async open(cluster: string) {
      const db = await connect<Users>({ cluster, dir: at('clerk'), timeoutMs: 200_000 });
      onTestFinished(() => db.close());
      return db;
    },
  };
}

test("a service survives the primary's kill -9, a restart, a deleted directory and a restore", {
  timeout: 600_000,
}, async () => {
  const { at, kill, url, init, save, start, open } = workspace();
  const replicas = await Promise.all(IDS.map((id) => init(id, id)));
  const clients = [JSON.parse(await pbft('init', 'clerk', '--client', '--dir', at('clerk')))];
  const shared = { clients, ...(RECORDS < 100_000 && { checkpointSlots: 16 }) };
  const cluster = save('cluster.json', JSON.stringify({ name: 'users', replicas, ...shared }));
  await Promise.all(IDS.map((id) => start(cluster, id)));
  const db = await open(cluster);
  for (let size = 0; size < RECORDS;) size = await db.call.add(RECORDS_PER_CALL);

  await kill('acme');
  expect(await db.call.add(1)).toBe(RECORDS + 1);
  await start(cluster, 'acme');
  rmSync(at('dune'), { recursive: true, maxRetries: 5 });
  const liveness = async () => (await fetch(`${url('dune')[1]}/live`)).text();
  await expect.poll(liveness, { timeout: 200_000 }).toMatch(/"live":true.*directory-missing.*approve --replace/);
  expect(await db.call.add(1)).toBe(RECORDS + 2);

  const change = ['--replace', 'dune', '--public-key', (await init('dune', 'dune-2', replicas[3].address)).publicKey];
  const approve = (id: string) =>
    pbft('approve', '--cluster', cluster, '--signing-key', at(`${id}/signing.key`), ...change, ...url(id));
  const approvals = await Promise.all(IDS.slice(0, 3).map(async (id) => save(`${id}.json`, await approve(id))));
  await pbft('reconfigure', ...approvals, ...url('bolt'));
  await kill('dune');
  await start(cluster, 'dune-2');
  await expect.poll(() => pbft('status', ...url('dune-2')), { timeout: 200_000, interval: 300 }).toContain('epoch 1');
  await kill('corn');
  expect(await db.call.add(1)).toBe(RECORDS + 3);

  await pbft('backup', at('backup'), '--cluster', cluster, ...url('acme'));
  await Promise.all([db.close(), kill('acme', 'bolt', 'dune-2')]);
  const restoredFrom = JSON.parse(await pbft('verify', at('backup'), '--cluster', cluster, '--json')).checkpoint;
  const fresh = await Promise.all(IDS.map((id) => init(id, `new-${id}`)));
  const next = save('cluster-2.json', JSON.stringify({ name: 'users-2', replicas: fresh, restoredFrom, ...shared }));
  const restore = (dir: string, id: string) => pbft('restore', at('backup'), at(dir), '--cluster', next, '--id', id);
  await expect(restore('acme', 'acme')).rejects.toThrow('has been used');
  await expect(restore('new-bolt', 'acme')).rejects.toThrow('is not that of acme');
  for (const id of IDS) await restore(`new-${id}`, id);
  await Promise.all(IDS.map((id) => start(next, `new-${id}`)));
  await expect(open(next)).rejects.toThrow(/history\.json.*delete/);
  rmSync(at('clerk/history.json'));
  expect(await (await open(next)).call.add(1)).toBe(RECORDS + 4);
});

test('a repeated init renews the certificate, keeps the key, and never marks it as unused', async () => {
  const { at, init } = workspace();
  await pbft('init', '--local', '4', '--dir', at(''));
  const read = (name: string) => readFileSync(at(name), 'utf8');
  expect(JSON.parse(read('cluster.json')).checkpointSlots).toBe(512);
  const certificate = read('n1/certificate.pem');
  rmSync(at('n1/key-is-unused'));
  expect(await init('n1', 'n1', '127.0.0.1:7001')).toEqual(JSON.parse(read('cluster.json')).replicas[0]);
  expect(read('n1/certificate.pem')).not.toBe(certificate);
  expect(existsSync(at('n1/key-is-unused'))).toBe(false);
  await expect(pbft('init', '--local', '4', '--dir', at(''))).rejects.toThrow('already exists');
  await expect(init('other', 'n1')).rejects.toThrow('belongs to n1');
  await expect(pbft('init', 'acme')).rejects.toThrow(/exited with 2.*--address/s);
  await expect(init('acme', 'acme', 'no-port')).rejects.toThrow(/exited with 2.*host:port/s);
});
