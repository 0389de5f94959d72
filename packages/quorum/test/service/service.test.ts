import { mkdtempDisposableSync, readdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { openQuorum } from '../../src/entry-points/service.ts';
import { testCluster } from '../../src/entry-points/service-testing.ts';
import { failure, virtualCluster } from './cluster.ts';

const prefixes = { 'n/': 'counter', 's/': 'set', 'm/': 'map', 'l/': 'linearizable', 'w/': 'last-write-wins' } as const;

async function keysOf(keys: AsyncIterable<string>) {
  const all: string[] = [];
  for await (const key of keys) all.push(key);
  return all.sort();
}

describe('values', () => {
  test.each(['k', 'l/k', 'w/k'])('a put to %s replaces the value, and a delete removes it', async (key) => {
    const { member, run, advance } = await virtualCluster({ prefixes });
    const value = { at: new Date(5), tags: new Set([1n]), sizes: new Map([['a', Uint8Array.of(1)]]) };
    await run(member('n1').put(key, 'first'));
    await advance(50);
    await run(member('n2').put(key, value));
    expect((await run(member('n3').getSiblings(key))).values).toEqual([value]);
    await advance(50);
    await run(member('n3').delete(key));
    expect(await run(member('n1').get(key))).toBeUndefined();
  });

  test('concurrent writes cause a conflict without a resolver, and update replaces them with one', async () => {
    const { cluster, member, run } = await virtualCluster<number>();
    cluster.partition('n3');
    await run(Promise.all([member('n1').put('k', 1), member('n3').put('k', 2, { w: 1 })]));
    cluster.heal();
    await expect(run(member('n2').get('k', { r: 3 }))).rejects.toMatchObject(
      failure('NotApplied', 'conflict', 'Pass a resolve function'),
    );
    const resolve = (siblings: number[]) => Math.max(...siblings);
    expect(await run(member('n2').get('k', { r: 3, resolve }))).toBe(2);
    expect(await run(member('n2').update('k', async (n = 0) => n + 10, { r: 3, resolve }))).toBe(12);
    expect((await run(member('n1').getSiblings('k', { r: 3 }))).values).toEqual([12]);
  });

  test("writes with the same context become siblings, which the store's resolver merges", async () => {
    const { member, run } = await virtualCluster<number>({ resolve: (siblings) => siblings[0]! + siblings[1]! });
    const { context } = await run(member('n1').getSiblings('k'));
    for (const n of [1, 2]) await run(member('n1').put('k', n, { context }));
    expect(await run(member('n2').get('k'))).toBe(3);
  });

  test('counters, sets and maps merge updates from all members', async () => {
    const { member, run } = await virtualCluster({ prefixes });
    const [n1, n2] = [member('n1'), member('n2')];
    await run(Promise.all([n1.getCounter('n/a').add(), n2.getCounter('n/a').add(4)]));
    expect(await run(n1.getCounter('n/a').get())).toBe(5);
    await run(Promise.all([n1.getSet('s/a').add({ sku: 1 }), n2.getSet('s/a').add(2n)]));
    await run(n2.getSet('s/a').remove({ sku: 1 }));
    expect(await run(n1.getSet('s/a').get())).toEqual([2n]);
    await run(Promise.all([n1.getMap('m/a').set('born', new Date(1)), n2.getMap('m/a').set('name', 'Ada')]));
    await run(n1.getMap('m/a').remove('name'));
    expect(await run(n2.getMap('m/a').get())).toEqual({ born: new Date(1) });
    await run(n1.delete('n/a'));
    expect(await run(n2.getCounter('n/a').get())).toBe(0);
  });

  test('list yields the keys under a prefix, and addPrefix accepts only an unused one', async () => {
    const { member, run } = await virtualCluster();
    await run(Promise.all(['a/1', 'a/2', 'b/1'].map((key) => member('n1').put(key, 0))));
    expect(await run(keysOf(member('n2').list({ prefix: 'a/' })))).toEqual(['a/1', 'a/2']);
    await expect(run(member('n1').addPrefix('a/', 'set'))).rejects.toMatchObject(
      failure('NotApplied', 'prefix-in-use'),
    );
    await run(member('n1').addPrefix('c/', 'counter'));
    await run(member('n1').getCounter('c/1').add(2));
    await run(member('n1').delete('c/1'));
    expect(await run(keysOf(member('n2').list()))).toEqual(['a/1', 'a/2', 'b/1']);
  });
});

describe('errors', () => {
  test('a value that cannot be stored or read is rejected with the cause and the remedy', async () => {
    const { member, run } = await virtualCluster({ prefixes, nodeOptions: { maxValueBytes: 100, maxSiblings: 1 } });
    const db = member('n1');
    const rejects = (call: Promise<unknown>, code: string, text: string) =>
      expect(run(call)).rejects.toMatchObject(failure('NotApplied', code, text));
    await rejects(db.put('k', { f() {} }), 'bad-value', 'value.f cannot be serialized, because it is a function. Use');
    await rejects(db.getSet('s/a').add(Symbol()), 'bad-value', 'element cannot be serialized');
    await rejects(db.put('k', undefined), 'bad-value', 'Use null, or delete');
    await rejects(db.put('k', 'x'.repeat(200)), 'too-large', 'raise nodeOptions.maxValueBytes');
    const { context } = await run(db.getSiblings('k'));
    await run(db.node.put('k', Uint8Array.of(0xff), { w: 3 }));
    await rejects(db.get('k'), 'bad-value', 'raw bytes');
    await rejects(db.put('k', 1, { context }), 'sibling-limit', 'Merge them with update');
  });

  test('without a quorum, a read is not applied and a sent write has an unknown outcome', async () => {
    const { cluster, member, run } = await virtualCluster({ prefixes });
    const db = member('n1');
    cluster.partition('n1');
    const aborting = new AbortController();
    const calls = [
      db.get('k'),
      db.put('k', 1),
      db.put('w/k', 1),
      db.get('k', { timeoutMs: 100 }),
      db.put('w/k', 1, { timeoutMs: 100 }),
      db.put('w/k', 1, { signal: AbortSignal.abort() }),
      db.put('w/k', 1, { signal: aborting.signal }),
    ].map((call) => call.catch((error) => `${error.name} ${error.code}`));
    aborting.abort();
    expect(await run(Promise.all(calls))).toEqual([
      'NotApplied unavailable',
      'NotApplied unavailable',
      'OutcomeUnknown unavailable',
      'NotApplied timeout',
      'OutcomeUnknown timeout',
      'NotApplied aborted',
      'OutcomeUnknown aborted',
    ]);
  });

  test('close rejects pending and later calls, and emits closed', async () => {
    const { cluster, member, run } = await virtualCluster({ prefixes });
    const db = member('n1');
    const events: unknown[] = [];
    db.on('closed', (event) => events.push(event));
    cluster.partition('n1');
    const pending = db.put('w/k', 1).catch((error) => error);
    await run(db[Symbol.asyncDispose]());
    expect(await pending).toMatchObject(failure('OutcomeUnknown', 'closed'));
    await expect(db.get('k')).rejects.toMatchObject(failure('NotApplied', 'closed'));
    expect(events).toEqual([{ reason: 'closed', error: null }]);
    expect(db.health()).toMatchObject({ live: false, ready: false });
  });

  test('unknown and invalid options of calls are rejected', async () => {
    const { member, run } = await virtualCluster();
    await expect(member('n1').get('k', { w: 1 } as never)).rejects.toThrow(/w/);
    await expect(run(member('n1').put('k', 1, { w: 9 }))).rejects.toThrow(/^w must be 1\.\.3/);
    await expect(member('n1').delete('k', { timeoutMs: 0 })).rejects.toThrow(/timeoutMs/);
    await expect(testCluster({ replicas: 2 } as never)).rejects.toThrow(/replicas/);
  });

  test.each([
    [{ id: undefined }, /id must be this node's key in members \("n1", "n2"\)/],
    [{ members: { ' n1': '127.0.0.1:1', n2: '127.0.0.1:2' } }, /members \(" n1", "n2"\), got "n1"/],
    [{ dir: undefined }, /dir must be the path/],
    [{ secret: 'short' }, /openssl rand -hex 32/],
    [{ members: { n1: '127.0.0.1:1', n2: 'b.example:1' } }, /unless secret or tls is set/],
    [{ replicationFactor: 2 }, /replicationFactor.*\bn\b/],
    [{ memberNames: 'n*' }, /memberNames/],
    [{ maxFormatLevel: 1 }, /maxFormatLevel/],
    [{ nodeOptions: { incarnation: 2 } }, /incarnation/],
    [{ prefixes: { a: 'list' } }, /prefixes/],
    [{ resolve: 1 }, /resolve must be a function/],
  ])('openQuorum rejects %j before it opens anything', async (more, message) => {
    const { path: dir, remove } = mkdtempDisposableSync(join(tmpdir(), 'dsys-quorum-'));
    onTestFinished(remove);
    const options = { name: 'shop', id: 'n1', dir, members: { n1: '127.0.0.1:1', n2: '127.0.0.1:2' } };
    await expect(openQuorum({ ...options, ...more } as never)).rejects.toThrow(message);
    expect(readdirSync(dir)).toEqual([]);
  });
});

describe('bursts', () => {
  test('calls beyond the budget are refused, and all others are stored', async () => {
    const { member, run } = await virtualCluster({ members: ['n1'], n: 1, maxQueuedBytes: 50_000 });
    const db = member('n1');
    const puts = await run(Promise.allSettled(Array.from({ length: 400 }, (_, i) => db.put(`${i}`, i))));
    const stored = puts.flatMap(({ status }, i) => (status === 'fulfilled' ? [`${i}`] : []));
    expect(stored.length).toBeGreaterThan(256);
    expect(puts.at(-1)).toMatchObject({ reason: failure('NotApplied', 'overloaded', 'maxQueuedBytes') });
    expect(db.health().warnings.map(({ code }) => code)).toContain('overloaded');
    expect(await run(keysOf(db.list()))).toEqual(stored.sort());
  });

  test('an update may call the store in a burst, and a waiting call has its own copy of the value', async () => {
    const { member, run } = await virtualCluster({ members: ['n1'], n: 1, prefixes, resolve: ([first]) => first });
    const db = member('n1');
    const updates = Array.from({ length: 260 }, (_, i) => db.update(`${i}`, async () => (await db.get('k')) ?? i));
    const element = ['before'];
    const added = db.getSet('s/k').add(element);
    element[0] = 'after';
    await run(Promise.all([...updates, added]));
    expect(await run(Promise.all([db.get('259'), db.getSet('s/k').get()]))).toEqual([259, [['before']]]);
  });
});

test('undefined options of a test cluster have their defaults', async () => {
  const { cluster, run, member } = await virtualCluster({ name: undefined, create: undefined });
  await run(member('n1').put('key', 'value'));
  await run(cluster.restart('n2', { members: undefined, nodeOptions: { maxValueBytes: undefined } }));
  expect(await run(member('n2').get('key'))).toBe('value');
});
