import { once } from 'node:events';
import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { request } from 'node:http';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { certify, OPENSSL, testWith } from '@dsys/machine-kit';
import { expect, test, vi } from 'vitest';
import { Client } from '../advanced/http-kv/client.ts';
import { freePorts } from '../advanced/http-kv/free-ports.ts';
import type { Node } from '../advanced/http-kv/protocols.ts';
import { clientUrl } from '../advanced/http-kv/reached-at.ts';
import { decode, encode, Store } from '../advanced/http-kv/store.ts';
import { ended, run, start } from './example.ts';

test.concurrent.each(['raft', 'paxos'])(
  'http-kv with %s: requests are applied once across a graceful shutdown and a crash',
  async (protocol) => {
    expect(await run('advanced/http-kv/main.ts', '--protocol', protocol)).toEqual([
      'put: 10',
      'the leader got SIGTERM, and transferred leadership: true',
      'added one: 11',
      'a leader was killed meanwhile, and one more is: 12',
      'everybody reads: 12,12,12',
    ]);
  },
);

test('http-kv: a node restored from a snapshot matches the others for very large numbers', () => {
  const add = (store: Store, value: number): number[] =>
    store.apply([{ bytes: encode({ op: 'add', key: 'x', value }) }]).map((answer) => decode<number>(answer));
  const [old, restored] = [new Store(), new Store()];
  for (let i = 0; i < 2; i++) add(old, 1e308);
  restored.restore(old.snapshot());
  expect(add(restored, 1)).toEqual(add(old, 1));
  expect(restored.get('x')).toBe(old.get('x'));
});

test('http-kv: malformed commands change nothing and do not stop the nodes', () => {
  const store = new Store();
  const asked = [
    new Uint8Array([0xff]),
    encode(null),
    encode({ op: 'put', key: 'x' }),
    encode({ op: 'add', key: 'x', value: 2 }),
  ];
  expect(store.apply(asked.map((bytes) => ({ bytes }))).map((answer) => decode(answer))).toEqual([null, null, null, 2]);
});

test('http-kv: concurrent HTTP requests and the client use the same non-ASCII key, also after a crash', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'http-kv-keys-'));
  const [port] = await freePorts(1);
  const url = `http://127.0.0.1:${port! + 1000}`;
  const client = new Client({ n1: url });
  for (const [how, total] of [
    ['bootstrap', 33],
    ['restart', 66],
  ] as const) {
    const child = start('advanced/http-kv/node.ts', how, 'n1', folder.path, `n1=127.0.0.1:${port}`);
    const ending = ended(child);
    try {
      await Promise.race([once(child.stdout, 'data'), ending]);
      await client.add('café 東京', 1);
      const init = { method: 'POST', body: '{"value":1}' };
      await Promise.all(Array.from({ length: 32 }, () => fetch(`${url}/keys/café 東京`, init)));
      expect(await client.get('café 東京')).toBe(total);
      expect((await fetch(`${url}/keys/%ff`)).status).toBe(400);
    } finally {
      child.kill('SIGKILL');
      await ending;
    }
  }
});

test('http-kv: shutdown completes while an idle client is connected', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'http-kv-silent-'));
  const [port] = await freePorts(1);
  const child = start('advanced/http-kv/node.ts', 'bootstrap', 'n1', join(folder.path, 'n1'), `n1=127.0.0.1:${port}`);
  const ending = ended(child);
  await once(child.stdout, 'data');
  const silent = connect(port! + 1000, '127.0.0.1');
  const hungUp = once(silent, 'close');
  await once(silent, 'connect');
  child.kill('SIGTERM');
  expect(await ending).toMatchObject({ code: 0, errors: '' });
  await hungUp;
});

test('http-kv: requests from web pages are refused', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'http-kv-pages-'));
  const [port] = await freePorts(1);
  const child = start('advanced/http-kv/node.ts', 'bootstrap', 'n1', folder.path, `n1=127.0.0.1:${port}`);
  const ending = ended(child);
  async function statusOf(headers: Record<string, string>): Promise<number> {
    const sent = request(`http://127.0.0.1:${port! + 1000}/keys/x`, { method: 'POST', headers }).end('{"value":1}');
    const [response] = await once(sent, 'response');
    return response.resume().statusCode;
  }

  try {
    await Promise.race([once(child.stdout, 'data'), ending]);
    expect(await statusOf({ origin: 'https://page.example' })).toBe(403);
    expect(await statusOf({ host: 'page.example' })).toBe(403);
    expect(await statusOf({})).toBe(200);
  } finally {
    child.kill('SIGKILL');
    await ending;
  }
});

testWith([OPENSSL], 'http-kv: with TLS, the client API serves only callers with a certificate', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'http-kv-tls-'));
  certify(folder.path, ['n1', 'client']);
  const [cert, key, ca] = ['client.crt', 'client.key', 'ca.crt'].map((name) => readFileSync(join(folder.path, name)));
  const [port] = await freePorts(1);
  vi.stubEnv('TLS', folder.path);
  const child = start('advanced/http-kv/node.ts', 'bootstrap', 'n1', join(folder.path, 'n1'), `n1=127.0.0.1:${port}`);
  vi.unstubAllEnvs();
  const ending = ended(child);

  try {
    await Promise.race([once(child.stdout, 'data'), ending]);
    expect(await new Client({ n1: `https://127.0.0.1:${port! + 1000}` }, { cert, key, ca }).put('x', 1)).toBe(1);
    await expect(fetch(`http://127.0.0.1:${port! + 1000}/keys/x`)).rejects.toThrow('fetch failed');
  } finally {
    child.kill('SIGKILL');
    await ending;
  }
});

test("http-kv: redirects use a reachable host, never a wildcard address or the client's loopback", () => {
  const at = (address: string, peers: readonly { id: string; address: string }[] = []) => {
    const status = { peers, members: { voters: [{ id: 'n1', address }], learners: [] } };
    return (host?: string, scheme?: string) =>
      clientUrl({ status: () => status } as unknown as Node, 'n1', host, scheme);
  };
  expect(at('10.0.0.1:7001')('n2:8002')).toBe('http://10.0.0.1:8001');
  expect(at('10.0.0.1:7001')('n2:8002', 'https')).toBe('https://10.0.0.1:8001');
  expect(at('[2001:db8::1]:7001')()).toBe('http://[2001:db8::1]:8001');
  expect(at('127.0.0.1:7001')('kv.example.org:8002')).toBe('http://kv.example.org:8001');
  expect(at('0.0.0.0:7001')('192.168.1.9:8002')).toBe('http://192.168.1.9:8001');
  expect(at('0.0.0.0:7001')('not a host')).toBeNull();
  expect(at('10.0.0.1:7001', [{ id: 'n1', address: '10.0.0.9:7001' }])('n2:8002')).toBe('http://10.0.0.9:8001');
  expect(at('')('n2:8002')).toBeNull();
});
