/** Everything that dials a host name, with a mocked `dns.lookup` that resolves to loopback. */
import dns from 'node:dns';
import { connectKv } from '@dsys/kv/etcd-client';
import { newFolder } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { openStore } from '@dsys/quorum/clients';
import { connect, defineService, replicate } from '@dsys/raft/service';
import { dialPorts } from '@dsys/transport/port';
import { openTcp } from '@dsys/transport/tcp';
import { expect, onTestFinished, test, vi } from 'vitest';
import { sleep, until } from '../src/waiting.ts';

const counter = defineService({ state: { count: 0 }, commands: { add: (state) => ++state.count } });
const COMMON = { name: 'shop', secret: 'a secret that all members and clients share', log() {} };

/** Returns the names that were looked up. A lookup fails if `wait` resolves with an error. */
function mockLookup(wait: () => Promise<unknown>): string[] {
  const names: string[] = [];
  const spy = vi.spyOn(dns, 'lookup').mockImplementation(async (host, options, done = options) => {
    // A server also looks up the address on which it listens.
    const isName = host !== '127.0.0.1';
    if (isName) names.push(host);
    const error = await (isName ? wait() : null);
    done(error ?? null, options.all ? [{ address: '127.0.0.1', family: 4 }] : '127.0.0.1', 4);
  });
  onTestFinished(() => spy.mockRestore());
  return names;
}

test('all transports and clients share one lookup of a name, and their messages name DNS', async () => {
  let fail: (error: Error) => void;
  const failure = new Promise((resolve) => (fail = resolve));
  const names = mockLookup(() => failure);
  const address = `stopped.test:${await freePort()}`;

  const handshake = { clusterId: 'shop', incarnation: 1, boot: 1, protocol: { min: 1, max: 1 }, insecure: true };
  const peer = await openTcp({ ...handshake, self: 'n1', listen: null, peers: new Map([['n2', address]]) });
  const stream = dialPorts({ self: 'app' }, { usesCertificates: true } as never);
  stream.setPeers(new Map([['n2', `n2@${address}`]]));
  const store = openStore({ nodes: { n2: `https://${address}` }, timeoutMs: 3_000, log() {} });
  onTestFinished(async () => void (await Promise.all([peer.close(), stream.close(), store.close()])));
  const call = () =>
    Promise.all([
      connect({ ...COMMON, members: { n2: address }, timeoutMs: 3_000 }).catch(String),
      connectKv({ endpoints: [`http://${address}`], timeoutMs: 3_000, log() {} }).catch(String),
      store.get('key').then(JSON.stringify),
    ]);

  const SLOW = 'DNS lookup of stopped.test has not finished';
  for (const message of await call()) expect.soft(message).toContain(SLOW);
  await until('both transports warn', () => [peer, stream].every((each) => each.warnings()[0]?.detail.includes(SLOW)));
  expect(names).toEqual(['stopped.test']);

  fail!(Object.assign(new Error('getaddrinfo EAI_AGAIN stopped.test'), { code: 'EAI_AGAIN', syscall: 'getaddrinfo' }));
  for (const message of await call()) expect.soft(message).toContain('DNS');
});

test('a cluster forms and serves a client although each lookup outlasts the connection timeouts', async () => {
  mockLookup(() => sleep(6_000));
  const members: Record<string, string> = {};
  for (const id of ['n1', 'n2', 'n3']) members[id] = `${id}.test:${await freePort()}`;
  const options = { ...COMMON, members, timeoutMs: 60_000 };

  const started = await Promise.all(
    Object.entries(members).map(([id, address]) => {
      const listen = address.replace(`${id}.test`, '127.0.0.1');
      return replicate({ ...counter, ...options, id, listen, dir: newFolder('slow-dns-'), create: 'if-all-empty' });
    }),
  );
  const client = await connect<typeof counter>(options);
  onTestFinished(async () => void (await Promise.all([client, ...started].map((each) => each.close()))));
  expect(await client.call.add()).toBe(1);
});
