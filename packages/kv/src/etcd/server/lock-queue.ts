/**
 * The queue of `recipes/queue.ts`, for the calls Lock and Campaign. Here the client owns the lease and renews it.
 *
 * A cancelled call must remove its key. But a client can repeat a call with the same lease, also on another member, and
 * both calls then share one key. A late removal must never take a lock that the other call has granted. So every call
 * writes the key, and removes it only if no later call has written it. That suffices for the call that created the key.
 * Any other call also requires that an earlier contender still exists, which proves that the lock was not granted.
 */
import type { Context } from '../../api/context.ts';
import { LeaseEnded } from '../../api/lease.ts';
import { Scope } from '../../api/scope.ts';
import { NO_BYTES } from '../../keys.ts';
import type { Comparison, PutRequest, PutResponse, TxnRequest, TxnResponse } from '../../model.ts';
import { contenderKey } from '../../recipes/layout.ts';
import type { Place } from '../../recipes/place.ts';
import { findPredecessor, untilFirst, untilLost } from '../../recipes/queue.ts';
import { etcdError, GrpcError, Status } from '../grpc/index.ts';

/** The TTL of the lease that etcd grants to a call without one. A waiter also rechecks its place at this interval. */
const DEFAULT_TTL_SECONDS = 60;
/** A cancelled waiter's key would block the lock, and nothing was written under it. */
const URGENT = { priority: 'urgent' } as const;

export interface LockRequest {
  readonly name: Uint8Array;
  readonly lease: bigint;
  readonly value?: Uint8Array;
}

/** A place in the queue, and a revision at which it was the first. */
export interface Grant extends Place {
  readonly revision: number;
}

interface Joined extends Place {
  /** The revision at which this call wrote the key. */
  readonly writtenAt: number;
}

export const isCreatedAt = (key: Uint8Array, revision: number): Comparison => ({
  key,
  field: 'createRevision',
  operator: '=',
  operand: revision,
});

export class LockQueue {
  private readonly context: Context;
  private readonly maxWaiters: number;
  private waiters = 0;

  constructor(context: Context, maxWaiters: number) {
    this.context = context;
    this.maxWaiters = maxWaiters;
  }

  /** Resolves once the lease's key is the first in the queue. */
  async acquire(request: LockRequest, signal: AbortSignal): Promise<Grant> {
    if (this.waiters >= this.maxWaiters) throw etcdError('too-many-requests');
    this.waiters++;
    try {
      return await this.wait(request.name, await this.join(request), signal);
    } finally {
      this.waiters--;
    }
  }

  /** It ignores cancellation, because a write with an unknown outcome could not be undone. */
  private async join({ name, lease, value = NO_BYTES }: LockRequest): Promise<Joined> {
    const { backend } = this.context;
    const id = lease || (await backend.grantLease(DEFAULT_TTL_SECONDS, 0n)).id;
    const key = contenderKey(name, id);
    const put: PutRequest = { type: 'put', key, value, lease: id, previous: true };
    const create: TxnRequest = { type: 'txn', compare: [isCreatedAt(key, 0)], success: [put], failure: [] };
    const { succeeded, responses, revision } = await backend.execute({
      type: 'txn',
      compare: [{ key, field: 'lease', operator: '=', operand: id }],
      success: [put],
      failure: [create],
    });

    // With its old create revision, such a key would overtake the holder.
    if (!succeeded && !(responses[0] as TxnResponse).succeeded) {
      throw new GrpcError(
        Status.FAILED_PRECONDITION,
        `The key for the lease ${id.toString(16)} exists without that lease. Delete the key, or use another lease.`,
      );
    }

    const token = succeeded ? (responses[0] as PutResponse).previous!.createRevision : revision;
    return { key, token, lease: { id, ttlSeconds: DEFAULT_TTL_SECONDS }, writtenAt: revision };
  }

  private async wait(name: Uint8Array, place: Joined, cancelled: AbortSignal): Promise<Grant> {
    const scope = new Scope(cancelled);
    const { signal } = scope;
    untilLost(this.context, place, signal).then(
      () => scope.abort(new LeaseEnded('key-deleted')),
      (error: unknown) => scope.abort(error),
    );

    try {
      const revision = await untilFirst(this.context, { name, signal, waits: true }, place);
      signal.throwIfAborted();
      return { ...place, revision };
    } catch (error) {
      if (error instanceof LeaseEnded) throw new GrpcError(Status.UNKNOWN, 'mutex: session is expired');
      // If this fails, the key ends with its lease.
      await this.withdraw(name, place).catch(() => undefined);
      throw error;
    } finally {
      scope.abort();
    }
  }

  private async withdraw(name: Uint8Array, place: Joined): Promise<void> {
    const { backend, closing } = this.context;
    const { key, token, writtenAt } = place;
    const remove: TxnRequest = {
      type: 'txn',
      compare: [{ key, field: 'modRevision', operator: '=', operand: writtenAt }],
      success: [{ type: 'delete', key }],
      failure: [],
    };

    if (writtenAt === token) {
      await backend.execute(remove, URGENT);
      return;
    }

    for (;;) {
      const { found } = await findPredecessor(this.context, { name, signal: closing, waits: false }, place);
      if (found === undefined) return;
      const compare = [isCreatedAt(found.key, found.createRevision)];
      if ((await backend.execute({ type: 'txn', compare, success: [remove], failure: [] }, URGENT)).succeeded) return;
    }
  }
}
