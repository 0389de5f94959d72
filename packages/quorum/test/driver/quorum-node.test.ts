import { memoryNetwork } from '@dsys/transport';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { afterEach, describe, expect, test } from 'vitest';
import { QuorumNode } from '../../src/driver/index.ts';
import { operatorHandler } from '../../src/operator/index.ts';

const NODES = ['n1', 'n2', 'n3'].map((id) => ({ id }));
const open = [];
afterEach(async () => {
  for (const node of open.splice(0)) await node.close();
});

const bytes = (text) => new TextEncoder().encode(text);
const textsOf = ({ values }) => values.map((value) => new TextDecoder().decode(value)).sort();

const partsOf = (id, network = memoryNetwork(), disk = new MemoryDisk(), more = {}) => ({
  cluster: 'carts',
  nodes: NODES,
  id,
  transport: network.join(id),
  storage: openMemory(disk),
  ...more,
});

async function begin(parts, how = 'bootstrap') {
  const node = await QuorumNode[how](parts);
  open.push(node);
  return node;
}

async function three(more = {}) {
  const network = memoryNetwork();
  return Promise.all(NODES.map(({ id }) => begin(partsOf(id, network, new MemoryDisk(), more))));
}

test('an unknown option is reported under the name of its method', async () => {
  const [node] = await three();
  await expect(node.put('k', bytes('a'), { typo: 1 })).rejects.toThrow('QuorumNode.put');
  await expect(node.delete('k', { typo: 1 })).rejects.toThrow('QuorumNode.delete');
});

test('two concurrent writes are both kept as siblings', async () => {
  const [a, b, c] = await three();
  expect(await a.put('cart', bytes('milk'))).toEqual({ outcome: 'stored' });
  expect(await b.put('cart', bytes('bread'))).toEqual({ outcome: 'stored' });
  const both = await c.get('cart', { r: 3 });
  expect(textsOf(both)).toEqual(['bread', 'milk']);
  await c.put('cart', bytes('all'), { context: both.context, w: 3 });
  expect(textsOf(await a.get('cart', { r: 1 }))).toEqual(['all']);
  await a.delete('cart', { context: (await a.get('cart')).context, w: 3 });
  expect(textsOf(await b.get('cart'))).toEqual([]);
});

test('keys() lists the local keys without tombstones', async () => {
  const [a, b] = await three();
  for (const key of ['x', 'y', 'z']) await a.put(key, bytes('one'), { w: 3 });
  await b.delete('y', { context: (await b.get('y')).context, w: 3 });
  expect([...a.keys()].sort()).toEqual(['x', 'z']);
  expect([...b.keys()].sort()).toEqual(['x', 'z']);
});

test('a restarted node has its data', async () => {
  const disk = new MemoryDisk();
  const alone = { nodes: [{ id: 'n1' }] };
  const node = await begin(partsOf('n1', memoryNetwork(), disk, alone));
  await node.put('x', bytes('one'));
  await node.close();
  const again = await begin(partsOf('n1', memoryNetwork(), disk, alone), 'restart');
  expect(textsOf(await again.get('x'))).toEqual(['one']);
  expect(again.status()).toMatchObject({ keys: 1, hints: 0, actorId: '1.1.0@n1', countsForLinearizable: true });
});

test('the admin API reports the key count and health', async () => {
  const [node] = await three();
  await node.put('x', bytes('one'), { w: 3 });
  const ask = operatorHandler(node, { insecure: true });
  const status = await (await ask(new Request('http://localhost/quorum/status'))).json();
  expect(status).toMatchObject({ kind: 'dsys-quorum-status', version: 2, cluster: 'carts', keys: 1 });
  expect((await ask(new Request('http://localhost/ready'))).status).toBe(200);
});

describe('a clear error', () => {
  test.each([
    ['R above N', (node) => node.get('x', { r: 4 }), 'r must be 1..3'],
    ['W above N', (node) => node.put('x', bytes('a'), { w: 4 }), 'w must be 1..3'],
    ['R for a linearizable key', (node) => node.get('account/1', { r: 1 }), 'r must be omitted'],
    ['an empty key', (node) => node.get(''), 'key must be 1 to 1024 bytes'],
    ['a key that is too long', (node) => node.get('x'.repeat(1_025)), 'key must be 1 to 1024 bytes'],
    ['half a surrogate pair', (node) => node.get('\ud800'), 'key must be 1 to 1024 bytes'],
    ['a value over the maximum', (node) => node.put('x', bytes('12345')), 'value must be at most 4 bytes'],
    ['a value that is not bytes', (node) => node.put('x', null), 'value must be a Uint8Array'],
    ['a listener that is not a function', async (node) => node.on('dataLoss', null), 'listener must be a function'],
    ['a negative timestamp', (node) => node.put('x', bytes('a'), { timestampMs: -1 }), 'timestampMs must be'],
  ])('for %s', async (_what, ask, message) => {
    const more = { prefixes: { 'account/': 'linearizable' }, maxValueBytes: 4 };
    const node = await begin(partsOf('n1', memoryNetwork(), new MemoryDisk(), more));
    await expect(ask(node)).rejects.toMatchObject({ code: 'bad-option', message: expect.stringContaining(message) });
  });

  test.each([
    ['n above the number of nodes', { n: 4 }, 'bad-option'],
    ['a node that is not in the ring', { nodes: [{ id: 'n2' }] }, 'bad-option'],
    ['a duplicate node', { nodes: [...NODES, NODES[0]] }, 'bad-option'],
    ['a sparse node array', { nodes: NODES.concat(new Array(1)) }, 'bad-option'],
    ['an unknown rule', { prefixes: { x: 'eventually' } }, 'bad-option'],
    ['a value limit that exceeds the frame size', { maxValueBytes: 16 << 20 }, 'bad-option'],
  ])('for %s, and nothing is written', async (_what, more, code) => {
    const parts = partsOf('n1', memoryNetwork(), new MemoryDisk(), more);
    await expect(QuorumNode.bootstrap(parts)).rejects.toMatchObject({ code });
    expect(parts.storage.status()).toMatchObject({ state: 'open', nextPosition: 1 });
  });

  test('for the context of another key', async () => {
    const [node] = await three();
    const { context } = await node.get('x');
    await expect(node.put('y', bytes('a'), { context })).rejects.toMatchObject({ code: 'decode-invalid-value' });
  });

  test('for storage that is foreign, mismatched, empty or already initialized', { tags: 'extended' }, async () => {
    const disk = new MemoryDisk();
    const start = async (how, on, more = {}) => {
      const parts = partsOf('n1', memoryNetwork(), on, { nodes: [NODES[0], NODES[1]], ...more });
      const node = await QuorumNode[how](parts).catch(async ({ code }) => {
        await parts.transport.close();
        await parts.storage.close();
        return code;
      });
      if (typeof node === 'string') return node;
      await node.put('x', bytes('one'), { w: 1 });
      await node.close();
      return 'started';
    };
    await start('bootstrap', disk);
    expect(await start('restart', disk, { cluster: 'other' })).toBe('wrong-disk');
    expect(await start('restart', disk, { n: 1 })).toBe('other-ring');
    expect(await start('bootstrap', disk)).toBe('already-begun');
    expect(await start('restart', new MemoryDisk())).toBe('not-begun');
  });
});

test('Q16: a sloppy update of a counter, set or map is stored with the default write quorum', async () => {
  const [node] = await three({ prefixes: { views: 'counter', tags: 'set', profile: 'map' } });
  const sloppy = { sloppyQuorum: true };
  expect(await node.getCounter('views').add(1, sloppy)).toEqual({ outcome: 'stored' });
  expect(await node.getSet('tags').add(bytes('new'), sloppy)).toEqual({ outcome: 'stored' });
  expect(await node.getMap('profile').set('name', bytes('Ada'), sloppy)).toEqual({ outcome: 'stored' });
  expect(node.health().live).toBe(true);
});
