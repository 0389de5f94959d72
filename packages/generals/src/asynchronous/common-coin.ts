/**
 * A common coin with a trusted dealer: Rabin, *Randomized Byzantine Generals* (1983), §3. The dealer flips the coins in
 * advance and splits each into shares (Shamir, *How to Share a Secret*, 1979). A coin is the constant term of a
 * polynomial of degree f over a prime field, and node i holds its value at i + 1. Any f shares reveal nothing, and f +
 * 1 shares determine the coin.
 *
 * To prevent forged shares, each share carries a tag a · share + b for every receiver, and only that receiver knows a
 * and b. A forgery succeeds with a probability of 1 in 67 million.
 */
import { integerWithin, type OptionNames, resolveOptions, wrongType } from '@dsys/codec';
import { MAX_NODES } from '../validation.ts';
import type { Bit } from './ben-or.ts';

const OPTION_NAMES: OptionNames<DealOptions> = { nodes: true, traitors: true, rounds: true, random: true };

/** The largest prime below 2^26: products of two numbers below it are exact. */
const PRIME = 67_108_859;

/** A share of one coin and its tags, one for each node. */
export interface CoinShare {
  readonly share: number;
  readonly tags: readonly number[];
}

/** One node's secret coin shares and verification keys, as plain data. Index 0 is round 1. */
export interface CoinShares {
  /** Number of Byzantine nodes that the coins were dealt for. */
  readonly traitors: number;
  readonly shares: readonly CoinShare[];
  readonly keys: readonly (readonly (readonly [a: number, b: number])[])[];
}

/** Options of {@link dealCoins}. */
export interface DealOptions {
  /** Number of nodes, from 1 to 64. */
  readonly nodes: number;
  /** Number of Byzantine nodes (f). Any f + 1 shares reveal a coin. */
  readonly traitors: number;
  /**
   * Number of coins, from 1 to 1,000. The probability that an agreement needs more falls exponentially.
   *
   * @defaultValue 64
   */
  readonly rounds?: number;
  /**
   * Returns a uniformly random integer below `limit`. It must be unpredictable, like `randomInt` from `node:crypto`.
   */
  readonly random: (limit: number) => number;
}

const modulo = (value: number): number => ((value % PRIME) + PRIME) % PRIME;

/**
 * Deals the common coins for one agreement, and returns each node's shares in node order. Memory use is O(nodes² ·
 * rounds).
 *
 * @throws TypeError or RangeError if an option is invalid.
 * @example
 * ```ts
 * import { randomInt } from 'node:crypto';
 * import { dealCoins } from '@dsys/generals';
 *
 * const shares = dealCoins({ nodes: 4, traitors: 1, random: (limit) => randomInt(limit) });
 * ```
 */
export function dealCoins(options: DealOptions): CoinShares[] {
  const { nodes, traitors, rounds = 64, random } = resolveOptions('dealCoins', options, OPTION_NAMES);
  integerWithin('nodes', nodes, 1, MAX_NODES);
  integerWithin('traitors', traitors, 0, nodes - 1);
  integerWithin('rounds', rounds, 1, 1000);
  if (typeof random !== 'function') throw wrongType('random', 'a function', random);

  const draw = (limit: number): number => integerWithin('the result of random', random(limit), 0, limit - 1);
  const players = Array.from({ length: nodes }, (_, i) => i);
  const dealt = players.map(() => ({
    traitors,
    shares: [] as CoinShare[],
    keys: [] as (readonly [number, number])[][],
  }));

  for (let round = 0; round < rounds; round++) {
    const polynomial = [draw(2), ...Array.from({ length: traitors }, () => draw(PRIME))];
    const keys = players.map(() => players.map(() => [draw(PRIME), draw(PRIME)] as const));
    for (const [i, playerShares] of dealt.entries()) {
      const share = polynomial.reduceRight((sum, factor) => modulo(sum * (i + 1) + factor), 0);
      playerShares.shares.push({ share, tags: players.map((to) => tagOf(share, keys[to]![i]!)) });
      playerShares.keys.push(keys[i]!);
    }
  }

  return dealt;
}

const tagOf = (share: number, [a, b]: readonly [number, number]): number => modulo(modulo(a * share) + b);

/** Verifies, as node `me`, the share that node `from` sent for a round. */
export function isDealt({ keys }: CoinShares, round: number, me: number, from: number, shown: CoinShare): boolean {
  const key = keys[round - 1]?.[from];
  return key !== undefined && tagOf(shown.share, key) === shown.tags[me];
}

/** Reconstructs the coin from f + 1 shares by Lagrange interpolation at 0. */
export function openCoin(shares: ReadonlyMap<number, number>): Bit {
  let coin = 0;
  for (const [i, share] of shares) {
    let [above, below] = [1, 1];
    for (const j of shares.keys()) {
      if (j !== i) {
        above = modulo(above * (j + 1));
        below = modulo(below * modulo(j - i));
      }
    }
    coin = modulo(coin + modulo(share * modulo(above * inverse(below))));
  }
  return coin === 0 ? 0 : 1;
}

/** 1 / value, as value^(PRIME − 2). */
function inverse(value: number): number {
  let result = 1;
  for (let [base, exponent] = [value, PRIME - 2]; exponent > 0; exponent = Math.floor(exponent / 2)) {
    if (exponent % 2 === 1) result = modulo(result * base);
    base = modulo(base * base);
  }
  return result;
}
