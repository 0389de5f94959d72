/**
 * Decides which cluster a client belongs to. It starts with the first one that answers, and must not move to another by
 * accident: that cluster would lack its keys, and grant the locks that others hold.
 *
 * A restored or recreated cluster has a new ID. It counts as a replacement only if no endpoint answers for the old cluster,
 * and the new one either has taken over an endpoint of the old one, or has the revision of a recent restore.
 * The client reports a replacement, and moves to it only if `pinCluster` is false.
 */
import type { Clock } from '@dsys/core/driver';
import type { ClusterReplacement } from '@dsys/core/service/internal';
import { REVISIONS_PER_MS } from '../../revisions.ts';
import type { Endpoint } from './endpoints.ts';
import { Failure } from './failure.ts';

/** The part of a Status response that identifies a cluster. */
export interface ClusterInfo {
  readonly id: bigint;
  readonly revision: number;
}

/** Allows for a restoring machine whose wall clock is behind the client's. */
const MAX_SKEW_MS = 3_600_000;

export class ClusterIdentity {
  private readonly clock: Clock;
  private readonly replacement: ClusterReplacement;
  private id: bigint | null = null;
  /** A cluster with a higher revision was restored after the client had joined its own. */
  private restoredAbove = 0;
  /** The endpoints and IDs that have belonged to the client's cluster. */
  private readonly known = new Set<Endpoint | bigint>();
  /** Clusters that ran at the same time as the client's, and so have not replaced it. */
  private readonly unrelated = new Set<bigint>();

  constructor(clock: Clock, replacement: ClusterReplacement) {
    this.clock = clock;
    this.replacement = replacement;
  }

  /**
   * Checks the cluster at an endpoint. Returns whether the client has moved to it from another one.
   *
   * @param isAnswering - Returns whether any other connection reaches the cluster with this ID.
   * @throws Failure if the client must not use the endpoint.
   */
  async admit(endpoint: Endpoint, found: ClusterInfo, isAnswering: (id: bigint) => Promise<boolean>): Promise<boolean> {
    const { id } = this;
    if (id !== null && id !== found.id) {
      const isRestored = found.revision > this.restoredAbove;
      if (!isRestored && (!this.known.has(endpoint) || this.unrelated.has(found.id))) throw otherCluster();

      if (await isAnswering(id)) {
        if (!this.known.has(found.id)) this.unrelated.add(found.id);
        throw otherCluster();
      }

      // Another handshake has moved the client meanwhile.
      if (this.id !== id) return this.admit(endpoint, found, isAnswering);
      if (!this.replacement.report(id.toString(16), found.id.toString(16))) {
        throw new Failure('rejected', this.replacement.refusal!);
      }
    }

    const floor = id === found.id ? this.restoredAbove : REVISIONS_PER_MS * (this.wallNow() - MAX_SKEW_MS);
    this.id = found.id;
    this.restoredAbove = Math.max(floor, found.revision);
    this.known.add(endpoint).add(found.id);
    return id !== null && id !== found.id;
  }

  private wallNow(): number {
    return this.clock.wallNow?.() ?? Date.now();
  }
}

const otherCluster = (): Failure =>
  new Failure(
    'rejected',
    'it belongs to another cluster (list the members of only one cluster in endpoints; if that cluster replaces the old one, stop the old one and connect again)',
  );
