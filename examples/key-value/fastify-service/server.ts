/** One instance of a Fastify service with an embedded store. README.md lists its environment variables. */
import { cron, openKv, type Run } from '@dsys/kv';
import { serveEtcd } from '@dsys/kv/etcd-server';
import Fastify from 'fastify';

const { CLUSTER = 'shop', CLUSTER_SECRET, NODE_ID, MEMBERS = '', DATA_DIR, PEER_LISTEN, ETCD_LISTEN } = process.env;
const { HOST = '127.0.0.1', PORT = 3000, SCHEDULE = '0 3 * * *', BILLING_URL = 'http://127.0.0.1:8000' } = process.env;

const app = Fastify({ logger: true });
const kv = await openKv({
  name: CLUSTER,
  id: NODE_ID,
  dir: DATA_DIR,
  members: Object.fromEntries(MEMBERS.split(',').map((member) => member.split('='))),
  listen: PEER_LISTEN,
  secret: CLUSTER_SECRET,
  log: app.log, // Fastify's logger is pino.
});
kv.on('closed', ({ error }) => {
  if (error === null) return;
  app.log.fatal(error);
  process.exit(1); // The supervisor restarts this instance.
});
if (ETCD_LISTEN) await serveEtcd(kv, { listen: ETCD_LISTEN }); // For the `dsys kv` commands.

async function callBilling(path: string, signal: AbortSignal): Promise<string> {
  const response = await fetch(`${BILLING_URL}${path}`, { method: 'PUT', signal });
  if (!response.ok) throw new Error(`The billing service responded to ${path} with ${response.status}.`);
  return response.text();
}

// One instance migrates while the others wait. The guard rejects the write if the lock was lost.
await kv.withLock('migrations', async ({ guard, signal }) => {
  if (((await kv.getJson<number>('schema')) ?? 0) >= 1) return;
  await callBilling('/schema/1', signal);
  const { succeeded } = await kv.txn({ if: [guard], do: [{ put: 'schema', value: '1' }] });
  if (!succeeded) throw new Error('The migration lock was lost. Restart this instance.');
});

// Live configuration: requests read a local copy, which follows the store.
const config = kv.mirror('config/');
await config.ready;
app.get('/', async () => config.getText('config/greeting') ?? 'Hello');

// At most two reports are built at a time, across all instances.
const reports = kv.semaphore('reports', 2);
app.post('/report', () => reports.withPermit(({ signal }) => callBilling('/report', signal), { timeoutMs: 30_000 }));

// A tick can be retried, so its time serves as the idempotency key.
const sendInvoices = ({ scheduledMs, token, signal }: Run) =>
  callBilling(`/invoices/${scheduledMs}?token=${token}&instance=${kv.id}`, signal);
cron(kv, 'jobs/invoices', SCHEDULE, sendInvoices, {
  timeZone: 'Europe/Berlin',
  maxAttempts: 10,
  runTimeoutMs: 30 * 60_000,
  drainMs: 10_000,
});

app.get('/metrics', async () => kv.metricsText());
app.get('/ready', (_, reply) => reply.code(kv.health().ready ? 200 : 503).send());

async function shutDown(): Promise<void> {
  app.log.info('shutting down');
  app.server.keepAliveTimeout = 1; // Otherwise a busy connection stays open for 72 s after its response.
  await app.close(); // Requests in progress still need the store.
  await kv.close();
  process.exit(0);
}
process.once('SIGTERM', shutDown).once('SIGINT', shutDown);

await app.listen({ host: HOST, port: Number(PORT) });
process.send?.('ready'); // For pm2's `wait_ready`.
