/** The order of writes, the merge of records, and the Merkle tree that summarizes them. */
import { xxh64 } from '@dsys/hash';
import { bytesOf } from '@dsys/scenario-kit';
import { describe, expect, test } from 'vitest';
import { digestOf } from '../../src/anti-entropy/digest.ts';
import {
  branchHashes,
  differing,
  digestsIn,
  emptyTree,
  leafHash,
  leafOf,
  updateTree,
} from '../../src/anti-entropy/merkle-tree.ts';
import { checkCluster, preferenceListOf } from '../../src/configuration/cluster.ts';
import {
  amountEntry,
  countIn,
  elementsIn,
  encodePut,
  encodeRemove,
  fieldEntry,
  fieldName,
  fieldsIn,
  withChange,
} from '../../src/records/crdt.ts';
import {
  compareStamps,
  entriesOf,
  isDeleted,
  isSameRecord,
  isSameValue,
  mergeRecords,
  metadataBytesOf,
  valuesOf,
} from '../../src/records/record.ts';
import { compareDots, isSeen, mergeVersions, withWrite } from '../../src/records/version-vector.ts';
import { inNewStore } from '../../src/storage/backup.ts';
import { keyWhere, leafCount, membersOf, register, versions } from './fixtures.ts';

const write = (of, by, text, context = []) => withWrite(of, { by, context, value: text && bytesOf(text) });

describe('records', () => {
  test('timestamps are ordered by count, node, incarnation, boot and request number', () => {
    const ascending = ['1 b 9 9 9', '2 a 9 9 9', '2 b 1 9 9', '2 b 2 1 9', '2 b 2 2 1', '2 b 2 2 2'].map((text) => {
      const [place, id, incarnation, boot, number] = text.split(' ');
      return { count: +place, id, incarnation: +incarnation, boot: +boot, number: +number };
    });
    for (const [i, a] of ascending.entries())
      expect(ascending.map((b) => Math.sign(compareStamps(a, b)))).toEqual(ascending.map((_, j) => Math.sign(i - j)));
  });

  test('merging a register with a copy of itself returns the same object, so that nothing is written', () => {
    const own = register('a');
    expect(mergeRecords(own, register('a'))).toBe(own);
  });

  test('two records are the same only if neither has a write that the other lacks', () => {
    const all = () => [null, versions('a'), versions('b', 2), versions('c', 1, 'y')];
    for (const [i, a] of all().entries())
      expect(all().map((b) => isSameRecord(a, b))).toEqual(all().map((_, j) => i === j));
  });

  test('a merge keeps a sibling if both records have it or the other has not seen it', () => {
    const a = write(null, 'p', 'a');
    const ab = write(a, 'q', 'b');
    const all = [a, ab, write(null, 'q', 'b'), write(a, 'r', 'c', a.seen), write(ab, 'p', 'd'), write(null, 'o', 'e')];
    all.push({ ...ab, siblings: ab.siblings.slice(1) });
    const has = (record, dot) => record.siblings.some((each) => each.by === dot.by && each.count === dot.count);
    const dots = (siblings) => siblings.map(({ by, count: place }) => `${by}${place}`);
    for (const x of all)
      for (const y of all) {
        const mine = x.siblings.filter((dot) => has(y, dot) || !isSeen(y.seen, dot));
        const theirs = y.siblings.filter((dot) => !isSeen(x.seen, dot));
        const merged = mergeVersions(x, y);
        expect(dots(merged.siblings).join()).toBe(
          dots([...mine, ...theirs])
            .sort()
            .join(),
        );
        expect(merged === x).toBe(y.seen.every((dot) => isSeen(x.seen, dot)) && mine.length === x.siblings.length);
      }
  });

  test('dots are ordered by actor, then by count', () => {
    const order = (a, b) => Math.sign(compareDots({ by: a[0], count: +a[1] }, { by: b[0], count: +b[1] }));
    expect([order('a2', 'b1'), order('b1', 'a2'), order('a1', 'a2'), order('a1', 'a1')]).toEqual([-1, 1, -1, 0]);
  });

  test('a read reports each distinct value once, and no tombstones', () => {
    const record = write(write(write(write(null, 'p', 'a'), 'q', 'a'), 'r', null), 's', 'ab');
    expect(valuesOf(record)).toEqual([bytesOf('a'), bytesOf('ab')]);
    expect([valuesOf(null), valuesOf(register(null)), valuesOf(register('a'))]).toEqual([[], [], [bytesOf('a')]]);
    expect(isSameValue(bytesOf('a'), bytesOf('ab'))).toBe(false);
  });

  test('a key is deleted only if it has no value left', () => {
    const records = [register(null), versions(null), register('a'), write(versions(null), 'y', 'a')];
    expect(records.map(isDeleted)).toEqual([true, true, false, false]);
  });

  test('the metadata size counts one byte per ASCII character, and at least the UTF-8 length otherwise', () => {
    const sizeWith = (id) => metadataBytesOf(register('', 1, id)) - metadataBytesOf(register('', 1, ''));
    expect(sizeWith('a\u007f')).toBe(2);
    expect(sizeWith('€€')).toBeGreaterThanOrEqual(6);
  });

  test('a restore omits tombstones, and keeps the siblings of one actor under one new actor ID', () => {
    expect([inNewStore(register(null), 'n1'), inNewStore(versions(null), 'n1')]).toEqual([null, null]);
    expect(inNewStore(register('a'), 'n1').stamp.incarnation).toBe(0);
    const restored = inNewStore(write(write(write(write(null, 'p', 'a'), 'p', 'b'), 'q', 'c'), 'r', null), 'n1');
    const [p, q] = restored.seen.map(({ by }) => by);
    expect(p < q).toBe(true);
    expect(restored.siblings.map(({ by }) => by)).toEqual([p, p, q]);
  });
});

describe('CRDT updates', () => {
  const update = (of, rule, change, by = 'p') => withChange(of, rule, { by, change, floor: 0 });
  const field = (name, timeMs, text) => fieldEntry({ name, timeMs, value: bytesOf(text) });

  test('a counter has one entry per replica, up to 2^44, and rejects removals', () => {
    const add = (of, amount, by) => update(of, 'counter', encodePut(amountEntry(amount)), by);
    const record = add(add(add(null, 1, 'p'), 10, 'q'), 100, 'p');
    expect(entriesOf(record).map((entry) => countIn([entry]))).toEqual([101, 10]);
    expect(add(null, 2 ** 44)).not.toBeNull();
    expect(add(null, 2 ** 44 + 1)).toBeNull();
    expect(update(record, 'counter', encodeRemove(amountEntry(1)))).toBeNull();
    expect(update(record, 'counter', null).siblings).toEqual([]);
    expect(countIn([amountEntry(0.5), amountEntry(2), Uint8Array.of(1)])).toBe(2);
  });

  test('a set update replaces only its own element', () => {
    const ab = update(update(versions(null), 'set', encodePut(bytesOf('a'))), 'set', encodePut(bytesOf('b')));
    expect(entriesOf(update(ab, 'set', encodeRemove(bytesOf('a'))))).toEqual([bytesOf('b')]);
    expect(elementsIn([bytesOf('a'), bytesOf('b'), bytesOf('a')])).toEqual([bytesOf('a'), bytesOf('b')]);
  });

  test('a map update replaces only its own field, and a malformed one is rejected', () => {
    const put = (of, entry) => update(of, 'map', encodePut(entry));
    const map = put(put(put(null, field('a', 1, 'x')), field('b', 1, 'y')), field('a', 2, 'z'));
    expect(entriesOf(update(map, 'map', encodeRemove(fieldName('b'))))).toEqual([field('a', 2, 'z')]);
    expect(put(map, Uint8Array.of(9))).toBeNull();
  });

  test('the latest value of a field wins, and on a tie the later entry', () => {
    const entries = [field('a', 5, 'first'), field('a', 5, 'tie'), field('a', 4, 'old'), Uint8Array.of(9)];
    expect(fieldsIn(entries)).toEqual(new Map([['a', bytesOf('tie')]]));
  });
});

describe('the Merkle tree', () => {
  const placement = checkCluster({ cluster: 'test', nodes: membersOf('n1 n2 n3 n4 n5') });
  const self = { placement, id: 'n1' };
  const key = keyWhere((each) => preferenceListOf(placement, each).includes('n1'));

  test('hashes a key’s latest record for each other replica, and for no other node', () => {
    const tree = emptyTree();
    updateTree(tree, self, key, 1, versions('a'));
    updateTree(tree, self, key, 1, versions('b', 2));
    const leaf = leafOf(key);
    for (const peer of placement.ids) {
      const shares = preferenceListOf(placement, key).includes(peer);
      const sum = shares && peer !== 'n1' ? digestOf(key, versions('b', 2)) : 0;
      expect(leafHash(tree, peer, leaf)).toBe(sum);
      expect(branchHashes(tree, peer)).toEqual(sum === 0 ? [] : [{ place: leaf >> 8, sum }]);
      expect(digestsIn(tree, { keyAt: () => key }, peer, leaf)).toEqual(sum === 0 ? [] : [{ key, digest: sum }]);
    }
  });

  test('forgets a removed key, and ignores a key that the node does not replicate', () => {
    const tree = emptyTree();
    updateTree(tree, self, key, 1, versions('a'));
    updateTree(tree, self, key, 1, null);
    const foreign = keyWhere((each) => !preferenceListOf(placement, each).includes('n1'));
    updateTree(tree, self, foreign, 2, versions('a'));
    expect([leafCount(tree), placement.ids.flatMap((peer) => branchHashes(tree, peer))]).toEqual([0, []]);
  });

  test('two hash lists differ where a hash is different or missing', () => {
    const list = (sums) => sums.flatMap((sum, place) => (sum === 0 ? [] : [{ place, sum }]));
    const [a, b] = [list([1, 1, 0, 1, 1, 0, 1]), list([1, 0, 1, 2, 1, 0, 0, 1, 1])];
    expect([differing(a, b), differing(b, a)]).toEqual([
      [1, 2, 3, 6, 7, 8],
      [1, 2, 3, 6, 7, 8],
    ]);
  });

  test('leaves and digests are frozen, because peers compare them', () => {
    const dots = [
      { by: '1.1.0@n1', count: 3 },
      { by: '1.1.0@n2', count: 1 },
    ];
    const siblings = { type: 'versions', seen: dots, siblings: dots.map((dot) => ({ ...dot, value: null })) };
    expect([leafOf('user/42'), digestOf('user/42', register('a', 1.8e12)), digestOf('ü', siblings)]).toEqual([
      33980, 124300211312797, 17652047487845,
    ]);
  });

  test('a digest is the hash of the key and the versions as text, for numbers of any length', () => {
    const counts = Array.from({ length: 16 }, (_, i) => [10 ** i - 1, 10 ** i]).flat();
    const key = 'ü😀'.repeat(100);
    for (const count of [...counts, 2 ** 53 - 3, 2 ** 53 - 1])
      expect(digestOf(key, register('a', count))).toBe(Number(xxh64(`${key}\n${count} 1 1 1 n2`) % 2n ** 48n));
  });

  test('digests differ for different keys and versions', () => {
    const digests = [versions('a'), versions('a', 2), register('a'), register('a', 2)].map((each) =>
      digestOf('k', each),
    );
    expect(new Set([...digests, digestOf('other', versions('a'))]).size).toBe(5);
  });
});

test('the replicas of a key are in different zones', () => {
  const nodes = membersOf('n1 n2 n3 n4').map(({ id }, i) => ({ id, zone: i < 3 ? 'a' : 'b' }));
  const placement = checkCluster({ cluster: 'test', nodes, n: 2 });
  for (let i = 0; i < 20; i++) expect(preferenceListOf(placement, `k${i}`)).toContain('n4');
});
