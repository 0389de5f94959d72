/**
 * etcd's Lock and Election services (etcd, server/etcdserver/api/v3lock and v3election). The error texts are those of
 * its package client/v3/concurrency.
 */
import type { Context } from '../../api/context.ts';
import { Scope } from '../../api/scope.ts';
import { openStream } from '../../api/watch.ts';
import type { CallOptions, PriorityOptions } from '../../backend.ts';
import { Compacted, WatchStalled } from '../../errors.ts';
import { compareBytes } from '../../keys.ts';
import type { KeyValue } from '../../model.ts';
import { isContender, rangeUnder } from '../../recipes/layout.ts';
import { findContender } from '../../recipes/queue.ts';
import { GrpcError, Status } from '../grpc/index.ts';
import type { Message } from '../proto/index.ts';
import { optionsOf } from './cluster.ts';
import type { Handlers, ServerContext } from './handlers.ts';
import { isCreatedAt, LockQueue } from './lock-queue.ts';
import type { Limits } from './options.ts';
import { keyValueMessage } from './translate.ts';

const releaseOptionsOf = ({ timeoutMs, signal }: CallOptions): PriorityOptions => ({
  timeoutMs,
  signal,
  priority: 'release',
});

export function concurrencyHandlers({ member, header }: ServerContext, { maxCalls }: Limits): Handlers {
  const { backend, recipeContext: context } = member;
  // Waiters share their limit with watches, and must leave room for them.
  const queue = new LockQueue(context, Math.ceil(maxCalls / 2));

  return {
    async Lock(request, { signal }) {
      const { key, revision } = await queue.acquire(request, signal);
      return { header: header(revision), key };
    },
    async Unlock({ key }, call) {
      const { revision } = await backend.execute({ type: 'delete', key }, releaseOptionsOf(call));
      return { header: header(revision) };
    },
    async Campaign(request, { signal }) {
      const { key, token, lease, revision } = await queue.acquire(request, signal);
      return { header: header(revision), leader: { name: request.name, key, rev: token, lease: lease.id } };
    },
    async Proclaim({ leader, value }, call) {
      const { key, rev } = required(leader);
      // A missing key has the create revision 0.
      if (rev === 0) throw notLeader();

      const { succeeded, revision } = await backend.execute(
        {
          type: 'txn',
          compare: [isCreatedAt(key, rev)],
          success: [{ type: 'put', key, value, keepLease: true }],
          failure: [],
        },
        optionsOf(call),
      );
      if (!succeeded) throw notLeader();
      return { header: header(revision) };
    },
    async Resign({ leader }, call) {
      const { key, rev } = required(leader);
      const { revision } = await backend.execute(
        { type: 'txn', compare: [isCreatedAt(key, rev)], success: [{ type: 'delete', key }], failure: [] },
        releaseOptionsOf(call),
      );
      return { header: header(revision) };
    },
    async Leader({ name }, call) {
      const { found, revision } = await findLeader(context, name, optionsOf(call));
      if (found === undefined) throw new GrpcError(Status.UNKNOWN, 'election: no leader');
      return { header: header(revision), kv: keyValueMessage(found) };
    },
    async *Observe({ name }, { signal }) {
      while (!signal.aborted) {
        for await (const entry of followLeader(context, name, signal)) {
          yield { header: header(), kv: keyValueMessage(entry) };
        }
      }
    },
  };
}

const notLeader = (): GrpcError => new GrpcError(Status.UNKNOWN, 'election: not leader');

function required(leader: Message<'LeaderKey'> | undefined): Message<'LeaderKey'> {
  if (leader === undefined) throw new GrpcError(Status.UNKNOWN, '"leader" field must be provided');
  return leader;
}

const findLeader = ({ backend }: Context, name: Uint8Array, options: CallOptions): ReturnType<typeof findContender> =>
  findContender(name, (request) => backend.execute(request, options));

/** Yields each value of the current or next leader. It ends with that leadership, or if the watch falls behind. */
async function* followLeader(context: Context, name: Uint8Array, signal: AbortSignal): AsyncGenerator<KeyValue> {
  const { found, revision } = await findLeader(context, name, { signal });
  let leaderKey = found?.key;
  if (found !== undefined) yield found;

  const scope = new Scope(signal);
  try {
    const stream = await openStream(context, { ...rangeUnder(name), fromRevision: revision + 1 }, scope.signal);
    for (let batch = await stream.next(); batch !== null; batch = await stream.next()) {
      for (const { type, entry } of batch.changes) {
        const isCandidate = type === 'put' && isContender(name, entry);
        if (isCandidate) leaderKey ??= entry.key;
        if (leaderKey === undefined || compareBytes(entry.key, leaderKey) !== 0) continue;
        if (!isCandidate) return;
        yield entry;
      }
    }
  } catch (error) {
    if (!(error instanceof Compacted || error instanceof WatchStalled)) throw error;
  } finally {
    scope.abort();
  }
}
