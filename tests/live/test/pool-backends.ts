/** Three kinds of servers for a pool, each with its usual client. Every server has the profile of every tenant. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { dirname, join } from 'node:path';
import type { PoolOptions } from '@dsys/hashring/pool';
import { newFolder, POSTGRES, pathOf, REDIS } from '@dsys/machine-kit';
import { Redis } from 'ioredis';
import pg from 'pg';
import { Client, Pool as Connections } from 'undici';
import { PostgresCluster } from './postgres-cluster.ts';
import { RedisServer } from './redis-server.ts';

export const TENANTS = Array.from({ length: 64 }, (_, i) => `tenant-${i}`);
export const profileOf = (tenant: string) => `profile of ${tenant}`;

export interface Server {
  readonly socketPath: string;
  signal(name: NodeJS.Signals): void;
  stop(): Promise<void>;
}

export interface Backend<C> {
  start(): Promise<Server>;
  /** Makes the server close the connections of all its clients. */
  killConnections(server: Server): Promise<unknown>;
  readonly hooks: Pick<PoolOptions<{ id: string; port: number }, C>, 'open' | 'close' | 'probe'>;
  readProfile(client: C, tenant: string, signal: AbortSignal): Promise<unknown>;
  /** Ends with a timeout or a connection error on every server. */
  readBadKey(client: C, signal: AbortSignal): Promise<unknown>;
}

const host = '127.0.0.1';
const REDIS_OPTIONS = {
  maxRetriesPerRequest: 0,
  autoResendUnfulfilledCommands: false,
  enableReadyCheck: false,
  disconnectTimeout: 0,
};

export const redis: Backend<Redis> = {
  async start() {
    const server = await RedisServer.start(pathOf(REDIS));
    await server.call('MSET', ...TENANTS.flatMap((tenant) => [tenant, profileOf(tenant)]));
    return server;
  },
  killConnections: (server) => (server as RedisServer).call('CLIENT', 'KILL', 'TYPE', 'normal'),
  hooks: {
    open: ({ port }) => new Redis(port, host, REDIS_OPTIONS).on('error', () => {}),
    close: (client) => client.disconnect(),
    probe: (client) => client.ping(),
  },
  readProfile: (client, tenant) => client.get(tenant),
  readBadKey(client, signal) {
    const own = client.duplicate().on('error', () => {});
    signal.addEventListener('abort', () => own.disconnect());
    return own.blpop('empty', 0);
  },
};

async function queryAsAdmin({ socketPath }: Server, sql: string, values?: unknown[]): Promise<void> {
  const client = new pg.Client({ host: dirname(socketPath), user: 'postgres' });
  await client.connect();
  await client.query(sql, values).finally(() => client.end());
}

/** Its client sets no timeouts, so only the pool can notice a connection that hangs. */
export const postgres: Backend<pg.Pool> = {
  async start() {
    const server = await PostgresCluster.start(pathOf(POSTGRES));
    const sql = 'CREATE TABLE profiles AS SELECT * FROM unnest($1::text[], $2::text[]) AS given (tenant, profile)';
    await queryAsAdmin(server, sql, [TENANTS, TENANTS.map(profileOf)]);
    return server;
  },
  killConnections: (server) =>
    queryAsAdmin(server, "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'pool'"),
  hooks: {
    open: ({ port }) => new pg.Pool({ host, port, user: 'postgres', application_name: 'pool' }).on('error', () => {}),
    close: (client) => client.end(),
    probe: (client) => client.query('SELECT 1'),
  },
  readProfile: async (client, tenant) =>
    (await client.query('SELECT profile FROM profiles WHERE tenant = $1', [tenant])).rows[0].profile,
  readBadKey: (client) => client.query('SELECT pg_sleep(4)'),
};

const HTTP_SERVER = `
  const server = require('node:http').createServer(({ url, socket }, response) => {
    if (url === '/kill') server.closeAllConnections();
    else if (url === '/bad') socket.destroy();
    else response.end('profile of ' + url.slice(1));
  });
  server.listen(process.argv[1], () => console.log('listening'));`;

const get = async (client: Client | Connections, path: string, signal?: AbortSignal) =>
  (await client.request({ method: 'GET', path, signal, idempotent: false })).body.text();

export const http: Backend<Connections> = {
  async start() {
    const socketPath = join(newFolder('http-'), 'socket');
    const child = spawn(process.execPath, ['-e', HTTP_SERVER, socketPath], { stdio: ['ignore', 'pipe', 'inherit'] });
    await once(child.stdout, 'data');
    return { socketPath, signal: (name) => void child.kill(name), stop: async () => void child.kill('SIGKILL') };
  },
  // The server also closes the connection of this request.
  killConnections: ({ socketPath }) => get(new Client('http://localhost', { socketPath }), '/kill').catch(() => {}),
  hooks: {
    open: ({ port }) => new Connections(`http://${host}:${port}`),
    close: (client) => client.destroy(),
    probe: (client, { signal }) => get(client, '/health', signal),
  },
  readProfile: (client, tenant, signal) => get(client, `/${tenant}`, signal),
  readBadKey: (client, signal) => get(client, '/bad', signal),
};
