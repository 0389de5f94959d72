import { ByteReader, type OptionNames, outOfRange, resolveOptions, unreachable } from '@dsys/codec';
import type { Answer, CoreOf, Protocol } from '@dsys/core';
import {
  type AskOptions,
  type Busy,
  beginLog,
  type Driver,
  type DriverEvents,
  type DriverStatus,
  type Health,
  LogNode,
  type LogNodeOptions,
  NODE_OPTION_NAMES,
} from '@dsys/core/driver';
import type { NodeId } from '@dsys/transport';
import type { CloseOptions } from '@dsys/wal';
import type { Ballot } from '../ballot.js';
import type { PaxosCore } from '../core.js';
import { INSTANCE_NAMES, type PaxosInstance } from '../instance.js';
import { pickOptions } from '../option-checks.js';
import { PAXOS_OPTION_NAMES, PAXOS_SUGGESTIONS, type PaxosOptions, withDefaults } from '../options.js';
import { paxos } from '../protocol.js';
import { mayVote } from '../state.js';
import type { PaxosEvent, PaxosTypes } from '../types.js';
import { callOptions, closeOptions } from './call-options.js';
import { NO_MACHINE } from './no-machine.js';
import { onVotingDisabled, type VotingDisabledEvent } from './voting-disabled.js';

/** The instance, the same on all nodes; this node's id, transport and storage; and its settings. */
export interface PaxosNodeOptions
  extends PaxosInstance,
    PaxosOptions,
    Omit<LogNodeOptions<PaxosTypes>, 'stateMachine' | 'commandBytes'> {}

const OPTION_NAMES: OptionNames<PaxosNodeOptions> = { ...NODE_OPTION_NAMES, ...INSTANCE_NAMES, ...PAXOS_OPTION_NAMES };

/** The events of a node: those of Paxos, and those of the driver. */
export interface PaxosNodeEvents extends Omit<DriverEvents<PaxosTypes>, 'event'> {
  /** The node has learned the decision. */
  readonly chosen: Extract<PaxosEvent, { type: 'chosen' }>;
  /** This acceptor never votes again: its disk has lost records, or is not its first. */
  readonly votingDisabled: VotingDisabledEvent;
  /** @deprecated Use `votingDisabled`. */
  readonly abstains: Extract<PaxosEvent, { type: 'abstains' }>;
}

/** Figures as of now: the driver's, and those of Paxos. */
export interface PaxosStatus extends DriverStatus {
  /** The instance's name. */
  readonly name: string;
  /** The decision; null while this node doesn't know it. */
  readonly decision: Uint8Array | null;
  /** The ballot that this node is trying as a proposer, or null. */
  readonly ballot: Ballot | null;
  /** The highest ballot in which this node takes part as an acceptor. Null with the decision known, or before the first. */
  readonly promised: Ballot | null;
  /** Whether this node is an acceptor that has its memory. */
  readonly isVoter: boolean;
  /** @deprecated Use `isVoter`. */
  readonly votes: boolean;
}

/** A value was proposed to a node that is no proposer of the instance. */
export class NotAProposer extends Error {
  override readonly name: string = 'NotAProposer';
  readonly code = 'not-a-proposer';

  constructor(id: NodeId, proposers: readonly NodeId[]) {
    super(`Node ${id} is no proposer of this instance. Ask one of ${proposers.slice(0, 10).join(', ')}.`);
  }
}

/**
 * One node of an instance that runs. From the start on, transport and storage are the node's, and closed with it.
 *
 * `bootstrap` begins on an empty disk and `restart` goes on from one that has been used, and neither guesses: an acceptor that
 * lost its disk and quietly began anew could vote a second time, and two values could be chosen.
 */
export class PaxosNode {
  private readonly driver: Driver<PaxosTypes>;
  private readonly face: LogNode<PaxosTypes, never, PaxosNodeEvents>;

  /**
   * Begins on an empty disk. If it takes the place of one that was lost, `incarnation` must be higher than that one's.
   * Rejects with `AlreadyBegun` on a disk where this node has begun; with `RangeError` or `TypeError` naming a bad option, and
   * `NonIntersectingQuorums`. Then nothing was written, and transport and storage are the caller's to close.
   */
  static bootstrap(options: PaxosNodeOptions): Promise<PaxosNode> {
    return PaxosNode.start(options, 'bootstrap');
  }

  /** Goes on from the disk. Rejects with `NotBegun` on an empty one, with `WrongDisk` on one of another node or instance, else as `bootstrap`. */
  static restart(options: PaxosNodeOptions): Promise<PaxosNode> {
    return PaxosNode.start(options, 'restart');
  }

  private static async start(given: PaxosNodeOptions, how: 'bootstrap' | 'restart'): Promise<PaxosNode> {
    resolveOptions('PaxosNode', given, OPTION_NAMES, {
      suggestions: { ...PAXOS_SUGGESTIONS, cluster: 'name', members: 'acceptors' },
    });
    const protocol = fitting(paxos(pickOptions(given, INSTANCE_NAMES)), given.storage?.maxRecordBytes);
    const options = withDefaults(pickOptions(given, PAXOS_OPTION_NAMES));
    const most = Math.min(given.transport?.maxFrameBytes, given.storage?.maxRecordBytes) - BESIDE_BYTES;
    const commandBytes = Math.max(1, Number.isNaN(most) ? options.valueBytes : Math.min(options.valueBytes, most));
    const limits = {
      ...given.limits,
      commandBytes: Math.min(given.limits?.commandBytes ?? commandBytes, commandBytes),
    };
    const driver = await beginLog<PaxosTypes>(
      { ...given, limits, stateMachine: NO_MACHINE },
      { how, protocol, options, hasBegun, face: 'PaxosNode' },
    );
    return new PaxosNode(driver);
  }

  private constructor(driver: Driver<PaxosTypes>) {
    this.driver = driver;
    this.face = new LogNode({ driver, stateMachine: NO_MACHINE, events: ['chosen', 'abstains'] });
  }

  /** As the transport and the instance know it. */
  get id(): NodeId {
    return this.driver.id;
  }

  /**
   * Proposes a value and resolves with the decision: this value, or the one that another node got chosen. The bytes must not
   * change any more. Waits for as long as no quorum can be reached, unless `signal` ends that: the value may be chosen all the
   * same. Rejects with `NotAProposer`, with a `RangeError` for more than `valueBytes`, and with `NodeClosed` or `NodeFailed`.
   */
  propose(value: Uint8Array, options: AskOptions = {}): Promise<Uint8Array> {
    return this.decision(() => this.driver.propose(value, options), callOptions('PaxosNode.propose', options));
  }

  /** Resolves with the decision once this node knows it, and proposes no value of its own. Rejects as `propose`. */
  decided(options: AskOptions = {}): Promise<Uint8Array> {
    return this.decision(
      () => this.driver.ask((ref) => ({ type: 'learn', ref }), options),
      callOptions('PaxosNode.decided', options),
    );
  }

  /** Figures as of now. */
  status(): PaxosStatus {
    const { state } = this.core;
    const { instance, saved, attempt } = state;
    return {
      ...this.driver.status(),
      name: instance.name,
      decision: saved.chosen?.slice() ?? null,
      ballot: attempt?.ballot ?? null,
      promised: saved.promised,
      isVoter: mayVote(state),
      votes: mayVote(state),
    };
  }

  /** Whether the node is of use, and if not, why. */
  health(): Health {
    return this.driver.health();
  }

  /** Calls `listener` at each event of this name, and returns the way to stop. Throws `TypeError` for a name that there is not. */
  on<K extends keyof PaxosNodeEvents>(name: K, listener: (event: PaxosNodeEvents[K]) => void): () => void {
    if (name === 'votingDisabled') return onVotingDisabled(this.face, listener as (event: VotingDisabledEvent) => void);
    return this.face.on(name, listener);
  }

  /** Ends the node, with its transport and storage. `abandon` waits for no disk. */
  close(options: CloseOptions = {}): Promise<void> {
    return this.driver.close(closeOptions('PaxosNode.close', options));
  }

  /** As `close()`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  private get core(): PaxosCore {
    return this.driver.core as PaxosCore;
  }

  private async decision(ask: () => Promise<Answer<PaxosTypes> | Busy>, options: AskOptions): Promise<Uint8Array> {
    for (;;) {
      const answer = await ask();
      switch (answer.outcome) {
        case 'chosen':
          return answer.value.slice(); // the node goes on telling others its own bytes
        case 'busy':
          await this.waitForCapacity(options.signal);
          break;
        case 'not-a-proposer':
          throw new NotAProposer(this.id, this.core.state.instance.proposers);
        case 'too-large':
          throw outOfRange('value', `at most ${answer.valueBytes} bytes`, 'more');
        case 'unknown':
          options.signal?.throwIfAborted();
          await this.driver.ended;
          break; // asked once more, the driver says why
        case 'applied':
          throw new Error('an instance of Paxos applies nothing');
        default:
          unreachable(answer);
      }
    }
  }

  /** Resolves once the node takes more questions, or has ended, or `signal` aborts. */
  private waitForCapacity(signal: AbortSignal | undefined): Promise<void> {
    return new Promise((resolve) => {
      const done = () => {
        signal?.removeEventListener('abort', done);
        resolve();
      };
      if (signal?.aborted) return done();
      signal?.addEventListener('abort', done);
      void this.driver.room().then(done);
    });
  }
}

/**
 * A promise with a vote has two ballots and a name beside the value. Were it too large for a frame, no later ballot would ever
 * hear of the vote, and nothing would be decided (P22).
 */
const BESIDE_BYTES = 1_000;

/**
 * Refuses frames that the disk can't keep. A peer may be set up for larger values; writing one of them would end this node. A
 * frame with a value is a little longer than the record of it.
 */
function fitting(protocol: Protocol<PaxosTypes>, maxRecordBytes = Number.POSITIVE_INFINITY): Protocol<PaxosTypes> {
  return {
    ...protocol,
    decodeMessage(bytes) {
      if (bytes.length > maxRecordBytes)
        throw new ByteReader(bytes).invalid('frame', `at most ${maxRecordBytes} bytes, as a record here`, bytes.length);
      return protocol.decodeMessage(bytes);
    },
  };
}

/** Whether the disk had the node's identity before this start. */
function hasBegun(core: CoreOf<PaxosTypes>): boolean {
  const { durable, saved } = (core as PaxosCore).state;
  return durable.hasIdentity || saved.hasForgotten;
}
