import { expect, test } from 'vitest';
import { FIVE, TWO } from '../topology/fixtures.ts';
import { keysOf, Store } from '../topology/store.ts';

test('a peer is down once a heartbeat has gone unanswered for one timeout, and up again with its next message', () => {
  const store = new Store();
  store.pass(3_000);
  const disk = store.stop('n3');
  store.until(() => store.state('n1').unansweredSince.has('n3'));
  store.now = store.state('n1').unansweredSince.get('n3');
  store.pass(1_999);
  expect(store.status('n1').down).toEqual([]);
  store.pass(100);
  expect(store.status('n1').down).toEqual(['n3']);
  store.start('n3', disk);
  store.settle();
  expect(store.status('n1').down).toEqual([]);
});

test('an idle node sends each peer one heartbeat per timeout', () => {
  const store = new Store();
  store.pass(1_000);
  const { outputs } = store.node('n1');
  outputs.length = 0;
  store.pass(10_000);
  expect(outputs.filter(({ message }) => message?.asks).map(({ to }) => to)).toEqual(Array(5).fill(['n2', 'n3']));
});

test('a member that has never started is down, although there is no epoch', () => {
  const store = Store.stopped();
  store.wipe(...TWO);
  store.pass(1_999);
  expect(store.status('n1').down).toEqual([]);
  store.pass(2_001);
  expect(store.status('n1').down).toEqual(['n3']);
});

test('a removed node is no longer down, and gets no heartbeats', () => {
  const store = new Store();
  store.stop('n3');
  store.pass(5_000);
  store.finish(store.change('n1', TWO, { lost: ['n3'] }));
  const { outputs } = store.node('n1');
  outputs.length = 0;
  store.pass(5_000);
  expect(store.status('n1').down).toEqual([]);
  expect(outputs.filter(({ to }) => to?.includes('n3'))).toEqual([]);
});

test.each([
  ['a strict', { w: 2 }],
  ['a sloppy', { w: 3, standIns: true }],
])('%s write does not wait for a replica that is down', (_, options) => {
  const store = new Store(FIVE, { prefixes: { 'set/': 'set', 'newest/': 'newest' } });
  store.stop('n5');
  store.pass(5_000);
  const keys = ['key/', 'set/', 'newest/'].flatMap((prefix) => keysOf(20, prefix));
  expect(keys.filter((key) => store.write('n1', key, '\x01value', options) !== 'stored')).toEqual([]);
});

test('a sloppy write prefers a fallback node that is up', () => {
  const store = new Store(FIVE, { n: 1, prefixes: { '': 'newest' } });
  for (const id of ['n3', 'n4', 'n5']) store.stop(id);
  store.pass(5_000);
  const keys = keysOf(20);
  const { length } = keys.filter((key) => store.write('n1', key, 'value', { standIns: true }) === 'stored');
  expect(length).toBe(keys.length);
});

test('the report of a peer that goes down is kept, unless it is a request for admission', () => {
  const store = new Store(FIVE);
  store.pass(2_000);
  store.partition('n1', 'n2');
  store.wipe('n2');
  store.pass(100);
  store.partition('n1');
  store.pass(4_000);
  expect([...store.state('n1').control.reports.keys()].sort()).toEqual(['n3', 'n4', 'n5']);
});
