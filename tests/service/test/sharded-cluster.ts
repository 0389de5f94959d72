import { ManualClock } from '@dsys/core/driver';
import * as paxos from '@dsys/paxos/shards-testing';
import * as raft from '@dsys/raft/shards-testing';
import { onTestFinished } from 'vitest';
import { bank } from '../sharded-bank.ts';
import { virtualTime } from './virtual-cluster.ts';

/** Starts a bank on virtual time, with one member per shard by default. `ada` has 100. */
export async function shardedBank(options: object = {}, protocol = 'Raft', definition = bank) {
  const clock = new ManualClock(1_000_000);
  const { run, advance } = virtualTime(clock, []);
  const { testShardedCluster } = (protocol === 'Raft' ? raft : paxos) as typeof raft;
  const cluster = await run(testShardedCluster(definition, { clock, members: ['n1'], ...options }));
  onTestFinished(() => run(cluster.close()));
  const db = await run(cluster.connect());
  await run(db.at('ada').deposit(100));
  return {
    cluster,
    clock,
    db,
    run,
    advance,
    balances: () => run(db.at('ada', 'bob').balances()),
    status: () => run(db.status()),
    warnings: (shard: number) => cluster.shard(shard).member('n1').health().warnings,
    /** Starts a transfer of 30 from `ada` to `bob`, whose caller stalls before a step until `resume` is called. */
    async stallTransfer(before: raft.TransactionStep['step'], transactionTimeoutMs = 1_000) {
      let resume!: () => void;
      const resumed = new Promise<void>((resolve) => (resume = resolve));
      const caller = await run(
        cluster.connect({ transactionTimeoutMs, beforeStep: ({ step }) => step === before && resumed }),
      );
      const outcome = caller
        .at('ada', 'bob')
        .transfer(30)
        .then(
          () => 'ok',
          ({ name }) => name,
        );
      await advance(40);
      return { caller, resume, outcome };
    },
  };
}

export async function collect<T>(pages: AsyncIterable<T[]>): Promise<T[]> {
  const all: T[] = [];
  for await (const page of pages) all.push(...page);
  return all;
}
