/** Regression scenarios for bugs that resurrect deleted values or lose writes after a delete. */
import { expect, test } from 'vitest';
import { encodePut, encodeRemove } from '../../src/records/crdt.ts';
import { Harness } from '../harness.ts';

const QUICK = { tombstoneGcIntervalMs: 1_000 };
const read = (harness, id) => harness.read(id, 'x', { r: 3 }).values;

const isForgotten = (harness) => harness.copies('x').every((copy) => copy === null);
const remove = (harness, id) => harness.write(id, 'x', null, { w: 3, context: harness.read(id, 'x', { r: 3 }).seen });

test('Q2: a tombstone is not collected while a replica with the old value is down', () => {
  const harness = new Harness({}, QUICK);
  harness.write('n1', 'x', 'one', { w: 3 });
  const { seen } = harness.read('n1', 'x');
  harness.partition('n3');
  harness.write('n1', 'x', null, { w: 2, context: seen });
  harness.pass(5_000);
  harness.heal();
  harness.pass(20_000);
  expect(read(harness, 'n2')).toEqual([]);
  expect(isForgotten(harness)).toBe(true);
});

test('Q2: a tombstone is not collected while a hint has the old value', () => {
  const harness = new Harness(
    { nodes: ['a', 'b', 'c', 'd', 'e'].map((id) => ({ id })) },
    { ...QUICK, handoffIntervalMs: 50_000 },
  );
  const [first, , away] = harness.home('x');
  harness.partition(away);
  harness.put(first, 'x', 'one', { w: 3, standIns: true });
  harness.pass(3_000);
  harness.heal();
  remove(harness, first);
  harness.pass(5_000);
  expect(isForgotten(harness)).toBe(false);
  harness.pass(120_000);
  expect(read(harness, first)).toEqual([]);
  expect(isForgotten(harness)).toBe(true);
});

/** Delays a record for n3 until the key has been deleted and its tombstone collected. */
function withLateCopy() {
  const harness = new Harness({}, QUICK);
  harness.put('n1', 'x', 'one', { w: 1 });
  harness.flush('n1');
  const late = harness.take({ to: 'n3', type: 'store' });
  expect(late).toHaveLength(1);
  remove(harness, 'n1');
  harness.pass(10_000);
  expect(isForgotten(harness)).toBe(true);
  return { harness, late };
}

test('Q2: a delayed message does not resurrect a value after collection', () => {
  const { harness, late } = withLateCopy();
  harness.mail.push(...late);
  harness.settle();
  expect(read(harness, 'n1')).toEqual([]);
});

test('Q2: a delayed message does not resurrect a value after collection and a restart', () => {
  const { harness, late } = withLateCopy();
  harness.restart('n3');
  harness.mail.push(...late);
  harness.settle();
  expect(read(harness, 'n1')).toEqual([]);
});

test('Q2: a hint that was sent twice does not resurrect a value after collection', () => {
  const nodes = ['a', 'b', 'c', 'd', 'e'].map((id) => ({ id }));
  const harness = new Harness({ nodes }, { ...QUICK, handoffIntervalMs: 10, antiEntropyIntervalMs: 50_000 });
  const [first, , away] = harness.home('x');
  const fallbackId = nodes.map(({ id }) => id).find((id) => !harness.home('x').includes(id));
  const wake = (id, ms) => {
    harness.now += ms;
    harness.step(id, { type: 'timeout' });
  };
  harness.write(first, 'x', 'one', { w: 3 });
  const [record] = harness.copies('x').filter((copy) => copy !== null);
  const sentAt = { incarnation: 1, boot: 1, number: harness.state(first).lastRequestNumber };
  const copy = { type: 'store', ticket: null, sentAt, home: away, key: 'x', record };
  remove(harness, first);
  wake(first, 1_000);
  // The requests and responses of two phases.
  for (let i = 0; i < 4; i++) harness.deliver();
  const fences = harness.take({ type: 'collect' });
  expect(fences.map(({ message }) => message.step)).toEqual(Array(4).fill('fence'));
  harness.mail.push({ from: first, to: fallbackId, message: copy }); // This copy arrives after all nodes have confirmed that they hold none.
  harness.settle();
  wake(fallbackId, 10);
  const late = harness.take({ type: 'store' });
  expect(late).toHaveLength(1);
  wake(fallbackId, 10);
  harness.settle();
  wake(fallbackId, 1_100);
  harness.mail.push(...fences);
  harness.settle();
  expect(isForgotten(harness)).toBe(true);
  harness.mail.push(...late);
  harness.settle();
  expect(read(harness, first)).toEqual([]);
});

test('Q2: a delayed CRDT update does not resurrect the elements that it was based on', () => {
  const nodes = ['a', 'b', 'c', 'd', 'e'].map((id) => ({ id }));
  const harness = new Harness({ nodes, prefixes: { '': 'set' } }, QUICK);
  const [first] = harness.home('x');
  const outside = nodes.map(({ id }) => id).find((id) => !harness.home('x').includes(id));
  const put = (id, change) => harness.ask(id, { type: 'put', key: 'x', value: change, context: [], timeMs: 0, w: 3 });
  const [milk, bread] = ['milk', 'bread'].map((text) => new TextEncoder().encode(text));
  put(first, encodePut(milk));
  harness.settle();
  put(outside, encodePut(bread));
  harness.deliver({ type: 'read' });
  harness.deliver({ type: 'found' });
  const late = harness.take({ type: 'update' });
  expect(late).toHaveLength(1);
  put(first, encodeRemove(milk));
  harness.pass(10_000);
  expect(isForgotten(harness)).toBe(true);
  harness.mail.push(...late);
  harness.settle();
  expect(read(harness, first)).toEqual([]);
});

test('Q1: a write after collection is new to a replica that still has the tombstone', () => {
  const harness = new Harness({}, QUICK);
  harness.write('n1', 'x', 'one', { w: 3 });
  remove(harness, 'n1');
  const { deliver } = harness;
  harness.deliver = function (which) {
    this.mail = this.mail.filter(({ to, message }) => to !== 'n3' || message.step !== 'drop');
    deliver.call(this, which);
  };
  harness.pass(1_100);
  expect(harness.copies('x').map((copy) => copy === null)).toEqual([true, true, false]);
  harness.restart('n1');
  harness.write('n1', 'x', 'two', { w: 3 });
  expect(read(harness, 'n2')).toEqual(['two']);
});

test('Q2: an uncollected tombstone of a linearizable key does not override a later write', () => {
  const harness = new Harness({ prefixes: { '': 'linearizable' } }, QUICK);
  for (const text of ['one', 'two', null]) harness.write('n1', 'x', text);
  const { deliver } = harness;
  harness.deliver = function (which) {
    this.mail = this.mail.filter(({ to, message }) => to !== 'n3' || message.step !== 'drop');
    deliver.call(this, which);
  };
  harness.pass(1_100);
  expect(harness.copies('x').map((copy) => copy === null)).toEqual([true, true, false]);
  harness.partition('n3');
  expect(harness.write('n1', 'x', 'three')).toBe('stored');
  harness.heal();
  expect(read(harness, 'n3')).toEqual(['three']);
});
