/**
 * Reconnects a member that has missed a membership change. Raft and Multi-Paxos follow a leader that their configuration
 * does not list (Raft thesis §4.1), but the transport connects only listed peers. Members therefore introduce themselves
 * with a request that carries their configuration, and the reply carries the recipient's. A member without a leader sends
 * it to all members that it knows, and a leader sends it to its silent followers.
 *
 * A member admits the peers in such a configuration only if all of these hold:
 *
 * 1. It has the same cluster ID.
 * 2. Its source is a listed member, or has credentials that only members have. A client's certificate can come from the
 *    members' CA, and only the peer list keeps its holder from sending AppendEntries.
 * 3. This member has no leader, so a working cluster never admits anyone.
 * 4. The source's log extends beyond the entries that this member has applied. That is true of any log with a change
 *    that this member has missed. It is false of a removed member's log once this member has applied the removal.
 *
 * Admission gives no vote: the protocols count only the members in their own configuration.
 */

import type { HealthIssue } from '../../../driver/telemetry/health.ts';
import type { Peer } from '../../../protocol/output.ts';
import type { ClusterView, Introduction } from '../../../replicated/wire-format.ts';
import type { Credential } from '../../cluster/network.ts';
import { allAddresses, askAll } from '../../cluster/peer-queries.ts';
import { configuredMembers } from '../../protocol.ts';
import type { Part } from '../part.ts';
import type { Replica } from '../replica.ts';

export type DiscoveryContext = Pick<
  Replica,
  'clock' | 'clusterId' | 'id' | 'leader' | 'node' | 'sender' | 'settings' | 'unlistedPeers'
>;

const DISCOVERY_INTERVAL_MS = 1_000;
/** Time for which a refused introduction is reported by `health()`, and is not logged again. */
const REFUSAL_MS = 30_000;

/** Returns this member's view of its cluster. */
export const viewOf = ({ clusterId, node }: DiscoveryContext): ClusterView => ({
  clusterId,
  lastIndex: node.status().lastIndex ?? 0,
  members: configuredMembers(node),
});

export class PeerDiscovery implements Part {
  readonly intervalMs: number = DISCOVERY_INTERVAL_MS;
  private readonly context: DiscoveryContext;
  private readonly recordedPeers: () => readonly Peer[];
  private refused: { readonly detail: string; readonly atMs: number } | null = null;

  /** @param recordedPeers - Returns the peers in the disk record. */
  constructor(context: DiscoveryContext, recordedPeers: () => readonly Peer[]) {
    this.context = context;
    this.recordedPeers = recordedPeers;
  }

  /** Sends one round of introductions, if any are due. */
  async tick(): Promise<void> {
    const { id, leader, clock, sender, unlistedPeers } = this.context;
    unlistedPeers.expire(clock.now(), leader);
    const recipients = leader === null ? this.knownMembers() : leader === id ? this.silentFollowers() : [];
    if (recipients.length === 0) return;
    const answers = await askAll(sender, recipients, { type: 'introduce', id, ...viewOf(this.context) });
    for (const answer of answers.values()) if (answer.type === 'view' && this.isNewer(answer)) this.admit(answer);
  }

  /** A leader looks for silent followers. A follower has work only while admissions remain to expire. */
  isPending(): boolean {
    const { id, leader, unlistedPeers } = this.context;
    return leader === null || leader === id || unlistedPeers.list().length > 0;
  }

  /** Handles an introduction whose sender has proved its ID. */
  receive(introduction: Introduction, credential: Credential): void {
    if (!this.isNewer(introduction)) return;
    if (credential.isMember || this.knownMembers().some(({ id }) => id === introduction.id)) {
      this.admit(introduction);
    } else {
      this.refuse(introduction);
    }
  }

  warnings(): HealthIssue[] {
    const detail = this.context.leader === null ? this.recentRefusal() : null;
    return detail === null ? [] : [{ code: 'unlisted-peer', detail }];
  }

  /** Rules 1, 3 and 4. */
  private isNewer({ clusterId, lastIndex }: ClusterView): boolean {
    const { context } = this;
    const { appliedIndex = Number.POSITIVE_INFINITY } = context.node.status();
    return clusterId === context.clusterId && context.leader === null && lastIndex > appliedIndex;
  }

  private admit({ members }: ClusterView): void {
    this.context.unlistedPeers.admit(members, this.context.clock.now());
  }

  private refuse({ id }: Introduction): void {
    if (this.recentRefusal() !== null) return;
    const detail = `"${id}" claims to have joined the cluster, but no listed member confirms this, and a client could have its certificate. If it is a member, add it to the members option, or set memberNames.`;
    this.refused = { detail, atMs: this.context.clock.now() };
    this.context.settings.log('warn', detail, { node: this.context.id });
  }

  private recentRefusal(): string | null {
    const { refused } = this;
    return refused !== null && this.context.clock.now() - refused.atMs < REFUSAL_MS ? refused.detail : null;
  }

  private knownMembers(): Peer[] {
    const { id, settings, node, unlistedPeers } = this.context;
    return allAddresses(id, settings.members, configuredMembers(node), this.recordedPeers(), unlistedPeers.list());
  }

  private silentFollowers(): Peer[] {
    const silent = this.context.node.status().followers.filter(({ silentMs }) => silentMs >= DISCOVERY_INTERVAL_MS);
    return this.knownMembers().filter((member) => silent.some(({ id }) => id === member.id));
  }
}
