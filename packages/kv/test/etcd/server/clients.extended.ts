/** Other people's clients against the server: `etcdctl`, which uses etcd's Go client, and the npm package `etcd3`. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Authority, describeWith, ETCDCTL, OPENSSL, pathOf, testWith } from '@dsys/machine-kit';
import { Etcd3, EtcdLeaseInvalidError, EtcdLockFailedError } from 'etcd3';
import { describe, expect, onTestFinished, test } from 'vitest';
import { startTestEtcd } from '../../../src/etcd-server.ts';
import { eventually } from './harness.ts';

async function start(options = {}) {
  const server = await startTestEtcd(options);
  onTestFinished(() => server.close());
  return server;
}

function etcdctlFor(url: string, ...flags: string[]) {
  const common = ['--endpoints', url, '--dial-timeout', '60s', '--command-timeout', '60s', ...flags];
  return {
    async run(command: string, input = '') {
      const running = promisify(execFile)(pathOf(ETCDCTL), [...common, ...command.split(' ')]);
      running.child.stdin!.on('error', () => undefined).end(input);
      return (await running).stdout.trim();
    },
    /** Starts a command that does not end by itself. */
    follow(command: string) {
      const child = spawn(pathOf(ETCDCTL), [...common, ...command.split(' ')]);
      onTestFinished(() => void child.kill('SIGKILL'));
      let output = '';
      child.stdout.on('data', (chunk) => (output += chunk));
      return { child, output: () => output };
    },
  };
}

describeWith([ETCDCTL], 'etcdctl', () => {
  test('writes, reads history, runs a transaction, compacts and deletes', async () => {
    const { run } = etcdctlFor((await start()).url);
    expect(await run('put fruit/apple red')).toBe('OK');
    expect(await run('txn', 'mod("fruit/apple") = "2"\n\nput fruit/apple green\nput fruit/pear yellow\n\n\n')).toMatch(
      /^SUCCESS/,
    );
    expect(await run('get fruit/ --prefix --order DESCEND')).toBe('fruit/pear\nyellow\nfruit/apple\ngreen');
    expect(await run('get fruit/apple --rev 2 --print-value-only')).toBe('red');
    await run('compaction 3');
    await expect(run('get fruit/apple --rev 2')).rejects.toThrow('required revision has been compacted');
    expect(await run('del fruit/ --prefix')).toBe('2');
  });

  test('watches a key until its lease is revoked', async () => {
    const { run, follow } = etcdctlFor((await start()).url);
    const lease = (await run('lease grant 9000')).split(' ')[1];
    await run(`put session open --lease ${lease}`);
    expect(await run(`lease keep-alive --once ${lease}`)).toContain('TTL(9000)');
    expect(await run(`lease timetolive ${lease} --keys`)).toContain('[session]');
    const watch = follow('watch session --rev 1');
    await run(`lease revoke ${lease}`);
    await eventually(watch.output).toBe('PUT\nsession\nopen\nDELETE\nsession\n\n');
  });

  test('passes a lock on when its holder exits', async () => {
    const { url, member } = await start();
    const { follow } = etcdctlFor(url);
    const first = follow('lock printer');
    await eventually(first.output).toContain('printer/');
    const second = follow('lock printer');
    await eventually(() => member.backend.status().watches).toBe(1);
    expect(second.output()).toBe('');
    first.child.kill('SIGINT');
    await eventually(second.output).toContain('printer/');
  });

  test('finds the URL in the member list, ignores a password, and is told that users are not implemented', async () => {
    const { url } = await start();
    const { run } = etcdctlFor(url);
    expect(await run('member list')).toContain(url);
    // Version 3.4 sends an invalid `:authority` with this call.
    expect(await run('endpoint status')).toContain('3.5.18');
    expect(await run('--user someone:secret put a 1')).toBe('OK');
    expect([await run('user list'), await run('role list')]).toEqual(['', '']);
    await expect(run('role add reader')).rejects.toThrow('Unimplemented');
  });
});

testWith([ETCDCTL, OPENSSL], 'etcdctl connects with a client certificate', async () => {
  const authority = new Authority();
  onTestFinished(() => authority.dispose());
  const { url } = await start({ tls: authority.issue({ names: ['IP:127.0.0.1'], commonName: 'server' }) });
  authority.issue({ commonName: 'client' });
  const flags = Object.entries({ cacert: 'ca.crt', cert: 'c1.crt', key: 'c1.key' }).map(
    ([flag, file]) => `--${flag}=${join(authority.folder, file)}`,
  );
  const { run } = etcdctlFor(url, ...flags);
  expect(await run('put a 1')).toBe('OK');
  expect(await run('endpoint status')).toContain('3.5.18');
});

describe('etcd3', () => {
  async function connect() {
    const client = new Etcd3({ hosts: (await start()).url, grpcOptions: { 'grpc.enable_http_proxy': 0 } });
    onTestFinished(() => client.close());
    return client;
  }

  test('concurrent software transactions lose no update', async () => {
    const client = await connect();
    const increment = () =>
      client.stm({ retries: 100 }).transact(async (tx) => tx.put('n').value(((await tx.get('n').number()) ?? 0) + 1));
    await Promise.all(Array.from({ length: 8 }, increment));
    expect(await client.getAll().prefix('n').strings()).toEqual({ n: '8' });
  });

  test('a watcher sees a key expire with its lease, which is then invalid', async () => {
    const client = await connect();
    const watcher = await client.watch().key('session').withPreviousKV().create();
    const deleted = once(watcher, 'delete');
    const lease = client.lease(3, { autoKeepAlive: false });
    await lease.put('session').value('open');
    expect(`${(await deleted)[1].value}`).toBe('open');
    await watcher.cancel();
    await expect(
      client
        .put('late')
        .value('x')
        .lease(await lease.grant())
        .exec(),
    ).rejects.toBeInstanceOf(EtcdLeaseInvalidError);
  });

  test('a lock excludes a second holder, and an election passes to the next candidate', async () => {
    const client = await connect();
    const lock = await client.lock('printer').ttl(9000).acquire();
    await expect(client.lock('printer').acquire()).rejects.toBeInstanceOf(EtcdLockFailedError);
    await lock.release();

    const election = client.election('chair', 9000);
    const first = await election.campaign('first').wait();
    const second = election.campaign('second');
    const elected = second.wait();
    await first.resign();
    await elected;
    expect(await election.leader('utf8')).toBe('second');
    await second.resign();
  });
});
