/** Validates a definition, and refuses the features that rely on trusting a single member. */
import { outOfRange, requireOptions, resolveOptions } from '@dsys/codec';
import type { ValueTypes } from '@dsys/core/service';
import { DEFINITION_NAMES, type Handlers, handlersOf, type UncheckedDefinition } from '@dsys/core/service/internal';
import type { PbftDefinition, PbftFunctions } from './types.ts';

/** @throws TypeError or RangeError if the definition is invalid, or has versions or a migration. */
export function pbftHandlersOf(definition: UncheckedDefinition): Handlers {
  requireOptions(definition);
  for (const option of ['migrate', 'previous', 'stateVersion', 'discards'] as const) {
    if (definition[option] !== undefined) {
      throw outOfRange(option, 'omitted, because PBFT services have no migrations', definition[option]);
    }
  }

  if (definition.alarm !== undefined) {
    throw outOfRange('alarm', 'omitted, because PBFT services have no trusted clock', definition.alarm);
  }

  const handlers = handlersOf(definition);
  for (const kind of ['commands', 'queries'] as const) {
    for (const [name, given] of Object.entries(definition[kind] ?? {})) {
      if (typeof given !== 'function') {
        throw outOfRange(
          `${kind}.${name}`,
          'one function, because PBFT services have no versions or signatures',
          given,
        );
      }
    }
  }

  return handlers;
}

/**
 * Returns a definition with inferred types, in which `this.caller` is the verified client. A definition from
 * `@dsys/raft/service` also runs on PBFT, unless it uses `this.now`, an alarm, versions or migrations.
 *
 * @typeParam C - The commands, by name.
 * @throws TypeError or RangeError if the definition is invalid, or has versions or a migration.
 * @example
 * ```ts
 * import { defineService } from '@dsys/pbft/service';
 *
 * export const poll = defineService({
 *   state: new Map<string, boolean>(),
 *   commands: {
 *     vote(votes, isInFavor: boolean) {
 *       votes.set(this.caller, isInFavor);
 *     },
 *   },
 * });
 * ```
 */
export function defineService<S extends object, C extends PbftFunctions<S>, Q = unknown, T extends ValueTypes = never>(
  definition: PbftDefinition<S, C, Q> & { readonly types?: T },
): {
  readonly state: S;
  readonly commands: C;
  readonly queries: unknown extends Q ? Record<never, never> : Q;
} & ([T] extends [never] ? unknown : Readonly<Record<'types', T>>) {
  resolveOptions('defineService', definition as object, DEFINITION_NAMES);
  pbftHandlersOf(definition);
  return { ...definition, queries: definition.queries ?? {} } as ReturnType<typeof defineService<S, C, Q, T>>;
}
