/**
 * A new cluster's first call runs at the highest format level that all its founders allow, whichever of them fails.
 * The members' floor is lowered, so that there is a level to choose.
 */
import { ManualClock } from '@dsys/core/driver';
import { FORMAT_LEVEL, FormatRange } from '@dsys/core/service/internal';
import { testKvCluster } from '@dsys/kv/testing';
import * as paxosShards from '@dsys/paxos/shards-testing';
import * as raftShards from '@dsys/raft/shards-testing';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { FOUNDERS_LEVEL_FILE, writeFoundersLevel } from '../../../packages/core/src/service/cluster/founders-level.ts';
import * as replicas from '../../../packages/core/src/service/member/replica.ts';
import { bank } from '../sharded-bank.ts';
import { clusterAtLevel, holdLevel } from './old-level.ts';
import { PAYMENTS } from './payments.ts';
import { gate, PROTOCOL_NAMES, RequestFailed, type Scenario, scenario } from './scenario.ts';
import { IDS, PROTOCOLS, virtualCluster, virtualTime } from './virtual-cluster.ts';

const FLOOR = FORMAT_LEVEL - 1;
const HELD = { maxFormatLevel: new FormatRange(FLOOR) };
const UNHELD = { maxFormatLevel: new FormatRange(FLOOR, FORMAT_LEVEL) };

const without = (id: string) => IDS.filter((other) => other !== id);
const levelOf = (db: ReturnType<Scenario['member']>) => db.status().formatLevel.active;
const filesOf = async (s: Scenario, id: string) => (await s.storage(id).snapshots.list()).map(({ name }) => name);

/** Resolves with the level at which each member has become ready. */
const startAll = (s: Scenario, ids: readonly string[], optionsOf = (_: string) => ({})) =>
  s.run(Promise.all(ids.map((id) => s.start(id, optionsOf(id)).then(levelOf))));

async function expectTransaction(s: Scenario, id: string): Promise<void> {
  await expect(s.run(s.member(id).call.addThenThrow())).rejects.toThrow('out of stock');
  expect(await s.run(s.member(id).query.count())).toBe(0);
}

/** Lets all founders record their list, but keeps them from electing a leader. */
async function untilRecorded(s: Scenario, optionsOf = (_: string) => ({})): Promise<void> {
  s.isolate(...IDS);
  for (const id of IDS) s.startInBackground(id, optionsOf(id));
  await s.advance(20);
  await s.until(() => IDS.every((id) => s.replica(id) !== null));
}

async function crashAll(s: Scenario): Promise<void> {
  await s.run(Promise.all(IDS.map(s.crash)));
  s.heal();
}

describe.each(PROTOCOL_NAMES)('a new cluster on %s', (protocol) => {
  const unstarted = (options = {}) => scenario(protocol, { ...UNHELD, ...options, isStarted: false });

  describe.each(IDS)('whose founder %s', (founder) => {
    const others = without(founder);

    test.each([
      [FORMAT_LEVEL, {}],
      [FLOOR, HELD],
    ])('allows level %i and never gets the log starts at that level', async (level, options) => {
      const s = await unstarted();
      s.isolate(founder);
      s.startInBackground(founder, options);
      const started = others.map((id) => s.start(id).then(levelOf));
      await s.advance(20);
      await s.until(() => IDS.every((id) => s.replica(id) !== null));
      await s.run(s.crash(founder));

      expect(await s.run(Promise.all(started))).toEqual([level, level]);
      await expectTransaction(s, others[0]!);
    });

    test('stays down after all founders have crashed starts at the newest level', async () => {
      const s = await unstarted();
      await untilRecorded(s);
      await crashAll(s);
      expect(await startAll(s, others)).toEqual([FORMAT_LEVEL, FORMAT_LEVEL]);
      await expectTransaction(s, others[0]!);
    });

    test.each([FOUNDERS_LEVEL_FILE, 'service-identity.2'])(
      'crashes while it writes %s still has the level on that disk',
      async (file) => {
        const s = await unstarted();
        s.isolate(...IDS);
        for (const id of IDS) s.startInBackground(id);
        await null; // The starts have now opened their disks.
        const { snapshots } = s.storage(founder);
        const create = snapshots.create.bind(snapshots);
        const creating = vi
          .spyOn(snapshots, 'create')
          .mockImplementation((name) => (name === file ? new Promise(() => undefined) : create(name)));
        await s.until(() => creating.mock.lastCall?.[0] === file);

        s.startInBackground(founder);
        await s.advance(20);
        await s.until(() => IDS.every((id) => s.replica(id) !== null));
        expect(await filesOf(s, founder)).toContain(FOUNDERS_LEVEL_FILE);
        await crashAll(s);
        expect(await startAll(s, [founder, others[0]!])).toEqual([FORMAT_LEVEL, FORMAT_LEVEL]);
      },
    );

    test('loses its disk before the first election starts at the newest level', async () => {
      const s = await unstarted();
      await untilRecorded(s);
      await s.wipe(founder);
      await crashAll(s);
      expect(await startAll(s, IDS)).toEqual(IDS.map(() => FORMAT_LEVEL));
    });

    test('is missing serves nothing, and starts at the newest level once it runs', async () => {
      const s = await unstarted();
      const waiting = others.map((id) => s.startInBackground(id));
      await s.advance(3_000);
      expect(waiting.map(({ isReady }) => isReady)).toEqual([false, false]);
      expect(await startAll(s, [founder])).toEqual([FORMAT_LEVEL]);
      await expectTransaction(s, founder);
    });
  });

  test('with registered types, whose state is created at level 5, starts at the newest level', async () => {
    const s = await unstarted(PAYMENTS);
    await untilRecorded(s);
    await crashAll(s);
    expect(await startAll(s, ['n1', 'n2'])).toEqual([FORMAT_LEVEL, FORMAT_LEVEL]);
  });

  test('waits for a founder that does not state its level, and names it', async () => {
    const s = await unstarted();
    s.faults.intercept = ({ type, to }, deliver) =>
      type === 'foundersLevel' && to === 'n3' ? Promise.reject(new RequestFailed('lost', 'no response')) : deliver();
    const waiting = IDS.map((id) => s.startInBackground(id));
    await s.advance(3_000);
    expect(s.logs).toContainEqual(expect.stringContaining('to state their format level (n3: no response)'));

    s.faults.intercept = (_, deliver) => deliver();
    const members = await s.run(Promise.all(waiting.map(({ started }) => started)));
    expect(members.map(levelOf)).toEqual(IDS.map(() => FORMAT_LEVEL));
  });

  test('starts at the floor if a founder has since restarted with an older release', async () => {
    const s = await unstarted();
    await untilRecorded(s);
    await crashAll(s);
    holdLevel(s, ['n3'], FLOOR, FLOOR);
    expect(await startAll(s, IDS, (id) => (id === 'n3' ? HELD : {}))).toEqual(IDS.map(() => FLOOR));
  });

  test('starts at the floor if its founders have since lowered their limit', async () => {
    const s = await unstarted();
    await untilRecorded(s);
    await crashAll(s);
    expect(await startAll(s, IDS, () => HELD)).toEqual(IDS.map(() => FLOOR));
  });

  test('no longer has the file once its members are ready', async () => {
    const s = await scenario(protocol, UNHELD);
    for (const id of IDS) expect(await filesOf(s, id)).not.toContain(FOUNDERS_LEVEL_FILE);
  });
});

describe.each(PROTOCOL_NAMES)('an existing cluster on %s', (protocol) => {
  test('serves at its level while a member is down', async () => {
    const s = await scenario(protocol, HELD);
    await crashAll(s);
    expect(await startAll(s, ['n1', 'n2'], () => UNHELD)).toEqual([FLOOR, FLOOR]);
    expect(await s.run(s.member('n1').call.add(1))).toBe(1);
  });

  test("ignores the founders' level if an older release has raised its log since", async () => {
    const s = await clusterAtLevel(protocol, 6);
    for (const id of IDS)
      await s.run(writeFoundersLevel(s.storage(id).snapshots, s.replica(id).clusterId, FORMAT_LEVEL));
    expect((await s.upgrade(UNHELD, ['n1', 'n2'])).map(levelOf)).toEqual([FLOOR, FLOOR]);
  });

  test('with a sole member rises before its first call after an upgrade', async () => {
    const s = await scenario(protocol, { ...HELD, ids: ['n1'] });
    await s.run(s.member('n1').call.add(1));
    expect(await startAll(s, ['n1'], () => UNHELD)).toEqual([FORMAT_LEVEL]);
  });
});

test.each(PROTOCOLS)(
  'a test cluster on %s starts at the highest level that its options allow',
  async (_, testCluster) => {
    for (const level of [FLOOR, FORMAT_LEVEL]) {
      const { member, run } = await virtualCluster(testCluster, { maxFormatLevel: new FormatRange(FLOOR, level) });
      expect(IDS.map((id) => member(id).status().formatLevel.active)).toEqual(IDS.map(() => level));
      await expect(run(member('n2').call.addThenThrow())).rejects.toThrow('out of stock');
      expect(await run(member('n1').query.count())).toBe(0);
    }
  },
);

describe.each(IDS)('while the founder %s has not opened its log', (late) => {
  test.each([
    ['a shard on Raft', (options) => raftShards.testShardedCluster(bank, { ...options, shards: 1 })],
    ['a shard on Multi-Paxos', (options) => paxosShards.testShardedCluster(bank, { ...options, shards: 1 })],
    ['a key-value store', testKvCluster],
  ])('%s in memory rises straight to the newest level', async (_, startCluster) => {
    const clock = new ManualClock(1_000_000);
    const raised = gate();
    const levels: unknown[] = [];
    const log = (_level: string, message: string, { formatLevel }: Record<string, unknown>) => {
      if (message !== 'raised the format level') return;
      levels.push(formatLevel);
      raised.open();
    };
    const start = replicas.startReplica;
    const delayed = vi.spyOn(replicas, 'startReplica').mockImplementation(async (protocol, basics, options) => {
      if (basics.settings.id === late) await raised.opened;
      return start(protocol, basics, options);
    });
    onTestFinished(() => delayed.mockRestore());

    const { run } = virtualTime(clock, []);
    const cluster = await run(startCluster({ ...UNHELD, clock, log, members: IDS }));
    await run(cluster.close());
    expect(new Set(levels)).toEqual(new Set([FORMAT_LEVEL]));
  });
});
