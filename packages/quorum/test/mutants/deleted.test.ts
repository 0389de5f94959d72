/** Faults that bring deleted values back, or lose values that are written after a deletion, each by a run in which it does harm. */
import { expect, test } from 'vitest';
import { putting, removing } from '../../src/crdt.js';
import { Hand } from '../harness.js';

const QUICK = { tombstoneGcIntervalMs: 1_000 };
const read = (hand, id) => hand.read(id, 'x', { r: 3 }).values;

const isForgotten = (hand) => hand.copies('x').every((copy) => copy === null);
const remove = (hand, id) => hand.write(id, 'x', null, { w: 3, context: hand.read(id, 'x', { r: 3 }).seen });

test('Q2: a deleted key is not forgotten while a replica is away that has its value', () => {
  const hand = new Hand({}, QUICK);
  hand.write('n1', 'x', 'one', { w: 3 });
  const { seen } = hand.read('n1', 'x');
  hand.part('n3');
  hand.write('n1', 'x', null, { w: 2, context: seen });
  hand.pass(5_000);
  hand.heal();
  hand.pass(20_000);
  expect(read(hand, 'n2')).toEqual([]);
  expect(isForgotten(hand)).toBe(true);
});

test('Q2: a deleted key is not forgotten while its value is kept for another node', () => {
  const hand = new Hand(
    { nodes: ['a', 'b', 'c', 'd', 'e'].map((id) => ({ id })) },
    { ...QUICK, handoffIntervalMs: 50_000 },
  );
  const [first, , away] = hand.home('x');
  hand.part(away);
  hand.put(first, 'x', 'one', { w: 3, standIns: true });
  hand.pass(3_000);
  hand.heal();
  remove(hand, first);
  hand.pass(5_000);
  expect(isForgotten(hand)).toBe(false);
  hand.pass(120_000);
  expect(read(hand, first)).toEqual([]);
  expect(isForgotten(hand)).toBe(true);
});

/** A copy of the value has left for n3, and comes only after the key was deleted and forgotten. */
function withLateCopy() {
  const hand = new Hand({}, QUICK);
  hand.put('n1', 'x', 'one', { w: 1 });
  hand.flush('n1');
  const late = hand.take({ to: 'n3', type: 'store' });
  expect(late).toHaveLength(1);
  remove(hand, 'n1');
  hand.pass(10_000);
  expect(isForgotten(hand)).toBe(true);
  return { hand, late };
}

test('Q2: a message on its way does not bring a forgotten value back', () => {
  const { hand, late } = withLateCopy();
  hand.mail.push(...late);
  hand.settle();
  expect(read(hand, 'n1')).toEqual([]);
});

test('Q2: a message on its way does not bring a forgotten value back after a restart either', () => {
  const { hand, late } = withLateCopy();
  hand.restart('n3');
  hand.mail.push(...late);
  hand.settle();
  expect(read(hand, 'n1')).toEqual([]);
});

test('Q2: a copy that a stand-in has offered twice does not bring a forgotten value back', () => {
  const nodes = ['a', 'b', 'c', 'd', 'e'].map((id) => ({ id }));
  const hand = new Hand({ nodes }, { ...QUICK, handoffIntervalMs: 10, antiEntropyIntervalMs: 50_000 });
  const [first, , away] = hand.home('x');
  const standIn = nodes.map(({ id }) => id).find((id) => !hand.home('x').includes(id));
  const wake = (id, ms) => {
    hand.now += ms;
    hand.step(id, { type: 'timeout' });
  };
  hand.write(first, 'x', 'one', { w: 3 });
  const [record] = hand.copies('x').filter((copy) => copy !== null);
  const sentAt = { incarnation: 1, boot: 1, number: hand.state(first).lastNumber };
  const copy = { type: 'store', ticket: null, sentAt, home: away, key: 'x', record };
  remove(hand, first);
  wake(first, 1_000);
  // The questions and answers of two steps.
  for (let i = 0; i < 4; i++) hand.deliver();
  const fences = hand.take({ type: 'collect' });
  expect(fences.map(({ message }) => message.step)).toEqual(Array(4).fill('fence'));
  hand.mail.push({ from: first, to: standIn, message: copy }); // All have said that they keep none: this one comes late.
  hand.settle();
  wake(standIn, 10);
  const late = hand.take({ type: 'store' });
  expect(late).toHaveLength(1);
  wake(standIn, 10);
  hand.settle();
  wake(standIn, 1_100);
  hand.mail.push(...fences);
  hand.settle();
  expect(isForgotten(hand)).toBe(true);
  hand.mail.push(...late);
  hand.settle();
  expect(read(hand, first)).toEqual([]);
});

test('Q2: a change on its way does not bring the elements back over which it was made', () => {
  const nodes = ['a', 'b', 'c', 'd', 'e'].map((id) => ({ id }));
  const hand = new Hand({ nodes, prefixes: { '': 'set' } }, QUICK);
  const [first] = hand.home('x');
  const outside = nodes.map(({ id }) => id).find((id) => !hand.home('x').includes(id));
  const put = (id, change) => hand.ask(id, { type: 'put', key: 'x', value: change, context: [], timeMs: 0, w: 3 });
  const [milk, bread] = ['milk', 'bread'].map((text) => new TextEncoder().encode(text));
  put(first, putting(milk));
  hand.settle();
  put(outside, putting(bread));
  hand.deliver({ type: 'read' });
  hand.deliver({ type: 'found' });
  const late = hand.take({ type: 'update' });
  expect(late).toHaveLength(1);
  put(first, removing(milk));
  hand.pass(10_000);
  expect(isForgotten(hand)).toBe(true);
  hand.mail.push(...late);
  hand.settle();
  expect(read(hand, first)).toEqual([]);
});

test('Q1: what a node writes after it has forgotten a key is new to a replica that has not', () => {
  const hand = new Hand({}, QUICK);
  hand.write('n1', 'x', 'one', { w: 3 });
  remove(hand, 'n1');
  const { deliver } = hand;
  hand.deliver = function (which) {
    this.mail = this.mail.filter(({ to, message }) => to !== 'n3' || message.step !== 'drop');
    deliver.call(this, which);
  };
  hand.pass(1_100);
  expect(hand.copies('x').map((copy) => copy === null)).toEqual([true, true, false]);
  hand.restart('n1');
  hand.write('n1', 'x', 'two', { w: 3 });
  expect(read(hand, 'n2')).toEqual(['two']);
});

test('Q2: the deletion of a linearizable key takes no later write with it, where a replica has not forgotten it', () => {
  const hand = new Hand({ prefixes: { '': 'linearizable' } }, QUICK);
  for (const text of ['one', 'two', null]) hand.write('n1', 'x', text);
  const { deliver } = hand;
  hand.deliver = function (which) {
    this.mail = this.mail.filter(({ to, message }) => to !== 'n3' || message.step !== 'drop');
    deliver.call(this, which);
  };
  hand.pass(1_100);
  expect(hand.copies('x').map((copy) => copy === null)).toEqual([true, true, false]);
  hand.part('n3');
  expect(hand.write('n1', 'x', 'three')).toBe('stored');
  hand.heal();
  expect(read(hand, 'n3')).toEqual(['three']);
});
