/** Converts etcd's KV messages to the store's requests, and its responses back. */
import { NO_BYTES } from '../../keys.ts';
import type {
  Change,
  Comparison,
  DeleteRequest,
  DeleteResponse,
  KeyValue,
  KvRequest,
  KvResponse,
  PutRequest,
  PutResponse,
  RangeRequest,
  RangeResponse,
  TxnRequest,
  TxnResponse,
} from '../../model.ts';
import { etcdError } from '../grpc/index.ts';
import type { Message, MessageInit } from '../proto/index.ts';

type Header = MessageInit<'ResponseHeader'>;

const SORT_FIELDS = ['key', 'version', 'createRevision', 'modRevision', 'value'] as const;
const [DESCEND, EQUAL, VALUE, DELETE] = [2, 0, 3, 1];
const OPERATORS = ['=', '>', '<', '!='] as const;

/** Like etcd, it reads a negative limit, revision or minimum as none, and does not sort in an unknown order. */
export const rangeRequestOf = (request: Message<'RangeRequest'>): RangeRequest => ({
  type: 'range',
  key: request.key,
  end: request.range_end,
  revision: Math.max(0, request.revision),
  limit: Math.max(0, request.limit),
  sortBy: request.sort_order >= 0 && request.sort_order <= DESCEND ? SORT_FIELDS[request.sort_target] : undefined,
  descending: request.sort_order === DESCEND,
  keysOnly: request.keys_only,
  countOnly: request.count_only,
  minModRevision: Math.max(0, request.min_mod_revision),
  maxModRevision: maximumOf(request.max_mod_revision),
  minCreateRevision: Math.max(0, request.min_create_revision),
  maxCreateRevision: maximumOf(request.max_create_revision),
});

/** A negative maximum excludes every key. So does 1, because the first write has revision 2. */
const maximumOf = (revision: number): number => (revision < 0 ? 1 : revision);

export const putRequestOf = (request: Message<'PutRequest'>): PutRequest => ({
  type: 'put',
  key: request.key,
  value: request.value,
  lease: request.lease,
  previous: request.prev_kv,
  keepValue: request.ignore_value,
  keepLease: request.ignore_lease,
});

export const deleteRequestOf = (request: Message<'DeleteRangeRequest'>): DeleteRequest => ({
  type: 'delete',
  key: request.key,
  end: request.range_end,
  previous: request.prev_kv,
});

export const txnRequestOf = (request: Message<'TxnRequest'>): TxnRequest => ({
  type: 'txn',
  compare: request.compare.map(comparisonOf),
  success: request.success.map(operationOf),
  failure: request.failure.map(operationOf),
});

function operationOf(operation: Message<'RequestOp'>): KvRequest {
  if (operation.request_range) return rangeRequestOf(operation.request_range);
  if (operation.request_put) return putRequestOf(operation.request_put);
  if (operation.request_delete_range) return deleteRequestOf(operation.request_delete_range);
  if (operation.request_txn) return txnRequestOf(operation.request_txn);
  throw etcdError('key-not-found'); // This is etcd's answer to an empty operation.
}

/** An operand that does not belong to the target counts as absent. */
function comparisonOf(compare: Message<'Compare'>): Comparison {
  const { key, range_end: end, target, result } = compare;
  const operator = OPERATORS[result];

  const constant = (holds: boolean): Comparison => ({
    key,
    end,
    field: 'version',
    operator: '<',
    operand: holds ? Number.MAX_SAFE_INTEGER : 0,
  });

  // In etcd, an unknown operator holds, except for the value of a missing key. An unknown target equals anything.
  if (operator === undefined) {
    return target === VALUE ? { key, end, field: 'version', operator: '>', operand: 0 } : constant(true);
  }

  switch (target) {
    case 0:
      return { key, end, operator, field: 'version', operand: compare.version ?? 0 };
    case 1:
      return { key, end, operator, field: 'createRevision', operand: compare.create_revision ?? 0 };
    case 2:
      return { key, end, operator, field: 'modRevision', operand: compare.mod_revision ?? 0 };
    case VALUE:
      return { key, end, operator, field: 'value', operand: compare.value ?? NO_BYTES };
    case 4:
      return { key, end, operator, field: 'lease', operand: compare.lease ?? 0n };
    default:
      return constant(result === EQUAL);
  }
}

export const keyValueMessage = (entry: KeyValue): MessageInit<'KeyValue'> => ({
  key: entry.key,
  create_revision: entry.createRevision,
  mod_revision: entry.modRevision,
  version: entry.version,
  value: entry.value,
  lease: entry.lease,
});

export const eventMessage = ({ type, entry, previous }: Change): MessageInit<'Event'> => ({
  type: type === 'delete' ? DELETE : 0,
  kv: keyValueMessage(entry),
  prev_kv: previous === null ? undefined : keyValueMessage(previous),
});

export const rangeMessage = (
  { entries, more, count }: RangeResponse,
  header: Header,
): MessageInit<'RangeResponse'> => ({ header, kvs: entries.map(keyValueMessage), more, count });

export const putMessage = ({ previous }: PutResponse, header: Header): MessageInit<'PutResponse'> => ({
  header,
  prev_kv: previous === null ? undefined : keyValueMessage(previous),
});

export const deleteMessage = (
  { deleted, previous }: DeleteResponse,
  header: Header,
): MessageInit<'DeleteRangeResponse'> => ({ header, deleted, prev_kvs: previous.map(keyValueMessage) });

export const txnMessage = ({ succeeded, responses }: TxnResponse, header: Header): MessageInit<'TxnResponse'> => ({
  header,
  succeeded,
  responses: responses.map(operationMessage),
});

/** Inside a transaction, etcd's headers have only the revision, and that of a nested transaction is empty. */
function operationMessage(response: KvResponse): MessageInit<'ResponseOp'> {
  const header = { revision: response.revision };
  switch (response.type) {
    case 'range':
      return { response_range: rangeMessage(response, header) };
    case 'put':
      return { response_put: putMessage(response, header) };
    case 'delete':
      return { response_delete_range: deleteMessage(response, header) };
    case 'txn':
      return { response_txn: txnMessage(response, {}) };
  }
}
