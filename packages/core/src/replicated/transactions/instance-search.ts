/**
 * Finds out whether `original` may return a part of the state. It must not if the part leads to an instance of a type
 * without a savepoint, because the stored instance may be out of date: see `committed-bytes.ts`.
 *
 * The answer depends only on the state. A search takes longer than a scan, so large parts without such an instance are
 * remembered. A part can gain one only if a command stores an instance, or an object that was in the state already.
 */
import { isObject } from '../../values/cbor/format.ts';
import { isCopied, type RegisteredType, type RegisteredTypes, typeOf } from '../../values/value-format.ts';
import { plainKindOf } from './draft.ts';

/** Searching fewer objects again is cheaper than remembering the result. */
const MIN_REMEMBERED_OBJECTS = 100;

let plainParts: WeakSet<object> | null = null;

/** Call it when a part of any state may have gained an instance. */
export function forgetPlainParts(): void {
  plainParts = null;
}

/** The searches of one query. */
export class InstanceSearch {
  private readonly types: RegisteredTypes;
  /** The containers that have been searched, except those that hold only primitive values. */
  private readonly seen = new Set<object>();

  constructor(types: RegisteredTypes) {
    this.types = types;
  }

  /** Returns the type of an instance without a savepoint that a stored part leads to, or null. */
  copiedTypeIn(part: object): RegisteredType | null {
    if (plainParts?.has(part)) return null;

    const queue = [part];
    for (const object of queue) {
      const type = typeOf(this.types, object);
      if (type === undefined) {
        this.enqueueChildren(object, queue);
      } else if (isCopied(type)) {
        this.seen.clear(); // Their children have not all been searched.
        return type;
      }
    }

    if (queue.length >= MIN_REMEMBERED_OBJECTS) (plainParts ??= new WeakSet()).add(part);
    return null;
  }

  private enqueueChildren(object: object, queue: object[]): void {
    if (this.seen.has(object)) return;

    const { length } = queue;
    for (const child of childrenOf(object)) if (isObject(child)) queue.push(child);
    if (queue.length > length) this.seen.add(object);
  }
}

function childrenOf(object: object): Iterable<unknown> {
  switch (plainKindOf(object)) {
    case 'Object':
    case 'dictionary':
      return Object.values(object);
    case 'Array':
    case 'Set':
      return object as Iterable<unknown>;
    case 'Map':
      return [...(object as Map<unknown, unknown>).keys(), ...(object as Map<unknown, unknown>).values()];
    default:
      return [];
  }
}
