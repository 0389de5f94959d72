/**
 * The face of a node that keeps a log, whatever protocol keeps it.
 *
 *     propose ──► the node that leads ──► log of enough nodes ──► state machine of each ──► answer
 *
 * A protocol extends `LogNode` by how its nodes begin, by its figures, and by calls of its own:
 *
 *     export class PaxosNode extends LogNode<PaxosWords> {
 *       static async restart(options: PaxosNodeOptions): Promise<PaxosNode> {
 *         const driver = await startLogDriver(options, {
 *           how: 'restart', className: 'PaxosNode', protocol: multiPaxos(options), options,
 *           isInitialized: (core) => (core as PaxosCore).state.identity !== null,
 *         });
 *         return new PaxosNode({ driver, stateMachine: options.stateMachine, events: ['role', 'snapshot'] });
 *       }
 *       status(): PaxosStatus { … }
 *     }
 *
 * Its core owes the face this much:
 *
 * - The input `{ type: 'read', ref }` is answered by `readable` once the state machine here has all that was decided before; by
 *   `not-leader` with a `hint`, where only another node can say.
 * - The input `{ type: 'takeSnapshot' }` takes one, if anything was applied since the last.
 * - Entries carry a `timeMs` that never falls, if clients are to have sessions.
 */
import { requireOptions, wrongType } from '@dsys/codec';
import type { NodeId } from '@dsys/transport';
import type { CloseOptions } from '@dsys/wal';
import type { Ref } from '../input.js';
import { warnOfUnknownOptions } from '../options-or-index.js';
import type { Applied } from '../output.js';
import type { ProtocolTypes } from '../protocol-types.js';
import { ClientSession } from '../sessions/client-session.js';
import { encodeCommand } from '../sessions/commands.js';
import { answerOf, commandOf, openedSession, refuseUnreadable } from '../sessions/proposal.js';
import { hasSessions } from '../sessions/with-sessions.js';
import type { StateMachine } from '../state-machine.js';
import type { Busy, CallOptions } from './admission.js';
import type { Driver } from './driver.js';
import type { DriverEvents } from './events.js';
import { CALL_OPTION_NAMES } from './option-names.js';

/** How something is proposed. */
export interface ProposeOptions extends CallOptions {
  /**
   * Under a session a command is applied once, however often it is proposed. `command` is then the `bytes` that
   * `session.command(payload)` gave, the same at each attempt and on each node. The session is told when they are
   * answered.
   */
  readonly session?: ClientSession;
}

/**
 * The outcome of a proposal; `No` are the refusals of the protocol, such as `not-leader`. All but `applied` and `unknown` say
 * that the command was not applied by this attempt, and never will be.
 */
export type ProposeResult<No> =
  /** The command was decided, and applied here; `answer` is the state machine's result. */
  | { readonly outcome: 'applied'; readonly index: number; readonly answer: Uint8Array }
  /** The command may have been applied, may be yet, or never. Only under a session is it safe to ask again. */
  | { readonly outcome: 'unknown' }
  /** Too much waits. Ask again later, or wait for `waitForCapacity()`. */
  | Busy
  /** The command is larger than some node can take. */
  | { readonly outcome: 'too-large'; readonly commandBytes: number }
  | No
  /** The nodes don't know the session any more. Whether an earlier attempt was applied, nobody knows. */
  | { readonly outcome: 'session-expired' }
  /** Under a session: the command was answered before, and the session was told so. */
  | { readonly outcome: 'acknowledged' }
  /** Under a session: too many of its commands wait to be acknowledged. Finish those, then ask again. */
  | { readonly outcome: 'too-many-unanswered' };

/** Whether, and from which index on, the state machine of this node may be read now. */
export type ReadResult =
  | { readonly outcome: 'readable'; readonly index: number }
  /** No leader is known. Ask again, or elsewhere. */
  | { readonly outcome: 'not-leader'; readonly hint: NodeId | null }
  | Busy
  /** The question got lost, or was aborted. A read changes nothing: ask again. */
  | { readonly outcome: 'unknown' };

/** A session, or why there is none. After `unknown` a session may be open that nobody uses; it expires. */
export type OpenResult<No> =
  | { readonly outcome: 'opened'; readonly session: ClientSession }
  | Exclude<
      ProposeResult<No>,
      { readonly outcome: 'applied' | 'session-expired' | 'acknowledged' | 'too-many-unanswered' }
    >;

/** The events of a node: the protocol's by their types, and those of the driver. */
export type LogNodeEvents<V extends ProtocolTypes> = Omit<
  DriverEvents<V>,
  'event' | Extract<V['event']['type'], 'warning'>
> & {
  readonly [Type in V['event']['type']]: Extract<V['event'], { readonly type: Type }>;
};

/** The parts of a node's face. */
export interface LogNodeParts<V extends ProtocolTypes> {
  /** A running driver, from `startLogDriver`. */
  readonly driver: Driver<V>;
  /** The driver's state machine. */
  readonly stateMachine: StateMachine;
  /** The types of the protocol's events, for `on`. */
  readonly events: readonly V['event']['type'][];
  /** Whether half of each of the protocol's own limits is free. Default: it has none. */
  readonly hasRoom?: () => boolean;
}

/** Base of `RaftNode` and its like: use those. `No` are the protocol's refusals of a proposal, `Events` the names and values of `on`. */
export class LogNode<V extends ProtocolTypes, No = V['answer'], Events extends object = LogNodeEvents<V>> {
  protected readonly driver: Driver<V>;
  private readonly takesSessions: boolean;
  private readonly events: readonly string[];
  private readonly hasRoom: () => boolean;

  /** Throws `TypeError` where the driver is missing. */
  constructor(parts: LogNodeParts<V>) {
    const { driver, stateMachine, events, hasRoom = () => true } = requireOptions(parts);
    warnOfUnknownOptions('LogNode', parts, { driver: true, stateMachine: true, events: true, hasRoom: true });
    if (typeof driver?.propose !== 'function') throw wrongType('driver', 'a Driver', driver);
    this.driver = driver;
    this.takesSessions = hasSessions(stateMachine);
    this.events = events;
    this.hasRoom = hasRoom;
  }

  /** The id under which the transport and the members know this node. */
  get id(): NodeId {
    return this.driver.id;
  }

  /**
   * Proposes a command, and resolves once it is applied here, or with why it is not; the bytes must not change any more.
   * Rejects only on misuse, and with `NodeClosed` or `NodeFailed` when the node has ended before. An abort is `unknown`.
   */
  async propose(command: Uint8Array, options: ProposeOptions = {}): Promise<ProposeResult<No>> {
    warnOfUnknownOptions('propose', options, { signal: true, session: true });
    const session = options?.session; // the driver refuses null
    if (session !== undefined) this.refuseWithoutSessions();
    else if (this.takesSessions) refuseUnreadable(command);
    const { sequence, bytes } = session === undefined ? { sequence: 0, bytes: command } : commandOf(command, session);
    if (this.isTooLarge(command)) return { outcome: 'too-large', commandBytes: this.driver.commandBytes };
    // With a later number the bytes may be a few more, and then too many.
    const answer = await this.driver.propose(this.isTooLarge(bytes) ? command : bytes, options);
    if (answer.outcome !== 'applied') return answer as ProposeResult<No>;
    const { index, result } = answer as Applied;
    if (session === undefined) return { outcome: 'applied', index, answer: result };
    const said = answerOf(result, session, sequence);
    return said.outcome === 'applied' ? { ...said, index } : said;
  }

  /**
   * Resolves with `readable` once the state machine of this node has everything that was decided before the call. A
   * read from it then, without an `await` between, is linearizable.
   */
  async read(options: CallOptions = {}): Promise<ReadResult> {
    warnOfUnknownOptions('read', options, CALL_OPTION_NAMES);
    return (await this.driver.ask((ref: Ref) => ({ type: 'read', ref }), options)) as ReadResult;
  }

  /** Opens a session for one client, by an entry of the log. Throws `TypeError` where the state machine is not `withSessions`. */
  async openSession(options: CallOptions = {}): Promise<OpenResult<No>> {
    warnOfUnknownOptions('openSession', options, CALL_OPTION_NAMES);
    this.refuseWithoutSessions();
    const answer = await this.driver.propose(encodeCommand({ type: 'open' }), options);
    if (answer.outcome !== 'applied') return answer as OpenResult<No>;
    const { result } = answer as Applied;
    return { outcome: 'opened', session: new ClientSession(openedSession(result), { firstSequence: 1 }) };
  }

  /** Takes a snapshot, if anything was applied since the last. */
  takeSnapshot(): void {
    this.driver.tell({ type: 'takeSnapshot' });
  }

  /** Resolves once half of every limit that makes `propose` busy is free, or when the node has ended. */
  waitForCapacity(): Promise<void> {
    return this.driver.waitForCapacity(this.hasRoom);
  }

  /** @deprecated Use {@link LogNode.waitForCapacity}. */
  room(): Promise<void> {
    return this.waitForCapacity();
  }

  /**
   * Calls `listener` at each event of this name, and returns the way to stop. Throws `TypeError` for an unknown name.
   */
  on<K extends keyof Events>(name: K, listener: (event: Events[K]) => void): () => void {
    if (typeof listener !== 'function') throw wrongType('listener', 'a function', listener);
    if (this.events.includes(name as string))
      return this.driver.on('event', (event) => {
        if (event.type === name) (listener as (event: unknown) => void)(event);
      });
    if (!DRIVER_EVENTS.includes(name as never))
      throw wrongType('name', `one of ${[...this.events, ...DRIVER_EVENTS].join(', ')}`, name);
    return this.driver.on(name as keyof DriverEvents<V>, listener as never);
  }

  /**
   * Ends the node, with its transport and storage. Calls that wait are answered `unknown`. `abandon` waits for no disk.
   */
  close(options: CloseOptions = {}): Promise<void> {
    return this.driver.close(options);
  }

  /** As `close()`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /**
   * Whether the command is above the driver's limit. The driver throws for it; here that is an answer, as from the core. A
   * node that has ended rejects every call.
   */
  private isTooLarge(command: Uint8Array): boolean {
    const isAbove = command instanceof Uint8Array && command.length > this.driver.commandBytes;
    return isAbove && this.driver.status().state === 'running';
  }

  private refuseWithoutSessions(): void {
    if (this.takesSessions) return;
    throw new TypeError('stateMachine must be withSessions(…) on all nodes for sessions; this one is not');
  }
}

const DRIVER_EVENTS = ['failed', 'closing', 'disk', 'rejected', 'warning', 'trouble'] as const;
