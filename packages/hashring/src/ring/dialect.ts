/**
 * The rules by which a ring places keys and points. Compatibility with another client is such a *dialect*, not a class.
 * `docs/decisions/0003-dialects-of-other-clients.md` has the reasons for this design.
 */
import type { Key } from '@dsys/hash';
import type { Member } from '../node.ts';

export type { Key } from '@dsys/hash';

/**
 * The rule that finds the point which owns a position h:
 *
 *     at-or-above   the first point p >= h, wrapping      nearly every ring
 *     above         the first point p >  h, wrapping      Python's bisect_right
 *     nearest       the nearest point in either direction (mod 2^32); the lower one wins ties      HAProxy
 */
export type Search = 'at-or-above' | 'above' | 'nearest';

/**
 * The tie-breaking rule for points at the same position: the lower ID wins (by UTF-8 bytes), or the node listed first,
 * or the node listed last. Only `id` makes a ring independent of the order of its node list.
 */
export type Ties = 'id' | 'first' | 'last';

/** The inclusive range of a dialect's option. If `min` equals `max`, the value is fixed. */
export interface Bounds {
  /** Smallest allowed value. */
  readonly min: number;
  /** Largest allowed value. */
  readonly max: number;
}

/**
 * The rules for placing keys and nodes, which let a ring match another client or use a custom hash function.
 *
 * `name` identifies the rules in serialized rings and fingerprints, and must include any parameters, as in
 * `haproxy(crc32,avalanche)`. Dialects with the same name must always place every key identically.
 *
 * @example
 * ```ts
 * import { createHash } from 'node:crypto';
 * import { type Key, Ring, type RingDialect } from '@dsys/hashring';
 *
 * function position(key: Key): number {
 *   const data = key instanceof Uint8Array ? key : String(key);
 *   return createHash('sha256').update(data).digest().readUInt32BE(0);
 * }
 *
 * const dialect: RingDialect = {
 *   name: 'my-sha256',
 *   bits: 32,
 *   search: 'at-or-above',
 *   ties: 'id',
 *   independent: true,
 *   pointsPerNode: { min: 1, max: 1000, default: 160 },
 *   weight: { min: 1, max: 100, integer: true },
 *   position,
 *   points: (members, count) =>
 *     members.map(({ id, weight }) => Uint32Array.from({ length: count * weight }, (_, i) => position(`${id}-${i}`))),
 * };
 * const ring = Ring.of(['a', 'b', 'c'], { dialect });
 * console.log(ring.owner('user:42')); // → c
 * ```
 */
export interface RingDialect {
  /** Unique name of the rules, 1 to 255 bytes of UTF-8. */
  readonly name: string;
  /**
   * Width of a position. A 64-bit dialect returns pairs from `points`, defines `positionLow`, and uses `at-or-above`
   * search.
   */
  readonly bits: 32 | 64;
  /** Rule for finding the point that owns a position. */
  readonly search: Search;
  /** Rule for ordering points at the same position. */
  readonly ties: Ties;
  /**
   * Whether a node's points depend only on that node, so that adding a node does not require recomputing the others.
   */
  readonly independent: boolean;
  /**
   * Allowed number of virtual nodes per unit of weight. If the dialect does not use this option, `min`, `max` and
   * `default` are equal and their value is ignored.
   */
  readonly pointsPerNode: Bounds & { readonly default: number };
  /** Allowed weights, within the general limits (above 0 and at most 1,000,000). */
  readonly weight: Bounds & { readonly integer: boolean };
  /** Returns a key's position as a u32. In a 64-bit dialect, this is the upper half. */
  position(key: Key): number;
  /** Returns the lower half of a key's 64-bit position. */
  positionLow?(key: Key): number;
  /**
   * Returns the points of each node, in the order of `members`. Entry k is virtual node k. At least one node must have
   * a point. In a 64-bit dialect each point is a pair, upper half first.
   *
   * @throws TypeError or RangeError if an ID cannot be parsed.
   */
  points(members: readonly Member[], pointsPerNode: number): readonly Uint32Array[];
}

/**
 * The hash seed of the built-in strategies: "dsys" in ASCII. It keeps placement independent of the hashes used by
 * sketches, which may see only the keys of one shard.
 */
export const RING_SEED = 0x64737973;
