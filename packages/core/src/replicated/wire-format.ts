/**
 * Requests and replies: `version │ kind │ fields`. Version 2 adds `level`, `describe`, `introduce` and `view`, and a
 * cluster ID in `submit` and `query`. Version 3 adds `poll` and `polled`, version 4 `limits`, version 5 `prefixes`,
 * version 6 `repair`, and version 8 `foundersLevel`. A request has the lowest version that can express it, and its reply
 * has the same. A release refuses a later version with `bad-request`.
 *
 * Kind 90 and version 7 are reserved, because release 0.12.0 sends them, and a caller's own transport has no handshake that
 * would refuse it.
 */
import * as f from '@dsys/codec/schema';
import { MAX_ID_BYTES, type NodeId } from '@dsys/transport';
import type { Peer } from '../protocol/output.ts';
import { TICKET_BYTES } from './session-ticket.ts';
import type { InitialMember, StartupStatus } from './startup-rules.ts';

export const MAX_MEMBERS = 100;
/** Maximum size of a command, query or result, in bytes. */
export const MAX_PAYLOAD_BYTES: number = 16 * 2 ** 20;
const VERSION = 8;

export const NAME: f.Plain<string> = f.string(MAX_ID_BYTES);
export const ADDRESS: f.Plain<string> = f.string(1024);
export const RANDOM_ID: f.Plain<string> = f.string(32);
export const PAYLOAD: f.Plain<Uint8Array> = f.bytes(MAX_PAYLOAD_BYTES + 1024);
export const memberList = <T>(item: f.Plain<T>): f.Plain<readonly T[]> =>
  f.list(item, { maxCount: 2 * MAX_MEMBERS, minItemBytes: 1 });
const PEER = f.struct<Peer>({ id: NAME, address: ADDRESS });
export const PEERS: f.Plain<readonly Peer[]> = memberList(PEER);
export const INITIAL_MEMBERS: f.Plain<readonly InitialMember[]> = memberList(
  f.struct<InitialMember>({ id: NAME, address: ADDRESS, diskId: RANDOM_ID }),
);

/** Asks the leader whether a disk belongs to a member, and admits an empty disk if it may join. */
export interface MembershipRequest extends Peer {
  readonly type: 'membership';
  readonly diskId: string;
  /** Whether the disk has never run in the cluster. */
  readonly isEmpty: boolean;
  /** Whether the sender may replace the disk of an existing member. */
  readonly mayReplace: boolean;
  /** Time since the sender's first request of this kind. */
  readonly waitedMs: number;
}

/** What a member knows about its cluster. */
export interface ClusterView {
  readonly clusterId: string;
  /** Index of the last entry in the member's log. */
  readonly lastIndex: number;
  /** The voters and learners of the member's latest configuration. */
  readonly members: readonly Peer[];
}

/** Tells another member about the sender's cluster. The reply is the recipient's view. */
export interface Introduction extends ClusterView {
  readonly type: 'introduce';
  readonly id: NodeId;
}

/** A client's command or query. */
export type CallBody =
  | { readonly type: 'submit'; readonly command: Uint8Array; readonly ticket: Uint8Array; readonly timeoutMs: number }
  | { readonly type: 'query'; readonly query: Uint8Array; readonly stale: boolean; readonly timeoutMs: number }
  /** A linearizable query that then waits up to `waitMs` for a result with another digest. */
  | {
      readonly type: 'poll';
      readonly query: Uint8Array;
      readonly seenDigest: string;
      readonly waitMs: number;
      readonly timeoutMs: number;
    };

interface Versioned {
  /** The format version, unless it is 1. */
  readonly version?: number | undefined;
}

/** Every request names its cluster and the node that it is meant for. Clients may send only the last four. */
export type ServiceRequest = { readonly cluster: string; readonly to: NodeId } & RequestBody;

export type RequestBody =
  | { readonly type: 'status' }
  | MembershipRequest
  | { readonly type: 'level' }
  | { readonly type: 'foundersLevel' }
  | { readonly type: 'prefixes' }
  /** Asks whether a repair waits for the sender. */
  | { readonly type: 'repair'; readonly id: NodeId }
  | Introduction
  | { readonly type: 'ping' }
  | { readonly type: 'describe' }
  | { readonly type: 'limits' }
  /** A member of another cluster replies with its view instead. Version 1, which names no cluster, is refused. */
  | (CallBody & { readonly clusterId: string });

const REFUSALS = [
  'wrong-cluster',
  'wrong-node',
  'unauthorized',
  'bad-request',
  'unavailable',
  'too-large',
  'not-leader',
  'not-a-member',
  'removed',
  'duplicate-id',
  'replacement-disabled',
  'old-disk-not-silent',
] as const;

export type RefusalReason = (typeof REFUSALS)[number];

/** A quorum store's reply to `status`. */
export interface RingReply {
  readonly type: 'ring';
  /** Whether the node's disk is empty. `nodes` is then its `members` option. */
  readonly isEmpty: boolean;
  readonly mayCreate: boolean;
  /** Hash of the replication factor and the initial prefixes. */
  readonly rules: string;
  readonly ringVersion: number;
  readonly epoch: number;
  /** The members of the current ring. */
  readonly nodes: readonly Peer[];
  /** All nodes from which this one accepts messages, including those that are joining or leaving. */
  readonly known: readonly NodeId[];
}

/** A prefix that was added to a quorum store after bootstrap. */
export interface AddedPrefix {
  readonly prefix: string;
  readonly rule: string;
  readonly n: number;
}

/** A node's announcement of its format level. */
export interface LevelReply {
  readonly type: 'level';
  readonly diskId: string;
  /** The highest level that its release can read. */
  readonly supported: number;
  /** The highest level to which it lets the cluster rise now. */
  readonly announced: number;
}

/** A node's part in settling the format level of a new cluster; see `founders-level.ts`. */
export interface FoundersLevelReply {
  readonly type: 'foundersLevel';
  readonly diskId: string;
  /** The node's `maxFormatLevel`. */
  readonly maxLevel: number;
  /** The cluster's random ID, or `''` before it is recorded. */
  readonly clusterId: string;
  /** The level that the node has recorded for that cluster, or 0. */
  readonly recordedLevel: number;
}

/** The reply to `describe` and `introduce`, and to a call that was meant for another cluster and had no effect. */
export interface ViewReply extends ClusterView {
  readonly type: 'view';
  /** Whether the member serves clients. */
  readonly isReady: boolean;
}

export type ServiceReply =
  | RingReply
  | { readonly type: 'prefixes'; readonly added: readonly AddedPrefix[] }
  | { readonly type: 'repair'; readonly isAwaited: boolean }
  | LevelReply
  | FoundersLevelReply
  | ViewReply
  | ({ readonly type: 'status'; readonly peers: readonly Peer[] } & StartupStatus)
  | {
      readonly type: 'member';
      readonly incarnation: number;
      readonly clusterId: string;
      readonly peers: readonly Peer[];
    }
  /** `ticket` is empty unless the request opened a session. */
  | {
      readonly type: 'result';
      readonly result: Uint8Array;
      readonly isOnlyAttempt: boolean;
      readonly ticket: Uint8Array;
    }
  /** Both fields are empty if the result has not changed. */
  | { readonly type: 'polled'; readonly result: Uint8Array; readonly digest: string }
  /** `maxBatchBytes` is 0 while the member accepts no batches. */
  | { readonly type: 'limits'; readonly maxBatchBytes: number }
  /** The request had no effect. */
  | { readonly type: 'refused'; readonly reason: RefusalReason; readonly detail: string }
  /** The submitted command may have reached the log. */
  | { readonly type: 'unknown' };

const TARGET = { cluster: NAME, to: NAME };
const CALL = { timeoutMs: f.upTo(60_000), clusterId: RANDOM_ID };
const VIEW = { clusterId: RANDOM_ID, lastIndex: f.varint, members: PEERS };
const DIGEST = f.string(32);
/** A batch can have one result of the maximum size after `MAX_BATCH_RESULT_BYTES` of others. */
const RESULT = f.bytes(MAX_PAYLOAD_BYTES + 2 ** 20);
const ADDED_PREFIX = f.struct<AddedPrefix>({ prefix: f.string(1024), rule: NAME, n: f.positive });
const TICKET = f.bytes(TICKET_BYTES);

const REQUESTS = f.kinds<ServiceRequest>('request', {
  status: { kind: 1, fields: TARGET },
  membership: {
    kind: 2,
    fields: {
      ...TARGET,
      id: NAME,
      address: ADDRESS,
      diskId: RANDOM_ID,
      isEmpty: f.bool,
      mayReplace: f.bool,
      waitedMs: f.varint,
    },
  },
  ping: { kind: 3, fields: TARGET },
  submit: { kind: 4, since: 2, fields: { ...TARGET, command: PAYLOAD, ticket: TICKET, ...CALL } },
  query: { kind: 5, since: 2, fields: { ...TARGET, query: PAYLOAD, stale: f.bool, ...CALL } },
  describe: { kind: 6, since: 2, fields: TARGET },
  introduce: { kind: 7, since: 2, fields: { ...TARGET, id: NAME, ...VIEW } },
  level: { kind: 20, since: 2, fields: TARGET },
  poll: {
    kind: 30,
    since: 3,
    fields: { ...TARGET, query: PAYLOAD, seenDigest: DIGEST, waitMs: f.upTo(60_000), ...CALL },
  },
  limits: { kind: 40, since: 4, fields: TARGET },
  prefixes: { kind: 70, since: 5, fields: TARGET },
  repair: { kind: 80, since: 6, fields: { ...TARGET, id: NAME } },
  foundersLevel: { kind: 100, since: 8, fields: TARGET },
});

const REPLIES = f.kinds<ServiceReply>('reply', {
  status: {
    kind: 1,
    fields: {
      diskId: RANDOM_ID,
      stage: f.oneOf(['empty', 'busy', 'recorded', 'started']),
      clusterId: RANDOM_ID,
      initialMembers: INITIAL_MEMBERS,
      listed: memberList(NAME),
      mayCreate: f.bool,
      peers: PEERS,
    },
  },
  member: { kind: 2, fields: { incarnation: f.positive, clusterId: RANDOM_ID, peers: PEERS } },
  result: { kind: 3, fields: { result: RESULT, isOnlyAttempt: f.bool, ticket: TICKET } },
  refused: { kind: 4, fields: { reason: f.oneOf(REFUSALS), detail: f.string(4096) } },
  unknown: { kind: 5, fields: {} },
  ring: {
    kind: 6,
    fields: {
      isEmpty: f.bool,
      mayCreate: f.bool,
      rules: RANDOM_ID,
      ringVersion: f.varint,
      epoch: f.varint,
      nodes: PEERS,
      known: memberList(NAME),
    },
  },
  level: { kind: 20, since: 2, fields: { diskId: RANDOM_ID, supported: f.positive, announced: f.positive } },
  view: { kind: 7, since: 2, fields: { ...VIEW, isReady: f.bool } },
  polled: { kind: 30, since: 3, fields: { result: PAYLOAD, digest: DIGEST } },
  limits: { kind: 40, since: 4, fields: { maxBatchBytes: f.varint } },
  prefixes: { kind: 70, since: 5, fields: { added: f.list(ADDED_PREFIX, { maxCount: 64, minItemBytes: 3 }) } },
  repair: { kind: 80, since: 6, fields: { isAwaited: f.bool } },
  foundersLevel: {
    kind: 100,
    since: 8,
    fields: { diskId: RANDOM_ID, maxLevel: f.positive, clusterId: RANDOM_ID, recordedLevel: f.varint },
  },
});

const inVersion = <T>(message: T, version: number): T => ({ ...message, version });

function lowestVersionOf(request: ServiceRequest): number {
  if (request.type === 'foundersLevel') return 8;
  if (request.type === 'repair') return 6;
  if (request.type === 'prefixes') return 5;
  if (request.type === 'limits') return 4;
  if (request.type === 'poll') return 3;
  return request.type === 'status' || request.type === 'membership' || request.type === 'ping' ? 1 : 2;
}

export const encodeRequest = (request: ServiceRequest): Uint8Array =>
  f.encodeVersioned(REQUESTS, VERSION, inVersion(request, lowestVersionOf(request)));

export const decodeRequest = (bytes: Uint8Array): ServiceRequest & Versioned =>
  f.decodeVersioned(REQUESTS, VERSION, bytes);

/** @param version - The version of the request. */
export const encodeReply = (reply: ServiceReply, version = 1): Uint8Array =>
  f.encodeVersioned(REPLIES, VERSION, inVersion(reply, version));

export const decodeReply = (bytes: Uint8Array): ServiceReply & Versioned => f.decodeVersioned(REPLIES, VERSION, bytes);

/** The start of an `unavailable` refusal's detail if a retry on another member cannot help. Clients compare it, so it is frozen. */
export const NO_MAJORITY = "The members' states have diverged, and no state has a majority.";

export const refusal = (reason: RefusalReason, detail = ''): ServiceReply => ({
  type: 'refused',
  reason,
  detail: detail.slice(0, 1000).toWellFormed(),
});
