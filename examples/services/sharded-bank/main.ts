/**
 * Starts a bank on two shards of three processes. Transfers across the shards keep its total, even if a whole shard
 * crashes.
 *
 *     node services/sharded-bank/main.ts
 */
import { fileURLToPath } from 'node:url';
import { connectSharded } from '@dsys/raft/shards';
import { bank } from './bank.ts';
import { startShards } from './cluster.ts';

const { processes, shards } = await startShards(fileURLToPath(new URL('node.ts', import.meta.url)));
try {
  const db = await connectSharded(bank, { name: 'bank', shards });
  console.log(`ada is on shard ${db.shardOf('ada')}, and bob on shard ${db.shardOf('bob')}`);
  const both = db.at('ada', 'bob');
  await db.at('ada').deposit(100);
  await both.transfer(30);
  await both.transfer(500).catch((error: Error) => console.log(error.message));
  console.log(`balances: ${(await both.balances()).join(' and ')}`);

  const accounts = Array.from({ length: 20 }, (_, i) => `café-${i}`);
  await Promise.all(accounts.map((account) => db.at(account).deposit(1000)));
  console.log(`${accounts.length} more accounts hold ${await db.at(...accounts).total()}`);

  // Each account pays the next five. The calls wait for locks and for the restart, so they need no retry loop.
  const patient = db.with({ timeoutMs: 120_000 });
  const transfers = accounts.flatMap((from, i) =>
    [1, 2, 3, 4, 5].map((step) => patient.at(from, accounts[(i + step) % accounts.length]!).transfer(1 + i)),
  );
  await Promise.race(transfers);
  const members = Object.keys(shards[1]!);
  await Promise.all(members.map((id) => processes.kill(id)));
  console.log(`killed all members of shard 1 during ${transfers.length} transfers`);
  await Promise.all(members.map((id) => processes.start(id)));
  await Promise.all(transfers);
  console.log(`after the restart, all transfers succeeded, and the total is ${await db.at(...accounts).total()}`);
  await db.close();
} finally {
  await processes.close();
}
