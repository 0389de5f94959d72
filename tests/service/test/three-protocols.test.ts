import { ManualClock } from '@dsys/core/driver';
import { CommandFailed, defineService, NotApplied, OutcomeUnknown, type TestClusterOptions } from '@dsys/core/service';
import { HyperLogLog } from '@dsys/hll';
import * as paxos from '@dsys/paxos/service-testing';
import * as pbft from '@dsys/pbft/service-testing';
import * as raft from '@dsys/raft/service-testing';
import { describe, expect, onTestFinished, test } from 'vitest';
import { virtualTime } from './virtual-cluster.ts';

const newSketch = () => HyperLogLog.create({ precision: 10 });
const shop = defineService({
  types: { hll: { class: HyperLogLog, maxArgumentBytes: 4_096 } },
  state: { stock: new Map([['milk', 100]]), visitors: newSketch() },
  commands: {
    sell({ stock }, sku: string) {
      if (!stock.get(sku)) throw Object.assign(new Error(`no ${sku} left`), { code: 'sold-out' });
      return stock.set(sku, stock.get(sku)! - 1).get(sku)!;
    },
    visit: ({ visitors }, more: HyperLogLog) => void visitors.merge(more),
  },
  queries: { stock: ({ stock }) => stock, visitors: ({ visitors }) => visitors },
});

type Options = Pick<TestClusterOptions, 'clock' | 'intercept'>;

const members = ['n1', 'n2', 'n3', 'n4'];
const PROTOCOLS = {
  Raft: (options: Options) => raft.testCluster({ ...shop, members, ...options }),
  'Multi-Paxos': (options: Options) => paxos.testCluster({ ...shop, members, ...options }),
  PBFT: (options: Options) =>
    pbft.testCluster({ ...shop, members, ...options, accept: () => true, checkpointSlots: 2 }),
};

describe.each(Object.entries(PROTOCOLS))('one definition on %s', (_, testCluster) => {
  async function start(options: Options = {}) {
    const clock = new ManualClock(1_000_000);
    const { run } = virtualTime(clock, []);
    const cluster = await run(Promise.resolve(testCluster({ ...options, clock })));
    onTestFinished(() => run(cluster.close()));
    return { cluster, run, db: await run(Promise.resolve(cluster.connect())) };
  }

  test('calls are applied once across a failover, and the state survives a restart of all members', async () => {
    const { cluster, run, db } = await start();
    const sketch = newSketch();
    sketch.add('alice');
    await run(db.call.visit(sketch));
    const sales = Promise.all(Array.from({ length: 80 }, () => db.call.sell('milk')));
    await run(cluster.crash(cluster.member('n1').leader!));
    expect(new Set(await run(sales)).size).toBe(80);
    await run(Promise.all(members.map((id) => cluster.crash(id))));
    await run(Promise.all(members.map((id) => cluster.restart(id))));
    expect(await run(db.query.stock())).toEqual(new Map([['milk', 20]]));
    expect((await run(db.query.visitors())).toBytes()).toEqual(sketch.toBytes());
  });

  test('a member whose frames are intercepted and dropped keeps its old state', async () => {
    const recipients = new Set<string>();
    let isolated = '';
    const { cluster, run, db } = await start({
      intercept({ to }, deliver) {
        recipients.add(to);
        if (to !== isolated) deliver();
      },
    });
    const leader = cluster.member('n1').leader!;
    isolated = members.findLast((id) => id !== leader)!;
    await run(db.call.sell('milk'));
    expect(cluster.stateOf(leader)).toHaveProperty('stock', new Map([['milk', 99]]));
    expect(cluster.stateOf(isolated)).toHaveProperty('stock', new Map([['milk', 100]]));
    expect([...recipients].sort()).toEqual([expect.stringMatching(/^client/), ...members]);
    await run(cluster.crash(isolated));
    expect(() => cluster.stateOf(isolated)).toThrow('a running member');
  });

  test('failures have the same three classes', async () => {
    const { cluster, run, db } = await start();
    const failure = await run(db.call.sell('tea').catch((error: unknown) => error));
    expect(failure).toBeInstanceOf(CommandFailed);
    expect(failure).toMatchObject({ command: 'sell', cause: { code: 'sold-out', message: 'no tea left' } });
    await expect(run(db.call.sell(Symbol() as never))).rejects.toBeInstanceOf(NotApplied);
    cluster.partition('n1', 'n2');
    await expect(run(db.with({ timeoutMs: 200 }).call.sell('milk'))).rejects.toBeInstanceOf(OutcomeUnknown);
    await expect(run(db.with({ timeoutMs: 200 }).query.stock())).rejects.toBeInstanceOf(NotApplied);
  });
});
