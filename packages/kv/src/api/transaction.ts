/** Translates a {@link Transaction} to a request, and its response to results. */
import { type OptionNames, outOfRange, wrongType } from '@dsys/codec';
import type { Comparison, KvRequest, KvResponse, ResponseTo, TxnRequest } from '../model.ts';
import { checkNames, flagOf, integerOf, leaseIdOf } from './arguments.ts';
import { type Bytes, bytesOf, isBytes, keyOf } from './bytes.ts';
import { Entry, entryOf } from './entry.ts';
import {
  COUNT_NAMES,
  countRequest,
  deleteRequest,
  deleteResultOf,
  getRequest,
  listRequest,
  pageOf,
  putRequest,
  putResultOf,
  QUERY_NAMES,
  rangeOf,
  SELECTOR_NAMES,
} from './requests.ts';
import type { Condition, Operation, Transaction } from './transaction-types.ts';
import type { WithLease } from './types.ts';

/** A request, and the function that converts its response. */
export interface Step<R extends KvRequest = KvRequest> {
  readonly request: R;
  resultOf(response: KvResponse): unknown;
}

const step = <R extends KvRequest>(request: R, resultOf: (response: ResponseTo<R>) => unknown): Step<R> => ({
  request,
  resultOf,
});

/** The store refuses deeper transactions anyway. The bound turns a cyclic object into a clear error. */
const MAX_DEPTH = 128;
const OPERATORS = { ne: '!=', lt: '<', gt: '>' } as const;
const OPERANDS = {
  value: (operand: Bytes) => bytesOf('value', operand),
  version: (operand: number) => integerOf('version', operand, 0),
  createRevision: (operand: number) => integerOf('createRevision', operand, 0),
  modRevision: (operand: number) => integerOf('modRevision', operand, 0),
  lease: leaseIdOf,
};
const CONDITION_NAMES: OptionNames<Condition> = {
  ...SELECTOR_NAMES,
  exists: true,
  value: true,
  version: true,
  createRevision: true,
  modRevision: true,
  lease: true,
};

/** A field that is present but undefined is an error, because ignoring it would weaken the condition. */
function comparisonsOf(condition: Condition): Comparison[] {
  const range = rangeOf(condition);
  checkNames('txn condition', condition, CONDITION_NAMES);
  const comparisons: Comparison[] = [];
  if ('exists' in condition) {
    const exists = flagOf('exists', condition.exists);
    if (exists === undefined) throw wrongType('exists', 'a boolean', exists);
    comparisons.push({ ...range, field: 'createRevision', operator: exists ? '>' : '=', operand: 0 });
  }

  for (const field of Object.keys(OPERANDS) as (keyof typeof OPERANDS)[]) {
    if (!(field in condition)) continue;

    const add = (operator: Comparison['operator'], operand: unknown): void =>
      void comparisons.push({ ...range, field, operator, operand: OPERANDS[field](operand as never) } as Comparison);
    const match = condition[field];
    const isBounds = typeof match === 'object' && match !== null && !isBytes(match) && !('id' in match);
    const bounds = isBounds ? Object.entries(match) : [];
    if (bounds.length === 0) add('=', match);

    for (const [name, operand] of bounds) {
      if (!Object.hasOwn(OPERATORS, name)) throw outOfRange(field, 'compared with ne, lt or gt', name);
      add(OPERATORS[name as keyof typeof OPERATORS], operand);
    }
  }

  if (comparisons.length === 0) {
    throw outOfRange('condition', 'a test of exists, value, version, createRevision, modRevision or lease', 'none');
  }
  return comparisons;
}

function stepOf(operation: Operation, depth: number): Step {
  if (typeof operation !== 'object' || operation === null || operation instanceof Promise) {
    throw wrongType('operation', "a plain object such as { put: 'key', value: 'text' }", operation);
  }

  if ('get' in operation) {
    checkNames('txn get', operation, { get: true, revision: true });
    return step(getRequest(operation.get, operation), ({ entries }) => entryOf(entries[0]));
  }

  if ('list' in operation) {
    checkNames('txn list', operation, { list: true });
    const request = listRequest(operation.list);
    checkNames('txn list', operation.list, QUERY_NAMES);
    return step(request, (response) => pageOf(request, response));
  }

  if ('count' in operation) {
    checkNames('txn count', operation, { count: true });
    const request = countRequest(operation.count);
    checkNames('txn count', operation.count, COUNT_NAMES);
    return step(request, ({ count }) => count);
  }

  if ('put' in operation) {
    checkNames('txn put', operation, { put: true, value: true, lease: true, previous: true });
    return step(putRequest(operation.put, operation.value, operation), putResultOf);
  }

  if ('delete' in operation) {
    checkNames('txn delete', operation, { delete: true, previous: true });
    return step(deleteRequest(operation.delete, operation), deleteResultOf);
  }
  return transactionStep(operation, depth + 1);
}

function listOf<T>(name: string, list: readonly T[] = []): T[] {
  if (!Array.isArray(list)) throw wrongType(name, 'an array', list);
  return [...list];
}

export function transactionStep(transaction: Transaction, depth = 1): Step<TxnRequest> {
  if (depth > MAX_DEPTH) throw outOfRange('transaction', `nested at most ${MAX_DEPTH} levels deep`, depth);
  if (typeof transaction === 'object' && transaction !== null && 'then' in transaction) {
    throw outOfRange('transaction', 'an object with if, do and else', 'then');
  }

  checkNames('txn', transaction, { if: true, do: true, else: true });
  if ('if' in transaction && transaction.if === undefined) throw wrongType('if', 'an array, or omitted', undefined);

  const compare = listOf('if', transaction.if).flatMap(comparisonsOf);
  const success = listOf('do', transaction.do).map((operation) => stepOf(operation, depth));
  const failure = listOf('else', transaction.else).map((operation) => stepOf(operation, depth));
  const requestsOf = (steps: Step[]): KvRequest[] => steps.map(({ request }) => request);
  const request: TxnRequest = { type: 'txn', compare, success: requestsOf(success), failure: requestsOf(failure) };
  return step(request, ({ succeeded, revision, responses }) => ({
    succeeded,
    revision,
    results: (succeeded ? success : failure).map((each, i) => each.resultOf(responses[i]!)),
  }));
}

export function compareAndSetRequest(
  key: Bytes,
  expected: Entry | Bytes | null,
  value: Bytes | null,
  options: WithLease | undefined,
): TxnRequest {
  const range = { key: keyOf('key', key), operator: '=' } as const;
  let comparison: Comparison;
  if (isBytes(expected)) {
    comparison = { ...range, field: 'value', operand: bytesOf('expected', expected) };
  } else if (expected === null || expected instanceof Entry) {
    comparison = { ...range, field: 'modRevision', operand: expected?.modRevision ?? 0 };
  } else {
    throw wrongType('expected', 'an Entry, a string, a Uint8Array, or null for an absent key', expected);
  }

  const write = value === null ? deleteRequest(range.key, undefined) : putRequest(range.key, value, options);
  return { type: 'txn', compare: [comparison], success: [write], failure: [] };
}
