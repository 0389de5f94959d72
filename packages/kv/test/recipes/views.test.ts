/** The lifetime of mirrors and other live views. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { RangeView } from '../../src/recipes/live-view.ts';
import { nextWhere } from '../iteration.ts';
import { virtualInstances } from '../virtual-instances.ts';

test('leaving a loop ends neither the view nor its other loops', async () => {
  const { store, finish } = await virtualInstances();
  const mirror = store.mirror('');
  const [left, other] = [mirror[Symbol.asyncIterator](), mirror[Symbol.asyncIterator]()];
  await finish(Promise.all([left.next(), other.next()]));
  const [ended, changed] = [left.next(), other.next()];
  await left.return!();
  expect(await ended).toMatchObject({ done: true });
  await finish(store.put('k', 'v'));
  expect([(await finish(changed)).value.size, mirror.getText('k')]).toEqual([1, 'v']);
});

test('garbage collection frees the watch of an abandoned view, but not of one with a waiting loop', async () => {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc');
  const { store, finish, elapse } = await virtualInstances();
  const found = nextWhere(store.mirror('')[Symbol.asyncIterator](), (entries) => entries.has('k'));
  async function abandonViews() {
    for (const view of [store.mirror(''), store.discover('s'), store.elect('e').observe()])
      for await (const _ of view) break;
  }
  await finish(abandonViews());
  await elapse(100);
  for (let i = 0; i < 20 && store.status().watches > 1; i++) {
    collect();
    await nextTurn();
  }
  expect(store.status().watches).toBe(1);
  await finish(store.put('k', ''));
  expect((await finish(found)).size).toBe(1);
});

test('a view reports a deletion as single only if its revision has no other change', async () => {
  const { store, clock, finish, elapse } = await virtualInstances();
  for (const key of ['alone', 'both/1', 'both/2']) await finish(store.put(key, ''));

  const singles: string[] = [];
  const context = { backend: store.backend, clock, closing: new AbortController().signal };
  const view = new RangeView(context, {
    range: { key: Buffer.from('a'), end: Buffer.from('c') },
    report() {},
    includes: () => true,
    onSingleDeletion: (key) => singles.push(key),
    summarize: (entries) => entries.size,
  });
  await finish(view.ready);
  expect(view.current).toBe(3);

  await finish(store.delete({ prefix: 'both/' }));
  await finish(store.delete('alone'));
  await elapse(100);
  view.close();
  expect([view.current, singles]).toEqual([0, ['alone']]);
});
