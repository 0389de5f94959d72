/** The client against a single real etcd. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { describeWith, ETCD, ETCDCTL, newFolder, pathOf } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { type Etcd, etcdctl, spawnEtcdctl, startEtcd } from '../processes.ts';
import { connectTo, until } from '../scripted-etcd.ts';

describeWith([ETCD, ETCDCTL], 'the client with a real etcd', () => {
  let etcd: Etcd;
  beforeAll(async () => {
    etcd = await startEtcd();
  });
  afterAll(() => etcd?.close());

  /** Runs etcdctl until the test ends. `interrupt` makes it release its lock or leadership. */
  function background(...args: string[]) {
    const child = spawnEtcdctl(etcd.url, ...args);
    onTestFinished(() => void child.kill('SIGKILL'));
    const lines: string[] = [];
    createInterface(child.stdout).on('line', (line) => lines.push(line));
    return { lines, interrupt: () => child.kill('SIGINT') && once(child, 'exit') };
  }

  async function connectThroughProxy() {
    const address = `127.0.0.1:${await freePort()}`;
    const flags = [`--endpoints=${etcd.url}`, `--listen-addr=${address}`, `--data-dir=${await newFolder('proxy-')}`];
    const proxy = spawn(pathOf(ETCD), ['grpc-proxy', 'start', ...flags], { stdio: 'ignore', env: {} });
    onTestFinished(() => void proxy.kill('SIGKILL'));
    return connectTo([{ url: address }]);
  }

  test('through etcd grpc-proxy, a lock outlives its time to live, and is free after its release', async () => {
    const [kv, direct] = [await connectThroughProxy(), await connectTo([etcd])];
    const lock = await kv.lock('proxied-lock', { ttlSeconds: 15 });
    const unrenewed = await direct.backend.grantLease(16, 0n);
    while ((await direct.backend.leaseStatus(unrenewed.id, false)) !== null) await sleep(200);
    expect([lock.signal.aborted, await direct.tryLock('proxied-lock')]).toEqual([false, null]);

    await lock.release();
    expect(await direct.tryLock('proxied-lock')).not.toBeNull();
  });

  test('through etcd grpc-proxy, each of many concurrent watches gets its own events', async () => {
    const kv = await connectThroughProxy();
    const keys = Array.from({ length: 40 }, (_, i) => `proxied/${i % 20}`);
    const watches = keys.map((key) => kv.watch({ key }));
    await Promise.all(watches.map(({ ready }) => ready));
    for (const key of new Set(keys)) await kv.put(key, '');
    const events = await Promise.all(watches.map((watch) => watch[Symbol.asyncIterator]().next()));
    expect(events.map(({ value }) => value.key)).toEqual(keys);
  });

  test('a lock passes from us to etcdctl and back, in the order of arrival', async () => {
    const kv = await connectTo([etcd]);
    const contenders = (count: number) => until(async () => (await kv.count({ prefix: 'mutex/' })) === count);
    const first = await kv.lock('mutex');
    const theirs = background('lock', 'mutex');
    await contenders(2);
    let isHeld = false;
    const second = kv.lock('mutex').finally(() => {
      isHeld = true;
    });
    await contenders(3);
    expect(theirs.lines).toEqual([]);

    await first.release();
    const theirKey = await until(() => theirs.lines[0]);
    const theirToken = (await kv.get(theirKey))!.createRevision;
    expect([await kv.tryLock('mutex'), isHeld]).toEqual([null, false]);
    await theirs.interrupt();
    expect(first.token).toBeLessThan(theirToken);
    expect((await second).token).toBeGreaterThan(theirToken);
  });

  test('a leadership passes from us to etcdctl and back, and the observers of both sides follow it', async () => {
    const kv = await connectTo([etcd]);
    const election = kv.elect('primary');
    const view = election.observe()[Symbol.asyncIterator]();
    const listener = background('elect', '--listen', 'primary');
    const bothObserve = async (value: string) => {
      await until(() => listener.lines.at(-1) === value);
      while ((await view.next()).value?.text() !== value);
      expect((await election.leader())?.text()).toBe(value);
    };
    const first = await election.campaign('ours');
    await bothObserve('ours');
    const theirs = background('elect', 'primary', 'theirs');
    await until(async () => (await kv.count({ prefix: 'primary/' })) === 2);
    await first.proclaim('still ours');
    await bothObserve('still ours');
    expect(theirs.lines).toEqual([]);

    const second = election.campaign('ours again');
    await first.resign();
    await bothObserve('theirs');
    await until(() => theirs.lines[1] === 'theirs');
    await theirs.interrupt();
    await second;
    await bothObserve('ours again');
  });

  test('a watch and a lease continue after etcd is killed and restarted', async () => {
    const kv = await connectTo([etcd]);
    const lease = await kv.lease({ ttlSeconds: 600 });
    const watcher = kv.watch({ prefix: 'restart/' });
    await watcher.ready;
    await etcd.kill();
    const read = kv.get('restart/a');
    await etcd.start();
    expect(await read).toBeNull();
    await kv.put('restart/a', '', { lease });
    expect((await watcher[Symbol.asyncIterator]().next()).value).toMatchObject({ key: 'restart/a' });
    expect(await kv.backend.renewLease(lease.id)).toBe(600);
  });

  test('status, members and a snapshot agree with etcdctl', async () => {
    const kv = await connectTo([etcd]);
    const { revision } = await kv.put('snapshot', 'v');
    const [member] = await kv.members();
    expect(await etcdctl(etcd.url, 'member', 'list')).toContain(`${member!.id.toString(16)}, started, ${member!.name}`);
    expect(await kv.status()).toMatchObject([{ status: { memberId: member!.id, leaderId: member!.id, revision } }]);
    const file = join(newFolder('snapshot-'), 'db');
    await writeFile(file, kv.snapshot());
    expect(JSON.parse(await etcdctl(etcd.url, 'snapshot', 'status', '-w', 'json', file))).toMatchObject({ revision });
  });

  test('a process exits by itself after close(), with a lock and a watch still open', async () => {
    const program = `
      const { connectKv } = await import(${JSON.stringify(new URL('../../../src/etcd-client.ts', import.meta.url))});
      const kv = await connectKv({ endpoints: process.argv[1], timeoutMs: 600_000 });
      await kv.lock('exit', { ttlSeconds: 3_600 });
      await kv.watch({ prefix: '' }).ready;
      await kv.close();
      console.log(process.getActiveResourcesInfo().includes('Timeout') ? 'a timer is left' : 'closed');`;
    const flags = ['--conditions=@dsys/source', '--input-type=module', '--eval', program, etcd.url];
    const { stdout } = await promisify(execFile)(process.execPath, flags, { cwd: import.meta.dirname });
    expect(stdout).toBe('closed\n');
  });

  test('a range of 50 MiB arrives, and so do its events for a watch that is read late', async () => {
    const kv = await connectTo([etcd]);
    const watcher = kv.watch({ prefix: 'large/', previous: true });
    const keys = Array.from({ length: 50 }, (_, i) => `large/${100 + i}`);
    for (const [i, key] of keys.entries()) await kv.put(key, new Uint8Array(2 ** 20).fill(i));
    const { entries } = await kv.list({ prefix: 'large/' });
    expect(entries.map(({ value }) => [value.length, value.at(-1)])).toEqual(keys.map((_, i) => [2 ** 20, i]));
    const small = await connectTo([etcd], { maxResponseBytes: 2 ** 20 });
    await expect(small.get('large/100')).rejects.toThrow('maxResponseBytes');

    // With the previous values, this revision needs dozens of fragments.
    await kv.delete({ prefix: 'large/' });
    const revisions: string[][] = [];
    for await (const events of watcher.revisions()) if (revisions.push(events.map(({ key }) => key)) > 50) break;
    expect(revisions).toEqual([...keys.map((key) => [key]), keys]);
  });
});
