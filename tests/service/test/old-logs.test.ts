/** Logs and backups from below the format floor replay by the rules of their level. `tests/released` has frozen ones. */
import { describe, expect, test } from 'vitest';
import { BUILT_INS } from '../../../packages/core/src/replicated/definition.ts';
import { MANUAL, refusal, unsupported } from './deployment.ts';
import { currencies, first, fragile, withFee } from './ledger.ts';
import { clusterAtLevel } from './old-level.ts';
import { PROTOCOL_NAMES } from './scenario.ts';
import { counter, IDS } from './virtual-cluster.ts';

type OldCluster = Awaited<ReturnType<typeof clusterAtLevel>>;

const withAdd = (add: (state: typeof counter.state, n: number) => unknown) => ({
  commands: { ...counter.commands, add },
});
const tokenFrom = async (s: OldCluster) => (await s.run(s.member('n1').call.context()))[0]!;
const stateOf = (s: OldCluster) => s.run(s.member('n1').read((state): unknown => state));

describe.each(PROTOCOL_NAMES)('a restored backup of level 1 on %s', (protocol) => {
  test('raises this.index, whichever flush of its first start is cut short by a crash', async () => {
    const s = await clusterAtLevel(protocol, 1);
    const backup = await s.backUp('n1');
    for (let flushes = 0, isReady = false; !isReady; flushes++) {
      const options = await s.restore(backup, 'second');
      const starting = s.startInBackground('n1', options);
      await null;
      s.storage('n1').hang(flushes);
      await s.advance(700);
      isReady = starting.isReady;
      await s.run(s.start('n1', options));
      expect(await tokenFrom(s), `after ${flushes} flushes`).toBeGreaterThan(1e14);
    }
  });

  test('keeps its active versions', async () => {
    const s = await clusterAtLevel(protocol, 1, withFee);
    await s.call('deposit', 100);
    const restored = await s.restore(await s.backUp('n1'), 'second');
    await expect(s.run(s.start('n1', { ...restored, ...first }))).rejects.toMatchObject(refusal('version 2'));
    const db = await s.run(s.start('n1', { ...restored, ...MANUAL }));
    expect(await s.run(db.as(first).call.deposit(100))).toBe(198);
  });
});

test('a new version on a log of level 1 is activated by the rules of a release', async () => {
  const s = await clusterAtLevel('Raft', 1, first);
  const [db] = await s.upgrade({ ...withFee, ...MANUAL });
  const deposit = () => s.run(db!.as(first).call.deposit(100));
  expect(await deposit()).toBe(100);
  await s.run(db!.activate());
  expect(await deposit()).toBe(199);
});

describe('a migration at level 4', () => {
  const migrated = { totals: new Map([['EUR', -7]]), migrations: 1 };

  /** All members have published the migration, which waits for the leader's entry. */
  async function pendingMigration() {
    const s = await clusterAtLevel('Raft', 4, first);
    await s.call('deposit', -7);
    await s.restartHeld(currencies);
    await s.publishCode();
    return s;
  }

  test.each([
    ['is in the log', { type: 'migrate' }],
    ['has failed', { type: 'failMigration', error: 'out of luck' }],
    ['has not started', { type: 'check' }],
  ])('that %s runs exactly once', async (_, entry) => {
    const s = await pendingMigration();
    await s.append(entry);
    await s.upgrade(currencies);
    await s.until(() => s.member('n1').status().release!.active.stateVersion === 2);
    expect(await stateOf(s)).toEqual(migrated);
  });

  test('that has not started waits for a member that is down, while the others serve', async () => {
    const s = await pendingMigration();
    const [db] = await s.upgrade(currencies, ['n1', 'n2']);
    expect(await s.run(db!.as(first).call.deposit(0))).toBe(-7);
    expect(s.health('n1').warnings).toMatchObject([{ code: 'migration-pending' }]);
    await s.run(s.start('n3', currencies));
    expect(await stateOf(s)).toEqual(migrated);
  });

  test('stops a member on which its entry throws', async () => {
    const s = await pendingMigration();
    await s.append({ type: 'migrate' });
    await expect(s.run(s.start('n3', fragile))).rejects.toThrow('succeeded on the leader, but failed here');
  });
});

test('below level 5, a result that is nested too deeply fails its call', async () => {
  const nested = () => JSON.parse('['.repeat(600) + ']'.repeat(600));
  const s = await clusterAtLevel('Raft', 4, withAdd(nested));
  await expect(s.call('add')).rejects.toThrow('nested deeper than 500 levels. Use JSON values');
  const [db] = await s.upgrade();
  expect(await s.run(db!.call.add(0))).toEqual(nested());
});

test('a built-in command is rejected below level 5, and runs from then on', async () => {
  const s = await clusterAtLevel('Raft', 4, { [BUILT_INS]: new Map([['builtIn', () => 'ran']]) });
  await expect(s.call('builtIn')).rejects.toMatchObject(unsupported('builtIn'));
  await s.append({ type: 'raiseLevel', level: 5 });
  expect(await s.call('builtIn')).toBe('ran');
});

describe('a replay with an edited command', () => {
  const EDITED = withAdd((state, n) => (state.count += n + 5));

  async function checkedAt(level: number) {
    const s = await clusterAtLevel('Raft', level);
    await s.call('add', 10);
    await s.check();
    await s.upgrade({}, ['n1', 'n2']);
    return s;
  }

  test('only warns after a check of level 2', async () => {
    const s = await checkedAt(2);
    await s.run(s.start('n3', EDITED));
    expect(s.health('n3').warnings).toMatchObject([{ code: 'replay-mismatch' }]);
  });

  test.each([3, 5])('is refused after a check of level %i, and the previous code still starts', async (level) => {
    const s = await checkedAt(level);
    await expect(s.run(s.start('n3', EDITED))).rejects.toMatchObject({ cause: { code: 'replay-mismatch' } });
    expect(await s.run((await s.run(s.start('n3'))).query.count())).toBe(10);
  });
});

test('a replay that fails a check of level 5 only for its shared objects waits for the floor, and then serves', async () => {
  const plan = { text: 'x'.repeat(400) };
  const storing = withAdd((state) => (state.count = state.things.push(plan)));
  const s = await clusterAtLevel('Raft', 5, storing);
  await s.call('add');
  await s.backUp('n3'); // Its snapshot no longer shares the constant with later calls.
  await s.call('add');
  await s.check();

  await s.restartHeld({}, ['n3']);
  await s.advance(5_000);
  expect(s.health('n3').reasons).toMatchObject([{ code: 'excluded' }]);
  expect(s.logs).toContainEqual(expect.stringMatching(/^waiting for format level 8.*"node":"n3"/));
  await s.upgrade();
  for (const id of IDS) expect(await s.run(s.member(id).query.count())).toBe(2);
});

test('without a record of its fields, a cluster only warns about a missing one, and refuses later additions', async () => {
  const added = { state: { ...counter.state, next: 1 } };
  const s = await clusterAtLevel('Raft', 5);
  await s.upgrade(added);
  await s.advance(500);
  expect(s.logs).toContainEqual(expect.stringMatching(/lacks state.next, because the state option.*field-missing/));

  await s.run(s.start('n1', added));
  await expect(s.run(s.start('n1', { state: { ...added.state, limit: 9 } }))).rejects.toThrow('lacks state.limit, bec');
});
