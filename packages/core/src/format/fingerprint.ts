/**
 * Structural fingerprints for model checking. Every property of a value is part of its fingerprint unless a rule omits
 * or normalizes it, so a field that is added to a state is covered by default:
 *
 *     const state = structural<State>({ settings: omit, leader: node, since: time });
 *
 * A property whose name ends in `At` or `AtMs` is a time. Other times, and all node IDs, need a rule.
 *
 * The protocol packages share this entry point. It is not a stable API.
 *
 * `docs/decisions/0073-field-tables-and-fingerprints.md` has the reasons.
 *
 * @internal
 * @module
 */
import { isUint8Array } from '@dsys/codec';
import type { NodeId } from '@dsys/transport';
import type { Rename } from '../protocol/core.ts';

/** The point of view of a fingerprint. */
export interface Context {
  readonly now: number;
  readonly rename: Rename;
}

/** Returns the fingerprint of a value. `owner` is the object that has the value as a property. */
export type Rule<T, Owner = unknown> = (value: T, context: Context, owner: Owner) => string;

/** A rule that needs no owner. */
export type Print<T> = (value: T, context: Context) => string;

/** Rules by property name. */
export type Rules<T> = { readonly [K in keyof T]?: Rule<T[K], T> };

const noRename: Rename = (id) => id;

/** Returns the context for the arguments of a `fingerprint` method. */
export const context = (rename: Rename = noRename, now = 0): Context => ({ now, rename });

/** For a property that cannot affect behavior, or that follows from other properties. */
export const omit: Print<unknown> = () => '';

/** A time, relative to now. */
export const time: Print<number | null> = (at, { now }) => (at === null ? '-' : `${at - now}`);

/** A node ID, after renaming. The empty ID is not a node. */
export const node: Print<NodeId | null> = (id, { rename }) => (id === null ? '-' : JSON.stringify(id && rename(id)));

/** A collection whose order matters. */
export const ordered =
  <T>(print: Print<T>): Print<Iterable<T> | null> =>
  (items, context) => {
    if (items === null || items === undefined) return '-';
    let printed = '[';
    for (const item of items) printed += `${print(item, context)},`;
    return `${printed}]`;
  };

/** A collection whose order has no effect. */
export const unordered =
  <T>(print: Print<T>): Print<Iterable<T> | null> =>
  (items, context) => {
    if (items === null || items === undefined) return '-';
    const printed: string[] = [];
    for (const item of items) printed.push(print(item, context));
    return `[${printed.sort().join()}]`;
  };

/** A set of node IDs. */
export const nodes: Print<Iterable<NodeId> | null> = /* @__PURE__ */ unordered(node);

/** A time that has no effect once it has passed. */
export const deadline: Print<number> = (at, { now }) => `${Math.max(0, at - now)}`;

/** For a property that affects behavior only under a condition. */
export const onlyIf =
  <T, Owner>(isRelevant: (owner: Owner) => boolean, rule: Rule<T, Owner>): Rule<T, Owner> =>
  (value, context, owner) =>
    isRelevant(owner) ? rule(value, context, owner) : '';

/** A list of objects whose `id` is that of a write. It is made relative to the last write, and `print` must omit it. */
export const byWrite =
  <T extends { readonly id: number }>(print: Print<T>): Rule<readonly T[], { readonly lastId: number }> =>
  (items, context, { lastId }) =>
    `[${items.map((item) => `${item.id - lastId}:${print(item, context)}`).join()}]`;

/** An entry of a map. */
export const entry =
  <K, V>(key: Print<K>, value: Print<V>): Print<readonly [K, V]> =>
  (pair, context) =>
    `${key(pair[0], context)}:${value(pair[1], context)}`;

/** Caches the fingerprint of an immutable object that many states share. It must not depend on the time. */
export function cached<T extends object>(print: Print<T>): Print<T | null> {
  const known = new WeakMap<Rename, WeakMap<T, string>>();
  return (value, context) => {
    if (value === null) return '-';

    let texts = known.get(context.rename);
    if (texts === undefined) {
      texts = new WeakMap();
      known.set(context.rename, texts);
    }

    let printed = texts.get(value);
    if (printed === undefined) {
      printed = print(value, context);
      texts.set(value, printed);
    }
    return printed;
  };
}

/**
 * Returns a function that fingerprints plain data: primitives, bytes, arrays, maps, sets and objects. The order of an
 * object's properties is ignored. `rules` apply at every depth, unless `inner` is given: it then takes the properties
 * that have no rule.
 */
export const structural = <T>(rules: Rules<T>, inner?: Print<unknown>): Print<unknown> => printer(rules, inner, false);

/** Like {@link structural}, with the name of each property. Use it for messages, whose fingerprints appear in traces. */
export const labeled = <T>(rules: Rules<T>): Print<unknown> => printer(rules, undefined, true);

function printer<T>(rules: Rules<T>, inner: Print<unknown> | undefined, hasLabels: boolean): Print<unknown> {
  const shapes: Shape[] = [];
  const items = ordered(print);

  function print(value: unknown, context: Context): string {
    if (typeof value === 'string') return JSON.stringify(value);
    if (typeof value !== 'object') return `${value}`;
    if (value === null) return '-';
    if (isUint8Array(value)) return `x${value.toHex()}`;
    if (Symbol.iterator in value) return items(value as Iterable<unknown>, context);
    const { tag, properties } = shapeOf(Object.keys(value));
    let printed = tag;
    for (const { key, label, rule } of properties) printed += label + rule(value[key as never], context, value);
    return `${printed}}`;
  }

  /** A search fingerprints millions of objects with a few sets of keys, so each set is sorted only once. */
  function shapeOf(keys: readonly string[]): Shape {
    for (const shape of shapes) if (isSame(shape.keys, keys)) return shape;
    const ruleOf = (key: string) => (rules[key as keyof T] ?? defaultRule(key)) as Rule<unknown>;
    const included = keys.filter((key) => ruleOf(key) !== omit).sort(typeFirst);
    const properties = included.map((key, i) => ({
      key,
      label: `${i === 0 ? '' : ' '}${hasLabels ? `${key}:` : ''}`,
      rule: ruleOf(key),
    }));
    shapes.push({ keys, properties, tag: hasLabels ? '{' : `${tagOf(included.join())}{` });
    return shapes.at(-1)!;
  }

  const defaultRule = (key: string) => (/At(Ms)?$/.test(key) ? timeOrOther : (inner ?? print));
  const timeOrOther: Print<unknown> = (value, context) =>
    typeof value === 'number' ? time(value, context) : (inner ?? print)(value, context);

  return print;
}

/** The keys of an object in their original order, and how its properties are printed. */
interface Shape {
  readonly keys: readonly string[];
  readonly properties: readonly { readonly key: string; readonly label: string; readonly rule: Rule<unknown> }[];
  readonly tag: string;
}

const typeFirst = (a: string, b: string): number => (a === 'type' || (b !== 'type' && a < b) ? -1 : 1);

function isSame(a: readonly string[], b: readonly string[]): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
}

/** Abbreviates an object's keys with FNV-1a. The keys themselves would make fingerprints several times longer. */
function tagOf(keys: string): string {
  let hash = 0x811c9dc5;
  for (let i = 0; i < keys.length; i++) hash = Math.imul(hash ^ keys.charCodeAt(i), 0x01000193);
  return (hash >>> 0).toString(36);
}
