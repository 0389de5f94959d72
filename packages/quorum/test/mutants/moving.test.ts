/** Faults that lose writes or bring values back while nodes change, each by a run in which it does harm. */
import { expect, test } from 'vitest';
import { checkCluster, homeOf, ringAfter } from '../../src/cluster.js';
import { Hand } from '../harness.js';

const asNodes = (ids) => ids.map((id) => ({ id }));
const THREE = ['n1', 'n2', 'n3'];
const FOUR = [...THREE, 'n4'];

/** A key whose home changes as it should when the store gets these nodes. */
function keyThat(nodes, next, n, isIt) {
  const before = checkCluster({ cluster: 'hand', nodes: asNodes(nodes), n });
  const after = ringAfter(before, asNodes(next));
  for (let i = 0; ; i++) if (isIt(homeOf(before, `${i}`), homeOf(after, `${i}`))) return `${i}`;
}

/** One copy of each key; that of `key` goes from n1 to n4, which joins. */
function withOneCopy(ids = FOUR) {
  const key = keyThat(THREE, ids, 1, ([from], [to]) => from === 'n1' && to === 'n4');
  const hand = new Hand({ n: 1, nodes: asNodes(THREE) });
  hand.join('n4');
  hand.write('n1', key, 'one');
  return { hand, key, change: () => hand.change('n2', ids) };
}

test('Q7: a write that comes while its key moves is in the new home before it is confirmed', () => {
  const { hand, key, change } = withOneCopy();
  change();
  hand.until(() => hand.state('n4').shelves.get('n4').has(key));
  expect(hand.state('n1').rings.step).toBe(3);
  const write = hand.put('n1', key, 'two', { context: [{ by: '1.1.0@n1', count: 1 }] });
  hand.flush('n1');
  expect(hand.take({ to: 'n4', type: 'store' })).toHaveLength(1); // and is lost
  hand.pass(5_000);
  expect(write()).toEqual({ outcome: 'stored' });
  expect(hand.read('n2', key).values).toEqual(['two']);
});

test('Q7: no reader is told that a key is empty whose home has changed meanwhile', () => {
  const { hand, key, change } = withOneCopy();
  change();
  hand.untilStep(2);
  const read = hand.get('n3', key);
  hand.until(() => hand.waiting({ from: 'n1', to: 'n3', type: 'found' }).length === 1);
  hand.take({ from: 'n1', to: 'n3', type: 'found' }); // is lost
  hand.pass(3_000);
  expect(read().values.map((value) => new TextDecoder().decode(value))).toEqual(['one']);
});

test('Q7: no copy goes before all new homes have theirs', () => {
  const { hand, key, change } = withOneCopy();
  change();
  hand.until(() => hand.waiting({ from: 'n1', type: 'offer' }).length > 0);
  hand.take({ from: 'n1', type: 'offer' }); // is lost
  hand.pass(10_000);
  expect(hand.state('n1').rings.now.version).toBe(2);
  expect(hand.read('n2', key).values).toEqual(['one']);
});

test('Q1: a node takes no write of a key that it gets back, before it has its own earlier ones', () => {
  const { hand, key, change } = withOneCopy();
  change();
  hand.pass(1_000);
  hand.change('n2', THREE);
  hand.untilStep(2);
  expect(hand.state('n1').shelves.get('n1').has(key)).toBe(false);
  hand.put('n1', key, 'two');
  hand.pass(5_000);
  expect(hand.read('n3', key).values).toEqual(['one', 'two']);
  expect(hand.events('n1').filter(({ type }) => type === 'forgot')).toEqual([]);
});

test('Q2: a deleted key is not forgotten while a node has its value that is to be a home', () => {
  const key = keyThat(FOUR, [...FOUR, 'n5'], 3, (before, after) => after.includes('n5') && before.includes('n1'));
  const hand = new Hand({ nodes: asNodes(FOUR) }, { tombstoneGcIntervalMs: 1_000, antiEntropyIntervalMs: 300 });
  hand.join('n5');
  hand.write('n1', key, 'one', { w: 3 });
  hand.change('n1', [...FOUR, 'n5']);
  hand.until(() => hand.state('n5').shelves.get('n5').has(key));
  hand.part('n5');
  const stays = hand.home(key).find((id) => homeOf(hand.state(id).rings.next, key).includes(id));
  const { seen } = hand.state(stays).shelves.get(stays).get(key);
  expect(hand.write(stays, key, null, { context: seen })).toBe('stored');
  hand.pass(10_000);
  hand.heal();
  hand.pass(10_000);
  expect(hand.state('n1').rings.now.version).toBe(2);
  for (const id of FOUR) expect(hand.read(id, key, { r: 3 }).values).toEqual([]);
});

test('Q2: a copy for another node that comes late is refused, once its receiver is to give away what it keeps', () => {
  const hand = new Hand({ nodes: asNodes(FOUR) });
  hand.change('n1', THREE);
  hand.untilStep(1, ['n1']);
  const [home] = hand.home('x');
  const standIn = FOUR.find((id) => !hand.home('x').includes(id));
  const from = FOUR.find((id) => id !== standIn);
  const record = { type: 'versions', seen: [{ by: '1.1.0@n1', count: 1 }], siblings: [] };
  const ticket = { incarnation: 1, boot: 1, number: 1 };
  const said = { type: 'store', ticket: null, sentAt: ticket, home, key: 'x', record };
  const late = hand.placed(from, said);
  hand.until(() => hand.state(standIn).rings.step === 2 && hand.state(standIn).ringsWanted.step === 3);
  hand.step(standIn, { type: 'receive', from, message: late });
  hand.flush(standIn);
  expect(hand.state(standIn).shelves.get(home)?.has('x') ?? false).toBe(false);
});
