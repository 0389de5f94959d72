import { describe, expect, test } from 'vitest';
import { parseEndpoints } from '../../../src/etcd/client/endpoints.ts';
import { clientSettingsOf } from '../../../src/etcd/client/options.ts';

describe('endpoints', () => {
  test.each([
    ['host:2380', ['http://host:2380']],
    ['Host', ['http://host:2379']],
    ['HTTP://host:80/', ['http://host:80']],
    ['https://host', ['https://host:2379']],
    ['[::1]:1', ['http://[::1]:1']],
    ['::1', ['http://[::1]:2379']],
    ['https://[2001:db8::1]/', ['https://[2001:db8::1]:2379']],
    [' a:1, b_2:2 ,a:1,', ['http://a:1', 'http://b_2:2']],
    [
      ['https://a:1', 'b:2'],
      ['https://a:1', 'https://b:2'],
    ],
  ])('%j is read as %j', (given, urls) => {
    expect(parseEndpoints(given, false).map(({ url }) => url)).toEqual(urls);
  });

  test.each([
    '2379',
    ':2379',
    'host:0',
    'host:65536',
    'host:x',
    'ftp://host',
    'http://host/v3',
    '[nope]:1',
    'a b',
    '1.2.3.456',
  ])('%j is rejected with the accepted forms', (given) =>
    expect(() => parseEndpoints(given, false)).toThrow(`'[::1]:2379', got "${given}"`),
  );
});

describe('options', () => {
  const PEM = '-----BEGIN CERTIFICATE-----\nsecret\n-----END CERTIFICATE-----';

  test.each([
    [{ endpoints: undefined }, 'endpoints must be a string or an array'],
    [{ endpoints: [] }, 'endpoints must be 1 to 64 addresses'],
    [{ endpoints: 'https://a,http://b' }, 'free of http://'],
    [{ endpoints: 'http://a', tls: {} }, 'free of http://'],
    [{ endpoints: 'http://root:secret@a' }, 'set username and password'],
    [{ endpoints: 'http://root:secret,x@a' }, 'set username and password'],
    [{ endpoint: 'a' }, 'Did you mean "endpoints"'],
    [{ timeoutMs: 0 }, 'timeoutMs must be'],
    [{ maxResponseBytes: 10 }, 'maxResponseBytes must be'],
    [{ tls: true }, 'tls must be an object'],
    [{ tls: { rejectUnauthorized: false } }, 'unknown option "rejectUnauthorized"'],
    [{ tls: { ca: './secret.crt' } }, 'tls.ca must be PEM'],
    [{ tls: { cert: PEM } }, 'tls.key must be set'],
    [{ tls: { cert: PEM, key: PEM } }, 'tls must be a certificate with its own key'],
    [{ tls: { cert: PEM.replaceAll('CERTIFICATE', 'CERTIFICATE REQUEST'), key: PEM } }, 'or a signing request'],
    [{ password: 'secret' }, 'username must be'],
    [{ username: 'root' }, 'password must be a string'],
    [{ endpoints: 'localhost,etcd.example', username: 'root', password: 'secret' }, 'not sent in plaintext'],
    [{ endpoints: '127.0.0.1.example', username: 'root', password: 'secret' }, 'not sent in plaintext'],
  ])('%j is rejected without revealing a secret', (options, message) => {
    const validate = () => clientSettingsOf({ endpoints: 'localhost', ...options } as never);
    expect(validate).toThrow(message);
    expect(validate).not.toThrow('secret');
  });

  test('a URL in place of the options is not quoted', () => {
    expect(() => clientSettingsOf('http://root:secret@a')).toThrow('options must be an object, got "a string"');
  });

  test.each([
    { endpoints: 'localhost,127.0.0.2,::1' },
    { endpoints: 'https://etcd.example' },
    { endpoints: 'etcd.example', insecure: true },
  ])('a password is accepted with %j', (options) =>
    expect(clientSettingsOf({ ...options, username: 'a', password: 'b' }).user).toEqual({ name: 'a', password: 'b' }),
  );
});
