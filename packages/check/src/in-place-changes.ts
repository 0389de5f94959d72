/**
 * Protects a model's states from a `step` that changes a `Map` or `Set`, or something in one. Freezing does not prevent
 * that, and a search that backtracked to a changed state would give wrong verdicts.
 *
 * So the changes of each step are recorded and undone, and redone whenever the resulting state is used. Giving `step` a
 * deep copy would be simpler, but would break models that compare objects with `===`, or that use private fields.
 * Finding the changes is expensive, so `inspections.ts` chooses the steps for which it is done.
 */
import { isMap, isSet } from '@dsys/codec';

/** What an array, a collection or another object holds. Arrays and sets have no keys. */
interface Contents {
  readonly keys: readonly unknown[];
  readonly values: readonly unknown[];
}

type ContentsByObject = Map<object, Contents>;

/** A state that may contain a `Map` or `Set`. Outside {@link TrackedState.use}, its objects have their original contents. */
export class TrackedState<S> {
  private readonly value: S;
  /** The contents that objects have in this state, where those differ from the original ones. */
  private readonly changes: ContentsByObject;

  constructor(value: S, changes: ContentsByObject = new Map()) {
    this.value = value;
    this.changes = changes;
  }

  /** Calls a function that does not change the state. */
  read<T>(reader: (value: S) => T): T {
    return this.changes.size === 0 ? reader(this.value) : this.use(reader).result;
  }

  /**
   * Calls a function that may change the state. Returns its result, the changes that belong to that result, and the number
   * of values that were visited to find them.
   */
  use<T>(user: (value: S) => T): { result: T; changes: ContentsByObject; visitedValues: number } {
    const originals: ContentsByObject = new Map();
    for (const [object, contents] of this.changes) {
      originals.set(object, contentsOf(object));
      setContents(object, contents);
    }

    let visitedValues = 0;
    for (const [object, contents] of reachableFrom(this.value)) {
      visitedValues += contents.values.length;
      if (!originals.has(object)) originals.set(object, contents);
    }

    const changes: ContentsByObject = new Map();
    try {
      return { result: user(this.value), changes, visitedValues };
    } finally {
      for (const [object, original] of originals) {
        const contents = contentsOf(object);
        if (areSame(contents.keys, original.keys) && areSame(contents.values, original.values)) continue;
        changes.set(object, contents);
        setContents(object, original);
      }
    }
  }
}

/** Whether a value is an object with contents. Typed arrays count as single values. */
export const isContainer = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && !ArrayBuffer.isView(value);

/** Whether an object is a `Map` or `Set`. The first two tests only save time. */
export const isCollection = (object: object): boolean =>
  !Array.isArray(object) && object.constructor !== Object && (isMap(object) || isSet(object));

/** The objects that are known to contain no collection. Successive states share most of their objects. */
const withoutCollection = new WeakSet<object>();

/** Whether a frozen object is or contains a `Map` or `Set`. */
export function hasCollection(object: object): boolean {
  if (withoutCollection.has(object)) return false;

  // Objects are added before they are searched, so that a cycle ends the search.
  withoutCollection.add(object);
  const added = [object];
  for (const each of added) {
    if (isCollection(each)) {
      for (const candidate of added) withoutCollection.delete(candidate);
      return true;
    }

    for (const value of Object.values(each)) {
      if (!isContainer(value) || withoutCollection.has(value)) continue;
      withoutCollection.add(value);
      added.push(value);
    }
  }
  return false;
}

/** Returns the contents of every object that a value reaches. It does not recurse, because a state may be a long chain. */
function reachableFrom(value: unknown): ContentsByObject {
  const found: ContentsByObject = new Map();
  const pending = [value];
  while (pending.length > 0) {
    const next = pending.pop();
    if (!isContainer(next) || found.has(next)) continue;

    const contents = contentsOf(next);
    found.set(next, contents);
    for (const key of contents.keys) pending.push(key);
    for (const each of contents.values) pending.push(each);
  }
  return found;
}

function contentsOf(object: object): Contents {
  if (Array.isArray(object) || isSet(object)) return { keys: [], values: [...object] };
  if (isMap(object)) return { keys: [...object.keys()], values: [...object.values()] };

  // A getter may return a new object each time, which is no change.
  const keys = Object.keys(object).filter((key) => 'value' in Object.getOwnPropertyDescriptor(object, key)!);
  return { keys, values: keys.map((key) => Reflect.get(object, key)) };
}

/** Bypasses the methods of a subclass, whose `set` may do something else, such as append to a list. */
function setContents(object: object, { keys, values }: Contents): void {
  if (Array.isArray(object)) {
    object.length = 0;
    for (const value of values) object.push(value);
  } else if (isSet(object)) {
    Set.prototype.clear.call(object);
    for (const value of values) Set.prototype.add.call(object, value);
  } else if (isMap(object)) {
    Map.prototype.clear.call(object);
    for (const [i, key] of keys.entries()) Map.prototype.set.call(object, key, values[i]);
  } else {
    for (const key of contentsOf(object).keys) Reflect.deleteProperty(object, key as string);
    for (const [i, key] of keys.entries()) Reflect.set(object, key as string, values[i]);
  }
}

const areSame = (a: readonly unknown[], b: readonly unknown[]): boolean =>
  a.length === b.length && a.every((each, i) => Object.is(each, b[i]));
