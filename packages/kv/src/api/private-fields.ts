/**
 * Finds class instances that keep their data in private fields, which `JSON.stringify` omits.
 *
 * Reflection cannot see such fields, and calling a getter could have side effects, so this reads the class's source. A
 * private field next to public ones is often a cache or a connection. It counts as data only if a getter exposes it.
 */

/** An access to a private member. The second group matches if it is a call or an assignment. */
const ACCESS = /\bthis\.(#[\p{ID_Continue}$]+)(\s*(?:\(|(?:\?\?|\|\|)?=(?!=)))?/gu;
/** The same read, as compilers emit it for older runtimes, or written with a `WeakMap`. */
const COMPILED_READ = /private_?(?:field_?)?get\w*\)?\(this\b|\.get\(this\)/i;
const COMPILED_WRITE = /private_?(?:field_?)?set\w*\)?\(this\b|\.set\(this,/i;

interface PrivateUse {
  readonly hasFields: boolean;
  /** The getters that expose a private field. */
  readonly getters: readonly string[];
}

const NONE: PrivateUse = { hasFields: false, getters: [] };
const uses = /* @__PURE__ */ new WeakMap<object, PrivateUse>();

/** @param names - The object's own enumerable properties. */
export function hasPrivateData(object: object, names: readonly string[]): boolean {
  const { hasFields, getters } = privateUseOf(Object.getPrototypeOf(object));
  return (hasFields && names.length === 0) || getters.some((name) => !names.includes(name));
}

function privateUseOf(prototype: object | null): PrivateUse {
  if (prototype === null) return NONE;
  const known = uses.get(prototype);
  if (known !== undefined) return known;

  const inherited = privateUseOf(Object.getPrototypeOf(prototype));
  const members = Object.entries(Object.getOwnPropertyDescriptors(prototype));
  const getters = members.filter(([, { get }]) => exposesField(sourceOf(get))).map(([name]) => name);
  const hasFields = members.some(([, { get, value }]) => usesField(sourceOf(get ?? value)));
  const use = { hasFields: hasFields || inherited.hasFields, getters: [...getters, ...inherited.getters] };
  uses.set(prototype, use);
  return use;
}

const sourceOf = (member: unknown): string =>
  typeof member === 'function' ? Function.prototype.toString.call(member) : '';

const usesField = (source: string): boolean =>
  COMPILED_READ.test(source) || [...source.matchAll(ACCESS)].some(([, , suffix]) => !suffix?.endsWith('('));

/** A getter that calls a private method, or fills a private cache, derives its value. */
function exposesField(source: string): boolean {
  const accesses = [...source.matchAll(ACCESS)];
  const derived = new Set(accesses.filter(([, , suffix]) => suffix !== undefined).map(([, name]) => name));
  return (
    accesses.some(([, name]) => !derived.has(name)) || (COMPILED_READ.test(source) && !COMPILED_WRITE.test(source))
  );
}
