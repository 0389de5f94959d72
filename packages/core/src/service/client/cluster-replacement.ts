/**
 * What a client does when another cluster has replaced its own, as when all members have started on empty disks. The new
 * cluster can lack everything that the client has written, so the client refuses it, unless `pinCluster` is false.
 */
import { wrongType } from '@dsys/codec';
import type { HealthIssue } from '../../driver/telemetry/health.ts';
import type { Log } from '../../driver/telemetry/hooks.ts';

export const CLUSTER_REPLACED = 'cluster-replaced';

const PROBLEM =
  "A cluster with another ID has replaced this client's cluster, and may lack its data. If the members have lost their volumes, start them on the old ones, or restore a backup.";
const MOVED = `${PROBLEM} This client now uses the new cluster. Restart the client to clear this warning, and remove pinCluster: false to refuse such a change.`;
const REFUSED = `${PROBLEM} This client refuses the new cluster. If that is the right one, as after a restore, restart the client.`;

/** Validates the `pinCluster` option. */
export function pinClusterOf(given: unknown = true): boolean {
  if (typeof given !== 'boolean') throw wrongType('pinCluster', 'a boolean', given);
  return given;
}

export class ClusterReplacement {
  /** The explanation for callers, while a pinned client finds only another cluster. */
  refusal: string | null = null;
  private readonly isPinned: boolean;
  private readonly log: Log | undefined;
  private hasMoved = false;
  /** The IDs that were logged. A client that alternates between two clusters must not flood the log. */
  private readonly logged = new Set<string>();

  constructor(isPinned: boolean, log: Log | undefined) {
    this.isPinned = isPinned;
    this.log = log;
  }

  /** Records that the cluster `to` has replaced the client's cluster `from`. Returns whether the client moves to it. */
  report(from: string, to: string): boolean {
    if (this.isPinned) {
      this.refusal = REFUSED;
    } else {
      this.hasMoved = true;
    }
    if (!this.logged.has(to)) this.log?.('error', this.refusal ?? MOVED, { code: CLUSTER_REPLACED, from, to });
    this.logged.add(to);
    return !this.isPinned;
  }

  reasons(): HealthIssue[] {
    return this.refusal === null ? [] : [{ code: CLUSTER_REPLACED, detail: this.refusal }];
  }

  warnings(): HealthIssue[] {
    return this.hasMoved ? [{ code: CLUSTER_REPLACED, detail: MOVED }] : [];
  }
}
