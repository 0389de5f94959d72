/**
 * Dates and bytes have no views, because native code must be able to read them. A function gets the stored object itself,
 * and its contents are saved first.
 */
import { areEqualBytes } from '../../values/cbor/format.js';
import { type Loss, lossIn } from '../../values/losses.js';

/** An object whose changes are not intercepted, so they are looked for at the end of the transaction. */
export interface Watched {
  readonly stored: object;
  loss(): Loss | null;
  hasChanged?(): boolean;
  /** Undoes the changes, and returns whether there were any. */
  restore?(): boolean;
}

export class SavedDate implements Watched {
  readonly stored: Date;
  private readonly time: number;

  constructor(stored: Date) {
    this.stored = stored;
    this.time = stored.getTime();
  }

  loss(): Loss | null {
    return lossIn(this.stored, 'Date');
  }

  hasChanged(): boolean {
    return !Object.is(this.stored.getTime(), this.time) || this.loss() !== null;
  }

  restore(): boolean {
    const { stored, time } = this;
    if (!this.hasChanged()) return false;

    stored.setTime(time);
    for (const key of Object.keys(stored)) Reflect.deleteProperty(stored, key);
    return true;
  }
}

export class SavedBytes implements Watched {
  readonly stored: Uint8Array;
  private readonly bytes: Uint8Array;

  constructor(stored: Uint8Array) {
    this.stored = stored;
    this.bytes = stored.slice();
  }

  loss(): null {
    return null;
  }

  hasChanged(): boolean {
    return !areEqualBytes(this.stored, this.bytes);
  }

  restore(): boolean {
    if (!this.hasChanged()) return false;
    this.stored.set(this.bytes);
    return true;
  }
}
