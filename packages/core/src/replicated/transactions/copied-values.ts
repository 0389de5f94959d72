/**
 * Dates and bytes have no views, because native code must be able to read them. A function gets a copy, whose contents the
 * commit writes back. So nothing that it does to the copy, such as `transfer()` on its buffer, can reach the state earlier.
 */
import { areEqualBytes } from '../../values/cbor/format.ts';
import { type Loss, lossIn, TRANSFERRED } from '../../values/losses.ts';
import { digestOfChange, NO_WRITES, withValue } from '../digest.ts';
import type { Watched } from './draft.ts';
import { Source } from './hidden-fields.ts';

const { getTime } = Date.prototype;

export class DateCopy implements Watched {
  readonly stored: Date;
  readonly view: Date;
  above = 0;
  key: unknown = null;

  constructor(stored: Date) {
    this.stored = stored;
    this.view = new Date(Number(stored.getTime()));
    Source.set(this.view, stored);
  }

  /** The function may have replaced the copy's own `getTime`. */
  private get time(): number {
    return getTime.call(this.view);
  }

  hasChanged(): boolean {
    return !Object.is(this.time, this.stored.getTime());
  }

  change(): number | null {
    return this.hasChanged() ? withValue(NO_WRITES, this.time) : null;
  }

  loss(): Loss | null {
    return lossIn(this.view, 'Date');
  }

  writeBack(): void {
    if (this.hasChanged()) this.stored.setTime(this.time);
  }
}

export class BytesCopy implements Watched {
  readonly stored: Uint8Array;
  readonly view: Uint8Array;
  above = 0;
  key: unknown = null;

  constructor(stored: Uint8Array) {
    this.stored = stored;
    this.view = new Uint8Array(stored);
    Source.set(this.view, stored);
  }

  hasChanged(): boolean {
    return !areEqualBytes(this.view, this.stored);
  }

  change(): number | null {
    return this.loss() === null ? digestOfChange(this.stored, this.view) : null;
  }

  /** An array whose buffer was transferred is empty. */
  loss(): Loss | null {
    return this.view.length === this.stored.length ? null : TRANSFERRED;
  }

  /** With a loss, the function has removed the array from the state. */
  writeBack(): void {
    if (this.loss() === null) this.stored.set(this.view);
  }
}
