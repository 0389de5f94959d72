/**
 * One ring follows another while clients go on. Nodes go from step to step, and a node takes one only once all others are as far as
 * it is. So no two of them are ever more than a step apart:
 *
 *     step      requests go by   a node takes it
 *     rest      ring v
 *     known     ring v           when it hears of ring v + 1
 *     both      v and v + 1      once all others know that ring
 *     moving    v and v + 1      once all others ask by both: now it gives the new homes of its keys what they lack
 *     moved     v and v + 1      once it has done so
 *     new       ring v + 1       once all others have
 *     rest      ring v + 1       once all others ask by the new ring alone: old copies go
 *
 * A node that is to join takes `both` after others, and one that leaves takes its last step after others: see `onlyFollows`.
 *
 * Each frame says with which step it was sent, and a node refuses those that are more than one away from its own. So once anybody
 * moves keys, no write that only the old homes know can come to a disk any more; and once old copies go, nobody asks for them.
 */
import type { NodeId } from '@dsys/transport';
import { homeOf, type Placement, type RingPlan } from './cluster.js';
import type { QuorumState } from './state.js';

export const REST = 0;
export const KNOWN = 1;
export const BOTH = 2;
export const MOVING = 3;
export const MOVED = 4;
export const NEW = 5;
/** The step of a change of nodes, see `ring-transition.ts`. */
export type RingStep = 'rest' | 'known' | 'both' | 'moving' | 'moved' | 'new';
export const STEPS: readonly RingStep[] = ['rest', 'known', 'both', 'moving', 'moved', 'new'];

/** The rings between which a node stands. Replaced, never changed. */
export interface Rings<Ring extends RingPlan> {
  readonly now: Ring;
  /** The ring that is to follow; null at rest. */
  readonly next: Ring | null;
  /** `0..5`: `rest` to `new`. */
  readonly step: number;
  /** How often an operator has chosen between two rings that were both to follow: the latest choice counts. */
  readonly choice: number;
  /** Nodes that are gone for good, by the word of an operator: nobody waits for them, and nobody hears them. */
  readonly lost: readonly NodeId[];
  /** A `new` node takes the word of others for the ring that there is. One that has `left` answers nobody. */
  readonly standing: 'new' | 'member' | 'left';
}

export type PlacedRings = Rings<Placement>;

/** Tells with which ring and at which step something was said. */
export interface RingPosition {
  /** Six for each version of the ring, and the step. */
  readonly stage: number;
  /** The mark of the newest ring by which requests go. */
  readonly mark: bigint;
}

export const firstRings = (now: Placement, standing: 'new' | 'member'): PlacedRings => ({
  now,
  next: null,
  step: REST,
  choice: 0,
  lost: [],
  standing,
});

export const stageOf = ({ now, step }: Rings<RingPlan>): number => STEPS.length * now.version + step;

/** The rings by which requests of this stage go, the newest last. */
export function ringsAt({ now, next }: PlacedRings, stage: number): readonly Placement[] {
  const step = stage - STEPS.length * now.version;
  if (next === null || step < BOTH) return [now];
  return step < NEW ? [now, next] : [next];
}

/** Each message has it, and rings seldom change. */
const PLACES: WeakMap<PlacedRings, RingPosition> = /* @__PURE__ */ new WeakMap();

export function placeOf(rings: PlacedRings): RingPosition {
  let place = PLACES.get(rings);
  if (place !== undefined) return place;
  const stage = stageOf(rings);
  place = { stage, mark: ringsAt(rings, stage).at(-1)!.mark };
  PLACES.set(rings, place);
  return place;
}

/** All nodes that take part in a change, or that there are. */
export const nodesOf = ({ now, next }: PlacedRings): readonly NodeId[] =>
  next === null ? now.ids : [...new Set([...now.ids, ...next.ids])];

/** Whether this node takes requests, and answers other nodes. A `new` one may hold a ring that others have long replaced. */
export const isServing = ({ rings }: QuorumState): boolean => rings.standing === 'member';

/** Whether a node may act on what another one says, which was at this place. */
export function isHeard({ rings, ringsWanted }: QuorumState, from: NodeId, { stage, mark }: RingPosition): boolean {
  // Once a step is on its way to the disk, a record that comes from too far back would be written behind it.
  if (stage < stageOf(ringsWanted) - 1) return false;
  if (Math.abs(stage - stageOf(rings)) > 1 || ringsAt(rings, stage).at(-1)!.mark !== mark) return false;
  return nodesOf(rings).includes(from) && !rings.lost.includes(from);
}

/** The homes of a key by which requests go now: one, or while nodes change two. */
export const homesOf = ({ rings }: QuorumState, key: string): readonly (readonly NodeId[])[] =>
  ringsAt(rings, stageOf(rings)).map((ring) => homeOf(ring, key));

/** The nodes of all these homes. */
export const joined = ([first, second]: readonly (readonly NodeId[])[]): readonly NodeId[] =>
  second === undefined ? first! : [...new Set([...first!, ...second])];

/** Whether the node is a home of the key, for a request of this stage. */
export const isHomeAt = ({ rings }: QuorumState, stage: number, id: NodeId, key: string): boolean =>
  ringsAt(rings, stage).some((ring) => homeOf(ring, key).includes(id));
