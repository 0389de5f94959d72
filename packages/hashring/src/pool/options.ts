import { resolveOptions } from '@dsys/codec';
import { checkInteger } from '@dsys/codec/schema';
import { outOfRange, resolveStructureOptions, wrongType } from '../errors.ts';
import type { RingNode } from '../node.ts';
import type { Placement } from '../placement.ts';
import { type BoundedOptions, epsilonOf } from '../strategies/bounded.ts';
import { isConnectionError } from './connection-errors.ts';
import type { CallContext } from './types.ts';

/** A list of nodes, an async iterable of lists such as `kv.discover(name)`, or a function that the pool polls. */
export type NodeSource<N extends RingNode> =
  | Iterable<N>
  | AsyncIterable<Iterable<N>>
  | ((context: { readonly signal: AbortSignal }) => Iterable<N> | PromiseLike<Iterable<N>>);

/** The timers of a pool. A `Clock` from `@dsys/core/driver` implements it. */
export interface PoolClock {
  /** Calls `wake` once after the delay. Returns a function that cancels the call. */
  wakeAfter(delayMs: number, wake: () => void): () => void;
}

/** Options for {@link openPool}. */
export interface PoolOptions<N extends RingNode, C> {
  /**
   * The nodes, or their source. If the source fails or delivers an invalid list, the pool keeps the last list. A list that
   * repeats the last one keeps its placement, and costs only a comparison. Its order may differ, unless the placement
   * depends on the order, as jump hashing does.
   */
  readonly nodes: NodeSource<N>;
  /**
   * Creates a node's client, which must reconnect by itself. If it fails, the node is ejected and it is retried. It is
   * also called to replace the client of an ejected node that keeps timing out.
   */
  readonly open: (node: N, context: CallContext<N>) => C | PromiseLike<C>;
  /**
   * Closes a client, once. Its calls have ended or were abandoned, so it need not wait for the server.
   *
   * @defaultValue Clients are not closed.
   */
  readonly close?: ((client: C) => unknown) | undefined;
  /**
   * Health check. It fails if it throws, times out or returns `false`. A new node gets no calls until it has passed.
   * If it fails on every node, and there is no `reset`, trial calls find out whether the nodes work nevertheless.
   *
   * @defaultValue None. An ejected node gets one trial call after a backoff.
   */
  readonly probe?: ((client: C, context: CallContext<N>) => unknown) | undefined;
  /**
   * Clears a cache server before it is readmitted or gains keys from a list change. The list after an empty one is
   * compared with the last list that had nodes. If the reset fails, the node is ejected until a retry succeeds.
   *
   * At start-up, it runs only if `open` fails, or if the probes keep failing, by default for about 3.4 s. Every process
   * runs its own resets, so one process that starts before its network is ready clears every server.
   *
   * @defaultValue None.
   */
  readonly reset?: ((client: C, context: CallContext<N>) => unknown) | undefined;
  /**
   * Builds the placement for a list, for example `(nodes) => Ring.of(nodes, { dialect })`. It is not called again if
   * the source repeats its list. Only changes to a node's plain data fields are noticed. If the placement depends on
   * anything else, such as the state of a class instance, call `setNodes` when that changes.
   *
   * Within this function, `Ring.of` does not refuse a ring that the scale of its weights unbalances. The pool warns once
   * instead. If your weights are far from 1, pass `(nodes) => Ring.of(nodes, { weightUnit })`.
   *
   * @defaultValue `Ring.of`
   */
  readonly placement?: ((nodes: N[]) => Placement<NoInfer<N>>) | undefined;
  /**
   * Returns a node's address. A node gets a new client when its address changes, and `reset` runs. It is required if nodes
   * have getters, or inherited or private fields, as an ORM's rows do. Set it too if they have other fields that change,
   * such as the time of a heartbeat.
   * A result that is not a string, such as a `URL`, is compared like a node's field.
   *
   * @defaultValue Own fields except `weight` and `zone`. Up to four levels deep, plain data, bytes, URLs and dates are
   * compared by value, and so is an instance whose `toJSON` returns a decimal, a hexadecimal ID or an ISO date as text.
   * Other class instances are compared by identity.
   */
  readonly addressOf?: ((node: N) => string) | undefined;
  /**
   * Two ASCII delimiters, such as `'{}'`. If a key has text between them, only that text is hashed.
   *
   * @defaultValue The whole key is hashed.
   */
  readonly hashTag?: string | undefined;
  /**
   * Whether the next node in a key's preference list serves when the owner fails. While calls time out on many nodes,
   * those nodes take other nodes' keys only if their queues are short, so that failover does not prolong an overload.
   *
   * @defaultValue `false`, or `true` with `bounded`
   */
  readonly failover?: boolean | undefined;
  /**
   * Bounded loads, for stateless backends: a node takes at most 1 + `epsilon` times its share of the calls in flight.
   *
   * @defaultValue Loads are not bounded.
   */
  readonly bounded?: BoundedOptions | undefined;
  /**
   * Returns whether a call's error is a failure of the node, which counts toward ejection and permits a retry. The
   * pool's own timeouts are always failures.
   *
   * @defaultValue {@link isConnectionError}
   */
  readonly isFailure?: ((error: unknown) => boolean) | undefined;
  /**
   * Returns whether a failure proves that nothing was sent, so that a call can fail over without being idempotent.
   * `ECONNREFUSED` proves this only if the call makes a single request and the client does not resend it.
   *
   * @defaultValue No failure proves it.
   */
  readonly isUnsent?: ((error: unknown) => boolean) | undefined;
  /**
   * Timeout for each attempt of a call, and for `open`, `probe`, `reset` and `close`, in milliseconds. Calls
   * share timers, so theirs can be 5 % late.
   *
   * @defaultValue 2,000
   */
  readonly timeoutMs?: number | undefined;
  /**
   * Maximum number of nodes that one call tries. Set it to 1 to turn retries off. The pool retries less by itself
   * while the nodes are overloaded.
   *
   * @defaultValue 3
   */
  readonly maxAttempts?: number | undefined;
  /**
   * Number of consecutive bad rounds of calls, or consecutive failed probes, that eject a node. A failed call starts a
   * round of 200 ms, or of a fifth of `probeIntervalMs` if that is shorter. The round is bad if no call succeeded or,
   * with `failover`, if a third failed. While the probe passes, this many different keys must fail.
   *
   * It is also the number of consecutive timeouts after which an ejected node gets a new client.
   *
   * @defaultValue 3
   */
  readonly unhealthyThreshold?: number | undefined;
  /**
   * Number of consecutive successful probes that readmit a node.
   *
   * @defaultValue 2
   */
  readonly healthyThreshold?: number | undefined;
  /**
   * Pause between probes, in milliseconds. It is also an ejected node's first backoff, which doubles up to four times.
   *
   * @defaultValue 1,000
   */
  readonly probeIntervalMs?: number | undefined;
  /**
   * Pause between polls if `nodes` is a function, in milliseconds. A poll may take this long, or `timeoutMs` if longer.
   * While the pool has no nodes, the pause starts at 100 ms and doubles.
   *
   * @defaultValue 5,000
   */
  readonly pollIntervalMs?: number | undefined;
  /**
   * Maximum time that a removed node's calls and held streams may delay closing its client, in milliseconds. The limit
   * is lifted if the node returns with the same address.
   *
   * @defaultValue 10,000
   */
  readonly drainTimeoutMs?: number | undefined;
  /**
   * Timers, for tests and simulation.
   *
   * @defaultValue `setTimeout`
   */
  readonly clock?: PoolClock | undefined;
}

/** Options for {@link Pool.run} and {@link Pool.runMany}. */
export interface RunOptions {
  /**
   * Whether the call may safely take effect twice. If so, failover retries it on the next node after a failure.
   *
   * @defaultValue `false`
   */
  readonly idempotent?: boolean | undefined;
  /**
   * Whether a node other than the owner may serve this call. A cache invalidation must set it to `false`.
   *
   * @defaultValue The pool's `failover`
   */
  readonly failover?: boolean | undefined;
  /**
   * Timeout for each attempt, in milliseconds.
   *
   * @defaultValue The pool's `timeoutMs`
   */
  readonly timeoutMs?: number | undefined;
  /**
   * Signal that rejects the call with its reason. An abort counts against the node only if the reason is a timeout, as
   * that of `AbortSignal.timeout` is.
   *
   * @defaultValue None.
   */
  readonly signal?: AbortSignal | undefined;
}

type WithDefaults<T, Optional extends keyof T> = Pick<T, Optional> & {
  readonly [K in Exclude<keyof T, Optional>]-?: NonNullable<T[K]>;
};
export type Settings<N extends RingNode, C> = WithDefaults<
  PoolOptions<N, C>,
  'close' | 'probe' | 'reset' | 'placement' | 'addressOf' | 'hashTag' | 'bounded' | 'isUnsent'
>;
export type RunSettings = WithDefaults<RunOptions, 'signal'>;

/** One day. Even the longest backoff then fits into the 31 bits of a timer. */
const MAX_DELAY_MS = 86_400_000;
const HOOKS = {
  open: true,
  close: true,
  probe: true,
  reset: true,
  placement: true,
  addressOf: true,
  isFailure: true,
  isUnsent: true,
} as const;
const OTHER_NAMES = {
  nodes: true,
  hashTag: true,
  failover: true,
  bounded: true,
  timeoutMs: true,
  maxAttempts: true,
  unhealthyThreshold: true,
  healthyThreshold: true,
  probeIntervalMs: true,
  pollIntervalMs: true,
  drainTimeoutMs: true,
  clock: true,
} as const;
const RUN_NAMES = { idempotent: true, failover: true, timeoutMs: true, signal: true } as const;
const POLICY = {
  suggestions: { servers: 'nodes', dialect: 'placement', epsilon: 'bounded', healthCheck: 'probe' },
};

declare function setTimeout(wake: () => void, delayMs: number): unknown;
declare function clearTimeout(timer: unknown): void;

const systemClock: PoolClock = {
  wakeAfter(delayMs, wake) {
    const timer = setTimeout(wake, delayMs);
    return () => clearTimeout(timer);
  },
};

/** Validates a pool's options, and fills in the defaults. */
export function settingsOf<N extends RingNode, C>(options: PoolOptions<N, C>): Settings<N, C> {
  // The error must not quote a URL, which may contain a password.
  if (typeof options === 'string') throw wrongType('options', 'an object', 'a string');
  resolveStructureOptions('openPool', options, { ...HOOKS, ...OTHER_NAMES }, POLICY);
  for (const name of Object.keys(HOOKS) as (keyof typeof HOOKS)[]) {
    if (name === 'open' || options[name] !== undefined) checkFunction(name, options[name]);
  }

  const { hashTag, bounded, failover = bounded !== undefined, clock = systemClock } = options;
  checkFunction('clock.wakeAfter', clock?.wakeAfter);
  if (hashTag !== undefined && !(typeof hashTag === 'string' && /^[ -~]{2}$/.test(hashTag))) {
    throw wrongType('hashTag', "two ASCII characters, such as '{}'", hashTag);
  }
  if (bounded !== undefined && typeof bounded !== 'object') {
    throw wrongType('bounded', 'an object, such as { epsilon: 0.25 }', bounded);
  }
  if (bounded !== undefined && !failover) throw outOfRange('failover', 'true or omitted if bounded is set', failover);

  return {
    ...options,
    clock,
    failover: checkBoolean('failover', failover),
    bounded: bounded && { epsilon: epsilonOf(bounded) },
    isFailure: options.isFailure ?? isConnectionError,
    maxAttempts: checkInteger('maxAttempts', options.maxAttempts ?? 3, 1),
    unhealthyThreshold: checkInteger('unhealthyThreshold', options.unhealthyThreshold ?? 3, 1),
    healthyThreshold: checkInteger('healthyThreshold', options.healthyThreshold ?? 2, 1),
    timeoutMs: checkInteger('timeoutMs', options.timeoutMs ?? 2_000, 1, MAX_DELAY_MS),
    probeIntervalMs: checkInteger('probeIntervalMs', options.probeIntervalMs ?? 1_000, 1, MAX_DELAY_MS),
    pollIntervalMs: checkInteger('pollIntervalMs', options.pollIntervalMs ?? 5_000, 1, MAX_DELAY_MS),
    drainTimeoutMs: checkInteger('drainTimeoutMs', options.drainTimeoutMs ?? 10_000, 0, MAX_DELAY_MS),
  };
}

/** Validates a call's options, and fills in the pool's defaults. */
export function runSettingsOf(
  pool: Pick<RunSettings, 'failover' | 'timeoutMs'>,
  options: RunOptions = {},
): RunSettings {
  if (!hasOnlyRunNames(options)) resolveOptions('Pool.run', options, RUN_NAMES, POLICY);
  const { idempotent = false, failover = pool.failover, timeoutMs = pool.timeoutMs, signal } = options;
  if (signal !== undefined && typeof signal?.addEventListener !== 'function') {
    throw wrongType('signal', 'an AbortSignal', signal);
  }

  return {
    idempotent: checkBoolean('idempotent', idempotent),
    failover: checkBoolean('failover', failover),
    timeoutMs: checkInteger('timeoutMs', timeoutMs, 1, MAX_DELAY_MS),
    signal,
  };
}

/** A fast check for every call. `resolveOptions` is needed only to explain a mistake. */
function hasOnlyRunNames(options: RunOptions): boolean {
  for (const name in options) if (name !== 'idempotent' && !(name in RUN_NAMES)) return false;
  return typeof options === 'object' && options !== null;
}

export function checkFunction(name: string, value: unknown): void {
  if (typeof value !== 'function') throw wrongType(name, 'a function', value);
}

function checkBoolean(name: string, value: boolean): boolean {
  if (typeof value !== 'boolean') throw wrongType(name, 'true or false', value);
  return value;
}
