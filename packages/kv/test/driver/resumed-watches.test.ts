/** Watches that start in the past: their events, compared with a plain list of all changes, and their cost. */
import { below, chance, pick, seededRandom } from '@dsys/core';
import { ManualClock } from '@dsys/core/driver';
import { xxh32 } from '@dsys/hash';
import { expect, test, vi } from 'vitest';
import { Scheduler } from '../../src/driver/scheduler.ts';
import { WatchHub } from '../../src/driver/watches/watch-hub.ts';
import { bytes, del, Machine, put, snapshotOf, text, txn } from '../store/harness.ts';

function setUp(maxQueueBytes = 2 ** 20, leafSize = 256) {
  const [machine, clock] = [new Machine({ leafSize }), new ManualClock()];
  const hub = new WatchHub(machine.store, clock, new Scheduler(clock), { maxQueueBytes, stallTimeoutMs: 1_000 });
  machine.onChanged = () => hub.update(machine.store);
  return { machine, clock, hub };
}

/** Keeps every change, and knows nothing of indexes or compaction. */
class Model {
  revision = 1;
  readonly changes: { revision: number; key: string; value: string | null; previous: string | null }[] = [];
  private readonly values = new Map<string, string>();

  apply(requests) {
    const [revision, count] = [this.revision + 1, this.changes.length];
    for (const { type, key: from, end, value: given } of requests) {
      const isDeleted = (key: string) => key >= text(from) && key < text(end);
      const keys = type === 'put' ? [text(from)] : [...this.values.keys()].filter(isDeleted).sort();
      for (const key of keys) {
        const value = type === 'put' ? text(given) : null;
        this.changes.push({ revision, key, value, previous: this.values.get(key) ?? null });
        if (value === null) this.values.delete(key);
        else this.values.set(key, value);
      }
    }
    if (this.changes.length > count) this.revision = revision;
  }

  changesFor({ key, end, fromRevision, noPuts, noDeletes }) {
    const [from, to] = [text(key), end && text(end)];
    return this.changes.filter(
      (change) =>
        change.revision >= fromRevision &&
        (to === undefined ? change.key === from : change.key >= from && (to === '\0' || change.key < to)) &&
        !(change.value === null ? noDeletes : noPuts),
    );
  }
}

async function compareWithModel(seed: number) {
  const random = seededRandom(seed);
  const { machine, clock, hub } = setUp(pick(random, [1, 500, 2 ** 20]), 4);
  const model = new Model();
  const compactions = new Set<number>();
  const watches: { request; watcher; batches; error?; isReading?: boolean }[] = [];
  const key = () => `k${10 + below(random, 40)}`;
  // Large values make a pass span several turns, during which the store changes.
  const value = () => `${below(random, 10)}`.repeat(chance(random, 0.01) ? 200_000 : 1);

  function write() {
    const [from, to] = [key(), key()].sort();
    const puts = [...new Set(Array.from({ length: 1 + below(random, 3) }, key))].map((each) => put(each, value()));
    const others = puts.filter(({ key }) => text(key) < from! || text(key) >= to!);
    const requests = chance(random, 0.15) ? [...others.slice(1), del(from!, to!), ...others.slice(0, 1)] : puts;
    machine.run(txn(...requests));
    model.apply(requests);
  }

  function open() {
    const from = key();
    const end = pick(random, [undefined, undefined, `${from}z`, `k${Number(from.slice(1)) + 3}`, '\0']);
    const oldest = Math.max(1, machine.store.compactRevision - 1);
    const request = {
      key: bytes(from),
      end: end && bytes(end),
      fromRevision: oldest + below(random, model.revision + 3 - oldest),
      previous: chance(random, 0.5),
      ...pick(random, [{}, {}, { noPuts: true }, { noDeletes: true }]),
    };
    watches.push({ request, watcher: hub.open(request), batches: [] });
  }

  function read(watch: (typeof watches)[number]) {
    if (watch.isReading || watch.error) return;
    watch.isReading = true;
    watch.watcher.next().then(
      (batch) => Object.assign(watch, { isReading: false, batches: [...watch.batches, batch] }),
      (error) => Object.assign(watch, { error }),
    );
  }

  for (let step = 0; step < 200; step++) {
    const action = below(random, 100);
    if (action < 55) {
      write();
    } else if (action < 65) {
      for (let count = pick(random, [1, 1, 4]); count > 0; count--) open();
    } else if (action < 80) {
      for (const watch of watches) if (chance(random, 0.5)) read(watch);
    } else if (action < 95) {
      clock.turn();
      await null;
    } else if (action < 97) {
      const { compactRevision } = machine.store;
      machine.apply({
        type: 'compact',
        revision: compactRevision + below(random, model.revision + 1 - compactRevision),
      });
      compactions.add(machine.store.compactRevision);
    } else if (action < 99 || chance(random, 0.7)) {
      machine.store.reclaim(1_000);
    } else {
      await machine.restore(snapshotOf(machine.store), 2 ** 20);
    }
  }

  await clock.settle();
  while (watches.some(({ isReading, error }) => !isReading && !error)) {
    for (const watch of watches) read(watch);
    await clock.settle();
  }

  for (const { request, watcher, batches, error } of watches) {
    const all = model.changesFor(request);
    const expected = all.filter(({ revision }) => error === undefined || revision <= watcher.progress);
    const received = batches.flatMap(({ changes }) => changes);
    // The previous values at a compaction revision may have been dropped.
    const hasPrevious = (revision: number) => request.previous && !compactions.has(revision);

    expect(
      received.map(({ type, entry, previous }) => ({
        revision: entry.modRevision,
        key: text(entry.key),
        value: type === 'put' ? text(entry.value) : null,
        previous: hasPrevious(entry.modRevision) && previous && text(previous.value),
      })),
    ).toEqual(expected.map((change) => ({ ...change, previous: hasPrevious(change.revision) && change.previous })));

    // A batch has all changes up to its revision.
    let count = 0;
    for (const { revision, changes } of batches) {
      count += changes.length;
      expect(all.filter((change) => change.revision <= revision)).toHaveLength(count);
    }

    if (error === undefined) expect(watcher.progress).toBe(model.revision);
    else expect(error.compactRevision).toBeGreaterThan(watcher.progress + 1);
  }

  expect([hub.queuedBytes, machine.store.pins.size]).toEqual([0, 1]);
}

async function compareSeeds(first: number, count: number) {
  for (let seed = first; seed < first + count; seed++) {
    await compareWithModel(seed).catch((cause) => {
      throw new Error(`Seed ${seed} failed. Replay: DSYS_SEED=${seed} npx vitest run resumed-watches`, { cause });
    });
  }
}

const FIRST_SEED = Number(process.env['DSYS_SEED'] ?? 1);

test('resumed watches match the model', () => compareSeeds(FIRST_SEED, 4));

test('resumed watches match the model in 1,000 runs', { tags: 'extended' }, () => compareSeeds(FIRST_SEED, 1_000));

/** Each of 20 quiet prefixes changes once, then other keys change 2,000 times, and then each prefix changes again. */
function busyStore() {
  const { machine, clock, hub } = setUp();
  const touchAll = () => Array.from({ length: 20 }, (_, i) => machine.run(put(`quiet/${i}/key`)));
  touchAll();
  for (let i = 0; i < 20; i++) machine.run(txn(...Array.from({ length: 100 }, (_, k) => put(`busy/${k}`))));
  touchAll();

  let reads = 0;
  const { history } = machine.store;
  const slot = history.slot.bind(history);
  history.slot = (position) => {
    reads++;
    return slot(position);
  };

  async function resume(ranges: [string, string][]) {
    const batches = ranges.map(([key, end]) => hub.open({ key: bytes(key), end: bytes(end), fromRevision: 2 }).next());
    await clock.settle();
    return (await Promise.all(batches)).map((batch) => batch!.changes.length);
  }

  return { machine, resume, reads: () => reads };
}

test('a watch whose first missed change is old does not read the changes of other keys', async () => {
  const { resume, reads } = busyStore();
  for (let i = 0; i < 20; i++) expect(await resume([[`quiet/${i}/`, `quiet/${i}0`]])).toEqual([2]);
  expect(reads()).toBeLessThan(2_000);
});

test('watches that are behind together read each revision once', async () => {
  const { machine, resume } = busyStore();
  const keyView = vi.spyOn(machine.store.versions, 'keyView');
  // Each has missed one change in every large revision.
  const ranges = Array.from({ length: 20 }, (_, i): [string, string] => [`busy/${i}`, '']);
  expect(await resume(ranges)).toEqual(Array(20).fill(20));
  expect(keyView.mock.calls.length).toBeLessThan(2_000 + 2 * 20 * 20);
});

test('more watches than fit into one pass are all served', async () => {
  const { machine, clock, hub } = setUp();
  machine.run(put('a'));
  const watchers = Array.from({ length: 2_049 }, () => hub.open({ key: bytes('a'), fromRevision: 1 }));
  clock.turn();
  expect(watchers.filter(({ state }) => state === 'synced')).toHaveLength(2_048);
  clock.turn();
  expect(await watchers.at(-1)!.next()).toMatchObject({ revision: 2, changes: [{ type: 'put' }] });
});

test('a watch does not receive the changes of another key with the same hash', async () => {
  const { machine, clock, hub } = setUp();
  const [watched, other] = ['key-28590', 'key-206528'];
  expect(xxh32(watched)).toBe(xxh32(other));

  machine.run(txn(put(other), put(watched)));
  const batch = hub.open({ key: bytes(watched), fromRevision: 1 }).next();
  await clock.settle();
  expect((await batch)!.changes.map(({ entry }) => text(entry.key))).toEqual([watched]);
});
