/** Membership changes on running nodes. */
import { memoryNetwork } from '@dsys/transport';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { afterEach, expect, test } from 'vitest';
import { QuorumNode } from '../../src/driver/index.ts';
import { operatorHandler } from '../../src/operator/index.ts';

const NODES = ['n1', 'n2', 'n3'].map((id) => ({ id }));
const open = [];
afterEach(async () => {
  for (const node of open.splice(0)) await node.close();
});

const network = () => {
  const inner = memoryNetwork();
  return async (id, how = 'bootstrap', disk = new MemoryDisk()) => {
    const parts = { cluster: 'carts', nodes: NODES, id, transport: inner.join(id), storage: openMemory(disk) };
    const node = await QuorumNode[how]({ ...parts, requestTimeoutMs: 400 });
    open.push(node);
    return node;
  };
};
const text = (value) => new TextEncoder().encode(value);

test('replacing a node under load loses no write', async () => {
  const start = network();
  const disk = new MemoryDisk();
  const [a, b, c] = await Promise.all([start('n1', 'bootstrap', disk), start('n2'), start('n3')]);
  const d = await start('n4', 'join');
  expect(d.status().ring).toMatchObject({ version: 1, membership: 'new' });
  expect(await d.put('x', text('early'))).toEqual({ outcome: 'unavailable' });
  const steps = [];
  b.on('ringChange', ({ version, step }) => steps.push(`${version} ${step}`));
  const left = new Promise((resolve) => a.on('left', resolve));
  const next = ['n2', 'n3', 'n4'].map((id) => ({ id }));
  let isOver = false;
  const changed = b.changeMembers(next).finally(() => (isOver = true));
  const acknowledged = [];
  for (let i = 0; !isOver || i < 50; i++)
    if ((await [b, c][i % 2].put(`key ${i % 50}`, text(`${i}`), { w: 1 })).outcome === 'stored') acknowledged.push(i);
    else await b.waitForCapacity();
  expect(await changed).toEqual({ outcome: 'changed' });
  expect(steps).toEqual(['2 known', '2 both', '2 moving', '2 moved', '2 new', '2 rest']);
  await left;
  expect([a.health().ready, d.health().ready]).toEqual([false, true]);
  await a.close();
  for (const i of acknowledged) {
    const { values } = await d.get(`key ${i % 50}`, { r: 3 });
    expect(values.map((value) => Number(new TextDecoder().decode(value)))).toContain(i);
  }
  const status = await (
    await operatorHandler(d, { insecure: true })(new Request('http://localhost/quorum/status'))
  ).json();
  expect(status.ring).toMatchObject({ version: 2, nodes: ['n2', 'n3', 'n4'], next: null, step: 'rest', conflicts: [] });
});

test('the admin API changes the membership', async () => {
  const start = network();
  const [node] = await Promise.all(NODES.map(({ id }) => start(id)));
  const ask = async (body) => {
    const headers = { 'content-type': 'application/json' };
    const request = new Request('http://localhost/nodes', { method: 'POST', headers, body: JSON.stringify(body) });
    const response = await operatorHandler(node, { insecure: true })(request);
    return [response.status, (await response.json()).outcome];
  };
  expect(await ask({ nodes: [{ id: 'n1' }, { id: 'n2' }] })).toEqual([200, 'changed']);
  expect(node.status().ring.nodes).toEqual(['n1', 'n2']);
  expect(await ask({ nodes: [] })).toEqual([400, 'bad-request']);
  expect(await ask({ nodes: [{ id: 'n1' }], lots: ['n2'] })).toEqual([400, 'bad-request']);
  expect(node.status().ring.targetMembers).toHaveLength(2);
});

test.each([
  ['no nodes', [], {}, 'nodes must be 1 to 1000 nodes'],
  ['nodes that are not an array', 'n1', {}, 'nodes must be an array'],
  ['a duplicate node', [NODES[0], NODES[0]], {}, 'nodes must be a list without duplicate IDs'],
  ['a lost node that is also a new member', NODES, { lost: ['n2'] }, 'lost must be IDs other than this node'],
  ['lost nodes that are not an array', NODES, { lost: 'n2' }, 'lost must be an array of node IDs'],
  ['a string in place of a boolean', NODES, { replacePending: 'yes' }, 'replacePending must be true or false'],
])('a clear error for %s', async (_what, nodes, options, message) => {
  const node = await network()('n1');
  await expect(node.changeMembers(nodes, options)).rejects.toMatchObject({
    code: 'bad-option',
    message: expect.stringContaining(message),
  });
});

test('join rejects a node list that includes the joining node', async () => {
  await expect(network()('n1', 'join')).rejects.toMatchObject({ code: 'bad-option' });
});

test('requesting the current members changes nothing', async () => {
  const start = network();
  const [node] = await Promise.all(NODES.map(({ id }) => start(id)));
  expect(await node.changeMembers([...NODES].reverse())).toEqual({ outcome: 'changed' });
  expect(node.status().ring.version).toBe(1);
});
