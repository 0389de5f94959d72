import type { Random } from '@dsys/core';
import type { NodeId, Transport, TransportLimits } from '@dsys/transport';
import type { Storage } from '@dsys/wal';
import type { HistoryEvent } from '../checking/history.ts';
import type { Observer } from '../checking/monitor.ts';
import type { Tamper } from '../faults/tamper.ts';
import type { LivenessHooks } from '../liveness/types.ts';
import type { ServiceClock } from './clock.ts';
import type { ServiceRun } from './run-control.ts';
import type { ServiceWorld } from './world.ts';

/**
 * Describes how to simulate a promise-based service: its nodes, client workload and invariants. The service must do all
 * its I/O through `env`, or through simulated {@link ServiceSystem.globals | globals}. As in a {@link System}, an
 * unknown member throws.
 */
export interface ServiceSystem<S, Op = unknown> extends LivenessHooks {
  /** Name of the system in saved runs. */
  readonly name: string;
  /** IDs of the nodes. */
  readonly nodes: readonly NodeId[];
  /**
   * What happens when a service uses `Date`, timers, `Math.random` or `fetch`. With `'forbidden'`, the run rejects with
   * a {@link RealWorldError}. With `'simulated'`, they use the node's clock, the seed and the simulated network.
   * `fetch('http://n2/path')` then calls the result of `start` on node `n2`, which must be a `(request) => Response`
   * handler, or an object with such a `fetch` method. `'simulated'` requires Node.js.
   *
   * @defaultValue `'forbidden'`
   */
  readonly globals?: 'forbidden' | 'simulated';
  /**
   * Starts the service and recovers its state from `env.storage`. Clients send requests after the result has resolved.
   * Frames arrive as soon as a receiver is registered. An error thrown here, or uncaught later, fails the node.
   * Create all state here: the run rejects if several processes get the same service, and its answers show shared state.
   */
  start(env: ServiceEnv): S | Promise<S>;
  /**
   * Runs once per run, before the first node starts. The result is `env.shared` on every node. Use it for state outside
   * the nodes, such as an operator's progress or a backup.
   *
   * @defaultValue none
   */
  prepare?(run: ServiceRun<S>): unknown;
  /**
   * Whether `env.transport` has `setPeers`, and connects two nodes only while each lists the other, as a real transport
   * does. A process that has not called `setPeers` accepts all nodes. With `false`, every node reaches every other,
   * as on a transport without a peer list. A recording replays only with the value that it was made with.
   *
   * @defaultValue `true`
   */
  readonly enforcesPeers?: boolean;
  /** Client workload. Without it, there are no clients. */
  readonly workload?: ServiceWorkload<S, Op>;
  /** Liveness check at the end of the recovery phase. Returns a description of the problem, or null. */
  checkAfterRecovery?(world: ServiceWorld<S, Op>): string | null;
  /** Invariants that are checked during the run. */
  // biome-ignore lint/suspicious/noExplicitAny: each invariant has a state of its own type.
  readonly invariants?: readonly ServiceInvariant<S, any>[];
  /**
   * Rewrites outgoing frames to simulate Byzantine nodes.
   *
   * @defaultValue none
   */
  readonly tamper?: Tamper;
  /**
   * Limits of each node's send queues.
   *
   * @defaultValue 1 MiB per frame; 256 frames and 4 MiB per peer and lane
   */
  readonly limits?: TransportLimits;
}

/**
 * The environment of one service process. A crash disables it, and the restarted service gets a new one.
 *
 * An uncaught error stops the node. Unless it is a storage failure, the run then fails with a violation whose `message`
 * contains the error.
 */
export interface ServiceEnv {
  readonly id: NodeId;
  /** Number of starts on this disk, including this one. */
  readonly boot: number;
  /** A transport that drops, delays and rejects frames. It never duplicates or reorders frames within a lane. */
  readonly transport: Transport;
  /** The node's open log. Call `load` first. A record is guaranteed to be durable only after `append` has resolved. */
  readonly storage: Storage;
  readonly clock: ServiceClock;
  /**
   * A generator for `below`, `pick` and the other helpers in `@dsys/core`. It is derived from the run's seed and
   * differs on each start.
   */
  readonly random: Random;
  /** Aborted when the process ends. By then, the rest of `env` is already disabled. */
  readonly signal: AbortSignal;
  /** The result of {@link ServiceSystem.prepare}. It survives crashes. */
  readonly shared?: unknown;
  /** Reports an internal event to the invariants, such as `note('wrote', token)`. `value` must be JSON. */
  note(what: string, value?: unknown): void;
  /** Ends the process like `process.exit`, for example after a storage failure. The simulator restarts the node. */
  exit(reason: string): void;
}

/** The outcome of an operation: `ok`, `fail` if it definitely had no effect, or `info` if the outcome is unknown. */
export interface ServiceOutcome {
  readonly type: 'ok' | 'fail' | 'info';
  readonly value?: unknown;
}

/** Generates and executes client operations. Operations must be JSON. */
export interface ServiceWorkload<S, Op> {
  /** Generates a client's `count`-th operation. `isPeaceful` is true in the recovery phase. */
  next(random: Random, client: number, count: number, isPeaceful: boolean): Op;
  /** Returns whether clients may send requests to this node. By default, all nodes accept them. */
  acceptsClients?(id: NodeId): boolean;
  /** Returns the operation's representation in the history. */
  describe(op: Op): { readonly f: string; readonly key?: string; readonly value?: unknown };
  /**
   * Executes the operation on one node's service. A failed assertion, such as one of `expect`, fails the run. So does a
   * programming error, such as reading a property of `undefined`. Any other rejection is recorded as `info`.
   */
  ask(service: S, op: Op): ServiceOutcome | Promise<ServiceOutcome>;
}

/**
 * An event that invariants observe. `asked` and `heard` are a client's invocation and completion. An invariant may read
 * `service`, but must not retain or modify it.
 */
export type ServiceEvent<S> =
  /** The node has processed an event, including all resulting microtasks. */
  | { readonly type: 'acted'; readonly node: NodeId; readonly service: S }
  | { readonly type: 'started'; readonly node: NodeId; readonly service: S }
  | { readonly type: 'crashed'; readonly node: NodeId }
  | { readonly type: 'noted'; readonly node: NodeId; readonly what: string; readonly value: unknown }
  | { readonly type: 'asked' | 'heard'; readonly event: HistoryEvent };

/** An {@link Observer} for a {@link ServiceSystem}. */
export interface ServiceInvariant<S, State = unknown> extends Observer<ServiceEvent<S>, State> {}
