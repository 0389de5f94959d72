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

test('IDs with passwords cause one warning, which shows none of them', async () => {
  // The warning is printed once per process, so this test loads its own copy of the modules.
  vi.resetModules();
  const fresh = await import('../../src/pool/index.js');
  await fresh.openPool({ nodes: [URL, `${URL}0`], open }).close();
  expect(warnings).toEqual([expect.stringContaining('Use { id, url } instead')]);
  expect(warnings[0]).not.toContain('cache');
});

test('a printed pool shows no URL, even while a node drains', async () => {
  const pool = openPool({ nodes: [{ id: 'a', url: URL }], open });
  const release = await pool.run('key', (_, { hold }) => hold());
  pool.setNodes([{ id: 'b', url: URL }]);
  expect(inspect(pool, { depth: null })).not.toContain('secret');
  release();
  await pool.close();
});

test.each([
  'http://host:8080/users/@me',
  'https://host:443?mail=a@b',
  'http://[::1]/@a',
  'n1@host:7000',
  'ssh://git@host:22',
])('the ID %s has no password, so it is shown whole', async (id) => {
  expect(await errorOf(id)).toContain(id);
  expect(warnings).toEqual([]);
});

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
