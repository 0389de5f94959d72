/**
 * Compares the elements of a set by their contents. Their bytes would not do, because those also depend on the order of
 * keys, on prototypes, and on which objects are shared.
 *
 * Each distinct content gets a number (hash consing): an object is described by its class and the numbers of its children,
 * which are sorted unless their order is part of the content. The cost is nearly linear in the size of the values.
 */
import { builtInClassOf, isUint8Array } from '@dsys/codec';

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;

export class ContentIds {
  private readonly idsByText = new Map<string, number>();
  /** An object maps to null while it is being described, and stays so if it reaches a cycle. */
  private readonly idsByObject = new Map<object, number | null>();

  /** Returns a number that only values with equal contents share, or null if the value has a cycle. */
  idOf(value: unknown): number | null {
    if (!isObject(value)) return this.intern(`${typeof value} ${Object.is(value, -0) ? '-0' : String(value)}`);
    const known = this.idsByObject.get(value);
    if (known !== undefined) return known;

    this.idsByObject.set(value, null);
    const entries = entriesOf(value).map((entry) => entry.map((part) => this.idOf(part)));
    if (entries.some((entry) => entry.includes(null))) return null;

    const children = entries.map((entry) => entry.join(':')).sort();
    const id = this.intern(`${Object.prototype.toString.call(value)} ${children.join()}`);
    this.idsByObject.set(value, id);
    return id;
  }

  private intern(text: string): number {
    if (!this.idsByText.has(text)) this.idsByText.set(text, this.idsByText.size);
    return this.idsByText.get(text)!;
  }
}

/** Returns the entries of an object, whose order does not matter. The items of an array form one entry. */
function entriesOf(object: object): unknown[][] {
  if (Array.isArray(object)) return [Array.from(object)];
  if (isUint8Array(object)) return [[object.join()]];

  const className = builtInClassOf(object);
  if (className === 'Date') return [[Number(object)]];
  if (className === 'Map' || className === 'Set') return [...(object as Map<unknown, unknown>).entries()];
  return Object.entries(object);
}
