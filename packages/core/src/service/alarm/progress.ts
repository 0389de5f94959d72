/**
 * Determines whether the alarm's command makes progress while `at` keeps returning the same time. It does if it changes
 * something that `at` reads, for example by removing the first of many holds that expire together. A command that only
 * changes other parts of the state, such as a counter of its runs, does not.
 */

import { plainKindOf, storedOf } from '../../replicated/transactions/draft.js';
import { isObject } from '../../values/cbor/format.js';

/** What one evaluation of `at` has read, in order. */
export interface Reads {
  /** Objects count by their identity. */
  readonly values: unknown[];
  /** The sizes of the collections among those values. */
  readonly sizes: number[];
  /** It is false if `at` has read something that cannot be observed, such as the fields of a registered class. */
  isComplete: boolean;
}

type Collection = Map<unknown, unknown> | Set<unknown>;

/**
 * Returns true if the reads are incomplete, so that a backlog is never slowed down. Only a collection that shrinks counts
 * as progress, because other commands can make it grow.
 */
export const hasProgressed = (before: Reads, after: Reads): boolean =>
  !after.isComplete ||
  after.values.length !== before.values.length ||
  after.values.some((value, i) => !Object.is(value, before.values[i])) ||
  after.sizes.some((size, i) => size < before.sizes[i]!);

export function readsOf(state: unknown, at: (state: unknown) => unknown): Reads {
  const recorder = new Recorder();
  try {
    at(recorder.record(state));
  } catch {
    recorder.reads.isComplete = false;
  }
  return recorder.reads;
}

class Recorder {
  readonly reads: Reads = { values: [], sizes: [], isComplete: true };
  private readonly proxies = new Map<object, object>();
  private readonly targets = new Map<unknown, object>();

  /** Notes a value, and returns it in a form that notes the reads of its parts. */
  record(value: unknown): unknown {
    this.reads.values.push(storedOf(value));
    if (!isObject(value)) return value;
    if (this.proxies.has(value)) return this.proxies.get(value);

    switch (plainKindOf(storedOf(value))) {
      case 'Object':
      case 'dictionary':
        return this.remember(value, new Proxy(value, this.fieldTraps()));
      case 'Array':
        this.reads.sizes.push((value as unknown[]).length);
        return this.remember(value, new Proxy(value, this.fieldTraps()));
      case 'Map':
      case 'Set':
        this.reads.sizes.push((value as Collection).size);
        // A view's methods are its own constant properties, which a proxy of it could not replace.
        return this.remember(
          value,
          new Proxy(Object.create(value), { get: (_, key) => this.memberOf(value as Collection, key) }),
        );
      case 'Date':
        this.reads.values.push((value as Date).getTime());
        return value;
      default:
        this.reads.isComplete = false;
        return value;
    }
  }

  private remember(target: object, proxy: object): object {
    this.proxies.set(target, proxy);
    this.targets.set(proxy, target);
    return proxy;
  }

  private targetOf(value: unknown): unknown {
    return this.targets.get(value) ?? value;
  }

  private fieldTraps(): ProxyHandler<object> {
    return {
      get: (target, key) => {
        // An array's generic methods read through this proxy.
        if (Array.isArray(target) && typeof Reflect.get([], key) === 'function') return Reflect.get([], key);
        return typeof key === 'symbol' ? Reflect.get(target, key) : this.record(Reflect.get(target, key));
      },
      has: (target, key) => this.record(Reflect.has(target, key)) as boolean,
      ownKeys: (target) => Reflect.ownKeys(target).map((key) => this.record(key) as string),
      set: (target, key, value) => Reflect.set(target, key, this.targetOf(value)),
    };
  }

  private memberOf(collection: Collection, key: string | symbol): unknown {
    switch (key) {
      case 'size':
        return this.record(collection.size);
      case 'get':
      case 'has':
        return (item: unknown) => this.record((collection as Map<unknown, unknown>)[key](this.targetOf(item)));
      case 'keys':
      case 'values':
        return () => this.recordEach(collection[key]());
      case 'entries':
        return () => this.recordPairs(collection.entries());
      case Symbol.iterator:
        return this.memberOf(collection, 'get' in collection ? 'entries' : 'values');
      case 'forEach':
        return (visit: (value: unknown, key: unknown) => void) => {
          for (const [item, value] of this.recordPairs(collection.entries())) visit(value, item);
        };
      default:
        return Reflect.get(collection, key);
    }
  }

  private *recordEach(items: Iterable<unknown>): Generator<unknown> {
    for (const item of items) yield this.record(item);
  }

  private *recordPairs(pairs: Iterable<[unknown, unknown]>): Generator<[unknown, unknown]> {
    for (const [key, value] of pairs) yield [this.record(key), this.record(value)];
  }
}
