/** The cases that a run must reach, so that agreement between the servers means something. */
import { ENUMS, type Message, type MessageInit, type ResponseOf } from '../../src/etcd/proto/index.ts';
import type { Request } from './requests.ts';
import type { Refusal } from './wire-client.ts';

const RANGE_OPTIONS = [
  'revision',
  'serializable',
  'keys_only',
  'min_mod_revision',
  'max_mod_revision',
  'min_create_revision',
  'max_create_revision',
] as const;
const PUT_OPTIONS = ['lease', 'ignore_value', 'ignore_lease'] as const;
const [COMPACTED, FUTURE] = [
  'mvcc: required revision has been compacted',
  'mvcc: required revision is a future revision',
];
const PUT_ERRORS = [
  'key is not provided',
  'key not found',
  'value is provided',
  'lease is provided',
  'requested lease not found',
];

const ERRORS = {
  Range: ['key is not provided', COMPACTED, FUTURE],
  Put: [...PUT_ERRORS, 'request is too large'],
  Txn: [...PUT_ERRORS, COMPACTED, FUTURE, 'duplicate key given in txn request', 'too many operations in txn request'],
  Compact: [COMPACTED, FUTURE],
  LeaseGrant: ['lease already exists', 'too large lease TTL'],
  LeaseRevoke: ['requested lease not found'],
};

export const REQUIRED_CASES = [
  ...Object.entries(ERRORS).flatMap(([method, texts]) => texts.map((text) => `${method}: etcdserver: ${text}`)),
  ...[
    'Compact',
    'LeaseGrant',
    'LeaseRevoke',
    'LeaseLeases',
    'lease with keys',
    'lease renewed',
    'missing lease renewed',
  ],
  ...RANGE_OPTIONS.map((option) => `range with ${option}`),
  ...ENUMS.SortTarget.flatMap((target) => ENUMS.SortOrder.map((order) => `range by ${target} ${order}`)),
  ...[
    'range cut by its limit',
    'count only',
    'put with a previous version',
    'delete of several keys with previous versions',
  ],
  ...PUT_OPTIONS.map((option) => `put with ${option}`),
  ...ENUMS.CompareTarget.flatMap((target) => [true, false].map((holds) => `comparison of ${target} is ${holds}`)),
  ...['transaction at depth 1', 'transaction at depth 2', 'read after a write in a transaction'],
  ...['now', 'the past', 'the future', 'the compaction revision'].map((position) => `watch from ${position}`),
  ...['watch with a chosen ID', 'compacted watch', 'cancelled watch'],
  ...['mvcc: watcher range is empty', 'mvcc: duplicate watch ID provided on the WatchStream'],
  ...['PUT event', 'DELETE event', 'event with a previous version', 'several events in a revision'],
];

export function* casesOf({ method, message }: Request, response: object): Generator<string> {
  if ('refusal' in response) return yield `${method}: ${(response as Refusal).refusal.message}`;
  yield method;
  if (method === 'Range') yield* casesOfRange(message, response as ResponseOf<'Range'>);
  if (method === 'Txn') yield* casesOfTxn(message, response as ResponseOf<'Txn'>, 0);
  if (method === 'Put') yield* PUT_OPTIONS.filter((option) => message[option]).map((option) => `put with ${option}`);
  if (method === 'Put' && (response as ResponseOf<'Put'>).prev_kv) yield 'put with a previous version';
  if (method === 'DeleteRange' && (response as ResponseOf<'DeleteRange'>).prev_kvs.length > 1)
    yield 'delete of several keys with previous versions';
  if (method === 'LeaseTimeToLive' && (response as ResponseOf<'LeaseTimeToLive'>).keys.length > 0)
    yield 'lease with keys';
  if (method === 'LeaseKeepAlive')
    yield (response as ResponseOf<'LeaseKeepAlive'>).TTL > 0 ? 'lease renewed' : 'missing lease renewed';
}

function* casesOfRange(request: MessageInit<'RangeRequest'>, { kvs, more, count }: Message<'RangeResponse'>) {
  if (request.count_only && count > 0) yield 'count only';
  if (more) yield 'range cut by its limit';
  if (kvs.length < 2) return;
  yield `range by ${ENUMS.SortTarget[request.sort_target ?? 0]} ${ENUMS.SortOrder[request.sort_order ?? 0]}`;
  yield* RANGE_OPTIONS.filter((option) => request[option]).map((option) => `range with ${option}`);
}

function* casesOfTxn(
  request: MessageInit<'TxnRequest'>,
  response: Message<'TxnResponse'>,
  depth: number,
): Generator<string> {
  const { succeeded, responses } = response;
  yield `transaction at depth ${depth}`;
  if (request.compare?.length === 1)
    yield `comparison of ${ENUMS.CompareTarget[request.compare[0]!.target ?? 0]} is ${succeeded}`;
  for (const [i, { response_txn, response_range }] of responses.entries()) {
    if (response_range && responses[i - 1]?.response_put) yield 'read after a write in a transaction';
    if (response_txn)
      yield* casesOfTxn((succeeded ? request.success : request.failure)![i]!.request_txn!, response_txn, depth + 1);
  }
}

export function* casesOfEvent(
  { type, kv, prev_kv }: Message<'Event'>,
  before: Message<'Event'> | undefined,
): Generator<string> {
  yield `${ENUMS.EventType[type]} event`;
  if (prev_kv) yield 'event with a previous version';
  if (kv!.mod_revision === before?.kv?.mod_revision) yield 'several events in a revision';
}
