/**
 * Runs one node of the service:
 *
 *     node advanced/http-kv/node.ts bootstrap n1 data/n1 n1=127.0.0.1:7001                         the first, on its own
 *     node advanced/http-kv/node.ts join n2 data/n2 n1=127.0.0.1:7001 n2=127.0.0.1:7002            then: dsys raft add n2=…
 *     node advanced/http-kv/node.ts restart n1 data/n1 n1=127.0.0.1:7001                           every other time
 *
 * The default protocol is Raft. For Multi-Paxos, pass `--protocol paxos` to every node on every start.
 *
 * The address after `n1=` is where peers reach n1. The client API uses that port + 1000, and the admin API that port +
 * 2000.
 *
 * Environment: CLUSTER is the cluster name. DISK is the incarnation of a replacement disk. LISTEN=0.0.0.0 binds to all
 * interfaces. TLS=FOLDER enables mutual TLS for peers, clients and the admin API (`FOLDER/n1.crt`, `n1.key`, `ca.crt`). For
 * HTTP tools to follow redirects, each certificate must also name its host. Without TLS, all addresses must be on loopback.
 */
import { readFileSync } from 'node:fs';
import { createServer as createHttp, type RequestListener, type Server } from 'node:http';
import { createServer as createHttps } from 'node:https';
import { parseArgs } from 'node:util';
import { withBufferedSnapshots } from '@dsys/core';
import { withSessions } from '@dsys/core/sessions';
import { openTcp } from '@dsys/transport/tcp';
import { openLog } from '@dsys/wal/file';
import { endingOf } from './orderly-end.ts';
import { PROTOCOLS } from './protocols.ts';
import { clientUrl, hostAndPort } from './reached-at.ts';
import { clientsFace } from './service.ts';
import { Store } from './store.ts';

const { positionals, values } = parseArgs({ allowPositionals: true, options: { protocol: { type: 'string' } } });
const [how, id, folder, ...nodes] = positionals as ['bootstrap' | 'join' | 'restart', ...string[]];
const { protocol = 'raft' } = values as { protocol?: keyof typeof PROTOCOLS };
if (!Object.hasOwn(PROTOCOLS, protocol)) throw new RangeError(`--protocol must be raft or paxos, got ${protocol}`);
const { number, Node, operators: operatorListener } = PROTOCOLS[protocol];
const { CLUSTER: cluster = 'kv', DISK, LISTEN, TLS } = process.env;
const incarnation = Number(DISK ?? 1);
const peers = new Map(nodes.map((node) => node.split('=') as [string, string]));
const { host: ownHost, port } = hostAndPort(peers.get(id!)!);
const host = LISTEN ?? ownHost;
const read = (name: string): string => readFileSync(`${TLS}/${name}`, 'utf8');
const tls = TLS === undefined ? null : { cert: read(`${id}.crt`), key: read(`${id}.key`), ca: read('ca.crt') };

const storage = await openLog(folder!);
const transport = await openTcp({
  self: id!,
  clusterId: cluster,
  incarnation,
  boot: storage.boot,
  protocol: { min: number, max: number },
  listen: `${host.includes(':') ? `[${host}]` : host}:${port}`,
  peers,
  ...(tls === null ? {} : { tls }),
});
const store = new Store();
const parts = {
  ...{ cluster, id: id!, incarnation, transport, storage, stateMachine: withSessions(withBufferedSnapshots(store)) },
  electionTimeoutMs: { min: 1000, max: 2000 }, // long enough that a briefly busy machine does not trigger an election
};
const members = [...peers].map(([member, address]) => ({ id: member, address }));
const node = await (how === 'bootstrap' ? Node.bootstrap({ ...parts, members }) : Node[how](parts));

const scheme = tls === null ? 'http' : 'https';
const clients = serverOf(clientsFace(node, store, (member, askedHost) => clientUrl(node, member, askedHost, scheme)));
const operators = serverOf(operatorListener(node));
const endings = [clients, operators].map(endingOf);
process.once('SIGTERM', () => void shutDown());
process.once('SIGINT', () => void shutDown());
await listening(clients, port + 1000, host);
await listening(operators, port + 2000, host);
console.log(`${id} is up`);

/** Shuts down gracefully: transfers leadership, finishes in-flight requests, then closes the storage. */
async function shutDown(): Promise<void> {
  const { followers, members: now } = node.status();
  const next = [...followers]
    .filter((follower) => now?.voters.some((voter) => voter.id === follower.id))
    .sort((a, b) => b.matchIndex - a.matchIndex)[0];
  if (next !== undefined) await node.transferLeadership(next.id);
  await Promise.all(endings.map((end) => end()));
  await node.close();
}

/** With TLS, every caller needs a certificate. Without it, `openTcp` has already refused any host but loopback. */
function serverOf(listener: RequestListener): Server {
  if (tls === null) return createHttp(listener);
  return createHttps({ ...tls, requestCert: true, rejectUnauthorized: true }, listener);
}

function listening(server: Server, at: number, on: string): Promise<void> {
  return new Promise((resolve, reject) => server.once('error', reject).listen(at, on, resolve));
}
