/**
 * Runs Jest on the tarballs, with the configuration from the guide. Jest has its own module loader, and runs each test
 * in a realm whose `Object`, `Map` and `Error` differ from those of `structuredClone()` and `response.json()`.
 */
import { existsSync, mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { HERE } from '@dsys/machine-kit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ROOT } from '../../../scripts/check/program.ts';
import { codeExports, published, readMembers } from '../../../scripts/check/workspace.ts';
import { install, type Project, packAll } from './consumer.ts';

const JEST_VERSION = '30.5.2';

const members = published(readMembers(ROOT));
const specifiers = members.flatMap(({ manifest }) =>
  codeExports(manifest).map(([subpath]) => manifest.name + subpath.slice(1)),
);

const SUITE = `
import { once } from 'node:events';
import { createServer } from 'node:net';
import { BloomFilter } from '@dsys/bloom';
import { Ring } from '@dsys/hashring';
import { HyperLogLog } from '@dsys/hll';
import { openKv } from '@dsys/kv';
import { testKvCluster } from '@dsys/kv/testing';
import { testCluster } from '@dsys/raft/service-testing';
import { jest } from '@jest/globals';

const fetched = (value) => new Response(JSON.stringify(value)).json();
const bytes = () => structuredClone(Uint8Array.of(1, 2, 3));

test('cloned and fetched values belong to another realm', async () => {
  expect(structuredClone(new Map()) instanceof Map).toBe(false);
  expect((await fetched({})) instanceof Object).toBe(false);
});

test('replicate() accepts cloned and fetched values', async () => {
  const cluster = await testCluster({
    state: structuredClone({ items: new Map() }),
    commands: { put: (state, key, value) => void state.items.set(key, value) },
  });
  try {
    const json = { id: 7, lines: [{ sku: 'a' }] };
    const rich = { map: new Map([['a', 1]]), set: new Set([2]), date: new Date(3), bytes: Uint8Array.of(4) };
    await cluster.member('n1').call.put('json', await fetched(json));
    await cluster.member('n1').call.put('rich', structuredClone(rich));
    expect(await cluster.member('n2').read((state) => state.items.get('json'))).toEqual(json);
    expect(await cluster.member('n2').read((state) => state.items.get('rich'))).toEqual(rich);
  } finally {
    await cluster.close();
  }
});

test('kv accepts cloned keys and values, and fetched options', async () => {
  const cluster = await testKvCluster(await fetched({}));
  try {
    await cluster.member('n1').put(bytes(), structuredClone(Uint8Array.of(104, 105)), await fetched({}));
    expect((await cluster.member('n2').get(Uint8Array.of(1, 2, 3))).value).toEqual(Uint8Array.of(104, 105));
  } finally {
    await cluster.close();
  }
});

async function freeAddresses(...ids) {
  const probes = ids.map(() => createServer().listen(0, '127.0.0.1'));
  await Promise.all(probes.map((probe) => once(probe, 'listening')));
  const members = Object.fromEntries(ids.map((id, i) => [id, '127.0.0.1:' + probes[i].address().port]));
  await Promise.all(probes.map((probe) => once(probe.close(), 'close')));
  return members;
}

test.each([
  [['alone'], {}],
  [['n1', 'n2', 'n3'], { doNotFake: ['nextTick', 'queueMicrotask', 'setImmediate'] }],
])('the members %j write under useFakeTimers(%j)', async (ids, options) => {
  const members = await freeAddresses(...ids);
  const stores = await Promise.all(ids.map((id) => openKv({ name: 'jest', id, dir: id, members, create: 'if-all-empty' })));
  jest.useFakeTimers(options);
  try {
    for (const kv of stores) await kv.put('key', 'value');
    expect((await stores[0].get('key')).version).toBe(ids.length);
  } finally {
    jest.useRealTimers();
    await Promise.all(stores.map((kv) => kv.close()));
  }
});

test('with advanceTimers set before a member starts, advancing the timers expires a key', async () => {
  const members = await freeAddresses('n1');
  jest.useFakeTimers({ advanceTimers: true });
  const kv = await openKv({ name: 'jest', id: 'n1', dir: 'expiry', members, create: 'if-all-empty' });
  try {
    // The TTL exceeds the test's timeout. The disk takes real time, so one step may not be enough.
    await kv.put('key', 'value', { ttlSeconds: 400 });
    for (let step = 0; step < 50 && (await kv.get('key')) !== null; step++) {
      await jest.advanceTimersByTimeAsync(100_000);
    }
    expect(await kv.get('key')).toBeNull();
  } finally {
    await kv.close();
    jest.useRealTimers();
  }
});

// The errors of node:fs also belong to another realm.
test('kv creates and reopens a data directory', async () => {
  const members = await freeAddresses('n1');
  for (const version of [1, 2]) {
    const kv = await openKv(await fetched({ name: 'jest', id: 'n1', dir: 'data', members, create: 'if-all-empty' }));
    try {
      await kv.put('key', 'value');
      expect((await kv.get('key')).version).toBe(version);
    } finally {
      await kv.close();
    }
  }
});

test('a ring accepts fetched nodes, fetched JSON and cloned keys', async () => {
  const nodes = ['a', 'b', 'c'].map((id, i) => ({ id, weight: i + 1, zone: id }));
  const expected = Ring.of(nodes).owners(Uint8Array.of(1, 2, 3), { n: 3 });
  for (const ring of [Ring.of(await fetched(nodes)), Ring.from(await fetched(Ring.of(nodes)))])
    expect(ring.owners(bytes(), await fetched({ n: 3 }))).toEqual(expected);
});

test('sketches accept fetched options, fetched JSON and cloned bytes', async () => {
  const sketch = HyperLogLog.create(await fetched({ precision: 12 }));
  sketch.addMany(await fetched(['a', 'b']));
  sketch.add(bytes());
  sketch.add(Uint8Array.of(1, 2, 3));
  expect(HyperLogLog.fromJSON(await fetched(sketch)).estimate()).toBe(3);
  expect(HyperLogLog.fromBytes(structuredClone(sketch.toBytes())).estimate()).toBe(3);

  const filter = BloomFilter.forItems(await fetched({ expected: 100, falsePositiveRate: 0.01 }));
  filter.add(bytes());
  expect(new BloomFilter(structuredClone(filter.toParts())).has(Uint8Array.of(1, 2, 3))).toBe(true);
});

for (const specifier of ${JSON.stringify(specifiers)})
  test(specifier + ' loads', async () => {
    expect(Object.keys(await import(specifier))).not.toEqual([]);
  });
`;

const SIMULATIONS = `
import { simulateService } from '@dsys/sim';
import { jest } from '@jest/globals';

const OK = { type: 'ok' };
afterEach(() => void jest.useRealTimers().restoreAllMocks());

describe.each(['forbidden', 'simulated'])('a simulation with %s globals', (globals) => {
  const run = ({ start = () => {}, ask = () => OK }) =>
    simulateService(
      { name: 'worker', nodes: ['a'], globals, start: (env) => (start(env), {}), workload: { next: () => null, describe: () => ({ f: 'ping' }), ask } },
      { seed: 1, operations: 20, maxUs: 300_000, recoveryUs: 100_000 },
    );

  test('passes if the end of the run aborts a background loop', async () => {
    const start = async ({ clock, signal }) => {
      for (;;) await clock.sleep(100, { signal });
    };
    expect((await run({ start })).violation).toBeNull();
  });

  test.each([
    ['an unhandled rejection', () => Promise.reject(new Error('broken'))],
    ['an uncaught exception', () => queueMicrotask(() => { throw new Error('broken'); })],
  ])('reports %s as a violation', async (_name, start) => {
    expect((await run({ start })).violation.detail).toMatch(/^a: Error: broken/);
  });

  test.each([{}, null])('reports a failed expect on %j in workload.ask as a violation', async (answer) => {
    const { violation } = await run({ ask: () => expect(answer).toMatchObject(OK) });
    expect(violation.detail).toContain('toMatchObject');
  });

  test.each([{ doNotFake: ['setImmediate'] }, {}])('is the same under useFakeTimers(%j)', async (options) => {
    const ask = () => new Promise((resolve) => queueMicrotask(() => process.nextTick(resolve, OK)));
    const { traceHash, acknowledged } = await run({ ask });
    jest.useFakeTimers(options);
    expect(await run({ ask })).toMatchObject({ traceHash, acknowledged });
    expect(jest.getTimerCount()).toBe(0);
  });
});
`;

const { path: folder, remove } = mkdtempDisposableSync(join(tmpdir(), 'dsys-jest-'));
afterAll(remove);

/** The fields of `package.json` that the guide shows for Jest. */
const guide = readFileSync(join(ROOT, 'apps/docs/guide/installing.md'), 'utf8');
const [fields, commonJsFields] = [...guide.matchAll(/^```json$(.*?)^```$/gms)].map((match) => JSON.parse(match[1]!));

let projects: Record<'app' | 'commonjs', Project>;
beforeAll(async () => {
  const tarballs = await packAll(members, folder);
  const app = { ours: [...tarballs.keys()], others: { jest: JEST_VERSION } };
  const commonjs = { ...app, others: { ...app.others, 'ts-jest': '29.4.6', typescript: '5.9.3' } };
  projects = await install(join(folder, 'projects'), { app, commonjs }, tarballs);
});

/** Creates a snapshot file in the data directory of a project, where `jest -u` must not delete it. */
function addSnapshot(project: Project): string {
  const path = join(project.folder, 'data/n1/snapshots/state.snap');
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, '');
  return path;
}

test('with the documented configuration, ts-jest runs the ring and a cluster in a CommonJS project', async () => {
  const { commonjs } = projects;
  const compilerOptions = { module: 'nodenext', target: 'es2023', isolatedModules: true, allowJs: true };
  const files = {
    'package.json': JSON.stringify(commonJsFields),
    'tsconfig.json': JSON.stringify({ compilerOptions }),
    'packages.spec.ts': `
      import { Ring } from '@dsys/hashring';
      import { testCluster } from '@dsys/raft/service-testing';
      test('a ring and a cluster work', async () => {
        const cluster = await testCluster({ state: { n: 0 }, commands: { add: (state, n: number) => (state.n += n) } });
        expect(await cluster.member(Ring.of(['n1', 'n2']).owner('key')).call.add(2)).toBe(2);
        await cluster.close();
      }, 300_000);`,
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(commonjs.folder, name), text);
  const cache = `--cacheDirectory=${join(folder, 'cache')}`;
  const snapshot = addSnapshot(commonjs);
  const { status, stderr } = await commonjs.run(HERE.path, 'node_modules/jest/bin/jest.js', cache, '-u');
  expect(status, stderr).toBe(0);
  expect(existsSync(snapshot)).toBe(true);
});

test('with the documented configuration, Jest loads every entry point and runs simulations, and values from another realm are accepted', async () => {
  const { app } = projects;
  const manifest = join(app.folder, 'package.json');
  const { dependencies } = JSON.parse(readFileSync(manifest, 'utf8'));
  writeFileSync(manifest, JSON.stringify({ dependencies, ...fields }));
  writeFileSync(join(app.folder, 'packages.test.js'), SUITE);
  writeFileSync(join(app.folder, 'simulations.test.js'), SIMULATIONS);

  const [command, ...args] = fields.scripts.test.split(' ');
  expect(command).toBe('node');
  const flags = ['--json', '--testTimeout=300000', `--cacheDirectory=${join(folder, 'cache')}`];
  const { status, stdout, stderr } = await app.run(HERE.path, ...args, ...flags);
  expect(status, stderr).toBe(0);
  expect(JSON.parse(stdout).numPassedTests).toBeGreaterThan(specifiers.length);
});
