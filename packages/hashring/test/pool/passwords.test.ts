/** Node IDs that are URLs with passwords. */
import { inspect } from 'node:util';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { Ring } from '../../src/index.ts';
import { openPool } from '../../src/pool/index.ts';
import { TestClock } from './clock.ts';

const URL = 'redis://:hunter2@cache:6379';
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

test.each([URL, 'redis://app:se/c@r t@cache:6379', 'redis://app:1hunter2@cache:6379'])(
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
  'app:hunter2@cache:11211',
  'redis://cache?password=hunter2',
  'https://hunter2@cache',
  'wss://cache/#hunter2',
  'wss://cache/v2/7Hhunter29',
])('the credential in the ID %s is masked in status() and in a printed error', async (id) => {
  const clock = new TestClock();
  const probe = () => Promise.reject(new Error(`cannot reach ${id}`));
  const pool = openPool({ nodes: [id], open, probe, clock });
  const failed = pool.run('key', open).catch((error) => error);
  await clock.advance(1_000);
  expect(pool.status().nodes[0].id).toContain('cache');
  expect(inspect([pool.status(), await failed], { depth: null })).not.toContain('hunter2');
  await pool.close();
});

function invalidUrlError() {
  try {
    return new globalThis.URL('redis://:hunter2#x@cache:6379');
  } catch (error) {
    return error;
  }
}

const circular = new Error(URL);
circular.cause = circular;

test.each([
  ['an invalid URL', invalidUrlError()],
  ['a nested cause', new TypeError('fetch failed', { cause: new AggregateError([new Error(URL)], 'all failed') })],
  ['a command', Object.assign(new Error('WRONGPASS'), { code: 'AUTH', command: { name: 'auth', args: ['hunter2'] } })],
  ['a DOMException', new DOMException(URL, 'SyntaxError')],
  ['a cycle', circular],
])('an error with %s is masked in the cause and in events, and keeps its class and code', async (_, thrown) => {
  const pool = openPool({ nodes: ['a'], open: () => Promise.reject(thrown), clock: new TestClock() });
  const reported: unknown[] = [];
  for (const name of ['error', 'eject']) pool.on(name, ({ error }) => reported.push(error));

  const { cause } = await pool.run('key', open).catch((error) => error);
  await pool.close();
  expect(reported).toHaveLength(2);
  expect(inspect([cause, reported], { depth: null })).not.toContain('hunter2');
  expect([cause.constructor, cause.name, cause.code]).toEqual([thrown.constructor, thrown.name, thrown.code]);
});

test("events have the node's masked ID for logs, and the caller's own node", async () => {
  const pool = openPool({ nodes: [URL], open: () => Promise.reject(new Error('down')), clock: new TestClock() });
  const events: unknown[] = [];
  for (const name of ['error', 'eject']) pool.on(name, (event) => events.push(event));

  await pool.run('key', open).catch(() => undefined);
  const [{ id }] = pool.status().nodes;
  await pool.close();
  expect(id).not.toContain('hunter2');
  expect(events).toMatchObject([
    { id, node: URL },
    { id, node: URL },
  ]);
});

test('a printed pool shows no URL, even while a node drains', async () => {
  const pool = openPool({ nodes: [{ id: 'a', url: URL }], open });
  const release = await pool.run('key', (_, { hold }) => hold());
  pool.setNodes([{ id: 'b', url: URL }]);
  expect(inspect(pool, { depth: null })).not.toContain('hunter2');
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

const LONG_URL = `redis://:${'hunter2'.repeat(6)}@cache:6379`;

test.each([
  ['a placement that removes an unknown node', [URL], { placement: () => Ring.of(['a']).without(URL) }],
  ['a placement that is given a string', [URL], { placement: () => Ring.of(LONG_URL) }],
  ['an ID that is not well formed', [`${LONG_URL}\ud800`], {}],
  ['an addressOf that fails', [URL], { addressOf: () => new globalThis.URL('redis://:hunter2#x@cache:6379') }],
])('the error for %s has no password, however the list arrives', async (_, nodes, options) => {
  const fixed = openPool({ nodes: [], open, ...options });
  const polling = openPool({ nodes: async () => nodes, open, ...options });
  const reports = await Promise.all([
    new Promise((resolve) => polling.on('error', resolve)),
    (async () => openPool({ nodes, open, ...options }))().catch((error) => error),
    (async () => fixed.setNodes(nodes))().catch((error) => error),
  ]);

  expect(reports).toEqual([expect.objectContaining({ during: 'nodes' }), expect.any(Error), expect.any(Error)]);
  expect(inspect([reports, polling.status()], { depth: null })).not.toContain('hunter2');
  await Promise.all([fixed.close(), polling.close()]);
});

test('a URL in place of a probe is masked', () => {
  expect(() => openPool({ nodes: ['a'], open, probe: URL })).toThrow('got "redis://***@cache:6379"');
});

async function reasonOf(thrown: unknown) {
  const pool = openPool({ nodes: ['a'], open });
  const [{ reason }] = await pool.runMany(['key'], () => Promise.reject(thrown));
  await pool.close();
  return reason;
}

class HttpError extends Error {
  readonly #status = 401;
  get status(): number {
    return this.#status;
  }
}

test('the reason in a result of runMany is masked, and keeps its class and getters', async () => {
  const reason = await reasonOf(Object.assign(new HttpError(`${URL} refused`), { command: { args: ['hunter2'] } }));
  expect(inspect(reason, { depth: null })).not.toContain('hunter2');
  expect([reason.constructor, reason.message, reason.status]).toEqual([
    HttpError,
    'redis://***@cache:6379 refused',
    401,
  ]);
});

test('a reason without a credential is the error that the callback threw', async () => {
  const thrown = new HttpError('not found');
  expect(await reasonOf(thrown)).toBe(thrown);
});
