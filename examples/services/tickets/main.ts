/** Runs the ticket service in an in-memory cluster on virtual time. `node.ts` runs it in production. */
import { ManualClock } from '@dsys/core/driver';
import { testCluster } from '@dsys/raft/service-testing';
import { sendConfirmations } from './outbox.ts';
import { tickets } from './tickets.ts';

const clock = new ManualClock(Date.now());
const cluster = await testCluster({ ...tickets, clock, strict: true });
const { call, query } = await cluster.connect();

const received = new Set<number>();
for (const id of ['n1', 'n2', 'n3']) {
  sendConfirmations(cluster.member(id), async ({ id, seat, buyer }) => {
    if (!received.has(id)) console.log(`e-mail to ${buyer}: you have seat ${seat}`);
    received.add(id);
  });
}

await call.hold('A1', 'ada', 60_000);
await call.hold('A2', 'bob', 60_000);
console.log(`cy asks for A2: ${JSON.stringify(await call.hold('A2', 'cy'))}`);

const first = await call.buy('form-17', 'A1', 'ada');
await clock.advanceAsync(1_000);
const repeated = await call.buy('form-17', 'A1', 'ada');
console.log(`ada submits her form again, and gets the same order: ${first.order?.id === repeated.order?.id}`);

await cluster.crash(cluster.member('n1').leader ?? 'n1');
await clock.advanceAsync(60_000);
console.log(`a minute later, under a new leader: ${JSON.stringify(await query.unavailable())}`);
await cluster.close();
