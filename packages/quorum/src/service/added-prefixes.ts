/**
 * Lets the `prefixes` option list prefixes that were added after bootstrap. Frames and disks carry a hash of the initial
 * prefixes only, so a node must leave the added ones out. Its own log normally identifies them. An empty, corrupted or
 * outdated log does not, so a starting node also asks its peers.
 */
import type { Peer } from '@dsys/core';
import * as shared from '@dsys/core/service/internal';
import { checkCluster } from '../configuration/cluster.ts';
import type { QuorumState } from '../state.ts';
import type { Settings } from './options.ts';

/** The settings that must equal those with which the store was created. */
export type InitialSettings = Pick<Settings, 'replication' | 'rules'>;

export const prefixesReply = ({ rings, placement }: QuorumState): shared.ServiceReply => ({
  type: 'prefixes',
  added: (rings.topology?.prefixes ?? []).map(([prefix, rule, n = placement.copies]) => ({ prefix, rule, n })),
});

/** Returns the settings without the prefixes that the first reply lists as added, or null if no peer replies. */
export async function initialSettingsFrom(
  peers: readonly Peer[],
  settings: Settings,
  sender: shared.Sender,
): Promise<InitialSettings | null> {
  if (Object.keys(settings.replication.prefixes ?? {}).length === 0) return settings;
  const askPeer = async (peer: Peer): Promise<InitialSettings> => {
    const answer = (await shared.askAll(sender, [peer], { type: 'prefixes' })).get(peer.id)!;
    if (answer.type === 'prefixes') return without(answer.added, settings);
    throw new Error(`${peer.id} is not running`);
  };
  return Promise.any(peers.map(askPeer)).catch(() => null);
}

/** A prefix with another rule than the store's remains, and so causes a mismatch. */
function without(added: readonly shared.AddedPrefix[], { name, members, replication }: Settings): InitialSettings {
  const cluster = { cluster: name, nodes: members };
  const { ranges, copies } = checkCluster({ ...cluster, ...replication });
  const prefixes = { ...replication.prefixes };
  for (const [prefix, rule, n = copies] of ranges) {
    if (added.some((each) => each.prefix === prefix && each.rule === rule && each.n === n)) delete prefixes[prefix];
  }
  const initial = { ...replication, prefixes };
  return { replication: initial, rules: checkCluster({ ...cluster, ...initial }).rules.toString(16) };
}
