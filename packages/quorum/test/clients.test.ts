/** Clients on other machines: every call of a node, over HTTP, and the nodes that they turn to. */
import { codecLaws } from '@dsys/codec/testing';
import { doorOf, lineOverHttp, listenForClients } from '@dsys/core/clients';
import { ManualClock } from '@dsys/core/driver';
import { memoryNetwork } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import { describe, expect, test } from 'vitest';
import { clientAdapter, openStore } from '../src/clients/index.js';
import {
  decodeAnswer,
  decodeRequest,
  encodeAnswer,
  encodeNodes,
  encodeRequest,
  NODES_QUESTION,
} from '../src/clients/wire-format.js';
import { QuorumNode } from '../src/driver/index.js';
import frozen from './frozen-v1.json' with { type: 'json' };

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

/** A line to the doors of nodes in this process, on which `intercept` may answer first. */
function lineTo(nodes, intercept = () => null) {
  const doors = new Map(nodes.map((node) => [node.id, doorOf(clientAdapter(node))]));
  const asked = [];
  return {
    asked,
    isAuthenticated: false,
    async ask(id, _url, question, signal) {
      asked.push(id);
      return (
        (await intercept(id, () => doors.get(id)(question, { signal }))) ?? {
          type: 'reply',
          bytes: await doors.get(id)(question, { signal }),
        }
      );
    },
  };
}
const turns = async () => {
  for (let i = 0; i < 10; i++) await new Promise((resolve) => setImmediate(resolve));
};
const urls = { n1: '', n2: '', n3: '' };

test('a client reads and writes over HTTP what a node reads and writes', () =>
  withStore(async (nodes) => {
    const doors = await Promise.all(nodes.map((node) => listenForClients({ node: clientAdapter(node) })));
    const store = openStore({ nodes: Object.fromEntries(doors.map(({ url }, i) => [nodes[i].id, url])) });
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
      for (const door of doors) await door.close();
    }
  }));

test('where a node is away, a client turns to the next, and stays there', () =>
  withStore(async (nodes) => {
    const line = lineTo(nodes, (id) => (id === 'n1' ? { type: 'unsent', reason: 'away' } : null));
    const store = openStore({ nodes: urls, line });
    expect(await store.put('x', bytes('one'))).toEqual({ outcome: 'stored' });
    expect(textsOf((await store.get('x')).values)).toEqual(['one']);
    expect(line.asked).toEqual(['n1', 'n2', 'n2']);
  }));

test('a write that a node may have seen is not repeated, and a read is', () =>
  withStore(async (nodes) => {
    const line = lineTo(nodes, async (id, deliver) => {
      if (id !== 'n1') return null;
      await deliver();
      return { type: 'lost', reason: 'the reply got lost' };
    });
    const store = openStore({ nodes: urls, line });
    expect(await store.getCounter('likes/1').add()).toEqual({ outcome: 'unknown' });
    expect(await store.getCounter('likes/1').read()).toEqual({ outcome: 'found', count: 1 });
    expect(line.asked).toEqual(['n1', 'n2']);
  }));

test('a client learns of nodes that have joined from those that prove who they are, and leaves those that have left', async () => {
  const network = memoryNetwork();
  const nodes = [{ id: 'n1' }];
  const start = (id, how) =>
    QuorumNode[how]({ cluster: 'shop', nodes, id, transport: network.join(id), storage: openMemory() });
  const all = [await start('n1', 'bootstrap'), await start('n2', 'join')];
  const line = { ...lineTo(all), isAuthenticated: true };
  const clock = new ManualClock();
  const store = openStore({ nodes: { n1: '' }, line, clock });
  try {
    await store.put('x', bytes('one'));
    await all[0].changeMembers([{ id: 'n1' }, { id: 'n2', url: 'https://n2' }]);
    clock.advance(60_000);
    await store.get('x');
    await turns();
    await all[0].changeMembers([{ id: 'n2', url: 'https://n2' }]);
    expect(textsOf((await store.get('x')).values)).toEqual(['one']);
    expect(line.asked.at(-1)).toBe('n2');
  } finally {
    store.close();
    for (const node of all) await node.close();
  }
});

test('a client stays with the nodes that there are while others are yet to come', async () => {
  const transport = memoryNetwork().join('n1');
  const nodes = [{ id: 'n1' }];
  const node = await QuorumNode.bootstrap({ cluster: 'shop', nodes, id: 'n1', transport, storage: openMemory() });
  const line = { ...lineTo([node], (id) => (id === 'n2' ? { type: 'unsent' } : null)), isAuthenticated: true };
  const store = openStore({ nodes: { n1: '' }, line });
  try {
    void node.changeMembers([{ id: 'n2', url: 'https://n2' }]);
    await turns();
    expect(node.status().ring.next).toEqual(['n2']);
    await store.get('x');
    await turns();
    const reading = store.get('x');
    await turns();
    store.close(); // or it would ask n2 alone until `timeoutMs` are over
    expect(await reading).toMatchObject({ outcome: 'found' });
  } finally {
    store.close();
    await node.close();
  }
});

test('many requests at once give no warning', () =>
  withStore(async (nodes) => {
    const warnings = [];
    const note = ({ name }) => warnings.push(name);
    process.on('warning', note);
    const store = openStore({ nodes: urls, line: lineTo(nodes) });
    try {
      await Promise.all(Array.from({ length: 20 }, (_, i) => store.get(`${i}`)));
      await turns();
      expect(warnings).toEqual([]);
    } finally {
      process.off('warning', note);
      store.close();
    }
  }));

test('requests that no node takes are refused with the reason', () =>
  withStore(async (nodes) => {
    const store = openStore({ nodes: urls, line: lineTo(nodes) });
    await expect(store.get('likes/1')).rejects.toMatchObject({ code: 'request-refused' });
    await expect(store.get('account/1', { r: 1 })).rejects.toThrow('r must be left out');
    await expect(store.put('x', 'one')).rejects.toMatchObject({ code: 'bad-option' });
    await expect(store.get('')).rejects.toMatchObject({ code: 'bad-option' });
    for (const options of [{ r: 99 }, { r: 0 }, { r: '2' }, { signal: new AbortController() }])
      await expect(store.get('x', options)).rejects.toMatchObject({ code: 'bad-option' });
    for (const options of [{ w: 0 }, { standIns: 'no' }])
      await expect(store.delete('x', options)).rejects.toMatchObject({ code: 'bad-option' });
    store.close();
    expect(await store.get('x')).toEqual({ outcome: 'unavailable' });
  }));

test('a value that is too long for the door is refused, with the reason', () =>
  withStore(async ([node]) => {
    const door = await listenForClients({ node: clientAdapter(node), questionBytes: 1_000 });
    const http = lineOverHttp();
    let asked = 0;
    const ask = (...question) => {
      if (asked++ > 0) store.close(); // or it would be sent again until `timeoutMs` are over
      return http.ask(...question);
    };
    const store = openStore({ nodes: { n1: door.url }, line: { isAuthenticated: false, ask } });
    try {
      await expect(store.put('x', new Uint8Array(2_000))).rejects.toThrow('a question has at most 1000 bytes');
    } finally {
      store.close();
      await door.close();
    }
  }));

test('where a node is cut off from the others, a client turns to the next', async () => {
  const network = memoryNetwork();
  const clock = new ManualClock();
  const nodes = ['n1', 'n2', 'n3'].map((id) => ({ id }));
  const all = await Promise.all(
    nodes.map(({ id }) =>
      QuorumNode.bootstrap({ cluster: 'shop', nodes, id, clock, transport: network.join(id), storage: openMemory() }),
    ),
  );
  const store = openStore({ nodes: urls, line: lineTo(all) });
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
  [{ nodes: {} }, 'nodes must be one node or more'],
  [{ nodes: { n1: 'shop.example' } }, 'nodes.n1 must be an http or https URL'],
  [{ nodes: { n1: 'http://[' } }, 'nodes.n1 must be an http or https URL'],
  [{ nodes: urls, line: {} }, 'line must be an object with ask'],
  [{ nodes: urls, line: { ask: () => null }, timeoutMs: 0 }, 'timeoutMs must be more than 0 ms'],
])('no client is opened with %j', (options, message) => {
  expect(() => openStore(options)).toThrow(message);
});

const value = Uint8Array.of(1, 2);
const REQUESTS = [
  { type: 'read', key: 'x', rule: null, count: 2 },
  { type: 'read', key: 'x', rule: 'map', count: 0 },
  { type: 'write', key: 'x', rule: 'set', count: 3, standIns: true, value, context: null },
  { type: 'write', key: 'x', rule: null, count: 0, standIns: false, value: null, context: value },
];
const ANSWERS = [
  { answer: { outcome: 'found', values: [value], context: value }, reads: 1 },
  { answer: { outcome: 'stored' }, reads: 2 },
];
test('version 1 is frozen: requests and answers have the bytes that they had', () => {
  const hex = (all) => all.map((each) => Buffer.from(each).toString('hex'));
  expect({
    requests: hex(REQUESTS.map(encodeRequest)),
    answers: hex(ANSWERS.map(({ answer, reads }) => encodeAnswer(answer, { reads }))),
    nodes: hex([
      NODES_QUESTION,
      encodeNodes([
        { id: 'n1', url: 'https://n1' },
        { id: 'n2', url: null },
      ]),
    ]),
  }).toEqual(frozen.clients);
});

describe.each([
  ['requests', { encode: encodeRequest, decode: decodeRequest, samples: REQUESTS }],
  [
    'answers',
    { encode: ({ answer, reads }) => encodeAnswer(answer, { reads }), decode: decodeAnswer, samples: ANSWERS },
  ],
])('%s', (_what, codec) => {
  for (const { name, check } of codecLaws(codec, { runs: 10 })) test(name, check);
});
