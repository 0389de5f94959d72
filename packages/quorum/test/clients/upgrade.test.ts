/** Compatibility between clients and nodes of the previous release, this one, and a mock next release. */
import { ByteReader } from '@dsys/codec';
import { readFormatVersion } from '@dsys/codec/schema';
import { createClientHandler } from '@dsys/core/clients';
import { memoryNetwork } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import { expect, test } from 'vitest';
import { openStoreWith } from '../../src/clients/client.js';
import { clientAdapterWith } from '../../src/clients/handler.js';
import { CLIENT_CODEC } from '../../src/clients/wire-format.js';
import { QuorumNode } from '../../src/driver/index.js';

const onlyVersion1 = (decode) => (bytes) => {
  readFormatVersion(new ByteReader(bytes), 1);
  return decode(bytes);
};
const PREVIOUS = {
  ...CLIENT_CODEC,
  highest: 1,
  decodeRequest: onlyVersion1(CLIENT_CODEC.decodeRequest),
  decodeAnswer: onlyVersion1(CLIENT_CODEC.decodeAnswer),
};

/** The mock version 3 is the byte 3, followed by the encoding in version 2. */
const wrap = (version, encode) => (version === 3 ? Uint8Array.of(3, ...encode(2)) : encode(version));
const unwrap = (bytes) => (bytes[0] === 3 ? bytes.subarray(1) : bytes);
const NEXT = {
  highest: 3,
  encodeRequest: (request) => wrap(request.version, (version) => CLIENT_CODEC.encodeRequest({ ...request, version })),
  decodeRequest: (bytes) => ({ ...CLIENT_CODEC.decodeRequest(unwrap(bytes)), version: bytes[0] }),
  encodeAnswer: (answer, head) =>
    wrap(head.version, (version) => CLIENT_CODEC.encodeAnswer(answer, { ...head, version })),
  decodeAnswer: (bytes) => CLIENT_CODEC.decodeAnswer(unwrap(bytes)),
};

/** Runs a client against a node that can serve any release, and records the format version of each request. */
async function withClient(words, run) {
  const node = await QuorumNode.bootstrap({
    cluster: 'shop',
    nodes: [{ id: 'n1' }],
    id: 'n1',
    transport: memoryNetwork().join('n1'),
    storage: openMemory(),
  });
  const asked = [];
  let handler = null;
  const startAs = (release) => {
    handler = createClientHandler(clientAdapterWith(release, node));
  };
  const request = async (_id, _url, encoded, signal) => {
    asked.push(encoded[2]); // after the header of the generic client protocol
    return { type: 'reply', bytes: await handler(encoded, { signal }) };
  };
  const store = openStoreWith(words, { nodes: { n1: '' }, transport: { isAuthenticated: false, request } });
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

test.each([
  ['this', CLIENT_CODEC, PREVIOUS, [1, 1, 1], [1, 2, 2], [2, 1, 1, 1]],
  ['the next', NEXT, CLIENT_CODEC, [1, 2, 2], [2, 3, 3], [3, 1, 2, 2]],
])('a client of %s release follows a node through an upgrade and a rollback', (_name, newer, older, ...expected) =>
  withClient(newer, async ({ store, startAs, versions }) => {
    for (const [i, release] of [older, newer, older].entries()) {
      startAs(release);
      await use(store, `value ${i}`);
      expect(versions()).toEqual(expected[i]);
    }
  }),
);

test.each([
  ['the previous', PREVIOUS, CLIENT_CODEC, [1, 1, 1]],
  ['this', CLIENT_CODEC, NEXT, [1, 2, 2]],
])('a client of %s release is served by a newer node', (_name, older, newer, expected) =>
  withClient(older, async ({ store, startAs, versions }) => {
    startAs(newer);
    await use(store, 'one');
    expect(versions()).toEqual(expected);
  }),
);

test.each([
  ['this', 'this', CLIENT_CODEC, CLIENT_CODEC, { reason: 'no-context' }],
  ['this', 'the previous', CLIENT_CODEC, PREVIOUS, {}],
  ['the previous', 'this', PREVIOUS, CLIENT_CODEC, {}],
])(
  'the first write of a client of %s release to a node of %s one has a reason if both support it',
  (_a, _b, client, node, more) =>
    withClient(client, async ({ store, startAs }) => {
      startAs(node);
      expect(await store.delete('x')).toEqual({ outcome: 'stored', ...more });
    }),
);

test('the first write to an older node is repeated in version 1 and takes effect once', () =>
  withClient(CLIENT_CODEC, async ({ store, startAs, versions }) => {
    startAs(PREVIOUS);
    await store.put('x', Uint8Array.of(1));
    await store.put('y', Uint8Array.of(1));
    expect(versions()).toEqual([2, 1, 1]);
    expect((await store.get('x')).values).toHaveLength(1);
  }));

test('a listing reports upgrade-required on an older node, and succeeds after its upgrade', () =>
  withClient(CLIENT_CODEC, async ({ store, startAs }) => {
    startAs(PREVIOUS);
    await use(store, 'one');
    expect(await store.list()).toEqual({
      outcome: 'unavailable',
      reason: 'upgrade-required',
      cause: 'n1: a member runs a release that does not support the request',
    });
    startAs(CLIENT_CODEC);
    expect(await store.list()).toEqual({ outcome: 'listed', keys: ['x'], next: null });
  }));

test('an invalid request does not make the client fall back to version 1 for later requests', () =>
  withClient(CLIENT_CODEC, async ({ store, startAs }) => {
    startAs(CLIENT_CODEC);
    await expect(store.getCounter('x').add()).rejects.toMatchObject({ code: 'request-refused' });
    expect(await store.delete('x')).toEqual({ outcome: 'stored', reason: 'no-context' });
  }));
