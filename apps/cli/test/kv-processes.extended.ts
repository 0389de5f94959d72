/** `dsys kv serve` as real processes, operated with etcdctl. All ports are free ones that the test has chosen. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Authority, describeWith, ETCD, ETCDCTL, OPENSSL, pathOf } from '@dsys/machine-kit';
import { expect, onTestFinished, test, vi } from 'vitest';
import { dsys, file } from './dsys.ts';
import { ADMIN_TOKEN, folder, launch, newAddress, pemFlags, serve, start } from './kv-processes.ts';

const eventually = (check: () => Promise<void>) => vi.waitFor(check, { timeout: 300_000, interval: 100 });

async function etcdctl(url: string, ...args: string[]) {
  const flags = [`--endpoints=${url}`, '--dial-timeout=60s', '--command-timeout=60s'];
  return (await promisify(execFile)(pathOf(ETCDCTL), [...flags, ...args], { env: { ETCDCTL_API: '3' } })).stdout;
}

/** The rows of `etcdctl member list`, by name. */
async function listed(url: string) {
  const rows = (await etcdctl(url, 'member', 'list')).trim().split('\n');
  const fields = rows.map((row) => row.split(', '));
  return Object.fromEntries(
    fields.map(([id, state, name, peer, client, learner]) => [name!, { id: id!, state, peer, client, learner }]),
  );
}

const statusOf = async (url: string) =>
  JSON.parse((await dsys(`kv status --endpoints ${url} --timeout 60 --json`)).out);

async function startThree(cluster: string) {
  const members = { n1: await newAddress(), n2: await newAddress(), n3: await newAddress() };
  const all = await Promise.all(Object.keys(members).map((id) => serve(cluster, id, members)));
  const { leader: name } = await statusOf(all[0]!.url);
  const [a, b] = all.filter(({ id }) => id !== name);
  return { members, all, leader: all.find(({ id }) => id === name)!, a: a!, b: b! };
}

test('dsys kv add cancels a pending removal, so that the dead member can be removed', async () => {
  const { members, leader, a, b } = await startThree('pending');
  const run = (call: string) => dsys(`kv ${call} --yes --endpoints ${leader.url}`);
  await b.stop('SIGKILL');
  const advice = `add "${a.id}" again at ${members[a.id]}`;
  await expect.poll(async () => (await run(`remove ${a.id} --timeout 3`)).err, { timeout: 60_000 }).toContain(advice);
  expect((await run(`remove ${b.id}`)).err).toContain(advice);

  expect(await run(`add ${members[a.id]}`)).toMatchObject({ code: 0, out: `the removal of ${a.id} was cancelled\n` });
  expect(await run(`remove ${b.id}`)).toMatchObject({ code: 0 });
  expect(await dsys(`kv put key value --endpoints ${a.url}`)).toMatchObject({ code: 0 });
});

describeWith([ETCDCTL], 'etcdctl', () => {
  test('adds, promotes, updates and removes members through a follower, and moves the leader', async () => {
    const { members, leader, a, b } = await startThree('members');
    await etcdctl(a.url, 'put', 'k', 'v');
    const address = await newAddress();
    const added = await etcdctl(a.url, 'member', 'add', 'n4', '--learner', `--peer-urls=http://${address}`);
    const id = /^Member +(\w+) added/.exec(added)![1]!;
    expect((await listed(a.url))['']).toMatchObject({ id, state: 'unstarted', learner: 'true' });
    await expect(etcdctl(a.url, 'member', 'promote', id)).rejects.toThrow('in sync with leader');

    const n4 = await serve('members', 'n4', { ...members, n4: address });
    expect(await etcdctl(n4.url, 'get', 'k')).toBe('k\nv\n');
    await etcdctl(a.url, 'member', 'promote', id);
    const promoted = { id, state: 'started', peer: `http://${address}`, client: n4.url, learner: 'false' };
    expect((await listed(a.url))['n4']).toEqual(promoted);

    const moved = await newAddress();
    await etcdctl(a.url, 'member', 'update', id, `--peer-urls=http://${moved}`);
    expect(await n4.stop('SIGINT')).toBe(0);
    const restarted = await serve('members', 'n4', { ...members, n4: moved });
    expect((await listed(restarted.url))['n4']).toEqual({
      ...promoted,
      peer: `http://${moved}`,
      client: restarted.url,
    });

    await etcdctl([leader, a, b, restarted].map(({ url }) => url).join(), 'move-leader', id);
    expect(await statusOf(restarted.url)).toMatchObject({ role: 'leader', memberId: id });

    const before = await listed(a.url);
    await etcdctl(a.url, 'member', 'remove', id);
    expect(await restarted.exited).toBe(0);
    await etcdctl(b.url, 'member', 'remove', before[b.id]!.id);
    expect(await b.exited).toBe(0);
    await etcdctl(a.url, 'put', 'k', 'w');
    expect(Object.keys(await listed(a.url))).toEqual([leader.id, a.id].sort());
  });

  test('saves a snapshot that dsys kv restore turns into a cluster with higher revisions', async () => {
    const { all, leader, a } = await startThree('old');
    await etcdctl(leader.url, 'put', 'kept', 'yes');
    const snapshot = join(folder, 'snapshot.db');
    await etcdctl(a.url, 'snapshot', 'save', snapshot);
    const lost = JSON.parse(await etcdctl(leader.url, 'put', 'lost', 'yes', '-w', 'json')).header.revision;
    await eventually(async () => {
      const hashes = await etcdctl(all.map(({ url }) => url).join(), 'endpoint', 'hashkv');
      expect(new Set(hashes.match(/, \d+/g)).size).toBe(1);
    });
    expect(await leader.stop('SIGTERM')).toBe(0);
    await etcdctl(a.url, 'put', 'lost', 'too');
    await Promise.all(all.map(({ stop }) => stop('SIGKILL')));

    const members = { m1: await newAddress(), m2: await newAddress() };
    const restore = `kv restore ${snapshot} ${join(folder, 'new', 'm1')} --cluster new --id m1 --address ${members.m1}`;
    expect(await dsys(restore)).toMatchObject({ code: 0, err: '' });
    const m1 = await serve('new', 'm1', { m1: members.m1 });
    const { revision } = await statusOf(m1.url);
    expect(revision).toBeGreaterThan(lost + 1);
    expect((await dsys(`kv add ${members.m2} --endpoints ${m1.url}`)).code).toBe(0);
    const m2 = await serve('new', 'm2', members);
    expect(await etcdctl(m2.url, 'get', '', '--prefix')).toBe('kept\nyes\n');
    expect(await statusOf(m2.url)).toMatchObject({ revision, role: 'follower' });
    expect(await listed(m2.url)).toMatchObject({ m1: { client: m1.url }, m2: { client: m2.url } });
  });
});

test('a member with --avoid-leadership passes leadership on by itself', async () => {
  const members = { n1: await newAddress(), n2: await newAddress(), n3: await newAddress() };
  const admins = [await newAddress(), await newAddress(), await newAddress()];
  const [n1, , n3] = await Promise.all(
    Object.keys(members).map((id, i) =>
      serve('home', id, members, '--admin', admins[i]!, ...(id === 'n1' ? [] : ['--avoid-leadership'])),
    ),
  );
  await eventually(async () => {
    await dsys(`raft transfer n3 --url ${admins.map((admin) => `http://${admin}`)}`, { env: ADMIN_TOKEN });
    expect(await statusOf(n3!.url)).toMatchObject({ role: 'leader' });
  });

  await n3!.printed(/because this member sets avoidLeadership/);
  await eventually(async () => expect(await statusOf(n1!.url)).toMatchObject({ role: 'leader' }));
});

test('SIGTERM stops a member that is waiting for the others', async () => {
  const member = launch('waiting', 'n1', { n1: await newAddress(), n2: await newAddress() });
  await member.printed(/waiting for n2/);
  expect(await member.stop('SIGTERM')).toBe(0);
});

describeWith([OPENSSL], 'TLS', () => {
  test('members use certificates, and only a client with one is served', async () => {
    const authority = new Authority();
    onTestFinished(() => authority.dispose());
    const flagsOf = (name: string, prefix = '--') =>
      pemFlags(name, authority.issue({ names: [`DNS:${name}`, 'IP:127.0.0.1'], commonName: name }), prefix);
    const members = { n1: await newAddress(), n2: await newAddress() };
    const server = flagsOf('server');
    const [{ url }] = await Promise.all([
      serve('tls', 'n1', members, ...flagsOf('n1', '--peer-'), ...server),
      serve('tls', 'n2', members, ...flagsOf('n2', '--peer-'), ...server),
    ]);
    const [put, client] = [`kv put k v --endpoints ${url}`.split(' '), flagsOf('client')];
    expect(await dsys([...put, ...client, '--timeout', '60'])).toMatchObject({ code: 0, err: '' });
    expect(await dsys([...put, ...client.slice(-2), '--timeout', '1'])).toMatchObject({ code: 3, out: '' });
  });

  test('changed files are reloaded, SIGHUP reloads them too, and invalid files are not used', async () => {
    const authority = new Authority();
    onTestFinished(() => authority.dispose());
    const issue = () => authority.issue({ names: ['DNS:n1', 'IP:127.0.0.1'], commonName: 'n1' });
    const own = { ...issue(), crl: authority.revoke() };
    const flags = [...pemFlags('own', own), ...pemFlags('own', own, '--peer-'), '--create', 'if-all-empty'];
    const member = await serve('reload', 'n1', { n1: await newAddress() }, ...flags);
    const put = async (client: object, timeout: number) =>
      (
        await dsys([
          ...`kv put k v --endpoints ${member.url} --timeout ${timeout}`.split(' '),
          ...pemFlags('user', client),
        ])
      ).code;
    const client = issue();
    void member.stop('SIGHUP');
    await member.printed(/reloaded the certificates of the peer port.*reloaded the certificates of the client port/s);
    file('own.crl', '');
    await member.printed(/kept the old certificates of the client port: --crl must be/);
    expect(await put(client, 60)).toBe(0);
    pemFlags('own', { ...issue(), crl: authority.revoke(client.cert) });
    await member.printed(/kept the old.*reloaded the certificates of the client port/s);
    expect([await put(client, 1), await put(issue(), 60)]).toEqual([3, 0]);
    expect(await member.stop('SIGTERM')).toBe(0);
  });
});

describeWith([ETCD, ETCDCTL], 'a real etcd', () => {
  test('the commands work with a user and password, and its backup is restored only with --drop-auth', async () => {
    const [url, peer] = [`http://${await newAddress()}`, `http://${await newAddress()}`];
    const flags = `--data-dir=${join(folder, 'etcd')} --listen-client-urls=${url} --advertise-client-urls=${url} --listen-peer-urls=${peer} --initial-advertise-peer-urls=${peer} --initial-cluster=default=${peer} --bcrypt-cost=4`;
    await start(pathOf(ETCD), flags.split(' ')).printed(/ready to serve client requests/);
    for (const command of ['user add root:pass', 'user grant-role root root', 'auth enable'])
      await etcdctl(url, ...command.split(' '));
    const kv = (call: string, password = 'pass') =>
      dsys(`kv ${call} --endpoints ${url} --user root --timeout 60`, { env: { DSYS_KV_PASSWORD: password } });
    expect((await kv('put k v')).code).toBe(0);
    expect((await kv(`get k --password-file ${file('password', 'pass\n')}`, 'wrong')).out).toBe('v\n');
    expect(await kv('get k', 'wrong')).toMatchObject({ code: 3, err: expect.stringContaining('password') });
    expect(await kv('status')).toMatchObject({ code: 0, out: expect.stringContaining('leader default, 1 member') });
    const backup = join(folder, 'etcd.db');
    expect((await kv(`backup ${backup}`)).code).toBe(0);
    const restore = `kv restore ${backup} ${join(folder, 'moved')} --cluster c --id n1 --address 127.0.0.1:7000`;
    expect(await dsys(restore)).toMatchObject({ code: 2, err: expect.stringContaining('--drop-auth must be set') });
    expect(await dsys(`${restore} --drop-auth`)).toMatchObject({ code: 0, out: expect.stringContaining('1 key') });
  });
});
