/** Ranges of keys: the longest prefix of a key says by which rule it is written, and how many nodes keep it. */
import { outOfRange, wrongType } from '@dsys/codec';
import { checkText } from './check-text.js';
import type { Placement, QuorumCluster } from './cluster.js';
import { MAX_COPIES, MAX_KEY_BYTES } from './codec/limits.js';

/**
 * The rule by which the keys of a range are written and read.
 *
 * - `siblings`: concurrent writes stand side by side until a client that has read them writes again;
 * - `newest`: the write with the latest time stays, others are lost;
 * - `linearizable`: reads and writes are as those of one copy, and need a majority of the key's home;
 * - `counter`, `set`, `map`: concurrent changes merge by themselves.
 */
export type ConflictPolicy = 'siblings' | 'last-write-wins' | 'newest' | 'linearizable' | CrdtType;

/** A conflict policy in its canonical spelling, which is hashed into frames and into the storage identity. */
export type Rule = Exclude<ConflictPolicy, 'last-write-wins'>;

/** The rules of values that merge by themselves. */
export type CrdtType = 'counter' | 'set' | 'map';

/** A range of keys that has a number of copies of its own. */
export interface PrefixConfig {
  /** Default `siblings`. */
  readonly rule?: ConflictPolicy;
  /** How many nodes keep each of its keys, up to 32, or all while there are fewer. Default: the cluster's `n`. */
  readonly n?: number;
}

/** A range with its defaults. It has `copies` only where they differ from the cluster's: equal settings give equal `rules`. */
export type PlacedRange = readonly [prefix: string, rule: Rule, copies?: number];

const MERGING: readonly Rule[] = ['counter', 'set', 'map'];
const RULES: readonly ConflictPolicy[] = ['siblings', 'last-write-wins', 'newest', 'linearizable', ...MERGING];

export const ruleOf = (placement: Placement, key: string): Rule => rangeOf(placement, key)?.[1] ?? 'siblings';

/** How many nodes of this ring keep the key: its N. */
export const copiesOf = (placement: Placement, key: string): number =>
  Math.min(rangeOf(placement, key)?.[2] ?? placement.copies, placement.ids.length);

function rangeOf({ ranges }: Placement, key: string): PlacedRange | null {
  for (const range of ranges) if (key.startsWith(range[0])) return range;
  return null;
}

export const isMerging = (rule: Rule): rule is CrdtType => MERGING.includes(rule);

/** The fewest and the most copies that any key has. */
export function spanOfCopies(
  copies: number,
  ranges: readonly PlacedRange[],
): Pick<Placement, 'leastCopies' | 'mostCopies'> {
  const all = new Set(ranges.map(([, , own = copies]) => own));
  // The range of all keys stands last, and leaves no key to the cluster's number.
  if (ranges.at(-1)?.[0] !== '') all.add(copies);
  return { leastCopies: Math.min(...all), mostCopies: Math.max(...all) };
}

/** Refuses to begin a store with fewer nodes than the copies that were asked for by name. */
export function checkNodesSuffice({ nodes, n, prefixes = {} }: QuorumCluster): void {
  if (n !== undefined) checkCopies('n', n, nodes.length);
  for (const [prefix, range] of Object.entries(prefixes))
    if (typeof range === 'object' && range.n !== undefined) checkCopies(`${optionOf(prefix)}.n`, range.n, nodes.length);
}

/** Fills in the defaults, and sorts the longest prefix first. Throws `RangeError` or `TypeError` naming the range. */
export function rangesOf(
  ranges: Readonly<Record<string, ConflictPolicy | PrefixConfig>>,
  copies: number,
): PlacedRange[] {
  if (typeof ranges !== 'object' || ranges === null || Array.isArray(ranges))
    throw wrongType('prefixes', 'rules by prefix', ranges);
  const placed = Object.entries(ranges).map(([prefix, range]) => checkRange(prefix, range, copies));
  return placed.sort(([a], [b]) => b.length - a.length || (a < b ? -1 : 1));
}

function checkRange(prefix: string, range: ConflictPolicy | PrefixConfig, copies: number): PlacedRange {
  if (prefix !== '') checkText('prefixes', prefix, MAX_KEY_BYTES);
  const option = optionOf(prefix);
  if (typeof range !== 'object' || range === null) return [prefix, checkRule(option, range)];
  const { rule: policy = 'siblings', n = copies, ...others } = range;
  // Ranges are fixed for good, so a misspelt field could never be mended.
  if (Object.keys(others).length > 0) throw outOfRange(option, '{ rule?, n? }', Object.keys(others).join());
  const rule = checkRule(`${option}.rule`, policy);
  checkCopies(`${option}.n`, n, MAX_COPIES);
  return n === copies ? [prefix, rule] : [prefix, rule, n];
}

const optionOf = (prefix: string): string => `prefixes[${JSON.stringify(prefix)}]`;

function checkRule(option: string, rule: ConflictPolicy): Rule {
  if (!RULES.includes(rule)) throw outOfRange(option, RULES.join(', '), rule);
  return rule === 'last-write-wins' ? 'newest' : rule;
}

export function checkCopies(option: string, copies: number, most: number): void {
  if (typeof copies !== 'number') throw wrongType(option, 'a number', copies);
  if (!Number.isInteger(copies) || copies < 1 || copies > most) throw outOfRange(option, `1..${most}`, copies);
}
