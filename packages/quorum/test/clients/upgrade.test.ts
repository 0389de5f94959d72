/** Clients and nodes of different releases. */
import { ByteReader } from '@dsys/codec';
import { readFormatVersion } from '@dsys/codec/schema';
import { createClientHandler } from '@dsys/core/clients';
import { memoryNetwork } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import { expect, onTestFinished, test } from 'vitest';
import { clientAdapter, openStore } from '../../src/clients/index.js';
import { decodeAnswer, encodeRequest } from '../../src/clients/wire-format.js';
import { QuorumNode } from '../../src/driver/index.js';

const VALUE = Uint8Array.of(1);
const { signal } = new AbortController();

async function startNode() {
  const parts = { id: 'n1', transport: memoryNetwork().join('n1'), storage: openMemory() };
  const node = await QuorumNode.bootstrap({ cluster: 'shop', nodes: [{ id: 'n1' }], ...parts });
  onTestFinished(() => node.close());
  return node;
}

/** Imitates a node of 0.0.0, whose decoder reads only version 1. */
const tooOld = (adapter) => ({
  ...adapter,
  async propose(command, options) {
    readFormatVersion(new ByteReader(command), 1);
    return adapter.propose(command, options);
  },
});

function clientOf(adapters) {
  const request = async (id, _url, encoded, signal) => ({
    type: 'reply',
    bytes: await createClientHandler(adapters[id])(encoded, { signal }),
  });
  const nodes = Object.fromEntries(Object.keys(adapters).map((id) => [id, '']));
  const store = openStore({ nodes, transport: { isAuthenticated: false, request } });
  onTestFinished(() => store.close());
  return store;
}

test.each([
  ['a read', (store) => store.get('x')],
  ['a write', (store) => store.put('x', VALUE)],
  ['a listing', (store) => store.list()],
])('%s on a node that is too old has no effect, and the result has the remedy', async (_, call) => {
  const node = await startNode();
  expect(await call(clientOf({ n1: tooOld(clientAdapter(node)) }))).toEqual({
    outcome: 'unavailable',
    reason: 'upgrade-required',
    cause: 'n1: a member runs a release that is too old for this client. Upgrade all members',
  });
  expect([...node.keys()]).toEqual([]);
});

test('a write fails over from a node that is too old, and takes effect once', async () => {
  const node = await startNode();
  const store = clientOf({ old: tooOld(clientAdapter(node)), n1: clientAdapter(node) });
  expect(await store.put('x', VALUE)).toEqual({ outcome: 'stored' });
  expect((await store.get('x')).values).toEqual([VALUE]);
});

test('an invalid request is refused, and not mistaken for a node that is too old', async () => {
  const store = clientOf({ n1: clientAdapter(await startNode()) });
  await expect(store.getCounter('x').add()).rejects.toMatchObject({ code: 'request-refused' });
});

test('a node responds to a read of version 1 in that version, and advertises version 2', async () => {
  const node = await startNode();
  await node.put('x', VALUE);
  const request = encodeRequest({ version: 1, type: 'read', key: 'x', rule: null, count: 0 });
  const { answer } = await clientAdapter(node).propose(request, { signal });
  expect(answer[0]).toBe(1);
  expect(decodeAnswer(answer)).toMatchObject({ answer: { outcome: 'found', values: [VALUE] }, reads: 2 });
});
