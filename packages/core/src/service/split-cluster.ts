/**
 * Guards a cluster that grew from one member. If that member still lists only itself and loses its disk, it cannot tell
 * that the cluster exists, and creates a second one with the same name. It warns while this can happen. If it has
 * happened, the member stops when the first cluster contacts it, and does not start again while that cluster answers.
 */
import type { DiskRecord } from './disk-record.js';
import { StartupFailed } from './errors.js';
import type { CommonSettings } from './options.js';
import { askAll, type Sender } from './peer-queries.js';
import { configuredMembers, type HealthIssue } from './protocol.js';
import type { Replica } from './replica.js';
import type { ClusterView } from './wire-format.js';

/** Warns if these options would create a second cluster on an empty disk. `members` are the current members. */
export function splitWarnings(settings: CommonSettings, members: readonly { readonly id: string }[]): HealthIssue[] {
  if (settings.members.length > 1 || settings.create !== 'if-all-empty' || members.length <= 1) return [];
  const detail = `If "${settings.id}" loses its disk, it creates a second cluster, because its members option lists no other member. List all members (${idsOf(members)}), or remove the create option.`;
  return [{ code: 'may-create-second-cluster', detail }];
}

/** Whether this member created its cluster alone, and is still alone, while another cluster counts it as a member. */
export function isSplitFrom(view: ClusterView, record: DiskRecord, replica: Replica): boolean {
  const members = [...configuredMembers(replica.node), ...replica.registry().members];
  return isClaimedBy(view, record) && members.every(({ id }) => id === record.id);
}

/** Throws if a member that stopped because of another cluster can still reach that cluster. */
export async function checkNotSplit(record: DiskRecord, sender: Sender): Promise<void> {
  if (record.initialMembers.length !== 1) return;
  for (const answer of (await askAll(sender, record.peers, { type: 'describe' })).values())
    if (answer.type === 'view' && isClaimedBy(answer, record)) throw secondCluster(answer, record);
}

/** A restored cluster has no initial members. It replaces its predecessor on purpose. */
const isClaimedBy = ({ clusterId, members }: ClusterView, record: DiskRecord): boolean =>
  record.initialMembers.length === 1 && clusterId !== record.clusterId && members.some(({ id }) => id === record.id);

export const secondCluster = ({ members }: ClusterView, { id, cluster }: DiskRecord): StartupFailed =>
  new StartupFailed(
    'wrong-cluster',
    `"${id}" created a new cluster "${cluster}" on an empty disk, but another cluster of that name counts it as a member. To rejoin that cluster, list its members (${idsOf(members)}) in the members option, and empty the data directory. If that cluster is obsolete, stop its members.`,
  );

const idsOf = (members: readonly { readonly id: string }[]): string => members.map(({ id }) => id).join(', ');
