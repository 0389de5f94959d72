/** Follows the guide on certificates with three processes, while the clients of every service keep writing. */
import { execFile, fork } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { EtcdClient } from '@dsys/kv/etcd-client';
import { Bundles, newFolder, OPENSSL, POSIX, testWith } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import type { Credentials } from '@dsys/transport/tcp';
import { expect, onTestFinished } from 'vitest';
import { sleep, until } from '../src/waiting.ts';
import { type Layout, type Running, renew, SERVICES, stop } from './every-service.ts';

const IDS = ['n1', 'n2', 'n3'];
const CALLERS = 4;
const GUIDE = readFileSync(new URL('../../../apps/docs/guide/security.md', import.meta.url), 'utf8');
/** The files for `cert`, `ca` and `crl`, before the rotation and after each step. */
const [BEFORE, ...STEPS] = Array.from(GUIDE.matchAll(/`(n1\S*\.crt)` \| `(\S+\.crt)` \| `(\S+\.crl)` \|$/gm), (row) =>
  row.slice(1),
);

/** Runs the commands under these headings, with two clients besides the members. The client `gone` is revoked. */
async function followGuide(folder: string, ...headings: string[]): Promise<void> {
  const text = headings.map((heading) => GUIDE.split(`\n## ${heading}\n`)[1]!.split('\n## ')[0]).join('\n');
  const script = Array.from(text.matchAll(/^```sh\n(.*?)^```$/gms), ([, commands]) => commands)
    .join('')
    .replaceAll('in n1 n2 n3;', 'in n1 n2 n3 app gone;')
    .replace('DNS:$id', () => 'DNS:$id,IP:127.0.0.1')
    .replace('-revoke n3.crt', '-revoke gone.crt && cp gone.crt revoked.crt');
  await promisify(execFile)('sh', ['-e', '-c', script], { cwd: folder });
}

async function newAddresses(): Promise<Record<string, string>> {
  return Object.fromEntries(await Promise.all(IDS.map(async (id) => [id, `127.0.0.1:${await freePort()}`])));
}

async function startProcess(programs: Bundles, args: string[]) {
  const child = fork(programs.path('ca-rotation-member.ts'), args, { execArgv: programs.flags });
  const exit = once(child, 'exit');
  onTestFinished(() => void child.kill('SIGKILL'));
  /** Resolves with the next message, or with the exit code. */
  const reply = async () => (await Promise.race([once(child, 'message'), exit]))[0];
  expect(await reply()).toBe('ready');
  return (signal: 'SIGHUP' | 'SIGTERM') => child.kill(signal) && reply();
}

function startLoad(clients: Record<string, Running>) {
  const failures: string[] = [];
  const served = new Set<string>();
  let isRunning = true;
  const callers = Object.entries(clients).flatMap(([name, { call }]) =>
    Array.from({ length: CALLERS }, async () => {
      while (isRunning) {
        await call!().then(
          () => served.add(name),
          (error) => failures.push(`${name}: ${error}`),
        );
        await sleep(25);
      }
    }),
  );
  onTestFinished(() => void (isRunning = false));
  return {
    async progress(): Promise<void> {
      served.clear();
      await until(
        'every client completes a call',
        () => failures.length > 0 || served.size === Object.keys(clients).length,
      );
      expect(failures).toEqual([]);
    },
    async finish(): Promise<string[]> {
      isRunning = false;
      await Promise.all(callers);
      return failures;
    },
  };
}

testWith([OPENSSL, POSIX], 'no call fails during a renewal, a CA rotation and a rolling restart', async () => {
  const folder = newFolder('ca-rotation-');
  const read = (name: string) => readFileSync(join(folder, name), 'utf8');
  function install(id: string, [cert, ca, crl]: string[]): Credentials {
    const tls = { cert: read(cert!.replace('n1', id)), key: read(`${id}.key`), ca: read(ca!), crl: read(crl!) };
    writeFileSync(join(folder, `${id}.json`), JSON.stringify(tls));
    return tls;
  }
  await followGuide(folder, 'Create the CA', 'A certificate for each node', 'Revoke a certificate');
  const layouts: Record<string, Layout> = {};
  for (const name in SERVICES) layouts[name] = { members: await newAddresses(), endpoints: await newAddresses() };
  const programs = new Bundles(import.meta.dirname, ['ca-rotation-member.ts']);
  const start = (id: string) => startProcess(programs, [id, folder, JSON.stringify(layouts)]);
  const connect = (name: string, tls: Credentials) => SERVICES[name]!.client(layouts[name]!, { tls, log() {} });
  for (const id of IDS) install(id, BEFORE!);
  const signals = await Promise.all(IDS.map(start));
  const clients: Record<string, Running> = {};
  onTestFinished(async () => void (await Promise.all(Object.values(clients).map(stop))));
  for (const name in SERVICES) clients[name] = await connect(name, install('app', BEFORE!));
  const lock = await (clients['kv']!.subject as EtcdClient).lock('held', { ttlSeconds: 30 });
  const load = startLoad(clients);

  async function restart(i: number): Promise<void> {
    expect(await signals[i]!('SIGTERM')).toBe(0);
    await load.progress();
    signals[i] = await start(IDS[i]!);
  }
  async function rollOut(files: string[]): Promise<void> {
    for (const [i, id] of IDS.entries()) {
      install(id, files);
      expect(await signals[i]!('SIGHUP')).toBe('renewed');
      // Only new connections show that certificates of the two CAs work together.
      if (files === STEPS[1] && i === 0) await restart(i);
    }
    for (const client of Object.values(clients)) renew(client, install('app', files));
    await load.progress();
    const revoked = install('gone', files.with(0, 'revoked.crt'));
    await expect(connect('raft', revoked)).rejects.toMatchObject({ code: 'wrong-secret' });
  }

  await followGuide(folder, 'Renew a certificate');
  await rollOut(BEFORE!);
  await followGuide(folder, 'Rotate the CA');
  expect(STEPS).toHaveLength(3);
  for (const files of STEPS) await rollOut(files);
  for (const i of IDS.keys()) await restart(i);
  await load.progress();
  expect(await load.finish()).toEqual([]);
  expect(lock.signal.aborted).toBe(false);
  await lock.release();
});
