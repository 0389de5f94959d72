import { ManualClock } from '@dsys/core/driver';
import type { DefinedSharded } from '@dsys/core/shards';
import * as paxos from '@dsys/paxos/shards-testing';
import * as raft from '@dsys/raft/shards-testing';
import { expect, test } from 'vitest';
import { shardReplayOf } from '../../../packages/core/src/service/testing/replay-shard.ts';
import { bank, bankInCents } from '../sharded-bank.ts';
import { shardedBank } from './sharded-cluster.ts';
import { virtualTime } from './virtual-cluster.ts';

const withPoints = { ...bank, initial: () => ({ balance: 0, points: 0 }) };
const withBonus = { ...bank, initial: () => ({ balance: 10 }) };
const withNaN = { ...bankInCents, migrate: ({ ballance }) => ({ cents: 100 * ballance }) };
const withUuids = { ...bankInCents, migrate: () => ({ cents: 0, id: crypto.randomUUID() }) };

function rehearse({ rehearseUpgrade }: Pick<typeof raft, 'rehearseUpgrade'>, to: DefinedSharded) {
  const clock = new ManualClock(1_000_000);
  const rehearsal = rehearseUpgrade({
    clock,
    from: bank,
    to,
    oldCalls: (db, round) => (round === 0 ? db.at('ada').deposit(100) : db.at('ada', 'bob').transfer(1)),
    newCalls: (db) => db.at('ada', 'cy').transfer(10),
  });
  return virtualTime(clock, []).run(rehearsal);
}

function dataOf({ node }) {
  const { log } = node.logView();
  const entries = Array.from({ length: log.lastIndex }, (_, i) => log.at(i + 1));
  return { openSnapshot: null, entries: entries.filter(({ kind }) => kind === 'command') };
}

test('a rehearsal migrates both shards, and returns all keys', async () => {
  expect(await rehearse(paxos, bankInCents)).toMatchObject({
    state: new Map(Object.entries({ ada: { cents: 7_300 }, bob: { cents: 700 }, cy: { cents: 2_000 } })),
    release: { stateVersion: 2 },
    rounds: 8,
  });
});

test.each([
  ['an edited initial value', withPoints, /initial\(\) differs.*stateVersion 2/],
  ['an edited initial value in previous', { ...bankInCents, previous: withPoints }, /initial\(\) differs/],
  ['a migration that loses data', withNaN, /key "ada".*state.cents \(NaN/],
  ['a migration with random IDs', withUuids, /migration to state version 2 is not deterministic/],
])('a rehearsal rejects %s', async (_, to, message) => {
  await expect(rehearse(raft, to)).rejects.toThrow(message);
});

test('an edit of the initial value is refused, until a migration stores it', async () => {
  const { cluster, db, run, advance, warnings } = await shardedBank({ shards: 1 });
  const restart = (definition: DefinedSharded) => run(cluster.shard(0).restart('n1', { definition }));
  await expect(restart(withPoints)).rejects.toThrow('lacks state.points');
  await expect(restart(withBonus)).rejects.toMatchObject({ name: 'StartupFailed', code: 'initial-changed' });

  // The migration is also the remedy if the earlier function cannot be restored.
  await restart({ ...withBonus, stateVersion: 2, previous: withBonus, migrate: (old) => old } as DefinedSharded);
  await advance(3_000);
  expect([warnings(0), await run(db.at('ada', 'new').balances())]).toEqual([[], [100, 10]]);
});

test.each([
  ['the clock', () => Date.now()],
  ['the year', () => new Date().getFullYear()],
  ['a coin toss', () => (Math.random() < 0.5 ? 1 : 2)],
  ['a random ID', () => crypto.randomUUID()],
])('an initial value that depends on %s only causes a warning', async (_, balance) => {
  const logs: string[] = [];
  const log = (level: string, message: string) => logs.push(`${level} ${message}`);
  const { cluster, run, warnings } = await shardedBank({ shards: 1, log });
  await run(cluster.shard(0).restart('n1', { definition: { ...bank, initial: () => ({ balance: balance() }) } }));
  expect(logs.filter((line) => /^warn .*initial\(\).*stateVersion 2/.test(line))).toHaveLength(1);
  expect(warnings(0)).toMatchObject([{ code: 'initial-changed' }]);
});

test("a replay returns a shard's migrated values, and rejects faulty releases", async () => {
  const { cluster, db, run } = await shardedBank();
  await run(db.at('ada', 'bob').transfer(30));
  const replay = (definition) => shardReplayOf(definition, bank)(dataOf(cluster.shard(1).member('n1')));
  expect((await replay(bankInCents)).state).toEqual(new Map([['bob', { cents: 3_000 }]]));
  await expect(replay(withPoints)).rejects.toMatchObject({ code: 'initial-changed' });
  await expect(replay(withNaN)).rejects.toThrow(/key "bob".*state.cents \(NaN/);
  const withProperty = { ...bankInCents, migrate: (old) => ({ cents: 0, old: Object.assign(new Map(), old) }) };
  await expect(replay(withProperty)).rejects.toThrow(/key "bob".*value.old cannot be stored/);
  await expect(replay(withUuids)).rejects.toThrow(/not deterministic.*bob/);
  const edited = { ...bank, commands: { ...bank.commands, transfer: bank.commands.deposit } };
  await expect(replay(edited)).rejects.toMatchObject({ code: 'replay-mismatch' });
});

test('a replay rejects a migration that was edited after it ran', async () => {
  const { cluster, run } = await shardedBank({ shards: 1, checkIntervalMs: 0 });
  const member = await run(cluster.shard(0).restart('n1', { definition: bankInCents }));
  await run(member.activate());
  const replay = (definition) => shardReplayOf(definition, undefined)(dataOf(member));
  expect((await replay(bankInCents)).state.get('ada')).toEqual({ cents: 10_000 });
  const edited = { ...bankInCents, migrate: () => ({ cents: 1 }) };
  await expect(replay(edited)).rejects.toMatchObject({ code: 'replay-mismatch' });
});
