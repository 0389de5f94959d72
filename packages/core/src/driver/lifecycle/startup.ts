/**
 * Startup of a node. The caller states whether the storage is new, and the node never guesses: a node
 * that lost its disk and silently started over could vote twice in one term.
 *
 *                empty storage                          initialized storage
 *     bootstrap  starts with the initial members        AlreadyInitialized
 *     join       waits until a leader adds it           AlreadyInitialized
 *     restart    NotInitialized                         resumes
 *
 * This check runs before anything is written. The core checks separately that the storage belongs to this node.
 */

import { BrandedError, requireOptions, resolveOptions, withoutUndefined } from '@dsys/codec';
import type { CoreOf } from '../../protocol/core.ts';
import { incrementalRecovery, recoveryGeneratorOf } from '../../protocol/incremental-recovery.ts';
import type { Protocol, Recovered } from '../../protocol/protocol.ts';
import type { ProtocolTypes } from '../../protocol/protocol-types.ts';
import type { DriverOptions } from '../configuration/options.ts';
import { Driver } from '../driver.ts';
import type { FrameAuthenticator } from '../network/authenticator.ts';

/** `bootstrap` or `join` was called with storage that is already initialized. Its `name` is `'AlreadyBegun'`. */
export class AlreadyInitialized extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/core AlreadyInitialized';
  override readonly name: string = 'AlreadyBegun';
  /** The storage already holds a node's state. Call `restart`, or pass empty storage for a new node. */
  readonly code: string = 'already-begun';

  /** @param className - The node's class, whose `restart` method the message recommends. */
  constructor(id: string, className: string) {
    super(`The storage of node ${id} is already initialized. Call ${className}.restart, or pass empty storage.`);
  }
}

/**
 * `restart` was called with storage that is empty, or whose first write was interrupted by a crash. Its `name` is
 * `'NotBegun'`.
 */
export class NotInitialized extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/core NotInitialized';
  override readonly name: string = 'NotBegun';
  /**
   * The storage holds no node's state. If the node has never run, call `bootstrap` or `join`. Otherwise attach its
   * disk, because a node that has voted must not be initialized again.
   */
  readonly code: string = 'not-begun';

  constructor(id: string, className: string) {
    super(
      `The storage of node ${id} is not initialized. If the node has never run, call ${className}.bootstrap, or ${className}.join for an existing cluster. If it has run, its disk is wrong or lost: attach the right one, and never reinitialize a node that has voted.`,
    );
  }
}

/** Options of every node. Unlike in {@link DriverOptions}, `storage` is required. */
export interface NodeOptions<V extends ProtocolTypes>
  extends Omit<DriverOptions<V>, 'protocol' | 'options' | 'guard' | 'storage' | 'stateMachine'>,
    Required<Pick<DriverOptions<V>, 'storage'>> {}

/** Options of every replicated-log node. Unlike in {@link DriverOptions}, `storage` and `stateMachine` are required. */
export interface LogNodeOptions<V extends ProtocolTypes>
  extends NodeOptions<V>,
    Required<Pick<DriverOptions<V>, 'stateMachine'>> {
  /**
   * Maximum size of a command, in bytes, if the protocol has such an option.
   *
   * @defaultValue set by the protocol
   */
  readonly commandBytes?: number;
}

/** The protocol-specific arguments of {@link startDriver} and {@link startLogDriver}. */
export interface StartOptions<V extends ProtocolTypes> {
  /** `bootstrap` and `join` require empty storage. `restart` requires initialized storage. */
  readonly how: 'bootstrap' | 'join' | 'restart';
  /** The protocol to run. */
  readonly protocol: Protocol<V>;
  /** The core's options. */
  readonly options: V['options'];
  /**
   * Returns whether this core was recovered from initialized storage. A first write that a crash interrupted does not
   * count.
   */
  readonly isInitialized: (core: CoreOf<V>) => boolean;
  /** The name of the node's class, for error messages. */
  readonly className: string;
  /**
   * Signs and verifies frames.
   *
   * @defaultValue none
   */
  readonly guard?: FrameAuthenticator;
  /**
   * The error classes to throw, for a protocol with its own error codes.
   *
   * @defaultValue {@link AlreadyInitialized} and {@link NotInitialized}
   */
  readonly errors?: {
    readonly AlreadyInitialized: new (id: string, className: string) => Error;
    readonly NotInitialized: new (id: string, className: string) => Error;
  };
}

/**
 * Starts the driver of a replicated-log node, after checking that the storage is empty or initialized as `how`
 * requires. It also rejects for the same reasons as {@link Driver.start}.
 *
 * `bootstrap` and `join` resolve once the node's identity is on disk, and reject with the storage's error if it cannot
 * be written. With a custom `clock`, such as a `ManualClock`, they do not wait: the write starts in the first turn.
 *
 * @throws AlreadyInitialized or NotInitialized if the storage does not match `how`.
 * @example
 * ```ts
 * import type { CoreOf, Protocol, ProtocolTypes } from '@dsys/core';
 * import { type LogNodeOptions, startLogDriver } from '@dsys/core/driver';
 *
 * declare const nodeOptions: LogNodeOptions<ProtocolTypes>;
 * declare const protocol: Protocol<ProtocolTypes>;
 * declare const isInitialized: (core: CoreOf<ProtocolTypes>) => boolean;
 * const driver = await startLogDriver(nodeOptions, { how: 'restart', protocol, options: {}, isInitialized, className: 'MyNode' });
 * ```
 */
export async function startLogDriver<V extends ProtocolTypes>(
  given: LogNodeOptions<V>,
  start: StartOptions<V>,
): Promise<Driver<V>> {
  // Use null, which the driver rejects. It would treat undefined as a core that needs no state machine.
  const { stateMachine = null as never, limits } = requireOptions(given);
  return startChecked('startLogDriver', given, start, {
    stateMachine,
    limits: { ...commandLimitFor(given), ...withoutUndefined(limits) },
  });
}

/**
 * Like {@link startLogDriver}, for a node that has no state machine because its protocol replicates no log.
 *
 * @throws AlreadyInitialized or NotInitialized if the storage does not match `how`.
 * @example
 * ```ts
 * import type { ProtocolTypes } from '@dsys/core';
 * import { type NodeOptions, type StartOptions, startDriver } from '@dsys/core/driver';
 *
 * declare const nodeOptions: NodeOptions<ProtocolTypes>;
 * declare const start: StartOptions<ProtocolTypes>;
 * const driver = await startDriver(nodeOptions, start);
 * ```
 */
export async function startDriver<V extends ProtocolTypes>(
  given: NodeOptions<V>,
  start: StartOptions<V>,
): Promise<Driver<V>> {
  return startChecked('startDriver', given, start, { limits: { ...requireOptions(given).limits } });
}

function startChecked<V extends ProtocolTypes>(
  caller: string,
  given: NodeOptions<V>,
  start: StartOptions<V>,
  own: Pick<DriverOptions<V>, 'stateMachine' | 'limits'>,
): Promise<Driver<V>> {
  // Use null, which the driver rejects. It would treat undefined as a core that needs no storage.
  const { id, transport, storage = null as never, clock, log, metrics, trace, signal } = given;
  const {
    options,
    guard,
    errors = {},
  } = resolveOptions(caller, start, {
    how: true,
    protocol: true,
    options: true,
    isInitialized: true,
    className: true,
    guard: true,
    errors: true,
  });
  resolveOptions(`${caller}: errors`, errors, { AlreadyInitialized: true, NotInitialized: true });

  const optional = { guard, clock, log, metrics, trace, signal };
  const present = Object.fromEntries(Object.entries(optional).filter(([, value]) => value !== undefined));
  const all = { id, transport, storage, ...own, ...present, protocol: checked(start), options };
  return Driver.startOn<V>(all, start.how === 'restart' ? 'any-storage' : 'new-storage');
}

/** Wraps `recover` with the check of the storage. */
function checked<V extends ProtocolTypes>({
  protocol,
  how,
  isInitialized,
  className,
  errors,
}: StartOptions<V>): Protocol<V> {
  const check = (id: string, { core, outputs }: Recovered<V>): Recovered<V> => {
    const hasState = isInitialized(core);
    if (how !== 'restart' && hasState) throw new (errors?.AlreadyInitialized ?? AlreadyInitialized)(id, className);
    if (how === 'restart' && !hasState) throw new (errors?.NotInitialized ?? NotInitialized)(id, className);
    // A node that knows no members keeps the transport's configured peers, because one of them will add it.
    return { core, outputs: outputs.filter((output) => output.type !== 'peers' || output.peers.length > 0) };
  };

  return {
    ...protocol,
    recover: incrementalRecovery<V>(function* (options, recovery, records) {
      const recovered = yield* recoveryGeneratorOf(protocol)(options, recovery, records);
      return (now) => check(recovery.id, recovered(now));
    }),
  };
}

/** Raises the driver's command limit to the core's, as far as a record and a frame can hold a command plus headers. */
function commandLimitFor<V extends ProtocolTypes>(given: LogNodeOptions<V>): DriverOptions<V>['limits'] {
  const { commandBytes, storage, transport } = given;
  if (!Number.isSafeInteger(commandBytes) || commandBytes! < 1) return {}; // The core reports an invalid value.
  const maxBytes = Math.min(storage?.maxRecordBytes, transport?.maxFrameBytes) - OVERHEAD_BYTES;
  return { commandBytes: Math.max(1, Math.min(commandBytes!, maxBytes)) };
}

/** Upper bound on the overhead of a message or record with one entry. The cluster name alone can take 64 bytes. */
const OVERHEAD_BYTES = 200;
