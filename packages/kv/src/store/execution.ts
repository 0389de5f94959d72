/**
 * Runs a valid request in three steps: choose the branches, check every chosen request, and only then apply them. A
 * refused transaction therefore leaves nothing behind. Every member runs all checks, also of reads whose results it
 * does not need; skipping them makes members diverge (https://github.com/etcd-io/etcd/issues/18667).
 */
import { assert } from '@dsys/codec';
import type { KvErrorCode } from '../errors.ts';
import { compareBytes, NO_BYTES } from '../keys.ts';
import type { Comparison, DeleteRequest, KvRequest, PutRequest, RangeRequest } from '../model.ts';
import { select } from './range.ts';
import type { Store } from './store.ts';
import { NEVER, NO_SLOT, VERSION_OVERHEAD_BYTES } from './versions.ts';

/** A response that refers to versions instead of copying them. It is valid while the revision before it is pinned. */
export type Outcome = { readonly revision: number } & (
  | {
      readonly type: 'range';
      readonly request: RangeRequest;
      readonly slots: readonly number[];
      readonly count: number;
    }
  /** A range that was not read, because this member does not need it or the request has read too much. */
  | { readonly type: 'skipped' }
  | { readonly type: 'put'; readonly previous: number }
  | { readonly type: 'delete'; readonly deleted: number; readonly previous: readonly number[] }
  | { readonly type: 'txn'; readonly succeeded: boolean; readonly outcomes: readonly Outcome[] }
);

type Operation = RangeRequest | PutRequest | DeleteRequest;
type Plan = Operation | { readonly type: 'txn'; readonly succeeded: boolean; readonly plans: readonly Plan[] };

/** The keys that a request may still visit. It cannot pause, and could otherwise scan the store thousands of times. */
interface Budget {
  steps: number;
}

/** Allows a few scans of any store, and many of a small one. */
const budgetFor = (keys: number): Budget => ({ steps: 2_000_000 + 2 * keys });

/**
 * Returns the outcome, or the reason for refusing the request.
 *
 * @param isAwaited - Whether this member needs the keys that the request reads.
 */
export function execute(
  store: Store,
  request: KvRequest,
  quotaBytes: number,
  isAwaited: boolean,
): Outcome | KvErrorCode {
  const operations: Operation[] = [];
  // All members must run out at the same point, so comparisons count only live keys.
  const comparisons = budgetFor(store.keyCount);
  const plan = planOf(store, request, operations, comparisons);
  if (comparisons.steps < 0) return 'too-many-operations';

  // Outside a transaction, etcd reports a missing lease before a missing key.
  if (request.type === 'put' && isLeaseMissing(store, request)) return 'lease-not-found';

  const refusal = refusalOf(store, operations, quotaBytes);
  if (refusal !== null) return refusal;

  const { revision } = store;
  store.begin();
  const outcome = run(store, plan, isAwaited ? budgetFor(store.versions.slotLimit) : null);
  store.end(quotaBytes);
  assert(store.revision <= revision + 1, 'all changes of a request share one revision');
  return outcome;
}

function planOf(store: Store, request: KvRequest, operations: Operation[], budget: Budget): Plan {
  if (request.type !== 'txn') {
    operations.push(request);
    return request;
  }
  const succeeded = request.compare.every((comparison) => budget.steps >= 0 && holds(store, comparison, budget));
  const plans = (succeeded ? request.success : request.failure).map((each) => planOf(store, each, operations, budget));
  return { type: 'txn', succeeded, plans };
}

function holds(store: Store, comparison: Comparison, budget: Budget): boolean {
  const { versions } = store;

  const holdsFor = (slot: number): boolean => {
    budget.steps--;
    if (comparison.field === 'value') {
      return slot !== NO_SLOT && satisfies(compareBytes(versions.valueView(slot), comparison.operand), comparison);
    }
    const actual = slot === NO_SLOT ? 0 : versions[comparison.field](slot);
    return satisfies(actual < comparison.operand ? -1 : actual > comparison.operand ? 1 : 0, comparison);
  };

  let verdict: boolean | null = null;
  store.index.visit(comparison, ({ slots, live }, from, to) => {
    for (let at = from; at < to && live > 0 && verdict !== false; at++) {
      if (versions.endRevision(slots[at]!) === NEVER) verdict = holdsFor(slots[at]!);
    }
    return verdict !== false;
  });
  return verdict ?? holdsFor(NO_SLOT);
}

const satisfies = (order: number, { operator }: Comparison): boolean =>
  operator === '=' ? order === 0 : operator === '!=' ? order !== 0 : operator === '<' ? order < 0 : order > 0;

const isLeaseMissing = (store: Store, { lease }: PutRequest): boolean => !!lease && !store.leases.has(lease);

function refusalOf(store: Store, operations: readonly Operation[], quotaBytes: number): KvErrorCode | null {
  let growth = 0;
  for (const put of operations) {
    if (put.type !== 'put') continue;
    const current = put.keepValue || put.keepLease ? store.get(put.key) : null;
    if (current === NO_SLOT) return 'key-not-found';
    if (isLeaseMissing(store, put)) return 'lease-not-found';
    growth += put.keepValue
      ? store.versions.size(current!)
      : VERSION_OVERHEAD_BYTES + put.key.length + put.value.length;
  }

  for (const range of operations) {
    if (range.type !== 'range' || !range.revision) continue;
    if (range.revision > store.revision) return 'future-revision';
    if (range.revision < store.compactRevision) return 'compacted';
  }
  return growth > 0 && store.usedBytes + growth > quotaBytes ? 'quota-exceeded' : null;
}

/** @param reads - Null if this member does not need the keys that the request reads. */
function run(store: Store, plan: Plan, reads: Budget | null): Outcome {
  switch (plan.type) {
    case 'range': {
      if (reads === null || reads.steps < 0) return { type: 'skipped', revision: store.revision };
      const { slots, count, steps } = select(store, plan);
      reads.steps -= steps;
      return { type: 'range', revision: store.revision, request: plan, slots, count };
    }
    case 'put': {
      const overwritten = put(store, plan);
      return { type: 'put', revision: store.revision, previous: plan.previous ? overwritten : NO_SLOT };
    }
    case 'delete': {
      const { history } = store;
      const deleted = store.delete(plan);
      const previous: number[] = [];
      if (reads !== null && plan.previous) {
        for (let i = deleted; i > 0; i--) previous.push(history.slot(history.end - i));
      }
      return { type: 'delete', revision: store.revision, deleted, previous };
    }
    case 'txn': {
      const outcomes = plan.plans.map((each) => run(store, each, reads));
      return { type: 'txn', revision: store.revision, succeeded: plan.succeeded, outcomes };
    }
  }
}

function put(store: Store, { key, value, lease = 0n, keepValue, keepLease }: PutRequest): number {
  if (!keepValue && !keepLease) return store.put(key, value, lease);
  // The key existed before the transaction, but one of the deletes that validation overlooks may have removed it.
  const current = store.get(key);
  const kept = current === NO_SLOT ? { value: NO_BYTES, lease: 0n } : store.versions.read(current);
  return store.put(key, keepValue ? kept.value : value, keepLease ? kept.lease : lease);
}
