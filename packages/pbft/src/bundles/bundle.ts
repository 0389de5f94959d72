/**
 * A *bundle* is a group of one client's requests under one signature. The client signs the list of their digests, and
 * each request carries that list as its proof:
 *
 *     request 7 ─┐
 *     request 8 ─┼─► [digest 7, digest 8, digest 9] ─► signature
 *     request 9 ─┘
 *
 * Only authentication changes. A request has the same digest with or without a bundle, and is queued, ordered and
 * executed on its own. Adjacent requests of a bundle share the list, in memory and in their encoding.
 *
 * `docs/decisions/0083-pbft-request-bundles.md` has the reasons.
 */
import { DIGEST_BYTES } from '../codec/limits.ts';
import { type Request, UNSIGNED } from '../message.ts';

export const isBundled = ({ bundle }: Request): boolean => bundle !== undefined;

/** Whether a request shares its client, bundle and signature with the one before it. */
export const continuesBundle = (previous: Request | undefined, { client, bundle, signature }: Request): boolean =>
  bundle !== undefined && previous?.bundle === bundle && previous.signature === signature && previous.client === client;

/** The bytes that a request adds to a batch after `previous`: its operation, and its bundle unless they share it. */
export const bytesAfter = (previous: Request | undefined, request: Request): number =>
  request.operation.length + (continuesBundle(previous, request) ? 0 : DIGEST_BYTES * (request.bundle?.length ?? 0));

/** The size of these requests, as the cluster's limits count it. */
export const bytesOf = (requests: readonly Request[]): number =>
  requests.reduce((sum, request, i) => sum + bytesAfter(i === 0 ? undefined : requests[i - 1], request), 0);

/** Returns the batch without its bundles and their signatures. Its digest stays the same. */
export const withoutBundles = (batch: readonly Request[]): readonly Request[] =>
  batch.some(isBundled) ? batch.map((request) => (isBundled(request) ? withoutProof(request) : request)) : batch;

const withoutProof = ({ client, timestamp, operation }: Request): Request => ({
  client,
  timestamp,
  operation,
  signature: UNSIGNED,
});
