/**
 * Counts the values of a migration's input and result, by path pattern. Unlike a comparison of the two states, counting needs
 * no second copy of the input, which a migration may change in place, and is not confused by sorted or rekeyed records.
 */
import { builtInClassOf, xxh32 } from '@dsys/codec';
import { isObject } from '../../values/cbor/format.js';
import { ObjectMap } from '../../values/cbor/object-map.js';
import { type Kind, Walker } from '../../values/cbor/walker.js';
import { lossIn, refusalOf } from '../../values/losses.js';
import { ITEMS, isCovered, KEYS, type PathPattern, type Step } from './path-patterns.js';
import { MAX_FIELDS_PER_OBJECT } from './state-paths.js';

/** These limits bound the number of patterns. Values beyond them are still counted, under a less specific pattern. */
const MAX_PATTERNS = 100_000;
const MAX_PATTERN_LENGTH = 16;
/** Counting a container of at most this many primitives again is cheaper than remembering every such record. */
const MAX_RECOUNTED_SIZE = 32;
const SLICE_STEPS = 2_048;

/** The values at one pattern of one state. */
export class Counts {
  undefined = 0;
  null = 0;
  /** NaN, invalid dates, and `undefined` as the key of a `Map`. */
  invalid = 0;
  /** All other values. */
  data = 0;
  /** The objects and collections among the data, and the number of their direct children. */
  containers = 0;
  children = 0;
  /** The sum of the values' hashes, which does not depend on their order. */
  hashSum = 0;
}

export type Side = 'before' | 'after';

export class Pattern {
  readonly path: PathPattern;
  readonly parent: Pattern | null;
  readonly isIgnored: boolean;
  readonly before: Counts = new Counts();
  readonly after: Counts = new Counts();
  next: Map<Step, Pattern> | undefined;

  constructor(path: PathPattern, parent: Pattern | null, ignored: readonly PathPattern[]) {
    this.path = path;
    this.parent = parent;
    this.isIgnored = isCovered(path, ignored);
  }
}

/** Both states share one tree of patterns, so that its limits affect them equally. */
export class ValueCounts {
  /** Each pattern follows its parent. */
  readonly patterns: Pattern[];
  private ignored: readonly PathPattern[];

  /** @param ignored - The parts of the states that are not counted. */
  constructor(ignored: readonly PathPattern[]) {
    this.ignored = ignored;
    this.patterns = [new Pattern([], null, ignored)];
  }

  /** Also ignores these parts, unless a state that has them was counted already. */
  ignore(paths: readonly PathPattern[]): void {
    this.ignored = [...this.ignored, ...paths];
  }

  /**
   * Counts a state, and can pause at each `yield`.
   *
   * @throws TypeError if the result has a part that a snapshot would lose, such as a property of a `Map`.
   */
  *count(side: Side, state: unknown): Generator<undefined, void> {
    const counter = new Counter(this, side, state);
    while (!counter.advance(SLICE_STEPS)) yield;
  }

  childOf(parent: Pattern, step: Step): Pattern {
    if (parent.path.length === MAX_PATTERN_LENGTH) return parent;

    parent.next ??= new Map();
    const known = parent.next.get(step);
    if (known !== undefined) return known;

    const isFull = parent.next.size > MAX_FIELDS_PER_OBJECT || this.patterns.length >= MAX_PATTERNS;
    if (isFull && typeof step === 'string') return this.childOf(parent, ITEMS);

    const child = new Pattern([...parent.path, step], parent, this.ignored);
    parent.next.set(step, child);
    this.patterns.push(child);
    return child;
  }
}

/** A container whose children are being counted. */
interface Open {
  readonly container: object;
  readonly pattern: Pattern;
  readonly isMap: boolean;
  readonly hasFields: boolean;
  /** The step to the latest child. */
  step: Step;
  isInSeen: boolean;
}

class Counter extends Walker {
  private readonly tree: ValueCounts;
  private readonly side: Side;
  private readonly stack: Open[] = [];
  /** The containers that are not opened again. They include all that have another inside, so every cycle ends. */
  private readonly seen = new ObjectMap<true>();

  constructor(tree: ValueCounts, side: Side, state: unknown) {
    super({ value: state, name: 'state', isState: true });
    this.tree = tree;
    this.side = side;
  }

  protected override visitKey(key: string): void {
    const open = this.stack.at(-1)!;
    if (open.hasFields) open.step = key;
  }

  protected visit(value: unknown): void {
    const open = this.stack.at(-1);
    if (open?.isMap) open.step = open.step === KEYS ? ITEMS : KEYS;

    const pattern = open === undefined ? this.tree.patterns[0]! : this.tree.childOf(open.pattern, open.step);
    if (pattern.isIgnored) return;
    if (open !== undefined) open.pattern[this.side].children++;

    const counts = pattern[this.side];
    const kind = isObject(value) ? classOrDictionary(value) : null;
    const content = kind === 'Date' ? Number(value) : value;
    if (Number.isNaN(content) || (value === undefined && open?.step === KEYS)) {
      counts.invalid++;
    } else if (value === undefined) {
      counts.undefined++;
    } else if (value === null) {
      counts.null++;
    } else {
      counts.data++;
      counts.hashSum = (counts.hashSum + (isObject(content) ? 1 : xxh32(String(content)))) | 0;
    }

    if (kind !== null && kind !== 'Date' && kind !== 'Uint8Array') this.open(value as object, kind, pattern);
  }

  protected override leave(): void {
    this.stack.pop();
  }

  private open(container: object, kind: Exclude<Kind, 'registered'>, pattern: Pattern): void {
    const parent = this.stack.at(-1);
    if (parent !== undefined) this.markSeen(parent);
    if (this.seen.get(container)) return;

    const loss = this.side === 'after' ? lossIn(container, kind) : null;
    if (loss !== null) throw refusalOf(this.currentPath(), loss);

    pattern[this.side].containers++;
    const size = this.enter(container, kind);
    const hasFields = size <= MAX_FIELDS_PER_OBJECT;
    const open: Open = { container, pattern, isMap: kind === 'Map', hasFields, step: ITEMS, isInSeen: false };
    this.stack.push(open);
    if (size > MAX_RECOUNTED_SIZE) this.markSeen(open);
  }

  private markSeen(open: Open): void {
    if (!open.isInSeen) this.seen.set(open.container, true);
    open.isInSeen = true;
  }
}

/** Returns null for an instance of any other class, whose content is opaque. */
const classOrDictionary = (value: object): Exclude<Kind, 'registered'> | null =>
  builtInClassOf(value) ?? (Object.getPrototypeOf(value) === null ? 'dictionary' : null);
