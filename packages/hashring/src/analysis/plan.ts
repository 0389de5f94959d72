import { Printable, type PrintedForm } from '@dsys/codec';
import { expectJson, resolveStructureOptions } from '../errors.ts';
import { compareUtf8 } from '../node.ts';
import { defaultDialect } from '../ring/default-dialect.ts';
import type { Key, RingDialect } from '../ring/dialect.ts';
import { CIRCLE } from '../ring/points.ts';
import { checkDialect } from '../ring/ring-bytes.ts';

/** A range of positions, `[start, end)`, whose replicas change. */
export interface PlanRange {
  /** Start position, inclusive. */
  readonly start: number;
  /** End position, exclusive; at most 2^32. */
  readonly end: number;
  /** IDs of the replicas before the change, in preference order. */
  readonly from: readonly string[];
  /** IDs of the replicas after the change, in preference order. */
  readonly to: readonly string[];
  /**
   * The transfers to perform. Each new replica copies the keys from an old replica, preferably one that is giving up
   * the range.
   */
  readonly copies: readonly Copy[];
}

/** A transfer of a range between two nodes. */
export interface Copy {
  /** ID of the source node. */
  readonly from: string;
  /** ID of the destination node. */
  readonly to: string;
}

/** Share of the key space copied from one node to another. */
export interface Flow extends Copy {
  /** Fraction of the key space, from 0 to 1. */
  readonly share: number;
}

/** The JSON form of a {@link MigrationPlan}. */
export interface PlanJson {
  /** Identifies the format. */
  readonly kind: 'dsys-ring-plan';
  /** Format version. */
  readonly version: 1;
  /** Name of the rings' dialect. */
  readonly dialect: string;
  /** Replication factor. */
  readonly replicas: number;
  /** Fingerprint of the old ring. */
  readonly before: string;
  /** Fingerprint of the new ring. */
  readonly after: string;
  /** The node IDs that `ranges` refers to. */
  readonly ids: readonly string[];
  /** The ranges, with nodes given as indices into `ids`. */
  readonly ranges: readonly (readonly [start: number, end: number, from: readonly number[], to: readonly number[]])[];
}

interface PlanParts {
  readonly dialect: RingDialect;
  readonly replicas: number;
  readonly before: string;
  readonly after: string;
  readonly ranges: readonly PlanRange[];
}

/**
 * The ranges to transfer when rebalancing from one ring to another. Create a plan with {@link diff}.
 *
 * Stop all writers, perform the `copies` of every range, and switch every process to the new ring before writers start
 * again. A write during the copy can be lost. The guide "Add or remove a server" has the steps, and a way to move keys
 * without a pause.
 *
 * To resume after a restart, store the plan as JSON and compare `before` and `after` with the fingerprints of your
 * rings.
 *
 * @example
 * ```ts
 * import { diff, MigrationPlan, Ring } from '@dsys/hashring';
 *
 * const ring = Ring.of(['a', 'b', 'c']);
 * const stored = JSON.stringify(diff(ring, ring.without('c')));
 * const plan = MigrationPlan.from(JSON.parse(stored));
 * console.log(plan.moves('user:42')?.copies ?? 'does not move'); // → does not move
 * ```
 */
export class MigrationPlan extends Printable {
  /**
   * Restores a plan from the output of `toJSON`.
   *
   * @throws RingError `bad-json` if a field is invalid, or `unknown-dialect` if the plan's dialect is neither the
   * default nor `options.dialect`.
   */
  static from(
    json: PlanJson,
    options: {
      /** The dialect of the plan. It is required unless the plan uses the default dialect. */
      readonly dialect?: RingDialect | undefined;
    } = {},
  ): MigrationPlan {
    const { dialect = defaultDialect } = resolveStructureOptions('MigrationPlan.from', options, { dialect: true });
    return new MigrationPlan(readPlan(json, dialect));
  }

  /** The dialect of both rings. */
  readonly dialect: RingDialect;
  /** Replication factor. */
  readonly replicas: number;
  /** Fingerprint of the old ring. */
  readonly before: string;
  /** Fingerprint of the new ring. */
  readonly after: string;
  /** The ranges, sorted by position. They do not overlap, and adjacent ranges with the same nodes are merged. */
  readonly ranges: readonly PlanRange[];
  /** @internal The list that the methods read, because a caller may sort `ranges` in another order. */
  private readonly sortedRanges: readonly PlanRange[];
  #matrix: readonly Flow[] | undefined;

  /** @internal */
  constructor({ dialect, replicas, before, after, ranges }: PlanParts) {
    super();
    this.dialect = dialect;
    this.replicas = replicas;
    this.before = before;
    this.after = after;
    this.ranges = [...ranges];
    this.sortedRanges = ranges;
  }

  /** Fraction of the key space whose replicas change. */
  get moved(): number {
    return this.sortedRanges.reduce((sum, { start, end }) => sum + (end - start) / CIRCLE, 0);
  }

  /** Fraction of the key space copied between each pair of nodes, largest first. */
  get matrix(): readonly Flow[] {
    return (this.#matrix ??= flowsOf(this.sortedRanges));
  }

  /** Returns the range that contains a key, or undefined if the key does not move. Takes logarithmic time. */
  moves(key: Key): PlanRange | undefined {
    const { sortedRanges: ranges, dialect } = this;
    const position = dialect.position(key) + (dialect.positionLow?.(key) ?? 0) / CIRCLE;
    let low = 0;
    let high = ranges.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (ranges[middle]!.end <= position) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }

    const range = ranges[low];
    return range !== undefined && range.start <= position ? range : undefined;
  }

  /** Plain data for `JSON.stringify` and `MigrationPlan.from`. */
  toJSON(): PlanJson {
    const indexes = new Map<string, number>();

    const indexOf = (id: string): number => {
      if (!indexes.has(id)) indexes.set(id, indexes.size);
      return indexes.get(id)!;
    };

    const ranges = this.sortedRanges.map(
      ({ start, end, from, to }) => [start, end, from.map(indexOf), to.map(indexOf)] as const,
    );
    const { dialect, replicas, before, after } = this;
    return {
      kind: 'dsys-ring-plan',
      version: 1,
      dialect: dialect.name,
      replicas,
      before,
      after,
      ids: [...indexes.keys()],
      ranges,
    };
  }

  /** @internal */
  printedForm(): PrintedForm {
    return ['MigrationPlan', { replicas: this.replicas, moved: this.moved, rangeCount: this.sortedRanges.length }];
  }
}

/**
 * Chooses a source for each new replica of a range. New replicas are paired in order with the replicas that give up the
 * range. Any remaining new replicas copy from the previous owner.
 */
export function copiesOf(from: readonly string[], to: readonly string[]): Copy[] {
  const leaving = from.filter((id) => !to.includes(id));
  return to.filter((id) => !from.includes(id)).map((id, i) => ({ from: leaving[i] ?? from[0]!, to: id }));
}

function flowsOf(ranges: readonly PlanRange[]): Flow[] {
  const flows = new Map<string, { from: string; to: string; share: number }>();
  for (const { start, end, copies } of ranges) {
    for (const { from, to } of copies) {
      const pair = JSON.stringify([from, to]);
      const flow = flows.get(pair) ?? { from, to, share: 0 };
      flow.share += (end - start) / CIRCLE;
      flows.set(pair, flow);
    }
  }

  return [...flows.values()].sort(
    (a, b) => b.share - a.share || compareUtf8(a.from, b.from) || compareUtf8(a.to, b.to),
  );
}

/** Reads a plan from untrusted JSON, and checks every field. */
function readPlan(json: PlanJson, dialect: RingDialect): PlanParts {
  expectJson(typeof json === 'object' && json !== null, 'plan', 'an object', json);
  const { kind, version, replicas, before, after, ids, ranges } = json;
  expectJson(kind === 'dsys-ring-plan', 'kind', '"dsys-ring-plan"', kind);
  expectJson(version === 1, 'version', '1', version);
  checkDialect(json.dialect, dialect);
  expectJson(Number.isInteger(replicas) && replicas >= 1, 'replicas', 'an integer of 1 or more', replicas);
  expectJson(typeof before === 'string', 'before', 'a fingerprint', before);
  expectJson(typeof after === 'string', 'after', 'a fingerprint', after);
  expectJson(Array.isArray(ids), 'ids', 'an array', ids);
  for (const id of ids) expectJson(typeof id === 'string' && id !== '', 'ids', 'a list of ids', id);
  expectJson(Array.isArray(ranges), 'ranges', 'an array', ranges);

  const holdersIn = (indexes: readonly number[], field: string): string[] => {
    expectJson(
      Array.isArray(indexes) &&
        indexes.length > 0 &&
        new Set(indexes).size === indexes.length &&
        indexes.length <= replicas,
      field,
      'a list of 1 to `replicas` distinct nodes',
      indexes,
    );

    return indexes.map((index) => {
      const id = ids[index];
      expectJson(Number.isInteger(index) && id !== undefined, field, 'a list of indices into ids', index);
      return id;
    });
  };

  let reached = 0;
  const read = ranges.map((range, i): PlanRange => {
    const field = `ranges[${i}]`;
    expectJson(Array.isArray(range) && range.length === 4, field, '[start, end, from, to]', range);
    const [start, end] = range;
    const inOrder =
      typeof start === 'number' && typeof end === 'number' && start >= reached && end > start && end <= CIRCLE;
    expectJson(inOrder, field, `a range within ${reached}..${CIRCLE}`, `[${start}, ${end})`);
    reached = end;
    const from = holdersIn(range[2], `${field}.from`);
    const to = holdersIn(range[3], `${field}.to`);
    return { start, end, from, to, copies: copiesOf(from, to) };
  });
  return { dialect, replicas, before, after, ranges: read };
}
