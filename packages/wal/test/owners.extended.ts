/** Log ownership with containers, worker threads, suspended processes and the previous release. */
import { mkdtempDisposableSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { describeWith, LINUX, MOUNTS, testWith } from '@dsys/machine-kit';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { openLog, readLog } from '../src/file/index.ts';
import { acquireLock } from '../src/file/lock.ts';
import { nodeFiles } from '../src/file/node-files.ts';
import { probeOwner } from '../src/file/owner-liveness.ts';
import { type Child, startChild } from './kill.ts';
import { acquireLock as acquireReleased } from './released-lock.ts';

const { path: root, remove } = mkdtempDisposableSync(join(tmpdir(), 'dsys-owners-'));
afterAll(remove);

const LOCKED = { code: 'log-in-use' };
const CONTAINER = ['unshare', '--pid', '--fork', '--mount-proc', '--kill-child'];

function start(folder: string, within: readonly string[] = []): Child {
  const child = startChild(folder, ['65536', 'commands'], {}, within);
  onTestFinished(() => void child.process.kill('SIGKILL'));
  return child;
}

/** A container with a boot id of its own, as systemd-nspawn and LXC make them. */
function withBootId(id: string): string[] {
  const file = join(root, id);
  writeFileSync(file, `${id}\n`);
  return [...CONTAINER, 'sh', '-c', 'mount --bind "$0" /proc/sys/kernel/random/boot_id && exec "$@"', file];
}

describeWith([MOUNTS], 'in containers', () => {
  test('a log whose owner was killed in a container opens in the next one', async () => {
    const folder = join(root, 'killed');
    const first = start(folder, CONTAINER);
    await first.hears('open 1');
    first.process.kill('SIGKILL');
    await first.ended;
    const second = start(folder, CONTAINER);
    await second.hears('open 2');
  });

  test('two containers with different boot IDs cannot open one log at the same time', async () => {
    const folder = join(root, 'two');
    const first = start(folder, withBootId('11111111-0000-0000-0000-000000000000'));
    await first.hears('open 1');
    const second = start(folder, withBootId('22222222-0000-0000-0000-000000000000'));
    await expect(second.hears('open')).rejects.toThrow('log-in-use');
    first.say('append');
    await first.hears('durable 1');
  });
});

testWith([LINUX], 'a suspended owner keeps its log', async () => {
  const folder = join(root, 'suspended');
  const owner = start(folder);
  await owner.hears('open 1');
  owner.process.kill('SIGSTOP');
  await expect(openLog(folder)).rejects.toMatchObject(LOCKED);
  await expect(readLog(folder)).rejects.toMatchObject(LOCKED);
  owner.process.kill('SIGCONT');
  owner.say('append');
  await owner.hears('durable 1');
});

const tokenOf = (folder: string): string => JSON.parse(readFileSync(join(folder, 'lock'), 'utf8')).token;

testWith([LINUX], 'a suspended owner keeps its log when its socket backlog is full', async () => {
  const folder = join(root, 'backlog');
  const owner = start(folder);
  await owner.hears('open 1');
  owner.process.kill('SIGSTOP');
  const token = tokenOf(folder);
  // Node's default backlog holds 511 connections.
  for (let attempt = 0; attempt < 600; attempt++) expect(await probeOwner(folder, token)).toBe('alive');
  await expect(openLog(folder, { takeOverLock: true })).rejects.toMatchObject(LOCKED);
});

testWith(
  [LINUX],
  'a running owner keeps its log when its socket is unreachable, as through a second mount',
  async () => {
    const folder = join(root, 'unreachable');
    const owner = start(folder);
    await owner.hears('open 1');
    // A plain file refuses connections, as a socket does when it is reached through FUSE or NFS.
    const socket = join(folder, `lock-${tokenOf(folder)}.socket`);
    rmSync(socket);
    writeFileSync(socket, '');
    expect(await probeOwner(folder, tokenOf(folder))).toBe('dead');
    await expect(openLog(folder, { takeOverLock: true })).rejects.toMatchObject(LOCKED);
    await expect(readLog(folder)).rejects.toMatchObject(LOCKED);
    owner.process.kill('SIGKILL');
    await owner.ended;
    await (await openLog(folder)).close();
  },
);

test('a log owned by a worker thread can be reopened only after that thread exits', async () => {
  const folder = join(root, 'worker');
  const opens = async (): Promise<Worker> => {
    const options = { workerData: folder, execArgv: ['--conditions=@dsys/source'] };
    const worker = new Worker(new URL('worker.mjs', import.meta.url), options);
    await new Promise((resolve, reject) => worker.once('message', resolve).once('error', reject));
    return worker;
  };
  const first = await opens();
  await expect(opens()).rejects.toMatchObject(LOCKED);
  await first.terminate();
  const second = await opens();
  await second.terminate();
  const log = await openLog(folder);
  expect(log.boot).toBe(3);
  await log.close();
});

testWith([LINUX], 'a folder with a long path is locked like any other', async () => {
  const folder = join(root, 'a'.repeat(100), 'b'.repeat(100));
  const log = await openLog(folder);
  expect(readdirSync(folder).filter((name) => name.endsWith('.socket')).length).toBe(1);
  await expect(openLog(folder)).rejects.toMatchObject(LOCKED);
  await log.close();
  expect(readdirSync(folder).filter((name) => name.startsWith('lock'))).toEqual([]);
  await (await openLog(folder)).close();
});

testWith(
  [LINUX],
  'the first release and this one exclude each other, and take over each other’s stale locks',
  async () => {
    const folder = mkdtempSync(join(root, 'releases-'));
    const ways = [acquireLock, acquireReleased].map((acquire) => () => acquire(nodeFiles, folder, { takeOver: false }));
    for (const [mine, theirs] of [ways, ways.toReversed()]) {
      const lock = await mine!();
      await expect(theirs!()).rejects.toMatchObject(LOCKED);
      await lock.release();
      await (await theirs!()).release();
    }
    expect(readdirSync(folder)).toEqual([]);

    const killed = join(root, 'killed-before');
    const owner = start(killed);
    await owner.hears('open 1');
    owner.process.kill('SIGKILL');
    await owner.ended;
    expect(readdirSync(killed).filter((name) => name.endsWith('.socket')).length).toBe(1);
    const released = await acquireReleased(nodeFiles, killed, { takeOver: false });
    await released.release();
    await (await openLog(killed)).close();
    expect(readdirSync(killed).filter((name) => name.startsWith('lock'))).toEqual([]);
  },
);
