/** If the voters differ and no state has a majority, all members refuse to serve, and an operator can still end that. */
import { describe, expect, test } from 'vitest';
import { bank } from '../sharded-bank.ts';
import { PROTOCOL_NAMES, RequestFailed, scenario } from './scenario.ts';
import { shardedBank } from './sharded-cluster.ts';
import { counter, IDS } from './virtual-cluster.ts';

type Protocol = (typeof PROTOCOL_NAMES)[number];

const REFUSED = { name: 'NotApplied', code: 'diverged', message: expect.stringContaining('repair({ from: ID })') };
const REPORT_TIMEOUT_MS = 2_000;

const double = (state: { count: number }) => (state.count *= 2);
const withFee = (fee: number) => ({
  commands: { ...counter.commands, add: (state: { count: number }, n: number) => (state.count += n + fee), double },
});

/** Starts one voter per fee, of which n1 leads. Their states differ once `add` has run. */
async function withFees(fees: number[], protocol: Protocol = 'Raft', options: object = {}) {
  const ids = fees.map((_, i) => `n${i + 1}`);
  const s = await scenario(protocol, { ...withFee(0), ids, isStarted: false, checkIntervalMs: 200, ...options });
  await s.run(Promise.all(ids.map((id, i) => s.start(id, withFee(fees[i]!)))));
  if (s.leader() !== 'n1') await s.run(s.member(s.leader()).node.transferLeadership('n1'));
  await s.until(() => ids.every((id) => s.member(id).leader === 'n1'));

  const refuses = (id: string) => s.health(id).reasons.some(({ detail }) => detail.includes('no state has a majority'));
  return {
    ...s,
    refuses,
    add: (n: number) => s.run(s.member('n1').call.add(n)),
    counts: (members = ids) => s.run(Promise.all(members.map((id) => s.member(id).query.count()))),
    untilRefusing: (members = ids) => s.until(() => members.every(refuses)),
    untilReady: (members = ids) => s.until(() => members.every((id) => s.health(id).ready)),
    hasStopped: (id: string) => s.logs.some((line) => line.startsWith(`stopped serving {"node":"${id}"`)),
    delayReportsOf(id: string) {
      s.faults.isLost = ({ from, channel }) => from === id && channel === 'forward';
    },
  };
}

/** The members count 10, 11 and 12. */
async function withThreeStates(protocol?: Protocol, options?: object) {
  const s = await withFees([0, 1, 2], protocol, options);
  await s.add(10);
  await s.untilRefusing();
  return s;
}

describe.each(PROTOCOL_NAMES)('%s', (protocol) => {
  test('with three states, no member or client gets an answer until a repair', async () => {
    const s = await withFees([0, 1, 2], protocol);
    const client = await s.connect();
    await s.run(client.call.keep(1));
    await s.add(10);
    await s.untilRefusing();

    const db = s.member('n2');
    for (const calls of [db, client]) {
      for (const use of [
        () => calls.call.add(1),
        () => calls.query.count(),
        () => calls.with({ stale: true }).query.count(),
        () => calls.subscribe.count().next(),
      ]) {
        await expect(s.run<unknown>(use())).rejects.toMatchObject(REFUSED);
      }
    }
    await expect(s.run(db.read((state) => state.count))).rejects.toMatchObject(REFUSED);
    for (const id of IDS)
      expect(s.health(id)).toMatchObject({ live: true, ready: false, reasons: [{ code: 'excluded' }] });

    await s.run(db.repair({ from: 'n3' }));
    expect([await s.counts(), await s.run(client.query.count())]).toEqual([[12, 12, 12], 12]);
  });

  test.each(['crash', 'close'])('after a %s, all members start, refuse, and keep what they served', async (end) => {
    const s = await withThreeStates(protocol);
    await s.advance(500);
    if (end === 'close') for (const id of IDS) await s.run(s.member(id).close());

    // A replay with these fees would give other states, as one with random IDs does.
    await s.run(Promise.all(IDS.map((id, i) => s.start(id, withFee(5 + i)))));
    expect(IDS.map(s.refuses)).toEqual([true, true, true]);
    await s.run(s.member('n3').repair({ from: 'n1' }));
    expect(await s.counts()).toEqual([10, 10, 10]);
  });

  test('a member that closes as soon as it refuses keeps what it served', async () => {
    const s = await withThreeStates(protocol);
    await s.run(s.member('n2').close());
    await s.run(s.start('n2', withFee(5)));
    await s.run(s.member('n2').repair({ from: 'n2' }));
    expect(await s.counts()).toEqual([11, 11, 11]);
  });

  test('a member that refuses can be backed up, and the restored backup serves', async () => {
    const s = await withThreeStates(protocol);
    await s.advance(100);
    await s.run(s.member('n2').snapshot());
    const options = await s.restore(await s.backUp('n2'), 'restored');
    await s.run(s.start('n1', options));
    expect(await s.counts(['n1'])).toEqual([11]);
  });

  test('two voters that differ refuse, and a repair ends that', async () => {
    const s = await withFees([0, 1], protocol);
    await s.add(10);
    await s.untilRefusing();
    await s.run(s.member('n1').repair({ from: 'n2' }));
    expect(await s.counts()).toEqual([11, 11]);
  });

  test('a snapshot during the wait for a third report keeps the entries that the other member needs', async () => {
    const s = await withFees([0, 1, 1], protocol);
    await s.run(s.crash('n3'));
    await s.add(10);
    await s.until(() => s.replica('n1')!.registry().checksums.length === 2);
    await s.run(s.member('n1').snapshot());
    await s.untilRefusing(['n1']);
    await s.run(s.crash('n2'));

    await s.run(Promise.all([s.start('n1', withFee(0)), s.start('n2', withFee(1))]));
    await s.run(
      s
        .member('n1')
        .repair({ from: 'n1' }, { timeoutMs: 1_000 })
        .catch(() => undefined),
    );
    await s.untilReady(['n1', 'n2']);
    expect(await s.counts(['n1', 'n2'])).toEqual([10, 10]);
  });

  test('two members that differ refuse after the report timeout, until the third returns and agrees', async () => {
    const s = await withFees([0, 0, 2], protocol);
    await s.run(s.crash('n2'));
    await s.add(10);
    await s.advance(REPORT_TIMEOUT_MS - 200);
    expect(['n1', 'n3'].map(s.refuses)).toEqual([false, false]);
    await s.advance(800);
    expect(['n1', 'n3'].map(s.refuses)).toEqual([true, true]);

    await s.run(s.start('n2'));
    expect(await s.counts(['n1', 'n2'])).toEqual([10, 10]);
    await s.untilReady();
    expect(await s.counts()).toEqual([10, 10, 10]);
  });
});

test('while a voter is down, the members that refuse say that corrected code waits for it', async () => {
  const s = await withFees([0, 1, 2]);
  await s.run(s.crash('n2'));
  await s.add(10);
  await s.untilRefusing(['n1', 'n3']);
  await expect(s.run(s.member('n3').query.count())).rejects.toThrow('Corrected code waits for n2, which');
  expect(s.logs).toContainEqual(expect.stringMatching(/^stopped serving .*Corrected code waits for n2, which/));
});

test('if all voters have reported, the members that refuse name none that corrected code waits for', async () => {
  const s = await withThreeStates();
  expect(s.health('n1').reasons[0]!.detail).not.toContain('Corrected code waits');
});

test('while a member is down, the others restart, refuse, and serve after a repair', async () => {
  const s = await withFees([0, 1, 2]);
  await s.run(s.crash('n2'));
  await s.add(10);
  await s.untilRefusing(['n1', 'n3']);
  await s.advance(500);
  await s.run(Promise.all([s.start('n1'), s.start('n3')]));
  expect(['n1', 'n3'].map(s.refuses)).toEqual([true, true]);

  await expect(s.run(s.member('n1').repair({ from: 'n3', timeoutMs: 3_000 }))).rejects.toThrow('waits for n2.');
  expect(await s.counts(['n1', 'n3'])).toEqual([12, 12]);
});

test('a member that restarts without a majority, and is then overruled, logs one exclusion', async () => {
  const s = await withThreeStates();
  await s.advance(500);
  await s.run(s.start('n2'));
  await s.run(s.member('n1').repair({ from: 'n3' }));
  await s.untilReady();

  const countOf = (message: string) => s.logs.filter((line) => line.startsWith(`${message} {"node":"n2"`)).length;
  expect([countOf('excluded this member'), countOf('the exclusion changed')]).toEqual([1, 1]);
});

test('a correction can be deployed and activated while all members refuse', async () => {
  const s = await withThreeStates('Raft', { activation: 'manual' });
  for (const [fee, id] of IDS.entries()) {
    await s.run(s.member(id).close());
    await s.run(
      s.start(id, { commands: { ...withFee(0).commands, add: [withFee(fee).commands.add, counter.commands.add] } }),
    );
  }
  await s.run(s.member('n2').activate());
  expect([s.member('n2').status().release!.active.commands.add, s.refuses('n2')]).toEqual([2, true]);
  await s.run(s.member('n2').repair({ from: 'n1' }));
  await s.add(1);
  expect(await s.counts()).toEqual([11, 11, 11]);
});

test('a member with a pending migration starts while all members refuse', async () => {
  const s = await withThreeStates();
  await s.advance(500);
  await s.run(
    s.start('n2', { stateVersion: 2, previous: { ...counter, ...withFee(0) }, migrate: (state: object) => state }),
  );
  expect(s.refuses('n2')).toBe(true);
});

test('a member refuses from its start if the difference is only in its snapshot', async () => {
  // This option keeps the members serving, without a marker, as release 0.11.10 does.
  const s = await withFees([0, 1, 2], 'Raft', { allowReplayMismatch: true });
  await s.add(10);
  await s.advance(600);
  await s.run(s.member('n2').close());
  await s.run(s.start('n2', { allowReplayMismatch: false }));
  await expect(s.counts(['n2'])).rejects.toMatchObject(REFUSED);
});

test('a member stays excluded after a restart, even if the latest check shows no difference', async () => {
  const s = await withThreeStates();
  await s.advance(500);
  s.faults.isLost = ({ channel }) => channel === 'forward';
  await s.run(s.replica('n1').trySystem({ type: 'check' }));
  await s.advance(100);
  s.heal();
  await s.run(s.start('n2'));
  expect(s.refuses('n2')).toBe(true);
});

test('a call that is in flight gets no result, on a member or a client', async () => {
  const s = await withFees([0, 1, 2]);
  const client = await s.connect();
  await s.run(client.call.keep(1));
  s.faults.intercept = async ({ type }, deliver) => {
    const reply = await deliver();
    if (type === 'submit' && reply.type === 'result') throw new RequestFailed('lost', 'connection reset');
    return reply;
  };
  const remote = client.call.add(10).catch((error) => error);
  s.delayReportsOf('n3');
  const local = s
    .member('n3')
    .call.add(1)
    .catch((error) => error);
  await s.untilRefusing();
  s.heal();
  const unknown = { name: 'OutcomeUnknown', code: 'diverged' };
  expect(await s.run(Promise.all([local, remote]))).toMatchObject([unknown, unknown]);
});

test('the last report stops a member before the next entry', async () => {
  const s = await withFees([0, 1, 2]);
  await s.add(10);
  const { machine, quarantine } = s.replica('n1');
  const stages = new Set<string>();
  const apply = machine.apply.bind(machine);
  machine.apply = async (entries) => {
    const results = await apply(entries);
    if (machine.registry.checksums.length === 3) stages.add(quarantine.stage);
    return results;
  };
  await s.untilRefusing();
  expect([...stages]).toEqual(['undecided']);
});

test('live queries wait while all members refuse, and continue with the chosen state', async () => {
  const s = await withFees([0, 1, 2]);
  const client = await s.connect();
  await s.add(10);
  const subscriptions = [s.member('n2').subscribe.count(), client.subscribe.count()];
  await s.run(Promise.all(subscriptions.map((counts) => counts.next())));
  await s.untilRefusing();
  const seen: unknown[] = [];
  const following = subscriptions.map(async (counts) => {
    for await (const count of counts) {
      seen.push(count);
      if (count === 20) break;
    }
  });

  await s.advance(3_000);
  expect(seen).toEqual([]);
  await s.run(s.member('n1').repair({ from: 'n1' }));
  await s.run(s.member('n1').call.double());
  await s.run(Promise.all(following));
  expect(seen.filter((count) => count !== 10)).toEqual([20, 20]);
});

test('a learner refuses too, and its report makes no majority', async () => {
  const s = await withFees([0, 1, 2]);
  await s.run(Promise.all([s.member('n1').members.add('n4', 'n4', { learner: true }), s.start('n4')]));
  await s.add(10);
  await s.untilRefusing([...IDS, 'n4']);
  await s.run(s.member('n4').repair({ from: 'n1' }));
  expect(await s.counts([...IDS, 'n4'])).toEqual([10, 10, 10, 10]);
});

test('two pairs of voters refuse, until the removal of a member leaves a majority', async () => {
  const s = await withFees([0, 0, 2, 2]);
  await s.add(10);
  await s.untilRefusing();
  await s.run(s.member('n1').members.remove('n4'));
  await s.untilReady(IDS);
  expect(await s.counts(IDS)).toEqual([10, 10, 10]);
});

test('a member that refuses sends no snapshot, so a new disk cannot give its state a majority', async () => {
  const s = await withThreeStates('Raft', { nodeOptions: { keepBytes: 0 } });
  await s.advance(500);
  await s.wipe('n3');
  const starting = s.startInBackground('n3');
  await s.advance(5_000);
  const refusals = s.logs.filter((line) => /a snapshot could not be read.*no state has a majority/.test(line));
  expect([refusals.length > 0, new Set(refusals).size]).toEqual([true, refusals.length]);
  expect([starting.isReady, s.refuses('n1'), s.refuses('n2')]).toEqual([false, true, true]);
  await s.run(Promise.all([s.member('n1').repair({ from: 'n2' }), starting.started]));
  expect(await s.counts()).toEqual([11, 11, 11]);
});

test('if a quorum needs a member that needs a snapshot, allowReplayMismatch lets the cluster serve again', async () => {
  const s = await withFees([0, 1, 2], 'Raft', { nodeOptions: { keepBytes: 0 } });
  await s.run(s.crash('n2'));
  await s.add(10);
  await s.untilRefusing(['n1', 'n3']);
  await s.advance(500);
  await s.run(s.crash('n3'));
  await s.run(Promise.all([s.start('n1', { allowReplayMismatch: true }), s.start('n2')]));
  await s.untilReady(['n1', 'n2']);
  expect(await s.counts(['n1', 'n2'])).toEqual([10, 10]);
});

test('after a new difference during an open repair, the remedy names its cancellation', async () => {
  const s = await withFees([0, 1, 2]);
  await s.run(s.crash('n3'));
  const repair = () =>
    expect(s.run(s.member('n1').repair({ from: 'n1', timeoutMs: 3_000 }))).rejects.toThrow('for n3.');
  await repair();
  await s.add(10);
  await s.untilRefusing(['n2']);
  expect([s.health('n1').ready, s.health('n2').reasons[0]!.detail]).toEqual([
    true,
    expect.stringContaining('cancelRepair'),
  ]);
  await s.run(s.member('n2').cancelRepair());
  await repair();
  expect(await s.counts(['n1', 'n2'])).toEqual([10, 10]);
});

describe('a correct majority', () => {
  test.each(['slow', 'down'])('of equal members keeps serving while the third is %s', async (fault) => {
    const s = await withFees([0, 0, 0]);
    if (fault === 'slow') s.delayReportsOf('n3');
    if (fault === 'down') await s.run(s.crash('n3'));
    await s.add(10);
    await s.advance(2 * REPORT_TIMEOUT_MS);
    expect(IDS.map(s.hasStopped)).toEqual([false, false, false]);
  });

  test('keeps serving if its last report takes longer than the interval of the checks', async () => {
    const s = await withFees([0, 0, 2]);
    s.delayReportsOf('n2');
    await s.add(10);
    await s.until(() => s.logs.some((line) => line.includes('states differ')));
    const { checkIndex } = s.replica('n1').registry();
    for (let i = 0; i < 4; i++) await s.add(0).then(() => s.advance(100));
    expect(s.replica('n1').registry().checkIndex).toBe(checkIndex);

    s.heal();
    await s.advance(2 * REPORT_TIMEOUT_MS);
    expect(IDS.map(s.hasStopped)).toEqual([false, false, false]);
  });

  test('keeps serving if one of its members goes down after the third was outvoted', async () => {
    const s = await withFees([0, 0, 2]);
    s.faults.isLost = ({ channel }) => channel === 'repair';
    await s.add(10);
    await s.until(() => !s.health('n3').ready);
    await s.run(s.crash('n2'));
    await s.add(1);
    await s.advance(2 * REPORT_TIMEOUT_MS);
    expect([s.hasStopped('n1'), await s.counts(['n1'])]).toEqual([false, [11]]);
  });

  test('keeps serving on a member that was paused with the last report unread', async () => {
    const s = await withFees([0, 0, 0, 0, 2], 'Raft', { nodeOptions: { electionTimeoutMs: { min: 900, max: 1_000 } } });
    s.faults.isLost = ({ from, channel }) => ['n2', 'n3'].includes(from) && channel === 'forward';
    await s.add(10);
    await s.until(() => s.replica('n4').registry().checksums.length === 3);
    await s.advance(700);
    s.faults.isLost = ({ to }) => to === 'n4';
    await s.until(() => s.replica('n1').registry().checksums.length > 3);
    s.faults.jumpMs.n4 = REPORT_TIMEOUT_MS;
    await s.advance(100);
    s.heal();
    await s.advance(1_000);
    expect(s.hasStopped('n4')).toBe(false);
  });

  test('serves again with the report that completes it, however late that is', async () => {
    const s = await withFees([0, 0, 2]);
    s.delayReportsOf('n2');
    await s.add(10);
    await s.untilRefusing(['n1']);
    s.heal();
    await s.until(() => s.replica('n1').registry().checksums.length === 3);
    expect(s.health('n1').ready).toBe(true);

    await s.untilReady();
    const files = await s.storage('n1').snapshots.list();
    expect(files.filter(({ name }) => name.startsWith('disputed'))).toEqual([]);
  });
});

test('a shard without a majority refuses, also after a restart, until it is repaired', async () => {
  let calls = 0;
  // The first two runs agree, so the trial passes.
  const deposit: typeof bank.commands.deposit = ([account], amount) =>
    (account.balance += amount === 1 ? Math.max(++calls, 2) : amount);
  const definition = { ...bank, commands: { ...bank.commands, deposit } };
  const { cluster, db, run, advance, balances } = await shardedBank(
    { members: IDS, checkIntervalMs: 200 },
    'Raft',
    definition,
  );
  const shard = cluster.shard(0);
  await run(db.at('ada').deposit(1));
  await advance(1_000);
  await expect(run(db.at('ada').deposit(5))).rejects.toMatchObject(REFUSED);
  await expect(run(db.at('ada', 'bob').transfer(5))).rejects.toMatchObject(REFUSED);
  await run(db.at('bob').deposit(5));

  await run(Promise.all(IDS.map((id) => shard.restart(id))));
  expect(IDS.map((id) => shard.member(id).health().ready)).toEqual([false, false, false]);
  await run(shard.member('n2').repair({ from: 'n1' }));
  await run(db.at('ada', 'bob').transfer(5));
  expect((await balances())[1]).toBe(10);
});

test('a donor confirms its state only once its disk no longer has the marker, so that a restart cannot exclude it', async () => {
  const s = await withThreeStates();
  const { snapshots } = s.storage('n1');
  const remove = snapshots.remove.bind(snapshots);
  let resume = () => undefined;
  const resumed = new Promise((resolve) => (resume = resolve));
  snapshots.remove = (name) => (name.includes('disputed') ? resumed.then(() => remove(name)) : remove(name));

  const repaired = s.member('n2').repair({ from: 'n1' });
  await s.advance(3_000);
  expect(s.replica('n2').registry().repair.waitingFor).toContain('n1');

  resume();
  await s.run(repaired);
  expect(await s.counts()).toEqual([10, 10, 10]);
});
