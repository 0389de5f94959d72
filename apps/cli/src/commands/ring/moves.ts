import type { MigrationPlan, PlanRange } from '@dsys/hashring';
import type { KeySource, KeysRead } from '../../shared/keys.ts';
import { expectedShares, type Placed } from './placements.ts';

/**
 * The `summary` of a change in `--json`. Shares are of the whole key space, 0..1. Fields are added, never removed or
 * changed.
 */
export interface Summary {
  /**
   * Share of the keys that must be copied or dropped somewhere. For a strategy without ranges, it is a share of the
   * counted keys.
   */
  readonly moved: number;
  /** Share of the keys that must be copied. A key that is copied to two nodes counts twice. */
  readonly copied: number;
  /** The minimum share that must be copied for the nodes to reach their final shares. */
  readonly leastCopied: number;
  /** The share that an ideally even placement would move; null with replicas. */
  readonly movedByWeights: number | null;
  /** The share that each node copies to another, greatest first. Keys and bytes are there when keys were counted. */
  readonly flows: readonly Flow[];
  readonly keys: CountedKeys | null;
}

export interface Flow {
  readonly from: string;
  readonly to: string;
  readonly share: number;
  readonly keys?: number;
  readonly bytes?: number;
}

export interface CountedKeys {
  readonly source: string;
  readonly count: number;
  readonly emptyLines: number;
  readonly moved: number;
  readonly bytes?: number;
  readonly bytesMoved?: number;
}

/** A change, counted. */
export interface Moves {
  readonly summary: Summary;
  /** The ranges, largest first; empty when the strategy has none. */
  readonly ranges: readonly CountedRange[];
}

export interface CountedRange {
  readonly range: PlanRange;
  readonly share: number;
  readonly keys: number;
}

const CIRCLE = 2 ** 32;

/** Counts keys, and their bytes where they are known. */
class Tally {
  keys = 0;
  bytes = 0;

  add(bytes: number): void {
    this.keys++;
    this.bytes += bytes;
  }
}

/** Counts the moves of a plan, and the moving keys of a source. */
export async function planMoves(
  before: Placed,
  after: Placed,
  plan: MigrationPlan,
  source: KeySource | undefined,
): Promise<Moves> {
  const all = new Tally();
  const perRange = new Map<PlanRange, Tally>();
  let sized = false;
  const read = await source?.each(({ keys, sizes }) => {
    sized = sizes !== undefined;
    for (let i = 0; i < keys.length; i++) {
      const bytes = sizes?.[i] ?? 0;
      all.add(bytes);
      const range = plan.moves(keys[i]!);
      if (range === undefined) continue;
      let tally = perRange.get(range);
      if (tally === undefined) perRange.set(range, (tally = new Tally()));
      tally.add(bytes);
    }
  });

  const counted = read === undefined || read.count === 0 ? undefined : read;

  const flows = new Flows();
  const moved = new Tally();
  for (const range of plan.ranges) {
    const { keys, bytes } = perRange.get(range) ?? new Tally();
    moved.keys += keys;
    moved.bytes += bytes;
    for (const { from, to } of range.copies) flows.add(from, to, (range.end - range.start) / CIRCLE, keys, bytes);
  }

  const summary: Summary = {
    moved: plan.moved,
    copied: flows.copied,
    leastCopied: flows.leastCopied,
    movedByWeights: plan.replicas === 1 ? movedByWeights(before, after) : null,
    flows: flows.list(counted !== undefined, counted !== undefined && sized),
    keys: counted === undefined ? null : keysOf(source!, counted, all, moved, sized),
  };

  const ranges = plan.ranges
    .map((range) => ({ range, share: (range.end - range.start) / CIRCLE, keys: perRange.get(range)?.keys ?? 0 }))
    .sort((a, b) => b.share - a.share || a.range.start - b.range.start);
  return { summary, ranges };
}

/** Counts the moving keys of a source, for placements without ranges. Undefined when the source had no keys. */
export async function sampledMoves(before: Placed, after: Placed, source: KeySource): Promise<Moves | undefined> {
  const all = new Tally();
  const moved = new Tally();
  const perFlow = new Map<number, Tally>();
  const width = after.members.length;
  let sized = false;

  // Owners are compared by id, since the two placements number their nodes differently.
  const ids = before.members.map(({ id }) => id);
  const idsAfter = after.members.map(({ id }) => id);
  const read = await source.each(({ keys, sizes }) => {
    sized = sizes !== undefined;
    for (let i = 0; i < keys.length; i++) {
      const bytes = sizes?.[i] ?? 0;
      all.add(bytes);
      const from = before.ownerIndex(keys[i]!);
      const to = after.ownerIndex(keys[i]!);
      if (ids[from] === idsAfter[to]) continue;
      moved.add(bytes);
      const pair = from * width + to;
      let tally = perFlow.get(pair);
      if (tally === undefined) perFlow.set(pair, (tally = new Tally()));
      tally.add(bytes);
    }
  });
  if (read.count === 0) return undefined;

  const flows = new Flows();
  for (const [pair, { keys, bytes }] of perFlow) {
    flows.add(ids[Math.floor(pair / width)]!, idsAfter[pair % width]!, keys / all.keys, keys, bytes);
  }

  const summary: Summary = {
    moved: moved.keys / all.keys,
    copied: flows.copied,
    leastCopied: flows.leastCopied,
    movedByWeights: movedByWeights(before, after),
    flows: flows.list(true, sized),
    keys: keysOf(source, read, all, moved, sized),
  };
  return { summary, ranges: [] };
}

function keysOf(source: KeySource, read: KeysRead, all: Tally, moved: Tally, sized: boolean): CountedKeys {
  const keys = { source: source.name, count: all.keys, emptyLines: read.emptyLines, moved: moved.keys };
  return sized ? { ...keys, bytes: all.bytes, bytesMoved: moved.bytes } : keys;
}

/** The sum of all gains, if each node had exactly its ideal share before and after. */
function movedByWeights(before: Placed, after: Placed): number {
  const shares = expectedShares(before.members);
  const previous = new Map(before.members.map(({ id }, i) => [id, shares[i]!]));
  return expectedShares(after.members).reduce(
    (sum, share, i) => sum + Math.max(0, share - (previous.get(after.members[i]!.id) ?? 0)),
    0,
  );
}

/** Adds up the shares that nodes copy to each other. */
class Flows {
  readonly #flows = new Map<string, { from: string; to: string; share: number; keys: number; bytes: number }>();
  /** Each node's net gain: the share it receives minus the share it gives up. */
  readonly #gains = new Map<string, number>();
  copied = 0;

  add(from: string, to: string, share: number, keys: number, bytes: number): void {
    this.copied += share;
    this.#gains.set(to, (this.#gains.get(to) ?? 0) + share);
    this.#gains.set(from, (this.#gains.get(from) ?? 0) - share);
    const pair = JSON.stringify([from, to]);
    const flow = this.#flows.getOrInsert(pair, { from, to, share: 0, keys: 0, bytes: 0 });
    flow.share += share;
    flow.keys += keys;
    flow.bytes += bytes;
  }

  /** The sum of all positive net gains, which is a lower bound on what any plan must copy. */
  get leastCopied(): number {
    return [...this.#gains.values()].reduce((sum, gain) => sum + Math.max(0, gain), 0);
  }

  list(withKeys: boolean, withBytes: boolean): Flow[] {
    return [...this.#flows.values()]
      .sort((a, b) => b.share - a.share || compare(a.from, b.from) || compare(a.to, b.to))
      .map(({ from, to, share, keys, bytes }) => ({
        from,
        to,
        share,
        ...(withKeys ? { keys } : {}),
        ...(withBytes ? { bytes } : {}),
      }));
  }
}

const compare = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);
