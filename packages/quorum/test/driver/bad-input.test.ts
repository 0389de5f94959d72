/** A node must survive arbitrary frames and contexts, keys and counts at their limits, and nearly full disks. */
import { memoryNetwork } from '@dsys/transport';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { describe, expect, test } from 'vitest';
import { QuorumNode } from '../../src/driver/index.ts';
import { Harness } from '../harness.ts';
import { MESSAGES } from '../samples.ts';

const FIVE = { nodes: ['a', 'b', 'c', 'd', 'e'].map((id) => ({ id })) };
const ticket = { incarnation: 1, boot: 1, number: 1 };
const value = Uint8Array.of(1);
const dot = (by, count = 1) => ({ by, count });
const versionsOf = (...dots) => ({ type: 'versions', seen: dots, siblings: [{ ...dots[0], value }] });

describe('a node stores nothing from a frame', () => {
  test.each([
    ['that updates siblings of a last-write-wins key', { ...MESSAGES.update, key: 'newest/x' }],
    ['that stores siblings for a last-write-wins key', { ...MESSAGES.store, key: 'newest/x' }],
    ['that carries a hint for an unknown node', { ...MESSAGES.store, home: 'nobody' }],
  ])('%s', (_what, message) => {
    const harness = new Harness({ prefixes: { 'newest/': 'newest' } });
    harness.step('n2', { type: 'receive', from: 'n1', message: { ...message, at: harness.placed('n1', {}).at } });
    harness.settle();
    expect(Array.from(harness.state('n2').tables, ([id, { size }]) => [id, size])).toEqual([['n2', 0]]);
  });

  test('that has fences for unknown nodes', () => {
    const harness = new Harness();
    const fences = Array.from({ length: 900 }, (_, i) => ({ id: `node ${1_000 + i}`, upTo: ticket }));
    for (const more of [fences, fences.map(({ id, upTo }) => ({ id: `other ${id}`, upTo }))]) {
      const message = { type: 'collect', ticket, step: 'fence', keys: [], fences: more };
      harness.step('n2', { type: 'receive', from: 'n1', message });
    }
    harness.settle();
    harness.restart('n2');
    expect(harness.state('n2').gcState.fences).toEqual([]);
  });

  test('that sends a key to a node outside its preference list', () => {
    const harness = new Harness(FIVE);
    const outside = 'abcde'.split('').find((id) => !harness.home('x').includes(id));
    for (const message of [
      { type: 'update', ticket, key: 'x', value, context: [], over: null },
      { type: 'store', ticket, sentAt: ticket, home: null, key: 'x', record: versionsOf(dot('1.1.0@a')) },
    ])
      harness.step(outside, { type: 'receive', from: 'a', message });
    harness.settle();
    expect(harness.copies('x')).toEqual([null, null, null, null, null]);
  });
});

test('an empty response to an update does not count as an acknowledgement', () => {
  const harness = new Harness(FIVE);
  const outside = 'abcde'.split('').find((id) => !harness.home('x').includes(id));
  const write = harness.put(outside, 'x', 'one');
  const [{ to, message }] = harness.waiting({ type: 'update' });
  harness.step(outside, {
    type: 'receive',
    from: to,
    message: { type: 'found', ticket: message.ticket, record: null, above: 0 },
  });
  harness.settle();
  expect(write()).toEqual({ outcome: 'stored' });
});

describe('a context from another cluster', () => {
  const OTHERS = [dot('1.1.0@n1', 900), dot('1.1.0@n2', Number.MAX_SAFE_INTEGER)];

  test('does not exclude a node from linearizable quorums', () => {
    const harness = new Harness({ prefixes: { 'account/': 'linearizable' } });
    for (const id of ['n1', 'n2', 'n3']) expect(harness.write(id, 'x', id, { context: OTHERS, w: 3 })).toBe('stored');
    for (const id of ['n1', 'n2', 'n3']) expect(harness.events(id)).toEqual([]);
    expect(harness.write('n1', 'account/1', 'one')).toBe('stored');
    expect(harness.read('n3', 'x', { r: 3 }).values).toEqual(['n1', 'n2', 'n3']);
  });

  test('does not create a record that the log cannot store', () => {
    const harness = new Harness();
    for (let i = 0; i < 5; i++) {
      const context = Array.from({ length: 1_000 }, (_, j) => dot(`${i}.${1_000 + j}.0@n1`));
      harness.write('n1', 'x', `${i}`, { context });
    }
    harness.pass(10_000);
    for (const id of ['n1', 'n2', 'n3']) harness.restart(id);
    expect(harness.write('n1', 'y', 'one', { w: 3 })).toBe('stored');
  });
});

test('a node on an old copy of its disk detects its lost writes from a client context and reuses no dot', () => {
  const harness = new Harness();
  harness.write('n1', 'x', 'one', { w: 3 });
  const copy = harness.node('n1').disk.clone();
  const context = [];
  for (const text of ['two', 'three']) {
    context.splice(0, 1, ...harness.read('n1', 'x').seen);
    harness.write('n1', 'x', text, { w: 3, context: [...context] });
  }
  harness.stop('n1');
  copy.crash();
  harness.start('n1', copy);
  // This client has read `two`, but not `three`.
  harness.write('n1', 'x', 'four', { w: 3, context });
  for (const id of ['n1', 'n2', 'n3']) expect(harness.read(id, 'x', { r: 3 }).values).toEqual(['four', 'three']);
});

test('a hint that the replica rejects does not block the other hints', { tags: 'extended' }, () => {
  const harness = new Harness(FIVE);
  const [first, away] = harness.home('x');
  const keeper = 'abcde'.split('').find((id) => !harness.home('x').includes(id));
  const keys = Array.from({ length: 2_000 }, (_, i) => `key ${i}`).filter((key) => harness.home(key).includes(away));
  const record = versionsOf(dot(`1.1.0@${first}`));
  for (const key of keys.slice(0, 200))
    harness.step(keeper, {
      type: 'receive',
      from: first,
      message: { type: 'store', ticket: null, sentAt: ticket, home: away, key, record },
    });
  const refused = new Set(keys.slice(0, 64));
  const { deliver } = harness;
  harness.deliver = function (which) {
    this.mail = this.mail.filter(({ to, message }) => to !== away || !refused.has(message.key));
    deliver.call(this, which);
  };
  harness.pass(100_000);
  expect(harness.state(keeper).tables.get(away).size).toBeLessThanOrEqual(64);
});

test('a step that changes many large records is split into writes that fit the log', () => {
  const harness = new Harness({}, { maxValueBytes: 1_000, compactAfterBytes: 2 ** 40, requestTimeoutMs: 100 });
  const text = 'x'.repeat(1_000);
  harness.partition('n1');
  for (let i = 0; i < 200; i++) harness.write('n2', `key ${i}`, text);
  harness.heal();
  harness.stop('n3');
  // The reads find records that n1 is missing, and all finish at once because n3 is down.
  for (let i = 0; i < 200; i++) harness.get('n1', `key ${i}`, { r: 2 });
  harness.settle();
  harness.now += 1_000;
  harness.step('n1', { type: 'timeout' });
  harness.now += 1_000;
  harness.step('n1', { type: 'timeout' });
  const sizes = harness
    .node('n1')
    .writing.map(({ writes }) =>
      harness.protocol.encodeRecords(writes).reduce((sum, { length }) => sum + 32 + length, 0),
    );
  expect(sizes.length).toBeGreaterThan(1);
  expect(Math.max(...sizes)).toBeLessThan(4 * (2 * 3 * 1_000 + (64 << 10)));
  harness.settle();
  expect(harness.state('n1').tables.get('n1').size).toBe(200);
});

test('if the disk fills up after the first batch, the state in memory matches the log', { tags: 'extended' }, () => {
  const harness = new Harness({}, { maxValueBytes: 1_000, compactAfterBytes: 64_000, requestTimeoutMs: 100 });
  const [keys, texts] = [Array.from({ length: 200 }, (_, i) => `key ${i}`), ['a', 'b'].map((text) => text.repeat(900))];
  for (const key of keys) harness.write('n2', key, texts[0], { w: 3 });
  harness.partition('n1');
  for (const key of keys) harness.write('n2', key, texts[1], { context: harness.read('n2', key).seen });
  harness.heal();
  harness.stop('n3');
  for (const key of keys) harness.get('n1', key, { r: 2 });
  harness.settle();
  harness.state('n1').loggedBytes = 1_000_000; // starts a compaction
  for (let i = 0; i < 2; i++) {
    harness.now += 1_000;
    harness.step('n1', { type: 'timeout' });
  }
  const node = harness.node('n1');
  expect(node.writing.length).toBeGreaterThan(1);
  node.flush(1);
  node.disk.setFull(true);
  harness.flush('n1');
  const shown = () =>
    [...harness.state('n1').tables.get('n1')].map(([key, { seen }]) => `${key} ${JSON.stringify(seen)}`);
  const before = shown().sort();
  harness.restart('n1');
  expect(shown().sort()).toEqual(before);
});

describe('a running node', () => {
  const alone = (more = {}) =>
    QuorumNode.bootstrap({
      cluster: 'carts',
      nodes: [{ id: 'n1' }],
      id: 'n1',
      transport: memoryNetwork().join('n1'),
      storage: openMemory(new MemoryDisk()),
      ...more,
    });

  test('keeps accepting writes after one with the maximum timestamp', async () => {
    const node = await alone({ prefixes: { '': 'newest' } });
    await expect(node.put('x', value, { timestampMs: Number.MAX_SAFE_INTEGER })).rejects.toMatchObject({
      code: 'bad-option',
    });
    for (const timestampMs of [8.64e15, 8.64e15, 1])
      expect(await node.put('x', value, { timestampMs })).toEqual({ outcome: 'stored' });
    await node.close();
  });

  test('returns copies of values, including Buffers', async () => {
    const node = await alone();
    await node.put('x', Buffer.from('one'));
    const first = await node.get('x');
    first.values[0].fill(0);
    expect(new TextDecoder().decode((await node.get('x')).values[0])).toBe('one');
    await node.close();
  });
});
