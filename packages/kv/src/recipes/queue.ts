/**
 * The queue behind locks and elections. Each contender creates a key with a dedicated lease, and watches only the
 * contender before it, so a release wakes one waiter.
 *
 * A contender is first if one linearizable transaction finds both its own key and no earlier one. Later keys have
 * higher create revisions, so it stays first while its key exists, and that revision is its fencing token.
 */
import * as shared from '@dsys/core/service/internal';
import { type Context, isOutage, retry } from '../api/context.js';
import { grantLease, type HeldLease, type Holder, isLeaseNotFound, LeaseEnded, type Timing } from '../api/lease.js';
import { Scope } from '../api/scope.js';
import type { Comparison, KeyValue, RangeRequest, RangeResponse } from '../model.js';
import { untilGone } from './key-monitor.js';
import { contenderKey, isContender, rangeUnder } from './layout.js';

/** A place in a queue. The lease's signal aborts when it is lost. */
export interface Ticket {
  readonly key: Uint8Array;
  readonly token: number;
  readonly lease: HeldLease;
}

export interface Contender {
  readonly name: string;
  readonly value: Uint8Array;
  readonly timing: Timing;
  readonly holder: Holder;
  /** Stops waiting. It must abort when the store closes. */
  readonly signal: AbortSignal;
  /** Whether to wait for earlier contenders and through outages. */
  readonly waits: boolean;
}

/** The conditions under which a ticket is still in its queue. */
export const isQueued = ({ key, token, lease }: Ticket): Comparison[] => [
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
  name: string,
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

/** Idempotent, so a retry after an unknown outcome keeps the place in the queue. */
async function enqueue(context: Context, { name, value, signal }: Contender, lease: HeldLease): Promise<Ticket> {
  const key = contenderKey(name, lease.id);
  const { succeeded, revision, responses } = await context.backend.execute(
    {
      type: 'txn',
      compare: [{ key, field: 'createRevision', operator: '=', operand: 0 }],
      success: [{ type: 'put', key, value, lease: lease.id }],
      failure: [{ type: 'range', key }],
    },
    { signal },
  );
  return { key, lease, token: succeeded ? revision : (responses[0] as RangeResponse).entries[0]!.createRevision };
}

function findPredecessor(
  context: Context,
  { name, signal }: Contender,
  ticket: Ticket,
): ReturnType<typeof findContender> {
  return findContender(name, async (range) => {
    const earlier = { ...range, descending: true, maxCreateRevision: ticket.token - 1 };
    const { succeeded, revision, responses } = await context.backend.execute(
      { type: 'txn', compare: isQueued(ticket), success: [earlier], failure: [] },
      { signal },
    );
    if (!succeeded) throw new LeaseEnded('key-deleted');
    return { ...(responses[0] as RangeResponse), revision };
  });
}

const isVersionOf =
  (createRevision: number, lease: bigint) =>
  (entry: KeyValue): boolean =>
    entry.createRevision === createRevision && entry.lease === lease;

/**
 * Resolves when the predecessor has left, or after `maxMs`. A watch on a stalled member stays silent, so the waiter then
 * checks its place again with a linearizable read.
 */
function watchPredecessor(
  context: Context,
  { key, createRevision, lease }: KeyValue,
  revision: number,
  maxMs: number,
  signal: AbortSignal,
): Promise<void> {
  const deadline = shared.deadlineIn(context.clock, maxMs, signal);
  return shared.withSignal(context.clock, deadline, (limit) =>
    untilGone(context, key, revision, isVersionOf(createRevision, lease), limit).catch((error: unknown) => {
      signal.throwIfAborted();
      if (!limit.aborted) throw error;
    }),
  );
}

async function waitInQueue(context: Context, contender: Contender, lease: HeldLease): Promise<Ticket | null> {
  const { signal, waits } = contender;
  const persistently = <T>(attempt: () => Promise<T>): Promise<T> =>
    retry(context, signal, attempt, (error) => {
      if (!waits || !isOutage(error)) throw error;
    });

  const ticket = await persistently(() => enqueue(context, contender, lease));
  untilGone(context, ticket.key, ticket.token, isVersionOf(ticket.token, lease.id), lease.signal).then(
    () => lease.end('key-deleted'),
    () => lease.end('closed'),
  );
  for (;;) {
    const { found, revision } = await persistently(() => findPredecessor(context, contender, ticket));
    if (found === undefined) break;
    if (!waits) return null;
    await watchPredecessor(context, found, revision, lease.ttlSeconds * 1000, signal);
  }
  // The response may be old, if it was delayed or the process was paused.
  if (!lease.isAlive()) throw lease.signal.reason;
  signal.throwIfAborted();
  lease.heldBy(contender.holder);
  return ticket;
}

/**
 * Joins the queue once. Returns the ticket when it is first, or `null` if it is not and the contender does not wait.
 */
export async function contend(context: Context, contender: Contender): Promise<Ticket | null> {
  const lease = await grantLease(context, contender.timing, { signal: contender.signal });
  const scope = new Scope(contender.signal, lease.signal);
  try {
    const ticket = await waitInQueue(context, { ...contender, signal: scope.signal }, lease);
    if (ticket === null) await lease.revoke();
    return ticket;
  } catch (error) {
    // Revoking also prevents a write with an unknown outcome from creating the key later.
    void lease.revoke();
    throw error;
  } finally {
    scope.abort();
  }
}
