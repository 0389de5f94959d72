/** A member whose state differs from a majority's stops serving, and repairs itself. */
import { describe, expect, test, vi } from 'vitest';
import { handlersOf } from '../../../packages/core/src/replicated/definition.ts';
import { replayStored } from '../../../packages/core/src/service/testing/replay.ts';
import { bank } from '../sharded-bank.ts';
import { PROTOCOL_NAMES, RequestFailed, scenario } from './scenario.ts';
import { shardedBank } from './sharded-cluster.ts';
import { counter, IDS } from './virtual-cluster.ts';

const withAdd = (add: typeof counter.commands.add) => ({ commands: { ...counter.commands, add } });
const withFee = (fee: number) => withAdd((state, n) => (state.count += n + fee));
const EDITED = withFee(5);
const DIVERGED = { name: 'NotApplied', code: 'diverged' };

/** Starts a cluster in which n3 runs an edited `add`. Repairs wait for `heal`. */
async function withCanary(protocol: (typeof PROTOCOL_NAMES)[number] = 'Raft', options: object = {}) {
  const s = await scenario(protocol, options);
  const deploy = async (id: string, changes: Record<string, unknown> = {}) => {
    await s.run(s.member(id).close());
    return s.run(s.start(id, changes));
  };
  const isExcluded = (id = 'n3') => s.health(id).reasons.some(({ code }) => code === 'excluded');
  const add = (n: number) => s.run(s.member('n1').call.add(n));
  await deploy('n3', EDITED);
  s.faults.isLost = ({ channel }) => channel === 'repair';
  return {
    ...s,
    deploy,
    isExcluded,
    add,
    count: (id = 'n3') => s.run(s.member(id).query.count()),
    warnings: (id: string) => s.health(id).warnings.map(({ code }) => code),
    files: async (id: string, start: string) =>
      (await s.storage(id).snapshots.list()).map(({ name }) => name).filter((name) => name.startsWith(start)),
    lead: (id: string) => s.run(s.member(s.leader()).node.transferLeadership(id)),
    async diverge() {
      await add(10);
      await s.until(isExcluded);
    },
    async repair(id = 'n3') {
      s.heal();
      await s.until(() => !isExcluded(id));
    },
  };
}

describe.each(PROTOCOL_NAMES)('%s', (protocol) => {
  test('an outvoted member answers nothing, and serves again once it is repaired in an idle cluster', async () => {
    const s = await withCanary(protocol);
    const db = s.member('n3');
    const [diverged, applied] = [vi.fn(), vi.fn()];
    const counts = db.subscribe.count();
    await s.run(counts.next());
    s.member('n1').on('diverged', diverged);
    await s.diverge();
    db.on('applied', applied);
    const nextCount = counts.next();
    for (const use of [
      () => db.call.add(1),
      () => db.query.count(),
      () => db.with({ stale: true }).query.count(),
      () => db.read((state) => state.count),
      () => db.subscribe.count().next(),
      () => db.snapshot(),
    ])
      await expect(s.run<unknown>(use())).rejects.toMatchObject(DIVERGED);
    expect(await s.run(db.node.backup())).toEqual({ outcome: 'no-snapshot' });
    expect(db.health()).toMatchObject({ live: true, ready: false });
    expect(db.metricsText()).toMatch(/^dsys_service_excluded\S* 1$/m);
    await s.add(1);

    await s.repair();
    expect([await s.count(), (await s.run(nextCount)).value]).toEqual([11, 11]);
    await s.advance(200);
    expect(IDS.map(s.warnings)).toEqual([[], [], ['state-replaced']]);
    expect([diverged.mock.calls.length, applied.mock.calls.length]).toEqual([1, 0]);
    await s.run(s.start('n3'));
    expect([await s.count(), s.warnings('n3')]).toEqual([11, []]);
  });

  test('an exclusion survives a crash, and the start resolves after the repair', async () => {
    const s = await withCanary(protocol);
    await s.add(1);
    await s.run(s.member('n3').snapshot());
    await s.diverge();
    await s.add(1);
    await s.advance(1_000);
    const starting = s.startInBackground('n3');
    await s.advance(1_000);
    expect([starting.isReady, s.isExcluded()]).toEqual([false, true]);
    s.heal();
    await s.run(starting.started);
    expect([await s.count(), await s.files('n3', 'excluded')]).toEqual([12, []]);
  });

  test('an excluded member with the only complete log leads until a peer has caught up', async () => {
    const s = await withCanary(protocol);
    await s.lead('n3');
    await s.diverge();
    await s.until(() => ['n1', 'n2'].includes(s.member('n3').leader!));
    await s.run(s.crash('n2'));
    await s.add(1);
    await s.run(s.crash('n1'));
    await s.run(s.start('n2'));
    await s.repair();
    expect([s.leader(), await s.count('n2'), await s.count()]).toEqual(['n2', 11, 11]);
  });

  test('an excluded member does not send its snapshot to a member that needs one', async () => {
    const s = await withCanary(protocol, { ids: [...IDS, 'n4', 'n5'], nodeOptions: { keepBytes: 0 } });
    await s.run(s.crash('n5'));
    await s.add(1);
    await s.run(s.member('n3').snapshot());
    await s.diverge();
    vi.spyOn(s.member('n3').node, 'transferLeadership').mockRejectedValue(new Error('not now'));
    if (s.leader() !== 'n3') await s.lead('n3');
    const starting = s.startInBackground('n5');
    await s.until(() => s.logs.some((line) => /a snapshot could not be read.*state differs/.test(line)));
    expect(await s.files('n5', 'received')).toEqual([]);
    await s.run(s.crash('n3'));
    await s.run(starting.started);
    expect(await s.count('n5')).toBe(11);
  });

  test('a command that overflows the stack on all members can be corrected in place', async () => {
    const recurse = (): number => recurse() + 1;
    const faulty = withAdd((state, n) => (n < 0 ? recurse() : (state.count += n)));
    const s = await scenario(protocol, { checkIntervalMs: 200, ...faulty });
    await s.run(s.member('n1').call.add(10));
    await s.advance(500);
    await expect(s.run(s.member('n1').call.add(-1))).rejects.toMatchObject({ name: 'OutcomeUnknown' });
    await s.until(() => IDS.filter((id) => s.health(id).live).length < 2);
    await s.run(Promise.all(IDS.map((id) => s.start(id, withFee(0)))));
    await s.advance(600);
    for (const id of IDS) expect([await s.run(s.member(id).query.count()), s.health(id).warnings]).toEqual([9, []]);
  });
});

test('a restarted member is checked within two seconds, and after five minutes at the usual interval', async () => {
  const s = await withCanary();
  const since = s.clock.now();
  await s.diverge();
  expect(s.clock.now() - since).toBeLessThan(2_000);
  await s.repair();
  s.clock.stall(300_000);
  await s.run(s.member('n1').call.keep(1));
  await s.advance(500);
  await s.add(1);
  await s.advance(3_000);
  expect(s.isExcluded()).toBe(false);
});

test('after a second divergence, a member stays excluded until it restarts', async () => {
  const s = await withCanary();
  await s.diverge();
  await s.repair();
  await s.diverge();
  await s.advance(3_000);
  expect(s.health('n3').reasons).toMatchObject([{ detail: expect.stringContaining('Restart it') }]);
  expect(s.warnings('n1')).toEqual(['diverged']);
  await s.deploy('n3');
  expect(await s.count()).toBe(20);
  expect(await s.files('n3', 'replaced-state')).toHaveLength(2);
});

test('if an edit reaches two members, the correct state is replaced only once it is on disk', async () => {
  const s = await withCanary();
  await s.deploy('n2', EDITED);
  const { snapshots } = s.storage('n1');
  const create = vi.spyOn(snapshots, 'create').mockRejectedValue(new Error('the disk is full'));
  s.heal();
  await s.add(10);
  await s.until(() => create.mock.calls.some(([name]) => name.startsWith('replaced-state')));
  create.mockRestore();
  await s.repair('n1');
  expect(await s.count('n1')).toBe(15);
  await s.run(s.start('n1'));
  const [name] = await s.files('n1', 'replaced-state');
  const kept = { openSnapshot: () => s.storage('n1').snapshots.read(name!), entries: [] };
  expect(await replayStored(kept, handlersOf(counter), null)).toMatchObject({ state: { count: 10 } });
});

test('a member that crashes before it has stored its exclusion finds it in its log', async () => {
  const s = await withCanary();
  vi.spyOn(s.storage('n3').snapshots, 'create').mockRejectedValue(new Error('the disk is full'));
  await s.diverge();
  await s.advance(200);
  const starting = s.startInBackground('n3', EDITED);
  await s.advance(1_000);
  expect([starting.isReady, s.isExcluded()]).toEqual([false, true]);
});

test.each([0, 6_000])('a wrong snapshot is repaired if the member returns %i ms after closing', async (downMs) => {
  const s = await withCanary();
  s.heal();
  await s.run(s.member('n3').call.add(10));
  await s.run(s.member('n3').close());
  await s.advance(downMs);
  await s.run(s.start('n3'));
  await s.until(() => s.warnings('n3').includes('state-replaced') && !s.isExcluded());
  expect(await s.count()).toBe(10);
});

test('a call that is in flight at the exclusion gets no result', async () => {
  const s = await withCanary();
  await s.lead('n1');
  s.faults.isLost = ({ channel, from }) => channel !== 'log' && from === 'n3';
  const outcome = s
    .member('n3')
    .call.add(1)
    .catch((error) => error);
  await s.diverge();
  s.faults.isLost = ({ channel }) => channel === 'repair';
  expect(await s.run(outcome)).toMatchObject({ name: 'OutcomeUnknown', code: 'diverged' });
});

test("a client's retry gets the majority's cached result from a repaired member", async () => {
  const s = await withCanary();
  const client = await s.connect();
  await s.run(client.call.keep(1));
  const refusals = new Set<string>();
  s.faults.intercept = async ({ type, to }, deliver) => {
    const reply = await deliver();
    if (reply.type === 'refused') refusals.add(reply.detail);
    if (type !== 'submit' || (to === 'n3' && refusals.size > 0)) return reply;
    throw new RequestFailed('lost', 'connection reset');
  };
  s.heal();
  expect(await s.run(client.call.add(10))).toBe(10);
  expect([...refusals]).toEqual(['its state has diverged']);
});

test('a state of many chunks is repaired despite lost frames, and no concurrent write is lost', async () => {
  const s = await withCanary();
  await s.run(s.member('n1').call.keep(new Uint8Array(600_000)));
  await s.diverge();
  let frames = 0;
  s.faults.isLost = ({ channel }) => channel === 'repair' && [4, 7].includes(++frames);
  let writes = 0;
  for (; s.isExcluded() && writes < 100; writes++) {
    await s.run(s.member('n1').call.keep(writes));
    await s.advance(100);
  }
  expect(await s.run(s.member('n3').read(({ count, things }) => [count, things.length]))).toEqual([10, 1 + writes]);
});

test('a member whose state alone cannot be serialized is repaired', async () => {
  const s = await withCanary();
  await s.deploy(
    'n3',
    withAdd((state) => state.things.push(/a/)),
  );
  await s.diverge();
  await s.repair();
  expect(await s.count()).toBe(10);
});

test('a member is not repaired from members that differ from each other', async () => {
  const s = await withCanary();
  await s.deploy(
    'n2',
    withAdd((state, n) => (state.count += Math.abs(n))),
  );
  await s.diverge();
  await s.add(-1);
  s.heal();
  await s.until(() => s.logs.some((line) => line.includes('differ from each other')));
  expect(IDS.map(s.isExcluded)).toEqual([true, true, true]);
  await s.deploy('n3', { ...EDITED, allowReplayMismatch: true });
  await s.advance(500);
  expect([await s.count(), await s.files('n3', 'excluded')]).toEqual([19, []]);
});

test('with allowReplayMismatch, a difference causes only a warning', async () => {
  const s = await withCanary('Raft', { checkIntervalMs: 200, allowReplayMismatch: true });
  await s.add(10);
  await s.advance(800);
  expect([s.warnings('n3'), await s.count(), await s.count('n1')]).toEqual([['diverged'], 15, 10]);
});

test("a learner's report does not count, but a learner can be outvoted", async () => {
  const s = await withCanary();
  await s.run(Promise.all([s.member('n1').members.add('n4', 'n4', { learner: true }), s.start('n4', EDITED)]));
  await s.run(s.crash('n2'));
  await s.add(10);
  await s.advance(2_000);
  expect(['n1', 'n3', 'n4'].map(s.isExcluded)).toEqual([false, false, false]);
  await s.run(s.start('n2'));
  await s.until(() => s.isExcluded('n3') && s.isExcluded('n4'));
});

describe('a replay with an edited migration', () => {
  const times = (factor: number) => ({
    stateVersion: 2,
    previous: counter,
    migrate: (state: typeof counter.state) => ({ ...state, count: factor * state.count }),
  });
  async function migrated(ids: string[]) {
    const s = await scenario('Raft', { ids });
    const startAll = (factor: number) => s.run(Promise.all(ids.map((id) => s.start(id, times(factor)))));
    await s.run(s.member('n1').call.add(1));
    await startAll(100);
    await s.run(s.member('n1').activate());
    return { ...s, startAll, count: () => s.run(s.member('n1').query.count()) };
  }

  test('is repaired before the member serves', async () => {
    const s = await migrated(IDS);
    await s.run(s.start('n1', times(10)));
    expect(await s.count()).toBe(100);
  });

  test('is never served even if all members agree on it, and the previous code recovers', async () => {
    const s = await migrated(IDS);
    const starts = IDS.map((id) => s.startInBackground(id, times(10)));
    await s.until(() => s.logs.some((line) => line.includes('no other voter is serving')));
    expect(starts.map(({ isReady }) => isReady)).toEqual([false, false, false]);
    await s.startAll(100);
    expect(await s.count()).toBe(100);
  });

  test('stops a single member, and the previous code recovers', async () => {
    const s = await migrated(['n1']);
    await expect(s.startAll(10)).rejects.toMatchObject({ code: 'replay-mismatch' });
    await s.startAll(100);
    expect(await s.count()).toBe(100);
  });
});

test("a shard's outvoted member passes no values to other shards, and is repaired by its rollback", async () => {
  const { cluster, db, run, advance, balances } = await shardedBank({ members: IDS });
  const deposit: typeof bank.commands.deposit = ([account], amount) => (account.balance += 100 * amount);
  const shard = cluster.shard(0);
  await run(shard.member('n1').close());
  await run(shard.restart('n1', { definition: { ...bank, commands: { ...bank.commands, deposit } } }));
  for (let i = 0; i < 2; i++) {
    await run(db.at('ada').deposit(1));
    await advance(2_600);
  }
  expect(shard.member('n1').health().reasons).toMatchObject([{ code: 'excluded' }]);
  for (let i = 0; i < 6; i++) await run((await run(cluster.connect())).at('ada', 'bob').transfer(1));
  await run(shard.restart('n1', { definition: bank }));
  await run(shard.crash('n2'));
  expect(await balances()).toEqual([96, 6]);
});

describe('checkState', () => {
  const OFF = { checkIntervalMs: 0 };

  test('it resolves while the states agree, and rejects once an edited command has run', async () => {
    const s = await withCanary('Raft', OFF);
    const first = await s.run(s.member('n3').checkState());
    await s.add(1);
    await expect(s.run(s.member('n3').checkState())).rejects.toMatchObject(DIVERGED);
    expect((await s.run(s.member('n2').checkState())).index).toBeGreaterThan(first.index);
  });

  test('it times out without a majority, and rejects on a member that differs but cannot be excluded', async () => {
    const s = await withCanary('Raft', { ...OFF, allowReplayMismatch: true });
    await s.add(1);
    await expect(s.run(s.member('n3').checkState())).rejects.toMatchObject(DIVERGED);
    await s.run(s.member('n2').close());
    await expect(s.run(s.member('n1').checkState({ timeoutMs: 3_000 }))).rejects.toMatchObject({ code: 'timeout' });
  });
});
