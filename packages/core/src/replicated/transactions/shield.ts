/**
 * Protects the top of the state from a query that scans too much for a transaction. The query gets read-only views of the
 * root and of the collections directly in it, and everything below them as it is. So a scan runs at full speed, and a `sort`
 * or `delete` on those collections still changes nothing.
 *
 * No other plain object gets a view, because a scan could reach it without the view too, and find the two unequal.
 */
import { isObject } from '../../values/cbor/format.js';
import { ArrayDraft } from './array-draft.js';
import type { Collection } from './collection-draft.js';
import { openCollection } from './collection-view.js';
import { draftOf, plainKindOf, type Scope } from './draft.js';
import { ObjectDraft } from './object-draft.js';

/** Copying an item of an array is about this many times cheaper than reading it through a view. */
const COPIES_PER_READ = 16;

/** The scope of a view that only reads. */
class ReadOnlyScope implements Scope {
  isOpen = true;
  readonly hasWritten = false;
  readonly isTransparent: boolean = true;
  /** Whether the query has tried to write. It may have caught the error. */
  hasRefused = false;

  load(value: unknown): unknown {
    return value;
  }

  store(value: unknown): unknown {
    return value;
  }

  find(value: unknown): unknown {
    return draftOf(value)?.stored ?? value;
  }

  enlist(): never {
    throw this.refusal();
  }

  refusal(): Error {
    this.hasRefused = true;
    return new TypeError('The query has changed the state, so it will run again in a transaction.');
  }

  expose(): void {
    // Nothing is inserted.
  }
}

export class Shield extends ReadOnlyScope {
  override readonly isTransparent: boolean = false;
  private readonly collections = new ReadOnlyScope();
  private readonly views = new Map<object, object>();
  private readonly maxCopiedItems: number;

  /** @param scannedObjects - The number of objects that the query usually reads. */
  constructor(scannedObjects: number) {
    super();
    this.maxCopiedItems = COPIES_PER_READ * scannedObjects;
  }

  /** Whether the query was stopped at a write, so that its outcome is void. */
  get hasInterrupted(): boolean {
    return this.hasRefused || this.collections.hasRefused;
  }

  /** Returns what the query gets as its state. */
  open(state: object): unknown {
    const kind = plainKindOf(state);
    return kind === 'Object' || kind === 'dictionary' ? new ObjectDraft(state, this).view : this.load(state);
  }

  override load(value: unknown): unknown {
    if (!isObject(value) || !this.isOpen) return value;
    const kind = plainKindOf(value);
    if (kind !== 'Array' && kind !== 'Map' && kind !== 'Set') return value;

    let view = this.views.get(value);
    if (view === undefined) {
      view = kind === 'Array' ? this.openArray(value as unknown[]) : this.openCollection(value as Collection, kind);
      this.views.set(value, view);
    }
    return view;
  }

  close(): void {
    this.isOpen = false;
    this.collections.isOpen = false;
    this.views.clear();
  }

  private openArray(array: unknown[]): object {
    return array.length <= this.maxCopiedItems ? array.slice() : new ArrayDraft(array, this.collections).view;
  }

  private openCollection(collection: Collection, kind: 'Map' | 'Set'): object {
    return openCollection(collection, kind, this.collections).view;
  }
}
