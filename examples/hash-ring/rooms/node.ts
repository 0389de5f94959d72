/**
 * One instance of a chat service. `POST /room-7` stores a message and returns its number, on any instance.
 * `GET /ready` is its readiness check.
 *
 *     node hash-ring/rooms/node.ts '{"id":"a","port":8001,"endpoints":["127.0.0.1:2379"]}'
 *
 * With `dir`, `members` and `api` in place of `endpoints`, it embeds a member of the store.
 */
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Kv, openKv } from '@dsys/kv';
import { connectKv } from '@dsys/kv/etcd-client';
import { serveEtcd } from '@dsys/kv/etcd-server';
import { hostRooms } from './rooms.ts';

const ROOMS = Array.from({ length: 32 }, (_, i) => `room-${i}`);
const MAX_MESSAGE_BYTES = 4096;
const MAX_WAIT_MS = 10_000;
const RETRY_MS = 50;
const { id, port, endpoints, dir, members, api } = JSON.parse(process.argv[2]!);

async function openStore(): Promise<Kv> {
  if (endpoints !== undefined) return connectKv({ endpoints });
  const member = await openKv({ name: 'chat', id, dir, members });
  await serveEtcd(member, { listen: api }); // For further instances, which connect as clients.
  return member;
}

const kv = await openStore();
const address = `http://127.0.0.1:${port}`;
const { rooms, group } = await hostRooms(kv, { id, address, items: ROOMS, ttlSeconds: 4 });

/** Status 503 means that the message was not stored, so it can be sent again. */
type Reply = readonly [status: number, body: string];
const NOT_STORED: Reply = [503, 'The room is not available here.'];

async function postHere(name: string, body: string): Promise<Reply> {
  const number = await rooms.get(name)?.post(body);
  return typeof number === 'number' ? [200, String(number)] : NOT_STORED;
}

async function forward(owner: string, name: string, body: string): Promise<Reply> {
  const options = { method: 'POST', body, headers: { 'x-forwarded-by': id }, signal: AbortSignal.timeout(MAX_WAIT_MS) };
  try {
    const response = await fetch(`${owner}/${name}`, options);
    return [response.status, await response.text()];
  } catch (error) {
    // A crashed owner keeps its claims until its lease expires. After any other error, the message may be stored.
    if ((error as { cause?: { code?: string } }).cause?.code === 'ECONNREFUSED') return NOT_STORED;
    throw error;
  }
}

/** Tries again if the owner's address was out of date, or its room was still loading. */
async function postToOwner(name: string, body: string): Promise<Reply> {
  for (const signal = AbortSignal.timeout(MAX_WAIT_MS); ; await sleep(RETRY_MS)) {
    const owner = await group.waitForOwner(name, { signal }).catch(() => undefined);
    if (owner === undefined) return NOT_STORED;

    const reply = await (owner === address ? postHere(name, body) : forward(owner, name, body));
    if (reply[0] !== 503) return reply;
  }
}

async function handle(request: IncomingMessage): Promise<Reply> {
  if (request.url === '/ready') {
    const status = group.status();
    return [status.ready ? 200 : 503, JSON.stringify(status)];
  }

  const name = request.url!.slice(1);
  if (request.method !== 'POST' || !ROOMS.includes(name)) return [404, 'Use POST /room-0 to /room-31.'];
  if (!(Number(request.headers['content-length']) <= MAX_MESSAGE_BYTES)) return [413, 'The limit is 4 KiB.'];
  const body = Buffer.concat(await request.toArray()).toString();

  // Instances can disagree about the owner for a moment, so a forwarded request is never forwarded again.
  return request.headers['x-forwarded-by'] === undefined ? postToOwner(name, body) : postHere(name, body);
}

const server = createServer(async (request, response) => {
  const [status, body] = await handle(request).catch((error) => [502, `The outcome is unknown: ${error}`] as const);
  response.writeHead(status).end(body);
});
await once(server.listen(port, '127.0.0.1'), 'listening');
console.log('ready');

async function shutDown(): Promise<void> {
  await group.close();
  await new Promise((resolve) => server.close(resolve));
  await kv.close();
}

process.on('SIGINT', shutDown).on('SIGTERM', shutDown);
