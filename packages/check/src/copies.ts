/**
 * Shallow copies of the objects in a state, with which a change in place can be detected and undone.
 *
 * Making a copy costs far more than comparing an object with one, and successive states share most of their objects. So
 * copies are cached, and one is reused whenever a comparison shows that it is still current.
 */
import { isMap, isSet } from '@dsys/codec';

/** Whether a value is an object with contents. */
export const isContainer = (value: unknown): value is object => typeof value === 'object' && value !== null;

type Kind = 'array' | 'set' | 'map' | 'record' | 'bytes';

/** The contents of an object at one moment. */
export class Copy {
  readonly object: object;
  private readonly kind: Kind;
  /** The elements of an array or set, or else all keys followed by their values. One list is faster to compare than two. */
  readonly items: readonly unknown[];
  /** The contents of a typed array, which has no `items`. */
  private readonly bytes: Uint8Array | null;

  constructor(object: object) {
    this.object = object;
    this.kind = kindOf(object);
    if (this.kind === 'bytes') {
      this.items = [];
      this.bytes = bytesOf(object).slice();
    } else {
      this.items = itemsOf(object, this.kind);
      this.bytes = null;
    }
  }

  /** The number of keys, values or bytes. */
  get size(): number {
    return (this.bytes ?? this.items).length;
  }

  /** Whether the object still has these contents. */
  isCurrent(): boolean {
    const { object, items } = this;
    switch (this.kind) {
      case 'record':
        return hasFields(object as Record<string, unknown>, items);
      case 'array':
        return hasElements(object as unknown[], items);
      case 'map':
        return hasEntries(object as Map<unknown, unknown>, items);
      case 'set':
        return hasElements([...(object as Set<unknown>)], items);
      case 'bytes':
        return hasBytes(bytesOf(object), this.bytes!);
    }
  }

  /** Gives the object these contents. It bypasses the methods of a subclass, whose `set` may do something else. */
  restore(): void {
    const { object, items } = this;
    const keyCount = items.length / 2;
    switch (this.kind) {
      case 'record':
        for (const key of fieldsOf(object)) Reflect.deleteProperty(object, key);
        for (let i = 0; i < keyCount; i++) Reflect.set(object, items[i] as string, items[keyCount + i]);
        return;
      case 'array':
        (object as unknown[]).length = 0;
        for (const item of items) (object as unknown[]).push(item);
        return;
      case 'map':
        Map.prototype.clear.call(object);
        for (let i = 0; i < keyCount; i++) Map.prototype.set.call(object, items[i], items[keyCount + i]);
        return;
      case 'set':
        Set.prototype.clear.call(object);
        for (const item of items) Set.prototype.add.call(object, item);
        return;
      case 'bytes':
        bytesOf(object).set(this.bytes!);
    }
  }
}

function kindOf(object: object): Kind {
  if (Array.isArray(object)) return 'array';
  if (ArrayBuffer.isView(object)) return 'bytes';
  if (isMap(object)) return 'map';
  return isSet(object) ? 'set' : 'record';
}

/** Returns the memory of a typed array or `DataView`, without copying it. */
function bytesOf(view: object): Uint8Array {
  const { buffer, byteOffset, byteLength } = view as ArrayBufferView;
  return new Uint8Array(buffer, byteOffset, byteLength);
}

/** Lists an object's contents. A subclass of `Array` or `Map` may iterate over something else, so its iterator is not used. */
function itemsOf(object: object, kind: Kind): unknown[] {
  const items: unknown[] = [];
  if (kind === 'record') {
    const keys = fieldsOf(object);
    for (const key of keys) items.push(key);
    for (const key of keys) items.push(Reflect.get(object, key));
  } else if (kind === 'array') {
    const array = object as unknown[];
    for (let i = 0; i < array.length; i++) items.push(array[i]);
  } else if (kind === 'map') {
    const map = object as Map<unknown, unknown>;
    for (const key of map.keys()) items.push(key);
    for (const value of map.values()) items.push(value);
  } else {
    for (const member of object as Set<unknown>) items.push(member);
  }
  return items;
}

/** Whether a property is an own data property. A getter may return a new object each time, which is no change. */
const isField = (object: object, key: string): boolean =>
  'value' in (Object.getOwnPropertyDescriptor(object, key) ?? {});

const fieldsOf = (object: object): string[] => Object.keys(object).filter((key) => isField(object, key));

/** Whether an object has exactly these fields. Unlike `Object.keys`, `for…in` allocates no list. */
function hasFields(object: Record<string, unknown>, items: readonly unknown[]): boolean {
  const keyCount = items.length >> 1;
  let i = 0;
  for (const key in object) {
    // biome-ignore lint/suspicious/noPrototypeBuiltins: it is faster than Object.hasOwn in this loop.
    if (i < keyCount && key === items[i] && Object.prototype.hasOwnProperty.call(object, key)) {
      if (!Object.is(object[key], items[keyCount + i])) return false;
      i++;
    } else if (isField(object, key)) {
      return false;
    }
  }
  return i === keyCount;
}

function hasElements(array: readonly unknown[], items: readonly unknown[]): boolean {
  if (array.length !== items.length) return false;
  for (let i = 0; i < array.length; i++) if (!Object.is(array[i], items[i])) return false;
  return true;
}

/** Separate from `hasElements`, because a loop that meets both kinds of array is slower for each. */
function hasBytes(bytes: Uint8Array, expected: Uint8Array): boolean {
  if (bytes.length !== expected.length) return false;
  for (let i = 0; i < bytes.length; i++) if (bytes[i] !== expected[i]) return false;
  return true;
}

function hasEntries(map: Map<unknown, unknown>, items: readonly unknown[]): boolean {
  let i = 0;
  for (const key of map.keys()) if (!Object.is(key, items[i++])) return false;
  for (const value of map.values()) if (!Object.is(value, items[i++])) return false;
  return i === items.length;
}

/** An object's latest copy. */
interface CacheEntry {
  copy: Copy;
  /** The entries of the objects in the copy, or null until a walk needs them. */
  children: readonly CacheEntry[] | null;
  /** The number of the latest walk that has reached the object. A walk visits an object once, even in a cycle. */
  latestWalk: number;
}

/** A search keeps all states on its path. Their copies would triple its memory, so the cache is emptied at intervals. */
const WALKS_PER_CACHE = 256;

let cache = new WeakMap<object, CacheEntry>();
let walks = 0;

function entryOf(object: object): CacheEntry {
  let entry = cache.get(object);
  if (entry === undefined) {
    entry = { copy: new Copy(object), children: null, latestWalk: 0 };
    cache.set(object, entry);
  }
  return entry;
}

/** Makes an entry current, and returns its children. */
function refresh(entry: CacheEntry): readonly CacheEntry[] {
  if (!entry.copy.isCurrent()) {
    entry.copy = new Copy(entry.copy.object);
    entry.children = null;
  }
  entry.children ??= entry.copy.items.filter(isContainer).map(entryOf);
  return entry.children;
}

/**
 * Walks all objects that a value reaches, and returns a current copy of each. It does not recurse, because a state may be a
 * long chain.
 */
export function copiesFrom(value: unknown): Copy[] {
  if (!isContainer(value)) return [];

  const walk = ++walks;
  if (walk % WALKS_PER_CACHE === 0) cache = new WeakMap();

  const found = [entryOf(value)];
  found[0]!.latestWalk = walk;
  for (const entry of found) {
    for (const child of refresh(entry)) {
      if (child.latestWalk === walk) continue;
      child.latestWalk = walk;
      found.push(child);
    }
  }
  return found.map(({ copy }) => copy);
}
