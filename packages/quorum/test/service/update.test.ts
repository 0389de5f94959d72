import { expect, test } from 'vitest';
import { failure, virtualCluster } from './cluster.ts';

const increment = (n = 0) => n + 1;
const resolve = (counts: number[]) => Math.max(...counts);
const never = () => new Promise<number>(() => undefined);

test.each(['k', 'w/k'])('concurrent updates of %s on one member all count, in the order of the calls', async (key) => {
  const { member, run } = await virtualCluster<number>({ prefixes: { 'w/': 'last-write-wins' }, resolve });
  const db = member('n1');
  const first = [1, 2, 3].map(() => db.update(key, increment));
  const later = first[0]!.then(() => db.update(key, increment));
  expect(await run(Promise.all([...first, later]))).toEqual([1, 2, 3, 4]);
  expect((await run(member('n2').getSiblings(key))).values).toEqual([4]);
});

test('an update that throws fails alone', async () => {
  const { member, run } = await virtualCluster<number>({ resolve });
  const changes = [increment, () => Promise.reject(new Error('refused')), increment];
  const results = await run(Promise.allSettled(changes.map((change) => member('n1').update('k', change))));
  expect(results).toMatchObject([{ value: 1 }, { reason: { message: 'refused' } }, { value: 2 }]);
});

test('a slow update blocks only its key, until its deadline, and then cannot write', async () => {
  const { member, run } = await virtualCluster<number>({ resolve });
  const db = member('n1');
  let finish: (value: number) => void;
  const slow = db.update('k', () => new Promise((resolve) => (finish = resolve)), { timeoutMs: 1_000 });
  const impatient = db.update('k', increment, { timeoutMs: 500 }).catch((error) => error);
  const patient = db.update('k', increment);

  expect(await run(db.update('other', increment, { timeoutMs: 200 }))).toBe(1);
  expect(await run(impatient)).toMatchObject(failure('NotApplied', 'timeout', 'earlier updates of the key'));
  expect(await run(patient)).toBe(1);

  finish(100);
  await expect(run(slow)).rejects.toMatchObject(failure('NotApplied', 'timeout'));
  expect(await run(db.get('k'))).toBe(1);
});

test('a waiting update is rejected when it is aborted, or when the member closes', async () => {
  const { member, run } = await virtualCluster<number>({ resolve });
  const db = member('n1');
  const controller = new AbortController();
  void db.update('k', never);
  const aborted = db.update('k', increment, { signal: controller.signal });
  const closed = db.update('k', increment).catch((error) => error);

  controller.abort();
  await expect(run(aborted)).rejects.toMatchObject(failure('NotApplied', 'aborted'));
  await run(db.close());
  expect(await run(closed)).toMatchObject(failure('NotApplied', 'closed'));
});

test('waiting updates count towards maxQueuedBytes', async () => {
  const { member, run } = await virtualCluster<number>({ members: ['n1'], n: 1, maxQueuedBytes: 100_000, resolve });
  const results = await run(Promise.allSettled(Array.from({ length: 200 }, () => member('n1').update('k', increment))));
  expect(results.at(-1)).toMatchObject({ reason: failure('NotApplied', 'overloaded') });
  expect(await run(member('n1').get('k'))).toBe(results.filter(({ status }) => status === 'fulfilled').length);
});

test.each([20, 600])('updates of %i keys share maxQueuedBytes, and are refused only when they arrive', async (keys) => {
  const maxQueuedBytes = 2_000_000;
  const { member, run } = await virtualCluster<number>({ members: ['n1'], n: 1, maxQueuedBytes, resolve });
  const db = member('n1');
  const calls = Array.from({ length: keys === 20 ? 1_000 : keys }, (_, i) => db.update(`${i % keys}`, increment));
  const results = await run(Promise.allSettled(calls));

  const admitted = results.findIndex(({ status }) => status === 'rejected');
  expect(admitted).toBeGreaterThan(256);
  expect(results[admitted]).toMatchObject({ reason: failure('NotApplied', 'overloaded') });
  expect(results.findLastIndex(({ status }) => status === 'fulfilled')).toBe(admitted - 1);
  expect(db.metricsText()).toMatch(/^dsys_service_queue_size_bytes\S* 0$/m);
});

test('with a tiny maxQueuedBytes, as many keys can be updated at once as can be put', async () => {
  const { member, run } = await virtualCluster<number>({ members: ['n1'], n: 1, maxQueuedBytes: 1, resolve });
  const calls = Array.from({ length: 257 }, (_, i) => member('n1').update(`${i}`, increment));
  const results = await run(Promise.allSettled(calls));
  expect(results.findIndex(({ status }) => status === 'rejected')).toBe(256);
});

test('under siblings, an update without a resolver is refused although the key has no siblings', async () => {
  const { member, run } = await virtualCluster<number>({ prefixes: { 'w/': 'last-write-wins' } });
  const db = member('n1');
  await run(db.put('k', 1));
  for (const key of ['k', 'absent']) {
    const refused = run(db.update(key, increment));
    await expect(refused).rejects.toThrow(TypeError);
    await expect(refused).rejects.toThrow(
      /^resolve must be a function.*picks one sibling still loses updates.*counters/,
    );
  }

  expect(await run(db.update('k', increment, { resolve }))).toBe(2);
  expect(await run(db.update('w/k', increment))).toBe(1);
});

test('a resolver that merges keeps the concurrent updates of different members', async () => {
  const { member, run } = await virtualCluster<string[]>({ resolve: (lists) => [...new Set(lists.flat())].sort() });
  const ids = ['n1', 'n2', 'n3'];
  await run(Promise.all(ids.map((id) => member(id).update('k', (list = []) => [...list, id]))));
  expect(await run(member('n1').get('k', { r: 3 }))).toEqual(ids);
});

test('an update of a linearizable key is refused', async () => {
  const { member } = await virtualCluster<number>({ prefixes: { 'l/': 'linearizable' } });
  await expect(member('n1').update('l/k', increment)).rejects.toThrow('under another rule than linearizable');
});

test('an update gets the result of an async resolver, and writes nothing if that rejects', async () => {
  const { member, run } = await virtualCluster<number>({ resolve: async ([a, b]) => a! + b! });
  const db = member('n1');
  const { context } = await run(db.getSiblings('k'));
  for (const n of [10, 20]) await run(db.put('k', n, { context }));

  const resolve = () => Promise.reject(new Error('cannot merge'));
  await expect(run(db.update('k', increment, { resolve }))).rejects.toThrow('cannot merge');
  expect(await run(db.update('k', increment))).toBe(31);
});
