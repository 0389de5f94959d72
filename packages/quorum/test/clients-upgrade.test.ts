/** Compatibility between clients and nodes of this release and a mock next release. */
import { NEXT_VERSION, toVersion, toVersion1 } from '@dsys/codec/upgrade-testing';
import { doorOf } from '@dsys/core/clients';
import { memoryNetwork } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import { expect, test } from 'vitest';
import { openStoreWith } from '../src/clients/client.js';
import { clientAdapterWith } from '../src/clients/handler.js';
import { CLIENT_CODEC } from '../src/clients/wire-format.js';
import { QuorumNode } from '../src/driver/index.js';

const NEXT = {
  highest: NEXT_VERSION,
  encodeRequest: (request) => toVersion(request.version, CLIENT_CODEC.encodeRequest(request)),
  decodeRequest: (bytes) => ({ ...CLIENT_CODEC.decodeRequest(toVersion1(bytes)), version: bytes[0] }),
  encodeAnswer: (answer, head) => toVersion(head.version, CLIENT_CODEC.encodeAnswer(answer, head)),
  decodeAnswer: (bytes) => CLIENT_CODEC.decodeAnswer(toVersion1(bytes)),
};

/** Runs a client against a node that can serve either release, and records the format version of each request. */
async function withClient(words, run) {
  const node = await QuorumNode.bootstrap({
    cluster: 'shop',
    nodes: [{ id: 'n1' }],
    id: 'n1',
    transport: memoryNetwork().join('n1'),
    storage: openMemory(),
  });
  const asked = [];
  let door = null;
  const startAs = (release) => {
    door = doorOf(clientAdapterWith(release, node));
  };
  const ask = async (_id, _url, question, signal) => {
    asked.push(question[2]); // after the header of the generic client protocol
    return { type: 'reply', bytes: await door(question, { signal }) };
  };
  const store = openStoreWith(words, { nodes: { n1: '' }, line: { isAuthenticated: false, ask } });
  try {
    await run({ store, startAs, versions: () => asked.splice(0) });
  } finally {
    store.close();
    await node.close();
  }
}

const use = async (store, text) => {
  const { context } = await store.get('x');
  expect(await store.put('x', new TextEncoder().encode(text), { context })).toEqual({ outcome: 'stored' });
  expect((await store.get('x')).values.map((value) => new TextDecoder().decode(value))).toEqual([text]);
};

test('a newer client uses its version with nodes that read it, and version 1 with others', () =>
  withClient(NEXT, async ({ store, startAs, versions }) => {
    startAs(CLIENT_CODEC);
    await use(store, 'before');
    expect(versions()).toEqual([1, 1, 1]);
    startAs(NEXT);
    await use(store, 'during');
    expect(versions()).toEqual([1, 2, 2]);
    startAs(CLIENT_CODEC);
    await use(store, 'back again');
    expect(versions()).toEqual([2, 1, 1, 1]);
  }));

test('a client of this release is served by nodes of the next one', () =>
  withClient(CLIENT_CODEC, async ({ store, startAs, versions }) => {
    startAs(NEXT);
    await use(store, 'one');
    expect(versions()).toEqual([1, 1, 1]);
  }));
