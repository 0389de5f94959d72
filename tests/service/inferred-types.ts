/** The type check fails if commands, queries or results lose their inferred types. This file is never run. */

import { Ring } from '@dsys/hashring';
import { HyperLogLog } from '@dsys/hll';
import { connect, defineService, replicate } from '@dsys/raft/service';
import { testCluster } from '@dsys/raft/service-testing';
import { pageViews } from './page-views.ts';

const shop = defineService({
  state: new Map<string, number>(),
  commands: {
    add(stock, sku: string, count: number) {
      stock.set(sku, (stock.get(sku) ?? 0) + count);
      return this.index;
    },
    clear: [(stock) => stock.clear(), (stock, sku: string) => stock.delete(sku)],
  },
  queries: { get: (stock, sku: string) => stock.get(sku) },
});
const cluster = await testCluster(shop);
const db = cluster.member('n1');
(await db.call.add('milk', 2)) satisfies number;
(await db.with({ timeoutMs: 10 }).call.clear('milk')) satisfies boolean;
(await (await cluster.connect()).query.get('milk')) satisfies number | undefined;
(await db.read((stock) => stock.size)) satisfies number;
// @ts-expect-error The count must be a number.
await db.call.add('milk', 'two');
// @ts-expect-error There is no such command.
await db.call.remove('milk');

const inline = await testCluster({ state: { count: 0 }, commands: { add: (state, n: number) => (state.count += n) } });
(await inline.member('n1').call.add(1)) satisfies number;
// @ts-expect-error There are no queries.
await inline.member('n1').query.count();

const where = { name: 'shop', id: process.env['ID'], dir: 'data', members: { n1: 'localhost:7000' } };
const member = await replicate({
  ...where,
  state: { count: 0 },
  commands: { add: (state, n: number) => (state.count += n) },
});
(await member.call.add(1)) satisfies number;
(await (await replicate({ ...where, ...shop })).query.get('milk')) satisfies number | undefined;
const client = await connect<typeof shop>({ name: 'shop', members: where.members });
(await client.call.add('milk', 1)) satisfies number;
(await client.query.get('milk')) satisfies number | undefined;
// @ts-expect-error There is no such query.
await client.query.size();

const priced = defineService({
  stateVersion: 2,
  previous: shop,
  migrate: (stock) => ({ stock, prices: new Map() }),
  state: { stock: new Map<string, number>(), prices: new Map<string, number>() },
  commands: {
    add: [
      'retired',
      { signature: 2, run: ({ prices }, sku: string, cents: number) => prices.set(sku, cents).has(sku) },
    ],
  },
  queries: { get: { signature: 2, run: ({ prices }, skus: string[]) => skus.map((sku) => prices.get(sku) ?? 0) } },
});
const upgraded = await replicate({ ...where, ...priced });
(await upgraded.call.add('milk', 99)) satisfies boolean;
(await upgraded.as(shop).call.add('milk', 2)) satisfies number;
(await upgraded.read(({ stock }) => stock.size, { beforeMigration: (stock) => stock.size })) satisfies number;
(await (await connect({ ...where, definition: priced })).query.get(['milk'])) satisfies number[];
// @ts-expect-error The calls have signatures, so the client needs the definition.
await connect<typeof priced>({ name: 'shop', members: where.members });
// @ts-expect-error The migration must return the new state.
defineService({ ...priced, migrate: (stock) => ({ stock }) });
// @ts-expect-error The old commands do not fit the new state.
defineService({ ...priced, commands: shop.commands });
defineService({ ...shop, state: { count: 0 }, commands: {}, queries: {} });

const withoutQueries = defineService({ state: { count: 0 }, commands: { add: (state) => ++state.count } });
(await (await replicate({ ...where, ...withoutQueries })).call.add()) satisfies number;

const views = await replicate({ ...where, ...pageViews });
(await views.read(({ seen }) => seen.has('ann'))) satisfies boolean;
(await views.call.merge('/', HyperLogLog.create())) satisfies HyperLogLog | undefined;
const viewer = await connect({ ...where, definition: pageViews });
(await viewer.query.visitors('/'))?.estimate() satisfies number | undefined;
// @ts-expect-error A Bloom filter is not a HyperLogLog.
await viewer.call.merge('/', (await viewer.query.all()).seen);
// @ts-expect-error The client needs the definition to decode the types.
await connect<typeof pageViews>({ name: 'shop', members: where.members });
// @ts-expect-error A Ring has no fromBytes.
defineService({ types: { ring: Ring }, state: {}, commands: {} });

const levels = defineService({
  types: {
    int8: {
      is: (value) => value instanceof Int8Array,
      toBytes: (value: Int8Array) => new Uint8Array(value),
      fromBytes: (bytes) => new Int8Array(bytes),
    },
  },
  state: { levels: new Int8Array(4) },
  commands: { fill: (state, level: number) => state.levels.fill(level) },
});
(await (await testCluster(levels)).member('n1').call.fill(1)) satisfies Int8Array;
const inlineTypes = await replicate({
  ...where,
  types: { hll: HyperLogLog },
  state: { users: HyperLogLog.create() },
  commands: { copy: ({ users }) => users },
});
(await inlineTypes.call.copy()).estimate() satisfies number;
