/** The types of a service definition on PBFT. */
import type { CommandContext, ServiceDefinition } from '@dsys/core/service';

/** The `this` of a command or query. The primary orders the calls, so it can steer `index` and `random()`. */
export interface PbftContext extends CommandContext {
  /** The name of the client that signed the call. */
  readonly caller: string;
  /** A number that increases with every call, also after a restore. */
  readonly index: number;
  /** Reading it throws, because PBFT has no agreed clock. Pass a time as an argument. */
  readonly now: never;
}

/** Synchronous, deterministic commands or queries, by name. */
// biome-ignore lint/suspicious/noExplicitAny: the argument types are inferred from each function.
export type PbftFunctions<S> = Readonly<Record<string, (this: PbftContext, state: S, ...args: any[]) => unknown>>;

/** The state of a service, and the functions that change and read it. It must be the same on all members. */
export interface PbftDefinition<S, C, Q> extends Pick<ServiceDefinition<S, C, Q>, 'commands' | 'types'> {
  /** The initial state: an object that holds JSON values, `Map`, `Set`, `Date`, Temporal values, `bigint`, `Uint8Array` and `types`. */
  readonly state: S;
  /**
   * The functions that read the state. Any change that one makes, such as a `sort`, is undone.
   *
   * @defaultValue none
   */
  readonly queries?: Q & PbftFunctions<S>;
}

/**
 * Decides whether a client may run a command or query with these arguments. The call runs only if it returns `true`. It
 * is part of the state machine, so it must be synchronous, deterministic and the same on all members.
 *
 * A client can send any values, whatever their declared types. If they make a command loop forever or overflow the stack,
 * every member halts.
 */
export type Accept = (caller: string, name: string, args: readonly unknown[]) => boolean;
