/**
 * A pseudorandom number generator whose state is four 32-bit words, so a core can hold it, store it and copy it with `{
 * ...random }`. Drawing changes the state in place. It is not cryptographically secure.
 *
 * The algorithm is `sfc32` (Chris Doty-Humphrey, PractRand). Its counter guarantees a period of at least 2^32 for every
 * seed.
 *
 *     t = a + b + counter++;   a = b ^ b >>> 9;   b = c + (c << 3);   c = rotl(c, 21) + t;   draw t
 *
 * Replicated commands draw from it, so a change to its output changes how old logs replay. `@dsys/core` exports
 * the same functions.
 *
 * @module
 */
import { assert } from './assert.ts';
import { outOfRange } from './bad-option.ts';

/**
 * The state of an sfc32 generator: four unsigned 32-bit words. Copy it with `{ ...random }`. It is not
 * cryptographically secure.
 */
export interface Random {
  /** The first state word. */
  a: number;
  /** The second state word. */
  b: number;
  /** The third state word. */
  c: number;
  /** Increases by one with each draw. */
  counter: number;
}

/**
 * Creates a deterministic generator.
 *
 * @param seed - An integer from 0 to 2^53 − 1.
 * @throws RangeError for any other seed.
 * @example
 * ```ts
 * import { nextUint32, seededRandom } from '@dsys/codec/random';
 *
 * console.log(nextUint32(seededRandom(42))); // → 1251167922
 * ```
 */
export function seededRandom(seed: number): Random {
  if (!Number.isSafeInteger(seed) || seed < 0) throw outOfRange('seed', 'an integer 0..2^53-1', seed);
  return warm(0, seed >>> 0, Math.floor(seed / 2 ** 32));
}

/**
 * Derives an independent generator without changing the parent. The same parent state and label produce the same child.
 * With one child per concern, a simulation can add a new kind of fault without changing its other random choices.
 *
 * @example
 * ```ts
 * import { seededRandom, split } from '@dsys/codec/random';
 *
 * const root = seededRandom(42);
 * const [network, disk] = [split(root, 'network'), split(root, 'disk')];
 * ```
 */
export function split(parent: Random, label: string): Random {
  const name = hashLabel(label);
  return warm(
    mix(parent.a ^ name),
    mix(parent.b + Math.imul(name, 0x9e3779b1)),
    mix(parent.c ^ mix(name + parent.counter)),
  );
}

/**
 * Draws a uniform integer from 0 to 2^32 − 1.
 *
 * @example
 * ```ts
 * import { nextUint32, seededRandom } from '@dsys/codec/random';
 *
 * const word = nextUint32(seededRandom(1));
 * ```
 */
export function nextUint32(random: Random): number {
  const t = (random.a + random.b + random.counter) | 0;
  random.counter = (random.counter + 1) >>> 0;
  random.a = (random.b ^ (random.b >>> 9)) >>> 0;
  random.b = (random.c + (random.c << 3)) >>> 0;
  random.c = (((random.c << 21) | (random.c >>> 11)) + t) >>> 0;
  return t >>> 0;
}

/**
 * Draws a uniform integer from 0 to `limit` − 1. `limit` must be an integer from 1 to 2^32.
 *
 * @example
 * ```ts
 * import { below, seededRandom } from '@dsys/codec/random';
 *
 * const shard = below(seededRandom(1), 16);
 * ```
 */
export function below(random: Random, limit: number): number {
  assert(Number.isInteger(limit) && limit >= 1 && limit <= 2 ** 32, 'limit must be an integer 1..2^32');
  // Rejection sampling avoids modulo bias. The expression computes 2^32 % limit in 32-bit arithmetic, because a
  // floating-point remainder takes three times as long.
  const unbiasedLimit = 2 ** 32 - ((-limit >>> 0) % limit);
  let draw = nextUint32(random);
  while (draw >= unbiasedLimit) draw = nextUint32(random);
  return draw % limit;
}

/**
 * Draws a uniform integer from `min` to `max`, inclusive. The range may contain at most 2^32 values.
 *
 * @example
 * ```ts
 * import { between, seededRandom } from '@dsys/codec/random';
 *
 * const electionTimeoutMs = between(seededRandom(1), 150, 300);
 * ```
 */
export const between = (random: Random, min: number, max: number): number => min + below(random, max - min + 1);

/**
 * Draws a uniform number in [0, 1), with a resolution of 2^−53.
 *
 * @example
 * ```ts
 * import { seededRandom, unit } from '@dsys/codec/random';
 *
 * const jitterMs = 50 * unit(seededRandom(1));
 * ```
 */
export function unit(random: Random): number {
  const high = nextUint32(random) >>> 5;
  return (high * 2 ** 26 + (nextUint32(random) >>> 6)) / 2 ** 53;
}

/**
 * Returns true with the given probability. It also draws for 0 and 1, so that changing a probability does not shift
 * later draws.
 *
 * @example
 * ```ts
 * import { chance, seededRandom } from '@dsys/codec/random';
 *
 * const isDropped = chance(seededRandom(1), 0.05);
 * ```
 */
export const chance = (random: Random, probability: number): boolean => unit(random) < probability;

/**
 * Returns a uniformly chosen item of a non-empty array.
 *
 * @example
 * ```ts
 * import { pick, seededRandom } from '@dsys/codec/random';
 *
 * const peer = pick(seededRandom(1), ['n1', 'n2', 'n3']);
 * ```
 */
export function pick<T>(random: Random, items: readonly T[]): T {
  assert(items.length > 0, 'items must not be empty');
  return items[below(random, items.length)]!;
}

/**
 * Shuffles the array in place (Fisher–Yates), and returns it.
 *
 * @example
 * ```ts
 * import { seededRandom, shuffle } from '@dsys/codec/random';
 *
 * const order = shuffle(seededRandom(1), ['n1', 'n2', 'n3']);
 * ```
 */
export function shuffle<T>(random: Random, items: T[]): T[] {
  for (let i = items.length - 1; i > 0; i--) {
    const j = below(random, i + 1);
    [items[i], items[j]] = [items[j]!, items[i]!];
  }
  return items;
}

const WARM_UP = 15;

function warm(a: number, b: number, c: number): Random {
  const random: Random = { a: a >>> 0, b: b >>> 0, c: c >>> 0, counter: 1 };
  for (let i = 0; i < WARM_UP; i++) nextUint32(random);
  return random;
}

/** FNV-1a over UTF-16 units: labels are short, and only need to differ. */
function hashLabel(label: string): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < label.length; i++) hash = Math.imul(hash ^ label.charCodeAt(i), 0x01000193);
  return mix(hash);
}

/** MurmurHash3's finalizer: each input bit flips about half of the output bits. */
function mix(word: number): number {
  let h = word;
  h = Math.imul(h ^ (h >>> 16), 0x85ebca6b);
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35);
  return (h ^ (h >>> 16)) >>> 0;
}
