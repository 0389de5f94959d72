import { resolveOptions } from '@dsys/codec';
import { DEFINITION_NAMES, handlersOf } from './definition.ts';
import type { Alarm, Commands, Migration, ServiceDefinition } from './types.ts';

/**
 * Returns a service's definition with inferred types. Use it to share one definition between members, clients and tests.
 *
 * @throws TypeError if `state` is not a serializable object, a command or query is not a synchronous function, or
 * `types` or `alarm` is invalid.
 * @example
 * ```ts
 * import { defineService } from '@dsys/core/service';
 *
 * export const shop = defineService({
 *   state: new Map<string, number>(),
 *   commands: { set: (stock, sku: string, count: number) => void stock.set(sku, count) },
 *   queries: { get: (stock, sku: string) => stock.get(sku) },
 * });
 * ```
 */
export function defineService<
  S extends object,
  C extends Commands<S>,
  Q = unknown,
  P = never,
  T = unknown,
  A extends string = never,
>(
  definition: ServiceDefinition<S, C, Q, P> & {
    readonly types?: T;
    readonly alarm?: { readonly command: A } | undefined;
  },
): {
  readonly state: S;
  readonly commands: C;
  readonly queries: unknown extends Q ? Record<never, never> : Q;
} & ([P] extends [never] ? unknown : Migration<S, P>) &
  (unknown extends T ? unknown : Readonly<Record<'types', T>>) &
  ([A] extends [never] ? unknown : Readonly<Record<'alarm', Alarm<S, A>>>) {
  const queries = resolveOptions('defineService', definition, DEFINITION_NAMES).queries ?? ({} as Q);
  handlersOf({ ...definition, queries });
  return { ...definition, queries } as ReturnType<typeof defineService<S, C, Q, P, T, A>>;
}
