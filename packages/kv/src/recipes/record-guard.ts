/**
 * Keeps a registration from overwriting the application's data, which it would delete when it ends.
 *
 * etcd's layout has no mark for the entry of an earlier instance, so the key's last lease decides. An instance of the same
 * service has the same TTL, and a key that was meant to live longer counts as a record.
 *
 * A key without a lease is usually a permanent record. It can also be the entry of an instance that died after a plain
 * `put` had removed the lease. The key's history then shows an earlier version with a lease. If that history is gone, the
 * key counts as a record, because a refusal loses nothing.
 */
import { textOf } from '../api/bytes.js';
import type { Context } from '../api/context.js';
import type { CallOptions } from '../backend.js';
import { Compacted } from '../errors.js';
import type { KeyValue } from '../model.js';

/** Each version takes one read, and a record can have millions. */
const MAX_VERSIONS = 64;

/** @param maxTtlSeconds - The longest TTL that an earlier instance's lease can have. */
export async function refuseRecord(
  context: Context,
  entry: KeyValue,
  maxTtlSeconds: number,
  call: CallOptions,
): Promise<void> {
  const lease = await lastLeaseOf(context, entry, call);
  if (lease !== 0n) {
    const status = await context.backend.leaseStatus(lease, false, call);
    if (status === null || status.ttlSeconds <= maxTtlSeconds) return;
  }

  const record = entry.lease === 0n ? 'a permanent record' : `a record with a TTL above ${maxTtlSeconds} s`;
  const message =
    `The key ${JSON.stringify(textOf(entry.key))} holds ${record}, which a registration would overwrite and later delete. ` +
    'Choose a service name outside your data. If the key is from an earlier instance, stop that instance and delete the key first.';
  throw Object.assign(new RangeError(message), { code: 'bad-option', option: 'id' });
}

/** Returns `0n` if the recent history has no version with a lease. */
async function lastLeaseOf({ backend }: Context, latest: KeyValue, call: CallOptions): Promise<bigint> {
  let entry: KeyValue | undefined = latest;
  try {
    while (entry?.lease === 0n && entry.version > Math.max(1, latest.version - MAX_VERSIONS)) {
      const revision: number = entry.modRevision - 1;
      [entry] = (await backend.execute({ type: 'range', key: latest.key, revision }, call)).entries;
    }
  } catch (error) {
    if (!(error instanceof Compacted)) throw error;
  }
  return entry?.lease ?? 0n;
}
