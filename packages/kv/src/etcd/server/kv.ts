/** etcd's KV service. */
import type { CallOptions } from '../../backend.ts';
import { isSingleKey } from '../../keys.ts';
import type { KvRequest, ResponseTo } from '../../model.ts';
import { isReadOnly, validate } from '../../store/validation.ts';
import type { Message } from '../proto/index.ts';
import type { BufferBudget } from './buffer-budget.ts';
import type { Call, Handlers, ServerContext } from './handlers.ts';
import { ReadQueue } from './read-queue.ts';
import {
  deleteMessage,
  deleteRequestOf,
  putMessage,
  putRequestOf,
  rangeMessage,
  rangeRequestOf,
  txnMessage,
  txnRequestOf,
} from './translate.ts';

/** A range with a limit up to this one counts as a small read. */
const SMALL_LIMIT = 16;
const STALE = { stale: true };

export function kvHandlers({ member, header }: ServerContext, buffers: BufferBudget): Handlers {
  const { backend } = member;
  // Separate queues, so that a small read waits neither for large ones nor for a commit.
  const lookups = new ReadQueue(8, null);
  const scans = new ReadQueue(4, buffers);
  const writingScans = new ReadQueue(16, buffers);

  /** With a leader, a request is sent at once, so a signal could not withdraw it. Without one, it can. */
  const optionsOf = (call: Call): CallOptions =>
    member.leader === null ? { timeoutMs: call.timeoutMs, signal: call.signal } : { timeoutMs: call.timeoutMs };

  async function execute<R extends KvRequest>(request: R, call: Call, stale: boolean): Promise<ResponseTo<R>> {
    // An invalid request is refused without waiting.
    if (validate(request, member.maxTxnOperations) !== null) return backend.execute(request);

    if (!isReadOnly(request)) {
      const write = (): Promise<ResponseTo<R>> => backend.execute(request, optionsOf(call));
      return isScan(request) ? writingScans.run(call, write) : write();
    }

    // The wait for the leader comes first, outside the queue. A local read after it is linearizable.
    if (!stale) await backend.sync(optionsOf(call));
    const found = !stale && request.type === 'range' ? backend.lookUp(request) : null;
    if (found !== null) return found as ResponseTo<R>;
    return (isScan(request) ? scans : lookups).run(call, () => backend.execute(request, STALE));
  }

  return {
    async Range(request, call) {
      const response = await execute(rangeRequestOf(request), call, request.serializable);
      return rangeMessage(response, header(response.revision));
    },
    async Put(request, call) {
      const response = await backend.execute(putRequestOf(request), optionsOf(call));
      return putMessage(response, header(response.revision));
    },
    async DeleteRange(request, call) {
      const response = await backend.execute(deleteRequestOf(request), optionsOf(call));
      return deleteMessage(response, header(response.revision));
    },
    async Txn(request, call) {
      const response = await execute(txnRequestOf(request), call, isSerializable(request));
      return txnMessage(response, header(response.revision));
    },
    async Compact({ revision }, call) {
      await backend.compact(Math.max(0, revision), optionsOf(call));
      return { header: header() };
    },
  };
}

/** Whether a request can return any number of keys. */
function isScan(request: KvRequest): boolean {
  if (request.type === 'txn') return request.success.some(isScan) || request.failure.some(isScan);
  if (request.type !== 'range' || isSingleKey(request) || request.countOnly) return false;
  return !request.limit || request.limit > SMALL_LIMIT;
}

/** A transaction has no `serializable` flag. It is serializable if it consists of serializable ranges. */
function isSerializable({ success, failure }: Message<'TxnRequest'>): boolean {
  const operations = [...success, ...failure];
  return operations.length > 0 && operations.every((operation) => operation.request_range?.serializable);
}
