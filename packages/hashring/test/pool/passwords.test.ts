/** Node IDs that are URLs with passwords. */
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { TestClock } from './clock.js';

const URL = 'redis://:secret@cache:6379';
const open = (node) => node;
let openPool: typeof import('../../src/pool/index.js').openPool;
let warnings: string[];

// A warning is printed once per process, so each test loads its own copy of the modules.
beforeEach(async () => {
  vi.resetModules();
  ({ openPool } = await import('../../src/pool/index.js'));
  warnings = [];
  vi.spyOn(console, 'warn').mockImplementation((message) => warnings.push(message));
});
afterEach(() => vi.restoreAllMocks());

/** Returns the error of a call to a node that fails its probe. */
async function errorOf(node): Promise<string> {
  const clock = new TestClock();
  const pool = openPool({ nodes: [node], open, probe: () => false, clock });
  const failed = pool.run('key', open).catch(({ message }) => message);
  await clock.advance(1_000);
  await pool.close();
  return failed;
}

test.each([URL, 'redis://app:se/c@ret@cache:6379', 'redis://app:1secret@cache:6379'])(
  'the password in the ID %s is masked in errors, and causes one warning',
  async (id) => {
    for (let i = 0; i < 2; i++) {
      expect(await errorOf(id)).toBe(
        'every node is ejected (Error: the probe of node "redis://***@cache:6379" returned false)',
      );
    }
    expect(warnings).toEqual([expect.stringContaining('Use { id, url } instead')]);
    expect(warnings[0]).not.toContain('cache');
  },
);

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
