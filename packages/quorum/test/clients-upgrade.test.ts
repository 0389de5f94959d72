/** Clients and nodes of two releases, of which one doesn't exist yet. */
import { NEXT_VERSION, toVersion, toVersion1 } from '@dsys/codec/upgrade-testing';
import { doorOf } from '@dsys/core/clients';
import { memoryNetwork } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import { expect, test } from 'vitest';
import { openStoreIn } from '../src/clients/client.js';
import { doorIn } from '../src/clients/handler.js';
import { WORDS } from '../src/clients/wire-format.js';
import { QuorumNode } from '../src/driver/index.js';

const NEXT = {
  highest: NEXT_VERSION,
  encodeRequest: (request) => toVersion(request.version, WORDS.encodeRequest(request)),
  decodeRequest: (bytes) => ({ ...WORDS.decodeRequest(toVersion1(bytes)), version: bytes[0] }),
  encodeAnswer: (answer, head) => toVersion(head.version, WORDS.encodeAnswer(answer, head)),
  decodeAnswer: (bytes) => WORDS.decodeAnswer(toVersion1(bytes)),
};

/** A node behind a door of each release, and a client of one: each request is seen with the version in which it was asked. */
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
    door = doorOf(doorIn(release, node));
  };
  const ask = async (_id, _url, question, signal) => {
    asked.push(question[2]); // behind the head of the door's own words
    return { type: 'reply', bytes: await door(question, { signal }) };
  };
  const store = openStoreIn(words, { nodes: { n1: '' }, line: { isAuthenticated: false, ask } });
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

test('a client of the next release speaks its version to nodes that read it, and the older one to others', () =>
  withClient(NEXT, async ({ store, startAs, versions }) => {
    startAs(WORDS);
    await use(store, 'before');
    expect(versions()).toEqual([1, 1, 1]);
    startAs(NEXT);
    await use(store, 'during');
    expect(versions()).toEqual([1, 2, 2]);
    startAs(WORDS);
    await use(store, 'back again');
    expect(versions()).toEqual([2, 1, 1, 1]);
  }));

test('a client of this release is served by nodes of the next one', () =>
  withClient(WORDS, async ({ store, startAs, versions }) => {
    startAs(NEXT);
    await use(store, 'one');
    expect(versions()).toEqual([1, 1, 1]);
  }));
