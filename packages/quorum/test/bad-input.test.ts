/** Frames and contexts of any content, keys and counts at their limits, disks with little room: the node goes on. */
import { memoryNetwork } from '@dsys/transport';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { describe, expect, test } from 'vitest';
import { QuorumNode } from '../src/driver/index.js';
import { Hand } from './harness.js';
import { MESSAGES } from './samples.js';

const FIVE = { nodes: ['a', 'b', 'c', 'd', 'e'].map((id) => ({ id })) };
const ticket = { incarnation: 1, boot: 1, number: 1 };
const value = Uint8Array.of(1);
const dot = (by, count = 1) => ({ by, count });
const versionsOf = (...dots) => ({ type: 'versions', seen: dots, siblings: [{ ...dots[0], value }] });

describe('nothing is kept of a frame', () => {
  test.each([
    ['that writes siblings where the newest stays', { ...MESSAGES.update, key: 'newest/x' }],
    ['that stores siblings there', { ...MESSAGES.store, key: 'newest/x' }],
    ['that stores for a node that there is not', { ...MESSAGES.store, home: 'nobody' }],
  ])('%s', (_what, message) => {
    const hand = new Hand({ prefixes: { 'newest/': 'newest' } });
    hand.step('n2', { type: 'receive', from: 'n1', message });
    hand.settle();
    expect([...hand.state('n2').shelves]).toEqual([['n2', new Map()]]);
  });

  test('that fences off nodes that there are not', () => {
    const hand = new Hand();
    const fences = Array.from({ length: 900 }, (_, i) => ({ id: `node ${1_000 + i}`, upTo: ticket }));
    for (const more of [fences, fences.map(({ id, upTo }) => ({ id: `other ${id}`, upTo }))]) {
      const message = { type: 'collect', ticket, step: 'fence', keys: [], fences: more };
      hand.step('n2', { type: 'receive', from: 'n1', message });
    }
    hand.settle();
    hand.restart('n2');
    expect(hand.state('n2').collected.fences).toEqual([]);
  });

  test('that gives a key to a node outside its home', () => {
    const hand = new Hand(FIVE);
    const outside = 'abcde'.split('').find((id) => !hand.home('x').includes(id));
    for (const message of [
      { type: 'update', ticket, key: 'x', value, context: [], over: null },
      { type: 'store', ticket, sentAt: ticket, home: null, key: 'x', record: versionsOf(dot('1.1.0@a')) },
    ])
      hand.step(outside, { type: 'receive', from: 'a', message });
    hand.settle();
    expect(hand.copies('x')).toEqual([null, null, null, null, null]);
  });
});

test('a replica that takes a write answers with it: nothing is no answer', () => {
  const hand = new Hand(FIVE);
  const outside = 'abcde'.split('').find((id) => !hand.home('x').includes(id));
  const write = hand.put(outside, 'x', 'one');
  const [{ to, message }] = hand.waiting({ type: 'update' });
  hand.step(outside, {
    type: 'receive',
    from: to,
    message: { type: 'found', ticket: message.ticket, record: null, above: 0 },
  });
  hand.settle();
  expect(write()).toEqual({ outcome: 'stored' });
});

describe('the context of another store', () => {
  const OTHERS = [dot('1.1.0@n1', 900), dot('1.1.0@n2', Number.MAX_SAFE_INTEGER)];

  test('takes no node out of linearizable ranges', () => {
    const hand = new Hand({ prefixes: { 'account/': 'linearizable' } });
    for (const id of ['n1', 'n2', 'n3']) expect(hand.write(id, 'x', id, { context: OTHERS, w: 3 })).toBe('stored');
    for (const id of ['n1', 'n2', 'n3']) expect(hand.events(id)).toEqual([]);
    expect(hand.write('n1', 'account/1', 'one')).toBe('stored');
    expect(hand.read('n3', 'x', { r: 3 }).values).toEqual(['n1', 'n2', 'n3']);
  });

  test('makes no record that its own disk refuses', () => {
    const hand = new Hand();
    for (let i = 0; i < 5; i++) {
      const context = Array.from({ length: 1_000 }, (_, j) => dot(`${i}.${1_000 + j}.0@n1`));
      hand.write('n1', 'x', `${i}`, { context });
    }
    hand.pass(10_000);
    for (const id of ['n1', 'n2', 'n3']) hand.restart(id);
    expect(hand.write('n1', 'y', 'one', { w: 3 })).toBe('stored');
  });
});

test('a node on an older copy of its disk hears from a client too what it has written, and gives no place twice', () => {
  const hand = new Hand();
  hand.write('n1', 'x', 'one', { w: 3 });
  const copy = hand.nodes.get('n1').disk.clone();
  const context = [];
  for (const text of ['two', 'three']) {
    context.splice(0, 1, ...hand.read('n1', 'x').seen);
    hand.write('n1', 'x', text, { w: 3, context: [...context] });
  }
  hand.stop('n1');
  copy.crash();
  hand.start('n1', copy);
  // This client has seen `two`, and `three` not yet.
  hand.write('n1', 'x', 'four', { w: 3, context });
  for (const id of ['n1', 'n2', 'n3']) expect(hand.read(id, 'x', { r: 3 }).values).toEqual(['four', 'three']);
});

test('a home that has no room for one record gets the others that are kept for it', () => {
  const hand = new Hand(FIVE);
  const [first, away] = hand.home('x');
  const keeper = 'abcde'.split('').find((id) => !hand.home('x').includes(id));
  const keys = Array.from({ length: 2_000 }, (_, i) => `key ${i}`).filter((key) => hand.home(key).includes(away));
  const record = versionsOf(dot(`1.1.0@${first}`));
  for (const key of keys.slice(0, 200))
    hand.step(keeper, {
      type: 'receive',
      from: first,
      message: { type: 'store', ticket: null, sentAt: ticket, home: away, key, record },
    });
  const refused = new Set(keys.slice(0, 64));
  const { deliver } = hand;
  hand.deliver = function (which) {
    this.mail = this.mail.filter(({ to, message }) => to !== away || !refused.has(message.key));
    deliver.call(this, which);
  };
  hand.pass(100_000);
  expect(hand.state(keeper).shelves.get(away).size).toBeLessThanOrEqual(64);
});

test('one step that changes many large records asks for several writes, none of which is too large for a log', () => {
  const hand = new Hand({}, { maxValueBytes: 1_000, compactAfterBytes: 2 ** 40, requestTimeoutMs: 100 });
  const text = 'x'.repeat(1_000);
  hand.part('n1');
  for (let i = 0; i < 200; i++) hand.write('n2', `key ${i}`, text);
  hand.heal();
  hand.stop('n3');
  // They read what n1 lacks, and all end at once, since n3 is away.
  for (let i = 0; i < 200; i++) hand.get('n1', `key ${i}`, { r: 2 });
  hand.settle();
  hand.now += 1_000;
  hand.step('n1', { type: 'timeout' });
  hand.now += 1_000;
  hand.step('n1', { type: 'timeout' });
  const { persists } = hand.nodes.get('n1');
  const sizes = persists.map(({ writes }) =>
    hand.protocol.encodeRecords(writes).reduce((sum, { length }) => sum + 32 + length, 0),
  );
  expect(sizes.length).toBeGreaterThan(1);
  expect(Math.max(...sizes)).toBeLessThan(4 * (2 * 3 * 1_000 + (64 << 10)));
  hand.settle();
  expect(hand.state('n1').shelves.get('n1').size).toBe(200);
});

test('a disk that is full after the first of them keeps what the node goes by, and no more', () => {
  const hand = new Hand({}, { maxValueBytes: 1_000, compactAfterBytes: 64_000, requestTimeoutMs: 100 });
  const [keys, texts] = [Array.from({ length: 200 }, (_, i) => `key ${i}`), ['a', 'b'].map((text) => text.repeat(900))];
  for (const key of keys) hand.write('n2', key, texts[0], { w: 3 });
  hand.part('n1');
  for (const key of keys) hand.write('n2', key, texts[1], { context: hand.read('n2', key).seen });
  hand.heal();
  hand.stop('n3');
  for (const key of keys) hand.get('n1', key, { r: 2 });
  hand.settle();
  hand.state('n1').loggedBytes = 1_000_000; // the log is written anew from here on
  for (let i = 0; i < 2; i++) {
    hand.now += 1_000;
    hand.step('n1', { type: 'timeout' });
  }
  const { persists, disk } = hand.nodes.get('n1');
  const others = persists.splice(1);
  expect(others.length).toBeGreaterThan(0);
  hand.flush('n1');
  persists.unshift(...others);
  disk.setFull(true);
  hand.flush('n1');
  const shown = () =>
    [...hand.state('n1').shelves.get('n1')].map(([key, { seen }]) => `${key} ${JSON.stringify(seen)}`);
  const before = shown().sort();
  hand.restart('n1');
  expect(shown().sort()).toEqual(before);
});

describe('a node in a service', () => {
  const alone = (more = {}) =>
    QuorumNode.bootstrap({
      cluster: 'carts',
      nodes: [{ id: 'n1' }],
      id: 'n1',
      transport: memoryNetwork().join('n1'),
      storage: openMemory(new MemoryDisk()),
      ...more,
    });

  test('goes on after a write of the last day that there is', async () => {
    const node = await alone({ prefixes: { '': 'newest' } });
    await expect(node.put('x', value, { timeMs: Number.MAX_SAFE_INTEGER })).rejects.toMatchObject({
      code: 'bad-option',
    });
    for (const timeMs of [8.64e15, 8.64e15, 1])
      expect(await node.put('x', value, { timeMs })).toEqual({ outcome: 'stored' });
    await node.close();
  });

  test('hands out copies, also of a Buffer', async () => {
    const node = await alone();
    await node.put('x', Buffer.from('one'));
    const first = await node.get('x');
    first.values[0].fill(0);
    expect(new TextDecoder().decode((await node.get('x')).values[0])).toBe('one');
    await node.close();
  });
});
