/** One member of the ticket service. It posts each confirmation to `RECEIVER_URL`. */
import { replicate } from '@dsys/raft/service';
import { sendConfirmations } from './outbox.ts';
import { tickets } from './tickets.ts';

const SEND_TIMEOUT_MS = 10_000;

const { env } = process;
const members = Object.fromEntries((env['MEMBERS'] ?? '').split(',').map((member) => member.split('=')));
const receiver = env['RECEIVER_URL'];
if (receiver === undefined || !URL.canParse(receiver))
  throw new Error('Set RECEIVER_URL to the URL for confirmations.');

const db = await replicate({
  ...tickets,
  name: env['CLUSTER'] ?? 'tickets',
  id: env['NODE_ID'],
  dir: env['DATA_DIR'],
  members,
  create: env['CREATE'] === 'never' ? 'never' : undefined,
  secret: env['CLUSTER_SECRET'],
  clientSecret: env['CLIENT_SECRET'],
  admin: env['ADMIN'],
  pauseAlarm: env['PAUSE_ALARM'] === 'true',
});
for (const signal of ['SIGTERM', 'SIGINT']) process.on(signal, () => void db.close());
db.on('closed', ({ error }) => {
  if (error !== null) throw error;
});

sendConfirmations(db, async (order, signal) => {
  const response = await fetch(receiver, {
    method: 'POST',
    headers: { 'content-type': 'application/json', 'idempotency-key': String(order.id) },
    body: JSON.stringify(order),
    redirect: 'error', // A redirected POST can arrive as a GET, without the order.
    signal: AbortSignal.any([signal, AbortSignal.timeout(SEND_TIMEOUT_MS)]),
  });
  await response.arrayBuffer();
  if (!response.ok) throw new Error(`the receiver has responded with status ${response.status}`);
});

for (const id of env['ADD_MEMBERS']?.split(',') ?? []) await db.members.add(id, members[id]);
console.log(`${db.id} is ready`);
