/**
 * At format level 7, a function gets a stored `Date` or byte array itself, and its contents are saved first. That cannot
 * undo everything, such as `transfer()` on the array's buffer, but later entries of that level may depend on it.
 */
import { areEqualBytes } from '../../../values/cbor/format.ts';
import { type Loss, lossIn } from '../../../values/losses.ts';
import { digestOfChange, NO_WRITES, withValue } from '../../digest.ts';
import type { Watched } from '../draft.ts';

export class SavedDate implements Watched {
  readonly stored: Date;
  readonly view: Date;
  above = 0;
  key: unknown = null;
  private readonly time: number;

  constructor(stored: Date) {
    this.stored = stored;
    this.view = stored;
    this.time = stored.getTime();
  }

  loss(): Loss | null {
    return lossIn(this.stored, 'Date');
  }

  hasChanged(): boolean {
    return !Object.is(this.stored.getTime(), this.time) || this.loss() !== null;
  }

  change(): number | null {
    const time = Date.prototype.getTime.call(this.stored);
    return Object.is(time, this.time) ? null : withValue(NO_WRITES, time);
  }

  restore(): void {
    const { stored, time } = this;
    if (!this.hasChanged()) return;

    stored.setTime(time);
    for (const key of Object.keys(stored)) Reflect.deleteProperty(stored, key);
  }
}

export class SavedBytes implements Watched {
  readonly stored: Uint8Array;
  readonly view: Uint8Array;
  above = 0;
  key: unknown = null;
  private readonly bytes: Uint8Array;

  constructor(stored: Uint8Array) {
    this.stored = stored;
    this.view = stored;
    this.bytes = stored.slice();
  }

  loss(): null {
    return null;
  }

  hasChanged(): boolean {
    return !areEqualBytes(this.stored, this.bytes);
  }

  /** An array whose buffer was transferred is empty, and cannot be read. */
  change(): number | null {
    return digestOfChange(this.bytes, this.stored.length === 0 ? new Uint8Array(0) : this.stored);
  }

  restore(): void {
    if (this.hasChanged()) this.stored.set(this.bytes);
  }
}
