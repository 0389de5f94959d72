import type { Answer, Input, Protocol, ProtocolTypes, Random, Ref } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import type { StoredRecord } from '@dsys/wal';
import type { Monitor } from './checking/monitor.ts';
import type { Tamper } from './faults/tamper.ts';
import type { LivenessHooks } from './liveness/types.ts';
import type { WorldGuard } from './world/guard.ts';
import type { Machine } from './world/machine.ts';
import type { World } from './world/world.ts';

/**
 * Describes how to simulate a protocol: its nodes, client workload and invariants. An unknown member of the system or
 * its workload throws, because a misspelt hook would skip a check. Keep other data outside the object.
 */
export interface System<V extends ProtocolTypes, Op = unknown> extends LivenessHooks {
  /** Name of the system in saved runs. */
  readonly name: string;
  /** The protocol under test. */
  readonly protocol: Protocol<V>;
  /** IDs of the nodes. They must be unique and must not contain whitespace, `>` or `:`. */
  readonly nodes: readonly NodeId[];
  /** Returns the protocol options for this start of the node. */
  options(id: NodeId, start: NodeStart): V['options'];
  /**
   * Returns the protocol version for this start of the node, for upgrade tests. The default is `protocol`, which must
   * be able to decode the formats of all versions.
   */
  software?(id: NodeId, start: NodeStart): Protocol<V>;
  /**
   * Creates the node's state machine.
   *
   * @defaultValue {@link noMachine}
   */
  machine?(id: NodeId): Machine;
  /**
   * Whether state machines survive crashes. If so, a restarted core receives the applied index.
   *
   * @defaultValue `false`
   */
  readonly isMachineDurable?: boolean;
  /**
   * Whether two nodes exchange frames only while each lists the other as a peer, as on a real transport. A node that has
   * listed no peers since its start accepts all nodes. Raft and Multi-Paxos nodes then also run the peer exchange, which
   * reconnects them after a missed membership change.
   *
   * With `false`, every node reaches every other, which hides a node that does not know a new member. It suits a model
   * check of the protocol alone, because the exchange's timer and frames add states. A recording replays only with the
   * value that it was made with.
   *
   * @defaultValue `true`
   */
  readonly enforcesPeers?: boolean;
  /** Client workload. Without it, there are no clients. */
  readonly workload?: Workload<V, Op>;
  /** Liveness check at the end of the recovery phase. Returns a description of the problem, or null. */
  checkAfterRecovery?(world: World<V, Op>): string | null;
  /** Invariants that are checked during the run. */
  // biome-ignore lint/suspicious/noExplicitAny: each monitor has a state of its own type.
  readonly monitors?: readonly Monitor<V, any>[];
  /**
   * Rewrites outgoing frames to simulate Byzantine nodes.
   *
   * @defaultValue none
   */
  readonly tamper?: Tamper;
  /**
   * The nodes that `tamper` applies to. Listing them speeds up the simulation.
   *
   * @defaultValue all nodes
   */
  readonly byzantineNodes?: readonly NodeId[];
  /**
   * Returns the node's frame authenticator. A Byzantine node's frames are sealed with its own keys.
   *
   * @defaultValue none
   */
  guard?(id: NodeId): WorldGuard;
}

/**
 * The circumstances of a node's start, from which a system can choose a version or options. A replay reproduces them.
 */
export interface NodeStart {
  /** Number of starts on this disk, including this one. */
  readonly boot: number;
  /** Number of the disk. It starts at 1 and increases with each wipe. */
  readonly disk: number;
  /** The records on the disk. */
  readonly records: readonly StoredRecord[];
  /** The argument of the restart action, such as `next` in `restart n1 next`, or null. */
  readonly as: string | null;
}

/** Generates client operations and interprets their responses. Operations must be JSON. */
export interface Workload<V extends ProtocolTypes, Op> {
  /** Generates a client's `count`-th operation. `isPeaceful` is true in the recovery phase. */
  next(random: Random, client: number, count: number, isPeaceful: boolean): Op;
  /** Returns whether clients may send requests to this node. By default, all nodes accept them. */
  acceptsClients?(id: NodeId): boolean;
  /** Returns the operation's representation in the history. */
  describe(op: Op): { readonly f: string; readonly key?: string; readonly value?: unknown };
  /**
   * Converts an operation to a protocol input. `diskOf` returns a node's current `NodeStart.disk`, which an operator
   * would know.
   */
  input(op: Op, ref: Ref, diskOf: (id: NodeId) => number): Input<V>;
  /**
   * Interprets a response: `ok` with a value, `fail` if the operation definitely had no effect, or `info` if the
   * outcome is unknown. `machine` is the node's current state machine, for protocols that only signal when it is safe
   * to read.
   */
  outcome(
    op: Op,
    answer: Answer<V>,
    machine: Machine,
  ): { readonly type: 'ok' | 'fail' | 'info'; readonly value?: unknown };
}
