/** The named predicates of a search. One that never ran, or whose result was misread, would let a broken system pass. */
import { builtInClassOf, wrongType } from '@dsys/codec';

/** A predicate with its name. */
export type NamedPredicate<S> = readonly [name: string, holds: (state: S) => boolean];

/** Lists the predicates of an option. Throws `TypeError` unless they are the properties of a plain object. */
export function predicatesOf<S>(option: string, predicates: object = {}): NamedPredicate<S>[] {
  if (!isRecord(predicates)) throw wrongType(option, 'a plain object, as in { name: predicate }', predicates);

  return Object.entries(predicates).map(([name, predicate]): NamedPredicate<S> => {
    if (typeof predicate !== 'function') throw wrongType(`${option}["${name}"]`, 'a function', predicate);

    const holds = (state: S): boolean => {
      const result: unknown = predicate(state);
      if (typeof (result as PromiseLike<unknown> | undefined)?.then === 'function') {
        throw new TypeError(`${option}["${name}"] returned a promise, which nothing awaits. Make it synchronous`);
      }
      return Boolean(result);
    };
    return [name, holds];
  });
}

/** Whether `Object.entries` lists all that a value contains. A module's namespace has no prototype. */
function isRecord(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return Object.getPrototypeOf(value) === null || Array.isArray(value) || builtInClassOf(value) === 'Object';
}

/** Throws `TypeError` if a system has invariants where a simulated one would. Call it if the options have none. */
export function refuseMisplacedInvariants(system: object): void {
  for (const field of ['invariants', 'invariant']) {
    if (Reflect.get(system, field) === undefined) continue;
    throw new TypeError(
      `system.${field} would never run. Pass invariants as an option, as in explore(system, { invariants: { name: predicate } })`,
    );
  }
}
