/** The methods of the view of a `Map` or `Set`. They pass each access to its draft. */
import { isObject } from '../../values/cbor/format.ts';
import type { Collection, CollectionDraft, CollectionKind, Entry } from './collection-draft.ts';
import { DRAFT, INSPECT } from './draft.ts';
import { ViewIterator } from './view-iterator.ts';

export type View = Collection & { readonly [DRAFT]: CollectionDraft };
export type Property = readonly [key: string | symbol, descriptor: PropertyDescriptor];

function iteratorOf(view: View, part: 'keys' | 'values' | 'entries'): Iterator<unknown> {
  const draft = view[DRAFT];
  const { scope } = draft;

  // In a path, an entry whose key is an object has only its position. The key itself gets the complement of that.
  let position = 0;
  const keyOf = (entry: Entry): unknown => scope.load(entry[0], draft, ~position);
  const valueIn = (entry: Entry): unknown => scope.load(entry[1], draft, isObject(entry[0]) ? position : entry[0]);

  return new ViewIterator(draft.entries(), (entry) => {
    position++;
    if (part === 'entries') return [keyOf(entry), valueIn(entry)];
    return part === 'keys' ? keyOf(entry) : valueIn(entry);
  });
}

const COMMON_METHODS = {
  has(this: View, key: unknown): boolean {
    return this[DRAFT].has(key);
  },
  delete(this: View, key: unknown): boolean {
    return this[DRAFT].delete(key);
  },
  clear(this: View): void {
    this[DRAFT].clear();
  },
  keys(this: View): Iterator<unknown> {
    return iteratorOf(this, 'keys');
  },
  values(this: View): Iterator<unknown> {
    return iteratorOf(this, 'values');
  },
  entries(this: View): Iterator<unknown> {
    return iteratorOf(this, 'entries');
  },
  forEach(this: View, visit: (value: unknown, key: unknown, view: View) => void, self?: unknown): void {
    for (const [key, value] of this.entries()) visit.call(self, value, key, this);
  },
};

const MAP_METHODS = {
  get(this: View, key: unknown): unknown {
    return this[DRAFT].get(key);
  },
  set(this: View, key: unknown, value: unknown): View {
    this[DRAFT].set(key, value);
    return this;
  },
  getOrInsert(this: View, key: unknown, value: unknown): unknown {
    if (!this[DRAFT].has(key)) this[DRAFT].set(key, value);
    return this[DRAFT].get(key);
  },
  getOrInsertComputed(this: View, key: unknown, compute: (key: unknown) => unknown): unknown {
    if (!this[DRAFT].has(key)) this[DRAFT].set(key, compute(key));
    return this[DRAFT].get(key);
  },
};

const SET_METHODS = {
  add(this: View, item: unknown): View {
    this[DRAFT].set(item, item === 0 ? 0 : item); // A set turns -0 into 0.
    return this;
  },
};

const copyOf = (view: View): Collection =>
  view[DRAFT].kind === 'Map' ? new Map(view as Map<unknown, unknown>) : new Set(view as Set<unknown>);

/** A method that has no replacement, such as `union`, runs on a copy. It throws if it turns out to write. */
const onCopy = (prototype: object, name: string) =>
  function (this: View, ...args: unknown[]): unknown {
    const copy = copyOf(this);
    const result: unknown = Reflect.get(prototype, name).apply(copy, args);
    if (copy.size !== this.size) {
      throw new TypeError(`${name}() cannot change the state. Use set(), add() or delete().`);
    }
    return result;
  };

/** Returns the properties that a view has in place of those of the native prototype. */
export function viewPropertiesOf(kind: CollectionKind): Property[] {
  const { prototype } = kind === 'Map' ? Map : Set;
  const methods: Record<string, unknown> = { ...COMMON_METHODS, ...(kind === 'Map' ? MAP_METHODS : SET_METHODS) };
  const names = Object.getOwnPropertyNames(prototype).filter((name) => name !== 'constructor' && name !== 'size');

  function size(this: View): number {
    return this[DRAFT].size;
  }
  function inspect(this: View): Collection {
    return copyOf(this);
  }

  return [
    ['size', { get: size }],
    [Symbol.iterator, { value: kind === 'Map' ? COMMON_METHODS.entries : COMMON_METHODS.values }],
    [INSPECT, { value: inspect }],
    ...names.map((name): Property => [name, { value: methods[name] ?? onCopy(prototype, name) }]),
  ];
}
