import type { Answer, Input, Protocol, Random, Ref, Vocabulary } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import type { StoredRecord } from '@dsys/wal';
import type { WorldGuard } from './guard.js';
import type { Machine } from './machine.js';
import type { Monitor } from './monitor.js';
import type { Tamper } from './tamper.js';
import type { World } from './world.js';

/** A protocol with all that it takes to be run in a world: who takes part, what clients ask, what must hold. */
export interface System<V extends Vocabulary, Op = unknown> {
  readonly name: string;
  readonly protocol: Protocol<V>;
  readonly nodes: readonly NodeId[];
  /** The options with which the core of this node is started, this time. */
  options(id: NodeId, start: NodeStart): V['options'];
  /** The release that this node runs, this time. `protocol` reads the bytes of all releases, and is the default. */
  software?(id: NodeId, start: NodeStart): Protocol<V>;
  /** Default: `noMachine`. */
  machine?(id: NodeId): Machine;
  /** State machines keep what they have applied over crashes, and cores are told how far they are. Default false: each start has a new one. */
  readonly isMachineDurable?: boolean;
  readonly workload?: Workload<V, Op>;
  /** When faults have ended for a while: what is wrong with the system, or null. */
  checkAfterRecovery?(world: World<V, Op>): string | null;
  /** @deprecated Use `checkAfterRecovery`. */
  atPeace?(world: World<V, Op>): string | null;
  // biome-ignore lint/suspicious/noExplicitAny: each monitor has a state of its own type.
  readonly monitors?: readonly Monitor<V, any>[];
  /** Lets nodes lie: see `tamper.ts`. Default: all say what they mean. */
  readonly tamper?: Tamper;
  /** The nodes that `tamper` is asked about. To name them saves time: what others say goes out as it is. Default: all. */
  readonly byzantineNodes?: readonly NodeId[];
  /** @deprecated Use `byzantineNodes`. */
  readonly liars?: readonly NodeId[];
  /** For a protocol that signs: the guard of this node, with its keys. A liar's frames are sealed with the liar's own. Default: none. */
  guard?(id: NodeId): WorldGuard;
}

/** The past that a node finds when it starts, so that it may come back as other software. All of it is in a run's replay. */
export interface NodeStart {
  /** How often this disk has been started, this time included. */
  readonly boot: number;
  /** Which disk it is: 1, and one more for each that was lost. */
  readonly disk: number;
  readonly records: readonly StoredRecord[];
  /** The word with which it was restarted: `next` of `restart n1 next`. Null without one. */
  readonly as: string | null;
}

/** The clients' operations, which are JSON. */
export interface Workload<V extends Vocabulary, Op> {
  /** The next operation of a client, its `count`-th; `isPeaceful` when faults have ended, and all must come right. */
  next(random: Random, client: number, count: number, isPeaceful: boolean): Op;
  /** Whether clients may ask this node. Default: they may ask all. */
  acceptsClients?(id: NodeId): boolean;
  /** @deprecated Use `acceptsClients`. */
  takes?(id: NodeId): boolean;
  /** How the history shows it. */
  describe(op: Op): { readonly f: string; readonly key?: string; readonly value?: unknown };
  /** How a node is asked. `diskOf` says which disk a node has now, as `NodeStart.disk`: who replaced it knows. */
  input(op: Op, ref: Ref, diskOf: (id: NodeId) => number): Input<V>;
  /**
   * Reads an answer: `ok` with a value, `fail` when it certainly did not happen, `info` when nobody knows. `machine` is
   * the node's own, as it is when the answer comes: a protocol that answers when to read leaves the reading to that.
   */
  outcome(
    op: Op,
    answer: Answer<V>,
    machine: Machine,
  ): { readonly type: 'ok' | 'fail' | 'info'; readonly value?: unknown };
}
