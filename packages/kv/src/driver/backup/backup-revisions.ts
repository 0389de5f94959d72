/**
 * Keeps revisions, and with them fencing tokens, from going backwards when a cluster is restored from a backup.
 *
 * The store's metadata names the cluster that issues its revisions. A restored cluster has a new random ID, so its first
 * member finds another cluster's ID there, whichever tool wrote its disk. It raises the revision before it serves any
 * call. The new revision comes from the wall clock, because a fixed increment would repeat the revisions of an earlier
 * restore of the same backup.
 */
import { NotApplied, OutcomeUnknown } from '@dsys/core/service';
import type * as shared from '@dsys/core/service/internal';
import { REVISIONS_PER_MS } from '../../revisions.ts';
import type { LocalBackend } from '../local-backend.ts';
import type { KvSettings } from '../options.ts';

export const CLUSTER_ID = 'cluster-id';
/** The increment if the clock is behind the backup's revision. */
export const FALLBACK_INCREMENT = 1e9;
/** The limit of `bumpRevision`. */
const MAX_INCREMENT = 2 ** 48;

/** Whether the store belongs to this cluster. Until then, it has the revision and the lease checkpoints of a backup. */
export const isAdopted = (backend: LocalBackend, replica: shared.Replica): boolean =>
  backend.metadata().get(CLUSTER_ID) === replica.clusterId;

/** Resolves once the store's revisions belong to this cluster. Rejects if the member stops, or its start is aborted. */
export async function adoptRevisions(
  backend: LocalBackend,
  replica: shared.Replica,
  settings: KvSettings,
): Promise<void> {
  const { clock } = replica;
  const { signal, log, id } = settings;
  while (!isAdopted(backend, replica)) {
    try {
      if (backend.metadata().has(CLUSTER_ID)) {
        const from = backend.revision;
        const gap = Math.floor(clock.wallNow?.() ?? Date.now()) * REVISIONS_PER_MS - from;
        await backend.bumpRevision(gap > 0 ? Math.min(gap, MAX_INCREMENT) : FALLBACK_INCREMENT, { signal });
        log('info', 'raised the revision of a restored store', { node: id, from, to: backend.revision });
      }
      await backend.setMetadata(CLUSTER_ID, replica.clusterId, { signal });
    } catch (error) {
      signal?.throwIfAborted();
      replica.signal.throwIfAborted();
      // Like the rest of the start, this waits for a majority. A second increment is harmless.
      if (!(error instanceof OutcomeUnknown || (error instanceof NotApplied && error.code === 'timeout'))) throw error;
    }
  }
}
