/**
 * The default fingerprint of the model checker. A search visits only one of the states that share a fingerprint, so one
 * that omits a part of the state would hide violations. This one refuses a state that it cannot read completely.
 */
import { isMap, isSet } from '@dsys/codec';

/**
 * Returns the same text as `textOf` for plain data. An instance of a class also has the name of its class.
 *
 * @throws TypeError if a part of the state is hidden.
 */
export function fingerprintOf(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value === 'function') throw hidden('the variables of a function');
  if (typeof value !== 'object' || value === null) return String(value);

  const prototype: object | null = Object.getPrototypeOf(value);
  if (prototype === Array.prototype) return listOf(value as unknown[]);
  if (prototype === Object.prototype || prototype === null) return fieldsOf(value);

  const name = visibleClassName(prototype);
  if (Array.isArray(value)) return name + listOf(value);
  if (isMap(value) || isSet(value)) {
    const fields = Reflect.ownKeys(value).length > 0 ? fieldsOf(value) : '';
    return `${name}${isMap(value) ? 'map' : 'set'}${listOf([...value])}${fields}`;
  }

  // An instance without fields probably keeps its state elsewhere, such as in a WeakMap.
  const fields = fieldsOf(value);
  if (fields === '{}' && name !== '') throw hidden(`the contents of an instance of ${name}`);
  return name + fields;
}

function listOf(items: readonly unknown[]): string {
  let text = '';
  for (let i = 0; i < items.length; i++) text += (i === 0 ? '' : ',') + fingerprintOf(items[i]);
  return `[${text}]`;
}

function fieldsOf(object: object): string {
  const names = Object.keys(object).sort();
  if (Object.getOwnPropertyNames(object).length > names.length || Object.getOwnPropertySymbols(object).length > 0) {
    throw hidden('a property that is not enumerable, or whose key is a symbol');
  }

  let text = '';
  for (const name of names) {
    text += `${text === '' ? '' : ','}${JSON.stringify(name)}:${fingerprintOf(Reflect.get(object, name))}`;
  }
  return `{${text}}`;
}

/** A use of a private field, as it is written, or as TypeScript, Babel, SWC and esbuild compile it for older engines. */
const PRIVATE_FIELD = /\.#[\p{ID_Start}_$]|private_?(?:field_?)?get/iu;
const BUILT_IN = /\{\s+\[native code\]\s+\}\s*$/;
/** The built-in classes whose contents can be listed. */
const VISIBLE_BUILT_IN = /^(?:Object|Map|Set|\w*Array)$/;

const classNames = new WeakMap<object, string>();

/** Returns the name of a prototype's class, or `''` for a built-in one. Throws if it or a base class hides state. */
function visibleClassName(prototype: object): string {
  let found = classNames.get(prototype);
  if (found !== undefined) return found;

  found = '';
  for (let each: object | null = prototype; each !== null; each = Object.getPrototypeOf(each)) {
    const type: unknown = Object.getOwnPropertyDescriptor(each, 'constructor')?.value;
    if (typeof type !== 'function') continue;

    // The language has no way to list private fields, so they are found in the source of the class.
    const source = Function.prototype.toString.call(type);
    if (BUILT_IN.test(source)) {
      if (!VISIBLE_BUILT_IN.test(type.name)) throw hidden(`the contents of an instance of ${type.name}`);
    } else if (PRIVATE_FIELD.test(source)) {
      throw hidden(`the private fields of the class ${type.name}`);
    } else {
      found ||= type.name;
    }
  }

  classNames.set(prototype, found);
  return found;
}

const hidden = (part: string): TypeError =>
  new TypeError(
    `explore cannot see ${part}, so it would take different states for equal. Use plain data, or give the system a ` +
      '`fingerprint` that returns a string for the whole state',
  );
