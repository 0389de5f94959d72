import type { PrintedForm } from '@dsys/codec';
import { checkOneArgument } from '@dsys/codec';
import { WEIGHT_REMEDY } from '../node.ts';
import type { Roster } from '../roster.ts';
import { checkBuckets } from './jump.ts';
import { productHigh } from './lanes.ts';
import { type Hash64, lanesOf, Numbered, type NumberedNode, numberedNodes } from './numbered.ts';

/**
 * Maps a 64-bit hash to a bucket from 0 to `buckets` - 1 with JumpBackHash (Ertl, 2024, arXiv:2403.18682). It moves as
 * few keys as jump hash, but takes expected constant time. The generator is SplitMix64, as in hash4j's
 * `jumpBackHashSplitMix64()`, so the input need not be well mixed.
 *
 * Jump hash follows a key's jumps upward until they pass the last bucket. JumpBackHash searches downward for the last
 * jump. A key has a jump in the range [2^i, 2^(i+1)) with probability ½, so one random word provides a coin flip for
 * each range:
 *
 *     buckets    0   1   2 3   4 5 6 7   8 ···· 15
 *     range          0   1     2         3
 *     coin           1   0     1         0             11 buckets: no jump in 8..10, so pick uniformly from 4..7
 *
 * In the highest range with a jump, positions are drawn until one is below `buckets`. If that position is within the
 * range, it is the result. Otherwise the search continues with the next lower range.
 *
 * @throws RangeError if `buckets` is not an integer from 1 to 2^31 - 1.
 * @throws TypeError if the hash is invalid.
 * @example
 * ```ts
 * import { xxh64 } from '@dsys/hash';
 * import { jumpBackHashSplitMix64 } from '@dsys/hashring';
 *
 * const shard = jumpBackHashSplitMix64(xxh64('user:42'), 16);
 * console.log(shard); // → 4
 * ```
 */
export function jumpBackHashSplitMix64(hash: Hash64 | bigint, buckets: number): number {
  const lanes = lanesOf(hash);
  stateLow = lanes[0]! | 0;
  stateHigh = lanes[1]! | 0;
  splitMix64();
  return lastJump(buckets, splitMix64);
}

/**
 * JumpBackHash with the XorshiftL7R9 generator, as in hash4j's `jumpBackHashXorshiftL7R9()`. It is faster than
 * {@link jumpBackHashSplitMix64}, but needs a well-mixed hash, which it uses as the first random word.
 *
 * @example
 * ```ts
 * import { xxh64 } from '@dsys/hash';
 * import { jumpBackHashXorshiftL7R9 } from '@dsys/hashring';
 *
 * const shard = jumpBackHashXorshiftL7R9(xxh64('user:42'), 16);
 * console.log(shard); // → 10
 * ```
 */
export function jumpBackHashXorshiftL7R9(hash: Hash64 | bigint, buckets: number): number {
  const lanes = lanesOf(hash);
  low = lanes[0]! | 0;
  high = lanes[1]! | 0;
  return lastJump(buckets, xorshiftL7R9);
}

/**
 * The latest random word and the SplitMix64 state. Sharing them between calls is safe because no user code runs during
 * a search.
 */
let low = 0;
let high = 0;
let stateLow = 0;
let stateHigh = 0;

function lastJump(buckets: number, next: () => void): number {
  checkBuckets(buckets);
  if (buckets === 1) return 0;

  const first = [low, high] as const;
  let coins = (low ^ high) & (0xffffffff >>> Math.clz32(buckets - 1));

  // Alternate between the two halves of the first random word. The parity of the remaining coin flips selects the next
  // half.
  let lane = parity(coins);
  while (coins !== 0) {
    const begin = 1 << (31 - Math.clz32(coins));
    const range = 2 * begin - 1;
    let bucket = begin + (first[lane]! & (begin - 1));
    while (bucket >= buckets) {
      next();
      bucket = low & range;
      if (bucket >= buckets) bucket = high & range;
    }

    if (bucket >= begin) return bucket;

    coins ^= begin;
    lane ^= 1;
  }

  return 0;
}

function parity(x: number): number {
  let y = x ^ (x >>> 16);
  y ^= y >>> 8;
  y ^= y >>> 4;
  return (0x6996 >>> (y & 15)) & 1;
}

/** SplitMix64 (Steele, Lea, Flood, 2014) with the constants of Stafford's Mix13, as in Java's `SplittableRandom`. */
function splitMix64(): void {
  const sum = (stateLow >>> 0) + 0x7f4a7c15;
  stateHigh = (stateHigh + 0x9e3779b9 + (sum > 0xffffffff ? 1 : 0)) | 0;
  stateLow = sum | 0;
  low = stateLow ^ ((stateLow >>> 30) | (stateHigh << 2));
  high = stateHigh ^ (stateHigh >>> 30);
  high = productHigh(low, high, 0x1ce4e5b9, 0xbf58476d);
  low = Math.imul(low, 0x1ce4e5b9);
  low ^= (low >>> 27) | (high << 5);
  high ^= high >>> 27;
  high = productHigh(low, high, 0x133111eb, 0x94d049bb);
  low = Math.imul(low, 0x133111eb);
  low ^= (low >>> 31) | (high << 1);
  high ^= high >>> 31;
}

/** A two-step xorshift generator (Marsaglia, 2003) that shifts left by 7 and then right by 9. */
function xorshiftL7R9(): void {
  high ^= (high << 7) | (low >>> 25);
  low ^= low << 7;
  low ^= (low >>> 9) | (high << 23);
  high ^= high >>> 9;
}

/**
 * JumpBackHash over a list of nodes. It works like {@link Jump}, but lookups take expected constant time.
 *
 * @example
 * ```ts
 * import { JumpBack } from '@dsys/hashring';
 *
 * const shard = JumpBack.of(['shard-0', 'shard-1', 'shard-2']).owner('user:42');
 * console.log(shard); // → shard-1
 * ```
 */
export class JumpBack<N extends NumberedNode = NumberedNode> extends Numbered<N> {
  /**
   * Creates a placement from an ordered list of nodes.
   *
   * @throws RingError `empty-ring` or `duplicate-node`.
   * @throws TypeError if a node has a weight.
   */
  static of(nodes: Iterable<string>): JumpBack<string>;
  static of<N extends NumberedNode>(nodes: Iterable<N>): JumpBack<N>;
  static of<N extends NumberedNode>(nodes: Iterable<N>): JumpBack<N> {
    checkOneArgument('JumpBack.of', arguments);
    return new JumpBack(numberedNodes(nodes));
  }

  private constructor(roster: Roster<N>) {
    super('jump-back', roster);
  }

  /** @internal */
  protected override bucketOf(hash: Hash64, buckets: number): number {
    return jumpBackHashSplitMix64(hash, buckets);
  }

  /**
   * Returns a new placement with the node appended.
   *
   * @throws RingError `duplicate-node` if the ID is already in use.
   */
  with<M extends NumberedNode>(node: M): JumpBack<N | M> {
    if (arguments.length > 1) checkOneArgument('with', arguments, WEIGHT_REMEDY);
    return new JumpBack(numberedNodes<N | M>([...this.roster.nodes, node]));
  }

  /**
   * Returns a new placement without the last node.
   *
   * @throws RingError `empty-ring` if it is the only node.
   */
  withoutLast(): JumpBack<N> {
    return new JumpBack(numberedNodes(this.roster.nodes.slice(0, -1)));
  }

  /** @internal */
  printedForm(): PrintedForm {
    return ['JumpBack', { nodes: this.roster.nodes }];
  }
}
