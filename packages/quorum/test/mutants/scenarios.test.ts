/** Regression scenarios for known bugs of quorum stores. */
import { MemoryDisk } from '@dsys/wal';
import { expect, test } from 'vitest';
import { quorum } from '../../src/index.ts';
import { decode, Harness, PreEpochHarness, RELEASES } from '../harness.ts';
import { MESSAGES } from '../samples.ts';

const FIVE = { nodes: ['a', 'b', 'c', 'd', 'e'].map((id) => ({ id })) };
const LINEARIZABLE = { prefixes: { '': 'linearizable' } };

test('Q1: a write after a disk loss is new to all replicas', () => {
  const harness = new Harness();
  harness.write('n1', 'x', 'one', { w: 3 });
  harness.write('n1', 'x', 'two', { w: 3, context: harness.read('n1', 'x').seen });
  harness.stop('n1');
  harness.start('n1', new MemoryDisk(), { incarnation: 2 });
  harness.until(() => harness.state('n1').rings.standing === 'member');
  expect(harness.write('n1', 'x', 'three', { w: 3 })).toBe('stored');
  harness.pass(1_000);
  for (const id of ['n1', 'n2', 'n3']) expect(harness.read(id, 'x', { r: 3 }).values).toEqual(['three', 'two']);
});

test('Q1: a node on an old copy of its disk changes its actor ID when it receives its own later writes', () => {
  const harness = new Harness();
  const copy = harness.node('n1').disk.clone();
  for (const key of ['x', 'y']) harness.write('n1', key, 'one', { w: 3 });
  harness.stop('n1');
  copy.crash();
  harness.start('n1', copy);
  harness.get('n2', 'x', { r: 3 }); // triggers read repair of n1
  harness.until(() => harness.events('n1').length > 0);
  expect(harness.events('n1')).toEqual([{ type: 'forgot', reason: 'outdated' }]);
  harness.flush('n1');
  harness.until(() => harness.state('n1').rings.standing === 'member');
  expect(harness.write('n1', 'y', 'two', { w: 3 })).toBe('stored');
  expect(harness.read('n2', 'y').values).toEqual(['one', 'two']);
});

test('Q1: a write is not sent to other nodes before it is durable', () => {
  const harness = new Harness();
  const write = harness.put('n1', 'x', 'one');
  expect(write()).toBeNull();
  expect(harness.mail).toEqual([]);
  harness.restart('n1');
  harness.write('n1', 'x', 'two', { w: 3 });
  expect(harness.read('n2', 'x').values).toEqual(['two']);
});

test('Q2: a deleted key stays deleted when a replica with the old value returns', () => {
  const harness = new Harness();
  harness.write('n1', 'x', 'one', { w: 3 });
  const { seen } = harness.read('n1', 'x');
  harness.partition('n3');
  harness.write('n1', 'x', null, { w: 2, context: seen });
  for (const id of ['n1', 'n2']) harness.restart(id);
  harness.heal();
  expect(harness.read('n2', 'x', { r: 3 }).values).toEqual([]);
  harness.pass(20_000);
  for (const id of ['n1', 'n2', 'n3']) expect(harness.read(id, 'x').values).toEqual([]);
});

test('Q3: fallback nodes never count toward the majority of a linearizable key', () => {
  const harness = new Harness({ ...FIVE, ...LINEARIZABLE });
  const [first, ...others] = harness.home('x');
  const write = harness.put(first, 'x', 'one', { standIns: true });
  harness.deliver({ type: 'read' });
  harness.partition(...others);
  // The responses to `read` were already in flight.
  for (const { from, to, message } of harness.take({ type: 'found' }))
    harness.step(to, { type: 'receive', from, message });
  harness.pass(3_000);
  expect(write()).toEqual({ outcome: 'unknown' });
});

test('Q3: fallback nodes count only if the client requests a sloppy quorum', () => {
  const harness = new Harness(FIVE);
  const [first, ...others] = harness.home('x');
  harness.partition(...others);
  const [strict, sloppy] = [false, true].map((standIns) => harness.put(first, 'x', 'one', { w: 2, standIns }));
  harness.pass(3_000);
  expect([strict().outcome, sloppy().outcome]).toEqual(['unknown', 'stored']);
});

test('Q4: a linearizable read never returns an older value than an earlier read', () => {
  const harness = new Harness(LINEARIZABLE);
  harness.write('n1', 'x', 'one');
  // The next write reaches only n1.
  harness.put('n1', 'x', 'two');
  harness.deliver({ type: 'read' });
  harness.deliver({ type: 'found' });
  harness.take({ type: 'store' });
  harness.flush('n1');
  const first = harness.get('n1', 'x');
  harness.deliver({ to: 'n2', type: 'read' });
  harness.deliver({ from: 'n2', type: 'found' });
  const isAnswered = first() !== null;
  if (!isAnswered) harness.settle();
  expect(new TextDecoder().decode(first().values[0])).toBe('two');
  harness.mail = [];
  harness.partition('n1');
  expect(harness.read('n3', 'x').values).toEqual(['two']);
});

test('Q5: a write without a context replaces nothing', () => {
  const harness = new Harness();
  harness.write('n1', 'x', 'one', { w: 3 });
  harness.write('n1', 'x', 'two', { w: 3 });
  harness.write('n2', 'x', null, { w: 3 });
  expect(harness.read('n3', 'x').values).toEqual(['one', 'two']);
});

test.each(RELEASES)('in $release, a node rejects messages from another ring', ({ Cluster }) => {
  const harness = new Cluster();
  const other = new Cluster({ nodes: ['n1', 'n2', 'n4'].map((id) => ({ id })) });
  other.put('n2', 'x', 'one', { w: 3 });
  other.flush('n2');
  harness.inject(other.take({ to: 'n1', type: 'store' })[0]);
  harness.flush('n1');
  expect(harness.copies('x')).toEqual([null, null, null]);
});

test('Q6: a node rejects messages from another ring and reports the conflict', () => {
  const harness = new PreEpochHarness();
  const other = new PreEpochHarness({ nodes: ['n1', 'n2', 'n4'].map((id) => ({ id })) });
  other.put('n2', 'x', 'one', { w: 3 });
  other.flush('n2');
  const [{ message }] = other.take({ to: 'n1', type: 'store' });
  harness.mail.push({ from: 'n2', to: 'n1', message });
  harness.settle();
  expect(harness.read('n1', 'x').values).toEqual([]);
  harness.mail.push({ from: 'n2', to: 'n1', message: { type: 'ring', ...other.state('n2').rings, asks: false } });
  harness.settle();
  const rings = [
    ['n1', 'n2', 'n3'],
    ['n1', 'n2', 'n4'],
  ];
  expect(harness.events('n1')).toEqual([{ type: 'conflict', version: 1, nodes: rings }]);
});

test('Q6: a node rejects messages from nodes with other rules', () => {
  const of = (n) => quorum({ cluster: 'rings', ...FIVE, n });
  const frame = of(3).encodeMessage(MESSAGES.store);
  expect(of(3).decodeMessage(frame)).toEqual(MESSAGES.store);
  expect(() => of(4).decodeMessage(frame)).toThrow("this node's n and prefixes");
});

test('Q6: a node does not restart with a ring that differs from its storage', () => {
  const harness = new Harness();
  const disk = harness.stop('n1');
  harness.protocol = quorum({ ...harness.of, n: 2 });
  expect(() => harness.start('n1', disk)).toThrow('different nodes, n or prefixes');
});

test('Q8: with n = 4, neither half of a partition accepts a linearizable write', () => {
  const harness = new Harness({ nodes: ['n1', 'n2', 'n3', 'n4'].map((id) => ({ id })), n: 4, ...LINEARIZABLE });
  harness.partition('n1', 'n2');
  const writes = [harness.put('n1', 'x', 'left'), harness.put('n3', 'x', 'right')];
  harness.pass(3_000);
  expect(writes.map((write) => write().outcome)).toEqual(['unavailable', 'unavailable']);
});

test('Q9: a response to a request from before a restart does not complete a new request', () => {
  const harness = new Harness();
  for (const key of ['a', 'c']) harness.write('n2', key, `value of ${key}`, { w: 3 });
  harness.get('n1', 'a', { r: 2 });
  harness.deliver({ type: 'read' });
  const stale = harness.take({ type: 'found' });
  harness.restart('n1');
  const read = harness.get('n1', 'c', { r: 2 });
  expect(harness.waiting({ type: 'read' })[0].message.ticket.number).toBe(stale[0].message.ticket.number);
  harness.mail.push(...stale);
  harness.deliver({ type: 'found' });
  expect(read()).toBeNull();
  harness.settle();
  expect(read().values.map(decode)).toEqual(['value of c']);
});
