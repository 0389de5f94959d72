import { FormatRange } from '@dsys/core/service/internal';
import { expect, onTestFinished, test } from 'vitest';
import { type PbftTestClusterOptions, testCluster } from '../../src/entry-points/service-testing.ts';
import { defineService } from '../../src/service/replicated/definition.ts';
import { virtualTime } from './virtual-time.ts';

const definition = defineService({
  state: { count: 0, seats: [] as boolean[] },
  commands: {
    add: (state, n: number) => (state.count += n),
    parse: (_, text: string) => JSON.parse(text),
    book: ({ seats }, seat: number) => (seats[seat] = true),
    now() {
      return this.now;
    },
    gamble: () => crypto.randomUUID(),
  },
  queries: {
    count: ({ count }) => count,
    whoAmI() {
      return this.caller;
    },
  },
});

async function start(options: Partial<PbftTestClusterOptions> = {}) {
  const { clock, run } = virtualTime();
  const accept = (caller: string) => caller !== 'mallory';
  const cluster = await run(testCluster({ ...definition, accept, clock, checkpointSlots: 2, ...options }));
  onTestFinished(() => run(cluster.close()).catch(() => undefined));
  return { cluster, run, clock, db: await cluster.connect({ name: 'alice' }) };
}

test('a member whose used key has lost its log refuses to start', async () => {
  const { cluster, run, db } = await start();
  await run(db.call.add(100));
  await run(cluster.wipe('n2'));
  await expect(run(cluster.restart('n2'))).rejects.toMatchObject({ name: 'StartupFailed', code: 'wrong-directory' });
  expect(await run(db.query.count())).toBe(100);
});

test('a primary that lies about a result is outvoted, and stops at the checkpoint', async () => {
  const { cluster, run, db } = await start({ checkpointSlots: 3 }); // The upgrade, the probe and the call.
  const liar = await run(cluster.restart('n1', { commands: { add: () => 666 } }));
  const closed = new Promise((resolve) => liar.on('closed', resolve));
  expect(await run(db.call.add(0))).toBe(0);
  expect(await run(closed)).toMatchObject({ reason: 'failed' });
  expect(liar.health()).toMatchObject({ live: false, ready: false });
});

test('a call does not wait for a member that is disconnected', async () => {
  const { cluster, run, db, clock } = await start();
  await run(db.call.add(1));
  await run(cluster.crash('n2'));
  const before = clock.now();
  await run(db.call.add(1));
  expect(clock.now() - before).toBeLessThan(500);
});

test('refused, failing, oversized and unsupported calls name their cause', async () => {
  const { cluster, run, db } = await start({ requestBytes: 300, log: () => undefined });
  const mallory = await cluster.connect({ name: 'mallory' });
  await expect(run(mallory.call.add(1))).rejects.toMatchObject({
    name: 'NotApplied',
    message: expect.stringContaining('accept'),
  });
  await expect(run(db.call.parse('{'))).rejects.toMatchObject({
    cause: { name: 'SyntaxError', message: expect.stringContaining('JSON') },
  });
  await expect(db.call.parse('x'.repeat(300))).rejects.toMatchObject({ name: 'NotApplied', code: 'too-large' });
  await expect(db.with({ stale: true } as object).query.count()).rejects.toThrow('no stale reads');
  expect(() => Reflect.get(db, 'subscribe').count()).toThrow('no subscriptions');
  await expect(Reflect.get(db.call, 'count')()).rejects.toThrow('Use query.count()');
  await expect(Reflect.get(db.query, 'add')()).rejects.toThrow('Use call.add()');
  await expect(Reflect.get(db.call, 'other')()).rejects.toThrow('no command or query "other"');
  expect(db.metricsText()).toContain('code="too-large"');
  for (const accept of [undefined, async () => true])
    await expect(testCluster({ ...definition, accept: accept as never })).rejects.toThrow(/accept.*synchronous/);
});

test('without a quorum, only a command that was sent has an unknown outcome', async () => {
  const { cluster, run, db } = await start({ timeoutMs: 200 });
  await run(db.call.add(1));
  for (const id of ['n3', 'n4']) await run(cluster.crash(id));
  const outcomeOf = (call: Promise<unknown>) => run(call.catch(({ name, code }) => `${name} ${code}`));
  expect(await outcomeOf(db.call.add(1))).toBe('OutcomeUnknown timeout');
  expect(await outcomeOf(db.query.count())).toBe('NotApplied timeout');
  expect(cluster.member('n1').node.status().waiting).toBe(2); // A timeout does not repeat a query.
  expect(await outcomeOf(db.with({ signal: AbortSignal.abort() }).call.add(1))).toBe('NotApplied aborted');
  expect(db.health().reasons).toEqual([{ code: 'unreachable', detail: expect.stringContaining('n3, n4') }]);
  const window = Promise.allSettled(Array.from({ length: 64 }, () => db.call.add(1)));
  await expect(run(db.with({ timeoutMs: 50 }).call.add(1))).rejects.toThrow(/behind earlier calls.*n3, n4/);
  await run(window);
  const pending = outcomeOf(db.call.add(1));
  await db.close();
  expect(await pending).toBe('OutcomeUnknown closed');
  expect(await outcomeOf(db.call.add(1))).toBe('NotApplied closed');
});

test('a burst beyond maxQueuedBytes is refused, and exactly the other calls are applied', async () => {
  const { run, db } = await start({ maxQueuedBytes: 20_000 });
  const results = await run(Promise.all(Array.from({ length: 200 }, () => db.call.add(1).catch(({ code }) => code))));
  const applied = results.filter((each) => each !== 'overloaded');
  expect(applied.length).toBeGreaterThan(64);
  expect(applied.length).toBeLessThan(200);
  expect(await run(db.query.count())).toBe(applied.length);
});

test('health names a state that cannot be serialized', async () => {
  const { cluster, run, db } = await start({ maxFormatVersion: new FormatRange(4), checkpointSlots: 3 });
  expect(cluster.member('n1').health().ready).toBe(true);
  await run(db.call.book(5));
  const reasons = [{ code: 'state-not-serializable', detail: expect.stringContaining('state.seats[0]') }];
  expect(cluster.member('n1').health()).toMatchObject({ ready: false, reasons });
});

test('strict checks keep this.caller and this.now, and detect randomness', { tags: 'extended' }, async () => {
  const { cluster, run, db } = await start({ strict: true });
  expect(await run(db.query.whoAmI())).toBe('alice');
  await expect(run(db.call.now())).rejects.toThrow('no agreed clock');
  await expect(run(db.call.gamble())).rejects.toThrow('not deterministic');
  await expect(run(cluster.close())).rejects.toThrow('Strict check failed');
});
