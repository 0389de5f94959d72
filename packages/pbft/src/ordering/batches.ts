/** The batches of a slot. Votes carry only a digest, so a replica can learn a batch before or after its votes. */

import { EMPTY_BATCH, EMPTY_DIGEST } from '../authentication/digest.ts';
import { bytesOf, withoutBundles } from '../bundles/bundle.ts';
import type { Request } from '../message.ts';
import type { PbftState, Slot } from '../state.ts';

/** Returns the slot's batch with this digest, or null if it has not been received. */
export function bodyOf({ bodies }: Slot, digest: string): readonly Request[] | null {
  if (digest === EMPTY_DIGEST) return EMPTY_BATCH;
  for (const body of bodies) if (body.digest === digest) return body.batch;
  return null;
}

export function hasBody(bodies: Slot['bodies'], digest: string): boolean {
  if (digest === EMPTY_DIGEST) return true;
  for (const body of bodies) if (body.digest === digest) return true;
  return false;
}

/**
 * Stores a batch and drops unreferenced ones, so that a Byzantine replica cannot exhaust memory. A durable batch stays
 * until a checkpoint covers it: this replica accepted it, and a certificate for it may surface several views later.
 */
export function addBody(slot: Slot, digest: string, batch: readonly Request[]): void {
  if (hasBody(slot.bodies, digest)) return;
  const kept = slot.bodies.filter((body) => body.isDurable || isReferenced(slot, body.digest));
  kept.push({ digest, batch, isDurable: false });
  slot.bodies = kept;
}

const isReferenced = ({ proposal, prepared, decided }: Slot, digest: string): boolean =>
  digest === proposal?.digest || digest === prepared?.digest || digest === decided?.digest;

/** Whether a batch is within the cluster's size limits, which also bind the primary. */
export function isWithinLimits({ cluster }: PbftState, batch: readonly Request[]): boolean {
  for (const { operation } of batch) if (operation.length > cluster.requestBytes) return false;
  return batch.length <= cluster.batchRequests && bytesOf(batch) <= cluster.batchBytes;
}

/**
 * Bounds a batch that is accepted for its digest alone. The digest does not cover bundles, so a Byzantine replica could
 * add so many that the batch would not fit in a log record.
 */
export const bounded = (s: PbftState, batch: readonly Request[]): readonly Request[] =>
  isWithinLimits(s, batch) ? batch : withoutBundles(batch);
