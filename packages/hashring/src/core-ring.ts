import { xxh32 } from '@dsys/hash';
import type { RingChange } from './change.js';
import { defaultDialect } from './default-dialect.js';
import { type Key, RING_SEED, type RingDialect } from './dialect.js';
import { outOfRange, requireOptions, wrongType } from './errors.js';
import type { Member, RingNode, RingNodeObject } from './node.js';
import type { OwnersOptions, Ranked, Removable, Weighted } from './placement.js';
import { checkLists } from './placement.js';
import { mergedTable, type PointTable, runOf } from './points.js';
import { preferenceList } from './preference.js';
import { Roster } from './roster.js';
import { Walk } from './walk.js';

/** Options of a ring. */
export interface RingOptions {
  /**
   * Points of a node of weight 1: 1 to 65,536, default 512. With more points, shares are more even, but the ring takes
   * longer to build. The README has the curve.
   */
  readonly pointsPerNode?: number | undefined;
  /** The rules of the ring. The default is our own dialect. Others are in `@dsys/hashring/compat`. */
  readonly dialect?: RingDialect | undefined;
}

/** The parts of a ring. */
export interface RingParts<N extends RingNode> {
  readonly roster: Roster<N>;
  readonly table: PointTable;
  readonly dialect: RingDialect;
  readonly pointsPerNode: number;
}

const CAPABILITIES = {
  strategy: 'ring',
  weights: true,
  owners: true,
  removal: 'any',
  minimal: true,
  ranges: true,
} as const;

/** The calls of `Ring` that place keys and change nodes, for bundles in which every kilobyte counts. */
export class CoreRing<N extends RingNode = RingNode> implements Ranked<N>, Removable<N>, Weighted<N> {
  /** As `Ring.of`. */
  static of(nodes: Iterable<string>, options?: RingOptions): CoreRing<string>;
  static of<N extends RingNodeObject>(nodes: Iterable<N>, options?: RingOptions): CoreRing<N>;
  static of<N extends RingNode>(nodes: Iterable<N>, options?: RingOptions): CoreRing<N>;
  static of<N extends RingNode>(nodes: Iterable<N>, options?: RingOptions): CoreRing<N> {
    return new CoreRing(partsOf(nodes, options));
  }

  /** The nodes of the ring, by id in the order of UTF-8 (as listed, when the dialect depends on that order). */
  readonly nodes: readonly N[];
  /** Id, weight in force and zone of each node, in the order of `nodes`. */
  readonly members: readonly Member[];
  readonly dialect: RingDialect;
  readonly pointsPerNode: number;
  readonly capabilities: typeof CAPABILITIES = CAPABILITIES;
  /** @internal */
  readonly table: PointTable;
  /** @internal */
  readonly roster: Roster<N>;

  /** @internal */
  protected constructor({ roster, table, dialect, pointsPerNode }: RingParts<N>) {
    this.nodes = roster.nodes;
    this.members = roster.members;
    this.dialect = dialect;
    this.pointsPerNode = pointsPerNode;
    this.table = table;
    this.roster = roster;
  }

  /** The number of nodes. */
  get size(): number {
    return this.nodes.length;
  }

  /** Points of all nodes together. */
  get pointCount(): number {
    return this.table.count;
  }

  /**
   * Returns the node that this key belongs to. It takes constant time: a hash, a look into an index, and a step or two.
   */
  owner(key: Key): N {
    return this.nodes[this.ownerIndex(key)]!;
  }

  /** Returns the index of the owner in `nodes`. */
  ownerIndex(key: Key): number {
    const { table, dialect } = this;
    // Our own rules are written out here. In a process that also has rings of other dialects, the call through the
    // dialect takes a quarter longer.
    if (dialect === defaultDialect) return table.owners[table.atOrAbove(xxh32(key, RING_SEED))]!;
    if (dialect.search === 'at-or-above' && !table.lows) return table.owners[table.atOrAbove(dialect.position(key))]!;
    return this.walk(key).nextNode();
  }

  /**
   * Returns the owners of many keys. They are written into `out` if it is given (its length is set), else into a new
   * array.
   */
  ownerMany(keys: readonly Key[], out: N[] = []): N[] {
    checkLists(keys, out);
    out.length = keys.length;
    for (let i = 0; i < keys.length; i++) out[i] = this.owner(keys[i]!);
    return out;
  }

  /**
   * Returns the preference list of a key: distinct nodes, the owner first. See `OwnersOptions`. Throws `RangeError`
   * unless n is an integer of 1 or more. Cost: a few steps for each node on the list.
   */
  owners(key: Key, options: OwnersOptions<N>): N[] {
    return preferenceList(this.roster, this.walk(key), options).map((index) => this.nodes[index]!);
  }

  /** Whether a node of this id is on the ring. */
  has(id: string): boolean {
    return this.roster.indexOf(id) >= 0;
  }

  /** The node of this id, or undefined. */
  get(id: string): N | undefined {
    return this.nodes[this.roster.indexOf(id)];
  }

  /** The weight in force. Throws `RingError` unknown-node. */
  weightOf(id: string): number {
    return this.members[this.roster.at(id)]!.weight;
  }

  /**
   * Returns a ring with one more node. Throws `RingError` duplicate-node. Cost: the node's hashes, and one pass over
   * the points.
   */
  with<M extends RingNode>(node: M): CoreRing<N | M> {
    return this.apply({ add: [node] });
  }

  /** Returns a ring without this node. Throws `RingError` unknown-node, or empty-ring when it is the last one. */
  without(id: string): CoreRing<N> {
    return this.apply<N>({ remove: [id] });
  }

  /**
   * Returns a ring in which this node has another weight. The node object stays the same, so its own `weight` field no
   * longer counts. `weightOf` returns the weight in force. Throws `RingError` unknown-node, `RangeError`.
   */
  reweight(id: string, weight: number): CoreRing<N> {
    return this.apply<N>({ reweight: { [id]: weight } });
  }

  /** Returns a ring with all these changes. If one of them fails, it throws and makes none. */
  apply<M extends RingNode = N>(change: RingChange<M>): CoreRing<N | M> {
    return new CoreRing(this.changed(change));
  }

  /** @internal */
  walk(key: Key): Walk {
    const { dialect } = this;
    return new Walk(this.table, dialect.search, dialect.position(key), dialect.positionLow?.(key));
  }

  /** @internal */
  protected changed<M extends RingNode>(change: RingChange<M>): RingParts<N | M> {
    const { dialect, pointsPerNode } = this;
    const { roster, renumbered, fresh } = this.roster.changed(change);
    // If a node's points depend on the other nodes, all points must be made anew.
    const table = dialect.independent
      ? tableWith(roster, dialect, pointsPerNode, fresh, this.table, renumbered)
      : tableWith(roster, dialect, pointsPerNode);
    return { roster, table, dialect, pointsPerNode };
  }
}

/** Checks everything, then makes the points. */
export function partsOf<N extends RingNode>(nodes: Iterable<N>, options: RingOptions = {}): RingParts<N> {
  const { dialect = defaultDialect } = requireOptions(options);
  // A caller may have passed `twemproxy` instead of `twemproxy()`, or the name of a dialect.
  if (typeof dialect?.pointsPerNode !== 'object')
    throw wrongType('dialect', 'a dialect, such as twemproxy() gives', dialect);
  const { min, max } = dialect.pointsPerNode;
  const { pointsPerNode = dialect.pointsPerNode.default } = options;
  if (!(Number.isInteger(pointsPerNode) && pointsPerNode >= min && pointsPerNode <= max))
    throw outOfRange('pointsPerNode', `an integer ${min}..${max}`, pointsPerNode);
  const roster = Roster.of(nodes, dialect.ties === 'id');
  return { roster, table: tableWith(roster, dialect, pointsPerNode), dialect, pointsPerNode };
}

/** Checks the weights of the nodes at `fresh`, makes their points, and merges them into `table` if there is one. */
function tableWith(
  { members }: Roster<RingNode>,
  dialect: RingDialect,
  pointsPerNode: number,
  fresh: readonly number[] = [...members.keys()],
  table?: PointTable,
  renumbered?: Int32Array,
): PointTable {
  const { min, max, integer } = dialect.weight;
  const some = fresh.map((index) => members[index]!);
  for (const { weight } of some) {
    if (!(weight >= min && weight <= max && (Number.isInteger(weight) || !integer)))
      throw outOfRange(
        `weight in the dialect ${dialect.name}`,
        `${integer ? 'an integer ' : ''}${min}..${max}`,
        weight,
      );
  }
  const run = runOf(dialect.points(some, pointsPerNode), fresh, dialect.bits === 64, dialect.ties);
  return mergedTable(table, renumbered, run, members.length, dialect.ties);
}
