/** The `reason` of a result. `storage/quota.test.ts`, `configuration/add-prefix.test.ts` and `first-epoch.test.ts` cover the remaining ones. */
import { bytesOf } from '@dsys/scenario-kit';
import { expect, test } from 'vitest';
import { MAX_ENTRIES } from '../src/codec/limits.ts';
import { amountEntry, encodePut } from '../src/records/crdt.ts';
import { THREE } from './topology/fixtures.ts';
import { Nodes } from './topology/nodes.ts';
import { keysOf, Store } from './topology/store.ts';

const PREFIXES = { 'set/': 'set', 'counter/': 'counter', 'newest/': 'newest' };

/** Returns a function that writes bytes to the key through a node that is not its replica, and returns the result. */
function remoteWriter(key, options) {
  const store = new Store(['n1', 'n2'], { n: 1, prefixes: PREFIXES }, options);
  const id = store.replicas('n1', key)[0] === 'n1' ? 'n2' : 'n1';
  return (value) =>
    store.finish(store.ask(id, { type: 'put', key, value, context: [], timeMs: 0, w: 1, standIns: false }));
}

test.each([
  ['sibling-limit', 'key', { maxSiblings: 2 }, ['a', 'b', 'c'].map(bytesOf)],
  ['size-limit', 'key', { maxValueBytes: 8 }, ['four', 'more', 'x'].map(bytesOf)],
  ['size-limit', 'set/1', { maxValueBytes: 8 }, ['four', 'more', 'x'].map((text) => encodePut(bytesOf(text)))],
  ['entry-limit', 'set/1', {}, keysOf(MAX_ENTRIES + 1).map((text) => encodePut(bytesOf(text)))],
  ['counter-limit', 'counter/1', {}, [2 ** 44, 1].map((amount) => encodePut(amountEntry(amount)))],
])('the write that exceeds a limit has the reason %s for %s', (reason, key, options, values) => {
  const results = values.map(remoteWriter(key, options));
  expect(results.pop()).toEqual({ outcome: 'too-many-siblings', reason });
  expect(results.filter(({ outcome }) => outcome !== 'stored')).toEqual([]);
});

test('a delete without a context throws, one with an empty context has the reason no-context, and neither uses up a sibling', async () => {
  const nodes = await Nodes.of(['n1'], { maxSiblings: 2 });
  const node = nodes.get('n1');
  const { context } = await nodes.during(node.get('key'));
  await nodes.during(node.put('key', bytesOf('a')));
  for (let i = 0; i < 3; i++) {
    await expect(node.delete('key')).rejects.toMatchObject({ code: 'bad-option', option: 'context' });
    expect(await nodes.during(node.delete('key', { context }))).toEqual({ outcome: 'stored', reason: 'no-context' });
  }
  expect(await nodes.during(node.put('key', bytesOf('b')))).toEqual({ outcome: 'stored' });
  expect((await nodes.during(node.get('key'))).values).toHaveLength(2);
});

test.each(['newest/1', 'set/1'])('a delete of %s needs no context, and has no reason', (key) => {
  const store = new Store(THREE, { prefixes: PREFIXES });
  store.write('n1', key, '\x01value', { w: 3 });
  expect(store.finish(store.put('n1', key, null, { w: 3 }))).toStrictEqual({ outcome: 'stored' });
  expect(store.read('n1', key).values).toEqual([]);
});

test.each([
  ['key', 'unavailable'],
  ['newest/1', 'unknown'],
])('a write of %s to full disks is %s, with the reason node-full', (key, outcome) => {
  const store = new Store(THREE, { prefixes: PREFIXES });
  const answer = store.put('n1', key, 'value');
  store.until(() => {
    for (const id of THREE) if (store.node(id).writing.some(({ essential }) => !essential)) store.refuse(id);
    return answer() !== null;
  });
  expect(answer()).toEqual({ outcome, reason: 'node-full' });
});

test('a timeout has no reason', () => {
  const store = new Store();
  store.partition('n1');
  const answers = [store.put('n1', 'key', 'value', { w: 2 }), store.get('n1', 'key', { r: 2 }), store.list('n1')];
  store.pass(2_000);
  expect(answers.map((answer) => answer())).toStrictEqual(
    ['unknown', 'unavailable', 'unavailable'].map((outcome) => ({ outcome })),
  );
});
