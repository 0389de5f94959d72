/** The effect of new credentials on open connections, compared with OpenSSL's verdict on a new one. */
import { once } from 'node:events';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { connect as connectTls, createServer, TLSSocket } from 'node:tls';
import { Authority, describeWith, OPENSSL } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { CredentialReport, checkCredentials, OpenConnections } from '../../src/index.ts';
import type { Credentials } from '../../src/tcp/index.ts';
import { ManualMachine } from '../manual-harness.ts';
import { eventsOf, isUp, Network, until } from './network.ts';

const HOUR = 3_600_000;
const pemOf = (tls: object) => checkCredentials(tls, []);

describeWith([OPENSSL], 'new credentials', () => {
  const network = new Network();
  let root: Authority;
  let sub: Authority;
  let other: Authority;
  const issue = (authority: Authority, name: string, more = {}) =>
    authority.issue({ names: [`DNS:${name}`], commonName: name, ...more });
  beforeAll(() => {
    root = new Authority({ name: 'root' });
    sub = new Authority({ name: 'sub', parent: root });
    other = new Authority({ name: 'other' });
  });
  afterEach(() => network.dispose());
  afterAll(() => {
    for (const authority of [root, sub, other]) authority.dispose();
  });

  /** Returns a server with the credentials of one side, and a function that connects with those of the other. */
  async function listen(serverTls: Credentials, clientTls: Credentials) {
    const server = createServer({ ...pemOf(serverTls), requestCert: true }, (socket) => socket.write('x'));
    const sockets: Socket[] = [];
    server.on('connection', (socket) => sockets.push(socket));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => {
      for (const socket of sockets) socket.destroy();
      server.close();
    });
    const address = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
    const dial = () => connectTls({ ...address, ...pemOf(clientTls), checkServerIdentity: () => undefined });
    return { server, address, dial };
  }
  const isServed = (socket: TLSSocket) =>
    new Promise((resolve) =>
      socket
        .on('data', () => resolve(true))
        .on('error', () => undefined)
        .on('close', () => resolve(false)),
    );

  type Change = (peer: Credentials) => Partial<Credentials>;
  const CHANGES: [string, boolean, Change][] = [
    ['a renewed certificate', true, () => issue(root, 'n1')],
    ['a further CA', true, () => ({ ca: root.ca + other.ca })],
    ['lists that revoke another certificate', true, () => ({ crl: root.revoke() + sub.revoke(issue(sub, 'n2').cert) })],
    [
      "a list that revokes the peer's certificate",
      false,
      ({ cert }) => ({ crl: root.revoke() + sub.revoke(`${cert}`) }),
    ],
    ['no list from the intermediate CA', false, () => ({ crl: root.revoke() })],
    ['another CA', false, () => ({ ca: other.ca })],
  ];
  test.each(
    ['server', 'client'].flatMap((side) => CHANGES.map(([name, stays, change]) => ({ side, name, stays, change }))),
  )('with $name, a $side keeps its connection: $stays', async ({ side, stays, change }) => {
    const own = issue(root, 'n1');
    const { cert, key } = issue(sub, 'n2');
    const peer = { cert: cert + sub.ca, key, ca: root.ca };
    const pair = (tls: Credentials) => (side === 'server' ? listen(tls, peer) : listen(peer, tls));
    const close = vi.fn();
    const connections = new OpenConnections(pemOf(own));
    const { server, dial } = await pair(own);
    const socket = dial();
    if (side === 'server') connections.addServer(server, close);
    else connections.addClient(socket, close);
    expect(await isServed(socket)).toBe(true);

    const next = { ...own, ...change(peer) };
    connections.update(pemOf(next));
    expect(close).toHaveBeenCalledTimes(stays ? 0 : 1);
    expect(await isServed((await pair(next)).dial())).toBe(stays);
  });

  /** Opens two connections to each of some members, and returns how many of each member's are still open. */
  async function connectMembers(count: number) {
    const machine = new ManualMachine();
    const own = issue(root, 'n1');
    const connections = new OpenConnections(pemOf(own), machine);
    const members = Array.from({ length: count }, (_, i) => issue(root, `m${i}`));
    const sockets: TLSSocket[][] = [];
    for (const member of members) {
      const { dial } = await listen(member, own);
      const lanes = [dial(), dial()];
      for (const lane of lanes) connections.addClient(lane, 'in-turn');
      await Promise.all(lanes.map(isServed));
      sockets.push(lanes);
    }
    const open = () => sockets.map((lanes) => lanes.filter(({ destroyed }) => !destroyed).length).join('');
    return { machine, connections, members, open };
  }

  test('members whose CA was dropped are disconnected one at a time, and all within 2 s', async () => {
    const { machine, connections, open } = await connectMembers(5);
    connections.update(pemOf({ ca: other.ca }));
    for (const expected of ['02222', '00222', '00022', '00002', '00000']) {
      machine.pass(400);
      expect(open()).toBe(expected);
    }
  });

  test('a later update cuts a waiting member at once if it is revoked, and postpones no other', async () => {
    const { machine, connections, members, open } = await connectMembers(2);
    connections.update(pemOf({ ca: other.ca }));
    machine.pass(200);
    connections.update(pemOf({ ca: other.ca, crl: root.revoke(members[1]!.cert) }));
    expect(open()).toBe('20');
    machine.pass(50);
    expect(open()).toBe('00');
  });

  test.each(['n1', 'n2'])(
    'when a CA is dropped, a connection that %s dialed waits for its turn, and is not replaced',
    async (dialer) => {
      const [n1, n2] = [
        await network.open('n1', { tls: issue(root, 'n1') }),
        await network.open('n2', { tls: issue(root, 'n2') }),
      ];
      const unused = `127.0.0.1:${await freePort()}`;
      n1.setPeers(new Map([['n2', dialer === 'n1' ? n2.address! : unused]]));
      n2.setPeers(new Map([['n1', dialer === 'n2' ? n1.address! : unused]]));
      await until(() => isUp(n1, 'n2') && isUp(n2, 'n1'));
      const events = eventsOf(dialer === 'n1' ? n1 : n2);

      const destroy = vi.spyOn(TLSSocket.prototype, 'destroy');
      onTestFinished(() => destroy.mockRestore());
      n1.setCredentials(issue(other, 'n1'));
      expect(destroy).not.toHaveBeenCalled();
      await until(() => events.some((event) => /^rejected .* certificate$/.test(event)));
      expect(isUp(n1, 'n2')).toBe(false);
    },
  );

  test('a handshake that began under the old trust cannot be finished', async () => {
    const [own, stolen] = [issue(root, 'n1'), issue(root, 'n2')];
    const { server, address } = await listen(own, stolen);
    const connections = new OpenConnections(pemOf(own));
    connections.addServer(server);
    const raw = connect(address).on('error', () => undefined);
    await once(server, 'connection');
    connections.update(pemOf({ ...own, crl: root.revoke(stolen.cert) }));
    expect(await isServed(connectTls({ ...stolen, socket: raw, checkServerIdentity: () => undefined }))).toBe(false);
  });

  test.each(['n1', 'n2'])('a transport whose peer is revoked closes the connections that %s dialed', async (dialer) => {
    const tls = { n1: issue(root, 'n1'), n2: issue(root, 'n2') };
    const [n1, n2] = [await network.open('n1', { tls: tls.n1 }), await network.open('n2', { tls: tls.n2 })];
    n1.setPeers(new Map([['n2', dialer === 'n1' ? n2.address! : '127.0.0.1:1']]));
    n2.setPeers(new Map([['n1', dialer === 'n2' ? n1.address! : '127.0.0.1:1']]));
    await until(() => isUp(n1, 'n2') && isUp(n2, 'n1'));
    const events = eventsOf(n1);
    n1.setCredentials({ ...tls.n1, crl: root.revoke(tls.n2.cert) });
    await until(() => events.some((event) => /^rejected .* certificate$/.test(event)));
    expect(isUp(n1, 'n2')).toBe(false);
  });

  test('a transport warns of a certificate that is not valid yet, until it is replaced', async () => {
    const n1 = await network.open('n1', { tls: issue(root, 'n1', { seconds: 86_400, startsInSeconds: 3_600 }) });
    await until(() => n1.warnings!().length > 0);
    expect(n1.warnings!()).toMatchObject([{ kind: 'certificate', detail: expect.stringContaining('not valid until') }]);
    n1.setCredentials(issue(root, 'n1'));
    expect(n1.warnings!()).toEqual([]);
  });

  test.each<[string, boolean, () => Partial<Credentials>]>([
    ['only a future list', true, () => ({ crl: root.futureList() })],
    ['a future list and a current one', false, () => ({ crl: root.futureList() + root.revoke() })],
    [
      'a future list of an unused CA',
      false,
      () => ({ ca: root.ca + other.ca, crl: root.revoke() + other.futureList() }),
    ],
  ])('with %s, all connections are predicted to fail: %s', async (_, fails, change) => {
    const own = { ...issue(root, 'n1'), ...change() };
    const report = new CredentialReport(pemOf(own), 'member');
    const expected = [expect.stringMatching(/^The revocation list of n1 is not valid until/)];
    expect(report.notYetValid('n1', Date.now())).toEqual(fails ? expected : []);
    expect(report.notYetValid('n1', Date.now() + HOUR)).toEqual([]);
    expect(await isServed((await listen(own, issue(root, 'n2'))).dial())).toBe(!fails);
  });
});
