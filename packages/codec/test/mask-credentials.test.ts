import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { isMaskedAddress, maskAddress, maskAddressesIn } from '../src/mask-credentials.js';

test.each([
  ['ws://app:secret@hub:80/a', 'ws://***@hub:80/a'],
  ['ws://app:a***b@hub', 'ws://***@hub'],
  ['ws://secret@hub', 'ws://***@hub'],
  ['redis://:secret@hub', 'redis://***@hub'],
  ['redis://:123/secret@hub', 'redis://***@hub'],
  ['ws://app:se/cr@et@hub', 'ws://***@hub'],
  ['ws://app:my secret@hub', 'ws://***@hub'],
  ['ws://app:sec?ret@hub', 'ws://***'],
  ['redis://:secret#x@hub:6379', 'redis://***'],
  ['ws://app:secret@hub?token=sec@ret', 'ws://***'],
  ['app:secret@hub:11211', '***@hub:11211'],
  ['wss://hub/a?token=secret', 'wss://hub/a?***'],
  ['wss://hub?db=1&t=secret', 'wss://hub?***'],
  ['wss://hub?db=1#secret', 'wss://hub?***'],
  ['wss://hub?db=1;password=secret', 'wss://hub?***'],
  ['wss://hub?secret@x', 'wss://hub?***'],
  ['wss://app:secret@hub/#access_token=secret', 'wss://***@hub/#***'],
  ['hub?token=secret', 'hub?***'],
  ['hub:6380,password=secret,ssl=True', 'hub:6380,***'],
  ['jdbc:sqlserver://hub;password=secret', 'jdbc:sqlserver://hub;***'],
])('the address %j is masked as %j, alone and in a text', (address, masked) => {
  expect([maskAddress(address), maskAddress(masked)]).toEqual([masked, masked]);
  expect(maskAddressesIn(`cannot reach ${address} now`)).toBe(`cannot reach ${masked} now`);
  expect([isMaskedAddress(address), isMaskedAddress(masked)]).toEqual([false, true]);
});

test.each([
  'ws://hub:80/rooms/@team',
  'ws://[::1]/@team',
  'unix:///run/@cache',
  'redis://cache:6379?db=1&family=6',
  'https://host:443/?mail=a@b',
  'n1@host:7000',
  'worker#1',
  '[::1]:7000',
  '',
])('the address %j has no credential, and is unchanged', (address) => {
  expect(maskAddress(address)).toBe(address);
});

test.each([
  'GET https://login.example/token returned 401: the session of ada@example.com has expired',
  'http://proxy:80 refused a@b',
  'http://proxy:80, like http://proxy: refused a@b',
  'nats://broker:port failed\nat @nats-io/nats-core',
  'is wss://broker? x=1 ?=2',
])('the text %j has no credential, and is unchanged', (text) => {
  expect(maskAddressesIn(text)).toBe(text);
});

// The steps of a pattern cannot be counted. These texts take a second in linear time, and minutes or more otherwise.
// The timeout only interrupts such a pattern.
test.each(['a', '?', ',a', ':!', 'a://', 'https://a,', 'https://a ', 'https://a:b '])(
  'a million characters of %j are masked in linear time',
  (part) => {
    const text = `a://a:${part.repeat(1e6 / part.length)} @`;
    expect(runInNewContext('maskAddressesIn(text)', { maskAddressesIn, text }, { timeout: 30_000 })).toContain('a://');
  },
);

test.each(['twemproxy(md5,unsigned,tag={});', 'haproxy(sdbm,ids=1f)'])('the dialect %s is not masked', (name) => {
  expect(maskAddressesIn(`it has ${name}`)).toBe(`it has ${name}`);
});
