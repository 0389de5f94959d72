/** The members and clients of a sharded service start the work, and pass the arguments, that the shards' rules need. */
import { defineSharded, testShardedCluster } from '@dsys/raft/shards-testing';
import { expect, onTestFinished, test } from 'vitest';
import { shardedHandlersOf, shardService } from '../../../packages/core/src/replicated/shards/definition.ts';
import { Connections } from '../../../packages/core/src/shards/connections.ts';
import { startShardMember } from '../../../packages/core/src/shards/member.ts';
import { bank, bankInCents } from '../sharded-bank.ts';
import { scenario } from './scenario.ts';
import { collect, shardedBank } from './sharded-cluster.ts';
import { IDS } from './virtual-cluster.ts';

test('core C40: a shard without a majority answers no query, export or request for its summary', async () => {
  const { cluster, db, run } = await shardedBank({ shards: 1, members: IDS });
  for (const id of IDS) cluster.shard(0).partition(id);
  const hasty = db.with({ timeoutMs: 200 });
  const reads = [hasty.at('ada').balances(), collect(hasty.export()), hasty.status()];
  expect(await run(Promise.allSettled(reads))).toMatchObject(Array(3).fill({ reason: { code: 'timeout' } }));
});

test("a participant's next leader finishes a transaction whose caller has died", async () => {
  const { cluster, run, balances, stallTransfer } = await shardedBank({ members: IDS });
  const participant = cluster.shard(0);
  await stallTransfer('finish');
  await run(participant.crash(participant.member('n1').leader!));
  expect(await balances()).toEqual([70, 30]);
});

test('a client that closes right after a transaction still unlocks its keys', async () => {
  const { cluster, clock, run, status } = await shardedBank();
  const slowly = () => new Promise<void>((resolve) => clock.wakeAfter(100, resolve));
  const client = await run(cluster.connect({ beforeStep: ({ step }) => step === 'finish' && slowly() }));
  await run(client.at('ada', 'bob').transfer(30).then(client.close));
  expect(await status()).toMatchObject([{ lockedKeys: 0 }, { lockedKeys: 0 }]);
});

test('past maxQueuedBytes, transactions are refused without effect, and the admitted ones commit', async () => {
  const { db, run, balances } = await shardedBank({ maxQueuedBytes: 16_384 });
  const outcomes = await run(Promise.allSettled(Array.from({ length: 20 }, () => db.at('ada', 'bob').transfer(1))));
  const refusals = outcomes.flatMap((outcome) => (outcome.status === 'rejected' ? [outcome.reason.code] : []));
  const committed = outcomes.length - refusals.length;
  expect([new Set(refusals), await balances()]).toEqual([new Set(['overloaded']), [100 - committed, committed]]);
});

test('the round after an aborted migration has a new ID, so that no vote of the old round counts', async () => {
  const { cluster, run, advance } = await shardedBank();
  const deploy = (shard: number) => run(cluster.shard(shard).restart('n1', { definition: bankInCents }));
  const readRound = async () => (await run(cluster.shard(0).member('n1').query.$summary())).attempts.round;
  async function untilRound(isRunning: boolean) {
    for (let steps = 0; steps < 1_000 && ((await readRound()) !== null) !== isRunning; steps++) await advance(20);
    return readRound();
  }
  for (const shard of [0, 1]) await deploy(shard);
  const first = await untilRound(true);
  await run(cluster.shard(1).crash('n1'));
  expect(await untilRound(false)).toBeNull();
  await deploy(1);
  expect(new Set([null, first, await untilRound(true)]).size).toBe(3);
});

test("after an import, this.index exceeds the source's even if the target's clock is behind", async () => {
  const withIds = defineSharded({
    ...bank,
    commands: {
      ...bank.commands,
      nextId() {
        return this.index;
      },
    },
  });
  const { clock, db, run } = await shardedBank({ shards: 1 }, 'Raft', withIds);
  const ids = await run(Promise.all(Array.from({ length: 100 }, () => db.at('ada').nextId())));
  await run(db.freeze());
  const behind = {
    now: () => clock.now(),
    wallNow: () => 0,
    wakeAfter: clock.wakeAfter.bind(clock),
    nextTurn: clock.nextTurn.bind(clock),
  };
  const cluster = await run(testShardedCluster(withIds, { clock: behind, shards: 1, members: ['n1'] }));
  onTestFinished(() => run(cluster.close()));
  const target = await run(cluster.connect());
  await run(target.import(db.export()));
  expect(await run(target.at('ada').nextId())).toBeGreaterThan(Math.max(...ids));
});

test('an import sends no further batch while the previous one has no reply', async () => {
  const { cluster, db, run } = await shardedBank({ shards: 1 });
  await run(db.at('ada').remove());
  let pagesRead = 0;
  async function* pages() {
    await cluster.shard(0).crash('n1');
    // Each of these values fills a batch.
    while (pagesRead < 5) yield [[`key ${pagesRead++}`, { balance: 0, padding: new Uint8Array(2 ** 18) }] as const];
  }
  await expect(run(db.with({ timeoutMs: 200 }).import(pages()))).rejects.toMatchObject({ code: 'timeout' });
  expect(pagesRead).toBe(2);
});

/** Restores a backup of shard 0 of 2, which was open, and starts it as the given shard. No other shard answers. */
async function startRestored(shard: number) {
  const s = await scenario('Raft', { ids: ['n1'], ...shardService(shardedHandlersOf(bank), 0, 2) });
  await s.run(s.member('n1').call.$open([]));
  const service = await s.run(s.start('n1', await s.restore(await s.backUp('n1'), 'restored')));
  const connections = new Connections(2, s.clock, 30_000, () => Promise.reject(new Error('connection refused')));
  onTestFinished(() => connections.close());
  return s.run(startShardMember(service as never, shard, connections, () => undefined));
}

test('core C41: a restored shard is closed from its start, until it has been compared with the others', async () => {
  expect((await startRestored(0)).status().shard.state).toBe('opening');
});

test('a backup that is restored as another shard is refused', async () => {
  await expect(startRestored(1)).rejects.toMatchObject({ code: 'wrong-directory' });
});

test('a member that is excluded in the last step of its start waits for its repair', async () => {
  const s = await scenario('Raft', { ...shardService(shardedHandlersOf(bank), 0, 1) });
  const connections = new Connections(1, s.clock, 30_000, () => Promise.reject(new Error('connection refused')));
  onTestFinished(() => connections.close());
  s.replica('n3').machine.markDiverged(1, 'A command was edited.');
  const member = await s.run(startShardMember(s.member('n3') as never, 0, connections, () => undefined));
  expect(member.health().ready).toBe(true);
});
