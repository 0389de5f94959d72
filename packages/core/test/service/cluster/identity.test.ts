/** How a disk establishes its identity, and defends it against another cluster of the same name. */
import { openMemory } from '@dsys/wal';
import { describe, expect, test, vi } from 'vitest';
import { nextStep, type StartupStatus } from '../../../src/replicated/startup-rules.ts';
import { type DiskRecord, readRecord, withoutRecords, writeRecord } from '../../../src/service/cluster/disk-record.ts';
import { FOUNDERS_LEVEL_FILE, writeFoundersLevel } from '../../../src/service/cluster/founders-level.ts';
import { checkNotSplit, splitDetectorOf } from '../../../src/service/cluster/split-cluster.ts';
import { Startup } from '../../../src/service/cluster/startup.ts';
import { WaitLog } from '../../../src/service/cluster/wait-log.ts';
import { manualTime, observed, peers, registryOf, type Script, scriptedNetwork, viewReply } from '../fakes.ts';

const THREE = ['n1', 'n2', 'n3'];
const initial = (...ids: string[]) => peers(...ids).map((peer) => ({ ...peer, diskId: peer.id }));
const statusOf = (diskId: string, changes: object = {}): StartupStatus => ({
  diskId,
  stage: 'empty',
  clusterId: '',
  initialMembers: [],
  listed: THREE,
  mayCreate: true,
  ...changes,
});
const SOLE: DiskRecord = {
  type: 'identity',
  cluster: 'shop',
  id: 'n1',
  diskId: 'n1',
  stage: 'started',
  clusterId: 'c',
  incarnation: 1,
  initialMembers: initial('n1'),
  peers: [],
};

describe('the next step of n1', () => {
  const recorded = { stage: 'recorded', clusterId: 'c', initialMembers: initial(...THREE) };
  const started = { ...recorded, stage: 'started' };
  test.each<[string, Record<string, object>, string | RegExp, string?]>([
    ['after one round of empty disks', { n2: {}, n3: {} }, 'a second round'],
    ['after a disk has changed', { n2: {}, n3: {} }, 'a second round', 'n1,n2,old'],
    ['after two equal rounds', { n2: {}, n3: {} }, /^record$/, 'n1,n2,n3'],
    ['if a disk is about to record', { n2: { stage: 'busy' }, n3: {} }, 'n1 to create', 'n1,n2,n3'],
    ['if the lists differ', { n2: { listed: ['n2'] }, n3: {} }, 'n2 to list the same members'],
    ['if it may not create', { n1: { mayCreate: false } }, "create is 'never'"],
    ['if a list has its disk', { n2: recorded }, /^confirm$/],
    ['if that list is confirmed', { n1: { stage: 'busy' }, n2: recorded }, /^record$/],
    ['if a list has its disk under another ID', { n1: { diskId: 'n3' }, n2: recorded }, 'to start the cluster'],
    ['if its cluster has started', { n1: recorded, n2: started }, /^bootstrap$/],
    ['if another cluster has started', { n1: recorded, n2: { ...started, clusterId: 'x' } }, 'n2, n3 to record'],
  ])('%s', (_, { n1, ...others }, expected, previousDisks) => {
    const round = new Map(Object.entries(others).map(([id, changes]) => [id, statusOf(id, changes)]));
    const step = nextStep({ id: 'n1', members: peers(...THREE), status: statusOf('n1', n1), previousDisks }, round);
    expect(step.type === 'wait' ? step.reason : step.type).toMatch(expected);
  });
});

describe('start-up', () => {
  async function disk(record: Partial<DiskRecord> | null, script: Script = () => undefined) {
    const network = scriptedNetwork(script);
    const storage = openMemory();
    if (record !== null) await writeRecord(storage.snapshots, { ...SOLE, ...record });
    if (record !== null && record.stage === undefined) await storage.append([Uint8Array.of(1)]);
    const waits = new WaitLog(network.clock, () => undefined, 'n1');
    const open = (ids = THREE) => {
      const settings = {
        name: 'shop',
        id: 'n1',
        address: 'n1',
        members: peers(...ids),
        replaceDisk: true,
        formatLevels: { min: 7, max: 8 },
        log() {},
      };
      return Startup.open(settings as never, storage, network.sender, waits, 'new');
    };
    return { ...network, storage, waits, open };
  }

  test("an empty sole member needs the create option, and another member's disk is refused unless it is unused", async () => {
    await expect((await disk(null)).open(['n1'])).rejects.toMatchObject({ code: 'create-required' });
    await expect((await disk({ id: 'n2' })).open()).rejects.toMatchObject({ code: 'wrong-directory' });
    const { record } = await (await disk({ id: 'n2', stage: 'empty' })).open();
    expect(record).toMatchObject({ id: 'n1', diskId: 'new', clusterId: '' });
  });

  test.each([
    ['created', { clusterId: 'n1' }],
    ['joined', { initialMembers: [] }],
  ])('a disk that %s its cluster may have peers in its record', async (_, record) => {
    const startup = await (await disk({ ...record, peers: peers('n2') })).open();
    expect(startup.record.stage).toBe('started');
  });

  test('a restart writes no record', async () => {
    const { open, storage } = await disk({});
    const create = vi.spyOn(storage.snapshots, 'create');
    const startup = await open(['n1']);
    await startup.adoptRestoredLog(peers('n1'));
    await startup.finish();
    expect(create).not.toHaveBeenCalled();
  });

  test.each([{ nextPosition: 2 }, { state: 'damaged' }])(
    'a log with %j gets its record only once the node has accepted it',
    async (status) => {
      const { open, storage } = await disk(null);
      vi.spyOn(storage, 'status').mockReturnValue({ nextPosition: 1, ...status } as never);
      const startup = await open();
      expect(await readRecord(storage.snapshots)).toBeNull();
      await startup.adoptRestoredLog(peers(...THREE));
      expect(await readRecord(storage.snapshots)).toMatchObject({ stage: 'started', clusterId: 'new' });
    },
  );

  /** Answers as an empty founder, or as one that has recorded `recorded`. */
  const founder =
    (recorded: Record<string, object> = {}, levelReply: object = {}): Script =>
    ({ type }, id) =>
      type === 'status'
        ? { type, ...statusOf(id, recorded[id]), peers: [] }
        : { type: 'foundersLevel', diskId: id, maxLevel: 9, clusterId: 'c', recordedLevel: 7, ...levelReply };

  test('the creator runs its second round at once, and is busy until the list is durable', async () => {
    const { open, storage, sent, advance } = await disk(null, founder());
    const startup = await open();
    vi.spyOn(storage.snapshots, 'create').mockReturnValue(new Promise(() => undefined));
    void startup.run();
    await advance();
    expect(startup.status()).toMatchObject({ stage: 'busy', initialMembers: [] });
    expect(sent).toEqual(['status', 'status', 'foundersLevel'].flatMap((type) => [`${type} n2`, `${type} n3`]));
  });

  test("the creator records the founders' level, keeps it across a restart, and removes it once it is ready", async () => {
    const { open, storage, advance } = await disk(null, founder());
    void (await open()).run();
    await advance();
    const restarted = await open();
    expect(restarted.foundersLevelReply()).toMatchObject({ clusterId: 'new', maxLevel: 8, recordedLevel: 8 });
    expect(await withoutRecords(storage).snapshots.list()).toEqual([]);

    await restarted.finish();
    expect([restarted.foundersLevel, (await open()).foundersLevel]).toEqual([0, 0]);
  });

  test('the creator records nothing, and is empty again, if a founder has changed its disk', async () => {
    const { open, storage, advance } = await disk(null, founder({}, { diskId: 'other' }));
    const startup = await open();
    void startup.run();
    await advance();
    expect([startup.status().stage, (await storage.snapshots.list()).length]).toEqual(['empty', 1]);
  });

  test("the list is not recorded before the founders' level is durable", async () => {
    const { open, storage, advance } = await disk(null, founder());
    const startup = await open();
    const create = storage.snapshots.create.bind(storage.snapshots);
    storage.snapshots.create = (name) => (name === FOUNDERS_LEVEL_FILE ? new Promise(() => undefined) : create(name));
    void startup.run();
    await advance();
    expect(await readRecord(storage.snapshots)).toMatchObject({ stage: 'empty' });
  });

  test("a node that stops while it asks for the founders' level writes nothing more", async () => {
    const { open, storage, stopping, advance } = await disk(null, (request, id) => {
      if (request.type === 'foundersLevel' && id === 'n3') stopping.abort(new Error('stopped'));
      return founder()(request, id);
    });
    const outcome = observed((await open()).run());
    await advance();
    expect([outcome(), (await readRecord(storage.snapshots))!.stage]).toEqual(['Error undefined', 'empty']);
  });

  test("a disk that has joined its cluster neither reads nor removes a founders' level", async () => {
    const { open, storage } = await disk({ initialMembers: [] });
    await writeFoundersLevel(storage.snapshots, 'c', 8);
    const startup = await open();
    const { foundersLevel } = startup;
    await startup.finish();
    expect([foundersLevel, (await storage.snapshots.list()).length]).toEqual([0, 2]);
  });

  test("the start fails if the founders' level cannot be removed", async () => {
    const { open, storage } = await disk({});
    await writeFoundersLevel(storage.snapshots, 'c', 8);
    vi.spyOn(storage.snapshots, 'remove').mockRejectedValue(new Error('EIO'));
    await expect((await open()).finish()).rejects.toThrow('EIO');
  });

  test('another founder adopts the level from the members that have the list', async () => {
    const initialMembers = [{ id: 'n1', address: 'n1', diskId: 'new' }, ...initial('n2', 'n3')];
    const { open, sent, advance } = await disk(
      null,
      founder({ n2: { stage: 'recorded', clusterId: 'c', initialMembers } }),
    );
    void (await open()).run();
    await advance();
    expect(sent.filter((request) => request.startsWith('foundersLevel'))).toEqual(['foundersLevel n2']);
    expect((await open()).foundersLevel).toBe(7);
  });

  test('a node whose peers are silent pauses between rounds, and names their problems', async () => {
    const { open, sent, waits, advance } = await disk(null, (_, id) => (id === 'n2' ? { type: 'unknown' } : undefined));
    void (await open()).run();
    await advance(4);
    expect([sent.length, waits.reason]).toEqual([2, expect.stringMatching(/ running \(n3: unreachable\)$/)]);

    // The pause grows to 100 ms.
    for (let i = 0; i < 10; i++) await advance(100);
    await advance(99);
    expect(sent).toHaveLength(22);
  });

  test.each([
    [null, ['membership n2', 'membership b', 'membership old']],
    [{}, ['membership n2', 'membership b']],
  ])('with the record %j, a disk asks %j', async (record, expected) => {
    const { open, sent } = await disk(record);
    await (await open(['n1', 'n2'])).askLeader([
      ...peers('n1'),
      { id: 'n1', address: 'old' },
      { id: 'n2', address: 'b' },
    ]);
    expect(sent).toEqual(expected);
  });
});

describe('a member that meets another cluster', () => {
  const claim = viewReply(['n1', 'n2'], { clusterId: 'other' });
  const rows: [string, Partial<DiskRecord>, object, boolean][] = [
    ['stops if that cluster lists it', {}, {}, true],
    ['ignores its own cluster', {}, { clusterId: 'c' }, false],
    ['ignores a cluster that does not list it', {}, { members: peers('n2') }, false],
    ['ignores its predecessor after a restore', { initialMembers: [] }, {}, false],
  ];

  function detectorOf(record: Partial<DiskRecord>, registry = registryOf({ n1: {} })) {
    const { clock } = manualTime();
    const node = { status: () => ({ configurationIndex: 1 }) };
    const replica = { id: 'n1', clock, node, settings: { log() {} }, registry: () => registry };
    const detector = splitDetectorOf(replica as never, { ...SOLE, ...record });
    const receive = (view: object) => detector.receive({ ...claim, ...view } as never, { isMember: true } as never);
    return { clock, detector, receive };
  }

  test.each(rows)('%s, while running and at its next start', async (_, record, view, stops) => {
    expect(detectorOf(record).receive(view) !== null).toBe(stops);
    const { sender, advance, sent } = scriptedNetwork(() => ({ ...claim, ...view }));
    const outcome = observed(checkNotSplit({ ...SOLE, peers: peers('n2'), ...record }, sender));
    await advance();
    expect([outcome(), sent.length]).toEqual([
      stops ? 'StartupFailed wrong-cluster' : undefined,
      record.initialMembers ? 0 : 1,
    ]);
  });

  test('only warns, for 30 seconds, if it has invited a node', () => {
    const { clock, detector, receive } = detectorOf({}, registryOf({ n1: {}, n3: { state: 'invited' } }));
    expect([receive({}), detector.warnings()]).toMatchObject([null, [{ code: 'second-cluster' }]]);
    clock.stall(30_000);
    expect(detector.warnings()).toEqual([]);
  });
});

test('a new reason for waiting is logged after 2 seconds, and the same one after 30', () => {
  const { clock } = manualTime();
  const times: number[] = [];
  const waits = new WaitLog(clock, () => times.push(clock.now()), 'n1');
  for (; clock.now() < 40_000; clock.stall(1_000)) waits.waitingFor(clock.now() < 33_000 ? 'n2' : 'n3');
  expect(times).toEqual([2_000, 32_000, 34_000]);
});

test('a step of every start is logged as information for 30 seconds, and then as a warning', () => {
  const { clock } = manualTime();
  const lines: string[] = [];
  const waits = new WaitLog(clock, (level) => lines.push(`${level} at ${clock.now()}`), 'n1');
  for (; clock.now() < 40_000; clock.stall(1_000)) waits.expecting(clock.now() < 30_000 ? 'a leader' : 'the log');
  expect(lines).toEqual(['info at 2000', 'warn at 30000']);
});

test('a problem late in a start is logged only once it has lasted for 2 seconds', () => {
  const { clock } = manualTime();
  const warnings: number[] = [];
  const waits = new WaitLog(clock, (level) => level === 'warn' && warnings.push(clock.now()), 'n1');
  for (clock.stall(5_000); clock.now() < 12_000; clock.stall(1_000)) {
    if (clock.now() === 7_000) {
      waits.expecting('a leader');
    } else {
      waits.waitingFor('a leader', 'n2: connection refused');
    }
  }
  expect(warnings).toEqual([10_000]);
});
