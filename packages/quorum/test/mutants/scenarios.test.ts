/** The known faults of quorum stores, each by the run in which it does harm. */
import { MemoryDisk } from '@dsys/wal';
import { expect, test } from 'vitest';
import { quorum } from '../../src/index.js';
import { decode, Hand } from '../harness.js';
import { MESSAGES } from '../samples.js';

const FIVE = { nodes: ['a', 'b', 'c', 'd', 'e'].map((id) => ({ id })) };
const LINEARIZABLE = { prefixes: { '': 'linearizable' } };

test('Q1: what a node writes after it has lost its disk is new to all', () => {
  const hand = new Hand();
  hand.write('n1', 'x', 'one', { w: 3 });
  hand.write('n1', 'x', 'two', { w: 3, context: hand.read('n1', 'x').seen });
  hand.stop('n1');
  hand.start('n1', new MemoryDisk(), { incarnation: 2 });
  hand.pass(100);
  hand.write('n1', 'x', 'three', { w: 3 });
  for (const id of ['n1', 'n2', 'n3']) expect(hand.read(id, 'x', { r: 3 }).values).toEqual(['three', 'two']);
});

test('Q1: a node on an older copy of its disk takes a new name as soon as it hears of its own later writes', () => {
  const hand = new Hand();
  const copy = hand.nodes.get('n1').disk.clone();
  for (const key of ['x', 'y']) hand.write('n1', key, 'one', { w: 3 });
  hand.stop('n1');
  copy.crash();
  hand.start('n1', copy);
  hand.read('n2', 'x', { r: 3 }); // and mends n1
  expect(hand.events('n1')).toEqual([{ type: 'forgot', reason: 'outdated' }]);
  hand.write('n1', 'y', 'two', { w: 3 });
  expect(hand.read('n2', 'y').values).toEqual(['one', 'two']);
});

test('Q1: nobody hears of a write that its replica can still forget', () => {
  const hand = new Hand();
  const write = hand.put('n1', 'x', 'one');
  expect(write()).toBeNull();
  expect(hand.mail).toEqual([]);
  hand.restart('n1');
  hand.write('n1', 'x', 'two', { w: 3 });
  expect(hand.read('n2', 'x').values).toEqual(['two']);
});

test('Q2: a deleted key stays deleted when a replica comes back that still has its value', () => {
  const hand = new Hand();
  hand.write('n1', 'x', 'one', { w: 3 });
  const { seen } = hand.read('n1', 'x');
  hand.part('n3');
  hand.write('n1', 'x', null, { w: 2, context: seen });
  for (const id of ['n1', 'n2']) hand.restart(id);
  hand.heal();
  expect(hand.read('n2', 'x', { r: 3 }).values).toEqual([]);
  hand.pass(20_000);
  for (const id of ['n1', 'n2', 'n3']) expect(hand.read(id, 'x').values).toEqual([]);
});

test('Q3: no stand-in counts for the majority of a linearizable key', () => {
  const hand = new Hand({ ...FIVE, ...LINEARIZABLE });
  const [first, ...others] = hand.home('x');
  const write = hand.put(first, 'x', 'one', { standIns: true });
  hand.deliver({ type: 'read' });
  hand.part(...others);
  // The answers to `read` were on their way before.
  for (const { from, to, message } of hand.take({ type: 'found' })) hand.step(to, { type: 'receive', from, message });
  hand.pass(3_000);
  expect(write()).toEqual({ outcome: 'unknown' });
});

test('Q3: copies of stand-ins count only where the client says so', () => {
  const hand = new Hand(FIVE);
  const [first, ...others] = hand.home('x');
  hand.part(...others);
  const [strict, sloppy] = [false, true].map((standIns) => hand.put(first, 'x', 'one', { w: 2, standIns }));
  hand.pass(3_000);
  expect([strict().outcome, sloppy().outcome]).toEqual(['unknown', 'stored']);
});

test('Q4: what one reader has seen, the next one sees', () => {
  const hand = new Hand(LINEARIZABLE);
  hand.write('n1', 'x', 'one');
  // The next write comes to n1 alone.
  hand.put('n1', 'x', 'two');
  hand.deliver({ type: 'read' });
  hand.deliver({ type: 'found' });
  hand.take({ type: 'store' });
  hand.flush('n1');
  const first = hand.get('n1', 'x');
  hand.deliver({ to: 'n2', type: 'read' });
  hand.deliver({ from: 'n2', type: 'found' });
  const isAnswered = first() !== null;
  if (!isAnswered) hand.settle();
  expect(new TextDecoder().decode(first().values[0])).toBe('two');
  hand.mail = [];
  hand.part('n1');
  expect(hand.read('n3', 'x').values).toEqual(['two']);
});

test('Q5: a write without a context replaces nothing', () => {
  const hand = new Hand();
  hand.write('n1', 'x', 'one', { w: 3 });
  hand.write('n1', 'x', 'two', { w: 3 });
  hand.write('n2', 'x', null, { w: 3 });
  expect(hand.read('n3', 'x').values).toEqual(['one', 'two']);
});

test('Q6: a node refuses what nodes of another ring say, and reports it', () => {
  const hand = new Hand();
  const other = new Hand({ nodes: ['n1', 'n2', 'n4'].map((id) => ({ id })) });
  other.put('n2', 'x', 'one', { w: 3 });
  other.flush('n2');
  const [{ message }] = other.take({ to: 'n1', type: 'store' });
  hand.mail.push({ from: 'n2', to: 'n1', message });
  hand.settle();
  expect(hand.read('n1', 'x').values).toEqual([]);
  hand.mail.push({ from: 'n2', to: 'n1', message: { type: 'ring', ...other.state('n2').rings, asks: false } });
  hand.settle();
  const rings = [
    ['n1', 'n2', 'n3'],
    ['n1', 'n2', 'n4'],
  ];
  expect(hand.events('n1')).toEqual([{ type: 'conflict', version: 1, nodes: rings }]);
});

test('Q6: a node refuses what nodes with other rules say', () => {
  const of = (n) => quorum({ cluster: 'rings', ...FIVE, n });
  const frame = of(3).encodeMessage(MESSAGES.store);
  expect(of(3).decodeMessage(frame)).toEqual(MESSAGES.store);
  expect(() => of(4).decodeMessage(frame)).toThrow('the same n and ranges');
});

test('Q6: a node does not go on with another ring than that of its disk', () => {
  const hand = new Hand();
  const disk = hand.stop('n1');
  hand.protocol = quorum({ ...hand.of, n: 2 });
  expect(() => hand.start('n1', disk)).toThrow('another ring');
});

test('Q8: with n = 4, neither half of a partition accepts a linearizable write', () => {
  const hand = new Hand({ nodes: ['n1', 'n2', 'n3', 'n4'].map((id) => ({ id })), n: 4, ...LINEARIZABLE });
  hand.part('n1', 'n2');
  const writes = [hand.put('n1', 'x', 'left'), hand.put('n3', 'x', 'right')];
  hand.pass(3_000);
  expect(writes.map((write) => write().outcome)).toEqual(['unavailable', 'unavailable']);
});

test('Q9: a response to a request from before a restart does not complete a new request', () => {
  const hand = new Hand();
  for (const key of ['a', 'c']) hand.write('n2', key, `value of ${key}`, { w: 3 });
  hand.get('n1', 'a', { r: 2 });
  hand.deliver({ type: 'read' });
  const stale = hand.take({ type: 'found' });
  hand.restart('n1');
  const read = hand.get('n1', 'c', { r: 2 });
  expect(hand.waiting({ type: 'read' })[0].message.ticket.number).toBe(stale[0].message.ticket.number);
  hand.mail.push(...stale);
  hand.deliver({ type: 'found' });
  expect(read()).toBeNull();
  hand.settle();
  expect(read().values.map(decode)).toEqual(['value of c']);
});
