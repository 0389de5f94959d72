import { describe, expect, test } from 'vitest';
import { ManualClock } from '../../src/driver/index.ts';
import { areConsistent } from '../../src/replicated/shards/restore-check.ts';
import { shardOf } from '../../src/replicated/shards/store.ts';
import { deadlineIn, interrupted, pause } from '../../src/service/deadline.ts';
import { Coordinator } from '../../src/shards/coordinator.ts';
import type { Links } from '../../src/shards/links.ts';
import { acceptDataLoss } from '../../src/shards/maintenance.ts';
import { Recovery } from '../../src/shards/recovery.ts';
import { decodeValue } from '../../src/values/values.ts';
import { openShard, PlainShard } from './plain-shard.ts';

const TRANSACTION = { id: '', home: 2, deadline: { ms: 100, clockEpoch: 0 }, timeoutMs: 100 };
const EXPIRED = { type: 'refused', reason: 'expired' };

/** `cy` and `dan` are on shard 0, `fay` is on shard 1, and `ada` on shard 2. */
function threeShards() {
  const shards = [0, 1, 2].map((shard) => new PlainShard(openShard(shard, 3)));
  const [first, second, home] = shards;
  const clock = new ManualClock();
  const sent: string[] = [];
  const links: Links = {
    shardCount: 3,
    clock,
    signal: new AbortController().signal,
    async send(shard, { kind, name, args }) {
      sent.push(name);
      return shards[shard][kind](name, ...args);
    },
  };
  const recoveries = shards.map((_, shard) => new Recovery(links, shard));
  return {
    first,
    second,
    home,
    clock,
    links,
    sent,
    lock: (key = 'cy', place = null, transaction = TRANSACTION) =>
      shards[shardOf(key, 3)].call('$lock', [key], place, transaction),
    commit(...held) {
      const keys = [...held.map(({ values }) => values[0][0]), 'ada'];
      return home.call(
        'append',
        keys,
        null,
        held,
        keys.map(() => 1),
      );
    },
    async recover(shard: number, pendingVersion = 0) {
      const summary = shards[shard].query('$summary');
      sent.length = 0;
      recoveries[shard].observe(summary);
      recoveries[shard].act(summary, pendingVersion);
      await clock.settle();
      return sent.filter((name) => name !== '$summary');
    },
  };
}

describe('the home', () => {
  test.each([
    [{ now: 100 }, { type: 'committed' }, 'undecided'],
    [{ now: 101 }, EXPIRED, null],
    [{ clockEpoch: 1 }, EXPIRED, null],
  ])('at %o, it answers a commit with %o and recovery with %s', (time, reply, resolution) => {
    const { home, lock, commit } = threeShards();
    const held = lock();
    Object.assign(home.context, time);
    expect(home.call('$resolve', held, false)).toBe(resolution);
    expect(commit(held)).toMatchObject(reply);
  });

  test.each([
    [{ ms: 120_000, clockEpoch: 0 }, 1],
    [{ ms: 120_001, clockEpoch: 0 }, 0],
    [{ ms: 100, clockEpoch: 1 }, 0],
  ])('for the deadline %o, it stores %i decisions', (deadline, count) => {
    const { home, lock, commit } = threeShards();
    const held = lock('cy', null, { ...TRANSACTION, deadline });
    commit(held);
    expect([home.call('$resolve', held, true)?.length ?? 0, home.state.decisions.size]).toEqual([count, count]);
  });

  test('it refuses a commit after a commit, a failure or a forced abort, also after a sweep', () => {
    const { home, lock, commit } = threeShards();
    const [committed, failed, aborted] = ['cy', 'dan', 'fay'].map((key) => lock(key));
    commit(committed);
    expect(() => home.call('append', ['dan', 'ada'], null, [failed], [1, 1], true)).toThrow('failed');
    home.call('$resolve', aborted, true);
    home.call('$sweep');
    for (const held of [committed, failed, aborted]) expect(commit(held)).toEqual(EXPIRED);
  });

  test('it keeps the writes for each shard and ticket until that lock is known to be gone', () => {
    const { second, home, lock, commit } = threeShards();
    const cy = lock();
    const fay = lock('fay', null, cy.transaction);
    commit(cy, fay);
    const owed = () => [cy, fay].map((held) => home.call('$resolve', held, false)?.[0][0]);
    expect(home.call('$resolve', { ...cy, ticket: 9 }, false)).toBeNull();
    expect(second.call('$resolve', cy, true)).toBe('undecided');
    home.call('$forget', 0, 0, []);
    home.call('$forget', 0, 1, [cy.ticket]);
    expect(owed()).toEqual(['cy', 'fay']);
    home.call('$forget', 0, 1, []);
    expect(owed()).toEqual([undefined, 'fay']);
  });

  test.each([2 ** 31, 2 ** 32])('it commits and forgets transactions whose numbers pass %i', (boundary) => {
    const { first, home, lock, commit } = threeShards();
    first.context.index = boundary - 3;
    first.state.finished[2] = boundary - 2;
    home.state.committed[0] = boundary - 2;
    for (const sequence of [boundary - 1, boundary, boundary + 1]) {
      const held = lock();
      const [part] = commit(held).parts;
      home.call('$forget', 0, sequence - 1, []);
      first.call('$finish', held.ticket, home.call('$resolve', held, false));
      home.call('$forget', 0, sequence, []);
      expect([part.sequence, first.state.finished[2]]).toEqual([sequence, sequence]);
      expect(home.call('$resolve', held, false)).toBeNull();
    }
    expect(decodeValue(lock().values[0][1])).toEqual([1, 1, 1]);
  });

  test('it does not run a query on values of another state version', () => {
    const { home } = threeShards();
    expect(home.query('read', ['ada'], { ...home.call('$read', ['ada'], null, []), stateVersion: 2 })).toBeNull();
  });
});

describe('a participant', () => {
  test.each([
    ['$lock', ['ada'], null, TRANSACTION],
    ['$lock', 'cy', null, TRANSACTION],
    ...[{ id: 1 }, { home: 0 }, { home: 3 }, { deadline: {} }, { timeoutMs: 60_001 }].map((wrong) => [
      '$lock',
      ['dan'],
      null,
      { ...TRANSACTION, ...wrong },
    ]),
    ['$finish', 1, [['dan', null]]],
    ['$finish', 1, [['cy', 'text']]],
    ['append', ['dan', 'ada'], null, null, [1, 1]],
  ])('the invalid request %s %j %j %j changes nothing', (...request) => {
    const { first, lock } = threeShards();
    lock();
    const before = structuredClone(first.state);
    expect(() => first.call(...request)).toThrow(/must be|does not own/);
    expect(first.state).toEqual(before);
  });

  test('it ignores a repeated finish after the key was locked again', () => {
    const { first, lock, commit } = threeShards();
    const [{ ticket, writes }] = commit(lock()).parts;
    first.call('$finish', ticket, writes);
    lock();
    first.call('$finish', ticket, writes);
    expect([first.state.locks.size, first.state.finished]).toEqual([1, [0, 0, 1]]);
  });

  test('it grants locks in order of arrival, and drops a waiter after three sweeps', () => {
    const { first, lock } = threeShards();
    const [holder, dead, next] = [lock(), lock(), lock()];
    expect([dead.ahead, next.ahead, lock('dan').type]).toEqual([0, 1, 'held']);
    first.call('$finish', holder.ticket, null);
    expect(decodeValue(first.call('append', ['cy'], null, null, [1]))).toEqual([[1]]);
    for (const type of ['blocked', 'blocked', 'held']) {
      first.call('$sweep');
      expect(lock('cy', next.place).type).toBe(type);
    }
  });

  test('it queues at most 1,000 calls', () => {
    const { first, lock } = threeShards();
    lock();
    for (let place = 100; place < 1_100; place++) first.state.waiters.set(place, { keys: ['cy'], idleSweeps: 0 });
    lock('cy', 5);
    lock('cy', 5);
    expect([first.state.waiters.size, first.state.waiters.has(1_099)]).toEqual([1_000, false]);
  });

  test.each([
    [true, true, 'refused'],
    [true, false, 'held'],
    [false, true, 'held'],
  ])('with a migration pending (%s) and agreed (%s), a lock is %s', (isPending, isAgreed, type) => {
    const { first, lock } = threeShards();
    first.context.isMigrationPending = isPending;
    first.call('$announceMigration', 2, isAgreed);
    expect(lock().type).toBe(type);
  });
});

describe('recovery', () => {
  test('it aborts an overdue transaction although the clock of its home stands still', async () => {
    const { clock, lock, commit, recover } = threeShards();
    const held = lock();
    expect(await recover(0)).toEqual([]);
    clock.advance(100);
    expect(await recover(0)).toEqual(['$resolve']);
    clock.advance(1);
    lock();
    expect(await recover(0)).toEqual(['$resolve', '$sweep', '$finish']);
    expect(commit(held)).toEqual(EXPIRED);
  });

  test('it agrees to a migration once each other shard is ready for it or has migrated', async () => {
    const { first, links, recover } = threeShards();
    for (const shard of [0, 1]) await recover(shard, 2);
    expect(await recover(0, 2)).toEqual([]);
    const { send } = links;
    links.send = async (shard, ...rest) =>
      shard === 2 ? { migration: {}, status: { stateVersion: 2 } } : send(shard, ...rest);
    await recover(0, 2);
    expect(first.state.migration).toEqual({ version: 2, isAgreed: true });
  });

  test('C35: a home keeps the writes that it commits after reading a participant’s locks', async () => {
    const { first, home, links, lock, commit, recover } = threeShards();
    const [finished] = commit(lock()).parts;
    first.call('$finish', finished.ticket, finished.writes);
    const { send } = links;
    links.send = (shard, request, deadline) => {
      if (request.name === '$forget') commit(lock());
      return send(shard, request, deadline);
    };
    expect(await recover(2)).toContain('$forget');
    const [held] = first.query('$summary').locks;
    first.call('$finish', held.ticket, home.call('$resolve', { ...held, shard: 0 }, true));
    expect(decodeValue(first.query('read', ['cy'], null))).toEqual([[1, 1]]);
  });

  test('restored shards change nothing until they have compared their transactions', async () => {
    const { first, home, lock, commit, recover } = threeShards();
    const held = lock();
    const [{ writes }] = commit(held).parts;
    commit(lock('fay'));
    first.context.clusterId = 'restored';
    first.call('$finish', held.ticket, writes);
    expect([first.state.locks.size, lock('dan').reason]).toEqual([1, 'opening']);
    expect((await recover(2)).filter((name) => name === '$forget')).toHaveLength(1);
    home.context.clusterId = 'restored';
    expect(home.call('$resolve', held, true)).toBe('undecided');
    for (const shard of [0, 2]) await recover(shard);
    first.call('$open', [2]);
    expect([first.state.isOpen, home.state.isOpen]).toEqual([true, true]);
  });

  test('backups from different moments match only if no transaction is partly lost', () => {
    const { first, home, lock, commit } = threeShards();
    const backUp = () => [first.query('$summary'), home.query('$summary')];
    const backups = [backUp()];
    const [{ ticket, writes }] = commit(lock()).parts;
    backups.push(backUp());
    first.call('$finish', ticket, writes);
    home.call('$forget', 0, 1, []);
    backups.push(backUp());
    expect(backups.map(([participant]) => backups.map(([, other]) => areConsistent(participant, other)))).toEqual([
      [true, false, false],
      [true, true, false],
      [false, true, true],
    ]);
  });

  test('accepting a loss between two closed shards recounts once, and keeps what other shards are owed', async () => {
    const { first, home, links, clock, sent, lock, commit, recover } = threeShards();
    for (const key of ['cy', 'fay']) commit(lock(key));
    Object.assign(first.state, openShard(0, 3), { isOpen: false });
    home.state.isOpen = false;
    for (const shard of [0, 2]) await recover(shard);
    expect(await recover(0)).toEqual([]);
    void acceptDataLoss(links, deadlineIn(clock, 1_000));
    await clock.settle();
    expect(sent.filter((name) => name === '$recount')).toHaveLength(1);
    home.call('$forget', 1, 0, []);
    for (const shard of [0, 2]) await recover(shard);
    expect(home.query('$summary')).toMatchObject({ isOpen: true, owed: [{ shard: 1 }] });
  });
});

describe('a caller', () => {
  const append = { kind: 'call', name: 'append', args: [[1, 1]] } as const;

  test.each([
    ['$lock', true, 'NotApplied', null],
    ['append', true, 'OutcomeUnknown', [[1]]],
    ['append', false, 'OutcomeUnknown', [[]]],
  ])('if %s gets no reply (applied: %s), it reports %s', async (lost, isApplied, name, value) => {
    const { first, links, clock } = threeShards();
    const send: Links['send'] = async (shard, request, deadline) => {
      if (request.name !== lost) return links.send(shard, request, deadline);
      if (isApplied) await links.send(shard, request, deadline);
      throw interrupted('aborted', true);
    };
    const coordinator = new Coordinator({ ...links, send }, 100);
    await expect(coordinator.run(['cy', 'ada'], append, deadlineIn(clock, 100))).rejects.toMatchObject({
      name,
      code: 'aborted',
    });
    await coordinator.drain();
    const result = first.query('read', ['cy'], null);
    expect(result && decodeValue(result)).toEqual(value);
  });

  test('it gives each participant its own writes, from the arguments at the time of the call', async () => {
    const { links, clock } = threeShards();
    const coordinator = new Coordinator(links, 100);
    const run = (request) => coordinator.run(['ada', 'fay', 'cy'], request, deadlineIn(clock, 100));
    const elements = [1, 2, 3];
    const call = run({ ...append, args: [elements] });
    elements.fill(0);
    await call;
    expect(await run({ kind: 'query', name: 'read', args: [] })).toEqual([[1], [2], [3]]);
  });

  test('it asks for the time of the home again after 2 seconds without a commit', async () => {
    const { links, clock, sent } = threeShards();
    const coordinator = new Coordinator(links, 100);
    for (const [idleMs, firstRequest] of [
      [0, '$time'],
      [2_000, '$lock'],
      [2_001, '$time'],
    ] as const) {
      clock.advance(idleMs);
      await coordinator.run(['cy', 'ada'], append, deadlineIn(clock, 100));
      expect(sent.splice(0)[0]).toBe(firstRequest);
    }
  });

  test('a slow caller is not starved by fast ones on the same keys', async () => {
    const { links, clock } = threeShards();
    const completed = [0, 0, 0, 0, 0];
    const callRepeatedly = async (latencyMs: number, caller: number) => {
      const send: Links['send'] = (...request) => pause(clock, latencyMs).then(() => links.send(...request));
      const coordinator = new Coordinator({ ...links, send }, 5_000);
      for (; ; completed[caller]++) await coordinator.run(['fay', 'cy'], append, deadlineIn(clock, 5_000));
    };
    [10, 10, 10, 10, 50].forEach(callRepeatedly);
    for (let ms = 0; ms < 2_500; ms += 10) {
      clock.advance(10);
      await clock.settle();
    }
    expect(Math.min(...completed)).toBeGreaterThan(2);
    expect(Math.max(...completed) - Math.min(...completed)).toBeLessThanOrEqual(1);
  });
});

test('pages list every key once, even if the last key of a page is deleted', () => {
  const shard = new PlainShard(openShard(0, 1));
  const keys = Array.from({ length: 2_100 }, (_, i) => `key ${i}`);
  for (let i = 0; i < keys.length; i += 100)
    shard.call('append', keys.slice(i, i + 100), null, null, Array(100).fill(1));
  const pages: string[][] = [];
  do {
    const after = pages.at(-1)?.at(-1) ?? null;
    for (const bucket of shard.state.buckets.values()) bucket.delete(after);
    pages.push(shard.query('$page', after).values.map(([key]) => key));
  } while (pages.at(-1)!.length > 0);
  expect(pages.map(({ length }) => length)).toEqual([1_000, 1_000, 100, 0]);
  for (let i = 0; i < 4; i++) expect(shard.query('$page', pages[2][i]).values[0][0]).toBe(pages[2][i + 1]);
  expect(pages.flat().sort()).toEqual(keys.sort());
});
