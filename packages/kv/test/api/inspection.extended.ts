/** Loggers and error reporters print whole objects. No object that an application holds may show a credential. */
import { join } from 'node:path';
import { inspect } from 'node:util';
import { listenForClients, openClient } from '@dsys/core/clients';
import { Authority, describeWith, newFolder, OPENSSL } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { connect, replicate } from '@dsys/raft/service';
import { openTcp } from '@dsys/transport/tcp';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { connectKv } from '../../src/etcd-client.ts';
import { serveEtcd } from '../../src/etcd-server.ts';
import { openKv } from '../../src/index.ts';

const folder = newFolder('dsys-inspection-');
const secretOf = (name: string) => `confidential-${name}-0123456789abcdefghijklmnopqrstuvwxyz`;
const newAddress = async () => `127.0.0.1:${await freePort()}`;

/** Returns the lines of the value's deepest printout that have a secret, a private key, or a key derived from a secret. */
const leaksIn = (value: unknown): string[] =>
  inspect(value, { depth: null, showHidden: true, showProxy: true })
    .split('\n')
    .filter((line) => /confidential|BEGIN PRIVATE KEY|psk: /.test(line))
    .map((line) => line.trim());

async function opened<T extends { close(): unknown }>(opening: Promise<T> | T): Promise<T> {
  const resource = await opening;
  onTestFinished(async () => void (await resource.close()));
  return resource;
}

describeWith([OPENSSL], 'util.inspect', () => {
  let authority: Authority;
  beforeAll(() => {
    authority = new Authority();
  });
  afterAll(() => authority.dispose());
  const certificateOf = (id: string) => authority.issue({ names: [`DNS:${id}`, 'IP:127.0.0.1'], commonName: id });

  test.each([
    ['secrets', () => ({ secret: secretOf('node') })],
    ['certificates', (id: string) => ({ tls: { ...certificateOf(id), passphrase: secretOf('key') } })],
  ])('shows no credential of a service or its client with %s', async (name, securityOf) => {
    const members = { n1: await newAddress(), n2: await newAddress() };
    const definition = { state: {}, commands: { touch() {} } };
    const start = async (id: string) => {
      const admin = { listen: await newAddress(), token: secretOf('admin') };
      const dir = join(folder, name, id);
      return opened(replicate({ ...definition, name, id, members, dir, admin, log() {}, ...securityOf(id) }));
    };
    const [db] = await Promise.all([start('n1'), start('n2')]);
    const client = await opened(connect<typeof definition>({ name, members, ...securityOf('web') }));
    await client.call.touch();
    const server = await opened(listenForClients({ node: db.node, tls: certificateOf('n1') }));
    const headers = { authorization: secretOf('header') };
    const httpClient = await opened(openClient({ nodes: { n1: server.url }, tls: certificateOf('web'), headers }));
    expect([db, client, server, httpClient].map(leaksIn)).toEqual([[], [], [], []]);
  });

  test('shows no credential of a connected TCP transport', async () => {
    const addresses = { n1: await newAddress(), n2: await newAddress() };
    const open = (self: 'n1' | 'n2', peer: 'n1' | 'n2') =>
      opened(
        openTcp({
          self,
          clusterId: 'shop',
          incarnation: 1,
          boot: 1,
          protocol: { min: 1, max: 1 },
          listen: addresses[self],
          peers: new Map([[peer, addresses[peer]]]),
          tls: { ...certificateOf(self), passphrase: secretOf('key') },
        }),
      );
    const n1 = await open('n1', 'n2');
    await Promise.all([new Promise((resolve) => n1.on('up', resolve)), open('n2', 'n1')]);
    expect(leaksIn(n1)).toEqual([]);
  });

  test('shows no credential of a store, its etcd server or its client', async () => {
    const members = { n1: await newAddress() };
    const dir = join(folder, 'kv');
    const kv = await opened(
      openKv({ name: 'kv', id: 'n1', dir, members, create: 'if-all-empty', secret: secretOf('node'), log() {} }),
    );
    const listen = await newAddress();
    const server = await opened(serveEtcd(kv, { listen, tls: certificateOf('n1') }));
    const user = { username: 'app', password: secretOf('password') };
    const client = await opened(connectKv({ endpoints: listen, tls: certificateOf('web'), ...user }));
    const held = [kv, server, client, client.watch({ key: 'k' }), await client.lock('job')];
    expect(held.map(leaksIn)).toEqual(held.map(() => []));
  });
});
