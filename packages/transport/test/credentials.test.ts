import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { checkCredentials } from '../src/credentials.ts';
import { PortRequester } from '../src/tcp/port/index.ts';

const PEM = '-----BEGIN CERTIFICATE-----\r\nconfidential\r\n-----END CERTIFICATE-----\r\n';
const ALL = { cert: PEM, key: PEM, ca: PEM };

test('credentials as text, or as bytes with a byte order mark, are returned as text', () => {
  const given = {
    cert: Buffer.from(`\ufeff${PEM}`),
    key: PEM,
    ca: [PEM, '\n'],
    crl: PEM,
    passphrase: '',
    mutual: true,
  };
  expect(checkCredentials(given, ['cert', 'ca'], { mutual: true })).toEqual({
    ...ALL,
    ca: [PEM],
    crl: [PEM],
    passphrase: '',
  });
  expect(checkCredentials({}, [])).toEqual({});
});

test.each<[string, unknown, ('cert' | 'ca')[]]>([
  ['tls', null, []],
  ['tls', 'confidential', []],
  ['tls.cert', {}, ['cert']],
  ['tls.cert', { key: PEM }, []],
  ['tls.cert', { ...ALL, cert: Buffer.from(PEM, 'utf16le') }, []],
  ['tls.key', { cert: PEM }, []],
  ['tls.key', { ...ALL, key: 'confidential' }, []],
  ['tls.ca', { ...ALL, ca: undefined }, ['ca']],
  ['tls.ca', { ca: null }, []],
  ['tls.ca', { ca: '' }, []],
  ['tls.ca', { ca: [''] }, []],
  ['tls.ca', { ca: [PEM, './ca.crt'] }, []],
  ['tls.crl', { crl: './revoked.crl' }, []],
  ['tls.passphrase', { passphrase: 4711 }, []],
])('an invalid %s is named, but not shown (case %#)', (option, tls, required) => {
  const message = expect.not.stringMatching(/confidential|4711/);
  expect(() => checkCredentials(tls, required)).toThrow(
    expect.objectContaining({ code: 'bad-option', option, message }),
  );
});

test.each<[string, (socket: Socket, giveUp: () => void) => void]>([
  ['Bun', (_, giveUp) => giveUp()],
  ['Deno', (socket) => socket.write('this is no TLS record')],
])('on %s, a handshake with a secret that does not succeed names the runtime', async (runtime, onHello) => {
  process.versions[runtime.toLowerCase()] = '1.0.0';
  const requester = new PortRequester({ secrets: ['secret'], clientSecrets: [] }, null);
  const waiting = new AbortController();
  const server = createServer((socket) => {
    socket.on('error', () => undefined);
    // The ClientHello follows a short preface.
    socket.on('data', () => socket.bytesRead > 100 && onHello(socket, () => waiting.abort()));
  }).listen(0, '127.0.0.1');
  onTestFinished(() => {
    delete process.versions[runtime.toLowerCase()];
    requester.close();
    server.close();
  });
  await once(server, 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  await expect(requester.request({ id: 'n1', address }, Uint8Array.of(1), waiting.signal)).rejects.toMatchObject({
    code: 'unauthorized',
    message: expect.stringContaining(`${runtime} lacks the TLS pre-shared keys`),
  });
});
