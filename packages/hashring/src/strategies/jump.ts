import type { PrintedForm } from '@dsys/codec';
import { checkOneArgument } from '@dsys/codec';
import { outOfRange } from '../errors.ts';
import { WEIGHT_REMEDY } from '../node.ts';
import type { Roster } from '../roster.ts';
import { productHigh } from './lanes.ts';
import { type Hash64, lanesOf, Numbered, type NumberedNode, numberedNodes } from './numbered.ts';

/** Maximum number of buckets: the largest Java int. */
const MAX_BUCKETS = 2 ** 31 - 1;

/**
 * Maps a 64-bit hash to a bucket from 0 to `buckets` - 1 with jump consistent hash (Lamping and Veach, 2014).
 *
 * When the number of buckets grows from n to n + 1, one key in n + 1 jumps to the new bucket. A generator seeded with
 * the hash yields the bucket counts at which the key jumps, so a lookup takes about ln(buckets) steps.
 *
 *     buckets    1   2   3   4   5   6   7   8          this key: 0 0 0 3 3 3 6 6
 *
 * The result matches Guava's `Hashing.consistentHash(long, int)`, which rounds once where the paper's code rounds
 * twice.
 *
 * @throws RangeError if `buckets` is not an integer from 1 to 2^31 - 1.
 * @throws TypeError if the hash is invalid.
 * @example
 * ```ts
 * import { xxh64 } from '@dsys/hash';
 * import { jumpHash } from '@dsys/hashring';
 *
 * const shard = jumpHash(xxh64('user:42'), 16);
 * console.log(shard); // → 12
 * ```
 */
export function jumpHash(hash: Hash64 | bigint, buckets: number): number {
  checkBuckets(buckets);
  const lanes = lanesOf(hash);
  let low = lanes[0]! | 0;
  let high = lanes[1]! | 0;
  let bucket = 0;

  for (;;) {
    // state = state · 2862933555777941757 + 1: the generator in the paper's code.
    high = productHigh(low, high, 0x87b0b0fd, 0x27bb2ee6);
    low = (Math.imul(low, 0x87b0b0fd) + 1) | 0;
    if (low === 0) high = (high + 1) | 0;
    const next = Math.floor((bucket + 1) / (((high >>> 1) + 1) / 2 ** 31));
    if (next >= buckets) return bucket;
    bucket = next;
  }
}

/** Throws for an invalid number of buckets. */
export function checkBuckets(buckets: number): void {
  if (!(Number.isInteger(buckets) && buckets >= 1 && buckets <= MAX_BUCKETS)) {
    throw outOfRange('buckets', `an integer 1..${MAX_BUCKETS}`, buckets);
  }
}

/**
 * Jump consistent hashing over a list of nodes. It needs no lookup table, balances as uniformly as the hash, and takes
 * logarithmic time. Only the last node can be removed, so use it for numbered shards and not for servers that may fail.
 *
 * @example
 * ```ts
 * import { Jump } from '@dsys/hashring';
 *
 * const shards = Jump.of(['shard-0', 'shard-1']);
 * const shard = shards.with('shard-2').owner('user:42');
 * console.log(shard); // → shard-0
 * ```
 */
export class Jump<N extends NumberedNode = NumberedNode> extends Numbered<N> {
  /**
   * Creates a placement from an ordered list of nodes.
   *
   * @throws RingError `empty-ring` or `duplicate-node`.
   * @throws TypeError if a node has a weight.
   */
  static of(nodes: Iterable<string>): Jump<string>;
  static of<N extends NumberedNode>(nodes: Iterable<N>): Jump<N>;
  static of<N extends NumberedNode>(nodes: Iterable<N>): Jump<N> {
    checkOneArgument('Jump.of', arguments);
    return new Jump(numberedNodes(nodes));
  }

  private constructor(roster: Roster<N>) {
    super('jump', roster);
  }

  /** @internal */
  protected override bucketOf(hash: Hash64, buckets: number): number {
    return jumpHash(hash, buckets);
  }

  /**
   * Returns a new placement with the node appended.
   *
   * @throws RingError `duplicate-node` if the ID is already in use.
   */
  with<M extends NumberedNode>(node: M): Jump<N | M> {
    if (arguments.length > 1) checkOneArgument('with', arguments, WEIGHT_REMEDY);
    return new Jump(numberedNodes<N | M>([...this.roster.nodes, node]));
  }

  /**
   * Returns a new placement without the last node.
   *
   * @throws RingError `empty-ring` if it is the only node.
   */
  withoutLast(): Jump<N> {
    return new Jump(numberedNodes(this.roster.nodes.slice(0, -1)));
  }

  /** @internal */
  printedForm(): PrintedForm {
    return ['Jump', { nodes: this.roster.nodes }];
  }
}
