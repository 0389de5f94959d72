/** `dsys kv` in this process. Every call names an endpoint that the test has started, never the default port. */
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { FORMAT_LEVEL } from '@dsys/core/service/internal';
import { cron } from '@dsys/kv';
import { startTestEtcd } from '@dsys/kv/etcd-server';
import { newFolder } from '@dsys/machine-kit';
import { freePort, portOf } from '@dsys/machine-kit/ports';
import { describe, expect, onTestFinished, test } from 'vitest';
import { mayDial } from '../src/commands/kv/member-statuses.ts';
import { dsys, file, type Given } from './dsys.ts';
import { running } from './running.ts';

const folder = newFolder('dsys-kv-');
let paths = 0;
const newPath = () => join(folder, `${++paths}`);

async function endpoint(options: Parameters<typeof startTestEtcd>[0] = {}) {
  const etcd = await startTestEtcd(options);
  onTestFinished(() => etcd.close());
  const kv = (call: string | string[], given: Given = {}) =>
    dsys(['kv', ...(typeof call === 'string' ? call.split(' ') : call)], {
      ...given,
      env: { DSYS_KV_ENDPOINTS: etcd.url },
    });
  return { kv, member: etcd.member, url: etcd.url };
}

/** Listens on a port, and closes every connection. */
async function occupied() {
  const server = createServer((socket) => socket.destroy()).listen(await freePort(), '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close());
  return portOf(server);
}

test('every command has examples and --json', { tags: 'extended' }, async () => {
  const names = [...(await dsys('kv --help')).out.matchAll(/^ {2}(\w+) \[options\]/gm)].map(([, name]) => name);
  expect(names.join(' ')).toBe(
    'dev serve get put del watch jobs locks leases services status members add promote remove repair backup restore export',
  );
  for (const name of names) expect((await dsys(`kv ${name} --help`)).out).toMatch(/--json[\s\S]*Examples:\n {2}#/);
});

describe('keys', () => {
  test('put, get and del work on one key and on a prefix', { tags: 'extended' }, async () => {
    const { kv } = await endpoint();
    expect(await kv('put a/1 one')).toEqual({ code: 0, out: 'written at revision 2\n', err: '' });
    await kv('put a/2 --value-file -', { stdin: 'two\nlines' });
    await kv('put a/1 uno');
    await kv('put b x');
    expect((await kv('get a/2')).out).toBe('two\nlines\n');
    expect((await kv('get a/1 --revision 2')).out).toBe('one\n');
    expect((await kv('get a/ --prefix')).out).toBe('a/1\tuno\na/2\ttwo\\u{a}lines\n');
    expect((await kv(['get', '', '--prefix', '--keys-only', '--limit', '2'])).out).toBe('a/1\na/2\n');
    expect((await kv('del a/ --prefix')).out).toBe('2 keys deleted\n');
    expect(await kv('get a/1')).toEqual({ code: 1, out: '', err: 'dsys: there is no key a/1\n' });
    expect(JSON.parse((await kv('del --all --json')).out)).toEqual({
      kind: 'dsys-kv-deleted',
      version: 1,
      deleted: 1,
      revision: 7,
    });
  });

  test('a key with --ttl outlives the command', { tags: 'extended' }, async () => {
    const { kv, member } = await endpoint();
    const { lease } = JSON.parse((await kv('put k v --ttl 600 --json')).out);
    expect(JSON.parse((await kv('get k --json')).out)).toMatchObject({ key: 'k', value: 'v', lease });
    expect(await member.backend.leaseStatus(BigInt(`0x${lease}`), false)).toMatchObject({ ttlSeconds: 600 });
  });

  test('control characters are escaped in every output, except that of --raw in a pipe', async () => {
    const { kv, member } = await endpoint();
    const text = 'k\u001b[2J\u009b\u007f\r\u202e\u{e0001}';
    await member.put(text, text);
    await member.put('binary', Uint8Array.of(0xff, 0x9b));
    const watch = running((given) => kv('watch k --prefix --from-revision 1', given));
    const outputs = [await watch.printed('\n')];
    for (const flags of [[], ['--prefix'], ['--keys-only'], ['--json']])
      outputs.push((await kv(['get', text, ...flags])).out);
    for (const output of outputs) expect(output).toMatch(/^[ -~\t]+\n$/);
    expect(JSON.parse(outputs.at(-1)!)).toMatchObject({ key: text, value: text });
    expect(JSON.parse((await kv('get binary --json')).out).valueHex).toBe('ff9b');
    expect((await kv(['get', text, '--raw'])).out).toBe(text);
    expect(await kv(['get', text, '--raw'], { isTTY: true })).toMatchObject({ code: 2, out: '' });
  });

  test('watch prints changes until Ctrl-C, and names the oldest revision after a compaction', async () => {
    const { kv, member } = await endpoint();
    const watch = running((given) => kv('watch k --from-revision 2', given));
    await member.put('k', 'v');
    await member.delete('k');
    expect(await watch.printed('delete')).toBe('2\tput\tk\tv\n3\tdelete\tk\n');
    expect(await watch.stop()).toMatchObject({ code: 130, err: '' });
    await member.backend.compact(3);
    expect(await kv('watch k --from-revision 2')).toMatchObject({
      code: 3,
      err: expect.stringContaining('revision is 3'),
    });
  });

  test.each<[string[], number, string]>([
    [['put', 'k'], 2, 'put needs exactly one value'],
    [['put', 'k', '--value-file', newPath()], 3, 'there is no file'],
    [['put', 'k', 'x'.repeat(2_000_000)], 3, 'too large'],
    [['del', '', '--prefix'], 2, 'Only --all deletes every key'],
    [['get', 'k', '--revision', '99'], 3, 'future revision'],
    [['get', 'k', '--user', 'me'], 2, 'set DSYS_KV_PASSWORD'],
    [['get', 'k', '--cert', 'me.crt'], 2, '--cert requires --key'],
    [['get', 'k', '--ca', newPath()], 3, 'there is no file'],
    [['get', 'k', '--endpoints', 'ftp://'], 2, '--endpoints must be'],
    [['promote', 'n9'], 2, 'n9 is not a member'],
    [['remove', 'local'], 2, 'Add --yes'],
  ])('mistake %# exits with its code and cause', async (call, code, cause) => {
    const { kv } = await endpoint();
    expect(await kv(call)).toMatchObject({ code, out: '', err: expect.stringContaining(cause) });
  });
});

describe('status', () => {
  test('prints a warning near the quota, and exits with 1 at the quota', async () => {
    const { kv, member } = await endpoint({ quotaBytes: 10_000 });
    expect((await kv('status --fail-on-warning')).code).toBe(0);
    await member.put('a', new Uint8Array(8_500));
    for (const flags of ['', ' --json', ' --watch'])
      expect((await kv(`status --fail-on-warning${flags}`)).code).toBe(1);
    const near = await kv('status');
    expect(near).toMatchObject({ code: 0, out: expect.stringContaining('warning by local: The store is nearly full') });
    expect(near.out).toMatch(/leader local, 1 member\n[\s\S]*local +leader +\d+ +2 +8\.\d kB +ready/);
    await kv(['put', 'b', 'x'.repeat(5_000)]);
    expect(await kv('status')).toMatchObject({
      code: 1,
      out: expect.stringMatching(/NOSPACE[\s\S]*The store is full/),
    });
  });

  test.each([
    ['https://b.example:2379', 'https://a.example:2379', true],
    ['http://b.example:2379', 'https://a.example:2379', false],
    ['http://127.0.0.1:2379', 'http://a.example:2379', false],
    ['http://[::1]:2380', 'http://localhost:2379', true],
    ['no URL', 'http://localhost:2379', false],
  ])('the URL %s, advertised by %s, is used: %s', (advertised, listed, isUsed) => {
    expect(mayDial(advertised, listed)).toBe(isUsed);
  });

  test('exits with 1 for an endpoint that is down, and for endpoints of two clusters', {
    tags: 'extended',
  }, async () => {
    const [one, other, down] = [await endpoint(), await endpoint(), `127.0.0.1:${await occupied()}`];
    const mixed = await one.kv(`status --endpoints ${one.url},${other.url}`);
    expect(mixed).toMatchObject({ code: 1, out: expect.stringContaining('it belongs to another cluster') });
    expect(await one.kv(`status --endpoints ${down} --timeout 0.1`)).toMatchObject({
      code: 1,
      err: expect.stringContaining(down),
    });
    expect((await one.kv(`get k --endpoints ${down} --timeout 0.1`)).code).toBe(3);
  });
});

test('members lists an invitation until it is removed', async () => {
  const { kv } = await endpoint();
  const { memberId } = JSON.parse((await kv('add 127.0.0.1:1 --learner --json')).out);
  expect((await kv('members')).out).toMatch(new RegExp(`\\(not started\\) +${memberId} +learner +http://127.0.0.1:1 `));
  expect(await kv(`promote ${memberId}`)).toMatchObject({
    code: 3,
    err: expect.stringContaining('in sync with leader'),
  });
  expect((await kv(`remove ${memberId} --yes`)).code).toBe(0);
  expect(JSON.parse((await kv('members --json')).out)).toMatchObject({ kind: 'dsys-kv-member', name: 'local' });
});

test('backup never overwrites a file, and restore names what is wrong and leaves nothing behind', {
  tags: 'extended',
}, async () => {
  const { kv } = await endpoint();
  const [backup, dir] = [newPath(), newPath()];
  await kv('put k v');
  expect((await kv(['backup', backup])).code).toBe(0);
  expect(await kv(['backup', backup])).toMatchObject({ code: 3, err: expect.stringContaining('already exists') });
  expect(readdirSync(folder).filter((name) => name.endsWith('.part'))).toEqual([]);
  const restore = (from: string, to = dir, cluster = 'new') =>
    dsys(`kv restore ${from} ${to} --cluster ${cluster} --id n1 --address 127.0.0.1:7000`);
  const failures = [
    [await restore(file('cut.backup', readFileSync(backup).subarray(0, -5))), 3, 'trailer is cut short'],
    [await restore(newPath()), 3, 'there is no file'],
    [await restore(backup, dir, 'kv'), 2, '--cluster must be different'],
    [await restore(backup, folder), 2, '<folder> must be an empty directory'],
    [await restore(backup, join(backup, 'below')), 3, "can't be written"],
  ] as const;
  for (const [ended, code, cause] of failures)
    expect(ended).toMatchObject({ code, err: expect.stringContaining(cause) });
  expect(existsSync(dir)).toBe(false);
  expect((await restore(backup)).out).toContain(
    `dsys kv serve --cluster new --id n1 --dir ${dir} --members n1=127.0.0.1:7000\n`,
  );
});

test('export writes a snapshot in etcd’s format, which restore accepts', { tags: 'extended' }, async () => {
  const { kv } = await endpoint();
  const [backup, snapshot] = [newPath(), newPath()];
  await kv('put k v');
  await kv(['backup', backup]);
  expect((await kv(['export', backup, snapshot])).out).toContain('1 key and 0 leases');
  const failures = [
    [backup, snapshot, 'already exists'],
    [snapshot, newPath(), 'already a snapshot of etcd'],
    [newPath(), newPath(), 'there is no file'],
  ] as const;
  for (const [from, to, cause] of failures)
    expect(await kv(['export', from, to])).toMatchObject({ code: 3, err: expect.stringContaining(cause) });
  const restored = await kv(`restore ${snapshot} ${newPath()} --cluster new --id n1 --address 127.0.0.1:7000`);
  expect(restored.out).toMatch(/from +etcd\n +holds +1 key/);
});

test('etcdctl’s variables cause warnings, and do not change the target', async () => {
  const [ours, other] = [await endpoint(), await endpoint()];
  const env = { DSYS_KV_ENDPOINTS: ours.url, ETCDCTL_ENDPOINTS: other.url, ETCDCTL_API: '3' };
  const { err } = await dsys('kv put k v', { env });
  expect(err).toBe('dsys: ETCDCTL_ENDPOINTS is ignored: use --endpoints or DSYS_KV_ENDPOINTS\n');
  expect([ours.member.status().keys, other.member.status().keys]).toEqual([1, 0]);
});

describe('serve', () => {
  async function serve(flags: string, given?: Given) {
    const listen = /--listen(?:-client-urls)? /.test(flags) ? '' : '--listen 127.0.0.1:0';
    const rest = flags.replace('PEER', `127.0.0.1:${await freePort()}`);
    return dsys(`kv serve --cluster c --id n1 --dir ${newPath()} ${listen} ${rest}`, given);
  }

  test.each([
    ['--members n1', 2, 'not of the form ID=HOST:PORT'],
    ['--members n1', 2, 'as n1=10.0.0.1:2380, with commas between them.'],
    ['--members n1=PEER,n2=127.0.0.1:2n3=127.0.0.1:3', 2, 'Put a comma between the members'],
    ['--members n1=PEER,n2=127.0.0.1:2;n3=127.0.0.1:3', 2, 'Put a comma between the members'],
    ['--members n1=PEER n2=127.0.0.1:2', 2, 'too many arguments'],
    ['--members n1=127.0.0.1:2,n2=127.0.0.1:2', 2, 'different from the address of "n1"'],
    ['--members n1=PEER --member-names n*', 2, 'It requires --peer-cert'],
    [
      '--members n1=PEER --peer-cert package.json --peer-key package.json --peer-ca package.json',
      2,
      '--peer-ca must be PEM',
    ],
    [`--members n1=PEER --max-format-level ${FORMAT_LEVEL + 1}`, 2, '--max-format-level'],
    ['--members n1=PEER --max-format-level 7', 2, '--max-format-level must be at least 8'],
    ['--members n2=PEER', 2, "--id must be this node's key"],
    ['--members n1=PEER', 3, 'add --create if-all-empty'],
    ['--members n1=PEER --peer-listen 0.0.0.0:1', 2, 'set --secret-file or DSYS_KV_SECRET'],
    ['--members n1=PEER --listen 0.0.0.0:0', 2, 'add --cert, --key and --ca'],
    ['--members n1=PEER --peer-cert a --peer-key b', 2, '--peer-cert requires --peer-ca'],
    ['--members n1=PEER --crl a', 2, '--crl requires --ca'],
    ['--members n1=PEER --client-cert-auth', 2, 'Add --cert, --key and --ca'],
    ['--members n1=PEER --peer-cert-allowed-cn a', 2, 'no equivalent'],
    ['--members n1=PEER --listen-client-urls https://127.0.0.1:0', 2, 'Add --cert and --key'],
    ['--members n1=PEER --listen-client-urls http://127.0.0.1:0,http://[::1]:0', 2, 'not a single'],
    ['--members n1=PEER --auto-compaction-retention 1d', 2, 'not a duration'],
    ['--members n1=PEER --auto-compaction-retention 0 --history-bytes 1', 2, '--manual-compaction'],
    ['--members n1=PEER --auto-compaction-mode revision', 2, 'periodic'],
    ['--initial-cluster n1=https://PEER', 2, 'Add --peer-cert'],
    ['--members n1=PEER --secret abc', 2, "unknown option '--secret'"],
  ])('%s is refused', async (flags, code, cause) => {
    expect(await serve(flags)).toMatchObject({ code, out: '', err: expect.stringContaining(cause) });
  });

  test.each([FORMAT_LEVEL])(
    '--max-format-level %i limits the level, as the admin API reports',
    { tags: 'extended' },
    async (max) => {
      const admin = `127.0.0.1:${await freePort()}`;
      const flags = `--members n1=PEER --create if-all-empty --election-timeout-ms 50 --admin ${admin} --json`;
      await running((given) => serve(`${flags} --max-format-level ${max}`, given)).printed('dsys-kv-serving');
      const status = async () => (await fetch(`http://${admin}/status`)).json();
      await expect.poll(status, { timeout: 60_000 }).toMatchObject({ service: { formatLevel: { active: max, max } } });
    },
  );

  test.each(['CLIENT_CERT_AUTH', 'TRUSTED_CA_FILE', 'PEER_CLIENT_CERT_AUTH', 'CLIENT_CRL_FILE', 'CONFIG_FILE'])(
    'ETCD_%s prevents a start without that protection',
    async (name) => {
      const ended = await serve('--members n1=PEER', { env: { [`ETCD_${name}`]: 'true' } });
      expect(ended).toMatchObject({ code: 2, err: expect.stringContaining(`ETCD_${name} restricts access`) });
    },
  );

  test('etcd’s flags start a member, and its variables only cause warnings', { tags: 'extended' }, async () => {
    const [peer, url] = [`http://127.0.0.1:${await freePort()}`, `http://127.0.0.1:${await freePort()}`];
    const call = [
      `kv serve --name=e1 --data-dir ${newPath()} --initial-cluster e1=${peer} --initial-cluster-token moved`,
      `--initial-cluster-state new --listen-peer-urls ${peer} --listen-client-urls ${url} --client-cert-auth=false`,
      '--election-timeout 50 --max-txn-ops 200 --quota-backend-bytes 0 --auto-compaction-retention 1h30m --snapshot-count 5',
    ].join(' ');
    const member = running((given) => dsys(call, { ...given, env: { ETCD_NAME: 'other', ETCD_AUTO_TLS: 'false' } }));
    await member.printed(`e1 of moved serves ${url}`);
    async function txnStatus(length: number) {
      const success = Array.from({ length }, (_, i) => ({ request_put: { key: btoa(`key${i}`) } }));
      return (await fetch(`${url}/v3/kv/txn`, { method: 'POST', body: JSON.stringify({ success }) })).status;
    }
    expect([await txnStatus(200), await txnStatus(201)]).toEqual([200, 400]);
    expect((await member.stop()).err).toMatch(/--snapshot-count is ignored.*ETCD_NAME is ignored: use --id/s);
  });

  test('DSYS_METRICS_TOKEN allows metrics, but no backup', { tags: 'extended' }, async () => {
    const admin = `127.0.0.1:${await freePort()}`;
    const env = { DSYS_ADMIN_TOKEN: 'token-of-the-admin', DSYS_METRICS_TOKEN: 'token-of-the-scraper' };
    const flags = `--members n1=PEER --create if-all-empty --election-timeout-ms 50 --admin ${admin}`;
    await running((given) => serve(flags, { ...given, env })).printed('serves');
    const headers = { authorization: `Bearer ${env.DSYS_METRICS_TOKEN}` };
    const get = async (route: string) => (await fetch(`http://${admin}/${route}`, { headers })).status;
    expect([await get('metrics'), await get('backup')]).toEqual([200, 403]);
  });

  test('a short secret is refused without being printed', async () => {
    const { code, err } = await serve('--members n1=PEER', { env: { DSYS_KV_SECRET: 'hunter2' } });
    expect([code, err.includes('hunter2')]).toEqual([2, false]);
    expect(err).toContain('the secret must be 32 or more random characters');
  });

  test('a client port that is in use is reported', { tags: 'extended' }, async () => {
    const ended = await serve(`--members n1=PEER --create if-all-empty --listen 127.0.0.1:${await occupied()}`);
    expect(ended).toMatchObject({ code: 3, err: expect.stringContaining('in use') });
  });
});

test('dev replaces a port that is in use, prints commands that work, and deletes its data on Ctrl-C', {
  tags: 'extended',
}, async () => {
  const port = await occupied();
  const before = new Set(readdirSync(join(folder, '..')));
  const dev = running((given) => dsys(`kv dev --port ${port}`, given));
  const guide = await dev.printed('etcdctl');
  const env = { DSYS_KV_ENDPOINTS: /export DSYS_KV_ENDPOINTS=(\S+)/.exec(guide)![1]! };
  const outputs: string[] = [];
  for (const [, call] of guide.matchAll(/^ {2}dsys (kv (?!watch).*)$/gm))
    outputs.push((await dsys(call!, { env })).out);
  expect(outputs).toEqual(['written at revision 2\n', 'hello\n', expect.stringMatching(/leader n\d, 3 members/)]);
  expect(await dev.stop()).toMatchObject({ code: 0, err: expect.stringContaining(`port ${port} is in use`) });
  expect(
    readdirSync(join(folder, '..')).filter((name) => name.startsWith('dsys-kv-dev-') && !before.has(name)),
  ).toEqual([]);
});

test('jobs shows schedules, last runs and errors, with control characters escaped', async () => {
  const { kv, member } = await endpoint();
  expect((await kv('jobs')).err).toContain('there are no jobs');
  cron(member, 'future', '0 0 3 1 1 * 2999', () => {}, { timeZone: 'Europe/Berlin' });
  await new Promise((onError) =>
    member.every('mail\x1b', 2 ** 42, () => Promise.reject(new Error('no\x1b[2J route')), { onError }),
  );
  await member.withLock('mail\x1b', () => {});
  const { out } = await kv('jobs');
  expect(out).toMatch(/future +0 0 3 1 1 \* 2999 \(Europe\/Berlin\) +–/);
  expect(out).toMatch(/1970-01-01T00:00:00Z +failed +1 of 1 +local .* s +–\n\nmail.*: no.* route\n$/);
  expect(out).not.toContain('\x1b');
  expect(JSON.parse((await kv('jobs mail --json')).out)).toMatchObject({
    kind: 'dsys-kv-job',
    lastRun: { outcome: 'failed' },
  });
});

test('locks shows holders, waiters and free semaphores', async () => {
  const { kv, member } = await endpoint();
  expect((await kv('locks')).err).toContain('no lock is held');
  const lease = await member.lease({ ttlSeconds: 600 });
  const lock = await member.lock('migrate', { ttlSeconds: 600 });
  const permit = await member.semaphore('exports', 3).acquire({ ttlSeconds: 600 });
  await member.semaphore('idle', 1).setLimit(2);
  await member.put(`migrate/${lease.id.toString(16)}`, 'other\x1b', { lease });
  const { out } = await kv('locks');
  expect(out).toMatch(
    /exports +3 +holds slot 0 +local.*\n +idle +2 +free.*\n +migrate +– +holds +local.*\n +migrate +– +waits +other/,
  );
  expect(out).not.toContain('\x1b');
  expect(JSON.parse((await kv('locks migrate --json')).out)).toMatchObject({
    kind: 'dsys-kv-lock',
    holders: [{ token: lock.token }],
    waiters: [{ lease: lease.id.toString(16) }],
  });
  await Promise.all([lock.release(), permit.release()]);
});

test('leases shows times and keys, with control characters escaped', { tags: 'extended' }, async () => {
  const { kv, member } = await endpoint();
  expect((await kv('leases')).err).toContain('there are no leases');
  const lease = await member.lease({ ttlSeconds: 600 });
  for (const key of ['a\x1b', 'b', 'c', 'd']) await member.put(key, '', { lease });
  expect((await kv('leases')).out).toMatch(/ 600 s +\d+ s +a\\u\{1b\}, b, c, and 1 more\n$/);
  const listed = JSON.parse((await kv('leases --json')).out);
  expect(listed).toMatchObject({ kind: 'dsys-kv-lease', lease: lease.id.toString(16), keys: { length: 4 } });
  await Promise.all(Array.from({ length: 130 }, () => member.backend.grantLease(600, 0n)));
  expect(new Set((await kv('leases --json')).out.match(/"lease":"\w+"/g)).size).toBe(131);
});

test('services shows registered instances, but no locks, permits or permanent keys', async () => {
  const { kv, member } = await endpoint();
  const timing = { ttlSeconds: 600 };
  const held = [await member.lock('migrate', timing), await member.semaphore('exports', 3).acquire(timing)];
  await member.put('config/theme', 'dark');
  expect((await kv('services')).err).toContain('no service is registered');
  await member.register('cache/eu', 'c1', 'x\x1b', timing);
  await member.register('api', 'a1', 'a.example:80', timing);
  expect((await kv('services')).out).toMatch(
    /value\n +api +a1 +\w+ +a.example:80\n +cache\/eu +c1 +\w+ +x\\u\{1b\}\n$/,
  );
  expect(JSON.parse((await kv('services api/ --json')).out)).toMatchObject({
    kind: 'dsys-kv-service',
    name: 'api',
    instances: [{ id: 'a1', value: 'a.example:80' }],
  });
  await Promise.all(held.map((each) => each.release()));
});
