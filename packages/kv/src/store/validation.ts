/**
 * The checks that need no state. They cover both branches of a transaction, and give the same verdicts in the same
 * order as etcd's (`server/etcdserver/api/v3rpc/key.go`), because clients depend on them.
 */
import type { KvErrorCode } from '../errors.ts';
import { compareBytes, isOpenEnded, rangeIncludes } from '../keys.ts';
import type { KeyRange, KvRequest, TxnRequest } from '../model.ts';

/** Default length limit of each list of a transaction. A nested transaction gets what its parent's longest list leaves. */
export const MAX_TXN_OPERATIONS = 128;
/** The limit of a `large-txn` command, and so the highest `maxTxnOperations`. Both limits are part of the log format. */
export const MAX_LARGE_TXN_OPERATIONS = 10_240;

/** Returns the reason why a request is invalid, or null. */
export function validate(request: KvRequest, maxOperations: number = MAX_TXN_OPERATIONS): KvErrorCode | null {
  const problem = problemIn(request, maxOperations);
  if (problem !== null || request.type !== 'txn') return problem;
  return writesOf(request.success) === null || writesOf(request.failure) === null ? 'duplicate-key' : null;
}

/** Whether a valid request exceeds the default limit. */
export const isLargeTxn = (request: KvRequest): boolean => problemIn(request, MAX_TXN_OPERATIONS) !== null;

/** Whether no branch of a request can change the store. */
export const isReadOnly = (request: KvRequest): boolean =>
  request.type === 'range' ||
  (request.type === 'txn' && request.success.every(isReadOnly) && request.failure.every(isReadOnly));

function problemIn(request: KvRequest, maxOperations: number): KvErrorCode | null {
  if (request.type === 'txn') return problemInTxn(request, maxOperations);
  if (request.key.length === 0) return 'empty-key';
  if (request.type !== 'put') return null;
  if (request.keepValue && request.value.length > 0) return 'value-provided';
  return request.keepLease && request.lease ? 'lease-provided' : null;
}

function problemInTxn({ compare, success, failure }: TxnRequest, maxOperations: number): KvErrorCode | null {
  const operations = Math.max(compare.length, success.length, failure.length);
  if (operations > maxOperations) return 'too-many-operations';
  if (compare.some(({ key }) => key.length === 0)) return 'empty-key';
  for (const request of [...success, ...failure]) {
    const problem = problemIn(request, maxOperations - operations);
    if (problem !== null) return problem;
  }
  return null;
}

interface Writes {
  /** The keys that are put, in ascending order. */
  readonly puts: Uint8Array[];
  readonly deletes: KeyRange[];
}

/**
 * Returns what a branch can write, or null if it can put a key twice, or both put and delete it. Like etcd, it overlooks
 * a delete without an end, and a nested delete that follows a nested put. The store handles both.
 */
function writesOf(branch: readonly KvRequest[]): Writes | null {
  let puts: Uint8Array[] = [];
  let deletes: KeyRange[] = branch
    .filter((request) => request.type === 'delete')
    .filter((range) => !isOpenEnded(range));

  const add = (keys: Uint8Array[]): boolean => {
    const all = distinct(puts.concat(keys));
    if (all.length < puts.length + keys.length || deletes.some((range) => includesAny(range, keys))) return false;
    puts = all;
    return true;
  };

  for (const request of branch) {
    if (request.type !== 'txn') continue;
    const [success, failure] = [writesOf(request.success), writesOf(request.failure)];
    // Only one branch runs, so both may put the same key.
    if (success === null || failure === null || !add(distinct(success.puts.concat(failure.puts)))) return null;
    deletes = deletes.concat(success.deletes, failure.deletes);
  }

  const own = branch.flatMap((request) => (request.type === 'put' ? [request.key] : []));
  return add(own.sort(compareBytes)) ? { puts, deletes } : null;
}

const distinct = (keys: Uint8Array[]): Uint8Array[] =>
  keys.sort(compareBytes).filter((key, i) => i === 0 || compareBytes(keys[i - 1]!, key) !== 0);

function includesAny(range: KeyRange, sortedKeys: readonly Uint8Array[]): boolean {
  let low = 0;
  for (let high = sortedKeys.length; low < high;) {
    const middle = (low + high) >>> 1;
    if (compareBytes(sortedKeys[middle]!, range.key) >= 0) {
      high = middle;
    } else {
      low = middle + 1;
    }
  }
  return low < sortedKeys.length && rangeIncludes(range, sortedKeys[low]!);
}
