import type { Output, Random, Ref } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import type { Position } from '@dsys/wal';
import type { Placement } from './cluster.js';
import type { GcState, ReplicaHistory } from './disk-record.js';
import { cloneTree, type Tree } from './merkle-tree.js';
import type { CollectStep, KeyDigest, MessageBody } from './message.js';
import type { Settings } from './options.js';
import type { Moving } from './rebalance.js';
import type { KeyRecord, RequestId } from './record.js';
import type { Refill } from './refill.js';
import type { PlacedRings, RingPosition } from './ring-transition.js';
import type { QuorumInput, QuorumTypes } from './types.js';
import { type Dot, versionName } from './version-vector.js';

/**
 * The outputs of one step, before their messages get the place at which they are sent. The most frequent ones have room for it from the
 * start: an object that grows costs ten times as much.
 */
export type Outputs = Output<
  Omit<QuorumTypes, 'message'> & { message: MessageBody & { readonly at?: RingPosition } }
>[];

/** A record that the disk is asked to hold, or with null to forget. `home` is the node whose copy it is. */
export interface Change {
  readonly home: NodeId;
  readonly key: string;
  readonly record: KeyRecord | null;
}

/** A record on its way to the disk, by the write with this id. */
export interface Pending {
  readonly id: number;
  readonly record: KeyRecord | null;
}

/** A reply that leaves once the write with this id is durable. */
export interface Reply {
  readonly id: number;
  /** The record that the reply speaks of; null for one that speaks of none. */
  readonly of: Pick<Change, 'home' | 'key'> | null;
  readonly to: NodeId;
  readonly message: Extract<MessageBody, { type: 'found' | 'stored' | 'collected' | 'lacks' }> & {
    readonly at?: RingPosition;
  };
}

/** The nodes that have answered, each with its record. Three of them are found sooner in a list than in a map. */
export type Heard = readonly (readonly [NodeId, KeyRecord | null])[];

/** A client's request, or a record that is handed to its home. Replaced, never changed. */
export interface Request {
  /** Null once the request is answered: the replicas that are still silent are waited for all the same. */
  readonly ref: Ref | null;
  readonly kind: 'get' | 'put' | 'handOff';
  readonly key: string;
  readonly phase: 'reading' | 'updating' | 'storing';
  /** The nodes that are asked. */
  readonly to: readonly NodeId[];
  /** How many homes must answer; 0 for a majority. */
  readonly needed: number;
  readonly standIns: boolean;
  /** The answers of this phase. */
  readonly heard: Heard;
  /** A linearizable write gets a higher count than this one, which a replica may have forgotten. */
  readonly above: number;
  readonly value: Uint8Array | null;
  readonly context: readonly Dot[];
  /** The record that is stored; or while one replica takes a change, what others have. */
  readonly record: KeyRecord | null;
  readonly at: number;
  /** The silent nodes have been asked twice. */
  readonly isLate: boolean;
}

/** The keys that this node has all nodes agree to forget. Replaced, never changed. */
export interface Collection {
  readonly number: number;
  readonly step: CollectStep;
  /** The keys for which all have agreed that were heard. */
  readonly keys: readonly KeyDigest[];
  /** By node, the last ticket that it had given out. */
  readonly heard: ReadonlyMap<NodeId, RequestId>;
  /** The node gives up then. */
  readonly at: number;
}

/** The live records are written anew behind `mark`, and then all before it is freed. */
export interface Pass {
  readonly mark: Position;
  readonly places: readonly (readonly [home: NodeId, key: string])[];
  readonly next: number;
}

/** A node as plain data. Records and requests are replaced, never changed. */
export interface QuorumState {
  readonly id: NodeId;
  readonly boot: number;
  /** The ring by which records are kept and compared. Requests may go by the next one too. */
  placement: Placement;
  /** The rings that the node goes by, the ones that it is to go by, and those that the disk was last asked to hold, by which write. */
  rings: PlacedRings;
  ringsWanted: PlacedRings;
  ringsAsked: PlacedRings | null;
  ringsAskedBy: number;
  /** The latest stage of each node that takes part in this change. */
  readonly stages: Map<NodeId, number>;
  /** Operators that wait for the ring with this mark. */
  readonly changing: Map<Ref, bigint>;
  /** Changes that were asked for before the last one was done here. */
  readonly nextChanges: Extract<QuorumInput, { type: 'changeNodes' }>[];
  forgetPeersAt: number | null;
  /** The nodes of other rings that were to follow, or to be there, by the rings' marks. */
  readonly conflicts: Map<bigint, readonly NodeId[]>;
  /** The latest choice of an operator of which the node has heard. */
  choiceHeard: number;
  askAt: number;
  moving: Moving | null;
  /** Null unless the node is refilling a lost disk. */
  refill: Refill | null;
  readonly settings: Settings;
  /** The highest version that this release reads, and that other nodes have last said they read; see `format-version.ts`. */
  readonly highestVersion: number;
  readonly versions: Map<NodeId, number>;
  readonly random: Random;
  /** Whether the disk was this node's before this start. */
  readonly hadBegun: boolean;

  /** The memory that the node goes by, and the one that the disk was last asked to hold. */
  memory: ReplicaHistory;
  memoryAsked: ReplicaHistory | null;
  /** The same for the traces of forgotten keys. */
  collected: GcState;
  collectedAsked: GcState;
  /** All durable records: the node's own under its id, and under the ids of others those that it keeps for them. */
  readonly shelves: Map<NodeId, Map<string, KeyRecord>>;
  readonly tree: Tree;
  /** The keys of its own that the node could forget. */
  readonly deleted: Set<string>;
  /** The latest record of each home and key that is on its way to the disk, with the id of its write. */
  readonly pending: Map<NodeId, Map<string, Pending>>;
  /** The changes of this step. */
  changes: Change[];
  readonly inFlight: { readonly id: number; readonly changes: readonly Change[] }[];
  replies: Reply[];
  lastId: number;
  /** The position of the last durable record. */
  position: Position;
  /** Where the records of a damaged disk begin anew. */
  readonly resumeAt: Position | null;
  /** A full disk has refused the node's memory: it is tried again then. */
  writeAgainAt: number | null;
  /** It has refused to drop keys of which the node may be no home any more. */
  areDropsRefused: boolean;
  /** The write that ends this step may carry records along, also where it changes none. */
  isTidying: boolean;
  /** Bytes of the log since the last pass began, and of all live records; roughly. */
  loggedBytes: number;
  liveBytes: number;
  pass: Pass | null;

  /** By the number of their tickets, in the order of their times. */
  readonly requests: Map<number, Request>;
  lastNumber: number;
  /** Nodes that have let a request wait in vain, and were not heard since. */
  readonly silent: Set<NodeId>;
  compareAt: number;
  comparedWith: number;
  handOffAt: number;
  collectAt: number;
  collection: Collection | null;
}

/** The node's name in the versions that it gives out. */
export const nameOf = ({ id, settings, memory }: QuorumState): string => versionName(id, settings.incarnation, memory);

export const cloneState = (s: QuorumState): QuorumState => ({
  ...s,
  random: { ...s.random },
  shelves: cloneEach(s.shelves),
  tree: cloneTree(s.tree),
  deleted: new Set(s.deleted),
  pending: cloneEach(s.pending),
  changes: [...s.changes],
  inFlight: [...s.inFlight],
  replies: [...s.replies],
  requests: new Map(s.requests),
  silent: new Set(s.silent),
  stages: new Map(s.stages),
  versions: new Map(s.versions),
  changing: new Map(s.changing),
  nextChanges: [...s.nextChanges],
  conflicts: new Map(s.conflicts),
  refill: s.refill && { ...s.refill, unverified: cloneEach(s.refill.unverified) },
  moving: s.moving && { ...s.moving, tasks: [...s.moving.tasks], sent: new Map(s.moving.sent) },
});

const cloneEach = <A, B, T>(maps: ReadonlyMap<A, ReadonlyMap<B, T>>): Map<A, Map<B, T>> =>
  new Map(Array.from(maps, ([id, map]) => [id, new Map(map)]));
