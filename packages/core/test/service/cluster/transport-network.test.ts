import { memoryNetwork, type Transport, type TransportWarning } from '@dsys/transport';
import { expect, test } from 'vitest';
import { decodeReply } from '../../../src/replicated/wire-format.ts';
import type { Credential } from '../../../src/service/cluster/network.ts';
import { transportNetwork } from '../../../src/service/cluster/transport-network.ts';

const FRAME_BYTES = 512 * 1_024;
const N1 = { id: 'n1', address: 'n1' };
const BODY = Uint8Array.of(1);
const { signal } = new AbortController();

let draws = 0;
const nodeOn = (transport: Transport, name = 'shop', clients?: Transport) =>
  transportNetwork(name, transport, clients, () => ++draws);

function setup(reply: Uint8Array = BODY) {
  const members = memoryNetwork({ maxFrameBytes: FRAME_BYTES, maxQueueBytes: FRAME_BYTES });
  const clients = memoryNetwork();
  const credentials: Credential[] = [];
  const n1 = nodeOn(members.join('n1'), 'shop', clients.join('n1'));
  n1.serve(async (_, credential) => {
    credentials.push(credential);
    return reply;
  });
  return { members, clients, credentials, n1 };
}

const identity = (clusterId: string, ...ids: string[]) => ({
  clusterId,
  incarnation: 1,
  boot: 1,
  peers: ids.map((id) => ({ id, address: id })),
});

/** Replaces a transport's events with those that the test emits. */
function scripted(transport: Transport) {
  const listeners = new Map<string, (event: object) => void>();
  const on = (name: string, listener: (event: object) => void) => void listeners.set(name, listener);
  return {
    node: nodeOn(Object.assign(transport, { on })),
    emit: (name: string) => listeners.get(name)!({ peer: 'n1', reason: 'down' }),
  };
}

test("a sender on the client transport is a client, even under a member's ID", async () => {
  const { members, clients, credentials } = setup();
  for (const network of [members, clients]) await nodeOn(network.join('n2')).request(N1, BODY, signal);
  expect(credentials).toEqual([
    { isClient: false, isMember: true, names: ['n2'] },
    { isClient: true, isMember: false, names: null },
  ]);
});

test.each([
  ['a listed peer', 'members', 'n2', 'shop', 'abc', ['n2']],
  ['an unlisted peer', 'members', 'n3', 'shop', 'abc', []],
  ['another cluster name', 'members', 'n2', 'x'.repeat(64), 'abc', []],
  ['another cluster ID', 'members', 'n2', 'shop', 'def', []],
  ['the client transport', 'clients', 'n2', 'shop', 'abc', []],
] as const)("only a peer's frames reach the protocol: %s", async (_, side, id, name, clusterId, expected) => {
  const cluster = setup();
  const senders: string[] = [];
  (await cluster.n1.openPeers(identity('abc', 'n2'))).receive((from) => senders.push(from));
  const other = nodeOn(cluster[side].join(id), name);
  (await other.openPeers(identity(clusterId, 'n1'))).send('n1', BODY);
  await other.request(N1, BODY, signal); // It arrives after the frame.
  expect(senders).toEqual(expected);
});

test.each([0, FRAME_BYTES / 2, FRAME_BYTES / 2 + 1, 3 * FRAME_BYTES])(
  'concurrent replies of %i bytes arrive whole through a queue of one frame',
  async (length) => {
    const reply = Buffer.alloc(length, 'abcdefg');
    const n2 = nodeOn(setup(reply).members.join('n2'));
    for (const received of await Promise.all([1, 2, 3].map(() => n2.request(N1, BODY, signal))))
      expect(reply.equals(received)).toBe(true);
  },
);

test.each([1, 3])('a reply that lacks part %i of 4 counts as lost', async (lost) => {
  const { clients } = setup(new Uint8Array(2 * FRAME_BYTES));
  let parts = 0;
  clients.lose(({ from }) => from === 'n1' && ++parts === lost);
  const reply = nodeOn(clients.join('c1')).request(N1, BODY, signal);
  await expect(reply.then(({ length }) => length)).rejects.toMatchObject({ code: 'lost' });
});

test('a request above the frame limit is refused', async () => {
  const reply = await nodeOn(setup().members.join('n2')).request(N1, new Uint8Array(FRAME_BYTES), signal);
  expect(decodeReply(reply)).toMatchObject({ type: 'refused', reason: 'too-large' });
});

test('a request is repeated after the first connection, lost at a disconnect, and not sent until the reconnect', async () => {
  const { members, credentials } = setup();
  const transport = members.join('n2');
  const send = transport.send;
  const { node, emit } = scripted(transport);
  function droppedRequest(): Promise<Uint8Array> {
    transport.send = () => {
      emit('dropped');
      return 'queued';
    };
    const pending = node.request(N1, BODY, signal);
    transport.send = send;
    return pending;
  }
  const early = droppedRequest();
  emit('up');
  expect(await early).toEqual(BODY);
  const interrupted = droppedRequest();
  emit('down');
  await expect(interrupted).rejects.toMatchObject({ code: 'lost' });
  await expect(node.request(N1, BODY, signal)).rejects.toMatchObject({ code: 'unreachable' });
  emit('up');
  await node.request(N1, BODY, signal);
  expect(credentials).toHaveLength(2);
});

test("the transport's warnings reach the protocol, and explain a failed request", async () => {
  const warning: TransportWarning = {
    kind: 'unreachable',
    peer: 'n1',
    address: '',
    reason: 'token',
    detail: 'refused',
  };
  const n2 = nodeOn(Object.assign(memoryNetwork().join('n2'), { warnings: () => [warning] }));
  expect((await n2.openPeers(identity('abc', 'n1'))).warnings!()).toEqual([warning]);
  await expect(n2.request(N1, BODY, signal)).rejects.toMatchObject({ code: 'unreachable', message: 'refused' });
});

test('closing the network closes both transports', async () => {
  const transports = [memoryNetwork().join('n1'), memoryNetwork().join('n1')] as const;
  await nodeOn(transports[0], 'shop', transports[1]).close();
  expect(transports.map((transport) => transport.send('n2', BODY))).toEqual(['closed', 'closed']);
});
