/**
 * The pure state machine of the topology. An operator only sets `target`, and the nodes advance toward it:
 *
 *     rest ──► known ──► both ──► moving ──► moved ──► new ──► new, cleaning ──► rest
 *       ▲        │        └─────────┴──────────┴────────▲
 *       └─cancel─┘         rollback: the next ring gets the old members
 *
 * If the target changes before `new`, or a member of the next ring is lost, the change is rolled back. That is safe
 * because until then every write needs a quorum in the old ring, and no copy is deleted. From `new` on, writes reach only
 * the next ring, so the change finishes and another one follows.
 */
import type { NodeId } from '@dsys/transport';
import { type QuorumMember, type RingPlan, ringHashOf } from '../configuration/cluster.ts';
import type { ResolvedPrefixConfig } from '../configuration/prefix-config.ts';
import { KNOWN, NEW, REST } from '../rebalancing/ring-transition.ts';
import {
  allMembersOf,
  type Disk,
  diskOf,
  hasRefill,
  idsOf,
  isSameMembers,
  isSettled,
  participantsOf,
  type Topology,
} from './topology.ts';

/** A command that yields the next epoch. */
export type Command =
  /** An operator's request for these members. It overrides a pending change if `replace` is set or it names lost nodes. */
  | {
      readonly type: 'change';
      readonly members: readonly QuorumMember[];
      readonly lost: readonly NodeId[];
      readonly replace: boolean;
    }
  /** An operator's request for a rule for an unused prefix. */
  | { readonly type: 'addPrefix'; readonly range: ResolvedPrefixConfig }
  /** Admits the disk of a joining node, or the replacement of a lost disk. */
  | { readonly type: 'admit'; readonly id: NodeId; readonly diskId: number; readonly incarnation: number }
  /** All awaited nodes have finished their work for this epoch. `isPrefixUsed`: one has a key under the reserved prefix. */
  | { readonly type: 'advance'; readonly isPrefixUsed: boolean };

/** The command conflicts with an earlier one. */
export type Refusal = 'other-change';

/** Maximum number of prefixes that can be added after bootstrap. Every epoch must fit in one frame. */
export const MAX_ADDED_PREFIXES = 64;

/** Returns the next epoch, a refusal, or `at` itself if the command has nothing to change. */
export function transition(at: Topology, command: Command): Topology | Refusal {
  const after = apply(at, command);
  return after === at || after === 'other-change' ? after : { ...pruned(after), epoch: at.epoch + 1 };
}

function apply(at: Topology, command: Command): Topology | Refusal {
  switch (command.type) {
    case 'change':
      return change(at, command);
    case 'addPrefix':
      return reserve(at, command.range);
    case 'admit':
      return admit(at, command);
    case 'advance':
      return advance(at, command.isPrefixUsed);
  }
}

function change(at: Topology, command: Extract<Command, { type: 'change' }>): Topology | Refusal {
  const known = idsOf([...allMembersOf(at), ...at.target]);
  const named = command.lost.filter((id) => known.includes(id));
  const lost = [...new Set([...at.lost, ...named])].sort();
  const target = command.members.filter(({ id }) => !lost.includes(id));
  if (target.length === 0) return 'other-change';
  if (isSameMembers(target, at.target) && lost.length === at.lost.length) return at;

  // From `new` on, the nodes may already report the change as finished, so one more can be queued.
  const isIdle = (at.step === REST || at.step === NEW) && isSameMembers(at.target, (at.next ?? at.now).members);
  const mayOverride = command.replace || named.length > 0;
  if (!isIdle && !mayOverride) return 'other-change';
  return steer({ ...at, target, lost });
}

/** Starts, cancels or rolls back a change, so that the next ring is on the way to the target. */
function steer(at: Topology): Topology {
  const { now, next, step, target } = at;
  if (step === NEW || (next !== null && isSameMembers(next.members, target))) return at;
  if (step <= KNOWN) {
    return isSameMembers(now.members, target)
      ? // The target has no lost node, so neither has this ring, and no key depends on a draining node.
        { ...at, next: null, step: REST, draining: [] }
      : { ...at, next: ringAfter(now, target), step: KNOWN };
  }

  // The first ring has no addresses, but later ones need them.
  const members = now.members.map((member) => (now.version === 1 ? withAddress(member, next!) : member));
  // A joining node that is still wanted must delete the copies that it has received. The others are dismissed.
  const draining = outside([...at.draining, ...stillWanted(at, next!.members)], now.members);
  return { ...at, next: ringAfter(now, members), step: NEW, draining };
}

function withAddress(member: QuorumMember, { members }: RingPlan): QuorumMember {
  const { address, url } = members.find(({ id }) => id === member.id) ?? member;
  return { ...member, ...(address !== undefined && { address }), ...(url !== undefined && { url }) };
}

function reserve(at: Topology, range: ResolvedPrefixConfig): Topology | Refusal {
  const existing = at.prefixes.find(([prefix]) => prefix === range[0]) ?? at.reserved;
  if (existing !== null) return isSameRange(existing, range) ? at : 'other-change';
  return at.prefixes.length < MAX_ADDED_PREFIXES ? { ...at, reserved: range } : 'other-change';
}

/** Whether two prefix configurations are equal. */
export const isSameRange = (a: ResolvedPrefixConfig, b: ResolvedPrefixConfig): boolean =>
  a[0] === b[0] && a[1] === b[1] && a[2] === b[2];

function admit(at: Topology, { id, diskId, incarnation }: Extract<Command, { type: 'admit' }>): Topology {
  const old = diskOf(at, id);
  if (!participantsOf(at).includes(id) || old?.diskId === diskId) return at;

  const since = at.epoch + 1;
  const disk: Disk = {
    id,
    diskId,
    // `since` covers an ID that is used again after its node was removed.
    incarnation: Math.max(incarnation, since, (old?.incarnation ?? 0) + 1),
    since,
    state: old === undefined ? 'filled' : 'fencing',
  };
  return { ...at, disks: [...at.disks.filter((each) => each !== old), disk].sort(byId) };
}

function advance(at: Topology, isPrefixUsed: boolean): Topology {
  if (isSettled(at)) return at;

  // A change pauses during a refill, because the new disk may be missing keys that the change has transferred.
  if (hasRefill(at)) {
    return {
      ...at,
      disks: at.disks.map((disk) => ({ ...disk, state: disk.state === 'fencing' ? 'refilling' : 'filled' })),
    };
  }
  if (at.reserved !== null) {
    return { ...at, reserved: null, prefixes: isPrefixUsed ? at.prefixes : [...at.prefixes, at.reserved] };
  }
  if (at.step === REST) return steer(at);
  if (at.step < NEW) return { ...at, step: at.step + 1 };
  if (!at.isCleaning) return { ...at, isCleaning: true };

  // Nodes keep their copies of a key that has a lost replica, until the change that removes that replica.
  const old = [...at.draining, ...at.now.members];
  const hasLostReplica = at.next!.members.some(({ id }) => at.lost.includes(id));
  const draining = outside(hasLostReplica ? old : stillWanted(at, old), at.next!.members);
  return { ...at, now: at.next!, next: null, step: REST, isCleaning: false, draining };
}

/** Removes what refers to nodes that no longer take part. */
function pruned(at: Topology): Topology {
  const draining = at.draining.filter(({ id }) => !at.lost.includes(id));
  const all = idsOf(allMembersOf({ ...at, draining }));
  const disks = at.disks.filter(({ id }) => all.includes(id) && !at.lost.includes(id));
  return { ...at, draining, disks, lost: at.lost.filter((id) => all.includes(id)) };
}

const ringAfter = (now: RingPlan, members: readonly QuorumMember[]): RingPlan => ({
  version: now.version + 1,
  follows: ringHashOf(now),
  members,
});

const stillWanted = ({ target }: Topology, members: readonly QuorumMember[]): QuorumMember[] =>
  members.filter(({ id }) => idsOf(target).includes(id));

/** Returns the members that are not in the ring, without duplicates. */
function outside(members: readonly QuorumMember[], ring: readonly QuorumMember[]): QuorumMember[] {
  const distinct = new Map(members.map((member) => [member.id, member]));
  for (const { id } of ring) distinct.delete(id);
  return [...distinct.values()].sort(byId);
}

const byId = (a: { readonly id: NodeId }, b: { readonly id: NodeId }): number => (a.id < b.id ? -1 : 1);

/** Returns the topology of a stable ring. It is the base of the first epoch, and has the number 0. */
export function initialTopology(
  ring: RingPlan,
  { origin, lost, disks }: Pick<Topology, 'origin' | 'lost' | 'disks'>,
): Topology {
  // The nodes may have been started with different addresses for the first ring, so each keeps its own.
  const members = ring.version > 1 ? ring.members : ring.members.map(({ address: _, url: __, ...member }) => member);
  return pruned({
    origin,
    epoch: 0,
    forced: 0,
    now: { version: ring.version, follows: ring.follows, members },
    next: null,
    step: REST,
    isCleaning: false,
    target: members.filter(({ id }) => !lost.includes(id)),
    draining: [],
    lost: [...lost].sort(),
    disks: [...disks].sort(byId),
    prefixes: [],
    reserved: null,
  });
}
