/** Readiness and warnings of a store node, in addition to those of its driver. */
import type { Health, HealthWarning } from '@dsys/core/driver';
import { NEW } from '../rebalancing/ring-transition.ts';
import type { QuorumState } from '../state.ts';
import { WARN_FACTOR } from '../storage/quota.ts';
import { blockedIn } from '../topology/barrier.ts';
import { tooOldMembers } from '../topology/first-epoch.ts';
import { isFilled } from '../topology/own-disk.ts';
import { describeRefill, isRefilling } from '../topology/pre-epoch-refill.ts';
import { diskOf, idsOf } from '../topology/topology.ts';
import { downPeersOf, waitingFor } from './status.ts';

export function healthOf(health: Health, state: QuorumState): Health {
  if (!health.live) return health;
  const detail = notReadyReason(state);
  const warnings = [...health.warnings, ...warningsOf(state)];
  if (detail === null) return { ...health, warnings };
  return { ...health, ready: false, reasons: [...health.reasons, { code: 'lagging', detail }], warnings };
}

function notReadyReason(s: QuorumState): string | null {
  const { id, rings, control } = s;
  const { standing, topology } = rings;
  if (standing === 'left') return 'the node has left the cluster. To add it again, start it on an empty disk';
  if (standing === 'new') {
    return topology !== undefined && diskOf(topology, id) !== undefined
      ? 'the node has a new disk, and is waiting for a majority of the members to admit it'
      : 'the node is waiting to join the cluster';
  }
  if (control.isUnconfirmed) return 'the node has an empty disk, and has not heard from a majority of the members yet';
  if (topology === undefined) return isRefilling(s) ? describeRefill(s) : null;
  if (!(rings.step === NEW ? rings.next!.ids : [...rings.now.ids, ...(rings.next?.ids ?? [])]).includes(id)) {
    return 'the node is leaving the cluster';
  }
  if (isFilled(s)) return null;
  if (s.heapBytes >= s.settings.quotaBytes) {
    return 'the node is refilling a replaced or corrupted disk, and has reached quotaBytes. If the refill stops, restart the node with a higher quota or heap limit';
  }

  const peers = waitingFor(s).join(', ') || 'the next epoch';
  return `the node is refilling a replaced or corrupted disk from its peers: ${s.tables.get(id)!.size} keys stored, waiting for ${peers}`;
}

function warningsOf(s: QuorumState): HealthWarning[] {
  const { rings, placement, heapBytes, settings } = s;
  if (rings.standing !== 'member') return [];

  const warnings: HealthWarning[] = [];
  const awaited = waitingFor(s);
  for (const id of downPeersOf(s)) {
    const effect = awaited.includes(id) ? ', and a membership change or refill is waiting for it' : '';
    warnings.push({
      code: 'node-down',
      detail: `${id} does not respond${effect}. Start it, or remove it as lost if it has failed permanently`,
    });
  }

  for (const id of tooOldMembers(s)) {
    warnings.push({
      code: 'peer-too-old',
      detail: `${id} runs a release that is too old to work with this one, so membership changes and new prefixes are refused. Upgrade it`,
    });
  }

  const blocked = rings.topology === undefined ? [] : blockedIn(s, rings.topology);
  if (blocked.length > 0) {
    warnings.push({
      code: 'under-replicated',
      detail: `the disks of ${blocked.join(', ')} are empty, and too few members are left to admit them. Acknowledged writes may be lost. Attach the original disks, or remove these nodes as lost and add them again`,
    });
  }

  const target = rings.topology === undefined ? (rings.next ?? rings.now).ids : idsOf(rings.topology.target);
  if (target.length < Math.min(placement.maxCopies, rings.now.ids.length)) {
    warnings.push({
      code: 'under-replicated',
      detail: `the membership change leaves ${target.length} of the ${placement.maxCopies} nodes that the replication factor needs. Add nodes to restore it`,
    });
  }

  if (heapBytes >= WARN_FACTOR * settings.quotaBytes) {
    const effect =
      heapBytes >= settings.quotaBytes ? 'The node refuses new keys' : 'At 100 % the node refuses new keys';
    warnings.push({
      code: 'quota',
      detail: `the keys use ${Math.floor((100 * heapBytes) / settings.quotaBytes)} % of quotaBytes (${settings.quotaBytes}). ${effect}. Delete keys, add nodes, or raise the heap limit with --max-old-space-size`,
    });
  }

  return warnings;
}
