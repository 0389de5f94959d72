/** One member of the order service: a Raft log, a SQLite database and an HTTP server. */
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type CustomService, replicate } from '@dsys/raft/service';
import { readDeployments } from './deployments.ts';
import { createApi } from './http.ts';
import { listMigrations } from './migrator.ts';
import { migrations, operations, schema } from './orders.ts';
import { SQLITE_VERSION } from './sqlite.ts';
import { type Sql, SqliteMachine } from './state-machine.ts';
import { Store } from './store.ts';

const { CLUSTER = 'orders', NODE_ID, MEMBERS, DATA_DIR, HTTP_PORT, ADMIN, ADD_MEMBERS } = process.env;
const { CLUSTER_SECRET, DSYS_ADMIN_TOKEN } = process.env;

const MAX_CONNECTIONS = 2_048;
const MIN_OPEN_FILES = 128;
const CATCH_UP_MS = 1_000;
const MAX_TIMEOUT_MS = 2 ** 31 - 1;

const stopping = new AbortController();
const { signal } = stopping;
const stopped = once(signal, 'abort');
// `disconnect` reports the end of main.ts, if that started this process.
for (const event of ['SIGINT', 'SIGTERM', 'SIGHUP', 'disconnect']) process.on(event, () => stopping.abort());
process.channel?.unref();

/** The calls of a starting member wait for a majority for as long as it takes. */
const UNTIL_STOPPED = { signal, timeoutMs: MAX_TIMEOUT_MS };

function fail(error: Error): void {
  if (signal.aborted) return;
  console.error(`${NODE_ID ?? 'The member'} stopped: ${error.message}`);
  process.exitCode = 1;
  stopping.abort();
}

/** HTTP clients may use half of the file descriptors. The log, the peers and the admin API need the rest. */
function connectionLimit(): number {
  const { userLimits } = process.report.getReport() as { userLimits?: { open_files: { soft: number | string } } };
  const openFiles = userLimits?.open_files.soft;
  if (typeof openFiles !== 'number') return MAX_CONNECTIONS;

  if (openFiles < MIN_OPEN_FILES) throw new Error(`Raise "ulimit -n" from ${openFiles} to at least ${MIN_OPEN_FILES}.`);
  return Math.min(MAX_CONNECTIONS, Math.floor(openFiles / 2));
}

function warnOfOtherVersions(sql: Sql, memberIds: readonly string[]): void {
  for (const { id, sqliteVersion } of readDeployments(sql)) {
    if (sqliteVersion === SQLITE_VERSION || !memberIds.includes(id)) continue;
    console.warn(
      `${NODE_ID} has SQLite ${SQLITE_VERSION}, but ${id} last started with ${sqliteVersion}. Run all members on one Node.js version.`,
    );
  }
}

/** Without a final snapshot, the next release would run the logged operations again, with its own code. */
async function takeFinalSnapshot(member: CustomService<unknown>): Promise<void> {
  // The read applies the last acknowledged writes. It fails if too many members have already stopped.
  await member.read(() => undefined, { timeoutMs: CATCH_UP_MS }).catch(() => undefined);
  await member.snapshot({ stale: true, timeoutMs: MAX_TIMEOUT_MS }).catch((error: Error) => {
    console.error(`${NODE_ID} has no final snapshot, so start it with the same operations: ${error.message}`);
    process.exitCode = 1;
  });
}

const resources: { close(): PromiseLike<unknown> }[] = [];
try {
  if (!NODE_ID || !MEMBERS || !DATA_DIR || !HTTP_PORT) {
    throw new Error('Set NODE_ID, MEMBERS, DATA_DIR and HTTP_PORT, or run main.ts.');
  }
  const members = Object.fromEntries(MEMBERS.split(',').map((member) => member.trim().split('=')));
  const maxConnections = connectionLimit();
  const migrationList = listMigrations(migrations);

  // The members would ignore a backup that was restored one level too high, and create an empty cluster.
  const dir = join(DATA_DIR, 'raft');
  if (existsSync(join(DATA_DIR, 'dsys-wal'))) {
    throw new Error(`${DATA_DIR} contains a Raft log. Move its contents into ${dir}.`);
  }

  const stateMachine = new SqliteMachine(DATA_DIR, schema, operations);
  resources.push(stateMachine);

  const member = await replicate({
    name: CLUSTER,
    id: NODE_ID,
    members,
    dir,
    stateMachine,
    secret: CLUSTER_SECRET,
    admin: ADMIN && { listen: ADMIN, ...(DSYS_ADMIN_TOKEN && { token: DSYS_ADMIN_TOKEN }) },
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

  const store = new Store(member, stateMachine);
  const deployment = { id: NODE_ID, sqliteVersion: SQLITE_VERSION, schema, operationNames: Object.keys(operations) };
  await store.recordDeployment(deployment, UNTIL_STOPPED);
  warnOfOtherVersions(stateMachine.sql, memberIds);

  for (const migration of migrationList) {
    if (await store.migrate(migration, UNTIL_STOPPED)) console.log(`${NODE_ID} ran migration ${migration.number}`);
  }

  const api = createApi(store, maxConnections, fail);
  const url = await api.listen({ host: '127.0.0.1', port: Number(HTTP_PORT) });
  console.log(`${NODE_ID} serves ${url} (process ${process.pid})`);
  if (process.connected) process.send?.('ready');
  await stopped;

  await api.close();
  if (!process.exitCode) await takeFinalSnapshot(member);
} catch (error) {
  fail(error as Error);
} finally {
  for (const resource of resources.reverse()) await resource.close();
}
