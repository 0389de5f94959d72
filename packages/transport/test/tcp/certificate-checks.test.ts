/** The checks before a renewal, each compared with OpenSSL's verdict in a real handshake. */
import { Authority, describeWith, OPENSSL } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { CredentialReport, checkCredentials } from '../../src/index.ts';
import type { Credentials } from '../../src/tcp/index.ts';
import { Port, PortRequester } from '../../src/tcp/port/index.ts';

const HOUR = 3_600_000;
const EXPLICIT_CURVE = 'ec -pkeyopt ec_paramgen_curve:P-256 -pkeyopt ec_param_enc:explicit';
const pemOf = (tls: object) => checkCredentials(tls, []);

async function listen(certificates: Credentials) {
  const address = `127.0.0.1:${await freePort()}`;
  const probe = () => ({ live: true, ready: true });
  const port = await Port.open({
    self: 'n1',
    listen: address,
    security: { certificates },
    onRequest: async (body) => body,
    probe,
  });
  onTestFinished(() => port.close());
  async function accepts(client: Credentials): Promise<boolean> {
    const requester = new PortRequester({ certificates: client }, null);
    const request = requester.request({ id: 'n1', address }, Uint8Array.of(1), new AbortController().signal);
    return request.then(Boolean, () => false).finally(() => requester.close());
  }
  return { port, accepts };
}

describeWith([OPENSSL], 'new credentials', () => {
  const authorities: Authority[] = [];
  afterAll(() => {
    for (const authority of authorities) authority.dispose();
  });
  function newCa(options: ConstructorParameters<typeof Authority>[0]) {
    const authority = new Authority(options);
    authorities.push(authority);
    const issue = (more = {}) => authority.issue({ names: ['DNS:n1'], commonName: 'n1', ...more });
    return { authority, issue, tls: issue(), ca: authority.ca, crl: authority.revoke() };
  }
  type Ca = ReturnType<typeof newCa>;
  let old: Ca;
  let next: Ca;
  let sub: Ca;
  let namesake: Ca;
  beforeAll(() => {
    old = newCa({ name: 'old' });
    next = newCa({ name: 'next', key: 'rsa:2048' });
    sub = newCa({ name: 'sub', key: 'ed25519', parent: old.authority });
    namesake = newCa({ name: 'old' });
  });
  const both = (from: Ca, to: Ca) => ({ ...to.tls, ca: from.ca + to.ca, crl: from.crl + to.crl });
  const belowSub = () => ({ ...sub.tls, cert: sub.tls.cert + sub.ca, ca: old.ca });
  const revoked = (tls: Ca['tls']) => ({ ...tls, crl: next.authority.revoke(tls.cert) });
  const identified = () => newCa({ name: 'same', identifiesKeyInLists: true });

  test.each<[string, () => Credentials]>([
    ['two lists in one file', () => both(old, next)],
    [
      'a byte order mark, comments and CRLF',
      () => ({ ...next.tls, crl: Buffer.from(`\ufeff${old.crl}# next-ca\n${next.crl}`.replaceAll('\n', '\r\n')) }),
    ],
    ['an intermediate CA and both lists', () => ({ ...belowSub(), crl: [old.crl, sub.crl] })],
    ['an intermediate CA in ca', () => both(old, sub)],
    ['two CAs of one name whose lists identify the key', () => both(identified(), identified())],
    ['a list that revokes another certificate', () => ({ ...revoked(next.issue()), ...next.tls })],
  ])('with %s are used', async (_, make) => {
    const { port, accepts } = await listen(old.tls);
    const tls = make();
    port.setCredentials(tls);
    expect(await accepts(tls)).toBe(true);
    expect(new CredentialReport(pemOf(tls), 'member').warnings('n1', Date.now())).toEqual([]);
  });

  test.each<[string, () => Credentials, string]>([
    ['a CA that is not trusted', () => ({ ...next.tls, ca: old.ca }), 'not signed by a CA'],
    ['a CA of the same name', () => ({ ...namesake.tls, ca: old.ca }), 'not signed by a CA'],
    ['a missing intermediate CA', () => ({ ...sub.tls, ca: old.ca }), 'not signed by a CA'],
    ['a missing root', () => sub.tls, 'not signed by a CA'],
    ["only the old CA's list", () => ({ ...both(old, next), crl: old.crl }), 'no list from "CN=next"'],
    ['the list of a CA of the same name', () => ({ ...namesake.tls, crl: old.crl }), 'no list from "CN=old"'],
    ['no list from the root', () => ({ ...belowSub(), crl: sub.crl }), 'no list from "CN=old"'],
    ['no list from the intermediate CA', () => ({ ...belowSub(), crl: old.crl }), 'no list from "CN=sub"'],
    ['a revoked certificate', () => revoked(next.issue()), 'revoked by "CN=next"'],
    [
      'a revoked intermediate CA',
      () => ({ ...belowSub(), crl: sub.crl + old.authority.revoke(sub.ca) }),
      'revoked by "CN=old"',
    ],
    [
      'a key with explicit curve parameters',
      () => old.issue({ key: EXPLICIT_CURVE }),
      'tls.cert has an EC key with explicit',
    ],
    [
      'a CA key with explicit curve parameters',
      () => newCa({ name: 'mac', key: EXPLICIT_CURVE }).tls,
      'tls.ca has an EC key with explicit curve parameters in the certificate of "CN=mac"',
    ],
    ['a certificate only for servers', () => old.issue({ usage: 'serverAuth' }), 'usage clientAuth'],
    ['a certificate only for clients', () => old.issue({ usage: 'clientAuth' }), 'usage serverAuth'],
  ])('with %s are refused, and cause a warning at start-up', async (_, make, cause) => {
    const tls = make();
    expect(await (await listen(tls)).accepts(tls)).toBe(false);
    const { port, accepts } = await listen(old.tls);
    expect(() => port.setCredentials(tls)).toThrow(cause);
    expect(await accepts(old.tls)).toBe(true);
    expect(new CredentialReport(pemOf(tls), 'member').warnings('n1', Date.now()).join()).toContain(cause);
  });

  test('are refused if two CAs of one name have lists that OpenSSL confuses', async () => {
    const tls = both(old, namesake);
    const { accepts } = await listen(tls);
    expect([await accepts(tls), await accepts({ ...old.tls, ca: tls.ca })]).toContain(false);
    const { port } = await listen(old.tls);
    expect(() => port.setCredentials(tls)).toThrow('two CAs have the name');
  });

  const renew = (role: 'member' | 'client' | 'server', from: object, to: object) => () =>
    new CredentialReport(pemOf(from), role).checkRenewal(pemOf(to), Date.now());

  test('must not add a CA without its list, but may keep one', () => {
    const uncovered = { ...old.tls, ca: old.ca + next.ca, crl: old.crl };
    expect(renew('member', old.tls, uncovered)).toThrow('all certificates of that CA are rejected');
    expect(renew('member', uncovered, uncovered)).not.toThrow();
    expect(renew('member', uncovered, { ...next.tls, ca: uncovered.ca, crl: old.crl })).toThrow('tls.cert is rejected');
  });

  test('are refused if the second list of a file is truncated', () => {
    expect(renew('member', old.tls, { ...old.tls, crl: old.crl + next.crl.slice(0, 99) })).toThrow('CRL');
  });

  test.each(['client', 'server'] as const)('of a %s may have their own CA and a single usage', (role) => {
    const tls = { ...next.issue({ usage: `${role}Auth` }), ca: old.ca, crl: old.crl };
    expect(renew(role, tls, tls)().warnings('it', Date.now())).toEqual([]);
  });

  test("stop working when their CA's list expires, but not when only another list does", () => {
    const { expired, warnings } = reportAfter(2 * HOUR, both(old, next));
    expect([expired.length, warnings.length]).toEqual([1, 2]);
  });
});

function reportAfter(delayMs: number, tls: Credentials) {
  const report = new CredentialReport(pemOf(tls), 'member');
  return { expired: report.expired('n1', Date.now() + delayMs), warnings: report.warnings('n1', Date.now() + delayMs) };
}
