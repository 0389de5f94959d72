/**
 * The placement and storage of keys. Values are stored encoded, so a command works on copies, and two keys never share an
 * object. A shard groups its keys in buckets, so that an export can resume without visiting all of them.
 */
import { xxh32 } from '@dsys/codec';
import { checkKeys, MAX_VALUE_BYTES } from './limits.ts';
import type { KeyValue, ShardState } from './state.ts';

const BUCKET_BITS = 10;
const PAGE_KEYS = 1_000;

export const shardOf = (key: string, shardCount: number): number => xxh32(key) % shardCount;

const bucketOf = (key: string): number => xxh32(key) >>> (32 - BUCKET_BITS);

export function checkOwned({ shard, shardCount }: ShardState, keys: readonly string[]): void {
  checkKeys(keys);
  for (const key of keys) {
    if (shardOf(key, shardCount) !== shard) {
      throw new RangeError(`shard ${shard} of ${shardCount} does not own the key "${key}". Correct the shards option.`);
    }
  }
}

export const readValues = ({ buckets }: ShardState, keys: readonly string[]): KeyValue[] =>
  keys.map((key) => [key, buckets.get(bucketOf(key))?.get(key) ?? null]);

export function writeValues({ buckets }: ShardState, writes: readonly KeyValue[]): void {
  for (const [key, value] of writes) {
    const number = bucketOf(key);
    let bucket = buckets.get(number);
    if (bucket === undefined) {
      bucket = new Map();
      buckets.set(number, bucket);
    }

    if (value === null) {
      bucket.delete(key);
    } else {
      bucket.set(key, value);
    }
  }
}

export const countKeys = ({ buckets }: ShardState): number =>
  [...buckets.values()].reduce((sum, { size }) => sum + size, 0);

export const sizeOf = (values: readonly KeyValue[]): number =>
  values.reduce((sum, [, value]) => sum + (value?.length ?? 0), 0);

/**
 * Returns the keys that follow `after`, in the order of bucket and key. The value of a locked key is null, because a
 * committed transaction may have changed or created it. The page is empty at the end.
 */
export function pageAfter({ buckets, lockedKeys }: ShardState, after: string | null): KeyValue[] {
  const page: KeyValue[] = [];
  const locked = Array.from(lockedKeys, (key) => ({ key, bucket: bucketOf(key) }));
  const first = after === null ? 0 : bucketOf(after);
  let bytes = 0;
  for (let number = first; number < 2 ** BUCKET_BITS; number++) {
    const values = new Map<string, Uint8Array | null>(buckets.get(number));
    for (const { key, bucket } of locked) if (bucket === number) values.set(key, null);
    for (const key of [...values.keys()].sort()) {
      if (after !== null && number === first && key <= after) continue;
      const value = values.get(key) ?? null;
      page.push([key, value]);
      bytes += value?.length ?? 0;
      if (page.length === PAGE_KEYS || bytes > MAX_VALUE_BYTES) return page;
    }
  }
  return page;
}
