/**
 * How a node that keeps a log begins. Its caller says whether a cluster begins on this disk or goes on from it, and the
 * node never guesses: a node that had lost its disk and quietly began anew would vote a second time.
 *
 *                disk is empty                          disk has a node's past
 *     bootstrap  begins with the first members          AlreadyInitialized
 *     join       waits until a leader lets it in        AlreadyInitialized
 *     restart    NotInitialized                               goes on
 *
 * The disk is looked at, and refused, before anything is written. The core checks whose disk it is: see `checkIdentity`.
 */

import { requireOptions } from '@dsys/codec';
import type { CoreOf } from '../core.js';
import { incrementalRecovery, recoveryGeneratorOf } from '../incremental-recovery.js';
import { warnOfUnknownOptions } from '../options-or-index.js';
import type { Protocol, Recovered } from '../protocol.js';
import type { ProtocolTypes } from '../protocol-types.js';
import type { FrameAuthenticator } from './authenticator.js';
import { Driver } from './driver.js';
import type { DriverOptions } from './options.js';

/** `bootstrap` or `join` was given a disk on which this node has begun before. */
export class AlreadyInitialized extends Error {
  override readonly name: string = 'AlreadyBegun';
  readonly code: string = 'already-begun';

  /** `className` is the class of the node: the message names its `restart`. */
  constructor(id: string, className: string) {
    super(`Node ${id} has begun on this disk before. Call ${className}.restart to go on, or give it an empty disk.`);
  }
}

/** `restart` was given a disk on which no node has begun: an empty one, or one whose first write a crash cut short. */
export class NotInitialized extends Error {
  override readonly name: string = 'NotBegun';
  readonly code: string = 'not-begun';

  constructor(id: string, className: string) {
    super(
      `Node ${id} has not begun on this disk. If it never ran, call ${className}.bootstrap, or ${className}.join where the cluster runs already; if it did, this is another disk, or a lost one: put the right one back, and never begin a node anew that has voted.`,
    );
  }
}

/** Options of any node that keeps a log. It can't do without a storage and a state machine, as some protocols can. */
export interface LogNodeOptions<V extends ProtocolTypes>
  extends Omit<DriverOptions<V>, 'protocol' | 'options' | 'guard' | 'storage' | 'stateMachine'>,
    Required<Pick<DriverOptions<V>, 'storage' | 'stateMachine'>> {
  /** Most bytes of one command, where the protocol has such an option. */
  readonly commandBytes?: number;
}

/** How a node of one protocol begins. */
export interface StartOptions<V extends ProtocolTypes> {
  readonly how: 'bootstrap' | 'join' | 'restart';
  readonly protocol: Protocol<V>;
  /** The core's options. */
  readonly options: V['options'];
  /**
   * Whether a node has begun on the disk from which this core was recovered. A first write that a crash cut short
   * doesn't count.
   */
  readonly isInitialized: (core: CoreOf<V>) => boolean;
  /** The class of the node, for messages. */
  readonly className: string;
  /** Signs and verifies frames, for a protocol that needs it. Default: none. */
  readonly guard?: FrameAuthenticator;
  /** Errors with codes of the protocol's own. Default: those of this module. */
  readonly errors?: {
    readonly AlreadyInitialized: new (id: string, className: string) => Error;
    readonly NotInitialized: new (id: string, className: string) => Error;
  };
}

/** Starts a driver on a disk that must be as the caller says. Rejects as `Driver.start`, and with `AlreadyInitialized` or `NotInitialized`. */
export async function startLogDriver<V extends ProtocolTypes>(
  given: LogNodeOptions<V>,
  start: StartOptions<V>,
): Promise<Driver<V>> {
  const { id, transport, clock, log, metrics, trace, limits, signal } = requireOptions(given);
  // The driver refuses null, and would take undefined for a core that needs none.
  const { storage = null as never, stateMachine = null as never } = given;
  const { options, guard } = requireOptions(start);
  warnOfUnknownOptions('startLogDriver', start, {
    how: true,
    protocol: true,
    options: true,
    isInitialized: true,
    className: true,
    guard: true,
    errors: true,
  });
  const optional = { guard, clock, log, metrics, trace, limits: { ...roomFor(given), ...limits }, signal };
  const present = Object.fromEntries(Object.entries(optional).filter(([, value]) => value !== undefined));
  return Driver.start<V>({ id, transport, storage, stateMachine, ...present, protocol: checked(start), options });
}

/** The protocol, for a disk that must be as the caller says. */
function checked<V extends ProtocolTypes>({
  protocol,
  how,
  isInitialized,
  className,
  errors,
}: StartOptions<V>): Protocol<V> {
  const check = (id: string, { core, outputs }: Recovered<V>): Recovered<V> => {
    const isThere = isInitialized(core);
    if (how !== 'restart' && isThere) throw new (errors?.AlreadyInitialized ?? AlreadyInitialized)(id, className);
    if (how === 'restart' && !isThere) throw new (errors?.NotInitialized ?? NotInitialized)(id, className);
    // A node that knows no members keeps the peers that its transport was opened with: one of them will lead it in.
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

/**
 * The driver takes commands as large as the core does, as far as a record and a frame hold them with some bytes round
 * them.
 */
function roomFor<V extends ProtocolTypes>(given: LogNodeOptions<V>): DriverOptions<V>['limits'] {
  const { commandBytes, storage, transport } = given;
  if (!Number.isSafeInteger(commandBytes) || commandBytes! < 1) return {}; // the core says what is wrong with it
  const most = Math.min(storage?.maxRecordBytes, transport?.maxFrameBytes) - ROUND_BYTES;
  return { commandBytes: Math.max(1, Math.min(commandBytes!, most)) };
}

/** A message or record with one entry has fewer bytes beside the command; a cluster's name alone may have 64. */
const ROUND_BYTES = 200;
