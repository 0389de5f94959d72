/** The record table and the Merkle tree over its slots, compared with a plain `Map`. */
import { below, seededRandom } from '@dsys/core';
import { expect, test } from 'vitest';
import { digestOf } from '../../src/anti-entropy/digest.ts';
import { branchHashes, cloneTree, digestsIn, emptyTree, leafHash, leafOf } from '../../src/anti-entropy/merkle-tree.ts';
import { MAX_ACTORS, MAX_COUNT } from '../../src/codec/limits.ts';
import { encodeRecords } from '../../src/codec/records.ts';
import { checkCluster, preferenceListOf } from '../../src/configuration/cluster.ts';
import { isDeleted } from '../../src/records/record.ts';
import { RecordTable } from '../../src/storage/record-table.ts';
import { shardOf } from '../../src/storage/shards.ts';
import { applyDurable, bytesOf } from '../../src/storage/store.ts';
import { durable, inject, membersOf, register, store, three, versions } from '../rules/fixtures.ts';
import { keysOf } from '../topology/store.ts';

const placement = checkCluster({ cluster: 'test', nodes: membersOf('n1 n2 n3 n4') });
const PEERS = ['n2', 'n3', 'n4'];
/** About 120 keys in 32 leaves, so that most leaves have several. */
const KEYS = [...keysOf(250_000).filter((key) => leafOf(key) % 2_048 === 0), 'ü😀'];

function randomRecord(random) {
  const value = () => {
    // Most lengths are similar, for overwrites in place. The longest get a dedicated buffer.
    const length = [null, 0, 300, 300, 300, 300, 2_000, 8_150][below(random, 8)];
    return length === null ? null : new Uint8Array(length && length + below(random, 24)).fill(below(random, 256));
  };
  const count = 1 + below(random, 200) ** 3;
  if (below(random, 2) === 0) return { ...register(null, count, ['n1', 'nœud'][below(random, 2)]), value: value() };
  const seen = PEERS.slice(below(random, 3)).map((id) => ({ by: `1.1.0@${id}`, count }));
  return { type: 'versions', seen, siblings: seen.slice(below(random, 2)).map((dot) => ({ ...dot, value: value() })) };
}

/** Comparing the encodings is much faster than `toEqual` on records with long values. */
const isSame = (a, b) => {
  const [x, y] = [a, b].map((record) => record && encodeRecords([{ type: 'keep', home: null, key: 'k', record }])[0]);
  return x && y ? Buffer.compare(x, y) === 0 : x === y;
};

function expectEntries(entries, model) {
  const all = [...entries];
  expect(all.map(([key]) => key).sort()).toEqual([...model.keys()].sort());
  expect(all.filter(([key, record]) => !isSame(record, model.get(key)))).toEqual([]);
}

function expectTree(tree, { index }, model) {
  const sumOf = (digests) => digests.reduce((sum, { digest }) => (sum + digest) % 2 ** 48, 0);
  for (const peer of PEERS) {
    const shared = [...model.keys()]
      .filter((key) => ['n1', peer].every((id) => preferenceListOf(placement, key).includes(id)))
      .sort()
      .map((key) => ({ key, digest: digestOf(key, model.get(key)) }));
    const leaves = [...new Set(KEYS.map(leafOf))];
    const byLeaf = leaves.map((leaf) => shared.filter(({ key }) => leafOf(key) === leaf));
    expect(leaves.map((leaf) => digestsIn(tree, index, peer, leaf))).toEqual(byLeaf);
    expect(leaves.map((leaf) => leafHash(tree, peer, leaf))).toEqual(byLeaf.map(sumOf));
    const branches = [...new Set(shared.map(({ key }) => leafOf(key) >> 8))].sort((a, b) => a - b);
    expect(branchHashes(tree, peer)).toEqual(
      branches.map((place) => ({ place, sum: sumOf(shared.filter(({ key }) => leafOf(key) >> 8 === place)) })),
    );
  }
}

// To replay a failure: npx vitest run record-table -t 'seed 1'
test.each([1, 2, 3])(
  'a table, its tree, its reads, snapshots and clones agree with a Map: seed %i',
  { tags: 'extended' },
  (seed) => {
    const random = seededRandom(seed);
    let table = new RecordTable();
    const s = { id: 'n1', placement, tables: new Map([['n1', table]]), merkleTree: emptyTree(), tombstones: new Set() };
    Object.assign(s, { liveBytes: 0, heapBytes: 0 });
    const model = new Map();
    const checksAtEnd = [];
    const change = (key, record) => {
      const [read, expected] = [table.get(key), model.get(key)];
      checksAtEnd.push(() => isSame(read, expected) || expect(read).toEqual(expected));
      applyDurable(s, { home: 'n1', key, record });
      if (record === null) model.delete(key);
      else model.set(key, record);
    };
    for (let round = 1; round <= 12; round++) {
      for (let i = 0; i < 300; i++)
        change(KEYS[below(random, KEYS.length)], below(random, 4) === 0 ? null : randomRecord(random));
      if (round === 6) for (const key of KEYS) change(key, null);
      expectEntries(table, model);
      expectTree(s.merkleTree, table, model);
      expect(table.size).toBe(model.size);
      expect(s.liveBytes).toBe([...model].reduce((sum, entry) => sum + bytesOf(...entry), 0));
      expect(s.tombstones).toEqual(new Set([...model.keys()].filter((key) => isDeleted(model.get(key)))));

      const then = new Map(model);
      if (round % 4 === 1) {
        const snapshot = table.snapshot();
        checksAtEnd.push(() => expectEntries(snapshot, then));
      } else if (round % 4 === 3) {
        const [oldTable, oldTree] = [table, s.merkleTree];
        checksAtEnd.push(
          () => expectEntries(oldTable, then),
          () => expectTree(oldTree, oldTable, then),
        );
        s.tables.set('n1', (table = table.clone()));
        s.merkleTree = cloneTree(s.merkleTree);
      }
    }
    for (const check of checksAtEnd) check();
  },
);

test('a table does not keep the array of a stored value', () => {
  const table = new RecordTable();
  const record = register('a');
  table.set('k', record);
  record.value.fill(0);
  expect([...table.values()]).toEqual([register('a')]);
});

test('an iteration skips a key that was deleted meanwhile, although its slot is in use again', () => {
  const table = new RecordTable();
  const [a, b, c] = keysOf(5_000).filter((key) => shardOf(key) === 7);
  for (const key of [a, b, c]) table.set(key, register(key));
  const entries = table[Symbol.iterator]();
  entries.next();
  table.delete(b);
  table.set('other', register('other'));
  expect(Object.fromEntries(entries)).toEqual({ [c]: register(c), other: register('other') });
});

test('overwrites of the same length, and new keys after deletes, take no more memory', () => {
  const table = new RecordTable();
  const keys = keysOf(500);
  for (const key of keys) table.set(key, register('a', 200));
  const buffers = [...table.slabs.buffers];
  for (const key of keys) table.set(key, register('b', 1));
  expect(table.slabs.buffers.filter((buffer, i) => buffer !== buffers[i])).toEqual([]);
  table.delete(keys[7]);
  expect(table.set('another', register('c'))).toBe(8);
});

test('a replica refuses a merge whose version vector it could not decode', () => {
  const harness = three();
  const withActors = (id, length) => {
    const record = versions('a', 1, `9.0.0@${id}`);
    const others = Array.from({ length: length - 1 }, (_, i) => ({ by: `1.0.${1_000 + i}@${id}`, count: 1 }));
    return { ...record, seen: [...others, ...record.seen] };
  };
  for (const record of [withActors('a', MAX_ACTORS - 1), withActors('b', 1)])
    expect(inject(harness, 'n2', 'n1', store('k', record))).toEqual([]);
  expect(inject(harness, 'n2', 'n1', store('k', withActors('c', 1)))).toMatchObject([{ type: 'refused' }]);
  harness.flush('n1');
  harness.restart('n1');
  expect(durable(harness, 'n1', 'k').seen).toHaveLength(MAX_ACTORS);
});

test('a replica refuses a timestamp that it could not decode', () => {
  const harness = three();
  for (const count of [MAX_COUNT, MAX_COUNT + 1]) {
    inject(harness, 'n2', 'n1', store('lww/k', register('a', count)));
    harness.flush('n1');
    expect(durable(harness, 'n1', 'lww/k').stamp.count).toBe(MAX_COUNT);
  }
});
