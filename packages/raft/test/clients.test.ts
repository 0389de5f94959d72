/** Clients from `@dsys/core/clients` against a cluster, over mutual TLS and with the real clock. */
import { createClientHandler, listenForClients, openClient, rpcTransport } from '@dsys/core/clients';
import { systemClock } from '@dsys/core/driver';
import { Authority, describeWith, OPENSSL } from '@dsys/machine-kit';
import { bytesOf, text } from '@dsys/machine-kit/diary';
import type { RaftNode } from '@dsys/raft/driver';
import { memoryNetwork, requestReply } from '@dsys/transport';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Cluster, IDS } from './running.ts';

const cluster = new Cluster();
const nodes: RaftNode[] = [];
const query = (id: string) => () => bytesOf(cluster.diaries.get(id)!.lines.join());

beforeAll(async () => {
  const patient = { clock: systemClock(), electionTimeoutMs: { min: 300, max: 600 }, heartbeatMs: 60 };
  for (const id of IDS) nodes.push(await cluster.bootstrap(id, patient));
});
afterAll(async () => {
  for (const node of nodes) await node.close();
});

const leader = async (): Promise<RaftNode> => {
  for (;;) {
    const leading = nodes.find((node) => node.status().role === 'leader');
    if (leading !== undefined) return leading;
    await new Promise((resolve) => setTimeout(resolve, 10));
  }
};

describeWith([OPENSSL], 'over TLS', () => {
  test('a client that knows one node discovers the others and survives a leader failure', {
    tags: 'extended',
  }, async () => {
    const authority = new Authority();
    const certified = (name: string) => authority.issue({ names: [`DNS:${name}`] });
    const urls = new Map<string, string>();
    const listeners = await Promise.all(
      nodes.map(async (node) => {
        const urlOf = (id: string) => urls.get(id) ?? null;
        const listener = await listenForClients({ node, urlOf, query: query(node.id), tls: certified(node.id) });
        urls.set(node.id, listener.url);
        return listener;
      }),
    );
    const first = await leader();
    const known = nodes.find((node) => node !== first)!.id;
    const client = openClient({ nodes: { [known]: urls.get(known)! }, tls: certified('client'), timeoutMs: 60_000 });
    expect((await client.propose(bytesOf('a'))).outcome).toBe('applied');

    const stranger = new Authority();
    const tls = { ...stranger.issue({ names: ['DNS:client'] }), ca: authority.ca };
    const unknown = openClient({ nodes: { [known]: urls.get(known)! }, tls, timeoutMs: 500 });
    expect((await unknown.propose(bytesOf('of a stranger'))).outcome).toBe('failed');

    nodes.splice(nodes.indexOf(first), 1);
    await first.close();
    expect((await client.propose(bytesOf('b'))).outcome).toBe('applied');
    const read = await client.read(bytesOf(''));
    expect(read.outcome === 'answered' && text(read.answer)).toBe('a,b');

    client.close();
    unknown.close();
    for (const listener of listeners) await listener.close();
    for (const each of [authority, stranger]) each.dispose();
  });
});

test('a client connects over any transport that admits it', { tags: 'extended' }, async () => {
  const network = memoryNetwork();
  for (const node of nodes) {
    const handler = createClientHandler(node, { query: query(node.id) });
    requestReply(network.join(node.id), { boot: 1, onRequest: (body, { signal }) => handler(body, { signal }) });
  }
  const calls = requestReply(network.join('page'), { boot: 1 });
  const ids = Object.fromEntries(nodes.map(({ id }) => [id, '']));
  const client = openClient({ nodes: ids, transport: rpcTransport(calls), timeoutMs: 60_000 });
  expect((await client.propose(bytesOf('c'))).outcome).toBe('applied');
  client.close();
});
