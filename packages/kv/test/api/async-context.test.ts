/** Every callback sees the `AsyncLocalStorage` value of the code that passed it in, whatever runs beside it. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { afterAll, expect, test } from 'vitest';
import type { Kv } from '../../src/api/index.ts';
import { failBefore, puts, UNREACHABLE, virtualInstances } from '../virtual-instances.ts';

const tenant = new AsyncLocalStorage<string>();
afterAll(() => tenant.disable());

const TENANTS = ['ada', 'bob', 'eve'];
const current = () => tenant.getStore() ?? 'none';
const asEach = <T>(call: (name: string) => T) => TENANTS.map((name) => tenant.run(name, call, name));

test.each<[string, (kv: Kv) => Promise<string>]>([
  ['update', (kv) => kv.update('key', current)],
  ['updateJson', (kv) => kv.updateJson('key', current)],
  ['withLock', (kv) => kv.withLock('lock', current)],
  ['withPermit', (kv) => kv.semaphore('permits', 1).withPermit(current)],
])('concurrent calls of %s each run their callback in their own context', async (_, call) => {
  const { store, finish } = await virtualInstances();
  expect(await finish(Promise.all(asEach(() => call(store))))).toEqual(TENANTS);
});

test('after a conflict, update runs each callback again in its own context', async () => {
  const { store, instance, finish } = await virtualInstances();
  const { kv, inject } = instance();
  inject(puts('key'), (send) => store.put('key', 'conflict').then(send));
  const seen: string[] = [];
  await finish(Promise.all(asEach(() => kv.update('key', () => String(seen.push(current()))))));
  expect(seen).toEqual([...TENANTS, ...TENANTS]);
});

test("a lock's signal aborts in its holder's context when another request closes the store", async () => {
  const { instance, finish } = await virtualInstances();
  const { kv } = instance();
  const seen: string[] = [];
  for (const { signal } of await finish(Promise.all(asEach((name) => kv.lock(name)))))
    signal.addEventListener('abort', () => seen.push(current()));
  await finish(tenant.run('closer', () => kv.close({ drainTimeoutMs: 0 })));
  expect(seen).toEqual(TENANTS);
});

test('jobs, their retries, signals and onError run in the context that scheduled them', async () => {
  const { instance, finish, elapse } = await virtualInstances();
  const { kv, inject } = instance();
  inject(puts('ada'), failBefore(UNREACHABLE));
  const seen = new Set<string>();
  const schedules = asEach((name) => {
    const note = (event: string) => seen.add(`${event} of ${name} as ${current()}`);
    const job = ({ attempt, signal }: { attempt: number; signal: AbortSignal }) => {
      note(`attempt ${attempt}`);
      if (attempt === 1) throw new Error('the first attempt fails');
      return new Promise((resolve) => signal.addEventListener('abort', () => resolve(note('abort'))));
    };
    return kv.every(name, 1_000, job, { maxAttempts: 2, retryDelayMs: 100, onError: () => note('error') });
  });
  await elapse(1_500);
  await finish(tenant.run('closer', () => Promise.all(schedules.map((each) => each.close()))));
  const events = ['attempt 1', 'error', 'attempt 2', 'abort'];
  expect(seen).toEqual(new Set(TENANTS.flatMap((name) => events.map((event) => `${event} of ${name} as ${name}`))));
});

test("loops over a watch and a mirror stay in their reader's context when another request writes", async () => {
  const { store, finish, elapse } = await virtualInstances();
  const mirror = store.mirror('key');
  const follow = async (changes: AsyncIterable<unknown>, count: number) => {
    for await (const _ of changes) if (--count === 0) break;
    return current();
  };
  const loops = [...asEach(() => follow(store.watch({ key: 'key' }), 1)), ...asEach(() => follow(mirror, 2))];
  await elapse(50);
  await finish(tenant.run('writer', () => store.put('key', 'value')));
  expect(await finish(Promise.all(loops))).toEqual([...TENANTS, ...TENANTS]);
});
