/** TLS and etcd's users, against a real etcd. */
import { Authority, describeWith, ETCD, ETCDCTL, OPENSSL } from '@dsys/machine-kit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Etcd, etcdctl, startEtcd } from '../processes.ts';
import { connectTo, timesOutWith } from '../scripted-etcd.ts';

describeWith([ETCD, OPENSSL], 'TLS', () => {
  let authority: Authority;
  let other: Authority;
  let etcd: Etcd;
  beforeAll(async () => {
    [authority, other] = [new Authority(), new Authority()];
    etcd = await startEtcd({
      tls: authority.issue({ names: ['IP:127.0.0.1', 'DNS:etcd.example'], commonName: 'etcd' }),
    });
  });
  afterAll(async () => {
    await etcd?.close();
    for (const each of [authority, other]) each?.dispose();
  });
  const client = () => authority.issue({ commonName: 'client' });

  test('a client with a certificate connects, by address or by server name, with or without a scheme', async () => {
    const writer = await connectTo([etcd], { tls: client() });
    const reader = await connectTo([{ url: `127.0.0.1:${etcd.port}` }], {
      tls: { ...client(), servername: 'etcd.example' },
    });
    await writer.put('k', 'v');
    expect(await reader.getText('k')).toBe('v');
  });

  test.each([
    ['an unknown CA', () => ({ ...client(), ca: other.ca }), 'set tls.ca'],
    ['a wrong server name', () => ({ ...client(), servername: 'other.example' }), 'set tls.servername'],
    ['no client certificate', () => ({ ca: authority.ca }), 'set tls.cert and tls.key'],
    [
      'a client certificate from another CA',
      () => ({ ...other.issue({ commonName: 'x' }), ca: authority.ca }),
      'set tls.cert and tls.key',
    ],
  ])('%s is reported with its remedy', async (_, tls, remedy) => {
    await expect(connectTo([etcd], { tls: tls() })).rejects.toMatchObject({
      code: 'rejected',
      message: expect.stringContaining(remedy),
    });
  });

  test('plaintext to a TLS port is reported with its remedy', async () => {
    await timesOutWith(/requires https|needs TLS/, (options) =>
      connectTo([{ url: `127.0.0.1:${etcd.port}` }], options),
    );
  });
});

describeWith([ETCD, ETCDCTL], 'users', () => {
  const app = { username: 'app', password: 'pässword' };
  let etcd: Etcd;
  const root = (command: string) => etcdctl(etcd.url, '--user=root:root', ...command.split(' '));
  beforeAll(async () => {
    etcd = await startEtcd({ flags: ['--bcrypt-cost=4'] });
    for (const command of [
      'user add root:root',
      'user grant-role root root',
      `user add app:${app.password}`,
      'role add app',
      'role grant-permission app --prefix readwrite app/',
      'user grant-role app app',
    ])
      await etcdctl(etcd.url, ...command.split(' '));
  });
  afterAll(() => etcd?.close());

  test('credentials that were not needed at first are used once authentication is enabled', async () => {
    const kv = await connectTo([etcd], app);
    await kv.put('outside', '');
    await etcdctl(etcd.url, 'auth', 'enable');
    await kv.put('app/a', '');
    await expect(kv.put('outside', '')).rejects.toThrow('permission denied');
  });

  test('a wrong or missing password is reported with its remedy', async () => {
    await expect(connectTo([etcd], { ...app, password: 'wrong' })).rejects.toThrow('check username and password');
    await expect((await connectTo([etcd])).get('app/a')).rejects.toThrow('set username and password');
  });

  test('a watch outside the permitted keys is refused', async () => {
    const kv = await connectTo([etcd], app);
    await expect(kv.watch({ prefix: 'outside', fromRevision: 1 }).ready).rejects.toThrow('permission denied');
  });

  test('a lock works if only the keys under its name are permitted', async () => {
    await root('role grant-permission app --prefix readwrite mutex/');
    expect(await (await connectTo([etcd], app)).withLock('mutex', () => 'held')).toBe('held');
  });

  test('a job runs with a warning if the copy of its claim is outside the permitted keys', async () => {
    const warnings: unknown[] = [];
    const kv = await connectTo([etcd], {
      ...app,
      log: (level, _, fields) => level === 'warn' && warnings.push(fields),
    });
    await new Promise((resolve, onError) => kv.namespace('app/').every('job', 3_600_000, resolve, { onError }));
    expect(warnings).toMatchObject([{ key: '.dsys/claims/app/job' }]);
  });

  test('calls, watches and locks continue after etcd has invalidated the token', async () => {
    const kv = await connectTo([etcd], app);
    const invalidate = () =>
      etcdctl(etcd.url, '--user=root:root', 'auth', 'disable').then(() => etcdctl(etcd.url, 'auth', 'enable'));
    const older = kv.watch({ key: 'app/b' });
    await older.ready;
    await invalidate();
    // With a start revision, opening the watch is the first use of the old token.
    const newer = kv.watch({ key: 'app/b', fromRevision: 1 });
    await newer.ready;
    await invalidate();
    await root('role add another');
    await kv.withLock('app/lock', () => kv.put('app/b', 'v'));
    for (const watcher of [older, newer])
      expect((await watcher[Symbol.asyncIterator]().next()).value).toMatchObject({ key: 'app/b' });
  });

  test('TLS to a plaintext port is reported with its remedy', async () => {
    await timesOutWith(/uses? TLS/, (options) => connectTo([{ url: `https://127.0.0.1:${etcd.port}` }], options));
  });
});
