/**
 * The path patterns of a migration's input and result, with the values at each.
 *
 * A plain object is a collection if an initial state has it as `{}`. The properties of any other are fields, however many
 * there are, so the patterns follow from what the user wrote.
 */
import { HashMultiset } from './hash-multiset.ts';
import { ITEMS, isCovered, OTHER_FIELDS, type PathPattern, type Step } from './path-patterns.ts';

/** These limits bound the number of patterns. Values beyond them are still counted, under a less specific pattern. */
const MAX_PATTERNS = 100_000;
const MAX_FIELDS_PER_PATTERN = 1_000;
const MAX_PATTERN_LENGTH = 16;

export type Side = 'before' | 'after';

/** The values at one pattern of one state. */
export class Counts {
  undefined = 0;
  null = 0;
  /** NaN, invalid dates, and `undefined` as the key of a `Map`. */
  invalid = 0;
  /** All other values. */
  data = 0;
  /** The dates and Temporal values among the data, and the plain objects without a property. */
  dates = 0;
  emptyObjects = 0;
  /** The objects and collections among the data, and the number of their direct children. */
  containers = 0;
  children = 0;
  /** The nulls, and the data other than containers. */
  readonly values: HashMultiset = new HashMultiset();
  /** At `OTHER_FIELDS`, the names of those fields. */
  names: HashMultiset | undefined;
  /** On a shard, the first key that has data or null here, and the first that has `undefined` or an invalid value. */
  keyWithData: string | undefined;
  keyWithFault: string | undefined;

  get total(): number {
    return this.undefined + this.null + this.invalid + this.data;
  }
}

export class Pattern {
  readonly path: PathPattern;
  readonly parent: Pattern | null;
  readonly isDiscarded: boolean;
  readonly before: Counts = new Counts();
  readonly after: Counts = new Counts();
  /** Whether a plain object here is a collection. */
  isDictionary = false;
  /** The values that the previous and the new initial state have here. */
  initial: Partial<Record<Side, unknown>> | undefined;
  next: Map<Step, Pattern> | undefined;

  constructor(path: PathPattern, parent: Pattern | null, discards: readonly PathPattern[]) {
    this.path = path;
    this.parent = parent;
    this.isDiscarded = isCovered(path, discards);
  }

  get step(): Step | undefined {
    return this.path.at(-1);
  }

  /** The nearest item of a collection above this pattern, or else the root. */
  get record(): Pattern {
    const { parent } = this;
    if (parent === null) return this;
    return typeof parent.step === 'symbol' ? parent : parent.record;
  }

  get children(): Pattern[] {
    return [...(this.next?.values() ?? [])];
  }

  /** This pattern, and all below it. */
  get subtree(): Pattern[] {
    return [this, ...this.children.flatMap(({ subtree }) => subtree)];
  }
}

/** Both states share one tree, so that its limits affect them equally. So do all values of a shard. */
export class PatternTree {
  readonly root: Pattern;
  /** Each pattern follows its parent. */
  readonly patterns: Pattern[];
  /** The keys of a shard. */
  readonly keys: HashMultiset = new HashMultiset();
  private readonly discards: readonly PathPattern[];

  constructor(discards: readonly PathPattern[]) {
    this.discards = discards;
    this.root = new Pattern([], null, discards);
    this.patterns = [this.root];
  }

  /** Returns the pattern of a path that the user wrote. Its names are fields, even in a dictionary. */
  declare(path: PathPattern): Pattern {
    return path.reduce((parent, step) => parent.next?.get(step) ?? this.add(parent, step), this.root);
  }

  /** Returns the pattern of an item, key or property. */
  childOf(parent: Pattern, step: Step): Pattern {
    const known = parent.next?.get(step);
    if (known !== undefined) return known;
    if (parent.path.length >= MAX_PATTERN_LENGTH) return parent;
    if (typeof step === 'symbol') return this.add(parent, step);
    if (parent.isDictionary) return this.childOf(parent, ITEMS);

    const isFull = (parent.next?.size ?? 0) >= MAX_FIELDS_PER_PATTERN || this.patterns.length >= MAX_PATTERNS;
    return isFull ? this.childOf(parent, OTHER_FIELDS) : this.add(parent, step);
  }

  private add(parent: Pattern, step: Step): Pattern {
    const child = new Pattern([...parent.path, step], parent, this.discards);
    parent.next ??= new Map();
    parent.next.set(step, child);
    this.patterns.push(child);
    return child;
  }
}
