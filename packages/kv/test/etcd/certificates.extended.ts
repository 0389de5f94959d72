/** Replacing the credentials of running members and servers, on loopback. */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { Agent, get, type RequestOptions } from 'node:https';
import { connect } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { Authority, describeWith, newFolder, OPENSSL } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { startTestEtcd } from '../../src/etcd-server.ts';
import { type KvOptions, openKv } from '../../src/index.ts';

const MINUTE = 60_000;
const serialOf = ({ cert }: { cert: string }) => new X509Certificate(cert).serialNumber;
const moveClock = (byMs: number) => vi.spyOn(Date, 'now').mockReturnValue(Date.now() + byMs);

/** Makes a request on a new connection, and returns the serial number of the server's certificate. */
async function served(url: string, options: RequestOptions) {
  const [response] = await once(get(`${url}/livez`, { agent: false, ...options }), 'response');
  return (response.resume().socket as TLSSocket).getPeerCertificate().serialNumber;
}

describeWith([OPENSSL], 'setCredentials', () => {
  let authority: Authority;
  beforeAll(() => void (authority = new Authority()));
  afterAll(() => authority.dispose());
  afterEach(() => void vi.restoreAllMocks());
  const issue = (name: string, more = {}, by = authority) =>
    by.issue({ names: [`DNS:${name}`, 'IP:127.0.0.1'], commonName: name, ...more });

  test('renews the etcd port and the metrics port, also with an encrypted key', async () => {
    const [first, next] = [issue('first'), issue('next')];
    await using etcd = await startTestEtcd({
      tls: first,
      listenMetrics: ['https://127.0.0.1:0', 'http://127.0.0.1:0'],
    });
    const passphrase = 'example';
    const key = createPrivateKey(next.key).export({ type: 'pkcs8', format: 'pem', cipher: 'aes-128-cbc', passphrase });
    etcd.setCredentials({ ...next, key, passphrase });
    expect(await served(etcd.url, first)).toBe(serialOf(next));
    expect(await served(etcd.metricsUrls[0]!, { ca: next.ca })).toBe(serialOf(next));
    await expect(served(etcd.url, { ca: next.ca })).rejects.toThrow();
  });

  test('rejects a revoked client, even if it has a TLS session to resume', async () => {
    const [own, client] = [issue('server'), issue('client')];
    await using etcd = await startTestEtcd({ tls: { ...own, crl: authority.revoke() } });
    const agent = new Agent({ keepAlive: false });
    await served(etcd.url, { ...client, agent });
    etcd.setCredentials({ ...own, crl: authority.revoke(client.cert) });
    await expect(served(etcd.url, { ...client, agent })).rejects.toThrow();
    expect(await served(etcd.url, own)).toBe(serialOf(own));
  });

  test('keeps the old credentials if the new ones are invalid', async () => {
    const [own, next, crl] = [issue('own'), issue('next'), authority.revoke()];
    await using etcd = await startTestEtcd({ tls: own });
    const cases = [
      [{ key: own.key }, 'its own key'],
      [{ cert: '' }, 'tls.cert must be PEM'],
      [{ ca: undefined }, 'tls.ca must be set'],
      [{ ca: own.ca + own.ca.slice(0, 200) }, 'complete certificates'],
      [{ crl: crl.slice(0, 100) }, 'CRL'],
      [issue('old', { days: -1 }), 'expired'],
    ] as const;
    for (const [change, cause] of cases) expect(() => etcd.setCredentials({ ...next, ...change })).toThrow(cause);
    moveClock(61 * MINUTE);
    expect(() => etcd.setCredentials({ ...next, crl })).toThrow('tls.crl must be valid now');
    moveClock(-120 * MINUTE);
    expect(() => etcd.setCredentials(next)).toThrow('valid from');
    expect(await served(etcd.url, own)).toBe(serialOf(own));
    expect(() => etcd.member.setCredentials(own)).toThrow('without the tls option');
  });

  test('clears the warnings about an expiring certificate and revocation list', async () => {
    await using etcd = await startTestEtcd({ tls: { ...issue('own', { seconds: 3600 }), crl: authority.revoke() } });
    const details = () =>
      etcd.member
        .health()
        .warnings.filter(({ code }) => code === 'certificate')
        .map(({ detail }) => detail);
    expect(details()).toEqual([]);
    moveClock(50 * MINUTE);
    expect(details().join()).toMatch(/certificate of the etcd endpoint expires.*revocation list of the etcd endpoint/);
    etcd.setCredentials(issue('next'));
    expect(details()).toEqual([]);
  });

  test('moves a member to another CA, so that it can admit a member of that CA', async () => {
    const other = new Authority();
    onTestFinished(() => other.dispose());
    const members = { n1: `127.0.0.1:${await freePort()}`, n2: `127.0.0.1:${await freePort()}` };
    const open = (id: string, more: Partial<KvOptions>) =>
      openKv({ name: 'tls', id, dir: newFolder('kv-tls-'), members, log() {}, ...more });
    await using n1 = await open('n1', { members: { n1: members.n1 }, create: 'if-all-empty', tls: issue('n1') });
    const renewed = issue('n1', {}, other);
    n1.setCredentials(renewed);
    expect(() => n1.setCredentials(issue('n3'))).toThrow('names n1');
    const added = n1.members.add('n2', members.n2);
    await using n2 = await open('n2', { tls: issue('n2', {}, other) });
    await added;
    await n2.put('key', 'value');
    expect(await n1.getText('key')).toBe('value');

    const crl = other.revoke();
    moveClock(50 * MINUTE);
    n1.setCredentials({ ...renewed, crl });
    expect(n1.health().warnings).toContainEqual(
      expect.objectContaining({ code: 'certificate', detail: expect.stringContaining('revocation list of n1') }),
    );
  });
});

test('a connection above maxConnections is closed', async () => {
  await using etcd = await startTestEtcd({ maxConnections: 1 });
  function request() {
    const socket = connect(Number(new URL(etcd.url).port), '127.0.0.1').on('error', () => {});
    socket.write('GET /livez HTTP/1.1\r\nHost: localhost\r\n\r\n');
    return socket;
  }
  const first = request();
  await once(first, 'data');
  const second = request();
  await new Promise((resolve) => second.on('close', resolve).on('data', resolve));
  expect(second.bytesRead).toBe(0);
  first.destroy();
});
