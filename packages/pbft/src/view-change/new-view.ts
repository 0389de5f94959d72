/** Computes and validates the contents of a NEW-VIEW (PBFT §4.4). The primary and the backups use the same rules. */

import { isPrepared, isStable } from '../authentication/certificates.ts';
import { EMPTY_DIGEST } from '../authentication/digest.ts';
import type { Cluster } from '../cluster.ts';
import type { Certificate, NewView, Proposal, StableCheckpoint, ViewChange } from '../message.ts';

/** Whether a VIEW-CHANGE has valid certificates for its checkpoint and for every slot that it lists as prepared. */
export function isValidViewChange(cluster: Cluster, { view, replica, stable, prepared }: ViewChange): boolean {
  if (view === 0 || replica >= cluster.ids.length) return false;
  if (stable !== null && !isStable(cluster, stable)) return false;
  if (stable === null && cluster.start !== null) return false;

  const low = stable?.sequence ?? 0;
  return prepared.every(
    (each) =>
      each.view < view &&
      each.sequence > low &&
      each.sequence <= low + cluster.windowSlots &&
      isPrepared(cluster, each),
  );
}

/** The highest checkpoint of these view changes. */
export const highestStable = (viewChanges: readonly ViewChange[]): StableCheckpoint | null =>
  viewChanges.reduce<StableCheckpoint | null>(
    (highest, { stable }) => ((stable?.sequence ?? 0) > (highest?.sequence ?? 0) ? stable : highest),
    null,
  );

/**
 * Computes the proposals of a new view (the set O). Each slot after the highest checkpoint gets the batch that was
 * prepared in the highest view, or the empty batch if none was. This includes every decided batch, because a quorum
 * prepared it and any two quorums share an honest replica.
 *
 *     n1  checkpoint 128   prepared 129: a in view 0, 130: b in view 0
 *     n2  checkpoint 128   prepared 129: a in view 0, 131: c in view 1
 *     n3  checkpoint 0     prepared 128: z in view 0                          ─►  129: a, 130: b, 131: c
 */
export function proposalsFrom(viewChanges: readonly ViewChange[]): readonly Omit<Proposal, 'signature'>[] {
  // Step 1: find min-s (`low`) and max-s (`high`), and the latest certificate of each slot between them.
  const low = highestStable(viewChanges)?.sequence ?? 0;
  const chosen = new Map<number, Certificate>();
  let high = low;
  for (const { prepared } of viewChanges) {
    for (const certificate of prepared) {
      const { sequence, view } = certificate;
      if (sequence <= low) continue;
      if (view > (chosen.get(sequence)?.view ?? -1)) chosen.set(sequence, certificate);
      if (sequence > high) high = sequence;
    }
  }

  // Step 2: propose that batch again, or the null request if the slot has no certificate.
  return Array.from({ length: high - low }, (_, i) => {
    const sequence = low + 1 + i;
    return { sequence, digest: chosen.get(sequence)?.digest ?? EMPTY_DIGEST };
  });
}

/**
 * Whether a NEW-VIEW has a quorum of valid view changes, and exactly the proposals that follow from them. Every backup
 * recomputes the proposals, because the new primary may be Byzantine.
 */
export function isValidNewView(cluster: Cluster, { view, viewChanges, proposals }: NewView): boolean {
  const senders = new Set<number>();
  for (const each of viewChanges) {
    if (each.view !== view || !isValidViewChange(cluster, each)) return false;
    senders.add(each.replica);
  }

  if (senders.size < cluster.quorum) return false;

  const expected = proposalsFrom(viewChanges);
  return (
    proposals.length === expected.length &&
    proposals.every(({ sequence, digest }, i) => sequence === expected[i]!.sequence && digest === expected[i]!.digest)
  );
}
