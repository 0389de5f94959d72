/**
 * The queue behind locks and elections. Each contender creates a key with a dedicated lease, and watches only the
 * contender before it, so a release wakes one waiter.
 *
 * A contender is first if one linearizable transaction finds both its own key and no earlier one. Later keys have
 * higher create revisions, so it stays first while its key exists, and that revision is its fencing token.
 */
import * as shared from '@dsys/core/service/internal';
import { type Bytes, bytesOf } from '../api/bytes.js';
import { type Context, isOutage, retry } from '../api/context.js';
import { grantLease, type HeldLease, type Holder, isLeaseNotFound, LeaseEnded, type Timing } from '../api/lease.js';
import { Scope } from '../api/scope.js';
import type { Comparison, KeyValue, RangeRequest, RangeResponse, TxnRequest } from '../model.js';
import { untilGone } from './key-monitor.js';
import { contenderKey, isContender, rangeUnder } from './layout.js';

/** A place in a queue. */
export interface Place {
  readonly key: Uint8Array;
  readonly token: number;
  readonly lease: Pick<HeldLease, 'id' | 'ttlSeconds'>;
}

/** A place whose lease this process renews. The lease's signal aborts when it is lost. */
export interface Ticket extends Place {
  readonly lease: HeldLease;
}

export interface Waiter {
  readonly name: Bytes;
  /** Stops waiting. It must abort when the store closes. */
  readonly signal: AbortSignal;
  /** Whether to wait for earlier contenders and through outages. */
  readonly waits: boolean;
  /** Called before each wait for an earlier contender. */
  readonly onWait?: () => void;
}

export interface Contender extends Waiter {
  readonly name: string;
  readonly value: Uint8Array;
  readonly timing: Timing;
  readonly holder: Holder;
}

/** Takes a contender from its new lease to the key that it holds. Returns `null` if it would have to wait, but does not. */
export type Admit = (contender: Contender, lease: HeldLease) => Promise<Ticket | null>;

/** The value of a contender's key, which shows operators who holds a lock. */
export const instanceOf = ({ telemetry }: Context): Uint8Array => bytesOf('instance', telemetry.instance);

/** The conditions under which a ticket is still in its queue. */
export const isQueued = ({ key, token, lease }: Place): Comparison[] => [
  { key, field: 'createRevision', operator: '=', operand: token },
  { key, field: 'lease', operator: '=', operand: lease.id },
];

/** Whether a new attempt with a new lease can succeed. */
export const isRecoverable = (error: unknown): boolean =>
  isOutage(error) || isLeaseNotFound(error) || error instanceof LeaseEnded;

/**
 * Returns the first contender in the order of a range read. Other keys can share the prefix, so it raises the limit
 * until it finds a contender or has seen all keys.
 */
export async function findContender(
  name: Bytes,
  read: (request: RangeRequest) => Promise<RangeResponse>,
): Promise<{ readonly found: KeyValue | undefined; readonly revision: number }> {
  for (let limit = 4; ; limit *= 16) {
    const { entries, more, revision } = await read({
      type: 'range',
      ...rangeUnder(name),
      sortBy: 'createRevision',
      limit,
    });
    const found = entries.find((entry) => isContender(name, entry));
    if (found !== undefined || !more) return { found, revision };
  }
}

/** Repeats an idempotent attempt after an outage, if the contender waits. */
export const throughOutages = <T>(context: Context, { signal, waits }: Waiter, attempt: () => Promise<T>): Promise<T> =>
  retry(context, signal, attempt, (error) => {
    if (!waits || !isOutage(error)) throw error;
  });

/** The request is idempotent, so a retry after an unknown outcome keeps the place in the queue. */
export async function enqueue(context: Context, contender: Contender, lease: HeldLease): Promise<Ticket> {
  const { name, value, signal } = contender;
  const key = contenderKey(name, lease.id);
  const request: TxnRequest = {
    type: 'txn',
    compare: [{ key, field: 'createRevision', operator: '=', operand: 0 }],
    success: [{ type: 'put', key, value, lease: lease.id }],
    failure: [{ type: 'range', key }],
  };
  const { succeeded, revision, responses } = await throughOutages(context, contender, () =>
    context.backend.execute(request, { signal }),
  );
  return { key, lease, token: succeeded ? revision : (responses[0] as RangeResponse).entries[0]!.createRevision };
}

export function findPredecessor(
  context: Context,
  { name, signal }: Waiter,
  ticket: Place,
): ReturnType<typeof findContender> {
  return findContender(name, async (range) => {
    const earlier = { ...range, descending: true, maxCreateRevision: ticket.token - 1 };
    const { succeeded, revision, responses } = await context.backend.execute(
      { type: 'txn', compare: isQueued(ticket), success: [earlier], failure: [] },
      { signal },
    );
    if (!succeeded) throw new LeaseEnded('key-deleted');
    const response = responses[0] as RangeResponse;
    if (typeof name === 'string') context.names.checkOverlap(context.prefix, name, response.entries);
    return { ...response, revision };
  });
}

const isVersionOf =
  (createRevision: number, lease: bigint) =>
  (entry: KeyValue): boolean =>
    entry.createRevision === createRevision && entry.lease === lease;

/** Resolves once a place's key is deleted or overwritten. */
export const untilLost = (context: Context, { key, token, lease }: Place, signal: AbortSignal): Promise<void> =>
  untilGone(context, key, token, isVersionOf(token, lease.id), signal);

/** Ends a ticket's lease when its key is deleted or overwritten. */
export function monitor(context: Context, ticket: Ticket): void {
  const { lease } = ticket;
  untilLost(context, ticket, lease.signal).then(
    () => lease.end('key-deleted'),
    () => lease.end('closed'),
  );
}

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

/** Resolves with a revision at which the ticket was the first. */
export async function untilFirst(context: Context, contender: Waiter, ticket: Place): Promise<number> {
  for (;;) {
    const { found, revision } = await throughOutages(context, contender, () =>
      findPredecessor(context, contender, ticket),
    );
    if (found === undefined) return revision;
    contender.onWait?.();
    await withinTtl(context, ticket.lease, contender.signal, (stop) =>
      untilGone(context, found.key, revision, isVersionOf(found.createRevision, found.lease), stop),
    );
  }
}

async function admitToLock(context: Context, contender: Contender, lease: HeldLease): Promise<Ticket | null> {
  const ticket = await enqueue(context, contender, lease);
  monitor(context, ticket);
  if (contender.waits) await untilFirst(context, contender, ticket);
  else if ((await findPredecessor(context, contender, ticket)).found !== undefined) return null;
  return ticket;
}

/** Joins the queue once. Returns the ticket when it is admitted, or `null` if the contender would have to wait, but does not. */
export async function contend(
  context: Context,
  contender: Contender,
  admit: Admit = (...args) => admitToLock(context, ...args),
): Promise<Ticket | null> {
  const lease = await grantLease(context, contender.timing, { signal: contender.signal });
  const scope = new Scope(contender.signal, lease.signal);
  try {
    const ticket = await admit({ ...contender, signal: scope.signal }, lease);
    if (ticket === null) {
      await lease.withdraw();
      return null;
    }
    // The response may be old, if it was delayed or the process was paused.
    if (!lease.isAlive()) throw lease.signal.reason;
    scope.signal.throwIfAborted();
    lease.protect({ name: context.prefix + contender.name, token: ticket.token, holder: contender.holder });
    return ticket;
  } catch (error) {
    // Revoking also prevents a write with an unknown outcome from creating the key later.
    void lease.withdraw();
    throw error;
  } finally {
    scope.abort();
  }
}
