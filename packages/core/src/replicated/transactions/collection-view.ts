/**
 * The view of a `Map` or `Set` is a real collection, whose own properties replace the methods. A proxy would fail
 * `util.types.isMap`, so lodash would clone it as empty, and `isDeepStrictEqual` would ignore its entries.
 */
import { type Collection, CollectionDraft } from './collection-draft.js';
import { DRAFT, INSPECT, type Scope } from './draft.js';
import { ViewIterator } from './view-iterator.js';

type View = Collection & { readonly [DRAFT]: CollectionDraft };
type Property = readonly [key: string | symbol, descriptor: PropertyDescriptor];

/** The only real entry of a view. It makes native code that copies the view throw, instead of finding it empty. */
const UNCLONEABLE = Symbol('a Map or Set of the replicated state');

/** Creating a view takes microseconds, so drafts are reused. A collection of this size keeps its draft permanently. */
const MIN_LARGE_SIZE = 64;
/** The drafts of smaller collections are forgotten once there are this many, which bounds their memory. */
const MAX_SMALL_DRAFTS = 1_024;

const largeDrafts = /* @__PURE__ */ new WeakMap<object, CollectionDraft>();
let smallDrafts = /* @__PURE__ */ new WeakMap<object, CollectionDraft>();
let smallDraftCount = 0;

export function openCollection(stored: Collection, kind: 'Map' | 'Set', scope: Scope): CollectionDraft {
  const kept = largeDrafts.get(stored) ?? smallDrafts.get(stored);
  if (kept !== undefined && isReusable(kept)) {
    kept.scope = scope;
    return kept;
  }

  const view = kind === 'Map' ? new Map().set(UNCLONEABLE, UNCLONEABLE) : new Set().add(UNCLONEABLE);
  const draft = new CollectionDraft(stored, kind, view, scope);
  Object.defineProperty(view, DRAFT, { value: draft });
  for (const [key, descriptor] of propertiesOf(kind)) Object.defineProperty(view, key, descriptor);
  keep(draft);
  return draft;
}

/** Nothing that an earlier function did to the view may show, because other members may have a new one. */
const isReusable = (draft: CollectionDraft): boolean =>
  !draft.scope.isOpen && draft.loss() === null && Object.isExtensible(draft.view);

function keep(draft: CollectionDraft): void {
  const { stored } = draft;
  if (stored.size >= MIN_LARGE_SIZE || largeDrafts.has(stored)) {
    largeDrafts.set(stored, draft);
    return;
  }

  if (++smallDraftCount % MAX_SMALL_DRAFTS === 0) smallDrafts = new WeakMap();
  smallDrafts.set(stored, draft);
}

function iteratorOf(view: View, part: 'keys' | 'values' | 'entries'): Iterator<unknown> {
  const draft = view[DRAFT];
  const { scope } = draft;
  if (scope.isTransparent) return draft.stored[part]();
  if (part === 'keys') return new ViewIterator(draft.entries(), (entry) => scope.load(entry[0]));
  if (part === 'values') return new ViewIterator(draft.entries(), (entry) => scope.load(entry[1]));
  return new ViewIterator(draft.entries(), (entry) => [scope.load(entry[0]), scope.load(entry[1])]);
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

function listProperties(prototype: object, own: object, iterator: unknown): Property[] {
  const methods: Record<string, unknown> = { ...COMMON_METHODS, ...own };
  const names = Object.getOwnPropertyNames(prototype).filter((name) => name !== 'constructor' && name !== 'size');

  function size(this: View): number {
    return this[DRAFT].size;
  }
  function inspect(this: View): Collection {
    return copyOf(this);
  }

  return [
    ['size', { get: size }],
    [Symbol.iterator, { value: iterator }],
    [INSPECT, { value: inspect }],
    ...names.map((name): Property => [name, { value: methods[name] ?? onCopy(prototype, name) }]),
  ];
}

let properties: Readonly<Record<'Map' | 'Set', Property[]>> | undefined;

function propertiesOf(kind: 'Map' | 'Set'): readonly Property[] {
  properties ??= {
    Map: listProperties(Map.prototype, MAP_METHODS, COMMON_METHODS.entries),
    Set: listProperties(Set.prototype, SET_METHODS, COMMON_METHODS.values),
  };
  return properties[kind];
}
