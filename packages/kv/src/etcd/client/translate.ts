/** Translates the store's requests to etcd's messages, and etcd's responses back. */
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
  WatchRequest,
} from '../../model.ts';
import { ENUMS, type Message, type MessageInit } from '../proto/index.ts';

const SORT_TARGETS = {
  key: 'KEY',
  version: 'VERSION',
  createRevision: 'CREATE',
  modRevision: 'MOD',
  value: 'VALUE',
} as const;
const RESULTS = { '=': 'EQUAL', '!=': 'NOT_EQUAL', '<': 'LESS', '>': 'GREATER' } as const;
/** The target of a comparison, and the field that holds its operand. */
const TARGETS = {
  version: ['VERSION', 'version'],
  createRevision: ['CREATE', 'create_revision'],
  modRevision: ['MOD', 'mod_revision'],
  value: ['VALUE', 'value'],
  lease: ['LEASE', 'lease'],
} as const;

export function rangeRequestOf(request: RangeRequest, isStale: boolean): MessageInit<'RangeRequest'> {
  const { sortBy = 'key', descending } = request;
  // Without an explicit order, etcd applies the limit before it sorts. With one, it reads the whole range.
  const order = descending ? 'DESCEND' : sortBy === 'key' ? 'NONE' : 'ASCEND';
  return {
    key: request.key,
    range_end: request.end,
    limit: request.limit,
    revision: request.revision,
    sort_order: ENUMS.SortOrder.indexOf(order),
    sort_target: ENUMS.SortTarget.indexOf(SORT_TARGETS[sortBy]),
    serializable: isStale,
    keys_only: request.keysOnly,
    count_only: request.countOnly,
    min_mod_revision: request.minModRevision,
    max_mod_revision: request.maxModRevision,
    min_create_revision: request.minCreateRevision,
    max_create_revision: request.maxCreateRevision,
  };
}

export const putRequestOf = ({
  key,
  value,
  lease,
  previous,
  keepValue,
  keepLease,
}: PutRequest): MessageInit<'PutRequest'> => ({
  key,
  value,
  lease,
  prev_kv: previous,
  ignore_value: keepValue,
  ignore_lease: keepLease,
});

export const deleteRequestOf = ({ key, end, previous }: DeleteRequest): MessageInit<'DeleteRangeRequest'> => ({
  key,
  range_end: end,
  prev_kv: previous,
});

export const txnRequestOf = (
  { compare, success, failure }: TxnRequest,
  isStale: boolean,
): MessageInit<'TxnRequest'> => ({
  compare: compare.map(compareOf),
  success: success.map((request) => operationOf(request, isStale)),
  failure: failure.map((request) => operationOf(request, isStale)),
});

function compareOf({ key, end, operator, field, operand }: Comparison): MessageInit<'Compare'> {
  const [target, name] = TARGETS[field];
  const result = ENUMS.CompareResult.indexOf(RESULTS[operator]);
  return { key, range_end: end, result, target: ENUMS.CompareTarget.indexOf(target), [name]: operand };
}

function operationOf(request: KvRequest, isStale: boolean): MessageInit<'RequestOp'> {
  switch (request.type) {
    case 'range':
      return { request_range: rangeRequestOf(request, isStale) };
    case 'put':
      return { request_put: putRequestOf(request) };
    case 'delete':
      return { request_delete_range: deleteRequestOf(request) };
    case 'txn':
      return { request_txn: txnRequestOf(request, isStale) };
  }
}

export function watchRequestOf(request: WatchRequest, startRevision: number): MessageInit<'WatchCreateRequest'> {
  const filters: number[] = [];
  if (request.noPuts) filters.push(ENUMS.FilterType.indexOf('NOPUT'));
  if (request.noDeletes) filters.push(ENUMS.FilterType.indexOf('NODELETE'));

  const { key, end, previous } = request;
  return {
    key,
    range_end: end,
    start_revision: startRevision,
    prev_kv: previous,
    filters,
    progress_notify: true,
    fragment: true,
  };
}

const entryOf = ({ key, value, create_revision, mod_revision, version, lease }: Message<'KeyValue'>): KeyValue => ({
  key,
  value,
  createRevision: create_revision,
  modRevision: mod_revision,
  version,
  lease,
});

/** Its revision is 0, so a watch drops an event that has no key. */
const NO_ENTRY: KeyValue = { key: NO_BYTES, value: NO_BYTES, createRevision: 0, modRevision: 0, version: 0, lease: 0n };

export const changeOf = ({ type, kv, prev_kv }: Message<'Event'>): Change => ({
  type: ENUMS.EventType[type] === 'DELETE' ? 'delete' : 'put',
  entry: kv === undefined ? NO_ENTRY : entryOf(kv),
  previous: prev_kv === undefined ? null : entryOf(prev_kv),
});

export const rangeResponseOf = ({ header, kvs, count, more }: Message<'RangeResponse'>): RangeResponse => ({
  type: 'range',
  revision: header?.revision ?? 0,
  entries: kvs.map(entryOf),
  count,
  more,
});

export const putResponseOf = ({ header, prev_kv }: Message<'PutResponse'>): PutResponse => ({
  type: 'put',
  revision: header?.revision ?? 0,
  previous: prev_kv === undefined ? null : entryOf(prev_kv),
});

export const deleteResponseOf = ({ header, deleted, prev_kvs }: Message<'DeleteRangeResponse'>): DeleteResponse => ({
  type: 'delete',
  revision: header?.revision ?? 0,
  deleted,
  previous: prev_kvs.map(entryOf),
});

/**
 * Returns `null` if the responses do not match the requests.
 *
 * @param outerRevision - The revision of the enclosing transaction. etcd leaves the header of a nested one empty.
 */
export function txnResponseOf(
  request: TxnRequest,
  response: Message<'TxnResponse'>,
  outerRevision = 0,
): TxnResponse | null {
  const { header, succeeded } = response;
  const revision = header?.revision || outerRevision;
  const responses = (succeeded ? request.success : request.failure).map((each, i) =>
    resultOf(each, response.responses[i], revision),
  );
  return responses.every((each) => each !== null) ? { type: 'txn', revision, succeeded, responses } : null;
}

function resultOf(request: KvRequest, result: Message<'ResponseOp'> | undefined, revision: number): KvResponse | null {
  if (request.type === 'range' && result?.response_range) return rangeResponseOf(result.response_range);
  if (request.type === 'put' && result?.response_put) return putResponseOf(result.response_put);
  if (request.type === 'delete' && result?.response_delete_range) return deleteResponseOf(result.response_delete_range);
  if (request.type === 'txn' && result?.response_txn) return txnResponseOf(request, result.response_txn, revision);
  return null;
}
