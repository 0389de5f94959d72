/**
 * Takes three processes of an order service through three releases and a rollback, while clients place orders.
 *
 *     node services/order-service/main.ts
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { connect } from '@dsys/raft/service';
import { IDS, processCluster } from './cluster.ts';
import { release1 } from './release-1.ts';
import { release2 } from './release-2.ts';

const cluster = await processCluster(fileURLToPath(new URL('node.ts', import.meta.url)));
const where = { name: 'orders', members: cluster.members };
/** The currency of each acknowledged order. */
const placed = new Map<string, string>();
let failures = 0;

try {
  await Promise.all(IDS.map((id) => cluster.deploy(id, 1)));
  const oldClient = await connect({ ...where, definition: release1 });
  const stopOldCalls = keepPlacing('EUR', (id) => oldClient.call.place(id, 500));

  for (const id of IDS) await cluster.deploy(id, 2);
  await cluster.deploy('n1', 1);
  console.log('before the activation, n1 can return to release 1');
  await cluster.deploy('n1', 2);
  console.log(`release 2 is active: ${await cluster.activate()}`);

  const newClient = await connect({ ...where, definition: release2 });
  const stopNewCalls = keepPlacing('USD', (id) => newClient.call.place(id, 500, 'USD'));
  await cluster.deploy('n1', 1).catch((error: Error) => console.log(`release 1 is now refused: ${error.message}`));
  await cluster.deploy('n1', 2);
  await stopOldCalls();

  for (const id of IDS) await cluster.deploy(id, 3);
  console.log(`release 3 is active: ${await cluster.activate()}`);
  await newClient.call.place('USD-0', 1, 'USD').catch((error: Error) => console.log(`a duplicate: ${error.message}`));
  await stopNewCalls();

  let wrong = 0;
  for (const [id, currency] of placed) if ((await newClient.query.order(id))?.currency !== currency) wrong++;
  const stored = await newClient.query.count();
  console.log(`${placed.size} orders placed, ${stored} stored, ${wrong} wrong, ${failures} calls failed`);
  await Promise.all([oldClient.close(), newClient.close()]);
} finally {
  await cluster.close();
}

/** Places orders from four concurrent callers. Returns a function that stops them. */
function keepPlacing(currency: string, place: (id: string) => Promise<void>): () => Promise<void> {
  let [count, isStopped] = [0, false];
  const callers = Array.from({ length: 4 }, async () => {
    while (!isStopped) {
      const id = `${currency}-${count++}`;
      try {
        await place(id);
        placed.set(id, currency);
      } catch (error) {
        failures++;
        console.error(error);
      }
      await sleep(50);
    }
  });
  return async () => {
    isStopped = true;
    await Promise.all(callers);
  };
}
