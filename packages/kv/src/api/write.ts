/**
 * Sends the application's writes: after the watches that it has started, before the release of its locks, and with a
 * lease if they have a TTL.
 */
import { NotApplied, OutcomeUnknown } from '@dsys/core/service';
import * as shared from '@dsys/core/service/internal';
import type { CallOptions, ExecuteOptions, ReadOptions } from '../backend.ts';
import type { KvRequest, ResponseTo, TxnResponse } from '../model.ts';
import { withLease } from '../with-lease.ts';
import { positiveOf } from './arguments.ts';
import { type Context, isFull, remainingMs } from './context.ts';
import { isLeaseNotFound } from './lease.ts';
import type { WithLease, WithTtl } from './types.ts';

/** The heap that a write of several steps takes while it waits, apart from its arguments. */
const STEPS_BYTES = 1_024;
/** A waiting request and its buffers, apart from their contents. */
const REQUEST_BYTES = 512;

/**
 * Admits and sends a request.
 *
 * @param ttlSeconds - Gives an implicit lease to a put, or to the put in a transaction's `success` branch.
 */
export function write<R extends KvRequest>(
  context: Context,
  request: R,
  call?: ReadOptions,
  ttlSeconds?: number,
): Promise<ResponseTo<R>> {
  const isOneStep = context.opening.size === 0 && (ttlSeconds === undefined || context.backend.hasAtomicTtl);
  // A write does not overtake those that wait for their first step.
  if (isOneStep && context.multiStep.isEmpty) {
    return context.writes.add(sendWithTtl(context, request, call, ttlSeconds));
  }
  return inSteps(context, call, sizeOf(request), (timeoutMs) =>
    sendWithTtl(context, request, { ...call, timeoutMs }, ttlSeconds),
  );
}

/** Admits a write that takes several steps. `start` receives the time that is left when its turn comes. */
export function inSteps<T>(
  context: Context,
  call: CallOptions | undefined,
  argumentBytes: number,
  start: (timeoutMs: number) => Promise<T>,
): Promise<T> {
  const { clock, multiStep, writes } = context;
  const refusal = multiStep.refusal();
  if (refusal !== null) return shared.refuse(refusal);
  const deadline = shared.deadlineIn(clock, call?.timeoutMs ?? context.timeoutMs, call?.signal);
  const begin = (): Promise<T> => start(remainingMs(context, deadline.atMs));
  return writes.add(multiStep.run(begin, deadline, STEPS_BYTES + argumentBytes));
}

function sizeOf(request: KvRequest): number {
  if (request.type === 'txn') return request.success.reduce((sum, each) => sum + sizeOf(each), REQUEST_BYTES);
  return REQUEST_BYTES + request.key.length + (request.type === 'put' ? request.value.length : 0);
}

/** Like `write`, for a call that has been admitted. */
export function sendWithTtl<R extends KvRequest>(
  context: Context,
  request: R,
  call: ReadOptions | undefined,
  ttlSeconds: number | undefined,
): Promise<ResponseTo<R>> {
  if (ttlSeconds === undefined) return send(context, request, call);
  if (context.backend.hasAtomicTtl) return send(context, request, { ...call, ttlSeconds });
  return grantAndWrite(context, request, ttlSeconds, call);
}

function send<R extends KvRequest>(context: Context, request: R, call?: ExecuteOptions): Promise<ResponseTo<R>> {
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
  if (ttlSeconds !== undefined && options?.lease !== undefined) {
    throw new TypeError(`${caller}() takes either lease or ttlSeconds, but got both.`);
  }
  return ttlSeconds;
}

async function grantAndWrite<R extends KvRequest>(
  context: Context,
  request: R,
  ttlSeconds: number,
  call: CallOptions = {},
): Promise<ResponseTo<R>> {
  const { backend, clock } = context;
  const deadlineMs = clock.now() + (call.timeoutMs ?? context.timeoutMs);
  const { id } = await backend.grantLease(ttlSeconds, 0n, { ...call, isImplicit: true }).catch((error: unknown) => {
    if (!(error instanceof OutcomeUnknown)) throw error;
    const code = error.code === 'session-expired' || error.code === 'lock-lost' ? 'unavailable' : error.code;
    throw new NotApplied(code, `The write was not sent, because its lease was not confirmed (${code}).`);
  });
  const revoke = (): void => void backend.revokeLease(id, { priority: 'urgent' }).catch(() => undefined);

  try {
    // The grant has already waited for its turn, and the TTL is running.
    const options = { ...call, timeoutMs: remainingMs(context, deadlineMs), priority: 'urgent' } as const;
    const response = await send(context, withLease(request, id), options);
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
