import { previewOf, type RingChange, type RingPreview } from './change.js';
import { CoreRing, partsOf, type RingOptions } from './core-ring.js';
import { defaultDialect } from './default-dialect.js';
import type { Key, RingDialect } from './dialect.js';
import { expectJson, RingError, resolveOptions } from './errors.js';
import { type Explanation, explanationOf, pointsInOrder, type RingPoint } from './explain.js';
import { type Member, memberOf, type RingNode, type RingNodeObject } from './node.js';
import { type Ownership, ownershipOf, type RingRange, rangesOf, sharesOf } from './ownership.js';
import { Recent } from './recent.js';
import { checkRingJson, fingerprintOf, type RingJson, readRingBytes, ringBytes, ringJson } from './ring-bytes.js';
import { Roster } from './roster.js';

/** Options of `Ring.from`. */
export interface RestoreOptions<N extends RingNode = Member> {
  /** The dialect that was stored, when it is not the default one. */
  readonly dialect?: RingDialect | undefined;
  /**
   * Returns your own node for a stored one, with the same id. The stored weight and zone count, and not those of your
   * node.
   */
  readonly revive: (node: Member) => N;
}

/**
 * Consistent hashing (Karger et al., 1997): the points of nodes, many for each, and the keys lie on one circle, and a
 * key belongs to the node whose point comes next, clockwise.
 *
 *     0 ──── a₀ ── k₁ ── b₁ ──── a₁ ── k₂ ──── b₀ ── k₃ ── 2³²        k₁ and k₂ belong to b, k₃ to a (past the end: from 0 on)
 *
 * A ring never changes. `with`, `without`, `reweight` and `apply` return a new ring.
 */
export class Ring<N extends RingNode = RingNode> extends CoreRing<N> {
  /**
   * Makes a ring of these nodes. Throws `RingError` empty-ring, duplicate-node or no-points, and `RangeError` or
   * `TypeError` that name the option. Cost: a hash for each point.
   */
  static override of(nodes: Iterable<string>, options?: RingOptions): Ring<string>;
  static override of<N extends RingNodeObject>(nodes: Iterable<N>, options?: RingOptions): Ring<N>;
  static override of<N extends RingNode>(nodes: Iterable<N>, options?: RingOptions): Ring<N>;
  static override of<N extends RingNode>(nodes: Iterable<N>, options: RingOptions = {}): Ring<N> {
    resolveOptions(
      'Ring.of',
      options,
      { pointsPerNode: true, dialect: true },
      { suggestions: { vnodes: 'pointsPerNode', virtualNodes: 'pointsPerNode', replicas: 'pointsPerNode' } },
    );
    return new Ring(partsOf(nodes, options));
  }

  /**
   * Restores a ring from the output of `toBytes` or `toJSON`. Its nodes are `{ id, weight, zone }` unless `revive`
   * returns your own. Throws `DecodeError` naming the field for bad bytes, and `RingError` bad-json or the errors of
   * `Ring.of` for bad JSON. For both, it throws `RingError` unknown-dialect and different-node.
   */
  static from(source: Uint8Array | RingJson, options?: { readonly dialect?: RingDialect | undefined }): Ring<Member>;
  static from<N extends RingNode>(source: Uint8Array | RingJson, options: RestoreOptions<N>): Ring<N>;
  static from(source: Uint8Array | RingJson, options: Partial<RestoreOptions<RingNode>> = {}): Ring<RingNode> {
    const { dialect = defaultDialect, revive } = resolveOptions('Ring.from', options, { dialect: true, revive: true });
    // `isView` is also true for arrays of another realm (`node:vm`, an iframe).
    const ring = ArrayBuffer.isView(source)
      ? readRingBytes(source, dialect, ({ members, pointsPerNode }) => Ring.of(members, { dialect, pointsPerNode }))
      : ringOfJson(source, dialect);
    return revive === undefined ? ring : new Ring({ ...ring, roster: revived(ring, revive) });
  }

  readonly #recent = new Recent();

  /** Returns the index of the owner in `nodes`. Strings that are asked for again and again are remembered: see `recent.ts`. */
  override ownerIndex(key: Key): number {
    // A `Proxy` has no private fields, and frameworks put one round each object of a reactive state.
    if (typeof key !== 'string' || !(#recent in this)) return super.ownerIndex(key);
    const recent = this.#recent;
    if (recent.rest > 0) {
      recent.rest--;
      return super.ownerIndex(key);
    }
    const known = recent.ownerIndex(key);
    if (known >= 0) return known;
    const index = super.ownerIndex(key);
    recent.note(key, index);
    return index;
  }

  /** Returns the exact share of the key space of each node and zone. Cost: one pass over the points. */
  ownership(): Ownership<N> {
    return ownershipOf(this.roster, sharesOf(this));
  }

  /** Explains the place of this key. `next` is the number of failover nodes to list, default 2. */
  explain(key: Key, options: { readonly next?: number | undefined } = {}): Explanation<N> {
    const { next = 2 } = resolveOptions('Ring.explain', options, { next: true });
    return explanationOf(this, key, this.walk(key), next);
  }

  /**
   * Returns the arcs of the ring, in order from position 0 to 2^32 without gaps. Neighbouring points of one node make
   * one arc.
   */
  ranges(): readonly RingRange<N>[] {
    return rangesOf(this);
  }

  /** Returns all points, in the order of their positions. */
  points(): readonly RingPoint<N>[] {
    return pointsInOrder(this);
  }

  /** Computes the moves of `apply(change)` without making the change. Cost: one pass over the points of both rings. */
  preview<M extends RingNode = N>(change: RingChange<M>): RingPreview {
    return previewOf(this, this.apply(change));
  }

  /**
   * 16 hexadecimal digits, equal for equal rings: same dialect, points, ids, weights and zones, in whatever order they
   * were listed.
   */
  get fingerprint(): string {
    return (this.#fingerprint ??= fingerprintOf(this));
  }
  #fingerprint: string | undefined;

  /** Plain data for `JSON.stringify` and `Ring.from`. */
  toJSON(): RingJson {
    return ringJson(this);
  }

  /** Canonical bytes: equal rings give equal bytes. The README has the format, which never changes. */
  toBytes(): Uint8Array {
    return ringBytes(this);
  }

  override with<M extends RingNode>(node: M): Ring<N | M> {
    return this.apply({ add: [node] });
  }

  override without(id: string): Ring<N> {
    return this.apply<N>({ remove: [id] });
  }

  override reweight(id: string, weight: number): Ring<N> {
    return this.apply<N>({ reweight: { [id]: weight } });
  }

  override apply<M extends RingNode = N>(change: RingChange<M>): Ring<N | M> {
    return new Ring(this.changed(change));
  }
}

function ringOfJson(json: RingJson, dialect: RingDialect): Ring<RingNode> {
  checkRingJson(json, dialect);
  const { nodes, pointsPerNode, fingerprint } = json;
  const ring = Ring.of(nodes.map(memberOf), { dialect, pointsPerNode });
  expectJson(fingerprint === ring.fingerprint, 'fingerprint', `${ring.fingerprint}, as the nodes have it`, fingerprint);
  return ring;
}

/** Returns a roster of the same members with the caller's nodes. */
function revived<N extends RingNode>({ members, dialect }: Ring<RingNode>, revive: (member: Member) => N): Roster<N> {
  const entries = members.map((member) => {
    const node = revive(member);
    const id: unknown = typeof node === 'string' ? node : node?.id;
    if (id !== member.id)
      throw new RingError(
        'different-node',
        `revive must give a node with the id ${JSON.stringify(member.id)}, got ${JSON.stringify(id)}`,
      );
    return { node, member, from: -1 };
  });
  return new Roster(entries, dialect.ties === 'id');
}
