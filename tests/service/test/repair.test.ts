/** A copy is no second opinion, and an operator chooses the correct state with `repair`. */
import { describe, expect, test } from 'vitest';
import { handlersOf } from '../../../packages/core/src/replicated/definition.ts';
import { REPAIR_REQUESTS } from '../../../packages/core/src/service/divergence/requested-repair.ts';
import { replayStored } from '../../../packages/core/src/service/testing/replay.ts';
import { PROTOCOL_NAMES, scenario } from './scenario.ts';
import { counter, IDS } from './virtual-cluster.ts';

type Protocol = (typeof PROTOCOL_NAMES)[number];

/** Only `add(10)` charges the fee, so the members run the same code for all other amounts. */
const withFee = (fee: number) => ({
  commands: {
    ...counter.commands,
    add: (state: { count: number }, n: number) => (state.count += n === 10 ? n + fee : n),
  },
});
const _REFUSED = { cause: { code: 'replay-mismatch' } };

/** Starts members with these fees, of which n1 leads. */
async function withFees(fees: number[], protocol: Protocol = 'Raft', options: object = {}) {
  const shared = { isStarted: false, checkIntervalMs: 200, nodeOptions: { keepBytes: 0 } };
  const s = await scenario(protocol, { ...shared, ...options });
  const lead = async (id: string) => {
    if (s.leader() !== id) await s.run(s.member(s.leader()).node.transferLeadership(id));
    await s.until(() => s.member(id).leader === id);
  };
  await s.run(Promise.all(IDS.map((id, i) => s.start(id, withFee(fees[i]!)))));
  await lead('n1');
  const files = async (id: string, start: string) =>
    (await s.storage(id).snapshots.list()).map(({ name }) => name).filter((name) => name.startsWith(start));
  return {
    ...s,
    lead,
    files,
    add: (n: number, via = 'n1') => s.run(s.member(via).call.add(n)),
    counts: (ids = IDS) => s.run(Promise.all(ids.map((id) => s.member(id).query.count()))),
    exclusion: (id: string) => s.health(id).reasons.find(({ code }) => code === 'excluded')?.detail ?? '',
    warnings: (id: string) => s.health(id).warnings.map(({ code }) => code),
    repair: (from: string, via = from, timeoutMs = 20_000) => s.run(s.member(via).repair({ from, timeoutMs })),
    async keptCount(id: string) {
      const [name] = await files(id, 'replaced-state');
      const kept = { openSnapshot: () => s.storage(id).snapshots.read(name!), entries: [] };
      return ((await replayStored(kept, handlersOf(counter), null)).state as typeof counter.state).count;
    },
  };
}

/** The members count 10, 11 and 12. */
async function withThreeStates(protocol?: Protocol, options?: object) {
  const s = await withFees([0, 1, 2], protocol, options);
  await s.add(10);
  await s.until(() => s.replica('n1').registry().checksums.length === 3 && s.warnings('n1').includes('diverged'));
  return s;
}

/** n2 misses a call, and then receives the snapshot of the wrong leader n3. No check has run. */
async function withWrongCopy(protocol?: Protocol) {
  const s = await withFees([0, 0, 2], protocol, { checkIntervalMs: 0 });
  await s.lead('n3');
  await s.wipe('n2');
  await s.add(10);
  await s.run(s.member('n3').snapshot());
  await s.run(s.start('n2'));
  return { ...s, check: () => s.run(s.member('n3').checkState()) };
}

/** The repair from n1 has excluded the others, whose transfers wait for `heal`. */
async function withBlockedRepair(s: Awaited<ReturnType<typeof withFees>>) {
  s.faults.isLost = ({ channel }) => channel === 'repair';
  const outcome = s
    .member('n2')
    .repair({ from: 'n1' })
    .catch((error) => error);
  await s.until(() => ['n2', 'n3'].every((id) => s.exclusion(id).includes('state of n1')));
  return { ...s, outcome };
}

describe.each(PROTOCOL_NAMES)('%s', (protocol) => {
  test('the remedy for three different states gives all members the chosen one, and keeps the others', async () => {
    const s = await withThreeStates(protocol);
    const command = `dsys ${protocol === 'Raft' ? 'raft' : 'paxos'} repair --from`;
    expect(s.health('n1').warnings).toMatchObject([{ detail: expect.stringContaining(command) }]);
    await s.lead('n3');
    await s.repair('n1', 'n2');
    expect([await s.counts(), await s.keptCount('n2'), await s.keptCount('n3')]).toEqual([[10, 10, 10], 11, 12]);
    await s.advance(600);
    expect(IDS.map(s.warnings)).toEqual([[], ['state-replaced'], ['state-replaced']]);
    expect([s.member('n3').status().repair, await s.files('n3', 'copied')]).toEqual([null, []]);
    await s.run(Promise.all(IDS.map((id) => s.start(id, withFee(7)))));
    expect(await s.counts()).toEqual([10, 10, 10]);
  });

  test('a wrong member and its copy exclude the correct one but never replace it, also after restarts', async () => {
    const s = await withWrongCopy(protocol);
    await s.run(s.start('n2'));
    await s.check();
    await s.until(() => s.logs.some((line) => line.includes('stored the exclusion')));
    await s.add(1, 'n3');
    s.member('n1').node.takeSnapshot();
    await s.advance(100);
    expect(await s.files('n1', 'taken')).toHaveLength(1);
    await expect(s.run(s.member('n1').node.backup())).rejects.toMatchObject({ code: 'diverged' });
    const starting = s.startInBackground('n1');
    await s.advance(2_000);
    expect([starting.isReady, s.exclusion('n1')]).toEqual([false, expect.stringContaining('repair({ from')]);
    await s.repair('n1', 'n3');
    await s.run(starting.started);
    expect([await s.counts(), await s.files('n1', 'replaced')]).toEqual([[11, 11, 11], []]);
  });
});

test.each(PROTOCOL_NAMES)(
  "on %s, the others can restart right after a disputed member's snapshot",
  async (protocol) => {
    const s = await withWrongCopy(protocol);
    await s.check();
    await s.until(() => s.exclusion('n1').includes('keeps its state'));
    await s.add(1, 'n3');
    await s.advance(100);
    s.member('n1').node.takeSnapshot();
    await s.advance(100);
    expect(await s.files('n1', 'taken')).toHaveLength(1);
    for (const id of ['n2', 'n3']) await s.run(s.crash(id));
    await s.run(Promise.all(['n2', 'n3'].map((id) => s.start(id))));
    await s.repair('n1');
    expect(await s.counts()).toEqual([11, 11, 11]);
  },
);

test('a correct member that was down while a copy outvoted it waits, and can be chosen', async () => {
  const s = await withWrongCopy();
  await s.run(s.member('n1').close());
  await s.check();
  const starting = s.startInBackground('n1');
  await s.advance(1_500);
  expect([starting.isReady, s.exclusion('n1')]).toEqual([false, expect.stringContaining('repair({ from')]);
  await s.repair('n1', 'n3');
  await s.run(starting.started);
  expect(await s.counts()).toEqual([10, 10, 10]);
});

test('no majority excludes the donor, and a repair continues after all members have crashed', async () => {
  const s = await withBlockedRepair(await withWrongCopy());
  expect([await s.add(1), s.member('n1').status().repair]).toEqual([11, { from: 'n1', waitingFor: ['n2', 'n3'] }]);
  await expect(s.repair('n3')).rejects.toThrow('A repair from n1 is in progress');
  s.heal();
  await s.run(Promise.all(IDS.map((id) => s.start(id))));
  await s.repair('n1');
  expect(await s.counts()).toEqual([11, 11, 11]);
});

test('if the donor is lost, the repair can be cancelled, and an excluded member can be chosen', async () => {
  const s = await withBlockedRepair(await withThreeStates());
  await s.run(s.crash('n1'));
  await s.run(s.member('n3').cancelRepair());
  expect(await s.run(s.outcome)).toMatchObject({
    name: 'OutcomeUnknown',
    message: expect.stringContaining('cancelled'),
  });
  s.heal();
  await expect(s.repair('n1', 'n2')).rejects.toThrow('n1 does not report its state');
  await expect(s.repair('n3', 'n2', 3_000)).rejects.toThrow('The repair from n3 waits for n1.');
  expect([await s.counts(['n2', 'n3']), s.warnings('n3')]).toEqual([
    [12, 12],
    ['diverged', 'repair-pending'],
  ]);
  await s.run(s.member('n2').members.remove('n1'));
  expect(s.member('n2').status().repair).toBe(null);
});

test('after a cancellation, members that agree with each other serve again', async () => {
  const s = await withBlockedRepair(await withWrongCopy());
  await s.run(s.member('n1').cancelRepair());
  s.heal();
  await s.until(() => s.exclusion('n2') + s.exclusion('n3') === '');
  expect([await s.counts(['n2', 'n3']), s.exclusion('n1')]).toEqual([
    [12, 12],
    expect.stringContaining('keeps its state'),
  ]);
});

test('a member that is chosen while it copies the state of a majority keeps its own', async () => {
  const s = await withFees([0, 2, 2]);
  s.faults.isLost = ({ channel }) => channel === 'repair';
  await s.add(10);
  await s.until(() => s.logs.some((line) => line.includes('copying the state')));
  const repairing = s.member('n1').repair({ from: 'n1' });
  await s.until(() => s.member('n1').status().repair !== null);
  s.heal();
  await s.run(repairing);
  expect(await s.counts()).toEqual([10, 10, 10]);
});

test('a donor whose state was replaced after the comparison cancels the repair', async () => {
  const s = await withWrongCopy();
  await s.run(s.replica('n1').trySystem({ type: 'startRepair', from: 'n2', checkIndex: 1 }));
  await s.until(() => s.member('n1').status().repair === null);
  expect([s.replica('n1').registry().repair, await s.files('n1', 'replaced')]).toEqual([null, []]);
});

test('a repair also replaces the state of a member with allowReplayMismatch', async () => {
  const s = await withThreeStates('Raft', { allowReplayMismatch: true });
  await s.repair('n2');
  expect(await s.counts()).toEqual([11, 11, 11]);
});

test('a repair is refused for a wrong ID', async () => {
  const s = await withFees([0, 0, 0]);
  await expect(s.repair('n4', 'n1')).rejects.toThrow('from must be a voter (n1, n2, n3), but it is "n4"');
  await expect(s.member('n1').repair({} as never)).rejects.toThrow(TypeError);
});

describe('a canary that is rolled back after the next check', () => {
  /** n3 has run an edited command, and no periodic check is due. */
  async function withCanary() {
    const s = await withFees([0, 0, 0], 'Raft', { checkIntervalMs: 60_000 });
    await s.run(s.start('n3', withFee(5)));
    await s.add(10, 'n3');
    const missCheck = () => s.add(1).then(() => s.run(s.member('n1').checkState()));
    return { ...s, missCheck };
  }

  test('repairs itself if it was closed', async () => {
    const s = await withCanary();
    await s.run(s.member('n3').snapshot());
    await s.run(s.member('n3').close());
    await s.missCheck();
    await s.run(s.start('n3'));
    expect(await s.counts()).toEqual([11, 11, 11]);
  });

  test('is refused if it crashed with a wrong snapshot, and starts while a repair waits for it', async () => {
    const s = await withCanary();
    await s.run(s.member('n3').snapshot());
    await s.run(s.crash('n3'));
    await s.missCheck();
    await expect(s.run(s.start('n3'))).rejects.toThrow('If a replay is refused');
    const repairing = s.member('n1').repair({ from: 'n1' });
    await s.until(() => s.member('n1').status().repair !== null);
    await s.run(Promise.all([s.start('n3'), repairing]));
    expect([await s.counts(), await s.keptCount('n3')]).toEqual([[11, 11, 11], 16]);
  });

  test('closes within its time limit if no other member responds', async () => {
    const s = await withCanary();
    s.isolate('n3');
    const since = s.clock.now();
    await s.run(s.member('n3').close());
    expect(s.clock.now() - since).toBeLessThan(2_200);
  });
});

test('a repair is cancelled if the donor was replaced after the comparison that the operator saw', async () => {
  const s = await withWrongCopy();
  const indexBeforeCopy = 1;
  const requests = s.member('n1')[REPAIR_REQUESTS];
  await s.run(requests.start('n2', {}, indexBeforeCopy));
  await s.until(() => s.member('n1').status().repair === null);
  expect(await s.files('n1', 'replaced')).toEqual([]);
});

describe('a correction of a command that keeps diverging', () => {
  const corrected = (fee: number) => ({
    commands: { ...counter.commands, add: [withFee(fee).commands.add, counter.commands.add] },
  });

  test('checkState() says that no majority agrees while a report is missing', async () => {
    const s = await withFees([0, 1, 2]);
    await s.run(s.crash('n2'));
    await s.add(10);
    await expect(s.run(s.member('n1').checkState({ timeoutMs: 500 }))).rejects.toMatchObject({
      code: 'timeout',
      message: expect.stringMatching(/^No majority.*n3 \w{8}/),
    });
  });

  test('excluded members publish it, unless it has a migration', async () => {
    const s = await withThreeStates();
    await withBlockedRepair(s);
    const migrating = { stateVersion: 2, previous: { ...counter, ...corrected(2) }, migrate: (state: object) => state };
    await s.run(s.start('n1', corrected(0)));
    s.startInBackground('n2', corrected(1));
    s.startInBackground('n3', migrating);
    await s.until(() => s.logs.some((line) => line.includes('deploy the correction without its migration')));
    await s.advance(300);
    expect(s.member('n1').status().release!.waitingFor).toMatchObject([{ id: 'n3' }]);

    s.startInBackground('n3', corrected(2));
    await s.until(() => s.member('n1').status().release!.active.commands.add === 2);
    expect(s.exclusion('n3')).toContain('state of n1');
  });

  test('its activation resumes the repair of a member that had diverged again', async () => {
    const s = await withFees([0, 0, 2], 'Raft', { activation: 'manual' });
    for (const id of IDS) await s.run(s.start(id, corrected(id === 'n3' ? 2 : 0)));
    await s.add(10);
    const repaired = s.member('n1').repair({ from: 'n1' });
    while (!s.exclusion('n3').includes('stays excluded')) await s.add(10).then(() => s.advance(20));
    await s.run(s.member('n1').activate());
    await s.run(repaired);
    expect(new Set(await s.counts()).size).toBe(1);
  });
});
