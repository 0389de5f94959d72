/** Mistakes in the use of the key-value store. */
import { testKvCluster } from '@dsys/kv/testing';
import { expect } from 'vitest';
import { refuse, row, type Untyped, type Workbench } from './workbench.ts';

async function start(bench: Workbench): Promise<Untyped> {
  const kv = bench.adopt(await testKvCluster(bench.options)).member('n1');
  await kv.putJson('names', ['ada']);
  await bench.keepCalling(() => kv.increment('traffic'));
  return kv;
}

export const KV_ROWS = [
  row('an update function is async', 'refused', async (bench) => {
    const kv = await start(bench);
    await bench.refused(
      kv.updateJson('names', async () => ['bob']),
      /synchronous/,
    );
    expect(await kv.getJson('names')).toEqual(['ada']);
  }),
  row('an update function returns nothing', 'refused', async (bench) => {
    const kv = await start(bench);
    await bench.refused(
      kv.updateJson('names', (names: string[]) => void names.push('bob')),
      /must/,
    );
    await bench.refused(
      kv.update('names', () => undefined),
      /must/,
    );
    expect(await kv.getJson('names')).toEqual(['ada']);
  }),
  row('an update function changes its argument and then throws', 'works', async (bench) => {
    const kv = await start(bench);
    const failing = kv.updateJson('names', (names: string[]) => names.pop() && refuse());
    await Promise.allSettled([failing, kv.updateJson('names', (names: string[]) => [...names, 'bob'])]);
    expect(await kv.getJson('names')).toEqual(['ada', 'bob']);
  }),
  row('an object is passed to put()', 'refused', async (bench) => {
    const kv = await start(bench);
    await bench.refused(kv.put('names', { name: 'bob' }), /putJson/);
  }),
  row('a list is incremented', 'refused', async (bench) => {
    const kv = await start(bench);
    await bench.refused(kv.increment('names'), /integer|number/);
  }),
  row('a deletion has an undefined prefix', 'refused', async (bench) => {
    const kv = await start(bench);
    await bench.refused(kv.delete({ prefix: undefined }), /prefix/);
    expect(await kv.getJson('names')).toEqual(['ada']);
  }),
  row('a guard is used in another namespace, or after its release', 'works', async (bench) => {
    const kv = await start(bench);
    const lock = await kv.lock('job');
    const write = { if: [lock.guard], do: [{ delete: 'names' }] };
    expect((await kv.namespace('other/').txn(write)).succeeded).toBe(false);
    await lock.release();
    expect((await kv.txn(write)).succeeded).toBe(false);
  }),
  row("a semaphore's limit is edited", 'warned', async (bench) => {
    const kv = await start(bench);
    await kv.semaphore('encoders', 1).acquire();
    const edited = bench.cluster.member('n2').semaphore('encoders', 2);
    expect(await edited.tryAcquire()).toBeNull();
    await bench.reported('warned', /setLimit/);
    await edited.setLimit(2);
    expect(await edited.tryAcquire()).not.toBeNull();
  }),
  row('one member has a lower quota', 'refused', async (bench) => {
    const kv = await start(bench);
    const value = 'x'.repeat(700_000);
    await bench.deploy({ quotaBytes: 2 ** 20 }, ['n3']);
    await kv.put('a', value);
    await bench.refused(bench.cluster.member('n3').put('b', value), /quota/);
    await bench.deploy({ quotaBytes: 2 ** 30 }, ['n3']);
    await bench.cluster.member('n3').put('b', value);
  }),
];
