/** A store at work when all is well, and the requests that it refuses. */
import { MemoryDisk } from '@dsys/wal';
import { describe, expect, test } from 'vitest';
import { decode, Hand } from './harness.js';

describe('siblings', () => {
  test('any node answers for any key', () => {
    const hand = new Hand({ nodes: ['a', 'b', 'c', 'd', 'e'].map((id) => ({ id })) });
    expect(hand.write('a', 'x', 'one', { w: 2 })).toBe('stored');
    for (const id of 'abcde') expect(hand.read(id, 'x', { r: 2 }).values).toEqual(['one']);
    expect(hand.copies('x').filter((copy) => copy !== null)).toHaveLength(3);
    expect(hand.read('a', 'y').values).toEqual([]);
  });

  test('writes on both sides of a partition stand side by side, until a client that has read them writes again', () => {
    const hand = new Hand();
    hand.write('n1', 'cart', 'empty', { w: 3 });
    const { seen } = hand.read('n1', 'cart');
    hand.part('n1');
    expect(hand.write('n1', 'cart', 'milk', { context: seen })).toBe('stored');
    expect(hand.write('n2', 'cart', 'bread', { context: seen, w: 2 })).toBe('stored');
    hand.heal();
    const both = hand.read('n3', 'cart', { r: 3 });
    expect(both.values).toEqual(['bread', 'milk']);
    hand.write('n3', 'cart', 'bread, milk', { context: both.seen, w: 3 });
    for (const id of ['n1', 'n2', 'n3']) expect(hand.read(id, 'cart').values).toEqual(['bread, milk']);
  });

  test('a deleted key is gone, unless somebody has written beside the deletion', () => {
    const hand = new Hand();
    hand.write('n1', 'x', 'one', { w: 3 });
    const { seen } = hand.read('n1', 'x');
    hand.write('n1', 'x', null, { context: seen, w: 3 });
    expect(hand.read('n2', 'x').values).toEqual([]);
    hand.write('n2', 'x', 'two', { context: seen, w: 3 });
    expect(hand.read('n3', 'x').values).toEqual(['two']);
  });

  test('more siblings than a key may have, or more bytes, are refused, and nothing is lost', () => {
    const hand = new Hand({}, { maxSiblings: 2, maxValueBytes: 5 });
    expect([hand.write('n1', 'x', 'a'), hand.write('n1', 'x', 'b'), hand.write('n1', 'x', 'c')]).toEqual([
      'stored',
      'stored',
      'too-many-siblings',
    ]);
    const { values, seen } = hand.read('n1', 'x');
    expect(values).toEqual(['a', 'b']);
    expect(hand.write('n1', 'x', 'abcde', { context: seen })).toBe('stored');
    expect(hand.write('n1', 'x', 'f')).toBe('too-many-siblings');
  });

  test('a read mends the replicas that lag behind', () => {
    const hand = new Hand();
    hand.part('n3');
    hand.write('n1', 'x', 'one', { w: 2 });
    hand.heal();
    expect(hand.copies('x')[2]).toBeNull();
    expect(hand.read('n1', 'x').values).toEqual(['one']);
    expect(hand.copies('x')[2]).not.toBeNull();
  });
});

describe('the newest stays', () => {
  const NEWEST = { prefixes: { 'cache/': 'newest' } };

  test('the write with the later time wins, in whatever order they come', () => {
    const hand = new Hand(NEWEST);
    hand.part('n1');
    hand.write('n1', 'cache/x', 'late', { timeMs: 2_000 });
    hand.write('n2', 'cache/x', 'early', { timeMs: 1_000, w: 2 });
    hand.heal();
    expect(hand.read('n3', 'cache/x', { r: 3 }).values).toEqual(['late']);
  });

  test('where clocks differ, an acknowledged write is lost', () => {
    const hand = new Hand(NEWEST);
    hand.part('n1');
    hand.write('n1', 'cache/x', 'first, by a clock that runs ahead', { timeMs: 2_000 });
    expect(hand.write('n2', 'cache/x', 'second', { timeMs: 1_500, w: 2 })).toBe('stored');
    hand.heal();
    expect(hand.read('n3', 'cache/x', { r: 3 }).values).toEqual(['first, by a clock that runs ahead']);
  });

  test('a clock that is a day ahead locks no key: a write that meets its time goes above it', () => {
    const hand = new Hand({ ...NEWEST, nodes: ['a', 'b', 'c', 'd', 'e'].map((id) => ({ id })) });
    const outside = 'abcde'.split('').find((id) => !hand.home('cache/x').includes(id));
    hand.write(outside, 'cache/x', 'tomorrow', { timeMs: 86_400_000, w: 3 });
    hand.write(outside, 'cache/x', 'now', { timeMs: 1, w: 3 });
    expect(hand.read('a', 'cache/x', { r: 3 }).values).toEqual(['now']);
  });
});

describe('too few replicas', () => {
  test('a read says so, and a write that may have come to some is unknown', () => {
    const hand = new Hand();
    hand.part('n1');
    const [read, write] = [hand.get('n1', 'x', { r: 2 }), hand.put('n1', 'x', 'one', { w: 2 })];
    hand.pass(1_500);
    expect([read(), write()]).toEqual([null, null]);
    hand.pass(600);
    expect([read().outcome, write().outcome]).toEqual(['unavailable', 'unknown']);
  });

  test('stand-ins keep copies for nodes that are away, and hand them over when those are back', () => {
    const hand = new Hand({ nodes: ['a', 'b', 'c', 'd', 'e'].map((id) => ({ id })) });
    const [first, ...others] = hand.home('x');
    hand.part(...others);
    const write = hand.put(first, 'x', 'one', { w: 3, standIns: true });
    hand.pass(1_100);
    expect(write().outcome).toBe('stored');
    expect(hand.copies('x').filter((copy) => copy !== null)).toHaveLength(1);
    hand.heal();
    hand.pass(10_000);
    expect(hand.copies('x').filter((copy) => copy !== null)).toHaveLength(3);
    for (const id of 'abcde')
      expect([...hand.state(id).shelves].filter(([home, { size }]) => home !== id && size)).toEqual([]);
  });

  test('where the disk of one replica is full, another one takes the write', () => {
    const hand = new Hand();
    hand.nodes.get('n1').disk.setFull(true);
    expect(hand.write('n1', 'x', 'one', { w: 2 })).toBe('stored');
    hand.stop('n1');
    expect(hand.read('n2', 'x', { r: 2 }).values).toEqual(['one']);
  });
});

describe('a linearizable range', () => {
  const ALL = { prefixes: { '': 'linearizable' } };

  test('reads and writes need a majority, whatever R and W say', () => {
    const hand = new Hand(ALL);
    hand.write('n1', 'x', 'one');
    hand.part('n1');
    const [read, write] = [hand.get('n1', 'x'), hand.put('n1', 'x', 'two', { standIns: true })];
    hand.pass(2_100);
    expect([read().outcome, write().outcome]).toEqual(['unavailable', 'unavailable']);
    expect(hand.write('n2', 'x', 'three')).toBe('stored');
    hand.heal();
    expect(hand.read('n1', 'x').values).toEqual(['three']);
  });

  test('a replica that has forgotten writes is in no majority any more', () => {
    const hand = new Hand(ALL);
    hand.part('n3');
    expect(hand.write('n1', 'x', 'one')).toBe('stored');
    hand.stop('n2');
    hand.heal();
    hand.start('n2', new MemoryDisk(), { incarnation: 2 });
    hand.stop('n1');
    const read = hand.get('n3', 'x');
    hand.pass(2_100);
    expect(read().outcome).toBe('unavailable');
    expect(hand.events('n2')).toEqual([{ type: 'forgot', reason: 'replaced' }]);
  });
});

test('two replicas of many keys find the few that differ', () => {
  const hand = new Hand({ nodes: [{ id: 'n1' }, { id: 'n2' }], n: 2 });
  for (let i = 0; i < 200; i++) hand.write('n1', `key ${i}`, 'x'.repeat(200), { w: 2 });
  hand.part('n1');
  for (let i = 0; i < 3; i++) {
    hand.write('n1', `key ${i}`, 'new');
    hand.write('n2', `key ${100 + i}`, 'new');
  }
  hand.heal();
  const sent = [];
  const { deliver } = hand;
  hand.deliver = function (which) {
    sent.push(...this.mail.map(({ message }) => message.type));
    deliver.call(this, which);
  };
  hand.pass(5_000);
  const [a, b] = [hand.state('n1'), hand.state('n2')].map(({ id, shelves }) => new Map(shelves.get(id)));
  for (const [key, record] of a) expect(b.get(key)).toEqual(record);
  expect(b.size).toBe(200);
  expect(sent.filter((type) => type === 'store').length).toBeLessThanOrEqual(24);
});

test('a log is written anew bit by bit, and holds what it held', () => {
  const hand = new Hand({ nodes: [{ id: 'n1' }] }, { compactAfterBytes: 1_000 });
  for (let i = 0; i < 400; i++) {
    const key = `key ${i % 10}`;
    hand.write('n1', key, `${i}`, { context: hand.read('n1', key).seen });
  }
  expect(hand.nodes.get('n1').disk.load().records.length).toBeLessThan(80);
  hand.restart('n1');
  expect(hand.read('n1', 'key 3').values).toEqual(['393']);
  expect(decode(hand.state('n1').shelves.get('n1').get('key 9').siblings[0].value)).toBe('399');
});

test('a node whose log is damaged begins anew under another name, and others give it back what it had', () => {
  const hand = new Hand();
  for (const value of ['one', 'two']) hand.write('n1', 'x', value, { w: 3 });
  const { disk } = hand.nodes.get('n1');
  disk.settle();
  disk.damage(2);
  hand.restart('n1');
  expect(hand.events('n1')).toEqual([{ type: 'forgot', reason: 'damaged' }]);
  hand.pass(100);
  hand.write('n1', 'x', 'three', { w: 3 });
  hand.pass(15_000);
  hand.restart('n1');
  for (const id of ['n1', 'n2', 'n3']) expect(hand.read(id, 'x').values).toEqual(['one', 'three', 'two']);
});
