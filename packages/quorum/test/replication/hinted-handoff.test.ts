import { expect, test } from 'vitest';
import { preferenceListOf } from '../../src/configuration/cluster.ts';
import { hasQuorum } from '../../src/replication/quorums.ts';
import { shardOf } from '../../src/storage/shards.ts';
import { replacingAt } from '../topology/faults.ts';
import { TWO } from '../topology/fixtures.ts';
import { keysOf, Store } from '../topology/store.ts';

/** Returns a store in which n2 is unreachable, and n1 holds this many hints for it. */
function withHints(count, options = {}) {
  const store = new Store(TWO, { n: 1, prefixes: { '': 'newest' } }, { antiEntropyIntervalMs: 1_000_000, ...options });
  store.partition('n2');
  store.pass(5_000);
  const keys = keysOf(3 * count + 10).filter((key) => store.replicas('n1', key)[0] === 'n2');
  for (const key of keys.slice(0, count)) store.put('n1', key, 'value', { standIns: true });
  store.settle();
  expect(store.status('n1').hints).toBe(count);
  return store;
}

/** Fires the handoff timer of n1, and returns the hints that it sends. */
function attempt(store) {
  store.drop();
  store.wake('n1', store.state('n1').handoffAt);
  return store.waiting({ type: 'store' });
}

test('all hints are delivered in one attempt, without waiting for a timer between batches', () => {
  const store = withHints(300);
  store.heal();
  attempt(store);
  store.settle();
  expect([store.status('n1').hints, store.keysOn('n2').length]).toEqual([0, 300]);
  expect(
    store.node('n1').outputs.filter(({ message, to }) => message?.type === 'store' && to[0] === 'n2'),
  ).toHaveLength(600);
});

test('an unresponsive replica is probed with one hint, and gets the next batch of 64 only after the last one', () => {
  const store = withHints(150);
  store.heal();
  const [probe, ...others] = attempt(store);
  expect(others).toEqual([]);
  store.drop();
  const acknowledge = (hints) => {
    for (const hint of hints) store.inject(hint);
    store.flush('n2');
    store.deliver({ type: 'stored' });
    return store.take({ type: 'store' });
  };
  const batch = acknowledge([probe]);
  expect(batch).toHaveLength(64);
  expect(acknowledge(batch.slice(0, -1))).toEqual([]);
  expect(acknowledge(batch.slice(-1))).toHaveLength(64);
});

test('hints that the replica refuses are kept, and delivered once it has room', () => {
  const store = withHints(3);
  store.heal();
  store.full.add('n2');
  store.pass(1_500);
  expect(store.status('n1').hints).toBe(3);
  store.full.clear();
  store.pass(2_000);
  expect([store.status('n1').hints, store.keysOn('n2').length]).toEqual([0, 3]);
});

test('a batch is limited even if its hints are in one shard', () => {
  const store = withHints(1);
  const shelf = store.state('n1').tables.get('n2');
  const [[key, record]] = shelf;
  shelf.set(
    keysOf(20_000).findLast((other) => shardOf(other) === shardOf(key)),
    record,
  );
  expect([shelf.size, attempt(store).length]).toEqual([2, 1]);
});

test('no hint is sent before the interval has passed', () => {
  const store = withHints(1, { handoffIntervalMs: 20_000 });
  store.heal();
  store.pass(14_999);
  expect(store.keysOn('n2')).toEqual([]);
  store.pass(1);
  expect(store.keysOn('n2')).toHaveLength(1);
});

test.each([
  ['known', true],
  ['both', false],
])('at the step %s, whether a fallback node counts in place of its replica is %s', (step, counts) => {
  const { store, keys } = replacingAt(step, { n: 1 });
  const state = store.state('n1');
  const key = keys.find((each) =>
    [state.rings.now, state.rings.next].every((ring) => preferenceListOf(ring, each)[0] === 'n1'),
  );
  expect(hasQuorum(state, { key, needed: 1, to: ['n1', 'n2'], covered: ['n1'] }, [['n2', null]])).toBe(counts);
});
