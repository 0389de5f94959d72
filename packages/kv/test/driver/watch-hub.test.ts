import { ManualClock } from '@dsys/core/driver';
import { describe, expect, test, vi } from 'vitest';
import { Scheduler } from '../../src/driver/scheduler.ts';
import { WatchHub } from '../../src/driver/watches/watch-hub.ts';
import { bytes, del, Machine, put, snapshotOf, text, txn } from '../store/harness.ts';

function setUp(maxQueueBytes = 2 ** 20) {
  const [machine, clock] = [new Machine({ leafSize: 256 }), new ManualClock()];
  const hub = new WatchHub(machine.store, clock, new Scheduler(clock), { maxQueueBytes, stallTimeoutMs: 1_000 });
  machine.onChanged = () => hub.update(machine.store);
  const watch = (more = {}) => hub.open({ key: bytes('a'), end: bytes('z'), ...more });
  const settle = () => {
    while (clock.turn() > 0);
  };
  /** Returns the next batch as text. */
  async function next(watcher) {
    const batch = watcher.next();
    settle();
    return (await batch).changes.map(({ type, entry, previous }) =>
      [entry.modRevision, type, text(entry.key), previous && text(previous.value)].join(' ').trim(),
    );
  }
  return { machine, clock, hub, watch, next, settle };
}

test('K5: a watch from the past reports the history and then new changes, each once', async () => {
  const { machine, watch, next } = setUp();
  machine.run(put('a', '1'));
  machine.run(put('z', 'outside'));
  const watcher = watch({ fromRevision: 1, previous: true });
  machine.run(put('a', '2'));
  expect(await next(watcher)).toEqual(['2 put a', '4 put a 1']);
  machine.run(del('a'));
  expect(await next(watcher)).toEqual(['5 delete a 2']);
});

test('a watch of one key ignores others, but its progress advances', async () => {
  const { machine, watch, next } = setUp();
  const watcher = watch({ end: undefined, fromRevision: 3, noDeletes: true });
  for (const request of [put('a'), put('a'), put('aa'), del('a')]) machine.run(request);
  expect(watcher.progress).toBe(2);
  expect(await next(watcher)).toEqual(['3 put a']);
  expect(watcher.progress).toBe(5);
});

test('a watch from the past skips the history only if its single key has not changed since', async () => {
  const { machine, watch, next } = setUp();
  for (const request of [put('a'), put('b'), put('c'), del('c')]) machine.run(request);
  const watchKey = (key: string, fromRevision: number) => watch({ key: bytes(key), end: undefined, fromRevision });
  const [unchanged, future] = [watchKey('a', 3), watchKey('a', 7)];
  expect(unchanged.progress).toBe(5);
  expect(await next(watchKey('a', 2))).toEqual(['2 put a']);
  expect(await next(watchKey('c', 5))).toEqual(['5 delete c']);
  expect(await next(watch({ fromRevision: 5 }))).toEqual(['5 delete c']);
  machine.store.compact(4);
  expect(watchKey('a', 4).progress).toBe(5);
  await expect(next(watchKey('a', 3))).rejects.toMatchObject({ code: 'compacted' });
  for (const request of [put('a'), del('a')]) machine.run(request);
  expect([await next(unchanged), await next(future)]).toEqual([['6 put a', '7 delete a'], ['7 delete a']]);
});

test('K6: a full queue holds whole revisions, and the watch continues from the history', async () => {
  const { machine, hub, watch, next } = setUp(1);
  const watcher = watch();
  for (let i = 0; i < 3; i++) machine.run(txn(put('a'), put('b')));
  expect(hub.queuedBytes).toBeLessThan(200);
  for (const revision of [2, 3, 4]) expect(await next(watcher)).toEqual([`${revision} put a`, `${revision} put b`]);
  expect(hub.queuedBytes).toBe(0);
});

test('each watch receives its own bytes, unless it shares them by choice', async () => {
  const { machine, hub, watch } = setUp();
  machine.run(put('a', 'old'));
  const sharing = () => hub.open({ key: bytes('a'), end: bytes('z'), previous: true }, true);
  const watchers = [watch({ previous: true }), sharing(), watch({ previous: true }), sharing()];
  machine.run(put('a', 'new'));
  const [first, ...others] = await Promise.all(watchers.map(async (each) => (await each.next())!.changes[0]!));
  for (const { key, value } of [first!.entry, first!.previous!]) for (const each of [key, value]) each.fill(0);
  for (const { entry, previous } of others)
    expect([entry.key, entry.value, previous!.value].map(text)).toEqual(['a', 'new', 'old']);
  expect(others[0]).toBe(others[2]);
  expect(others[1]).not.toBe(others[0]);
});

test('a watch that fills its queue during a dispatch continues after the last dispatched revision', async () => {
  const { machine, hub, watch, next } = setUp(1);
  const watcher = watch();
  machine.onChanged = () => {};
  for (const key of 'abc') machine.run(put(key));
  hub.update(machine.store);
  expect(await next(watcher)).toEqual(['2 put a']);
  expect(watcher.progress).toBe(2);
  expect([await next(watcher), await next(watcher)]).toEqual([['3 put b'], ['4 put c']]);
});

test('a stalled watch is cancelled with the first revision that it did not deliver', async () => {
  const { machine, clock, hub, watch, next } = setUp(1);
  const watcher = watch();
  machine.run(put('a'));
  await next(watcher);
  machine.run(put('b'));
  machine.run(put('c'));
  clock.advance(1_000);
  expect([hub.queuedBytes, hub.watchers.size]).toEqual([0, 0]);
  await expect(watcher.next()).rejects.toMatchObject({ code: 'watch-stalled', resumeRevision: 3 });
});

test('K7: a watch behind the compaction point delivers its queue, and then fails', async () => {
  const { machine, watch, next } = setUp(1);
  const watcher = watch();
  for (const key of 'abc') machine.run(put(key));
  machine.apply({ type: 'compact', revision: 4 });
  expect(await next(watcher)).toEqual(['2 put a']);
  await expect(next(watcher)).rejects.toMatchObject({ code: 'compacted', compactRevision: 4 });
});

test('a watch from the compaction point itself reports its deletes', async () => {
  const { machine, watch, next } = setUp();
  machine.run(put('a', '1'));
  machine.run(del('a'));
  machine.apply({ type: 'compact', revision: 3 });
  machine.store.reclaim(100);
  expect(await next(watch({ fromRevision: 3, previous: true }))).toEqual(['3 delete a']);
});

test('K8: a huge revision is dispatched in slices, survives compaction, and arrives as one batch', async () => {
  const { machine, clock, watch, next } = setUp();
  for (let i = 0; i < 10_000; i++) machine.store.put(bytes(`k${i}`), bytes('v'), 0n);
  machine.onChanged();
  const watcher = watch({ previous: true });
  machine.run(del('a', 'z'));
  expect([clock.pending.turns, watcher.progress]).toEqual([1, 2]);
  machine.run(put('zz'));
  machine.apply({ type: 'compact', revision: 4 });
  machine.store.reclaim(100_000);
  const changes = await next(watcher);
  expect([changes.length, changes.at(-1)]).toEqual([10_000, '3 delete k9999 v']);
});

test('K9: a watch continues across a snapshot install', async () => {
  const { machine, watch, next } = setUp();
  const leader = new Machine();
  const watcher = watch();
  for (const each of [machine, leader]) each.run(put('a'));
  leader.run(put('b'));
  leader.run(del('a'));
  expect(await next(watcher)).toEqual(['2 put a']);
  await machine.restore(snapshotOf(leader.store));
  machine.run(put('c'));
  expect(await next(watcher)).toEqual(['3 put b', '4 delete a', '5 put c']);
});

test('many unread watches from the past share one bound', () => {
  const { machine, hub, watch, settle } = setUp(1_000);
  for (let i = 0; i < 20; i++) machine.run(put('a', 'x'.repeat(100)));
  for (let i = 0; i < 1_000; i++) watch({ fromRevision: 1 });
  settle();
  expect(hub.queuedBytes).toBeLessThan(66_000);
});

test('watches that replay a large revision do not hold a copy of it at the same time', async () => {
  const { machine, clock, hub, watch } = setUp(1_000);
  for (let i = 0; i < 5_000; i++) machine.store.put(bytes(`k${i}`), bytes(''), 0n);
  machine.onChanged();
  const batches = Array.from({ length: 5 }, () => watch({ fromRevision: 2 }).next());
  while (clock.turn() > 0) expect(hub.queuedBytes).toBeLessThan(5_000 * 110);
  for (const batch of batches) expect((await batch)?.changes).toHaveLength(5_000);
});

describe.each(['new changes', 'the history'])('a watch of %s', (source) => {
  test.each([
    [{ key: bytes('b'), end: undefined }, ['3 put b', '5 put b', '6 delete b']],
    [{ key: bytes('b'), end: bytes('c'), noDeletes: true, previous: true }, ['3 put b', '5 put b 1']],
    [{ key: bytes('b'), end: bytes('\0'), noPuts: true }, ['6 delete b', '6 delete c']],
  ])('applies its range and filters (%#)', async (request, expected) => {
    const { machine, watch, next } = setUp();
    const early = source === 'new changes' ? watch(request) : null;
    for (const key of 'abcb') machine.run(put(key, '1'));
    machine.run(del('a', 'z'));
    expect(await next(early ?? watch({ ...request, fromRevision: 2 }))).toEqual(expected);
  });
});

test('a key that is deleted and created in one revision has no previous entry', async () => {
  const { machine, watch, next } = setUp();
  machine.run(put('a', '1'));
  const watcher = watch({ previous: true });
  machine.run(txn(del('a', '\0'), put('a')));
  expect(await next(watcher)).toEqual(['3 delete a 1', '3 put a']);
});

test('closing a watch ends its pending read, drops its queue, and spares other watches of the key', async () => {
  const { machine, hub, watch, next } = setUp();
  const [reading, unread, other] = [0, 1, 2].map(() => watch({ end: undefined }));
  const pending = reading.next();
  await expect(reading.next()).rejects.toThrow(/previous next/);
  reading.close();
  machine.run(put('a'));
  unread.close();
  expect(await unread.next()).toBeNull();
  machine.run(put('a'));
  expect([await pending, await next(other)]).toEqual([null, ['2 put a', '3 put a']]);
  other.close();
  other.close();
  expect([hub.queuedBytes, hub.watchers.size]).toEqual([0, 0]);
});

test('a change is tested only against the open watches whose ranges contain its key', () => {
  const { machine, watch } = setUp();
  const watchers = ['ab', 'bc', 'cd', 'ad', 'bc'].map(([key, end]) => watch({ key: bytes(key!), end: bytes(end!) }));
  const spies = watchers.map((watcher) => vi.spyOn(watcher, 'matches'));
  watchers.at(-1)!.close();
  machine.run(put('b'));
  expect(spies.map(({ mock }) => mock.calls.length)).toEqual([0, 1, 0, 1, 0]);
});

test('when the hub closes, a watch delivers its queue before the error', async () => {
  const { machine, clock, hub, watch } = setUp(1);
  const watcher = watch();
  machine.run(put('a'));
  hub.close(new Error('closed'));
  clock.advance(1_000);
  expect(await watcher.next()).toMatchObject({ revision: 2, changes: [{ type: 'put' }] });
  await expect(watcher.next()).rejects.toThrow('closed');
});

test.each([
  [196, 0],
  [197, 2],
])('with a limit of %i bytes, an unread change of 196 bytes leaves %i of two watches open', (maxQueueBytes, open) => {
  const { machine, clock, hub, watch, settle } = setUp(maxQueueBytes);
  machine.run(put('a', '1'));
  watch({ previous: true });
  machine.run(put('a', '2'));
  watch({ previous: true, fromRevision: 3 });
  settle();
  clock.advance(1_000);
  expect(hub.watchers.size).toBe(open);
});

test('when the shared bound is reached, a watch is served only on demand, one revision at a time', async () => {
  const { machine, clock, hub, watch, next, settle } = setUp(1_000);
  watch({ end: undefined });
  machine.run(put('a', 'x'.repeat(64_000 - 97)));
  for (const key of 'bc') machine.run(put(key));
  const watcher = watch({ fromRevision: 3 });
  settle();
  expect(hub.queuedBytes).toBe(64_000);
  expect(await next(watcher)).toEqual(['3 put b']);
  clock.advance(1_000);
  expect(await next(watcher)).toEqual(['4 put c']);
});

describe('while a revision is read in slices', () => {
  const large = () => txn(...[...'abc'].map((key) => put(key, 'x'.repeat(300_000))));
  const ALL = ['2 put a', '2 put b', '2 put c'];

  test('a snapshot install neither repeats nor splits it', async () => {
    const { machine, watch, next, settle } = setUp();
    const watcher = watch();
    machine.run(large());
    await machine.restore(snapshotOf(machine.store), 2 ** 20);
    expect(await next(watcher)).toEqual(ALL);
    settle();
    machine.run(put('d'));
    expect(await next(watcher)).toEqual(['3 put d']);
  });

  test('a snapshot install ends the dispatch of the old store', async () => {
    const { machine, watch, next, settle } = setUp();
    watch();
    machine.run(large());
    await machine.restore(snapshotOf(machine.store), 2 ** 20);
    const watcher = watch();
    machine.run(put('d'));
    settle();
    machine.run(put('e'));
    expect(await next(watcher)).toEqual(['3 put d', '4 put e']);
  });

  test('a watch that closes leaves nothing behind', async () => {
    const { machine, clock, hub, watch, settle } = setUp();
    const live = watch();
    machine.run(large());
    live.close();
    settle();
    const replaying = [watch({ fromRevision: 2 }), watch({ fromRevision: 2 })];
    clock.turn();
    expect(hub.queuedBytes).toBe(2 * 300_097);
    for (const watcher of replaying) watcher.close();
    machine.apply({ type: 'bump', by: 1 });
    settle();
    for (const watcher of [live, ...replaying]) expect([await watcher.next(), watcher.progress]).toEqual([null, 1]);
    expect([hub.queuedBytes, machine.store.pins.size]).toEqual([0, 1]);
  });
});

test('a change at the compaction point has no previous entry, even before its memory is freed', async () => {
  const { machine, watch, next } = setUp();
  for (const value of '123') machine.run(put('a', value));
  machine.apply({ type: 'compact', revision: 3 });
  expect(await next(watch({ fromRevision: 3, previous: true }))).toEqual(['3 put a', '4 put a 2']);
});

test.each([
  [1_000, 2],
  [1, 1],
])('with a limit of %i bytes, a waiting reader gets %i of two revisions at once', async (maxQueueBytes, count) => {
  const { machine, hub, watch } = setUp(maxQueueBytes);
  const batch = watch().next();
  machine.onChanged = () => {};
  for (const key of 'ab') machine.run(put(key));
  hub.update(machine.store);
  expect([(await batch)!.changes.length, hub.queuedBytes]).toEqual([count, (2 - count) * 97]);
});
