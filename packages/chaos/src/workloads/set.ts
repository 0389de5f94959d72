import { resolveOptions } from '@dsys/codec';
import { requireFunctions } from '../validation.ts';
import { checkExactlyOnce, observeWith } from './exactly-once.ts';
import { countOk, performWrite } from './results.ts';
import type { CallContext, Workload } from './types.ts';

/**
 * Options of {@link setWorkload}.
 *
 * @category Workloads
 */
export interface SetOptions {
  /** Adds an element, and throws unless the write is acknowledged. */
  readonly add: (element: number, context: CallContext) => unknown;
  /** Returns all elements in any order, as an array or a set of numbers or text, or as a JSON `Response`. */
  readonly read: (context: CallContext) => unknown;
}

/**
 * Adds unique elements, and checks that every client's final read returns each acknowledged one exactly once. It finds
 * lost writes, and retries that are applied twice.
 *
 * @example
 * ```ts
 * import { setWorkload } from '@dsys/chaos';
 *
 * const store = new Set<number>();
 * const workload = setWorkload({ add: (element) => store.add(element), read: () => store });
 * ```
 * @category Workloads
 */
export function setWorkload(options: SetOptions): Workload {
  const { add, read } = resolveOptions('setWorkload', options, { add: true, read: true });
  requireFunctions({ add, read });
  let lastElement = 0;
  return {
    name: 'set',
    kinds: ['add'],
    step(client) {
      const value = ++lastElement;
      return performWrite(client, { f: 'add', value }, (context) => add(value, context));
    },
    observe: observeWith(read),
    check: (history) => ({
      ...checkExactlyOnce(history, { noun: 'element', verb: 'added' }),
      successes: { adds: countOk(history, 'add') },
    }),
  };
}
