/**
 * Keeps a registration from overwriting the application's data, which it would delete when it ends.
 *
 * A key without a lease is usually a permanent record. It can also be the entry of an instance that died after a plain
 * `put` had removed the lease. etcd's layout has no mark for that, but the key's history shows an earlier version with
 * a lease. If that history is gone, the key counts as a record, because a refusal loses nothing.
 */
import { textOf } from '../api/bytes.ts';
import type { Context } from '../api/context.ts';
import type { CallOptions } from '../backend.ts';
import { Compacted } from '../errors.ts';
import type { KeyValue } from '../model.ts';

/** Each version takes one read, and a record can have millions. */
const MAX_VERSIONS = 64;

export async function refusePermanentRecord(context: Context, entry: KeyValue, call: CallOptions): Promise<void> {
  if (await hasHadLease(context, entry, call)) return;

  const message =
    `The key ${JSON.stringify(textOf(entry.key))} holds a permanent record, which a registration would overwrite and later delete. ` +
    'Choose a service name outside your data. If the key is left over from an earlier instance, delete it first.';
  throw Object.assign(new RangeError(message), { code: 'bad-option', option: 'id' });
}

async function hasHadLease({ backend }: Context, latest: KeyValue, call: CallOptions): Promise<boolean> {
  let entry: KeyValue | undefined = latest;
  try {
    while (entry?.lease === 0n && entry.version > Math.max(1, latest.version - MAX_VERSIONS)) {
      const revision: number = entry.modRevision - 1;
      [entry] = (await backend.execute({ type: 'range', key: latest.key, revision }, call)).entries;
    }
  } catch (error) {
    if (!(error instanceof Compacted)) throw error;
  }
  return entry !== undefined && entry.lease !== 0n;
}
