/** The interface that the random scheduler needs. Both `World` and `ServiceWorld` implement it. */
import type { Random, Violation } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import type { MemoryDisk } from '@dsys/wal';
import type { HistoryEvent } from '../checking/history.ts';
import type { Skew } from '../faults/skew.ts';
import type { EffectsDigest } from '../runs/effects.ts';
import type { SimAction } from '../world/action.ts';
import type { Frame, Network } from '../world/network.ts';

/** A kind of pending work that the scheduler completes: a flush, a state machine task or a snapshot task. */
export type PendingWork = 'flushed' | 'applied' | 'snapshot';

/** The scheduler's view of a node. */
export interface ScheduledNode extends Skew {
  readonly id: NodeId;
  readonly state: 'up' | 'down' | 'failed' | 'paused';
  /** Whether the node is running, and not down, failed or paused. */
  readonly isUp: boolean;
  /** Whether the node can accept client requests. */
  readonly isReady: boolean;
  /** Whether the node failed because of an injected disk error. */
  readonly diskFailed: boolean;
  readonly disk: MemoryDisk;
  /** Returns whether work of this kind is pending and can be completed. */
  owes(what: PendingWork): boolean;
  /** Returns the next timer deadline in local milliseconds, or null. */
  deadline(): number | null;
  /** Converts virtual time to the node's local time, in whole milliseconds. */
  nowMs(nowUs: number): number;
  /** Returns the earliest virtual time, in microseconds, at which the node's clock shows `ms`. */
  whenUs(ms: number): number;
}

/** The scheduler's view of a simulated cluster. */
export interface ScheduledWorld<N extends ScheduledNode> {
  readonly system: {
    /** The invariants of a protocol. */
    readonly monitors?: readonly unknown[];
    /** The invariants of a service. */
    readonly invariants?: readonly unknown[];
    /** The client workload. Without it, there are no clients. */
    readonly workload?: {
      /** Generates a client's next operation. */
      next(random: Random, client: number, count: number, isPeaceful: boolean): unknown;
      /** Returns whether clients may send requests to this node. By default, all nodes accept them. */
      acceptsClients?(id: NodeId): boolean;
    };
  };
  readonly nodes: ReadonlyMap<NodeId, N>;
  readonly network: Network;
  readonly now: number;
  /** Whether frames on a lane arrive in order and at most once. */
  readonly isOrdered: boolean;
  /** Number of frames that `tamper` changed or withheld. */
  readonly tampered: number;
  /** Whether no invariant runs in this world. @internal */
  readonly hasNoInvariant?: boolean;
  /** Whether the filter of an invariant lists the event that completes an operation. @internal */
  readonly hasOutcomeInvariant?: boolean;
  /** Set while the run is recorded. @internal */
  effects?: EffectsDigest | null;
  /** Starts every node. Call it once, after setting the watcher. */
  boot(): unknown;
  /** Advances virtual time. */
  advance(toUs: number): void;
  /** Returns whether the receiver is up and the link is not cut. */
  canDeliver(frame: Frame): boolean;
  /** Passes the frame to its receiver without removing it from the network. */
  deliver(frame: Frame): void;
  /** Completes pending work of the node. */
  complete(what: PendingWork, node: N): void;
  /** Fires the node's timer if it is due. */
  maybeTimeout(node: N): void;
  /** Sends a client request to the node. */
  ask(node: N, client: number, op: unknown): void;
  /** Performs the action. Returns false if it is not enabled. */
  tryPerform(action: SimAction): boolean;
  /** Returns the first invariant violation, or null. */
  violation(): Violation | null;
  /** Runs the system's `checkAfterRecovery` and records any violation. */
  judgePeace(): void;
  /** Returns the hit count of each coverage assertion. */
  sometimes(): Readonly<Record<string, number>>;
  /** Returns the client history. */
  history(): readonly HistoryEvent[];
  /** A digest of the whole state, 16 hexadecimal digits. */
  digest(): string;
}
