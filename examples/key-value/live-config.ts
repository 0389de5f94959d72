/**
 * Live configuration: every instance keeps a copy of the keys under `config/`, and applies each transaction atomically.
 *
 *     node key-value/live-config.ts
 *
 * The two instances share one process here. In production, each calls `openKv`.
 */
import { testKvCluster } from '@dsys/kv/testing';

const cluster = await testKvCluster();
const admin = cluster.member('n1');
await admin.put('config/db.host', 'db1');
await admin.put('config/db.port', '5432');

// An application would call `config.getText('db.host')`, or loop with `for await (const entries of config)`.
const config = cluster.member('n2').namespace('config/').mirror('');
const updates = config[Symbol.asyncIterator]();

/** Waits for the next state of the mirror, and prints it. */
async function show(): Promise<void> {
  const update = await updates.next();
  if (update.done) return;
  const settings = Array.from(update.value, ([key, entry]) => [key, entry.text()]);
  console.log(JSON.stringify(Object.fromEntries(settings)));
}
await show();

// The host and the port change in one revision, so no instance ever uses db2 with the old port.
await admin.txn({
  do: [
    { put: 'config/db.host', value: 'db2' },
    { put: 'config/db.port', value: '6432' },
  ],
});
await show();

// Two operators edit the version that they both read. The second edit is refused instead of overwriting the first.
const read = await admin.get('config/db.host');
console.log('first edit:', await admin.compareAndSet('config/db.host', read, 'db3'));
console.log('second edit:', await admin.compareAndSet('config/db.host', read, 'db4'));
await show();

// A setting with a TTL reverts by itself, even if the operator's process dies.
await admin.put('config/debug', 'on', { ttlSeconds: 2 });
await show();
await show();

await cluster.close();
