/** Basic behavior of the store, and the requests that it rejects. */
import { MemoryDisk } from '@dsys/wal';
import { describe, expect, test } from 'vitest';
import { decode, Harness } from './harness.ts';

describe('siblings', () => {
  test('any node coordinates requests for any key', () => {
    const harness = new Harness({ nodes: ['a', 'b', 'c', 'd', 'e'].map((id) => ({ id })) });
    expect(harness.write('a', 'x', 'one', { w: 2 })).toBe('stored');
    for (const id of 'abcde') expect(harness.read(id, 'x', { r: 2 }).values).toEqual(['one']);
    expect(harness.copies('x').filter((copy) => copy !== null)).toHaveLength(3);
    expect(harness.read('a', 'y').values).toEqual([]);
  });

  test('writes on both sides of a partition remain siblings until a write with their context replaces them', () => {
    const harness = new Harness();
    harness.write('n1', 'cart', 'empty', { w: 3 });
    const { seen } = harness.read('n1', 'cart');
    harness.partition('n1');
    expect(harness.write('n1', 'cart', 'milk', { context: seen })).toBe('stored');
    expect(harness.write('n2', 'cart', 'bread', { context: seen, w: 2 })).toBe('stored');
    harness.heal();
    const both = harness.read('n3', 'cart', { r: 3 });
    expect(both.values).toEqual(['bread', 'milk']);
    harness.write('n3', 'cart', 'bread, milk', { context: both.seen, w: 3 });
    for (const id of ['n1', 'n2', 'n3']) expect(harness.read(id, 'cart').values).toEqual(['bread, milk']);
  });

  test('a delete removes a key, but a concurrent write survives', () => {
    const harness = new Harness();
    harness.write('n1', 'x', 'one', { w: 3 });
    const { seen } = harness.read('n1', 'x');
    harness.write('n1', 'x', null, { context: seen, w: 3 });
    expect(harness.read('n2', 'x').values).toEqual([]);
    harness.write('n2', 'x', 'two', { context: seen, w: 3 });
    expect(harness.read('n3', 'x').values).toEqual(['two']);
  });

  test('a write beyond the sibling or size limit is rejected, and nothing is lost', () => {
    const harness = new Harness({}, { maxSiblings: 2, maxValueBytes: 5 });
    expect([harness.write('n1', 'x', 'a'), harness.write('n1', 'x', 'b'), harness.write('n1', 'x', 'c')]).toEqual([
      'stored',
      'stored',
      'too-many-siblings',
    ]);
    const { values, seen } = harness.read('n1', 'x');
    expect(values).toEqual(['a', 'b']);
    expect(harness.write('n1', 'x', 'abcde', { context: seen })).toBe('stored');
    expect(harness.write('n1', 'x', 'f')).toBe('too-many-siblings');
  });

  test('a read repairs stale replicas', () => {
    const harness = new Harness();
    harness.partition('n3');
    harness.write('n1', 'x', 'one', { w: 2 });
    harness.heal();
    expect(harness.copies('x')[2]).toBeNull();
    expect(harness.read('n1', 'x').values).toEqual(['one']);
    expect(harness.copies('x')[2]).not.toBeNull();
  });
});

describe('last-write-wins', () => {
  const NEWEST = { prefixes: { 'cache/': 'newest' } };

  test('the write with the higher timestamp wins, in any arrival order', () => {
    const harness = new Harness(NEWEST);
    harness.partition('n1');
    harness.write('n1', 'cache/x', 'late', { timeMs: 2_000 });
    harness.write('n2', 'cache/x', 'early', { timeMs: 1_000, w: 2 });
    harness.heal();
    expect(harness.read('n3', 'cache/x', { r: 3 }).values).toEqual(['late']);
  });

  test('an acknowledged write is lost under clock skew', () => {
    const harness = new Harness(NEWEST);
    harness.partition('n1');
    harness.write('n1', 'cache/x', 'first, by a clock that runs ahead', { timeMs: 2_000 });
    expect(harness.write('n2', 'cache/x', 'second', { timeMs: 1_500, w: 2 })).toBe('stored');
    harness.heal();
    expect(harness.read('n3', 'cache/x', { r: 3 }).values).toEqual(['first, by a clock that runs ahead']);
  });

  test('a clock that is a day fast does not block later writes, which retry above its timestamp', () => {
    const harness = new Harness({ ...NEWEST, nodes: ['a', 'b', 'c', 'd', 'e'].map((id) => ({ id })) });
    const outside = 'abcde'.split('').find((id) => !harness.home('cache/x').includes(id));
    harness.write(outside, 'cache/x', 'tomorrow', { timeMs: 86_400_000, w: 3 });
    harness.write(outside, 'cache/x', 'now', { timeMs: 1, w: 3 });
    expect(harness.read('a', 'cache/x', { r: 3 }).values).toEqual(['now']);
  });
});

describe('too few replicas', () => {
  test('a read is unavailable, and a write that may have reached some replicas is unknown', () => {
    const harness = new Harness();
    harness.partition('n1');
    const [read, write] = [harness.get('n1', 'x', { r: 2 }), harness.put('n1', 'x', 'one', { w: 2 })];
    harness.pass(1_500);
    expect([read(), write()]).toEqual([null, null]);
    harness.pass(600);
    expect([read().outcome, write().outcome]).toEqual(['unavailable', 'unknown']);
  });

  test('fallback nodes store hints and hand them off when the replicas return', () => {
    const harness = new Harness({ nodes: ['a', 'b', 'c', 'd', 'e'].map((id) => ({ id })) });
    const [first, ...others] = harness.home('x');
    harness.partition(...others);
    const write = harness.put(first, 'x', 'one', { w: 3, standIns: true });
    harness.pass(1_100);
    expect(write().outcome).toBe('stored');
    expect(harness.copies('x').filter((copy) => copy !== null)).toHaveLength(1);
    harness.heal();
    harness.pass(10_000);
    expect(harness.copies('x').filter((copy) => copy !== null)).toHaveLength(3);
    for (const id of 'abcde')
      expect([...harness.state(id).tables].filter(([home, { size }]) => home !== id && size)).toEqual([]);
  });

  test('if the disk of one replica is full, another replica applies the write', () => {
    const harness = new Harness();
    harness.node('n1').disk.setFull(true);
    expect(harness.write('n1', 'x', 'one', { w: 2 })).toBe('stored');
    harness.stop('n1');
    expect(harness.read('n2', 'x', { r: 2 }).values).toEqual(['one']);
  });
});

describe('linearizable keys', () => {
  const ALL = { prefixes: { '': 'linearizable' } };

  test('reads and writes need a majority, regardless of R and W', () => {
    const harness = new Harness(ALL);
    harness.write('n1', 'x', 'one');
    harness.partition('n1');
    const [read, write] = [harness.get('n1', 'x'), harness.put('n1', 'x', 'two', { standIns: true })];
    harness.pass(2_100);
    expect([read().outcome, write().outcome]).toEqual(['unavailable', 'unavailable']);
    expect(harness.write('n2', 'x', 'three')).toBe('stored');
    harness.heal();
    expect(harness.read('n1', 'x').values).toEqual(['three']);
  });

  test('a replica that has lost data no longer counts toward a majority', () => {
    const harness = new Harness(ALL);
    harness.partition('n3');
    expect(harness.write('n1', 'x', 'one')).toBe('stored');
    harness.stop('n2');
    harness.heal();
    harness.start('n2', new MemoryDisk(), { incarnation: 2 });
    harness.stop('n1');
    const read = harness.get('n3', 'x');
    harness.pass(2_100);
    expect(read().outcome).toBe('unavailable');
    expect(harness.events('n2')).toEqual([{ type: 'forgot', reason: 'replaced' }]);
  });
});

test('anti-entropy finds the few differing keys among many', { tags: 'extended' }, () => {
  const harness = new Harness({ nodes: [{ id: 'n1' }, { id: 'n2' }], n: 2 });
  for (let i = 0; i < 200; i++) harness.write('n1', `key ${i}`, 'x'.repeat(200), { w: 2 });
  harness.partition('n1');
  for (let i = 0; i < 3; i++) {
    harness.write('n1', `key ${i}`, 'new');
    harness.write('n2', `key ${100 + i}`, 'new');
  }
  harness.heal();
  const sent = [];
  const { deliver } = harness;
  harness.deliver = function (which) {
    sent.push(...this.mail.map(({ message }) => message.type));
    deliver.call(this, which);
  };
  harness.pass(5_000);
  const [a, b] = [harness.state('n1'), harness.state('n2')].map(({ id, tables }) => new Map(tables.get(id)));
  for (const [key, record] of a) expect(b.get(key)).toEqual(record);
  expect(b.size).toBe(200);
  expect(sent.filter((type) => type === 'store').length).toBeLessThanOrEqual(24);
});

test('incremental compaction preserves all data', () => {
  const harness = new Harness({ nodes: [{ id: 'n1' }] }, { compactAfterBytes: 1_000 });
  for (let i = 0; i < 400; i++) {
    const key = `key ${i % 10}`;
    harness.write('n1', key, `${i}`, { context: harness.read('n1', key).seen });
  }
  expect(harness.node('n1').disk.load().records.length).toBeLessThan(80);
  harness.restart('n1');
  expect(harness.read('n1', 'key 3').values).toEqual(['393']);
  expect(decode(harness.state('n1').tables.get('n1').get('key 9').siblings[0].value)).toBe('399');
});

test('a node with a corrupted log starts empty under a new actor ID and recovers its keys from peers', () => {
  const harness = new Harness();
  for (const value of ['one', 'two']) harness.write('n1', 'x', value, { w: 3 });
  const { disk } = harness.node('n1');
  disk.settle();
  disk.damage(2);
  harness.restart('n1');
  expect(harness.events('n1')).toEqual([{ type: 'forgot', reason: 'damaged' }]);
  harness.until(() => harness.state('n1').rings.standing === 'member');
  expect(harness.write('n1', 'x', 'three', { w: 3 })).toBe('stored');
  harness.pass(15_000);
  harness.restart('n1');
  for (const id of ['n1', 'n2', 'n3']) expect(harness.read(id, 'x').values).toEqual(['one', 'three', 'two']);
});
