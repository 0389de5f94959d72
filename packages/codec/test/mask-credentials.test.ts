import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { mustBe } from '../src/bad-option.ts';
import { isMaskedAddress, maskAddress, maskAddressesIn, maskMessage } from '../src/mask-credentials.ts';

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
  ['wss://hub/TOKEN', 'wss://hub/***'],
  ['wss://hub/s3cret', 'wss://hub/***'],
  ['wss://hub/123456', 'wss://hub/***'],
  ['wss://hub/abcdefghijklmnop', 'wss://hub/***'],
  ['wss://hub:443/ws/v3/9aa3d95b3bc440fa88ea12eaa4456161/events', 'wss://hub:443/ws/v3/***'],
  ['https://hub/bot123:AAE-x_Y/send', 'https://hub/***'],
  ['wss://[::1]/c2Vj/cmV0+A==', 'wss://[::1]/***'],
  ['wss://app:secret@hub/TOKEN?token=secret', 'wss://***@hub/***?***'],
  ['wss://hub/TOKEN?db=1', 'wss://hub/***?db=1'],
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
  'redis://cache:6379/15',
  'https://hub/api/v1/shard-12/',
  'unix://run/Cache.sock',
  'file:///C:/Data/Ring.json',
  'file://server/Share/Ring.json',
  '/var/lib/Data-2024/N1',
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
  'GET http://hub/status: refused (see http://hub/help).',
])('the text %j has no credential, and is unchanged', (text) => {
  expect(maskAddressesIn(text)).toBe(text);
});

test.each([
  'cannot reach %s: connect ECONNREFUSED',
  "the upgrade of '%s' failed (%s).",
  '{"url":"%s","reason":"Forbidden"}',
  '%s,%s',
])('the text %j keeps everything but the token in the path', (text) => {
  expect(maskAddressesIn(text.replaceAll('%s', 'wss://hub/TOKEN'))).toBe(text.replaceAll('%s', 'wss://hub/***'));
});

test.each([
  [`redis://:${'secret'.repeat(6)}@cache`, '***'],
  [`app:${'secret'.repeat(6)}@cache`, '***'],
  ['redis://:secret@cache', 'redis://***@cache'],
  ['cache:6379', 'cache:6379'],
  ['a'.repeat(50), 'a'.repeat(40)],
])('a message that quotes the start of %j shows %j', (value, shown) => {
  expect(maskMessage(mustBe('nodes', 'a list', value))).toBe(`nodes must be a list, got "${shown}"`);
});

// The steps of a pattern cannot be counted. These texts take a second in linear time, and minutes or more otherwise.
// The timeout only interrupts such a pattern.
test.each(['a', '?', ',a', ':!', 'a://', 'https://a,', 'https://a ', 'https://a:b ', '://a/', '/a', '://a/.'])(
  'a million characters of %j are masked in linear time',
  (part) => {
    const text = `a://a:${part.repeat(1e6 / part.length)} @`;
    expect(runInNewContext('maskAddressesIn(text)', { maskAddressesIn, text }, { timeout: 30_000 })).toContain('a://');
  },
);

test.each(['twemproxy(md5,unsigned,tag={});', 'haproxy(sdbm,ids=1f)'])('the dialect %s is not masked', (name) => {
  expect(maskAddressesIn(`it has ${name}`)).toBe(`it has ${name}`);
});
