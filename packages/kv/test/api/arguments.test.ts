import { afterAll, beforeAll, expect, test } from 'vitest';
import { bytesOf } from '../../src/api/bytes.ts';
import { cron, type Kv, openKv } from '../../src/index.ts';

// biome-ignore lint/suspicious/noExplicitAny: the tests pass arguments that the types reject.
let kv: any;
beforeAll(async () => {
  kv = await openKv();
  await kv.put('a', '1');
  await kv.put('b', '2');
});
afterAll(() => kv.close());

const job = () => {};
const cyclic: { do: object[] } = { do: [] };
cyclic.do.push(cyclic);

test.each<[string, () => unknown]>([
  ['key must be at least one byte long', () => kv.get('')],
  ['key must be a string or Uint8Array, got 42', () => kv.get(42)],
  ['key must be a string without lone surrogates', () => kv.get('a\ud800')],
  ['value must be a string without lone surrogates', () => kv.put('k', `${'a'.repeat(100)}\udc00`)],
  ['(use putJson or JSON.stringify for other types), got undefined', () => kv.put('k')],
  ['value must be a string or Uint8Array', () => kv.put('k', new Uint16Array(1))],
  ['not a promise (await it first)', () => kv.putJson('k', Promise.resolve(1))],
  ['value must be a value that JSON can represent, got undefined', () => kv.putJson('k', undefined)],
  ['put: unknown option "ttl"', () => kv.put('k', '', { ttl: 5 })],
  ['lease must be the awaited result of kv.lease()', () => kv.put('k', '', { lease: Promise.resolve() })],
  ['lease must be a signed 64-bit ID', () => kv.put('k', '', { lease: 2n ** 63n })],
  ['options must be an object, got 5', () => kv.get('k', 5)],
  ['revision must be an integer of at least 1, got 0', () => kv.get('k', { revision: 0 })],
  ['stale must be a boolean', () => kv.get('k', { stale: 'yes' })],
  ['signal must be an AbortSignal', () => kv.get('k', { signal: new AbortController() })],
  ['timeoutMs must be', () => kv.get('k', { timeoutMs: Number.NaN })],
  ["selector must be an object such as { prefix: 'config/' }", () => kv.list('config/')],
  ['got "key, prefix"', () => kv.count({ key: 'a', prefix: 'a' })],
  ['selector must be one of key, prefix', () => kv.delete({ prefix: undefined })],
  ['key must be a string or Uint8Array, got undefined', () => kv.delete()],
  ['delete: unknown option "limit"', () => kv.delete({ prefix: 'a', limit: 1 })],
  ['end must be at least one byte long', () => kv.delete({ start: 'a', end: '' })],
  ['limit must be an integer of at least 1, got 0', () => kv.list({ prefix: '', limit: 0 })],
  ['pageSize must be an integer of at least 1, got 1.5', () => kv.scan({ prefix: '', pageSize: 1.5 })],
  ['expected must be an Entry', () => kv.compareAndSet('k', undefined, '')],
  ['transaction must be an object with if, do and else, got "then"', () => kv.txn(JSON.parse('{"then":[]}'))],
  ['if must be an array', () => kv.txn({ if: { key: 'a', exists: true } })],
  ['condition must be a test of exists', () => kv.txn({ if: [{ key: 'a' }] })],
  [
    'modRevision must be a number, got undefined',
    () => kv.txn({ if: [{ key: 'a', exists: true, modRevision: undefined }] }),
  ],
  ['version must be compared with ne, lt or gt, got "gte"', () => kv.txn({ if: [{ key: 'a', version: { gte: 1 } }] })],
  ['operation must be a plain object', () => kv.txn({ do: [Promise.resolve()] })],
  ['txn: unknown option "set"', () => kv.txn({ do: [{ set: 'a' }] })],
  ['txn get: unknown option "put"', () => kv.txn({ do: [{ get: 'a', put: 'a' }] })],
  ['nested at most 128 levels deep', () => kv.txn(cyclic)],
  ['Did you mean "fromRevision"?', () => kv.watch({ prefix: '', revision: 1 })],
  ["only must be 'put' or 'delete'", () => kv.watch({ prefix: '', only: 'puts' })],
  ['watch() takes no callback', () => kv.watch({ prefix: '' }, job)],
  ['Did you mean "ttlSeconds"?', () => kv.lease({ ttl: 5 })],
  ['Did you mean "ttlSeconds"?', () => kv.lock('l', { ttlMs: 5_000 })],
  ['ttlSeconds must be an integer of at least 1, got 0.5', () => kv.lock('l', { ttlSeconds: 0.5 })],
  ['maxClockDrift must be a fraction from 0 to 0.5, got 10', () => kv.lock('l', { maxClockDrift: 10 })],
  ['name must be at least one byte long', () => kv.elect('')],
  ['work must be a function', () => kv.withLock('l', {}, job)],
  ['periodMs must be a number, got "0 * * * *"', () => kv.every('j', '0 * * * *', job)],
  ['onError must be a function', () => kv.every('j', 1_000, job, { onError: true })],
  ['id must be a string without "/"', () => kv.register('s', 'a/b', '')],
  ['service must be a string, got undefined', () => kv.discover()],
  ['Did you mean "lease"?', () => kv.txn({ do: [{ put: 'k', value: '', ttlSeconds: 5 }] })],
  ['either lease or ttlSeconds', () => kv.compareAndSet('k', null, '', { ttlSeconds: 5, lease: 1n })],
  ['ttlSeconds must be an integer of at least 1, got -1', () => kv.increment('k', 1, { ttlSeconds: -1 })],
  ['keepTtl must be a boolean', () => kv.increment('k', 1, { keepTtl: 1 })],
  ['maxClockDrift must be a fraction', () => kv.lease({ maxClockDrift: '0.1' })],
  ['maxClockDrift must be a fraction', () => kv.lease({ maxClockDrift: -0.1 })],
  ['maxClockDrift must be a fraction', () => kv.lease({ maxClockDrift: 0.6 })],
  ['timeoutMs must be', () => kv.increment('k', 1, { timeoutMs: -1 })],
  ['selector must be an object', () => kv.list(null)],
  ['got "none"', () => kv.list({})],
  ['key must be a string or Uint8Array, got null', () => kv.delete(null)],
  ['end must be a string or Uint8Array, got undefined', () => kv.delete({ start: 'z', end: undefined })],
  ['start must be a string or Uint8Array, got undefined', () => kv.delete({ start: undefined, end: '0' })],
  ['exists must be a boolean, got undefined', () => kv.txn({ if: [{ key: 'a', exists: undefined }] })],
  ['version must be a number, got null', () => kv.txn({ if: [{ key: 'a', version: null }] })],
  ['if must be an array, or omitted', () => kv.txn({ if: undefined })],
  ['operation must be a plain object', () => kv.txn({ do: ['a'] })],
  ['operation must be a plain object', () => kv.txn({ do: [null] })],
  ['must be an object, got null', () => kv.txn(null)],
  ['must be an object, got 5', () => kv.txn(5)],
  ['nested at most 128 levels deep, got 129', () => kv.txn(cyclic)],
  ['Did you mean "ttlSeconds"?', () => kv.put('k', '', { ttl: 5 })],
  ['ttlSeconds must be an integer of at least 1, got 0', () => kv.put('k', '', { ttlSeconds: 0 })],
  ['either lease or ttlSeconds', () => kv.put('k', '', { ttlSeconds: 1, lease: 1n })],
  ['change must be a function', () => kv.update('a', '1')],
  ['a string, or null to delete the key, got undefined', () => kv.update('a', job)],
  ['a value that JSON can represent', () => kv.updateJson('a', job)],
  ['change must be synchronous', () => kv.updateJson('a', () => Promise.reject(1))],
  ['by must be a number', () => kv.increment('a', '1')],
  ['by must be a safe integer, got 0.5', () => kv.increment('a', 0.5)],
  ['limit must be an integer of at least 1, got 0', () => kv.semaphore('s', 0)],
  ['limit must be an integer of at least 0, got -1', () => kv.semaphore('s', 1).setLimit(-1)],
  ["prefix must be a string such as 'config/'", () => kv.mirror({ prefix: 'a' })],
  ['prefix must be at least one byte long', () => kv.namespace('')],
  ['a cron expression such as "0 3 * * *", got 1000', () => cron(kv, 'j', 1_000, job)],
  ['got "0 25 * * *"', () => cron(kv, 'j', '0 25 * * *', job)],
  ['kv must be a store', () => cron('j', '@daily', job)],
  ['and not a date', () => cron(kv, 'j', '2030-01-01T00:00:00', job)],
  ['one that matches some date', () => cron(kv, 'j', '0 0 30 2 *', job)],
  ['timeZone must be an IANA time zone', () => cron(kv, 'j', '@daily', job, { timeZone: '' })],
  ['timeZone must be a string', () => cron(kv, 'j', '@daily', job, { timeZone: 1 })],
  ['Did you mean "timeZone"?', () => cron(kv, 'j', '@daily', job, { timezone: 'UTC' })],
  ['to skip late ticks, set maxLatenessMs', () => kv.every('j', 1, job, { missedTicks: 'skip' })],
  ['maxAttempts must be an integer of at least 1', () => kv.every('j', 1, job, { maxAttempts: 0 })],
])('a bad argument fails with: %s', async (message, call) => {
  await expect((async () => call())()).rejects.toMatchObject({ message: expect.stringContaining(message) });
});

test.each([
  [{ prefix: '' }, 'a,b'],
  [{ start: 'b' }, 'b'],
  [{ end: 'b' }, 'a'],
  [{ end: '\0' }, ''],
  [{ prefix: '', after: '\0', descending: true }, ''],
  [{ prefix: 'b', after: 'A' }, 'b'],
  [{ prefix: 'a', after: 'z', descending: true }, 'a'],
  [{ key: 'a', after: 'a' }, ''],
  [{ key: 'a', after: '0' }, 'a'],
  [{ start: '' }, 'a,b'],
  [{ start: 'a', after: 'a' }, 'b'],
  [{ end: 'z', after: 'b', descending: true }, 'a'],
])('the query %j selects "%s"', async (query, keys) => {
  expect((await (kv as Kv).list(query)).entries.map(({ key }) => key).join()).toBe(keys);
});

test.each([
  { key: 'z', end: undefined },
  { prefix: 'z', end: undefined },
  { start: 'z' },
  { end: '0' },
  Uint8Array.of(1),
])('delete accepts %o', async (keys) => expect(await kv.delete(keys)).toMatchObject({ deleted: 0 }));

test('keys and conditions accept bytes, leases and their IDs', async () => {
  const lease = await kv.lease({ maxClockDrift: 0.5 });
  const key = Uint8Array.of(0x61);
  expect(await kv.get(key)).toMatchObject({ key: 'a' });
  expect(await kv.txn({ if: [{ key, value: Uint8Array.of(0x31), lease: 0n }] })).toMatchObject({ succeeded: true });
  expect(await kv.txn({ if: [{ key, lease }] })).toMatchObject({ succeeded: false });
});

test('an option that a method lacks is not suggested', async () => {
  const { message } = await kv.get('a', { ttl: 1 }).catch((error: Error) => error);
  expect(message).not.toMatch(/lease|ttlSeconds/);
});

test.each(['\x7f', '\x80', 'é', 'a'.repeat(65)])('the string %j is encoded as UTF-8', (text) => {
  expect(bytesOf('key', text)).toEqual(new TextEncoder().encode(text));
});

test('a byte order mark survives a round trip', async () => {
  const store = await openKv();
  await store.put('\ufeffk', '\ufeffv');
  const [entry] = (await store.list({ prefix: '' })).entries;
  await store.close();
  expect([entry!.key, entry!.text()]).toEqual(['\ufeffk', '\ufeffv']);
});

test('a closed store rejects calls and recipes', async () => {
  const store = await openKv();
  await store[Symbol.asyncDispose]();
  const calls = [
    () => store.get('k'),
    () => store.watch({ key: 'k' }),
    () => store.lock('l'),
    () => store.every('j', 1, job),
    () => store.register('s', 'a', ''),
    () => store.discover('s'),
  ];
  for (const call of calls) await expect((async () => call())()).rejects.toMatchObject({ code: 'closed' });
});
