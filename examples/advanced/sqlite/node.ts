/** One member of the order service: a Raft log, a SQLite database and an HTTP server. */
import { once } from 'node:events';
import { join } from 'node:path';
import { replicate } from '@dsys/raft/service';
import { createApi } from './http.js';
import { operations, schema } from './orders.js';
import { SqliteMachine } from './state-machine.js';
import { Store } from './store.js';

const { CLUSTER = 'orders', NODE_ID, MEMBERS, DATA_DIR, HTTP_PORT, ADMIN, CLUSTER_SECRET, ADD_MEMBERS } = process.env;

const stopping = new AbortController();
const { signal } = stopping;
const stopped = once(signal, 'abort');
// `disconnect` reports the end of main.ts, if that started this process.
for (const event of ['SIGINT', 'SIGTERM', 'SIGHUP', 'disconnect']) process.on(event, () => stopping.abort());
process.channel?.unref();

/** The calls of a starting member wait for a majority for as long as it takes. */
const UNTIL_STOPPED = { signal, timeoutMs: 2 ** 31 - 1 };

function fail(error: Error): void {
  if (signal.aborted) return;
  console.error(`${NODE_ID ?? 'The member'} stopped: ${error.message}`);
  process.exitCode = 1;
  stopping.abort();
}

async function warnOfOtherVersions(store: Store, id: string, memberIds: readonly string[]): Promise<void> {
  const version = process.versions['sqlite']!;
  const result = await store.write('recordVersion', { id, version }, UNTIL_STOPPED);
  if ('violation' in result) throw new Error(result.violation);

  for (const { id: other, sqliteVersion } of result.value) {
    if (!memberIds.includes(String(other))) continue;
    console.warn(
      `${id} has SQLite ${version}, but ${other} last started with ${sqliteVersion}. Run all members on one Node.js version.`,
    );
  }
}

const resources: { close(): PromiseLike<unknown> }[] = [];
try {
  if (!NODE_ID || !MEMBERS || !DATA_DIR || !HTTP_PORT) {
    throw new Error('Set NODE_ID, MEMBERS, DATA_DIR and HTTP_PORT, or run main.ts.');
  }
  const members = Object.fromEntries(MEMBERS.split(',').map((member) => member.trim().split('=')));

  const stateMachine = new SqliteMachine(DATA_DIR, schema, operations);
  resources.push(stateMachine);

  const member = await replicate({
    name: CLUSTER,
    id: NODE_ID,
    members,
    dir: join(DATA_DIR, 'raft'),
    stateMachine,
    secret: CLUSTER_SECRET,
    admin: ADMIN,
    signal,
  });
  resources.push(member);
  member.on('closed', ({ error }) => {
    if (error !== null) fail(error);
  });

  // A cluster that was restored from a backup has only one member at first.
  const memberIds = (await member.members.list(UNTIL_STOPPED)).map(({ id }) => id);
  for (const id of ADD_MEMBERS?.split(',') ?? []) {
    if (!memberIds.includes(id)) await member.members.add(id, members[id], UNTIL_STOPPED);
  }

  const store = new Store(member, stateMachine.sql);
  await warnOfOtherVersions(store, NODE_ID, memberIds);

  const api = createApi(store, fail);
  resources.push(api);
  const url = await api.listen({ host: '127.0.0.1', port: Number(HTTP_PORT) });
  console.log(`${NODE_ID} serves ${url} (process ${process.pid})`);
  if (process.connected) process.send?.('ready');
  await stopped;
} catch (error) {
  fail(error as Error);
} finally {
  for (const resource of resources.reverse()) await resource.close();
}
