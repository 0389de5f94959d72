/** The index, memory reclamation and the checks of the snapshot reader. */
import { describe, expect, test } from 'vitest';
import { select } from '../../src/store/range.ts';
import { readSnapshot } from '../../src/store/restore.ts';
import { hashOf, KIND, MAX_FRAME_BYTES, writeSnapshot } from '../../src/store/snapshot.ts';
import { Store } from '../../src/store/store.ts';
import { bytes, del, finish, Machine, put, range, snapshotOf, text, txn } from './harness.ts';

function machineWith(keys: Iterable<string>) {
  const machine = new Machine();
  for (const key of keys) machine.run(put(key, 'xyz'));
  return machine;
}

describe('the index with four slots per leaf', () => {
  const layoutOf = ({ index, versions }: Store) =>
    index.leaves
      .map(({ slots, length }) =>
        Array.from(slots.subarray(0, length), (slot) => text(versions.keyView(slot))).join(''),
      )
      .join(' ');

  test.each([
    ['abcdefg', '', 'abc def g'],
    ['dcba', '', 'ab cd'],
    ['abczd', '', 'ab cd z'],
    ['abcdefg', 'g', 'abc def'],
    ['dcba', 'a', 'b cd'],
    ['dcba', 'ad', 'bc'],
    ['ab', 'ab', ''],
  ])('after adding "%s" and removing "%s" has the leaves "%s"', (added, removed, layout) => {
    const machine = machineWith(added);
    for (const key of removed) machine.run(del(key));
    machine.apply({ type: 'bump', by: 1 });
    machine.store.reclaim(100);
    expect(layoutOf(machine.store)).toBe(layout);
  });

  test('finds keys that are prefixes of each other, or differ only after their abbreviations', () => {
    const keys = ['a', 'b'].flatMap((first) =>
      ['', '\0', 'a', 'aa', 'ab', 'aaaaaaa', 'aaaaaab', 'z'].map((rest) => first + rest),
    );
    const machine = machineWith([...keys, ...keys]);
    const { entries } = machine.run(range('a', 'z'));
    expect(entries.map(({ key, version }) => [text(key), version])).toEqual(keys.toSorted().map((key) => [key, 2]));
  });

  test('visits no leaf without keys in the range, and stops on request', () => {
    const { index } = machineWith('abcdefg').store;
    function visitsOf(keys, continues = true) {
      let visits = 0;
      index.visit(keys, () => ++visits > 0 && continues);
      return visits;
    }
    expect([visitsOf(range('A')), visitsOf(range('a', 'g')), visitsOf(range('a', 'z'), false)]).toEqual([0, 2, 1]);
  });
});

describe.each([false, true])('a page with descending: %s', (descending) => {
  const KEYS = 'abcdefghijkl'; // Four leaves of three keys.
  const page = (more = {}) => range('a', 'z', { limit: 2, descending, ...more });

  test('visits its own keys, and counts each other leaf in one step', () => {
    const { store } = machineWith(KEYS);
    const { slots, count, steps } = select(store, page());
    expect(slots.map((slot) => text(store.versions.keyView(slot))).join('')).toBe(descending ? 'lkj' : 'abc');
    expect([count, steps]).toEqual([12, 3 + 3]);
    expect(select(store, page({ limit: 1 })).slots).toHaveLength(2);
  });

  test('counts the keys of changed leaves only once per scan', () => {
    const machine = machineWith(KEYS);
    const { revision } = machine.store;
    for (const steps of [12, 3 + 3]) {
      machine.run(del('a', 'z'));
      for (const key of KEYS) machine.run(put(key));
      machine.run(range('a', 'z'));
      expect(select(machine.store, page({ revision }))).toMatchObject({ count: 12, steps });
    }
  });

  test('does not count the keys of leaves that were only overwritten', () => {
    const machine = machineWith(KEYS);
    const { revision } = machine.store;
    for (const key of KEYS) machine.run(put(key));
    expect(select(machine.store, page({ revision }))).toMatchObject({ count: 12, steps: 3 + 3 });
  });

  /** Starts scans at different revisions, and then deletes a key of each leaf. Returns the steps of a page of each scan. */
  function overlappingScans(count: number): () => number[] {
    const machine = machineWith(KEYS);
    const revisions = Array.from({ length: count }, () => machine.run(put('a')).revision);
    for (const key of 'behk') machine.run(del(key));
    return () => revisions.map((revision) => select(machine.store, page({ revision })).steps);
  }

  test.each([2, 100])('of each of %i overlapping scans takes as many steps as that of one alone', (count) => {
    const readPages = overlappingScans(count);
    expect(readPages()).toEqual(Array(count).fill(12));
    expect(readPages()).toEqual(Array(count).fill(3 + 3));
  });

  test('counts again if more than 100 scans overlap, because the remembered counts are bounded', () => {
    const readPages = overlappingScans(101);
    readPages();
    expect(readPages()[0]).toBe(12);
  });

  test('skips leaves whose keys are all deleted', () => {
    const machine = machineWith(KEYS);
    machine.run(del('a', 'z'));
    expect(select(machine.store, page())).toEqual({ slots: [], count: 0, steps: 4 });
  });
});

describe('compaction', () => {
  test('keeps as much history as the size limit allows', () => {
    const { store } = machineWith('aaaa');
    expect([0, 199, 200, 300].map((size) => store.revisionKeeping(size))).toEqual([5, 4, 3, 2]);
    expect(new Store().revisionKeeping(0)).toBe(1);
  });

  test('frees a bounded number of changes at a time, up to the compaction point', () => {
    const { store } = machineWith('aaaaaa');
    store.compact(5);
    expect([store.reclaim(2), store.history.start]).toEqual([true, 2]);
    expect([store.reclaim(9), store.history.start]).toEqual([false, 3]);
    expect(store.versions.older(store.get(bytes('a'), 5))).toBe(0);
  });

  test('frees the value of a key deleted at the compaction point, unless that revision also put it', () => {
    const machine = machineWith('a');
    machine.run(txn(put('b', 'new'), del('a', '\0')));
    machine.store.compact(3);
    machine.store.reclaim(9);
    expect([1, 2].map((slot) => text(machine.store.versions.valueView(slot)))).toEqual(['', 'new']);
    expect(snapshotOf(machine.store).includes('new')).toBe(true);
  });
});

describe('a hash', () => {
  test('depends on the changes up to its revision, and on no later ones', () => {
    const hashAt = (revision: number, keys: string) => finish(hashOf(machineWith(keys).store, revision));
    expect(hashAt(3, 'aba')).toBe(hashAt(3, 'abc'));
    expect(hashAt(4, 'aba')).not.toBe(hashAt(4, 'abc'));
  });

  test('pauses after every 64 leaves, and does not depend on their number', () => {
    const [narrow, wide] = [new Store(2), new Store()];
    for (const store of [narrow, wide]) for (let i = 1; i <= 130; i++) store.put(Uint8Array.of(i), bytes(''), 0n);
    expect([...hashOf(narrow, 2)].length - [...hashOf(wide, 2)].length).toBe(2);
    expect(finish(hashOf(narrow, 2))).toBe(finish(hashOf(wide, 2)));
  });
});

describe('a snapshot', () => {
  test('splits each large section into frames', async () => {
    const store = new Store();
    for (let i = 0; i < 5; i++) store.metadata.set(`${i}`, 'x'.repeat(16_384));
    for (let i = 0; i < 25_000; i++) store.put(Uint8Array.of(i >> 8, i), new Uint8Array(0), 0n);
    const frames = [...writeSnapshot(store)];
    const countOf = (kind: number) => frames.filter((frame) => frame[4] === kind).length;
    expect([KIND.metadata, KIND.versions, KIND.changes].map(countOf)).toEqual([2, 4, 2]);
    expect((await readSnapshot(frames)).metadata).toEqual(store.metadata);
  });

  const frame = (...body: number[]) => Uint8Array.of(body.length, 0, 0, 0, ...body);
  /** The first version of a key, with an empty value. */
  const first = (key: number, mod: number, end?: number) => [
    end ? 3 : 1,
    1,
    key,
    0,
    mod,
    mod,
    1,
    ...(end ? [end] : []),
  ];
  const second = (mod: number) => [0, 0, mod, 2, 2];
  const framesOf = (versions: number[] = [], changes: number[] = []) => [
    frame(KIND.header, 1, 5, 0),
    frame(KIND.leases),
    frame(KIND.metadata),
    frame(KIND.versions, ...versions),
    frame(KIND.changes, ...changes),
    frame(KIND.end),
  ];
  const announcing = (length: number) => [new Uint8Array(Uint32Array.of(length).buffer)];

  test('with an overwritten key is accepted', async () =>
    expect(await readSnapshot(framesOf([...first(1, 2, 5), ...second(5)], [2, 4]))).toMatchObject({
      keyCount: 1,
      historyBytes: 97,
    }));

  test.each([
    ['a newer version', framesOf().with(0, frame(KIND.header, 4, 5, 0)), /1 or 2/],
    ['two headers', [framesOf()[0]!, ...framesOf()], /the next kind/],
    ['a missing section', framesOf().toSpliced(1, 1), /the next kind/],
    ['two ends', [...framesOf(), frame(KIND.end)], /the next kind/],
    ['a section after the end', [...framesOf(), frame(KIND.end + 1)], /the next kind/],
    ['a byte after the end', [...framesOf(), Uint8Array.of(0)], /frame/],
    ['an oversized frame', announcing(MAX_FRAME_BYTES + 1), /at most/],
    ['descending keys', framesOf([...first(2, 2), ...first(1, 3)]), /ascending/],
    ['a repeated key', framesOf([...first(1, 2), ...first(1, 3)]), /ascending/],
    ['overlapping versions', framesOf([...first(1, 2, 4), ...second(3)]), /ascending/],
    ['a version that ends before it starts', framesOf(first(1, 3, 2)), /ascending/],
    ['an unknown lease', framesOf([...first(1, 2).with(0, 5), ...Array(8).fill(1)]), /known lease/],
    ['descending changes', framesOf([...first(1, 2), ...first(2, 3)], [4, 2]), /in order/],
    ['a delete of a live key', framesOf(first(1, 2), [2, 3]), /in order/],
    ['a change without a version', framesOf(first(1, 2), [0]), /in order/],
  ])('with %s is refused', (_, frames, message) => expect(readSnapshot(frames)).rejects.toThrow(message));
});
