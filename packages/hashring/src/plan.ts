import { defaultDialect } from './default-dialect.js';
import type { Key, RingDialect } from './dialect.js';
import { expectJson, resolveOptions } from './errors.js';
import { compareUtf8 } from './node.js';
import { CIRCLE } from './points.js';
import { checkDialect } from './ring-bytes.js';

/** Keys at positions `[start, end)` leave the nodes `from` for the nodes `to`. */
export interface PlanRange {
  readonly start: number;
  /** The position after the last one, at most 2^32. */
  readonly end: number;
  /** Ids of the nodes that hold these keys before, in the order of preference. */
  readonly from: readonly string[];
  /** Ids of the nodes that hold them after. */
  readonly to: readonly string[];
  /**
   * The copies to make. Each node that is only in `to` gets the keys from a node of `from`, if possible from one that
   * loses them.
   */
  readonly copies: readonly Copy[];
}

/** One node sends a range to another. */
export interface Copy {
  readonly from: string;
  readonly to: string;
}

/** Share of the key space copied from one node to another. */
export interface Flow extends Copy {
  readonly share: number;
}

/** A plan as plain data. Ids of nodes are indices into `ids`; a range is `[start, end, from, to]`. */
export interface PlanJson {
  readonly kind: 'dsys-ring-plan';
  readonly version: 1;
  readonly dialect: string;
  readonly replicas: number;
  /** Fingerprints of the two rings. */
  readonly before: string;
  readonly after: string;
  readonly ids: readonly string[];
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
 * The way from one ring to another: the ranges of positions that change hands. To carry it out, go through `ranges`,
 * make the copies, and only then let readers use the new ring. The plan survives a restart as JSON, and `before` and
 * `after` tell whether it still fits the rings at hand.
 */
export class MigrationPlan {
  /**
   * A plan from its JSON. Throws `RingError` bad-json naming the field, unknown-dialect when the dialect is neither the
   * default nor passed.
   */
  static from(json: PlanJson, options: { readonly dialect?: RingDialect | undefined } = {}): MigrationPlan {
    const { dialect = defaultDialect } = resolveOptions('MigrationPlan.from', options, { dialect: true });
    return new MigrationPlan(readPlan(json, dialect));
  }

  readonly dialect: RingDialect;
  readonly replicas: number;
  /** Fingerprints of the two rings. */
  readonly before: string;
  readonly after: string;
  /** The ranges in the order of positions. They don't overlap, and equal neighbours are joined. */
  readonly ranges: readonly PlanRange[];
  #matrix: readonly Flow[] | undefined;

  /** @internal */
  constructor({ dialect, replicas, before, after, ranges }: PlanParts) {
    this.dialect = dialect;
    this.replicas = replicas;
    this.before = before;
    this.after = after;
    this.ranges = ranges;
  }

  /** Share of the key space in all ranges, whose keys must be copied or dropped somewhere. */
  get moved(): number {
    return this.ranges.reduce((sum, { start, end }) => sum + (end - start) / CIRCLE, 0);
  }

  /** The shares that nodes copy to each other, greatest first. */
  get matrix(): readonly Flow[] {
    return (this.#matrix ??= flowsOf(this.ranges));
  }

  /**
   * Returns the range with which this key moves, or undefined when it stays. Cost: the logarithm of the number of
   * ranges.
   */
  moves(key: Key): PlanRange | undefined {
    const { ranges, dialect } = this;
    const position = dialect.position(key) + (dialect.positionLow?.(key) ?? 0) / CIRCLE;
    let low = 0;
    let high = ranges.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (ranges[middle]!.end <= position) low = middle + 1;
      else high = middle;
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
    const ranges = this.ranges.map(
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
}

/**
 * Chooses a source for each joining node: the leaving nodes in order, and then the first holder when more nodes join
 * than leave.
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
