/** The state of a HyperLogLog, and the functions that insert hashes and merge states. */
import { HllError } from '../errors.ts';
import { rankOf, rankOfToken, tokenOf } from './rank.ts';
import { NONE, Registers } from './registers.ts';
import { estimateFromTokens, exactCapacity, Hashes, Tokens, tokenCapacity } from './sparse.ts';

/** How hashes are computed: by the sketch with XXH64 and seed 0 (`'xxh64'`), or by the caller (`'other'`). */
export type HashSource = 'xxh64' | 'other';

/** The state of a sketch. Exactly one of `hashes`, `tokens` and `registers` is not null. */
export interface Parts {
  precision: number;
  readonly hash: HashSource;
  hashes: Hashes | null;
  tokens: Tokens | null;
  registers: Registers | null;
}

/** Creates an empty state. */
export function emptyParts(precision: number, hash: HashSource): Parts {
  const capacity = exactCapacity(precision);
  if (capacity > 0) return { precision, hash, hashes: new Hashes(capacity), tokens: null, registers: null };
  const registers = new Registers(precision);
  registers.martingale = 0;
  return { precision, hash, hashes: null, tokens: null, registers };
}

/** Adds one hash. Returns false when nothing changed. */
export function insert(parts: Parts, low: number, high: number): boolean {
  const { registers, precision } = parts;
  if (registers !== null) return registers.raise(high >>> (32 - precision), rankOf(low, high, precision));
  return insertSmall(parts, low >>> 0, high >>> 0);
}

/** Adds `count` hashes. Each hash is a pair of 32-bit values, low half first. */
export function insertAll(parts: Parts, lanes: Uint32Array, count: number): void {
  let done = 0;
  for (; done < count && parts.registers === null; done++) insertSmall(parts, lanes[2 * done]!, lanes[2 * done + 1]!);
  if (done < count) parts.registers!.raiseAll(done === 0 ? lanes : lanes.subarray(2 * done), count - done);
}

function insertSmall(parts: Parts, low: number, high: number): boolean {
  const { hashes, tokens, precision } = parts;
  if (hashes !== null) {
    if (hashes.has(low, high)) return false;
    if (hashes.count < exactCapacity(precision)) {
      hashes.push(low, high);
      return true;
    }
    toTokens(parts);
    return insert(parts, low, high);
  }

  const token = tokenOf(low, high);
  if (tokens!.count < tokenCapacity(precision)) return tokens!.add(token);
  if (tokens!.has(token)) return false;

  // Initialize the martingale with the nearly exact sparse estimate. It tracks every later insertion.
  toRegisters(parts, estimateFromTokens(tokens!.count));
  return insert(parts, low, high);
}

/** Converts full hashes to tokens, or directly to registers if the precision is too low for a sparse representation. */
function toTokens(parts: Parts): void {
  const { lanes, count } = parts.hashes!;
  parts.tokens = new Tokens();
  for (let i = 0; i < 2 * count; i += 2) parts.tokens.add(tokenOf(lanes[i]!, lanes[i + 1]!));
  parts.hashes = null;
  if (tokenCapacity(parts.precision) < count) toRegisters(parts, count);
}

function toRegisters(parts: Parts, martingale: number): void {
  const registers = registersOf(parts);
  registers.martingale = martingale;
  parts.registers = registers;
  parts.hashes = parts.tokens = null;
}

/**
 * Returns the registers of a dense sketch. For an exact or sparse sketch, builds new registers without a martingale.
 */
export function registersOf({ hashes, tokens, registers, precision }: Parts): Registers {
  if (registers !== null) return registers;
  const made = new Registers(precision);
  if (hashes !== null) made.raiseAll(hashes.lanes, hashes.count);
  tokens?.raiseInto(made);
  return made;
}

/** Whether the state has no items. */
export function isEmpty({ hashes, tokens, registers }: Parts): boolean {
  if (registers !== null) return registers.bytes.subarray(0, -1).every((byte) => byte === 0);
  return (hashes ?? tokens)!.count === 0;
}

/** Merges `from` into `parts` at the lower of the two precisions. `from` is unchanged. */
export function join(parts: Parts, from: Parts): void {
  if (from.hash !== parts.hash) {
    throw new HllError(
      'different-dialects',
      `both sketches must have the same hash option, got ${parts.hash} and ${from.hash}`,
    );
  }

  // An empty sketch adds no items, so it doesn't invalidate the martingale.
  if (isEmpty(from)) return lower(parts, from.precision);

  if (isEmpty(parts)) {
    const copied = copyParts(from);
    lower(copied, parts.precision);
    Object.assign(parts, copied);
    return;
  }

  lower(parts, from.precision);
  joinFilled(parts, from);

  // A merge invalidates the martingale, because it would depend on the order of the two streams and count shared items
  // twice.
  if (parts.registers !== null) parts.registers.martingale = NONE;
}

/** Adds all items of `from`, which has at least the precision of `parts`. */
function joinFilled(parts: Parts, from: Parts): void {
  const { hashes, tokens, registers } = from;
  if (hashes !== null) {
    insertAll(parts, hashes.lanes, hashes.count);
    return;
  }

  if (tokens !== null) {
    if (parts.hashes !== null) toTokens(parts);
    parts.tokens?.widen(tokens.table.length);
    for (const slot of tokens.table) if (slot !== 0) insertToken(parts, ~slot >>> 0);
    return;
  }

  if (parts.registers === null) toRegisters(parts, NONE);
  foldInto(parts.registers!, registers!);
}

function insertToken(parts: Parts, token: number): void {
  const { tokens, precision } = parts;
  if (tokens !== null) {
    // Look up the token first, because `add` may grow the table even for a duplicate.
    if (tokens.has(token)) return;
    if (tokens.count < tokenCapacity(precision)) {
      tokens.add(token);
      return;
    }
    toRegisters(parts, NONE);
  }
  parts.registers!.raise(token >>> (32 - precision), rankOfToken(token, precision));
}

/**
 * Reduces the state to `precision` if its precision is higher. Apart from the martingale, the result equals a state
 * that was built at the lower precision.
 */
export function lower(parts: Parts, precision: number): void {
  if (precision >= parts.precision) return;
  const from = { ...parts };
  Object.assign(parts, emptyParts(precision, parts.hash));
  joinFilled(parts, from);
  if (parts.registers !== null) parts.registers.martingale = NONE;
}

/**
 * Merges in registers of an equal or higher precision. The extra index bits of the higher precision become the leading
 * bits of the rank. If any of them is set, the first set bit determines the rank; if all are 0, their number is added
 * to the old rank.
 */
function foldInto(into: Registers, from: Registers): void {
  const more = from.precision - into.precision;
  if (more === 0) return into.unite(from);
  into.own();
  const m = 2 ** from.precision;
  for (let index = 0; index < m; index++) {
    const rank = from.get(index);
    if (rank === 0) continue;
    const rest = index & (2 ** more - 1);
    into.raise(index >>> more, rest === 0 ? more + rank : Math.clz32(rest) - 32 + more + 1);
  }
}

/** Returns a deep copy. */
export function copyParts({ precision, hash, hashes, tokens, registers }: Parts): Parts {
  const parts: Parts = { precision, hash, hashes: null, tokens: null, registers: registers?.clone() ?? null };
  if (hashes !== null) {
    parts.hashes = new Hashes(exactCapacity(precision));
    parts.hashes.lanes.set(hashes.lanes);
    parts.hashes.count = hashes.count;
  }

  if (tokens !== null) {
    parts.tokens = new Tokens();
    parts.tokens.table = tokens.table.slice();
    parts.tokens.count = tokens.count;
  }
  return parts;
}
