/** Learns configurations from chosen slots, from snapshots and, on a joining node, from the leader. */
import type { MembershipView } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import { decodeChange } from '../codec/members.ts';
import type { Accept } from '../message.ts';
import type { LogSnapshot } from '../replication/entry.ts';
import { endLease } from '../replication/leases.ts';
import type { LogState, Outputs } from '../state.ts';
import {
  activeEpochStart,
  type ConfigurationEpoch,
  epochsAfter,
  type LogMember,
  memberIn,
  withEpoch,
} from './configuration.ts';

/** The fields of a node's state for membership. */
export interface MembershipFields {
  /** Hash of the initial configuration, or 0 until it is received. */
  configurationHash: number;
  /** The chosen configurations for the slots after the log's base. Empty until they are received. */
  epochs: readonly ConfigurationEpoch[];
  /** The last slot scanned for reconfigurations. */
  epochScanIndex: number;
  /** Whether the transport's peers need an update. */
  havePeersChanged: boolean;
}

/** Scans newly chosen slots for reconfigurations and emits `configuration` events. */
export function learnEpochs(s: LogState, out: Outputs): void {
  const { log, chosenIndex } = s;
  if (s.epochScanIndex === chosenIndex) return;

  const before = activeEpochStart(s.epochs, s.epochScanIndex);
  for (let index = Math.max(s.epochScanIndex, log.baseIndex) + 1; index <= chosenIndex; index++) {
    const value = log.at(index)!;
    if (value.kind !== 'members') continue;
    const epoch = decodeChange(value.bytes, index);
    s.epochs = withEpoch(s.epochs, epoch);
    s.havePeersChanged = true;
    emitConfiguration('chosen', epoch, out);
  }

  s.epochScanIndex = chosenIndex;
  if (s.epochs.length === 1) return;

  const inForce = activeEpochStart(s.epochs, chosenIndex);
  if (inForce === before) return;

  s.havePeersChanged = true;

  // The new members did not take part in the heartbeat round that granted the lease.
  endLease(s);
  emitConfiguration('inForce', s.epochs.find(({ from }) => from === inForce)!, out);
}

function emitConfiguration(
  what: 'chosen' | 'inForce',
  { index, from, members }: ConfigurationEpoch,
  out: Outputs,
): void {
  out.push({ type: 'event', event: { type: 'configuration', what, index, from, configuration: members } });
}

/** Learns the initial configuration, which the leader sends with slot 1. */
export function learnInitialMembers(s: LogState, { founders }: Accept): void {
  if (founders !== null && s.epochs.length === 0) s.epochs = [{ from: 1, index: 0, members: founders }];
}

/** Adopts the configurations in a received snapshot, which may cover reconfiguration entries. */
export function learnSnapshotEpochs(s: LogState, { index, eras }: LogSnapshot, out: Outputs): void {
  const before = activeEpochStart(s.epochs, s.epochScanIndex);
  s.epochs = eras;
  s.epochScanIndex = index;
  s.havePeersChanged = true;
  if (eras[0]!.from !== before) emitConfiguration('inForce', eras[0]!, out);
}

/** Returns the latest chosen configuration, or `null` if none is known. */
export const newestEpoch = ({ epochs }: Readonly<LogState>): ConfigurationEpoch | null =>
  epochs[epochs.length - 1] ?? null;

/** Returns the voters and learners of all current and future configurations. */
export function possibleMembers(s: Readonly<LogState>): Map<NodeId, LogMember> {
  const members = new Map<NodeId, LogMember>();
  for (const epoch of epochsAfter(s.epochs, s.chosenIndex)) {
    for (const list of [epoch.members.learners, epoch.members.voters]) {
      for (const member of list) members.set(member.id, member);
    }
  }
  return members;
}

/**
 * Updates the transport's peers if all addresses are known. A non-member keeps its peers, because its configuration may
 * be outdated.
 */
export function updateTransportPeers(s: LogState, out: Outputs): void {
  if (!s.havePeersChanged) return;

  s.havePeersChanged = false;
  const members = possibleMembers(s);
  if (!members.has(s.id)) return;

  const peers = new Map(Array.from(members, ([id, { address }]) => [id, address]));
  for (const [id, { address }] of s.leading?.peers ?? []) peers.set(id, address);

  // A removed leader still needs responses until it steps down.
  if (s.leader !== null && !peers.has(s.leader)) peers.set(s.leader, addressOf(s, s.leader));
  peers.delete(s.id);
  const list = Array.from(peers, ([id, address]) => ({ id, address })).sort((a, b) => (a.id < b.id ? -1 : 1));
  if (list.every(({ address }) => address !== '')) out.push({ type: 'peers', peers: list });
}

/** Returns the view for the peer exchange. All its configurations are chosen, so an index alone identifies an entry. */
export const membershipViewOf = (s: Readonly<LogState>): MembershipView => ({
  leader: () => s.leader,
  committed: () => ({ index: s.chosenIndex, term: 0 }),
  membersAfter: (committed) =>
    s.epochs
      .filter(({ index }) => index > committed.index)
      .flatMap(({ index, members }) =>
        [...members.voters, ...members.learners].map(({ id, address }) => ({ id, address, index })),
      ),
});

/** Returns a node's latest known address. */
function addressOf({ epochs }: LogState, id: NodeId): string {
  for (let i = epochs.length - 1; i >= 0; i--) {
    const { voters, learners } = epochs[i]!.members;
    const member = memberIn(voters, id) ?? memberIn(learners, id);
    if (member !== null) return member.address;
  }
  return '';
}
