/** The remote client: all methods over HTTP, and failover between nodes. */
import { codecLaws } from '@dsys/codec/testing';
import { createClientHandler, httpTransport, listenForClients } from '@dsys/core/clients';
import { ManualClock } from '@dsys/core/driver';
import { memoryNetwork } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import { describe, expect, test } from 'vitest';
import { clientAdapter, openStore } from '../../src/clients/index.ts';
import {
  decodeAnswer,
  decodeRequest,
  encodeAnswer,
  encodeNodes,
  encodeRequest,
  MEMBERS_REQUEST,
} from '../../src/clients/wire-format.ts';
import { QuorumNode } from '../../src/driver/index.ts';
import frozen from '../codec/frozen-v1.json' with { type: 'json' };

const bytes = (text) => new TextEncoder().encode(text);
const textsOf = (values) => values.map((value) => new TextDecoder().decode(value)).sort();
const prefixes = { 'likes/': 'counter', 'cart/': 'set', 'profile/': 'map', 'account/': 'linearizable' };

async function withStore(run) {
  const network = memoryNetwork();
  const ids = ['n1', 'n2', 'n3'];
  const nodes = await Promise.all(
    ids.map((id) =>
      QuorumNode.bootstrap({
        cluster: 'shop',
        nodes: ids.map((each) => ({ id: each })),
        prefixes,
        id,
        transport: network.join(id),
        storage: openMemory(),
      }),
    ),
  );
  try {
    return await run(nodes);
  } finally {
    for (const node of nodes) await node.close();
  }
}

/** An in-process client transport. `intercept` can respond in place of a node. */
function transportTo(nodes, intercept = () => null) {
  const listeners = new Map(nodes.map((node) => [node.id, createClientHandler(clientAdapter(node))]));
  const asked = [];
  return {
    asked,
    isAuthenticated: false,
    async request(id, _url, encoded, signal) {
      asked.push(id);
      return (
        (await intercept(id, () => listeners.get(id)(encoded, { signal }))) ?? {
          type: 'reply',
          bytes: await listeners.get(id)(encoded, { signal }),
        }
      );
    },
  };
}
const turns = async () => {
  for (let i = 0; i < 10; i++) await new Promise((resolve) => setImmediate(resolve));
};
const urls = { n1: '', n2: '', n3: '' };

test('a client reads and writes over HTTP like a local node', () =>
  withStore(async (nodes) => {
    const listeners = await Promise.all(nodes.map((node) => listenForClients({ node: clientAdapter(node) })));
    const store = openStore({ nodes: Object.fromEntries(listeners.map(({ url }, i) => [nodes[i].id, url])) });
    try {
      await store.put('x', bytes('one'));
      await nodes[1].put('x', bytes('two'));
      const both = await store.get('x', { r: 3 });
      expect(textsOf(both.values)).toEqual(['one', 'two']);
      await store.put('x', bytes('three'), { context: both.context, w: 3 });
      expect(textsOf((await nodes[2].get('x')).values)).toEqual(['three']);
      await store.delete('x', { context: (await store.get('x')).context });
      expect((await store.get('x')).values).toEqual([]);
      await store.getCounter('likes/1').add(7);
      expect(await store.getCounter('likes/1').read()).toEqual({ outcome: 'found', count: 7 });
      await store.getSet('cart/1').add(bytes('milk'));
      await store.getMap('profile/1').set('name', bytes('Ada'));
      expect(textsOf((await nodes[0].getSet('cart/1').read()).elements)).toEqual(['milk']);
      expect([...(await nodes[0].getMap('profile/1').read()).fields.keys()]).toEqual(['name']);
    } finally {
      store.close();
      for (const listener of listeners) await listener.close();
    }
  }));

test('a client lists the keys under a prefix page by page', () =>
  withStore(async (nodes) => {
    const store = openStore({ nodes: urls, transport: transportTo(nodes) });
    for (const key of ['a/1', 'a/2', 'a/3', 'b/1']) await store.put(key, bytes('one'));
    const keys = [];
    let after = null;
    do {
      const page = await store.list({ prefix: 'a/', after, limit: 2 });
      expect(page.keys.length).toBeLessThanOrEqual(2);
      keys.push(...page.keys);
      after = page.next;
    } while (after !== null);
    expect(keys.sort()).toEqual(['a/1', 'a/2', 'a/3']);
    for (const options of [{ limit: 0 }, { limit: 1_001 }, { prefix: 1 }, { after: '' }, { prefx: 'a/' }, null])
      await expect(store.list(options)).rejects.toMatchObject({ code: 'bad-option' });
  }));

test.each([
  ['too-many-siblings', 'sibling-limit', undefined],
  ['unavailable', 'quota-exceeded', 'n1: the node reported unavailable (quota-exceeded)'],
  ['unknown', 'node-full', 'n1: the node reported unknown (node-full)'],
])("a write with the outcome %s has the node's reason, and is sent once", (outcome, reason, cause) =>
  withStore(async ([node]) => {
    node.put = async () => ({ outcome, reason });
    const transport = transportTo([node]);
    expect(await openStore({ nodes: { n1: '' }, transport }).put('x', bytes('one'))).toEqual({
      outcome,
      reason,
      cause,
    });
    expect(transport.asked).toEqual(['n1']);
  }),
);

test('a client fails over from an unreachable node and keeps using the next one', () =>
  withStore(async (nodes) => {
    const transport = transportTo(nodes, (id) => (id === 'n1' ? { type: 'unsent', reason: 'away' } : null));
    const store = openStore({ nodes: urls, transport });
    expect(await store.put('x', bytes('one'))).toEqual({ outcome: 'stored' });
    expect(textsOf((await store.get('x')).values)).toEqual(['one']);
    expect(transport.asked).toEqual(['n1', 'n2', 'n2']);
  }));

test('a read is retried, but a write that a node may have received is not', () =>
  withStore(async (nodes) => {
    const transport = transportTo(nodes, async (id, deliver) => {
      if (id !== 'n1') return null;
      await deliver();
      return { type: 'lost', reason: 'the reply got lost' };
    });
    const store = openStore({ nodes: urls, transport });
    expect(await store.getCounter('likes/1').add()).toEqual({ outcome: 'unknown', cause: 'n1: the reply got lost' });
    expect(await store.getCounter('likes/1').read()).toEqual({ outcome: 'found', count: 1 });
    expect(transport.asked).toEqual(['n1', 'n2']);
  }));

test('a client discovers new members from authenticated nodes and drops removed ones', async () => {
  const network = memoryNetwork();
  const nodes = [{ id: 'n1' }];
  const start = (id, how) =>
    QuorumNode[how]({ cluster: 'shop', nodes, id, transport: network.join(id), storage: openMemory() });
  const all = [await start('n1', 'bootstrap'), await start('n2', 'join')];
  const transport = { ...transportTo(all), isAuthenticated: true };
  const clock = new ManualClock();
  const store = openStore({ nodes: { n1: '' }, transport, clock });
  try {
    await store.put('x', bytes('one'));
    await all[0].changeMembers([{ id: 'n1' }, { id: 'n2', url: 'https://n2' }]);
    clock.advance(60_000);
    await store.get('x');
    await turns();
    await all[0].changeMembers([{ id: 'n2', url: 'https://n2' }]);
    expect(textsOf((await store.get('x')).values)).toEqual(['one']);
    expect(transport.asked.at(-1)).toBe('n2');
  } finally {
    store.close();
    for (const node of all) await node.close();
  }
});

test('a client keeps using the current members while the new ones are not up', async () => {
  const nodes = [{ id: 'n1' }];
  const node = await QuorumNode.bootstrap({
    cluster: 'shop',
    nodes,
    id: 'n1',
    transport: memoryNetwork().join('n1'),
    storage: openMemory(),
  });
  const transport = {
    ...transportTo([node], (id) => (id === 'n2' ? { type: 'unsent' } : null)),
    isAuthenticated: true,
  };
  const store = openStore({ nodes: { n1: '' }, transport });
  try {
    void node.changeMembers([{ id: 'n2', url: 'https://n2' }]);
    await turns();
    expect(node.status().ring.next).toEqual(['n2']);
    await store.get('x');
    await turns();
    const reading = store.get('x');
    await turns();
    store.close(); // otherwise it would retry n2 until `timeoutMs`
    expect(await reading).toMatchObject({ outcome: 'found' });
  } finally {
    store.close();
    await node.close();
  }
});

test('many concurrent requests cause no listener warning', () =>
  withStore(async (nodes) => {
    const warnings = [];
    const note = ({ name }) => warnings.push(name);
    process.on('warning', note);
    const store = openStore({ nodes: urls, transport: transportTo(nodes) });
    try {
      await Promise.all(Array.from({ length: 20 }, (_, i) => store.get(`${i}`)));
      await turns();
      expect(warnings).toEqual([]);
    } finally {
      process.off('warning', note);
      store.close();
    }
  }));

test("an invalid request is rejected with the node's reason", () =>
  withStore(async (nodes) => {
    const store = openStore({ nodes: urls, transport: transportTo(nodes) });
    await expect(store.get('likes/1')).rejects.toMatchObject({ code: 'request-refused' });
    await expect(store.get('account/1', { r: 1 })).rejects.toThrow('r must be omitted');
    await expect(store.put('x', 'one')).rejects.toMatchObject({ code: 'bad-option' });
    await expect(store.get('')).rejects.toMatchObject({ code: 'bad-option' });
    for (const options of [{ r: 99 }, { r: 0 }, { r: '2' }, { signal: new AbortController() }])
      await expect(store.get('x', options)).rejects.toMatchObject({ code: 'bad-option' });
    for (const options of [{ w: 0 }, { standIns: 'no' }])
      await expect(store.delete('x', options)).rejects.toMatchObject({ code: 'bad-option' });
    store.close();
    expect(await store.get('x')).toEqual({ outcome: 'unavailable', cause: 'the client is closed' });
  }));

test('a value above the request size limit is rejected with the reason', { tags: 'extended' }, () =>
  withStore(async ([node]) => {
    const listener = await listenForClients({ node: clientAdapter(node), maxRequestBytes: 1_000 });
    const http = httpTransport();
    let asked = 0;
    const request = (...encoded) => {
      if (asked++ > 0) store.close(); // otherwise it would be retried until `timeoutMs`
      return http.request(...encoded);
    };
    const store = openStore({ nodes: { n1: listener.url }, transport: { isAuthenticated: false, request } });
    try {
      await expect(store.put('x', new Uint8Array(2_000))).rejects.toThrow('a request has at most 1000 bytes');
    } finally {
      store.close();
      await listener.close();
    }
  }),
);

test('a client fails over from a node that is partitioned from its peers', async () => {
  const network = memoryNetwork();
  const clock = new ManualClock();
  const nodes = ['n1', 'n2', 'n3'].map((id) => ({ id }));
  const all = await Promise.all(
    nodes.map(({ id }) =>
      QuorumNode.bootstrap({ cluster: 'shop', nodes, id, clock, transport: network.join(id), storage: openMemory() }),
    ),
  );
  const store = openStore({ nodes: urls, transport: transportTo(all) });
  try {
    network.cut('n1', 'n2');
    network.cut('n1', 'n3');
    const reading = store.get('x');
    for (let i = 0; i < 4; i++) {
      await clock.settle();
      clock.advance(1_000);
    }
    await clock.settle();
    expect(await reading).toMatchObject({ outcome: 'found' });
  } finally {
    store.close();
    for (const node of all) await node.close({ abandon: true });
  }
});

test.each([
  [{ nodes: {} }, 'nodes must be a map with at least one node'],
  [{ nodes: { n1: 'shop.example' } }, 'nodes.n1 must be an http or https URL'],
  [{ nodes: { n1: 'http://[' } }, 'nodes.n1 must be an http or https URL'],
  [{ nodes: urls, transport: {} }, 'transport must be an object with request and isAuthenticated'],
  [{ nodes: urls, transport: { request: () => null }, timeoutMs: 0 }, 'timeoutMs must be more than 0 ms'],
])('openStore rejects %j', (options, message) => {
  expect(() => openStore(options)).toThrow(message);
});

const value = Uint8Array.of(1, 2);
const REQUESTS = [
  { type: 'read', key: 'x', rule: null, count: 2 },
  { type: 'read', key: 'x', rule: 'map', count: 0 },
  { type: 'write', key: 'x', rule: 'set', count: 3, standIns: true, value, context: null },
  { type: 'write', key: 'x', rule: null, count: 0, standIns: false, value: null, context: value },
];
const LISTINGS = [
  { type: 'list', prefix: '', after: null, limit: 100 },
  { type: 'list', prefix: 'a', after: 'ab', limit: 1_000 },
];

test('the member list matches its frozen bytes', () => {
  const nodes = [
    { id: 'n1', url: 'https://n1' },
    { id: 'n2', url: null },
  ];
  expect([MEMBERS_REQUEST, encodeNodes(nodes)].map((bytes) => bytes.toHex())).toEqual(frozen.clients.nodes);
});

const REASONS = [
  'no-context',
  'sibling-limit',
  'size-limit',
  'entry-limit',
  'counter-limit',
  'quota-exceeded',
  'node-full',
  'prefix-reserved',
  'upgrade-required',
];
const ANSWERS = [
  { outcome: 'stored' },
  { outcome: 'listed', keys: ['a', 'b'], next: 'b' },
  ...REASONS.map((reason) => ({ outcome: 'unknown', reason })),
];
test('client format version 2 matches its frozen bytes', () => {
  expect([REQUESTS[0], ...LISTINGS].map(encodeRequest).map((bytes) => bytes.toHex())).toEqual([
    '020100017802',
    '0204000064',
    '0204016101026162e807',
  ]);
  const answers = ANSWERS.map(encodeAnswer);
  expect(answers.map((bytes) => bytes.toHex())).toEqual([
    '02020200',
    '0202060201610162010162',
    ...REASONS.map((_, i) => `020205010${i + 1}`),
  ]);
  expect(answers.map(decodeAnswer)).toEqual(ANSWERS);
  expect(REQUESTS.map(encodeRequest).map((bytes) => bytes.toHex())).toEqual(
    frozen.clients.requests.map((v1) => `02${v1.slice(2)}`),
  );
});

test('requests and answers of version 1 are refused', () => {
  for (const v1 of frozen.clients.requests) expect(() => decodeRequest(Buffer.from(v1, 'hex'))).toThrow('version');
  for (const v1 of frozen.clients.answers) expect(() => decodeAnswer(Buffer.from(v1, 'hex'))).toThrow('version');
});

test('an answer is accepted from a node that reads a later version, but not an earlier one', () => {
  expect(decodeAnswer(Uint8Array.of(2, 3, 2, 0))).toEqual({ outcome: 'stored' });
  expect(() => decodeAnswer(Uint8Array.of(2, 1, 2, 0))).toThrow('reads');
});

/** The second byte is the highest version that the node reads, which the client does not keep. */
const answerCodec = {
  encode: ({ answer, reads }) => encodeAnswer(answer).with(1, reads),
  decode: (bytes) => ({ answer: decodeAnswer(bytes), reads: bytes[1] }),
  samples: [{ outcome: 'found', values: [value], context: value }, ...ANSWERS.slice(0, 3)].map((answer) => ({
    answer,
    reads: 2,
  })),
};

describe.each([
  ['requests', { encode: encodeRequest, decode: decodeRequest, samples: [...REQUESTS, ...LISTINGS] }],
  ['answers', answerCodec],
])('%s', (_what, codec) => {
  for (const { name, check } of codecLaws(codec, { runs: 10 })) test(name, check);
});
