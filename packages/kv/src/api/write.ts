/** Sends the application's writes: after the watches that it has started, and with a lease if they have a TTL. */
import { NotApplied, OutcomeUnknown } from '@dsys/core/service';
import * as shared from '@dsys/core/service/internal';
import type { CallOptions, ExecuteOptions } from '../backend.js';
import type { KvRequest, PutRequest, ResponseTo, TxnRequest, TxnResponse } from '../model.js';
import { withLease } from '../with-lease.js';
import { positiveOf } from './arguments.js';
import { type Context, isFull, remainingMs } from './context.js';
import { isLeaseNotFound } from './lease.js';
import type { WithLease, WithTtl } from './types.js';

export function write<R extends KvRequest>(
  context: Context,
  request: R,
  call?: ExecuteOptions,
): Promise<ResponseTo<R>> {
  if (context.opening.size === 0) return context.backend.execute(request, call);
  return writeAfterWatches(context, request, call);
}

async function writeAfterWatches<R extends KvRequest>(
  context: Context,
  request: R,
  call: ExecuteOptions = {},
): Promise<ResponseTo<R>> {
  const { backend, clock, opening } = context;
  const deadline = shared.deadlineIn(clock, call.timeoutMs ?? 2 ** 31 - 1, call.signal);
  const opened = Promise.all(opening);
  await shared.withSignal(clock, deadline, (stop) => Promise.race([opened, shared.whenAborted(stop)]));
  const reason = shared.interruptionOf(clock, deadline);
  if (reason !== null) throw new NotApplied(reason, 'The write was not sent, because a watch was still opening.');
  return backend.execute(request, { ...call, timeoutMs: call.timeoutMs && remainingMs(context, deadline.atMs) });
}

/** Returns a call's validated TTL. */
export function ttlOf(caller: string, options: (WithLease & WithTtl) | undefined): number | undefined {
  const ttlSeconds = positiveOf('ttlSeconds', options?.ttlSeconds);
  if (ttlSeconds !== undefined && options?.lease !== undefined)
    throw new TypeError(`${caller}() takes either lease or ttlSeconds, but got both.`);
  return ttlSeconds;
}

/** Sends a put, or a transaction with a put in its `success` branch. With a TTL, the key gets an implicit lease. */
export function writeWithTtl<R extends PutRequest | TxnRequest>(
  context: Context,
  request: R,
  ttlSeconds: number | undefined,
  call: CallOptions | undefined,
): Promise<ResponseTo<R>> {
  if (ttlSeconds === undefined) return write(context, request, call);
  if (context.backend.hasAtomicTtl()) return write(context, request, { ...call, ttlSeconds });
  return grantAndWrite(context, request, ttlSeconds, call);
}

async function grantAndWrite<R extends PutRequest | TxnRequest>(
  context: Context,
  request: R,
  ttlSeconds: number,
  call: CallOptions = {},
): Promise<ResponseTo<R>> {
  const { backend, clock } = context;
  const deadlineMs = clock.now() + (call.timeoutMs ?? context.timeoutMs);
  const { id } = await backend.grantLease(ttlSeconds, 0n, { ...call, isImplicit: true }).catch((error: unknown) => {
    if (!(error instanceof OutcomeUnknown)) throw error;
    const code = error.code === 'session-expired' ? 'unavailable' : error.code;
    throw new NotApplied(code, `The write was not sent, because its lease was not confirmed (${code}).`);
  });
  const revoke = (): void => void backend.revokeLease(id).catch(() => undefined);
  try {
    const response = await write(context, withLease(request, id), {
      ...call,
      timeoutMs: remainingMs(context, deadlineMs),
    });
    if (request.type === 'txn' && !(response as TxnResponse).succeeded) revoke();
    return response;
  } catch (error) {
    if (isLeaseNotFound(error)) throw new NotApplied('timeout', `The TTL of ${ttlSeconds} s passed before the write.`);
    // If the write was applied, a revocation would delete the key early.
    const mayBeApplied = error instanceof OutcomeUnknown || isFull(error);
    if (!mayBeApplied) revoke();
    throw error;
  }
}
