/** Jobs whose names overlap the application's data. */
import { NotApplied } from '@dsys/core/service';
import { expect, test } from 'vitest';
import { textOf } from '../../src/api/bytes.ts';
import type { EveryOptions } from '../../src/api/index.ts';
import type { KvRequest } from '../../src/model.ts';
import { cron } from '../../src/recipes/jobs/cron.ts';
import { isReadOnly } from '../../src/store/validation.ts';
import { failBefore, UNREACHABLE, virtualInstances } from '../virtual-instances.ts';

const CLAIM = '{"version":1,"startMs":-1000,"token":0}';
const readsKey = (key: string) => (request: KvRequest) => request.type === 'range' && textOf(request.key) === key;

async function setUp(...dataKeys: string[]) {
  const world = await virtualInstances();
  await world.finish(Promise.all(dataKeys.map((key) => world.store.put(key, key.endsWith('tick') ? CLAIM : ''))));
  world.setWall(0);
  const instance = world.instance();
  const ticks: number[] = [];
  const errors: unknown[] = [];
  const onError = (error: unknown) => errors.push(error);
  const start = (options: EveryOptions = {}) =>
    instance.kv.every('bills', 1_000, ({ tick }) => ticks.push(tick), { onError, ...options });
  return { ...world, ...instance, ticks, errors, onError, start };
}

test.each(['bills', 'bills/1'])(
  'a new job next to the key %s writes nothing, and reports at every tick',
  async (key) => {
    const { start, elapse, ticks, errors, logged, requests } = await setUp(key);
    start();
    await elapse(2_500);

    const message = expect.stringMatching(`overlaps the key "${key}".*allowKeyOverlap`);
    expect(errors).toMatchObject(Array(3).fill({ name: 'RangeError', code: 'bad-option', message }));
    expect(logged('error')).toMatchObject(Array(3).fill({ job: 'bills', error: message }));
    expect([ticks, requests.filter((request) => !isReadOnly(request))]).toEqual([[], []]);
  },
);

test('a refused cron job in a namespace reports at once, and can be closed', async () => {
  const { kv, errors, onError, elapse, finish } = await setUp('shop/bills/1');
  const schedule = cron(kv.namespace('shop/'), 'bills', '0 3 * * *', () => {}, { onError });
  await elapse(50);
  await finish(schedule.close());
  expect(errors).toMatchObject([{ message: expect.stringContaining('"shop/bills/1"') }]);
});

test('a refused job starts at the first tick after the data is gone, and has missed no tick', async () => {
  const { start, store, elapse, finish, ticks } = await setUp('bills/1');
  start({ missedTicks: 'all' });
  await elapse(2_500);
  await finish(store.delete('bills/1'));
  await elapse(2_000);
  expect(ticks).toEqual([3, 4]);
});

test('with allowKeyOverlap, a new job runs among data without a warning', async () => {
  const { start, elapse, ticks, errors, logged } = await setUp('bills', 'bills/1');
  expect(() => start({ allowKeyOverlap: 'yes' as never })).toThrow('allowKeyOverlap');
  start({ allowKeyOverlap: true });
  await elapse(1_500);
  expect([ticks, errors, logged('warn')]).toEqual([[0, 1], [], []]);
});

test.each(['bills/last-tick', 'bills/.last-run', 'bills/.schedule', '.dsys/claims/bills'])(
  'a job whose only record is %s runs among data, with a warning',
  async (record) => {
    const { start, elapse, ticks, errors, logged } = await setUp('bills/1', record);
    start();
    await elapse(1_500);
    expect([ticks, errors]).toEqual([[0, 1], []]);
    expect(logged('warn')).toMatchObject([{ message: expect.stringContaining('shares its prefix'), key: 'bills/1' }]);
  },
);

test('the keys of other jobs and of longer names are no overlap', async () => {
  const { start, elapse, ticks, logged } = await setUp('bills/eu/.schedule', 'bills-old/1');
  start();
  await elapse(500);
  expect([ticks, logged('warn')]).toEqual([[0], []]);
});

test('data is found after more than a page of the keys of other jobs', async () => {
  const others = Array.from({ length: 1_001 }, (_, i) => `bills/${i}/.schedule`);
  const { start, elapse, errors } = await setUp(...others, 'bills/z');
  start();
  await elapse(50);
  expect(errors).toMatchObject([{ message: expect.stringContaining('"bills/z"') }]);
});

test('a client that may not read the key of the name runs the job', async () => {
  const { start, inject, elapse, ticks, errors } = await setUp();
  inject(readsKey('bills'), failBefore(new NotApplied('rejected', 'etcdserver: permission denied')));
  start();
  await elapse(500);
  expect([ticks, errors]).toEqual([[0], []]);
});

test('an outage during the check does not let the job start', async () => {
  const { start, inject, elapse, ticks, errors } = await setUp('bills');
  inject(readsKey('bills'), failBefore(UNREACHABLE));
  start();
  await elapse(500);
  expect(ticks).toEqual([]);
  expect(errors).toMatchObject([UNREACHABLE, { code: 'bad-option' }]);
});
