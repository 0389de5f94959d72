/** Node IDs that are URLs with passwords. */
import { inspect } from 'node:util';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { openPool } from '../../src/pool/index.js';
import { TestClock } from './clock.js';

const URL = 'redis://:secret@cache:6379';
const open = (node) => node;
let warnings: string[];

beforeEach(() => {
  warnings = [];
  vi.spyOn(console, 'warn').mockImplementation((message) => warnings.push(message));
});
afterEach(() => vi.restoreAllMocks());

/** Returns the error of a call to a node that fails its probe. */
async function errorOf(node, probe = () => false): Promise<string> {
  const clock = new TestClock();
  const pool = openPool({ nodes: [node], open, probe, clock });
  const failed = pool.run('key', open).catch(({ message }) => message);
  await clock.advance(1_000);
  await pool.close();
  return failed;
}

test.each([URL, 'redis://app:se/c@r t@cache:6379', 'redis://app:1secret@cache:6379'])(
  'the password in the ID %s is masked in errors',
  async (id) => {
    expect(await errorOf(id)).toBe(
      'every node is ejected (Error: the probe of node "redis://***@cache:6379" returned false)',
    );
  },
);

test("a password is masked in the text of a client's error, and other words stay", async () => {
  const probe = () => Promise.reject(new Error(`http://proxy:80 cannot reach ${URL} as a@b`));
  expect(await errorOf({ id: 'a', url: URL }, probe)).toBe(
    'every node is ejected (Error: http://proxy:80 cannot reach redis://***@cache:6379 as a@b)',
  );
});

test.each([
  URL,
  'app:secret@cache:11211',
  'redis://cache?password=secret',
  'https://secret@cache',
  'wss://cache/#secret',
])('the credential in the ID %s is masked in status() and in a printed error', async (id) => {
  const clock = new TestClock();
  const probe = () => Promise.reject(new Error(`cannot reach ${id}`));
  const pool = openPool({ nodes: [id], open, probe, clock });
  const failed = pool.run('key', open).catch((error) => error);
  await clock.advance(1_000);
  expect(pool.status().nodes[0].id).toContain('cache');
  expect(inspect([pool.status(), await failed], { depth: null })).not.toContain('secret');
  await pool.close();
});

function invalidUrlError() {
  try {
    return new globalThis.URL('redis://:secret#x@cache:6379');
  } catch (error) {
    return error;
  }
}

const circular = new Error(URL);
circular.cause = circular;

test.each([
  ['an invalid URL', invalidUrlError()],
  ['a nested cause', new TypeError('fetch failed', { cause: new AggregateError([new Error(URL)], 'all failed') })],
  ['a command', Object.assign(new Error('WRONGPASS'), { code: 'AUTH', command: { name: 'auth', args: ['secret'] } })],
  ['a DOMException', new DOMException(URL, 'SyntaxError')],
  ['a cycle', circular],
])('an error with %s is masked in the cause and in events, and keeps its class and code', async (_, thrown) => {
  const pool = openPool({ nodes: ['a'], open: () => Promise.reject(thrown), clock: new TestClock() });
  const reported: unknown[] = [];
  for (const name of ['error', 'eject']) pool.on(name, ({ error }) => reported.push(error));

  const { cause } = await pool.run('key', open).catch((error) => error);
  await pool.close();
  expect(reported).toHaveLength(2);
  expect(inspect([cause, reported], { depth: null })).not.toContain('secret');
  expect([cause.constructor, cause.name, cause.code]).toEqual([thrown.constructor, thrown.name, thrown.code]);
});

test("events have the node's masked ID for logs, and the caller's own node", async () => {
  const pool = openPool({ nodes: [URL], open: () => Promise.reject(new Error('down')), clock: new TestClock() });
  const events: unknown[] = [];
  for (const name of ['error', 'eject']) pool.on(name, (event) => events.push(event));

  await pool.run('key', open).catch(() => undefined);
  const [{ id }] = pool.status().nodes;
  await pool.close();
  expect(id).not.toContain('secret');
  expect(events).toMatchObject([
    { id, node: URL },
    { id, node: URL },
  ]);
});

test('a printed pool shows no URL, even while a node drains', async () => {
  const pool = openPool({ nodes: [{ id: 'a', url: URL }], open });
  const release = await pool.run('key', (_, { hold }) => hold());
  pool.setNodes([{ id: 'b', url: URL }]);
  expect(inspect(pool, { depth: null })).not.toContain('secret');
  release();
  await pool.close();
});

test.each(['http://host:8080/users/@me', 'https://host:443?mail=a@b', 'http://[::1]/@a', 'n1@host:7000'])(
  'the ID %s has no password, so it is shown whole',
  async (id) => {
    expect(await errorOf(id)).toContain(id);
    expect(warnings).toEqual([]);
  },
);

test('a node with an ID and a separate URL causes no warning', async () => {
  expect(await errorOf({ id: 'a', url: URL })).toContain('node "a"');
  expect(warnings).toEqual([]);
});

test('the error for a URL that is listed twice masks the password, and keeps its code', () => {
  const message = 'two nodes have the id "redis://***@cache:6379"';
  expect(() => openPool({ nodes: [URL, URL], open })).toThrow(
    expect.objectContaining({ name: 'RingError', code: 'duplicate-node', message }),
  );
});

test('a URL in place of the options or the list is not quoted', async () => {
  expect(() => openPool(URL)).toThrow('options must be an object, got "a string"');
  expect(() => openPool({ nodes: URL, open })).toThrow('nodes must be an iterable, got "a string"');

  const pool = openPool({ nodes: async () => URL, open });
  await new Promise((resolve) => pool.on('error', resolve));
  expect(pool.status().sourceError).toContain('got "a string"');
  await pool.close();
});
