import type { KvRequest } from './model.ts';

/** Returns a copy of a request in which every put has this lease. */
export function withLease<R extends KvRequest>(request: R, lease: bigint): R {
  if (request.type === 'put') return { ...request, lease };
  if (request.type !== 'txn') return request;
  const attach = (each: KvRequest): KvRequest => withLease(each, lease);
  return { ...request, success: request.success.map(attach), failure: request.failure.map(attach) };
}
