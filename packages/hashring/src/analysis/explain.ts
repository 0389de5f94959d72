import { outOfRange } from '../errors.ts';
import type { RingNode } from '../node.ts';
import type { Key, RingDialect } from '../ring/dialect.ts';
import type { PointTable } from '../ring/points.ts';
import type { Walk } from '../ring/walk.ts';
import type { Roster } from '../roster.ts';

/** A point (virtual node) on a ring. */
export interface RingPoint<N extends RingNode = RingNode> {
  /** The position, 0..2^32 - 1. In a 64-bit dialect it is the upper half. */
  readonly position: number;
  /** The node that the point belongs to. */
  readonly node: N;
  /** The node's ID. */
  readonly id: string;
  /** Zero-based index among the node's points. If several of them share the position, this is the lowest index. */
  readonly virtualNode: number;
}

/** Describes why a key is assigned to its owner. */
export interface Explanation<N extends RingNode = RingNode> {
  /** The key that was looked up. */
  readonly key: Key;
  /** Name of the ring's dialect. */
  readonly dialect: string;
  /** The key's position, 0..2^32 - 1. */
  readonly position: number;
  /** The point that owns this position. */
  readonly point: RingPoint<N>;
  /**
   * Distance from the key's position to the point, modulo 2^32. With `nearest` search, this is the shorter of the two
   * directions.
   */
  readonly distance: number;
  /** Whether the search wrapped around the end of the ring. */
  readonly wrapped: boolean;
  /** The node that owns the key. */
  readonly owner: N;
  /** The points of the next distinct nodes, in failover order. */
  readonly next: readonly RingPoint<N>[];
}

interface Explained<N extends RingNode> {
  readonly table: PointTable;
  readonly roster: Roster<N>;
  readonly dialect: RingDialect;
  readonly pointsPerNode: number;
}

/** Builds an explanation from the first `next` + 1 distinct nodes of a walk that starts at the key. */
export function explanationOf<N extends RingNode>(
  ring: Explained<N>,
  key: Key,
  walk: Walk,
  next: number,
): Explanation<N> {
  if (!(Number.isInteger(next) && next >= 0)) throw outOfRange('next', 'an integer of 0 or more', next);

  const { table, dialect } = ring;
  const name = pointNamer(ring);
  const seen = new Set<number>();
  const points: RingPoint<N>[] = [];
  for (let steps = walk.length; steps > 0 && points.length <= next; steps--) {
    const i = walk.next();
    const node = table.owners[i]!;
    if (seen.has(node)) continue;
    seen.add(node);
    points.push(name(i));
  }

  const [point, ...others] = points as [RingPoint<N>, ...RingPoint<N>[]];
  const position = dialect.position(key);
  const ahead = (point.position - position) >>> 0;
  const back = (position - point.position) >>> 0;
  const down = dialect.search === 'nearest' && back <= ahead;

  return {
    key,
    dialect: dialect.name,
    position,
    point,
    distance: down ? back : ahead,
    wrapped: down ? point.position > position : point.position < position,
    owner: point.node,
    next: others,
  };
}

/** All points of a ring, by position. */
export function pointsInOrder<N extends RingNode>(ring: Explained<N>): RingPoint<N>[] {
  return Array.from({ length: ring.table.count }, (_, i) => i).map(pointNamer(ring));
}

/**
 * Returns a function that describes the point at a table index. Virtual node numbers are not stored, so it recomputes
 * each node's points once.
 */
function pointNamer<N extends RingNode>({
  table,
  roster,
  dialect,
  pointsPerNode,
}: Explained<N>): (i: number) => RingPoint<N> {
  const known: (Uint32Array | undefined)[] = [];
  const all = dialect.independent ? undefined : dialect.points(roster.members, pointsPerNode);
  const pointsOf = (node: number): Uint32Array =>
    (known[node] ??= all?.[node] ?? dialect.points([roster.members[node]!], pointsPerNode)[0]!);
  return (i) => {
    const node = table.owners[i]!;
    const position = table.positions[i]!;
    const points = pointsOf(node);
    const low = table.lows?.[i];
    let virtualNode = points.indexOf(position);

    if (low !== undefined) {
      for (virtualNode = 0; points[2 * virtualNode] !== position || points[2 * virtualNode + 1] !== low;) {
        virtualNode++;
      }
    }
    return { position, node: roster.nodes[node]!, id: roster.members[node]!.id, virtualNode };
  };
}
