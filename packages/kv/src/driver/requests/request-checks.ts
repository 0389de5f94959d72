/** Checks a request before it reaches the log, and turns refusals into errors. */
import { isUint8Array, outOfRange, wrongType } from '@dsys/codec';
import { checkInteger } from '@dsys/codec/schema';
import { Compacted, KvError, type KvErrorCode } from '../../errors.ts';
import type { Comparison, KeyRange, KvRequest } from '../../model.ts';
import { COMPARED_FIELDS, OPERATORS, SORT_FIELDS } from '../../store/request-codec.ts';
import { MAX_TXN_OPERATIONS, validate } from '../../store/validation.ts';

const MESSAGES: Readonly<Partial<Record<KvErrorCode, string>>> = {
  'empty-key': 'A key must not be empty.',
  'key-not-found': 'The key does not exist, so its value or lease cannot be kept.',
  'value-provided': 'A put that keeps the value must not have one.',
  'lease-provided': 'A put that keeps the lease must not have one.',
  'duplicate-key': 'The transaction writes a key twice. Put or delete each key at most once per branch.',
  'too-many-operations': `A transaction has at most ${MAX_TXN_OPERATIONS} conditions and as many operations per branch, including those of its enclosing transactions, unless maxTxnOperations is higher. Its conditions may cover two million keys, plus twice the store's. Split it.`,
  'empty-range': 'The range is empty, because its end is not after its first key.',
  'future-revision': 'The revision does not exist yet.',
  'quota-exceeded':
    'The store has reached its quota. Delete keys, compact the history, or raise quotaBytes on all members.',
  'lease-not-found': 'The lease does not exist. It has expired or was revoked.',
  'lease-exists': 'A lease with this ID already exists. Choose another, or let the store choose.',
  'ttl-too-large': 'The time to live of a lease is at most 9,000,000,000 seconds.',
};

export const refusalError = (code: KvErrorCode, compactRevision = 0): KvError =>
  code === 'compacted' ? new Compacted(compactRevision) : new KvError(code, MESSAGES[code] ?? code);

/** A bound on the bytes that the encoding adds to an operation or a condition. */
export const OPERATION_BYTES = 64;

/** Throws unless a request is valid and within the limit. Returns a bound on its encoded size. */
export function checkRequest(request: KvRequest, maxRequestBytes: number, maxTxnOperations?: number): number {
  const size = { bytes: 0, operations: 0 };
  measure(request, 0, size);
  const problem = validate(request, maxTxnOperations);
  if (problem !== null) throw refusalError(problem);

  // Counting a little for each operation bounds the size of a transaction with many tiny ones.
  if (size.bytes + (size.operations * OPERATION_BYTES) / 8 > maxRequestBytes) {
    throw new KvError(
      'request-too-large',
      `The request has ${size.bytes} bytes of keys and values, but the limit is ${maxRequestBytes}. Send less data per request, or raise maxRequestBytes on all members.`,
    );
  }

  return size.bytes + size.operations * OPERATION_BYTES;
}

/** Checks the types of a request's fields, and adds up its size. */
function measure(request: KvRequest, depth: number, size: { bytes: number; operations: number }): void {
  size.operations++;
  switch (request?.type) {
    case 'put':
      size.bytes += lengthOf('key', request.key) + lengthOf('value', request.value);
      if (request.lease !== undefined) checkLeaseId(request.lease);
      return;
    case 'range':
      if (request.revision !== undefined) checkInteger('revision', request.revision, 0);
      if (request.limit !== undefined) checkInteger('limit', request.limit, 0);
      if (request.sortBy !== undefined) checkOneOf('sortBy', request.sortBy, SORT_FIELDS);
      size.bytes += checkRange(request);
      return;
    case 'delete':
      size.bytes += checkRange(request);
      return;
    case 'txn': {
      const { compare, success, failure } = request;
      if (![compare, success, failure].every(Array.isArray)) {
        throw wrongType('request', 'a transaction whose compare, success and failure are arrays', request);
      }
      if (depth > MAX_TXN_OPERATIONS) throw refusalError('too-many-operations');

      // The search for duplicate keys takes quadratic time in this number, so `maxTxnOperations` does not raise it.
      if (Math.max(nestedIn(success), nestedIn(failure)) > MAX_TXN_OPERATIONS) {
        throw new KvError(
          'too-many-operations',
          `A branch has at most ${MAX_TXN_OPERATIONS} nested transactions. Split it.`,
        );
      }

      for (const comparison of compare) size.bytes += checkRange(comparison) + checkOperand(comparison);
      size.operations += compare.length;
      for (const each of [...success, ...failure]) measure(each, depth + 1, size);
      return;
    }
    default:
      throw wrongType('request', "an object whose type is 'range', 'put', 'delete' or 'txn'", request);
  }
}

const nestedIn = (branch: readonly KvRequest[]): number => branch.filter((each) => each?.type === 'txn').length;

/** Returns the size of a range's keys. */
export const checkRange = (range: KeyRange): number =>
  lengthOf('key', range?.key) + (range.end === undefined ? 0 : lengthOf('end', range.end));

function checkOperand({ field, operator, operand }: Comparison): number {
  checkOneOf('field', field, COMPARED_FIELDS);
  checkOneOf('operator', operator, OPERATORS);
  if (field === 'value') return lengthOf('operand', operand);
  if (field === 'lease') {
    checkLeaseId(operand);
  } else if (!Number.isFinite(operand)) {
    throw wrongType('operand', 'a finite number', operand);
  }
  return 0;
}

export function checkLeaseId(id: bigint): void {
  if (typeof id !== 'bigint') throw wrongType('lease', 'the ID of a lease, as a bigint', id);
  if (BigInt.asIntN(64, id) !== id) throw outOfRange('lease', 'a signed 64-bit integer', id);
}

function checkOneOf(option: string, value: string, allowed: readonly string[]): void {
  if (!allowed.includes(value)) throw outOfRange(option, `one of ${allowed.join(', ')}`, value);
}

function lengthOf(option: string, bytes: Uint8Array): number {
  if (!isUint8Array(bytes)) throw wrongType(option, 'a Uint8Array', bytes);
  return bytes.length;
}
