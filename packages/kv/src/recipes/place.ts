/** A place in a lock's queue, and the steps of waiting in it. None of them depends on the queue's length. */
import * as shared from '@dsys/core/service/internal';
import type { Bytes } from '../api/bytes.ts';
import { type Context, isOutage, retry } from '../api/context.ts';
import { type HeldLease, LeaseEnded } from '../api/lease.ts';
import type { Comparison, KeyValue, RangeResponse } from '../model.ts';

/** A place in a queue. */
export interface Place {
  readonly key: Uint8Array;
  readonly token: number;
  readonly lease: Pick<HeldLease, 'id' | 'ttlSeconds'>;
}

/** Another contender in the same queue. */
export type Rival = Pick<KeyValue, 'key' | 'createRevision' | 'lease'>;

export interface Waiter {
  readonly name: Bytes;
  /** Stops waiting. It must abort when the store closes. */
  readonly signal: AbortSignal;
  /** Whether to wait for earlier contenders and through outages. */
  readonly waits: boolean;
  /** Called before each wait for an earlier contender, or for a semaphore's slot. */
  readonly onWait?: () => void;
  /** Receives the key `name` and the keys under it as they are read. It refuses the name by throwing. */
  readonly checkKeys?: ((entries: readonly KeyValue[]) => void) | undefined;
}

/** The conditions under which a place is still in its queue. */
export const isQueued = ({ key, token, lease }: Place): Comparison[] => [
  { key, field: 'createRevision', operator: '=', operand: token },
  { key, field: 'lease', operator: '=', operand: lease.id },
];

export const isVersionOf =
  (createRevision: number, lease: bigint) =>
  (entry: KeyValue): boolean =>
    entry.createRevision === createRevision && entry.lease === lease;

/** Repeats an idempotent attempt after an outage, if the contender waits. */
export const throughOutages = <T>(context: Context, { signal, waits }: Waiter, attempt: () => Promise<T>): Promise<T> =>
  retry(context, signal, attempt, (error) => {
    if (!waits || !isOutage(error)) throw error;
  });

/**
 * Watches for at most one TTL. A watch on a stalled member stays silent, so the waiter then checks its place again with
 * a linearizable read.
 */
export function withinTtl(
  { clock }: Context,
  lease: Place['lease'],
  signal: AbortSignal,
  watch: (stop: AbortSignal) => Promise<void>,
): Promise<void> {
  return shared.withSignal(clock, shared.deadlineIn(clock, lease.ttlSeconds * 1000, signal), (stop) =>
    watch(stop).catch((error: unknown) => {
      signal.throwIfAborted();
      if (!stop.aborted) throw error;
    }),
  );
}

/**
 * Confirms a place with a linearizable read. Returns the revision of that read, and whether it also found a rival.
 *
 * @throws LeaseEnded if the place is lost.
 */
export async function confirmPlace(
  context: Context,
  waiter: Waiter,
  place: Place,
  rival: Rival | undefined,
): Promise<{ readonly isRivalQueued: boolean; readonly revision: number }> {
  // etcd treats a transaction without operations as a stale read, so this one always reads a key.
  const success = [{ type: 'range', key: (rival ?? place).key }] as const;
  const { succeeded, revision, responses } = await throughOutages(context, waiter, () =>
    context.backend.execute({ type: 'txn', compare: isQueued(place), success, failure: [] }, { signal: waiter.signal }),
  );
  if (!succeeded) throw new LeaseEnded('key-deleted');

  const { entries } = responses[0] as RangeResponse;
  const isRivalQueued = rival !== undefined && entries.some(isVersionOf(rival.createRevision, rival.lease));
  return { isRivalQueued, revision };
}
