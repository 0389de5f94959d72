import { bytesOf } from '@dsys/scenario-kit';
import { expect, test } from 'vitest';
import { shardOf } from '../../src/storage/shards.ts';
import { SCAN_RECORDS } from '../../src/storage/store.ts';
import { REPLACED, replacingAt } from '../topology/faults.ts';
import { FIVE, FOUR, THREE } from '../topology/fixtures.ts';
import { Nodes } from '../topology/nodes.ts';
import { keysOf, Store } from '../topology/store.ts';

/** Lists all pages. */
function pagesOf(store, id, options) {
  const pages = [];
  let after = null;
  do {
    const { keys, next } = store.finish(store.list(id, { ...options, after }));
    pages.push(keys);
    after = next;
  } while (after !== null && pages.length < 200);
  return pages;
}

const listAll = (store, id, options) => pagesOf(store, id, options).flat().sort();

test.each([1, 7, 100])('pages of at most %i keys list every key with the prefix exactly once', (limit) => {
  const store = new Store(FIVE);
  const carts = store.fill(keysOf(20, 'cart/'));
  store.fill(['cart', 'user/1']);
  const pages = pagesOf(store, 'n2', { prefix: 'cart/', limit });
  expect(pages.flat().sort()).toEqual(carts.sort());
  expect(pages[0]).toHaveLength(Math.min(limit, carts.length));
  expect(Math.max(...pages.map(({ length }) => length))).toBeLessThanOrEqual(limit);
});

test('a page can end within a shard', () => {
  const store = new Store(FOUR, { n: 1 });
  const keys = store.fill(
    keysOf(10_000)
      .filter((key) => shardOf(key) === 5)
      .reverse(),
  );
  expect(pagesOf(store, 'n1', { limit: 2 }).flat()).toEqual(keys.sort());
});

test('the page that has the last key ends the listing if no node has more', () => {
  const store = new Store(FOUR, { n: 1 });
  const keys = store.fill(FOUR.map((id) => keysOf(50).find((key) => store.replicas('n1', key)[0] === id)));
  expect(pagesOf(store, 'n1', { limit: keys.length })).toHaveLength(1);
  expect(store.finish(store.list('n1', { prefix: 'none' }))).toEqual({ outcome: 'listed', keys: [], next: null });
});

test.each(['siblings', 'newest'])('under %s, a stale replica neither hides a key nor shows a deleted one', (rule) => {
  const store = new Store(THREE, { prefixes: { '': rule } });
  const keys = store.fill(keysOf(10));
  store.partition('n1');
  for (const key of keys.slice(2)) store.remove('n2', key, { w: 2 });
  const added = keysOf(5, 'new/');
  for (const key of added) store.write('n2', key, 'value', { w: 2 });
  store.heal();
  expect(listAll(store, 'n1', { limit: 2 })).toEqual([...keys.slice(0, 2), ...added]);
});

test('a response has no values, and is cut short if its keys are long', () => {
  const store = new Store(['n1', 'n2']);
  const keys = store.fill(keysOf(40, 'k'.repeat(1_000)));
  store.list('n1');
  const { message } = store.runUntil({ type: 'listed' });
  expect(message.keys).toHaveLength(16);
  expect(message.keys[0].record.siblings[0].value).toHaveLength(0);
  expect(listAll(store, 'n1')).toEqual(keys.sort());
});

test('a response has no last-write-wins values either', () => {
  const store = new Store(['n1', 'n2'], { prefixes: { '': 'newest' } });
  store.fill(['key']);
  store.list('n1');
  expect(store.runUntil({ type: 'listed' }).message.keys[0].record.value).toHaveLength(0);
});

test('once there is an epoch, a listing asks the nodes that ran an older release before it', () => {
  const store = new Store();
  store.state('n1').versions.set('n2', 1);
  store.list('n1');
  expect(store.waiting({ type: 'list' }).map(({ to }) => to)).toEqual(['n2', 'n3']);
});

test('a page ends early if few of many keys match', () => {
  const store = new Store(['n1'], { prefixes: { '': 'newest' } });
  const wanted = store.fill(keysOf(200, 'wanted/'));
  const shelf = store.state('n1').tables.get('n1');
  for (const key of keysOf(20 * SCAN_RECORDS)) shelf.set(key, shelf.get(wanted[0]));
  const pages = pagesOf(store, 'n1', { prefix: 'wanted/', limit: 1_000 });
  expect(pages).toHaveLength(2);
  expect(pages.flat().sort()).toEqual(wanted.sort());
});

test.each([
  { ids: FIVE, cluster: { n: 3 }, down: 1, outcome: 'listed' },
  { ids: FIVE, cluster: { n: 3 }, down: 2, outcome: 'unavailable' },
  { ids: FIVE, cluster: { n: 5 }, down: 2, outcome: 'listed' },
  { ids: THREE, cluster: { n: 2 }, down: 1, outcome: 'unavailable' },
  { ids: THREE, cluster: { prefixes: { 'a/': { n: 1 } } }, down: 1, outcome: 'unavailable' },
])('with $cluster and $down nodes down, a listing is $outcome', ({ ids, cluster, down, outcome }) => {
  const store = new Store(ids, cluster);
  const keys = store.fill(keysOf(10));
  for (const id of ids.slice(-down)) store.stop(id);
  const answer = store.finish(store.list('n1'));
  expect(answer.outcome).toBe(outcome);
  expect(answer.keys?.toSorted() ?? keys).toEqual(keys);
});

test('a listing asks the missing nodes again after half a timeout', () => {
  const store = new Store(FOUR);
  const answer = store.list('n1');
  store.deliver({ to: 'n2' });
  store.deliver({ from: 'n2' });
  store.drop();
  store.pass(999);
  expect(answer()).toBeNull();
  store.wake('n1', 1_000);
  expect(store.waiting({ type: 'list' }).map(({ to }) => to)).toEqual(['n3', 'n4']);
  store.settle();
  expect(answer().outcome).toBe('listed');
});

test('a page is ignored if a record has another type than its key', () => {
  const store = new Store(['n1', 'n2'], { prefixes: { 'newest/': 'newest' } });
  store.fill(['newest/1']);
  const answer = store.list('n1');
  const { message, ...envelope } = store.runUntil({ type: 'listed' });
  store.inject({ ...envelope, message: { ...message, keys: [...message.keys, { ...message.keys[0], key: 'key' }] } });
  expect(answer()).toBeNull();
});

test.each(['both', 'moved', 'new'])('a listing that starts at the step %s of a change is complete', (step) => {
  const { store, keys } = replacingAt(step, { n: 1 });
  expect(listAll(store, 'n1', { limit: 5 })).toEqual(keys.sort());
  store.settleOn(REPLACED);
  expect(listAll(store, 'n4')).toEqual(keys);
});

test('QuorumNode.list pages through the store, and validates its options', async () => {
  const nodes = await Nodes.of(THREE);
  const node = nodes.get('n1');
  for (const key of ['a/1', 'a/2', 'b/1']) await nodes.during(node.put(key, bytesOf('value')));
  expect((await nodes.during(node.list())).keys).toHaveLength(3);
  const first = await nodes.during(node.list({ prefix: 'a/', limit: 1 }));
  const rest = await nodes.during(node.list({ prefix: 'a/', after: first.next }));
  expect([[...first.keys, ...rest.keys].sort(), rest.next]).toEqual([['a/1', 'a/2'], null]);

  for (const options of [{ limit: 0 }, { limit: 1_001 }, { limit: 1.5 }, { prefix: 'x'.repeat(1_025) }, { after: '' }])
    await expect(node.list(options), JSON.stringify(options)).rejects.toThrow(RangeError);
  for (const options of [{ limit: '1' }, { prefix: 1 }, { after: 1 }])
    await expect(node.list(options), JSON.stringify(options)).rejects.toThrow(TypeError);
  await expect(node.list({ limt: 1 })).rejects.toThrow('limt');
});
