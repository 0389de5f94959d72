/**
 * The steps of an online membership change. A node advances only when all others have reached its step, so no two nodes are more
 * than one step apart:
 *
 *     step      requests use   a node enters it
 *     rest      ring v
 *     known     ring v         when it learns of ring v + 1
 *     both      v and v + 1    once all others know that ring
 *     moving    v and v + 1    once all others use both rings; it then transfers its keys to their new replicas
 *     moved     v and v + 1    once its transfers are complete
 *     new       ring v + 1     once all others have completed theirs
 *     rest      ring v + 1     once all others use only the new ring; it then drops its old copies
 *
 * Each step is an epoch of the topology: see `topology/transition.ts`.
 *
 * Each frame carries the sender's step, and a node rejects frames that are more than one step from its own. So once transfers have
 * started, no write can reach only the old replicas, and once old copies are dropped, no request reads them.
 */
import type { NodeId } from '@dsys/transport';
import { type Placement, preferenceListOf, type RingPlan, replicasOf } from '../configuration/cluster.ts';
import type { QuorumState } from '../state.ts';
import type { Topology } from '../topology/topology.ts';

/** No change is in progress. */
export const REST = 0;
/** The next ring is announced. */
export const KNOWN = 1;
/** Requests need a quorum in both rings. */
export const BOTH = 2;
/** The node is transferring keys. */
export const MOVING = 3;
/** The node has transferred its keys. */
export const MOVED = 4;
/** Requests use only the next ring. */
export const NEW = 5;
/**
 * The step of a membership change that a node has reached.
 *
 * - `rest`: no change is in progress.
 * - `known`: the next ring is announced, but requests still use the current one.
 * - `both`: requests need a quorum in both rings.
 * - `moving`: the node is transferring keys to their new replicas.
 * - `moved`: the node has completed its transfers.
 * - `new`: requests use only the next ring. Old copies are dropped on the return to `rest`.
 */
export type RingStep = 'rest' | 'known' | 'both' | 'moving' | 'moved' | 'new';
/** Step names, by number. */
export const STEPS: readonly RingStep[] = ['rest', 'known', 'both', 'moving', 'moved', 'new'];

/** A node's membership state. Immutable. */
export interface Rings<Ring extends RingPlan> {
  /** The current ring. */
  readonly now: Ring;
  /** The next ring, or null if no change is in progress. */
  readonly next: Ring | null;
  /** Index of the {@link RingStep}, from 0 (`rest`) to 5 (`new`). */
  readonly step: number;
  /** Number of operator choices between conflicting next rings. The ring with the highest `choice` wins. */
  readonly choice: number;
  /** Nodes that an operator has declared lost. No node waits for them, and their messages are ignored. */
  readonly lost: readonly NodeId[];
  /** A `new` node adopts the ring that its peers report. A node that has `left` serves no requests. */
  readonly standing: 'new' | 'member' | 'left';
}

/** Membership state with full placements. */
export interface PlacedRings extends Rings<Placement> {
  /** The epoch from which this state is derived. It is absent before the first epoch, like the next two fields. */
  readonly topology?: Topology;
  /** The ID of this node's disk. */
  readonly diskId?: number;
  /** The cached result of `isSettled` for the topology. */
  readonly isSettled?: boolean;
}

/** The ring and step at which a message was sent. */
export interface RingPosition {
  /** Six times the ring version, plus the step. */
  readonly stage: number;
  /** Hash of the newest ring that requests use. */
  readonly mark: bigint;
  /** The sender's epoch, or 0 if it has none. Format version 1 has neither this field nor `diskId`. */
  readonly epoch?: number;
  /** The random ID of the sender's disk. */
  readonly diskId?: number;
}

/** Returns the membership state for one ring with no change in progress. */
export const firstRings = (now: Placement, standing: 'new' | 'member'): PlacedRings => ({
  now,
  next: null,
  step: REST,
  choice: 0,
  lost: [],
  standing,
});

/** Returns the stage, which orders steps across ring versions. */
export const stageOf = ({ now, step }: Rings<RingPlan>): number => STEPS.length * now.version + step;

/** Returns the rings that requests use at this stage, the newest last. */
export function ringsAt({ now, next }: PlacedRings, stage: number): readonly Placement[] {
  const step = stage - STEPS.length * now.version;
  if (next === null || step < BOTH) return [now];
  return step < NEW ? [now, next] : [next];
}

/** Cache of positions, because every message has one and rings rarely change. */
const PLACES: WeakMap<PlacedRings, RingPosition> = /* @__PURE__ */ new WeakMap();

/** Returns the position to put in outgoing messages. */
export function placeOf(rings: PlacedRings): RingPosition {
  let place = PLACES.get(rings);
  if (place !== undefined) return place;
  const stage = stageOf(rings);
  const { mark } = ringsAt(rings, stage).at(-1)!;
  const { topology, diskId } = rings;
  place = topology === undefined ? { stage, mark } : { stage, mark, epoch: topology.epoch, diskId: diskId! };
  PLACES.set(rings, place);
  return place;
}

/** Returns the members of the current and the next ring, and the nodes that still hold copies from an earlier one. */
export function nodesOf({ now, next, topology }: PlacedRings): readonly NodeId[] {
  const draining = topology?.draining.map(({ id }) => id) ?? [];
  return next === null && draining.length === 0
    ? now.ids
    : [...new Set([...now.ids, ...(next?.ids ?? []), ...draining])];
}

/** Whether no membership change or refill is in progress. */
export const isStable = ({ step, isSettled = true }: PlacedRings): boolean => step === REST && isSettled;

/** Whether this node serves requests. A `new` node does not, because its ring may be obsolete. */
export const isServing = ({ rings }: QuorumState): boolean => rings.standing === 'member';

/** Whether this node may act on a message from this sender and `RingPosition`. */
export function acceptsMessage(
  { id, rings, latestRings, durableMembership }: QuorumState,
  from: NodeId,
  at: RingPosition,
): boolean {
  const { stage, mark, epoch = 0 } = at;
  // While this node persists its next step, reject messages that are two steps behind that step. Their records would
  // be logged after the step's record. During cleaning, reject even those from the previous step, for the old ring.
  if (stage < stageOf(latestRings) - (latestRings.topology?.isCleaning ? 0 : 1)) return false;
  if (Math.abs(stage - stageOf(rings)) > 1 || ringsAt(rings, stage).at(-1)!.mark !== mark) return false;

  if (rings.topology !== undefined) {
    const { disks } = rings.topology;
    // A message from before this disk was admitted may be older than a tombstone that has since been collected.
    if (disks.some((disk) => disk.id === id && epoch < disk.since)) return false;
    return disks.some((disk) => disk.id === from && disk.diskId === at.diskId);
  }

  // A disk that took no part in the first epoch may be the replacement of one that did.
  if (epoch > 0 && durableMembership.promised === null) return false;
  return nodesOf(rings).includes(from) && !rings.lost.includes(from);
}

/** Returns the key's preference lists in use: one, or two during a membership change. */
export const preferenceListsOf = ({ rings }: QuorumState, key: string): readonly (readonly NodeId[])[] =>
  ringsAt(rings, stageOf(rings)).map((ring) => preferenceListOf(ring, key));

/** Returns the union of the preference lists. */
export const joined = (lists: readonly (readonly NodeId[])[]): readonly NodeId[] =>
  lists.length === 1 ? lists[0]! : [...new Set(lists.flat())];

/** Whether the node is a replica of the key for a request at this stage. */
export const isReplicaAt = ({ rings }: QuorumState, stage: number, id: NodeId, key: string): boolean =>
  ringsAt(rings, stage).some((ring) => replicasOf(ring, key).includes(id));
