import { randomFaults, record } from '@dsys/chaos';
import { expect, test } from 'vitest';
import { until } from '../src/index.ts';
import { startBank } from './shard-cluster.ts';

/** The default of `transactionTimeoutMs`. */
const DEADLINE_MS = 5000;
/** At most 30 transactions per second. A call may take as long as the library's own timeout. */
const LOAD = { clients: 6, intervalMs: 200, timeoutMs: 40_000, waitTimeoutMs: 120_000 };

test.skipIf(process.platform !== 'linux')(
  'three shards stay strictly serializable through 60 s of faults, and then release all locks (needs Linux)',
  async () => {
    const { system, layout, send, workloadOn, isSettled, expectTotalOfZero } = await startBank();
    const callers = ['a1', 'b1', 'c1'];
    const workload = workloadOn(callers);
    let isLoadStopped = false;
    let settledAfterMs = Number.POSITIVE_INFINITY;

    const { verdict, summary } = await record(system, {
      ...LOAD,
      workload: { ...workload, step: async (client) => isLoadStopped || workload.step(client) },
      async faults(context) {
        const anyShard = () => layout[Math.floor(context.random() * layout.length)]!;
        for (const end = performance.now() + 60_000; performance.now() < end;) {
          await randomFaults({ count: 5 })(context);
          system.partition(anyShard());
          await context.sleep(DEADLINE_MS + 1000);
          await Promise.all(anyShard().map((id) => system.kill(id)));
          await system.recover();
        }

        // The last fault kills the callers while they hold locks. No call follows, so the shards must recover unaided.
        const lockedKeysOn = (id: string) => send<number>(id, { type: 'locked-keys' });
        do {
          system.heal();
          await context.progress(20);
          system.partition(layout[2]!);
          await context.sleep(1000);
        } while ((await lockedKeysOn('a2')) + (await lockedKeysOn('b2')) === 0);
        isLoadStopped = true;
        await Promise.all(callers.map((id) => system.kill(id)));
        system.heal();
        const healedAt = performance.now();
        await context.until('no lock or decision', isSettled);
        settledAfterMs = performance.now() - healedAt;
      },
    });

    console.log(`${summary}\nNo lock or decision remained ${settledAfterMs.toFixed()} ms after the last fault.`);
    expect(verdict, summary).toBe('ok');
    await expectTotalOfZero();
    expect(settledAfterMs).toBeLessThan(2 * DEADLINE_MS);
  },
);

test('when all three replicas of a shard move under load, no call fails and no write is lost', async () => {
  const spares = ['b4', 'b5', 'b6'];
  const { system, layout, send, workloadOn, isSettled, expectTotalOfZero } = await startBank(spares);
  // The middle shard is the home of some transactions, and a participant in others.
  const members = layout[1]!;

  const { verdict, summary, counts } = await record(system, {
    ...LOAD,
    workload: workloadOn(['a1', 'c1']),
    async faults({ progress }) {
      await progress(50);
      for (const id of spares) {
        await send(members[0]!, { type: 'add', id, address: system.nodes[id]!.ports.peer.address });
        members.push(id);
        await system.start(id);
        // The removed member closes its port. Its process stays, because `record` would restart a stopped one.
        await send(members[1]!, { type: 'remove', id: members[0]! });
        members.shift();
      }
      await progress(100);
    },
  });

  console.log(summary);
  expect(verdict, summary).toBe('ok');
  expect(counts).toMatchObject({ fail: 0, info: 0 });
  // This client was idle during the move, and was given only the old addresses.
  await expectTotalOfZero();
  await until('no lock or decision', isSettled);
});
