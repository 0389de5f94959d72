/**
 * Digests are SHA-256 hashes. They are kept as hexadecimal strings, because they are compared and looked up far more
 * often than they are sent.
 *
 * A batch digest covers the payloads that the clients signed, but not their signatures. One payload can have several
 * valid signatures, and replicas that hold different ones must still agree.
 */
import { hexToBytes } from '@noble/hashes/utils.js';
import type { Cluster } from '../cluster.ts';
import { DIGEST_BYTES } from '../codec/limits.ts';
import { isReconfiguration, type Request } from '../message.ts';
import { isSmall, ObjectCache } from './object-cache.ts';
import { sha256Text } from './sha256.ts';
import { reconfigurationText, requestText } from './statement.ts';

/** Digests are cached by object identity, because requests and batches are immutable. */
const REQUEST_DIGESTS = /* @__PURE__ */ new WeakMap<Request, string>();
const BATCH_DIGESTS = /* @__PURE__ */ new WeakMap<readonly Request[], string>();
const SMALL_REQUEST_DIGESTS = /* @__PURE__ */ new ObjectCache<Request, string>();
const SMALL_BATCH_DIGESTS = /* @__PURE__ */ new ObjectCache<readonly Request[], string>();

/**
 * Returns the digest of a request. It covers the operation, so two requests with the same client and timestamp can
 * differ.
 */
export function requestDigest(cluster: Cluster, request: Request): string {
  const { operation, signature } = request;
  // The requests of a bundle have one signature, so they would compete for one place.
  const isSmallItem = request.bundle === undefined && isSmall(operation);
  const place = signature[0]!;
  let digest = isSmallItem ? SMALL_REQUEST_DIGESTS.get(place, request) : REQUEST_DIGESTS.get(request);

  if (digest === undefined) {
    digest = sha256Text((isReconfiguration(request) ? reconfigurationText : requestText)(cluster, request));
    if (isSmallItem) {
      SMALL_REQUEST_DIGESTS.set(place, request, digest);
    } else {
      REQUEST_DIGESTS.set(request, digest);
    }
  }

  return digest;
}

/** Returns the digest of a batch, which covers its requests and their order. */
export function batchDigest(cluster: Cluster, batch: readonly Request[]): string {
  const isSmallItem = batch.length === 1 && isSmall(batch[0]!.operation);
  const place = isSmallItem ? batch[0]!.signature[0]! : 0;
  let digest = isSmallItem ? SMALL_BATCH_DIGESTS.get(place, batch) : BATCH_DIGESTS.get(batch);
  if (digest === undefined) {
    const digests = new Uint8Array(DIGEST_BYTES * batch.length);
    for (const [i, request] of batch.entries()) {
      digests.set(hexToBytes(requestDigest(cluster, request)), DIGEST_BYTES * i);
    }
    digest = sha256Text(digests);
    if (isSmallItem) {
      SMALL_BATCH_DIGESTS.set(place, batch, digest);
    } else {
      BATCH_DIGESTS.set(batch, digest);
    }
  }
  return digest;
}

/** The null request of PBFT §4.4. A new view proposes it for slots in which nothing can have been decided. */
export const EMPTY_BATCH: readonly Request[] = [];
export const EMPTY_DIGEST = 'e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855';
