/**
 * Passes a marker in each option for a secret, to every transport, member and client, and stops a peer. Nothing that they
 * log, report or print may contain a marker.
 */
import { execFileSync } from 'node:child_process';
import { createPrivateKey, generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { format, inspect } from 'node:util';
import { withBufferedSnapshots } from '@dsys/core';
import { openClient } from '@dsys/core/clients';
import { connectKv } from '@dsys/kv/etcd-client';
import { Authority, describeWith, newFolder, OPENSSL } from '@dsys/machine-kit';
import { NATS_SERVER, NatsServer } from '@dsys/machine-kit/nats';
import { freePort } from '@dsys/machine-kit/ports';
import { PbftClient } from '@dsys/pbft/clients';
import { PbftNode } from '@dsys/pbft/driver';
import { SigningKey } from '@dsys/pbft/keys';
import * as pbft from '@dsys/pbft/service';
import { RaftNode } from '@dsys/raft/driver';
import { connect, replicate } from '@dsys/raft/service';
import { memoryNetwork } from '@dsys/transport';
import { openNats } from '@dsys/transport/nats';
import { openTcp } from '@dsys/transport/tcp';
import { openWebSocket } from '@dsys/transport/websocket';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { connect as connectNats } from '@nats-io/transport-node';
import { beforeEach, expect, onTestFinished, test } from 'vitest';
import { WebSocket, WebSocketServer } from 'ws';
import { until } from '../src/waiting.ts';
import { SERVICES, stop } from './every-service.ts';
import { IDS, NATS } from './networks.ts';

const MARKER = 'marker-of-a-secret-that-is-long-enough';
const LOGIN = { username: 'app', password: MARKER };
const stateMachine = withBufferedSnapshots({ apply: () => [], snapshot: () => new Uint8Array(), restore() {} });
const COUNTER = { state: { count: 0 }, commands: { add: (state) => ++state.count } };

/** The marker, and a line of each private key. */
let markers: string[];
let logged: unknown[];
const log = (...line: unknown[]) => void logged.push(line);

beforeEach(() => {
  markers = [MARKER];
  logged = [];
});

const hasMarker = (text: string) => markers.some((marker) => text.includes(marker));

function markKey(pem: string): string {
  markers.push(pem.split('\n')[1]);
  return pem;
}

const newSigningKey = () => markKey(generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' }));

/** Returns the paths to the markers that a logger can reach through enumerable properties, even past circular ones. */
function pathsToMarkers(subjects: object): string[] {
  const found: string[] = [];
  const seen = new Set<unknown>();
  const queue: [string, unknown][] = Object.entries(subjects);
  for (const [path, value] of queue) {
    if (typeof value === 'string' || value instanceof Uint8Array) {
      if (hasMarker(Buffer.from(value).toString())) found.push(path);
    } else if (typeof value === 'object' && value !== null && !seen.has(value)) {
      seen.add(value);
      const items = value instanceof Map || value instanceof Set ? [...value] : [];
      for (const [name, item] of Object.entries({ ...items, ...value })) queue.push([`${path}.${name}`, item]);
    }
  }
  return found;
}

/** Checks the subjects' properties, their printed forms and their health, and everything that was logged. */
function expectNoMarker(subjects: Record<string, unknown>): void {
  const reports = Object.entries(subjects).map(([name, subject]) => [
    name,
    { subject, printed: format(subject), health: subject?.health?.() },
  ]);
  expect(pathsToMarkers({ ...Object.fromEntries(reports), logged: inspect(logged, { depth: null }) })).toEqual([]);
}

const newAddress = async () => `127.0.0.1:${await freePort()}`;
const newAddresses = async (ids: string[]) =>
  Object.fromEntries(await Promise.all(ids.map(async (id) => [id, await newAddress()])));
const newAdmin = async () => ({ listen: await newAddress(), token: `${MARKER}-a`, metricsToken: `${MARKER}-m` });
const readyOf = async ({ listen }) => (await fetch(`http://${listen}/ready`)).text();
const untilUnreachable = (member) =>
  until('a peer is reported', () => member.health().warnings.some(({ code }) => code === 'unreachable'));

/** Returns a function that issues credentials whose key is encrypted with the marker. */
function newIssuer() {
  const authority = new Authority();
  onTestFinished(() => authority.dispose());
  return (name: string) => {
    const { cert, key, ca } = authority.issue({ names: [`DNS:${name}`, 'IP:127.0.0.1'], commonName: name });
    const encoding = { type: 'pkcs8', format: 'pem', cipher: 'aes-128-cbc', passphrase: MARKER } as const;
    return { cert, ca, key: markKey(createPrivateKey(key).export(encoding)), passphrase: MARKER };
  };
}

describeWith([OPENSSL], 'over TCP', () => {
  const rows = Object.keys(SERVICES).flatMap((name) => [
    [name, 'tls'],
    [name, 'secret'],
  ]);

  test.each(rows)('the members and clients of %s show no %s', async (name, option) => {
    const issue = newIssuer();
    const hasOwnEndpoint = name === 'kv' || name === 'quorum';
    const secrets = { secret: MARKER, ...(!hasOwnEndpoint && { clientSecret: `${MARKER}-c` }) };
    const layout = { members: await newAddresses(IDS), endpoints: await newAddresses(IDS) };
    const admin = await newAdmin();
    const members = await Promise.all(
      IDS.map((id) =>
        SERVICES[name].member(layout, {
          ...(option === 'tls' ? { tls: issue(id) } : secrets),
          ...(id === 'n1' && { admin }),
          id,
          dir: newFolder('secrets-'),
          log,
        }),
      ),
    );
    onTestFinished(() => Promise.all(members.map(stop)));

    const security = option === 'tls' ? { tls: issue('app') } : !hasOwnEndpoint && { secret: `${MARKER}-c` };
    const login = { kv: LOGIN, quorum: { headers: { authorization: MARKER } } }[name];
    const client = await SERVICES[name].client(layout, { ...security, ...login, log });
    onTestFinished(() => stop(client));
    // This client's URLs have https, which its servers then lack.
    if (name !== 'quorum' || option === 'tls') await client.call();

    await stop(members[2]);
    await untilUnreachable(members[0].subject);
    const { subject: member, endpoint } = members[0];
    expectNoMarker({ member, endpoint, client: client.subject, ready: await readyOf(admin) });
  });

  test('the members and clients of PBFT show no signing key', async () => {
    const root = newFolder('secrets-');
    function newKey(name: string): string {
      const key = newSigningKey();
      const pathOf = (file: string) => join(root, name, pbft.DIRECTORY_FILES[file]);
      mkdirSync(join(root, name));
      writeFileSync(pathOf('key'), key);
      writeFileSync(pathOf('unused'), '');
      const cert = execFileSync('openssl', ['req', '-x509', '-key', pathOf('key'), '-subj', `/CN=${name}`]);
      writeFileSync(pathOf('certificate'), cert);
      return `${SigningKey.from(key).publicKey}`;
    }
    const addresses = Object.entries(await newAddresses([...IDS, 'n4']));
    const replicas = addresses.map(([id, address]) => ({ id, address, publicKey: newKey(id) }));
    const cluster = { name: 'shop', replicas, clients: [{ name: 'app', publicKey: newKey('app') }] };
    const admin = await newAdmin();
    const options = { ...COUNTER, cluster, log, accept: () => true, nodeOptions: { threads: 0 } };
    const members = await Promise.all(
      replicas.map(({ id }) => pbft.replicate({ ...options, dir: join(root, id), ...(id === 'n1' && { admin }) })),
    );
    onTestFinished(() => Promise.all(members.map((member) => member.close())));
    const client = await pbft.connect({ cluster, dir: join(root, 'app'), log, timeoutMs: 120_000 });
    onTestFinished(() => client.close());
    await client.call.add();

    await members[3].close();
    await untilUnreachable(members[0]);
    expectNoMarker({ member: members[0], client, ready: await readyOf(admin) });
  });

  test('a transport shows no key', async () => {
    const issue = newIssuer();
    const peers = new Map(Object.entries(await newAddresses(IDS)));
    const options = { clusterId: 'c', incarnation: 1, boot: 1, protocol: { min: 1, max: 1 }, peers };
    const [transport, other] = await Promise.all(
      ['n1', 'n2'].map((self) => openTcp({ ...options, self, listen: peers.get(self), tls: issue(self) })),
    );
    onTestFinished(() => Promise.all([transport.close(), other.close()]));

    await until(
      'n2 is connected',
      () => transport.send('n2', Uint8Array.of(1)) === 'queued' && other.peers().length > 0,
    );
    await until('n3 is reported', () => transport.warnings().some(({ peer }) => peer === 'n3'));
    expectNoMarker({ transport, other, warnings: transport.warnings() });
  });

  test('clients whose servers are down show no key, header or password', async () => {
    const tls = newIssuer()('app');
    const address = await newAddress();
    const options = { tls, log, timeoutMs: 500 };
    const client = openClient({
      ...options,
      nodes: { n1: `https://app:${MARKER}@${address}` },
      headers: { authorization: MARKER },
    });
    onTestFinished(() => client.close());

    const result = await client.propose(Uint8Array.of(1));
    const error = await connectKv({ ...options, ...LOGIN, endpoints: address }).catch((reason) => reason);
    expect([result.outcome, error]).toEqual(['failed', expect.any(Error)]);
    expectNoMarker({ client, result, error });
  });
});

test('a PbftNode and a PbftClient whose peers are down show no signing key', async () => {
  const keys = Array.from({ length: 5 }, newSigningKey);
  const replicas = [...IDS, 'n4'].map((id, i) => ({ id, publicKey: `${SigningKey.from(keys[i]).publicKey}` }));
  const cluster = { name: 'c', replicas };
  const network = memoryNetwork();
  const options = { cluster, id: 'n1', key: keys[0], clients: [], stateMachine, log };
  const node = await PbftNode.bootstrap({ ...options, transport: network.join('n1'), storage: openMemory() });
  const transport = network.join(`${SigningKey.from(keys[4]).publicKey}`);
  const client = PbftClient.open({ cluster, key: keys[4], transport, timeoutMs: 200 });
  onTestFinished(() => Promise.all([client.close(), node.close()]));

  expectNoMarker({ node, client, result: await client.propose(Uint8Array.of(1)) });
});

/** Runs a service on these transports, stops n3, and returns what its operator and a client of n3 can see. */
async function withPeerDown(open: (self: string, peers: string[]) => Promise<object>) {
  const admin = await newAdmin();
  const transports = await Promise.all(IDS.map((id) => open(id, IDS)));
  const members = await Promise.all(
    IDS.map((id, i) => {
      const options = { id, members: IDS, transport: transports[i], storage: openMemory(), log };
      return replicate({ ...COUNTER, ...options, name: 'c', ...(id === 'n1' && { admin }) });
    }),
  );
  onTestFinished(() => Promise.all(members.map((member) => member.close())));

  await members[2].close();
  await transports[2].close();
  await untilUnreachable(members[0]);
  const transport = await open('web', ['n3']);
  await until('the client finds n3 unreachable', () => transport.warnings().length > 0);
  const error = await connect({ name: 'c', members: ['n3'], transport, timeoutMs: 500, log }).catch((reason) => reason);
  expect(error.message).toContain('n3 is unreachable');
  await transport.close();
  return { member: members[0], transport: transports[0], ready: await readyOf(admin), error };
}

/** Returns a function that opens WebSocket transports, whose URLs are made from `host:port/id`. */
async function webSockets(urlOf: (address: string) => string) {
  const nodes = new Map();
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 }).on('connection', (socket, { url }) => {
    const node = nodes.get(url.slice(1, 3));
    if (node === undefined) socket.close();
    else node.accept(socket);
  });
  onTestFinished(() => server.close());
  await once(server, 'listening');
  return async (self: string, ids: string[]) => {
    const peers = new Map(ids.map((id) => [id, urlOf(`127.0.0.1:${server.address().port}/${id}`)]));
    nodes.set(
      self,
      openWebSocket({ self, WebSocket, peers, token: MARKER, handshakeTimeoutMs: 1_000, authorize: () => true }),
    );
    return nodes.get(self);
  };
}

test('over WebSockets, a member and its transport show no token', async () => {
  expectNoMarker(await withPeerDown(await webSockets((address) => `ws://${address}`)));
});

const URLS = [
  ['password', (address: string) => `ws://app:${MARKER}@${address}`],
  ['query', (address: string) => `ws://${address}?token=${MARKER}`],
] as const;

// Events carry the whole address, so the objects that keep them have it too, deeper than `console.log` looks.
test.each(URLS)("no message shows a WebSocket URL's %s", async (_, urlOf) => {
  const { member, transport, ...texts } = await withPeerDown(await webSockets(urlOf));
  expectNoMarker({ ...texts, health: member.health(), printed: format(member, transport) });
});

test.each(URLS)(
  "a node that prefers a configured WebSocket URL to the log's address omits its %s",
  async (_, urlOf) => {
    const open = await webSockets(urlOf);
    const outdated = await newAddress();
    const members = IDS.map((id) => ({ id, address: urlOf(`${outdated}/${id}`) }));
    const disk = new MemoryDisk();
    const options = async () => ({
      cluster: 'c',
      id: 'n1',
      transport: await open('n1', IDS),
      storage: openMemory(disk),
      stateMachine,
      log,
    });
    await (await RaftNode.bootstrap({ ...(await options()), members })).close();
    const node = await RaftNode.restart(await options());
    onTestFinished(() => node.close());

    await until('the node has tried both addresses', () =>
      JSON.stringify(logged).includes('address of a peer changed'),
    );
    expect(JSON.stringify(logged)).toContain('using the configured address');
    expectNoMarker({ health: node.health() });
  },
);

describeWith([NATS], 'over NATS', () => {
  test('a member and its transport show no password', async () => {
    const server = await NatsServer.start(NATS_SERVER, {
      config: `authorization { user: app, password: "${MARKER}" }`,
    });
    onTestFinished(() => server.stop());
    const connection = () => connectNats({ servers: server.address, user: 'app', pass: MARKER });
    const open = (self: string, ids: string[]) =>
      openNats({ self, connection, peers: new Map(ids.map((id) => [id, ''])) });
    expectNoMarker(await withPeerDown(open));
  });
});
