/**
 * Posts messages to chat rooms while an instance joins, all restart in turn, and one is killed. No room may use a message
 * number twice. Three instances embed the store, unless you pass the address of an etcd that has no `messages/` keys.
 *
 *     node hash-ring/rooms/main.ts [ETCD_ADDRESS]
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { connectKv } from '@dsys/kv/etcd-client';
import { freePorts } from '../../advanced/http-kv/free-ports.ts';

const IDS = ['n1', 'n2', 'n3', 'n4'];
const ROOMS = Array.from({ length: 32 }, (_, i) => `room-${i}`);
const etcd = process.argv[2];
const ports = await freePorts(IDS.length);
const portOf = (id: string): number => ports[IDS.indexOf(id)]!;
const embedding = etcd === undefined ? IDS.slice(0, 3) : [];
const members = Object.fromEntries(embedding.map((id) => [id, `127.0.0.1:${portOf(id) + 1000}`]));
const apiOf = (id: string): string => `127.0.0.1:${portOf(id) + 2000}`;
const endpoints = etcd === undefined ? embedding.map(apiOf) : [etcd];
const folder = await mkdtemp(join(tmpdir(), 'rooms-'));
const program = fileURLToPath(new URL('node.ts', import.meta.url));
const instances = new Map<string, ChildProcess>();

async function start(id: string): Promise<void> {
  const store = id in members ? { dir: join(folder, id), members, api: apiOf(id) } : { endpoints };
  const args = [...process.execArgv, program, JSON.stringify({ id, port: portOf(id), ...store })];
  const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'pipe'] });
  instances.set(id, child);
  let log = '';
  child.stderr.on('data', (chunk) => (log += chunk));
  await new Promise((resolve, reject) => {
    child.stdout.once('data', resolve);
    child.once('close', () => reject(new Error(`${id} did not start:\n${log}`)));
  });
}

async function stop(id: string, signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
  const child = instances.get(id)!;
  instances.delete(id);
  if (child.kill(signal)) await once(child, 'exit');
}

const acknowledged: { room: string; number: number; text: string }[] = [];
let sent = 0;
let refused = 0;
let isPosting = true;

/** Sends each message to a random instance, which is usually not the room's owner. */
async function keepPosting(room: string): Promise<void> {
  for (; isPosting; await sleep(500)) {
    const ids = [...instances.keys()];
    const id = ids[Math.floor(Math.random() * ids.length)]!;
    const instance = instances.get(id);
    const url = `http://127.0.0.1:${portOf(id)}/${room}`;
    const text = `message ${++sent}`;
    try {
      const response = await fetch(url, { method: 'POST', body: text });
      const body = await response.text();
      if (response.ok) acknowledged.push({ room, number: Number(body), text });
      if (response.status === 503 && instances.get(id) === instance) refused++;
    } catch {
      // That instance is down. A real client would try another one.
    }
  }
}

/** Waits until every room has stored a message that was sent after this call. */
async function allRoomsAnswer(): Promise<void> {
  const from = acknowledged.length;
  const hasAnswered = (room: string): boolean =>
    acknowledged.slice(from).filter((each) => each.room === room).length > 1;
  while (!ROOMS.every(hasAnswered)) await sleep(100);
}

async function step(title: string, change: () => Promise<unknown>): Promise<void> {
  await change();
  await allRoomsAnswer();
  console.log(`${title}: all ${ROOMS.length} rooms answer`);
}

try {
  await Promise.all(IDS.slice(0, 3).map(start));
  const clients = Promise.all(ROOMS.map(keepPosting));
  await step('three instances started', async () => undefined);
  await step('a fourth joined', () => start('n4'));
  await step('each restarted in turn', async () => {
    for (const id of IDS) await stop(id, 'SIGTERM').then(() => start(id));
  });
  await step('one was killed', () => stop('n1', 'SIGKILL'));
  isPosting = false;
  await clients;

  const kv = await connectKv({ endpoints });
  const { entries } = await kv.list({ prefix: 'messages/' }).finally(() => kv.close());
  const stored = new Map(entries.map((entry) => [entry.key.replace(/\/0+/, '/'), entry.text()]));
  const lost = acknowledged.filter(({ room, number, text }) => stored.get(`messages/${room}/${number}`) !== text);
  console.log(`messages that a running instance refused: ${refused}`);
  console.log(`numbers that were used twice: ${entries.filter(({ version }) => version > 1).length}`);
  console.log(`acknowledged messages that were lost: ${lost.length} of ${acknowledged.length}`);
} finally {
  isPosting = false;
  await Promise.all([...instances.keys()].map((id) => stop(id, 'SIGKILL')));
  await rm(folder, { recursive: true });
}
