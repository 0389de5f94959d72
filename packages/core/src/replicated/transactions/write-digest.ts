/**
 * Computes the digest of one command's writes; see `../digest.ts`.
 *
 * A write includes the path of its container, or `users.get(a).isAdmin = true` and `users.get(b).isAdmin = true` would be
 * equal. An object that is in several containers has the path on which the command has reached it first.
 */
import { builtInClassOf } from '@dsys/codec';
import { type TemporalClass, temporalText } from '../../values/temporal.ts';
import { NO_WRITES, withBytes, withValue } from '../digest.ts';
import { draftOf, type Operation, type Place, type Scope } from './draft.ts';

/** The key of a place whose `above` covers the whole path. */
const HASHED = Symbol('hashed');

const { getTime } = Date.prototype;

export class WriteDigest {
  private readonly scope: Scope;
  /** The intercepted writes, in their order. */
  private sequence = NO_WRITES;
  /** The changes that are found at the end. It is a sum, because they are found in the order of the command's reads. */
  private sum = 0;

  constructor(scope: Scope) {
    this.scope = scope;
  }

  get value(): number {
    return (this.sequence + this.sum) | 0;
  }

  addWrite(container: Place, operation: Operation, key: unknown): void {
    this.sequence = withValue(withValue(this.sequence, pathOf(container)), operation);
    this.addValue(key);
  }

  /** A view counts as its path. The contents of any other object must be added separately. */
  addValue(value: unknown): void {
    const path = this.pathOfView(value);
    this.sequence = path === undefined ? withValue(this.sequence, value) : withValue(~this.sequence, path);
  }

  /** Adds the contents of a `Date` or a byte array, and nothing for any other value. */
  addContents(value: unknown): void {
    const kind = builtInClassOf(value as object);
    if (kind === 'Date') this.addValue(getTime.call(value));
    if (kind === 'Uint8Array') this.addBytes(value as Uint8Array);
  }

  addTemporal(value: object, name: TemporalClass): void {
    this.sequence = withValue(withValue(this.sequence, name), temporalText(value, name));
  }

  addBytes(bytes: Uint8Array): void {
    this.sequence = withBytes(this.sequence, bytes);
  }

  /** @param change - The digest of the change to a `Date`, a byte array or an instance, or null if it has none. */
  addChange(place: Place, change: number | null): void {
    if (change !== null) this.sum = (this.sum + withValue(pathOf(place), change)) | 0;
  }

  /** Returns undefined unless the value is a view of this transaction. */
  pathOfView(value: unknown): number | undefined {
    const draft = draftOf(value);
    return draft?.scope === this.scope ? pathOf(draft) : undefined;
  }
}

/** Returns the digest of the keys that lead to a place. */
export function pathOf(place: Place): number {
  if (place.key !== HASHED) {
    place.above = withValue(place.above, place.key);
    place.key = HASHED;
  }
  return place.above;
}
