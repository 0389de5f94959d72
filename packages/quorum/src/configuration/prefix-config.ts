/** Per-prefix configuration. The longest matching prefix determines a key's conflict policy and replication factor. */
import { type OptionNames, outOfRange, wrongType } from '@dsys/codec';
import { MAX_COPIES, MAX_KEY_BYTES } from '../codec/limits.ts';
import { checkText } from './check-text.ts';
import type { Placement, QuorumCluster } from './cluster.ts';
import { checkOptions } from './option-names.ts';

/**
 * How concurrent writes to a key are resolved.
 *
 * - `siblings`: all values are kept until a client that has read them replaces them.
 * - `last-write-wins`: the write with the highest timestamp is kept, and the others are discarded. `newest` is a
 *   synonym, and the spelling in logs and backups.
 * - `linearizable`: the key behaves like a single copy. Every request needs a majority of its replicas.
 * - `counter`, `set`, `map`: the value is a CRDT, and concurrent updates are merged.
 */
export type ConflictPolicy = 'siblings' | 'last-write-wins' | 'newest' | 'linearizable' | CrdtType;

/** A conflict policy in its canonical spelling, which is hashed into frames and into the storage identity. */
export type Rule = Exclude<ConflictPolicy, 'last-write-wins'>;

/** The supported conflict-free replicated data types (CRDTs). */
export type CrdtType = 'counter' | 'set' | 'map';

/** Configuration of the keys under one prefix. */
export interface PrefixConfig {
  /**
   * Conflict policy.
   *
   * @defaultValue `'siblings'`
   */
  readonly rule?: ConflictPolicy;
  /**
   * Replication factor, at most 32. While the cluster has fewer nodes, every node is a replica.
   *
   * @defaultValue the cluster's `n`
   */
  readonly n?: number;
}

/**
 * A normalized prefix configuration. `copies` is present only if it differs from the cluster's `n`, so that equivalent
 * settings have the same hash.
 */
export type ResolvedPrefixConfig = readonly [
  prefix: string,
  rule: Exclude<ConflictPolicy, 'last-write-wins'>,
  copies?: number,
];

const PREFIX_OPTION_NAMES: OptionNames<PrefixConfig> = { rule: true, n: true };
const MERGING: readonly Rule[] = ['counter', 'set', 'map'];
const RULES: readonly ConflictPolicy[] = ['siblings', 'last-write-wins', 'newest', 'linearizable', ...MERGING];

/** Returns the key's conflict policy. */
export const ruleOf = (placement: Placement, key: string): Rule => rangeOf(placement, key)?.[1] ?? 'siblings';

/** Returns the key's replication factor N, capped by the size of the ring. */
export const copiesOf = (placement: Placement, key: string): number =>
  Math.min(rangeOf(placement, key)?.[2] ?? placement.copies, placement.ids.length);

function rangeOf({ ranges }: Placement, key: string): ResolvedPrefixConfig | null {
  for (const range of ranges) if (key.startsWith(range[0])) return range;
  return null;
}

/** Whether the rule is a CRDT type. */
export const isCrdt = (rule: Rule): rule is CrdtType => MERGING.includes(rule);

/** Returns the lowest and highest replication factor of any key. */
export function spanOfCopies(
  copies: number,
  ranges: readonly ResolvedPrefixConfig[],
): Pick<Placement, 'minCopies' | 'maxCopies'> {
  const all = new Set(ranges.map(([, , own = copies]) => own));
  // The empty prefix sorts last. It matches every key, so the cluster's `n` then applies to none.
  if (ranges.at(-1)?.[0] !== '') all.add(copies);
  return { minCopies: Math.min(...all), maxCopies: Math.max(...all) };
}

/** Throws if an explicit replication factor exceeds the number of initial members. */
export function checkNodesSuffice({ nodes, n, prefixes = {} }: QuorumCluster): void {
  if (n !== undefined) checkCopies('n', n, nodes.length);
  for (const [prefix, range] of Object.entries(prefixes)) {
    if (typeof range === 'object' && range.n !== undefined) checkCopies(`${optionOf(prefix)}.n`, range.n, nodes.length);
  }
}

/** Validates and normalizes the prefixes, longest first. Throws a `RangeError` or `TypeError` that names the prefix. */
export function rangesOf(
  ranges: Readonly<Record<string, ConflictPolicy | PrefixConfig>>,
  copies: number,
): ResolvedPrefixConfig[] {
  if (typeof ranges !== 'object' || ranges === null || Array.isArray(ranges)) {
    throw wrongType('prefixes', 'an object that maps prefixes to rules', ranges);
  }
  return sortedRanges(Object.entries(ranges).map(([prefix, range]) => checkRange(prefix, range, copies)));
}

/** Sorts prefixes in place, longest first. */
export const sortedRanges = (ranges: ResolvedPrefixConfig[]): ResolvedPrefixConfig[] =>
  ranges.sort(([a], [b]) => b.length - a.length || (a < b ? -1 : 1));

/** Whether adding `prefix` would change the key's rule, because it is longer than the prefix that matches now. */
export const isGovernedBy = (placement: Placement, [prefix]: ResolvedPrefixConfig, key: string): boolean =>
  key.startsWith(prefix) && prefix.length > (rangeOf(placement, key)?.[0].length ?? -1);

function checkRange(prefix: string, range: ConflictPolicy | PrefixConfig, copies: number): ResolvedPrefixConfig {
  if (prefix !== '') checkText('prefixes', prefix, MAX_KEY_BYTES);
  const option = optionOf(prefix);
  if (typeof range !== 'object' || range === null) return [prefix, checkRule(option, range)];
  const { rule: policy = 'siblings', n = copies } = checkOptions(option, range, PREFIX_OPTION_NAMES);
  const rule = checkRule(`${option}.rule`, policy);
  checkCopies(`${option}.n`, n, MAX_COPIES);
  return n === copies ? [prefix, rule] : [prefix, rule, n];
}

const optionOf = (prefix: string): string => `prefixes[${JSON.stringify(prefix)}]`;

function checkRule(option: string, rule: ConflictPolicy): Rule {
  if (!RULES.includes(rule)) throw outOfRange(option, RULES.join(', '), rule);
  return rule === 'last-write-wins' ? 'newest' : rule;
}

/** Throws unless `copies` is an integer from 1 to `max`. */
export function checkCopies(option: string, copies: number, max: number): void {
  if (typeof copies !== 'number') throw wrongType(option, 'a number', copies);
  if (!Number.isInteger(copies) || copies < 1 || copies > max) throw outOfRange(option, `1..${max}`, copies);
}
