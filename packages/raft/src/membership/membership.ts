/**
 * Tracks the current configuration: the last one in the log, whether or not it is committed (Raft §6). Truncation rolls
 * it back.
 */
import { assert } from '@dsys/codec';
import type { NodeId } from '@dsys/transport';
import { decodeConfiguration } from '../codec/configuration.ts';
import type { LogEntry } from '../replication/entry.ts';
import type { Outputs, RaftState } from '../state.ts';
import { versionAppended } from '../upgrades/version.ts';
import type { Configuration, Member } from './configuration.ts';
import { allMembers, isVoter, memberOf } from './quorum.ts';

/** The configuration of a node that has not received one yet. It has no quorum. */
export const EMPTY_CONFIGURATION: Configuration = { voters: [], outgoing: null, learners: [] };

/** Appends an entry, as leader or as follower. */
export function appendEntry(s: RaftState, entry: LogEntry, out: Outputs): void {
  s.log.append(entry);
  applyMetadata(s, entry, out);
}

/** Applies the configuration or version in an entry, if it has one. */
export function applyMetadata(s: RaftState, entry: LogEntry, out: Outputs): void {
  if (entry.kind === 'version') versionAppended(s, entry, out);
  if (entry.kind !== 'configuration') return;
  const configuration = decodeConfiguration(entry.bytes);
  s.configurations = [...s.configurations, { index: entry.index, configuration }];
  emitConfiguration('appended', entry.index, configuration, out);
  enforce(s, out);
}

/** Rolls back the configurations in the truncated entries, from `index` on. */
export function configurationsTruncated(s: RaftState, index: number, out: Outputs): void {
  if (s.configurations.at(-1)!.index < index) return;
  s.configurations = s.configurations.filter((each) => each.index < index);
  assert(s.configurations.length > 0, 'the committed configuration is never truncated');
  const last = s.configurations.at(-1)!;
  emitConfiguration('fallen', last.index, last.configuration, out);
  enforce(s, out);
}

/** Adopts the configuration of a snapshot that has replaced the log up to its index. */
export function configurationsCovered(
  s: RaftState,
  { configuration, configurationIndex }: { readonly configuration: Configuration; readonly configurationIndex: number },
  keptAbove: number,
  out: Outputs,
): void {
  const kept = s.configurations.filter(({ index }) => index > keptAbove);
  s.configurations = [{ index: configurationIndex, configuration }, ...kept];
  enforce(s, out);
}

/** Returns the configuration in effect at `index`, and the index of its entry. */
export function configurationAt(s: RaftState, index: number): RaftState['configurations'][number] {
  let found = s.configurations[0]!;
  for (const each of s.configurations) if (each.index <= index) found = each;
  return found;
}

/** Drops the configurations of compacted entries, except the one in effect at the new base. */
export function configurationsTrimmed(s: RaftState): void {
  const first = configurationAt(s, s.log.baseIndex);
  if (first !== s.configurations[0]) s.configurations = s.configurations.slice(s.configurations.indexOf(first));
}

/** Returns whether this node is a voter, in either half of a joint configuration. */
export const isVoterHere = (s: RaftState): boolean => isVoterIn(s, s.configuration);

function isVoterIn({ identity }: RaftState, configuration: Configuration): boolean {
  const member = isVoter(configuration, identity.id) ? memberOf(configuration, identity.id) : null;
  return member?.incarnation === identity.incarnation;
}

/**
 * Returns whether this node may need to become leader: it is a voter in the current configuration, or in one that other
 * nodes may still use. A node that an uncommitted entry removes can be the only node with an up-to-date log. It then
 * leads without counting itself, and steps down once that entry is committed (thesis §4.2.2).
 */
export function isNeededToLead(s: RaftState): boolean {
  const { index } = configurationAt(s, s.commitIndex);
  return s.configurations.some((each) => each.index >= index && isVoterIn(s, each.configuration));
}

/** Returns the current members and the nodes that a truncation could make members again, sorted by ID. */
export function possibleMembers(s: RaftState): Member[] {
  const members = new Map<NodeId, Member>();
  const { index } = configurationAt(s, s.commitIndex);
  for (const each of s.configurations) {
    if (each.index >= index) for (const member of allMembers(each.configuration)) members.set(member.id, member);
  }
  return [...members.values()].sort(byId);
}

const isWaitingToJoin = ({ identity, role, configurations }: RaftState): boolean =>
  role !== 'leader' &&
  !configurations.some(
    ({ configuration }) => memberOf(configuration, identity.id)?.incarnation === identity.incarnation,
  );

const byId = (a: { readonly id: NodeId }, b: { readonly id: NodeId }): number => (a.id < b.id ? -1 : 1);

/**
 * Updates the transport's peers. A removed member remains a peer until its removal is committed and, on the leader,
 * until it has been notified.
 *
 * A node that is still joining keeps the peers that its transport was opened with, because the start of the log lists
 * old members that may not include its leader. So does a node that has lost its whole log.
 */
export function updatePeers(s: RaftState, out: Outputs): void {
  if (s.configuration.voters.length === 0 || isWaitingToJoin(s)) return;
  const peers = new Map<NodeId, string>();
  for (const [id, { leaving }] of s.progress) if (leaving !== null) peers.set(id, leaving.address);
  for (const { id, address } of possibleMembers(s)) if (id !== s.id) peers.set(id, address);
  out.push({ type: 'peers', peers: Array.from(peers, ([id, address]) => ({ id, address })).sort(byId) });
}

/** Reports the configurations that were committed when the commit index advanced from `before`. */
export function configurationsCommitted(s: RaftState, before: number, out: Outputs): void {
  if (s.configurations.at(-1)!.index <= before) return;
  let isNew = false;
  for (const { index, configuration } of s.configurations) {
    if (index <= before || index > s.commitIndex) continue;
    emitConfiguration('committed', index, configuration, out);
    isNew ||= index > 1; // The first configuration removes no member.
  }
  if (isNew) enforce(s, out);
}

function enforce(s: RaftState, out: Outputs): void {
  s.configuration = s.configurations.at(-1)!.configuration;
  updatePeers(s, out);
}

function emitConfiguration(
  what: 'appended' | 'committed' | 'fallen',
  index: number,
  configuration: Configuration,
  out: Outputs,
): void {
  out.push({ type: 'event', event: { type: 'configuration', what, index, configuration } });
}
