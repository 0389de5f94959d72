/**
 * Counts the values of a migration's input or result, by path pattern. Unlike a comparison of the two states, counting needs
 * no second copy of the input, which a migration may change in place, and is not confused by sorted or rekeyed records.
 */
import { builtInClassOf } from '@dsys/codec';
import { isObject } from '../../values/cbor/format.ts';
import { ObjectMap } from '../../values/cbor/object-map.ts';
import { type Kind, Walker } from '../../values/cbor/walker.ts';
import { lossIn, refusalOf } from '../../values/losses.ts';
import { temporalClassOf, temporalText } from '../../values/temporal.ts';
import { builtInTemporalOf, type RegisteredTypes } from '../../values/value-format.ts';
import { HashMultiset, hashOf } from './hash-multiset.ts';
import { ITEMS, KEYS, OTHER_FIELDS, type Step } from './path-patterns.ts';
import type { Counts, Pattern, PatternTree, Side } from './pattern-tree.ts';

type BuiltInKind = Exclude<Kind, 'registered' | 'Temporal'>;

/** A container whose children are being counted. */
interface Open {
  readonly parent: Open | null;
  readonly pattern: Pattern;
  readonly kind: BuiltInKind;
  /** The step to the latest child. In an object, it is `ITEMS` until the first property. */
  step: Step;
}

/** `advance` throws a TypeError if a service's result has a part that a snapshot would lose, such as a property of a `Map`. */
export class ValueCounter extends Walker {
  private readonly tree: PatternTree;
  private readonly side: Side;
  private readonly types: RegisteredTypes;
  private readonly key: string | undefined;
  private open: Open | null = null;
  /** The containers that have been opened. They omit the root, so that a flat value needs no map. */
  private seen: ObjectMap<true> | null = null;

  /** @param key - The key, if the state is a value of a shard. */
  constructor(tree: PatternTree, side: Side, state: unknown, types: RegisteredTypes, key?: string) {
    super({ value: state, name: 'state', isState: true });
    this.tree = tree;
    this.side = side;
    this.types = types;
    this.key = key;
  }

  protected override visitKey(key: string): void {
    this.open!.step = key;
  }

  protected visit(value: unknown): void {
    const pattern = this.open === null ? this.tree.root : this.nextPattern(this.open);
    const counts = pattern[this.side];
    const kind = isObject(value) ? classOrDictionary(value) : null;
    if (kind === null && isObject(value)) {
      this.countInstance(counts, value);
    } else if (kind === null || kind === 'Uint8Array') {
      this.countLeaf(counts, value);
    } else if (kind === 'Date') {
      counts.dates++;
      this.countLeaf(counts, Number(value));
    } else {
      counts.data++;
      counts.keyWithData ??= this.key;
      if (this.markSeen(value as object)) this.openContainer(value as object, kind, pattern);
    }
  }

  protected override leave(): void {
    const { parent, pattern, kind, step } = this.open!;
    if (step === ITEMS && (kind === 'Object' || kind === 'dictionary')) pattern[this.side].emptyObjects++;
    this.open = parent;
  }

  /** Returns the pattern of a container's next child. A property's name is counted too, unless that pattern has it. */
  private nextPattern(open: Open): Pattern {
    if (open.kind === 'Map') open.step = open.step === KEYS ? ITEMS : KEYS;
    open.pattern[this.side].children++;

    const pattern = this.tree.childOf(open.pattern, open.step);
    if (typeof open.step === 'symbol') return pattern;

    if (pattern.step === ITEMS) this.countLeaf(this.tree.childOf(open.pattern, KEYS)[this.side], open.step);
    if (pattern.step === OTHER_FIELDS) {
      const counts = pattern[this.side];
      counts.names ??= new HashMultiset();
      counts.names.add(hashOf(open.step));
    }
    return pattern;
  }

  /** A Temporal value is opaque if the program has registered its class, but it is still a date. */
  private countInstance(counts: Counts, instance: object): void {
    if (temporalClassOf(instance) !== null) counts.dates++;

    const name = builtInTemporalOf(instance, this.types);
    this.countLeaf(counts, name === null ? instance : `${name} ${temporalText(instance, name)}`);
  }

  private countLeaf(counts: Counts, value: unknown): void {
    if (value === undefined || Number.isNaN(value)) {
      counts[value === undefined && this.open?.step !== KEYS ? 'undefined' : 'invalid']++;
      counts.keyWithFault ??= this.key;
      return;
    }

    if (value === null) {
      counts.null++;
    } else {
      counts.data++;
    }
    counts.values.add(hashOf(value));
    counts.keyWithData ??= this.key;
  }

  /** Returns whether this is the container's first occurrence. */
  private markSeen(container: object): boolean {
    if (this.open === null) return true;

    this.seen ??= new ObjectMap();
    if (container === this.source.value || this.seen.get(container)) return false;
    this.seen.set(container, true);
    return true;
  }

  private openContainer(container: object, kind: BuiltInKind, pattern: Pattern): void {
    // The encoding of a shard's value has made this check already.
    const mustBeStorable = this.side === 'after' && this.key === undefined && !pattern.isDiscarded;
    const loss = mustBeStorable ? lossIn(container, kind) : null;
    if (loss !== null) throw refusalOf(this.currentPath(), loss);

    pattern[this.side].containers++;
    this.enter(container, kind);
    this.open = { parent: this.open, pattern, kind, step: ITEMS };
  }
}

/** Returns null for an instance of any other class, whose content is opaque. */
const classOrDictionary = (value: object): BuiltInKind | null =>
  builtInClassOf(value) ?? (Object.getPrototypeOf(value) === null ? 'dictionary' : null);
