/**
 * The API that the nodes of Raft and Multi-Paxos share: commands, reads, sessions and snapshots.
 * `docs/decisions/0053-log-node-api.md` has the reasons for a base class.
 */
import { isUint8Array, resolveOptions } from '@dsys/codec';
import type { NodeId } from '@dsys/transport';
import type { Ref } from '../protocol/input.ts';
import { optionsOrIndex } from '../protocol/options-or-index.ts';
import type { Applied } from '../protocol/output.ts';
import type { ProtocolTypes } from '../protocol/protocol-types.ts';
import type { StateMachine } from '../protocol/state-machine.ts';
import { ClientSession } from '../sessions/client-session.ts';
import { encodeCommand } from '../sessions/commands.ts';
import { answerOf, commandOf, openedSession, refuseUnreadable } from '../sessions/proposal.ts';
import { hasSessions } from '../sessions/with-sessions.ts';
import { CALL_OPTION_NAMES } from './configuration/option-names.ts';
import { PARTS_NAMES, ProtocolNode, type ProtocolNodeParts } from './node.ts';
import type { Busy, CallOptions } from './requests/admission.ts';
import { randomFirstSequence } from './requests/first-sequence.ts';
import { type RescueResult, type RescueSource, rescueBackup, rescueRemedy } from './snapshots/rescue-backup.ts';
import type { DriverEvents } from './telemetry/events.ts';

/** Options of {@link LogNode.propose}. */
export interface ProposeOptions extends CallOptions {
  /**
   * Session that deduplicates retries, so that the command is applied at most once. The command must be the `bytes`
   * from `session.command(payload)`, and must be the same for every attempt on every node. The node marks the command
   * as answered only once it is applied. If you give up earlier, call `session.answered`, or the session stalls 1,024
   * commands later.
   *
   * @defaultValue none
   */
  readonly session?: ClientSession;
}

const PROPOSE_OPTION_NAMES = { signal: true, session: true } as const;

/**
 * The outcome of a proposal. Every outcome except `applied` and `unknown` means that this attempt did not and will not
 * apply the command.
 *
 * @typeParam Refusal - The protocol's own rejections, such as `not-leader`.
 */
export type ProposeResult<Refusal> =
  /** The command was committed, and applied on this node. `answer` is the state machine's result. */
  | { readonly outcome: 'applied'; readonly index: number; readonly answer: Uint8Array }
  /** The command may have been applied, or may be applied later. Retrying is safe only with a session. */
  | { readonly outcome: 'unknown' }
  /** The node is overloaded. Retry later, for example after `waitForCapacity()`. */
  | Busy
  /** The command exceeds the size limit. */
  | { readonly outcome: 'too-large'; readonly commandBytes: number }
  | Refusal
  /** The session has expired. An earlier attempt may or may not have been applied. */
  | { readonly outcome: 'session-expired' }
  /** The command is a duplicate of a finished command, whose result the session has already acknowledged. */
  | { readonly outcome: 'acknowledged' }
  /** The session has too many unacknowledged commands. Finish those, then retry. */
  | { readonly outcome: 'too-many-unanswered' };

/**
 * The outcome of {@link LogNode.read}. `readable` means that it is safe to read the local state machine, which has
 * reached `index`.
 */
export type ReadResult =
  | { readonly outcome: 'readable'; readonly index: number }
  /** This node cannot serve the read. Retry, on the node in `hint` if a leader is known. */
  | { readonly outcome: 'not-leader'; readonly hint: NodeId | null }
  | Busy
  /** The request was lost or aborted. Reads have no side effects, so it is safe to retry. */
  | { readonly outcome: 'unknown' };

/** A new session, or the reason why there is none. After `unknown`, an unused session may exist until it expires. */
export type OpenResult<Refusal> =
  | { readonly outcome: 'opened'; readonly session: ClientSession }
  | Exclude<
      ProposeResult<Refusal>,
      { readonly outcome: 'applied' | 'session-expired' | 'acknowledged' | 'too-many-unanswered' }
    >;

/** The events of a log node: the protocol's events by type, and the driver's events. */
export type LogNodeEvents<V extends ProtocolTypes> = Omit<DriverEvents<V>, 'event' | 'warning'> &
  // A protocol's own `warning` event takes precedence over the driver's.
  Omit<Pick<DriverEvents<V>, 'warning'>, V['event']['type']> & {
    readonly [Type in V['event']['type']]: Extract<V['event'], { readonly type: Type }>;
  };

/** The constructor argument of {@link LogNode}. */
export interface LogNodeParts<V extends ProtocolTypes> extends ProtocolNodeParts<V> {
  /** The driver's state machine. */
  readonly stateMachine: StateMachine;
}

/**
 * The base class of replicated-log nodes such as `RaftNode`. Extend it only to implement a new protocol, whose core
 * must support the following:
 *
 * - The input `{ type: 'read', ref }`. The core responds with `readable` once the local state machine has everything
 *   that was committed before, or with `not-leader` and a `hint` if only another node can serve the read.
 * - The input `{ type: 'takeSnapshot' }`, which takes a snapshot if anything was applied since the last one.
 * - For sessions, a `timeMs` on each entry that never decreases.
 *
 * @typeParam Refusal - The protocol's own rejections of a proposal.
 * @typeParam Events - The event names and payloads of `on`.
 * @example
 * ```ts
 * import type { ProtocolTypes } from '@dsys/core';
 * import { type Driver, LogNode, type StateMachine } from '@dsys/core/driver';
 *
 * declare const driver: Driver<ProtocolTypes>; // From startLogDriver.
 * declare const stateMachine: StateMachine;
 *
 * class MyNode extends LogNode<ProtocolTypes> {
 *   status() {
 *     return this.driver.status();
 *   }
 * }
 * const node = new MyNode({ driver, stateMachine, events: ['role', 'snapshot'] });
 * ```
 */
export class LogNode<
  V extends ProtocolTypes,
  Refusal = V['answer'],
  Events extends object = LogNodeEvents<V>,
> extends ProtocolNode<V, Events> {
  private readonly takesSessions: boolean;

  /** @throws TypeError if the driver is missing. */
  constructor(parts: LogNodeParts<V>) {
    const { stateMachine, ...common } = resolveOptions('LogNode', parts, { ...PARTS_NAMES, stateMachine: true });
    super(common);
    this.takesSessions = hasSessions(stateMachine);
  }

  /**
   * Proposes a command, and resolves once it is applied on this node or with the reason why it was not. An abort
   * resolves with `unknown`.
   *
   * It copies the command, so you can reuse the buffer at once.
   *
   * @throws TypeError if an argument is invalid.
   * @throws NodeClosed or NodeFailed if the node has already stopped.
   * @example
   * ```ts
   * import type { RaftNode } from '@dsys/raft/driver';
   *
   * declare const node: RaftNode;
   * const { outcome } = await node.propose(new TextEncoder().encode('increment'));
   * if (outcome !== 'applied') throw new Error(`the proposal ended with ${outcome}`);
   * ```
   */
  async propose(command: Uint8Array, options?: ProposeOptions): Promise<ProposeResult<Refusal>> {
    const { session, signal } = optionsOrIndex('propose', options, PROPOSE_OPTION_NAMES);
    if (session !== undefined) {
      this.refuseWithoutSessions();
    } else if (this.takesSessions) {
      refuseUnreadable(command);
    }

    const { sequence, bytes } = session === undefined ? { sequence: 0, bytes: command } : commandOf(command, session);
    if (this.isTooLarge(command)) return { outcome: 'too-large', commandBytes: this.driver.commandBytes };

    // An updated `firstUnanswered` can add a few bytes. If that exceeds the limit, propose the original.
    const fitting = this.isTooLarge(bytes) ? command : bytes;
    const answer = await this.driver.propose(fitting, signal === undefined ? undefined : { signal });
    if (answer.outcome !== 'applied') return answer as ProposeResult<Refusal>;

    const { index, result } = answer as Applied;
    if (session === undefined) return { outcome: 'applied', index, answer: result };

    const response = answerOf(result, session, sequence);
    return response.outcome === 'applied' ? { ...response, index } : response;
  }

  /**
   * Resolves with `readable` once the local state machine has applied everything that was committed before the call.
   * Reading the state machine then, with no `await` in between, is linearizable.
   *
   * @example
   * ```ts
   * import type { RaftNode } from '@dsys/raft/driver';
   *
   * declare const node: RaftNode;
   * declare const stateMachine: { count: number };
   * const { outcome } = await node.read();
   * const count = outcome === 'readable' ? stateMachine.count : undefined;
   * ```
   */
  async read(options?: CallOptions): Promise<ReadResult> {
    optionsOrIndex('read', options, CALL_OPTION_NAMES);
    return (await this.driver.ask((ref: Ref) => ({ type: 'read', ref }), options)) as ReadResult;
  }

  /**
   * Opens a session for one client by committing a log entry. Its sequence numbers start at a random value, so that it
   * never gets the results of another client to which a restored log has given the same ID.
   *
   * @throws TypeError if the state machine is not wrapped in `withSessions`.
   */
  async openSession(options: CallOptions = {}): Promise<OpenResult<Refusal>> {
    optionsOrIndex('openSession', options, CALL_OPTION_NAMES);
    this.refuseWithoutSessions();
    const answer = await this.driver.propose(encodeCommand({ type: 'open' }), options);
    if (answer.outcome !== 'applied') return answer as OpenResult<Refusal>;
    const { result } = answer as Applied;
    const session = new ClientSession(openedSession(result), { firstSequence: randomFirstSequence() });
    return { outcome: 'opened', session };
  }

  /** Takes a snapshot, if anything was applied since the last. */
  takeSnapshot(): void {
    this.driver.tell({ type: 'takeSnapshot' });
  }

  /** @internal Backs up the applied state from memory. */
  protected async rescue<Point extends { readonly index: number }>(
    source: RescueSource<Point>,
    options: CallOptions,
  ): Promise<RescueResult> {
    return rescueBackup(source, this.driver.rescueHost(options));
  }

  /** @internal Names the rescue backup as the remedy for a lost directory. `family` is the protocol's name in the CLI. */
  protected recommendRescue(family: string): void {
    this.addDirectoryRemedy(() => rescueRemedy(family));
  }

  /**
   * Whether the command exceeds the driver's limit. The driver would throw, but this class returns `too-large`, as the
   * core does. A stopped node must still reject the call.
   */
  private isTooLarge(command: Uint8Array): boolean {
    const isAbove = isUint8Array(command) && command.length > this.driver.commandBytes;
    return isAbove && this.driver.status().state === 'running';
  }

  private refuseWithoutSessions(): void {
    if (this.takesSessions) return;
    throw new TypeError('sessions require a stateMachine that is wrapped in withSessions(…) on all nodes');
  }
}
