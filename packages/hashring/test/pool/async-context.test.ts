import { AsyncLocalStorage } from 'node:async_hooks';
import { afterEach, expect, test } from 'vitest';
import type { PoolClock, RunContext } from '../../src/pool/index.ts';
import { never, TestClock } from './clock.ts';
import { codeOf, IDS, KEYS, keysOf, numberedClients, setUp } from './harness.ts';

const tenant = new AsyncLocalStorage<string>();
afterEach(() => tenant.disable());

/** Like `setTimeout`, these timers fire in the async context that has set them. */
function inContext(clock: TestClock): PoolClock {
  return {
    wakeAfter(delayMs, wake) {
      const store = tenant.getStore()!;
      return clock.wakeAfter(delayMs, () => tenant.run(store, wake));
    },
  };
}

test.each([
  ['a timeout', (_: TestClock) => ({})],
  ['waiting for open', (clock: TestClock) => ({ open: () => clock.sleep(10).then(() => 'b') })],
  ['waiting for the first list', (clock: TestClock) => ({ nodes: () => clock.sleep(10).then(() => IDS) })],
])("after %s, run and runMany call back in their caller's context", async (_, optionsOf) => {
  const clock = new TestClock();
  const { pool } = await setUp({ ...optionsOf(clock), failover: true, clock: inContext(clock) });
  const read = (id: string) => (id === 'a' ? never() : tenant.getStore());
  const options = { idempotent: true };
  const keys = KEYS.slice(0, 20);
  const single = keys.map((key) => tenant.run(key, () => pool.run(key, read, options)));
  const many = keys.map((key) => tenant.run(key, () => pool.runMany([key], read, options)));
  await clock.advance(2_200);
  expect(await Promise.all(single)).toEqual(keys);
  expect((await Promise.all(many)).flat()).toMatchObject(keys.map((value) => ({ value })));
});

test("at a shared timeout, the listeners of a call's signal run in that call's context", async () => {
  const clock = new TestClock();
  const { pool } = await setUp({ clock: inContext(clock) });
  const seen: unknown[] = [];
  function hang(_: string, { signal }: RunContext): Promise<never> {
    signal.addEventListener('abort', () => seen.push(tenant.getStore()));
    return never();
  }
  for (const key of keysOf('a')) void tenant.run(key, () => pool.run(key, hang)).catch(codeOf);
  await clock.advance(2_100);
  expect(seen).toEqual(keysOf('a'));
});

test('after calls have ejected a node, hooks and listeners run in the context of openPool', async () => {
  const clock = new TestClock();
  const seen = new Set<string>();
  const note = (name: string) => seen.add(`${name} in ${tenant.getStore()}`);
  const open = numberedClients();
  let isSilent = false;
  const { pool } = await tenant.run('startup', () =>
    setUp({
      open: (node) => note('open') && open(node),
      probe: (client) => note('probe') && (isSilent && client === 'a1' ? never() : true),
      reset: () => note('reset'),
      close: () => note('close'),
      clock: inContext(clock),
    }),
  );
  for (const event of ['eject', 'readmit'] as const) pool.on(event, () => note(event));
  isSilent = true;
  for (const key of keysOf('a').slice(0, 5)) {
    void tenant.run(key, () => pool.run(key, never)).catch(codeOf);
    await clock.advance(300);
  }
  await clock.advance(20_000);
  expect([...seen]).toEqual(
    ['open', 'probe', 'eject', 'close', 'reset', 'readmit'].map((name) => `${name} in startup`),
  );
});
