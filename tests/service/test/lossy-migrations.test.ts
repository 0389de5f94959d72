/**
 * A migration that loses stored data fails, on clusters and in the tools that test a release. `migration-check.test.ts` in
 * `core` has the rules, and `ordinary-mistakes.extended.ts` follows the printed remedy.
 */
import { ManualClock } from '@dsys/core/driver';
import { FormatRange } from '@dsys/core/service/internal';
import { rehearseUpgrade } from '@dsys/raft/service-testing';
import { expect, test } from 'vitest';
import { handlersOf } from '../../../packages/core/src/replicated/definition.ts';
import { replayStored } from '../../../packages/core/src/service/testing/replay.ts';
import { bank } from '../sharded-bank.ts';
import { deployment, MANUAL } from './deployment.ts';
import { PROTOCOL_NAMES } from './scenario.ts';
import { shardedBank } from './sharded-cluster.ts';
import { IDS, virtualTime } from './virtual-cluster.ts';

const ONE = ['n1'];
const STORED = { users: ['ada'], cache: [] as string[] };
const previous = {
  state: STORED,
  commands: { remember: ({ cache }: typeof STORED) => cache.push('x') },
  queries: { all: (state: object) => state },
};
const release = (migrate: (state: typeof STORED) => unknown) => ({ ...previous, stateVersion: 2, previous, migrate });
const FORGETFUL = release(({ cache }) => ({ cache }));
const CLEARING = release((state) => ({ ...state, cache: [] }));
const DECLARED = { ...CLEARING, discards: { 2: ['state.cache'] } };

async function cluster(options: object = { ids: ONE }, protocol: (typeof PROTOCOL_NAMES)[number] = 'Raft') {
  const s = await deployment(protocol, { ...previous, ...options });
  return {
    ...s,
    remember: () => s.run(s.member('n1').as(previous).call.remember()),
    activate: () => s.run(s.member('n1').activate()),
    state: () => s.run(s.member('n1').as(previous).query.all()),
    warnings: () => s.health('n1').warnings.map(({ code, detail }) => `${code}: ${detail}`),
    data() {
      const { log } = s.member('n1').node.logView();
      const entries = Array.from({ length: log.lastIndex }, (_, i) => log.at(i + 1));
      return { openSnapshot: null, entries: entries.filter(({ kind }) => kind === 'command') };
    },
  };
}

test.each(PROTOCOL_NAMES)('on %s, a lossy migration fails despite activate(), until it is corrected', async (name) => {
  const s = await cluster({}, name);
  await s.deploy(FORGETFUL);
  await expect(s.activate()).rejects.toThrow(/state.users \(missing\).*missing spread.*discards: /);
  expect(await s.state()).toEqual(STORED);
  expect(s.warnings()).toEqual([expect.stringMatching(/^migration-failed: .*state.users \(missing\).*discards: /)]);

  await s.deploy(release((state) => ({ ...state, tags: [] })));
  expect([await s.state(), s.warnings()]).toEqual([{ ...STORED, tags: [] }, []]);
});

test('a loss of data that was stored after the deployment fails the activation, until discards lists it', async () => {
  const s = await cluster(MANUAL);
  await s.deploy(CLEARING);
  await s.remember();
  expect(s.warnings()).toEqual([]);
  await expect(s.activate()).rejects.toThrow('state.cache (emptied)');

  await s.deploy(DECLARED);
  await s.activate();
  expect([await s.state(), s.warnings()]).toEqual([STORED, []]);
});

test('a rename that converts its values is held while the old commands continue, until discards lists the old path', async () => {
  const s = await cluster();
  const migrate = ({ users, cache }: typeof STORED) => ({ cache, names: users.map((name) => name.toUpperCase()) });
  const converting = { ...release(migrate), state: { names: [], cache: [] } };
  await s.deploy(converting, ONE);
  expect(s.warnings()).toEqual([
    expect.stringMatching(/state.users \(missing\).*converts its values, list the old path/),
  ]);
  expect([await s.remember(), s.health('n1').ready]).toEqual([1, true]);

  await s.deploy({ ...converting, discards: { 2: ['state.users'] } }, ONE);
  await s.deploy(converting, ONE); // This member replays the activation.
  expect([await s.state(), s.warnings()]).toEqual([{ names: ['ADA'], cache: ['x'] }, []]);
});

test('a migration that forgets a new field fails, and its member still starts again', async () => {
  const s = await cluster();
  const next = { ...release((state) => state), state: { ...STORED, limit: 5 } };
  await s.deploy(next, ['n1', 'n1']);
  expect(s.warnings()).toEqual([expect.stringMatching(/migrate lacks state.limit.*Set every field.*omit it/)]);
  expect((await s.release()).active.stateVersion).toBe(1);
});

test('a migration that the log has activated is replayed without the check', async () => {
  const s = await cluster();
  await s.remember();
  await s.deploy(DECLARED, ONE);
  await s.deploy({ ...CLEARING, discards: undefined }, ONE);
  expect([await s.state(), s.warnings()]).toEqual([STORED, []]);
  expect((await replayStored(s.data(), handlersOf(CLEARING), null)).state).toEqual(STORED);
});

test('replayData rejects a lossy migration, and a new field without a migration', async () => {
  const s = await cluster();
  await s.remember();
  const replay = (definition: object) => replayStored(s.data(), handlersOf(definition), null);
  await expect(replay(CLEARING)).rejects.toThrow(/state.cache \(emptied\)\. Look for/);
  await expect(replay({ ...previous, state: { ...STORED, limit: 5 } })).rejects.toThrow('lacks state.limit');
  expect((await replay(DECLARED)).state).toEqual(STORED);
});

test('a rehearsal fails on a lossy migration', async () => {
  const clock = new ManualClock();
  const rehearsal = rehearseUpgrade({ from: previous, to: FORGETFUL, clock, oldCalls: () => undefined });
  await expect(virtualTime(clock, []).run(rehearsal)).rejects.toThrow('state.users (missing)');
});

test.each(PROTOCOL_NAMES)('on %s, a loss in any value of one shard stops all shards', async (protocol) => {
  const { cluster, db, run, balances, status } = await shardedBank({}, protocol);
  await run(Promise.all(['bob', 'cy', 'dan', 'eve', 'fay'].map((key) => db.at(key).deposit(1))));
  const deploy = (shard: number, definition: object) => run(cluster.shard(shard).restart('n1', { definition }));
  const migrate = (account: object, key: string) => (key === 'bob' ? { isClosed: true } : account);
  const lossy = { ...bank, stateVersion: 2, previous: bank, migrate };

  await deploy(1, lossy);
  const member = await deploy(0, lossy);
  await expect(run(member.activate())).rejects.toThrow(/shard 1 cannot migrate: key "bob".*state.balance \(missing\)/);
  expect(await balances()).toEqual([100, 1]);

  await run((await deploy(1, { ...lossy, discards: { 2: ['state.balance'] } })).activate());
  expect((await status())[1]).toMatchObject({ stateVersion: 2 });
});

test('a shard replays a migration that its log has activated without the check', async () => {
  const { cluster, run, status } = await shardedBank({ shards: 1 });
  const deploy = (definition: object) => run(cluster.shard(0).restart('n1', { definition }));
  const resetting = { ...bank, stateVersion: 2, previous: bank, migrate: () => ({ balance: 0 }) };
  await run((await deploy({ ...resetting, discards: { 2: ['state.balance'] } })).activate());

  await run(cluster.shard(0).crash('n1'));
  const member = await deploy(resetting);
  expect([(await status())[0].stateVersion, member.health()]).toMatchObject([2, { ready: true, warnings: [] }]);
});

test.each([
  ['has its own copy of', 7, false],
  ['shares', 6, true],
])("the state %s a constant in a migration's result at format level %i", async (_, level, isShared) => {
  const plan = { name: 'free' };
  const s = await cluster({ maxFormatLevel: new FormatRange(level) });
  const next = release((state) => ({ ...state, plan, same: plan }));
  await s.deploy(next);
  await s.activate();
  await s.run(Promise.all(IDS.map(s.crash)));
  await s.run(Promise.all(IDS.map((id) => s.start(id, { ...next, maxFormatLevel: undefined })))); // They replay it.
  await s.advance(200);

  for (const id of IDS) {
    const state = s.replica(id).runner!.state as Record<string, unknown>;
    expect([state.plan === plan, state.plan === state.same]).toEqual([isShared, true]);
  }
});
