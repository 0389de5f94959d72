/** Finds out which ring a process belongs to. A seed may be down, or may have been removed and reused for another ring. */
import { ShardError } from './errors.ts';
import { parseRecord } from './layout.ts';
import type { LayoutRecord, Store } from './store.ts';

/** Resolves as soon as a majority of the seeds name one ring. Otherwise, all seeds that have a layout must agree. */
export async function askSeeds(seeds: readonly string[], storeOf: (address: string) => Store): Promise<LayoutRecord[]> {
  if (seeds.length === 0) throw new RangeError('seeds is empty; list the address of at least one server');
  const addresses = [...new Set(seeds)];
  const rings = new Map<string, Map<string, LayoutRecord>>();
  const errors: Error[] = [];

  const majority = await new Promise<Map<string, LayoutRecord> | undefined>((resolve) => {
    async function ask(address: string): Promise<void> {
      const record = await storeOf(address).readLayout();
      if (record === null) throw new Error(`${address} has none (for a new ring, run "admin.ts init" first)`);

      const { ringId } = parseRecord(record);
      const records = rings.getOrInsert(ringId, new Map()).set(address, record);
      if (records.size > addresses.length / 2) resolve(records);
    }
    void Promise.all(addresses.map((address) => ask(address).catch((error) => errors.push(error)))).then(() =>
      resolve(undefined),
    );
  });
  if (majority) return [...majority.values()];

  const groups = [...rings.values()];
  if (groups.length === 1) return [...groups[0]!.values()];
  if (groups.length > 1) {
    const lists = groups.map((group) => [...group.keys()].join(' and ')).join(', but not ');
    throw new ShardError(
      'conflict',
      `the seeds belong to different rings: one has ${lists}; list only one ring's servers`,
    );
  }

  const isDown = errors.every((error) => error instanceof ShardError && error.code === 'unreachable');
  const reasons = errors.map(({ message }) => message).join('; ');
  throw new ShardError(isDown ? 'unreachable' : 'layout-lost', `no seed supplied a layout: ${reasons}`);
}
