/**
 * A coin that all nodes see alike and nobody sees early: Rabin, *Randomized Byzantine Generals* (1983), §3. A dealer flips the
 * coins beforehand and splits each into shares (Shamir, *How to Share a Secret*, 1979). A coin is the constant of a polynomial
 * of degree f over the integers modulo a prime; node i has its value at i + 1:
 *
 *     f shares        tell nothing: through them and either coin there is a polynomial
 *     f + 1 shares    give the polynomial, and so the coin
 *
 * A liar could open a coin wrongly with an invented share. So each share comes with a tag for every other node, a · share + b,
 * and each node has the a and b of the tags that it will be shown. A guess is right once in 67 million.
 */
import { type OptionNames, resolveOptions, wrongType } from '@dsys/codec';
import type { Bit } from './ben-or.js';
import { checkInteger, MOST_NODES } from './checked.js';

const OPTION_NAMES: OptionNames<DealOptions> = { nodes: true, traitors: true, rounds: true, random: true };

/** The largest prime below 2^26: products of two numbers below it are exact. */
const PRIME = 67_108_859;

/** A share of one coin and its tags, one for each node. */
export interface CoinShare {
  readonly share: number;
  readonly tags: readonly number[];
}

/** The part of one node: its shares, and the keys of the tags that others will show it. By round, from 1; plain data, and secret. */
export interface CoinShares {
  /** The number of liars that the coins were dealt for. */
  readonly traitors: number;
  readonly shares: readonly CoinShare[];
  readonly keys: readonly (readonly (readonly [a: number, b: number])[])[];
}

/** The coins of one agreement. They are used once. */
export interface DealOptions {
  readonly nodes: number;
  /** The number of liars: one share more opens a coin. */
  readonly traitors: number;
  /** The number of coins, 1..1,000. Default 64: a chance of 2^−64 that an agreement needs more. */
  readonly rounds?: number;
  /** An integer 0..limit−1, each as likely; `randomInt` of `node:crypto`. Coins that liars can guess protect nothing. */
  readonly random: (limit: number) => number;
}

const modulo = (value: number): number => ((value % PRIME) + PRIME) % PRIME;

/** Deals the coins of one agreement: a hand for each node, in order. Memory grows with nodes² · rounds. Throws `RangeError`. */
export function dealCoins(options: DealOptions): CoinShares[] {
  const { nodes, traitors, rounds = 64, random } = resolveOptions('dealCoins', options, OPTION_NAMES);
  checkInteger('nodes', nodes, 1, MOST_NODES);
  checkInteger('traitors', traitors, 0, nodes - 1);
  checkInteger('rounds', rounds, 1, 1000);
  if (typeof random !== 'function') throw wrongType('random', 'a function', random);
  const draw = (limit: number): number => checkInteger('the result of random', random(limit), 0, limit - 1);
  const players = Array.from({ length: nodes }, (_, i) => i);
  const hands = players.map(() => ({
    traitors,
    shares: [] as CoinShare[],
    keys: [] as (readonly [number, number])[][],
  }));
  for (let round = 0; round < rounds; round++) {
    const polynomial = [draw(2), ...Array.from({ length: traitors }, () => draw(PRIME))];
    const keys = players.map(() => players.map(() => [draw(PRIME), draw(PRIME)] as const));
    for (const [i, hand] of hands.entries()) {
      const share = polynomial.reduceRight((sum, factor) => modulo(sum * (i + 1) + factor), 0);
      hand.shares.push({ share, tags: players.map((to) => tagOf(share, keys[to]![i]!)) });
      hand.keys.push(keys[i]!);
    }
  }
  return hands;
}

const tagOf = (share: number, [a, b]: readonly [number, number]): number => modulo(modulo(a * share) + b);

/** Whether node `from` was really dealt this share of the coin of a round, as far as node `me` can tell. */
export function isDealt({ keys }: CoinShares, round: number, me: number, from: number, shown: CoinShare): boolean {
  const key = keys[round - 1]?.[from];
  return key !== undefined && tagOf(shown.share, key) === shown.tags[me];
}

/** The coin, from f + 1 shares by node: the polynomial's value at 0 (Lagrange). */
export function openCoin(shares: ReadonlyMap<number, number>): Bit {
  let coin = 0;
  for (const [i, share] of shares) {
    let [above, below] = [1, 1];
    for (const j of shares.keys())
      if (j !== i) {
        above = modulo(above * (j + 1));
        below = modulo(below * modulo(j - i));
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
