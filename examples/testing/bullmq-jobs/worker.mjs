/** A BullMQ worker that writes one invoice per order. Its arguments are Redis's port, and `idempotent` or `naive`. */
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { Worker } from 'bullmq';
import { Redis } from 'ioredis';

const [port, handler] = process.argv.slice(2);
const connection = new Redis(Number(port), '127.0.0.1', { maxRetriesPerRequest: null }).on('error', logError);

async function bill({ data: { order } }) {
  // A job runs again if its worker dies or loses its lock. An ID that follows from the order makes that harmless.
  const invoiceId = handler === 'idempotent' ? `order-${order}` : randomUUID();
  await connection.hset('invoices', invoiceId, order);
  await sleep(500); // Stands for the rest of the job.
}

function logError({ message }) {
  console.error(message);
}

// Short locks keep the test short. A job that stalls more than `maxStalledCount` times would fail for good.
const options = { connection, concurrency: 100, lockDuration: 1500, stalledInterval: 1000, maxStalledCount: 100 };
await new Worker('orders', bill, options).on('error', logError).waitUntilReady();
console.log('worker ready');
