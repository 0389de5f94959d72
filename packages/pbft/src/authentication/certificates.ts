/**
 * Builds and validates certificates. The authenticator has already verified the signatures. These functions count
 * distinct cluster members, not list entries, so that a repeated signature cannot form a quorum.
 */
import { type Cluster, primaryOf } from '../cluster.ts';
import type { Certificate, Signature, StableCheckpoint, Vote, Vouch } from '../message.ts';

/** Whether a quorum of distinct replicas has signed. */
export function isQuorum({ ids, quorum }: Cluster, signatures: readonly Pick<Signature, 'replica'>[]): boolean {
  const members = new Set<number>();
  for (const { replica } of signatures) if (replica < ids.length) members.add(replica);
  return members.size >= quorum;
}

/** Returns the digests of the requests that f + 1 distinct replicas vouch for. */
export function vouchedIn({ ids, f }: Cluster, vouches: readonly Vouch[]): ReadonlySet<string> {
  const vouchers = new Map<string, Set<number>>();
  const vouched = new Set<string>();
  for (const { digest, replica } of vouches) {
    if (replica >= ids.length) continue;
    const replicas = (vouchers.get(digest) ?? new Set()).add(replica);
    vouchers.set(digest, replicas);
    if (replicas.size > f) vouched.add(digest);
  }
  return vouched;
}

/**
 * Builds a certificate from the votes for one batch in one view. `votes` is indexed by replica, and `proposal` counts
 * as the primary's vote. Returns null if fewer than `needed` votes match.
 */
export function certify(
  of: Pick<Vote, 'view' | 'sequence' | 'digest'>,
  votes: readonly (Vote | null)[],
  needed: number,
  proposal: Vote | null = null,
): Certificate | null {
  const first = proposal?.replica ?? -1;
  // Count before allocating: votes arrive one at a time, so most calls return null.
  let count = 0;
  for (let i = 0; i < votes.length; i++) if (isFor(of, i === first ? proposal : votes[i]!)) count++;
  if (count < needed) return null;

  const signatures: Signature[] = [];
  for (let replica = 0; replica < votes.length; replica++) {
    const vote = replica === first ? proposal : votes[replica]!;
    if (isFor(of, vote)) signatures.push({ replica, signature: vote.signature });
  }
  return { view: of.view, sequence: of.sequence, digest: of.digest, signatures };
}

const isFor = ({ view, digest }: Pick<Vote, 'view' | 'digest'>, vote: Vote | null): vote is Vote =>
  vote !== null && vote.view === view && vote.digest === digest;

/** Whether a prepared certificate is valid: it has a quorum that includes the PRE-PREPARE of the view's primary. */
export const isPrepared = (cluster: Cluster, certificate: Certificate): boolean =>
  isQuorum(cluster, certificate.signatures) &&
  certificate.signatures.some(({ replica }) => replica === primaryOf(cluster, certificate.view));

/** Whether a checkpoint is the start of the epoch, or is at a later checkpoint boundary and signed by a quorum. */
export function isStable(cluster: Cluster, { sequence, bytes, digest, signatures }: StableCheckpoint): boolean {
  const { start } = cluster;
  if (sequence === start?.sequence) return digest === start.digest && bytes === start.bytes;
  return sequence > (start?.sequence ?? 0) && sequence % cluster.checkpointSlots === 0 && isQuorum(cluster, signatures);
}
