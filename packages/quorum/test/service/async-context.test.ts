/** Every callback sees the `AsyncLocalStorage` value of the code that passed it in, whatever runs beside it. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { afterAll, expect, test } from 'vitest';
import { virtualCluster } from './cluster.ts';

const tenant = new AsyncLocalStorage<string>();
afterAll(() => tenant.disable());

const TENANTS = ['ada', 'bob', 'eve'];
const current = () => tenant.getStore() ?? 'none';
const asEach = <T>(call: () => Promise<T>) => Promise.all(TENANTS.map((name) => tenant.run(name, call)));

test("resolvers and the callback of update run in their own caller's context", async () => {
  const { member, run } = await virtualCluster<string>({ resolve: current });
  const db = member('n1');
  const { context } = await run(db.getSiblings('key'));
  for (const value of ['a', 'b']) await run(db.put('key', value, { context }));
  expect(await run(asEach(() => db.get('key')))).toEqual(TENANTS);
  expect(await run(asEach(() => db.update('other', current)))).toEqual(TENANTS);
});
