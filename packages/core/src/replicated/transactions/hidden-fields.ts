/**
 * Private fields on objects of other classes. No other code can see them, and they cost a tenth of an entry in a `Map`.
 * The object must be extensible.
 */

/** A subclass adds its private fields to the object that this constructor returns. */
function Host(object: object): object {
  return object;
}

const Base = Host as unknown as new (object: object) => object;

/** Where a scan has listed a stored object. */
export class Position extends Base {
  #at = 0;

  static of(stored: object): number {
    return #at in stored ? stored.#at : 0;
  }

  static set(stored: object, at: number): void {
    (#at in stored ? stored : new Position(stored)).#at = at;
  }
}

/** The stored `Date` or byte array that a function has received a copy of. */
export class Source extends Base {
  #stored: object | undefined;

  static of(copy: object): object | undefined {
    return #stored in copy ? copy.#stored : undefined;
  }

  static set(copy: object, stored: object): void {
    new Source(copy).#stored = stored;
  }
}
