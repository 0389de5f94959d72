/** Removes from a response what two correct servers may disagree about. Everything else is compared. */
import type { Message, MessageInit, ResponseOf } from '../../src/etcd/proto/index.ts';
import type { Request } from './requests.ts';

/** Returns readable JSON. IDs and the Raft term differ between clusters, so it shows only whether they are set. */
export const show = (message: unknown): string =>
  JSON.stringify(message, function (name, value) {
    const original = this[name];
    if (original instanceof Uint8Array)
      return original.length === 0 ? undefined : textOf(original).replace(/x{9,}/, (run) => `x * ${run.length}`);
    if (value === 0 || value === 0n || value === false || value === '' || value?.length === 0) return undefined;
    if (name === 'cluster_id' || name === 'member_id' || name === 'raft_term') return true;
    return typeof value === 'bigint' ? String(value) : value;
  });

const textOf = (bytes: Uint8Array) => Buffer.from(bytes).toString('latin1');

export function normalize({ method, message }: Request, response: object): unknown {
  if ('refusal' in response) return response;
  switch (method) {
    case 'Range':
      return normalizeRange(message, response as ResponseOf<'Range'>);
    case 'Txn':
      return normalizeTxn(message, response as ResponseOf<'Txn'>);
    case 'LeaseTimeToLive': {
      // The remaining time depends on the clock, and etcd lists keys in the random order of a Go map.
      const { TTL, grantedTTL, keys, ...rest } = response as ResponseOf<'LeaseTimeToLive'>;
      const isRunning = grantedTTL > 0 && TTL <= grantedTTL && TTL > grantedTTL - 1_800;
      return { ...rest, grantedTTL, TTL: isRunning ? 'running' : TTL, keys: keys.map(textOf).sort() };
    }
    case 'LeaseLeases': {
      // The order is unspecified. etcd's depends on the remaining times.
      const { header, leases } = response as ResponseOf<'LeaseLeases'>;
      return { header, leases: leases.map(({ ID }) => String(ID)).sort() };
    }
    default:
      return response;
  }
}

const SORT_FIELDS = ['key', 'version', 'create_revision', 'mod_revision', 'value'] as const;
/** Go's `sort.Sort` is an insertion sort up to this length, and is not stable above it. */
const MAX_STABLE_SORT = 12;

function normalizeRange(request: MessageInit<'RangeRequest'>, response: Message<'RangeResponse'>) {
  const { sort_target = 0, sort_order = 0, limit = 0 } = request;
  if (sort_target === 0) return response;
  // Given a sort target but no order and no filter, etcd sorts only the first `limit + 1` keys. We sort the whole range.
  const isFiltered =
    request.min_mod_revision || request.max_mod_revision || request.min_create_revision || request.max_create_revision;
  if (sort_order === 0 && !isFiltered && limit > 0 && response.count > limit + 1)
    return { ...response, kvs: response.kvs.length };
  if (response.count <= MAX_STABLE_SORT) return response;
  // etcd orders ties arbitrarily here, and a limit that cuts through ties keeps arbitrary ones.
  const order = response.kvs.map((kv) => show([kv[SORT_FIELDS[sort_target]!]]));
  const certain = response.kvs.filter((_, i) => !response.more || order[i] !== order.at(-1));
  return { ...response, order, kvs: certain.toSorted((a, b) => Buffer.compare(a.key, b.key)) };
}

function normalizeTxn(request: MessageInit<'TxnRequest'>, response: Message<'TxnResponse'>): unknown {
  const operations = (response.succeeded ? request.success : request.failure) ?? [];
  const responses = response.responses.map((result, i) => {
    const { request_range, request_txn } = operations[i] ?? {};
    if (request_range && result.response_range)
      return { response_range: normalizeRange(request_range, result.response_range) };
    if (request_txn && result.response_txn) return { response_txn: normalizeTxn(request_txn, result.response_txn) };
    return result;
  });
  return { ...response, responses };
}
