/**
 * Cluster configuration and key placement by consistent hashing. All nodes must use the same ring, or a write and its reads could
 * go to different replicas. Every frame carries the ring's hash (`mark`), and a node rejects frames for another ring.
 * `ring-transition.ts` describes how one ring replaces another.
 *
 *     key ──► ring ──► n2 n5 n1            │ n4 n3
 *                      preference list (N) │ fallback nodes, in order
 */
import { maskArgument, type OptionNames, outOfRange, wrongType } from '@dsys/codec';
import type { Identity } from '@dsys/core';
import { xxh64 } from '@dsys/hash';
import { Ring } from '@dsys/hashring/lean';
import { checkNodeId, type NodeId } from '@dsys/transport';
import { MAX_CLUSTER_BYTES, MAX_COPIES, MAX_KEY_BYTES, MAX_NODES } from '../codec/limits.ts';
import { SHARDS, shardOf } from '../storage/shards.ts';
import { checkText } from './check-text.ts';
import { checkOptions } from './option-names.ts';
import {
  type ConflictPolicy,
  checkCopies,
  copiesOf,
  type PrefixConfig,
  type ResolvedPrefixConfig,
  rangesOf,
  sortedRanges,
  spanOfCopies,
} from './prefix-config.ts';

/** A member of the cluster. */
export interface QuorumMember {
  /** Unique node ID. */
  readonly id: NodeId;
  /**
   * Failure domain, such as a rack. The replicas of a key are placed in different zones where possible. Set it on all
   * members or on none.
   *
   * @defaultValue none
   */
  readonly zone?: string;
  /**
   * Share of the keys, relative to the other members. Greater than 0 and at most 1,000,000.
   *
   * @defaultValue 1
   */
  readonly weight?: number;
  /**
   * Address at which peers connect to this node. With a transport that dials, such as TCP, set it on every member
   * passed to `changeMembers`.
   *
   * @defaultValue none
   */
  readonly address?: string;
  /**
   * URL at which clients reach this node. Clients discover it from authenticated nodes.
   *
   * @defaultValue none
   */
  readonly url?: string;
  /**
   * Whether the ID or zone may begin or end with whitespace. Set it to replace the disk of an initial member of a store
   * that already has such a name.
   *
   * @defaultValue `false`
   */
  readonly allowWhitespace?: boolean;
}

/** Cluster configuration. It must be the same on all nodes, and at every start. */
export interface QuorumCluster {
  /** Cluster name, 1 to 64 bytes of UTF-8. It distinguishes stores that run on the same nodes. */
  readonly cluster: string;
  /** The initial members. */
  readonly nodes: readonly QuorumMember[];
  /**
   * Replication factor, at most 32. A prefix can override it. While the cluster has fewer nodes, every node is a
   * replica.
   *
   * @defaultValue 3
   */
  readonly n?: number;
  /**
   * Conflict policy, and optionally the replication factor, per key prefix. Only the longest matching prefix applies.
   * It may also list prefixes that `addPrefix` has added, except in `QuorumNode.bootstrap` and `QuorumNode.join`.
   *
   * @defaultValue `siblings` for all keys
   */
  readonly prefixes?: Readonly<Record<string, ConflictPolicy | PrefixConfig>>;
}

/** All options of `QuorumCluster`. */
export const CLUSTER_OPTION_NAMES: OptionNames<QuorumCluster> = {
  cluster: true,
  nodes: true,
  n: true,
  prefixes: true,
};

const MEMBER_OPTION_NAMES: OptionNames<QuorumMember> = {
  id: true,
  zone: true,
  weight: true,
  address: true,
  url: true,
  allowWhitespace: true,
};

/** One version of the ring. Each membership change creates the next version. */
export interface RingPlan {
  /** Version number, starting at 1. */
  readonly version: number;
  /** Hash of the previous ring, or 0 for the first ring. */
  readonly follows: bigint;
  /** The members, sorted by ID. */
  readonly members: readonly QuorumMember[];
}

/** A validated cluster configuration together with one ring. */
export interface Placement extends RingPlan {
  readonly cluster: string;
  /** Member IDs, sorted. */
  readonly ids: readonly NodeId[];
  /** Default replication factor, before it is capped by the number of members. */
  readonly copies: number;
  /** Lowest and highest replication factor of any key, before that cap. */
  readonly minCopies: number;
  readonly maxCopies: number;
  readonly hasZones: boolean;
  /** Prefix configurations, longest prefix first. */
  readonly ranges: readonly ResolvedPrefixConfig[];
  /** XXH64 of the immutable settings: the replication factor and the initial prefixes. */
  readonly rules: bigint;
  /** XXH64 of this ring, chained with the hashes of all earlier rings. */
  readonly mark: bigint;
}

/** Maximum weight of a member. */
export const MAX_WEIGHT = 1_000_000;

/**
 * Validates a cluster configuration and applies the defaults. Throws a `RangeError` or `TypeError` that names the
 * option.
 */
export function checkCluster(of: QuorumCluster): Placement {
  const { cluster, nodes, n: copies = 3, prefixes = {} } = of;
  checkText('cluster', cluster, MAX_CLUSTER_BYTES);
  const members = checkMembers(nodes);
  checkCopies('n', copies, MAX_COPIES);
  const sorted = rangesOf(prefixes, copies);
  const rules = rulesOf({ copies, ranges: sorted });
  return checkRing(placementOf({ cluster, copies, ranges: sorted, rules }, { version: 1, follows: 0n, members }));
}

/** Hashes a replication factor and its prefixes. */
export const rulesOf = ({ copies, ranges }: Pick<Placement, 'copies' | 'ranges'>): bigint =>
  xxh64(JSON.stringify([copies, ranges]));

/** Returns the placement with the prefixes that were added after bootstrap. */
export const withPrefixes = (placement: Placement, added: readonly ResolvedPrefixConfig[]): Placement =>
  added.length === 0
    ? placement
    : placementOf({ ...placement, ranges: sortedRanges([...placement.ranges, ...added]) }, placement);

/**
 * Applies the configured addresses. Initial members may have different addresses at each start, and restored storage
 * may have none.
 */
export const withAddresses = (now: Placement, { mark, members }: Placement): Placement =>
  now.mark === mark ? { ...now, members: now.members.map((member, i) => ({ ...member, ...members[i] })) } : now;

/** Whether two rings place every key on the same nodes. */
export const isSameLayout = ({ members: a }: RingPlan, { members: b }: RingPlan): boolean =>
  a.length === b.length &&
  a.every(({ id, zone, weight = 1 }, i) => id === b[i]!.id && zone === b[i]!.zone && weight === (b[i]!.weight ?? 1));

/** Builds the placement for a ring that was read from storage or received from a peer. */
export const placementOf = (
  { cluster, copies, ranges, rules }: Pick<Placement, 'cluster' | 'copies' | 'ranges' | 'rules'>,
  { version, follows, members }: RingPlan,
): Placement => ({
  cluster,
  copies,
  ranges,
  rules,
  version,
  follows,
  members,
  ids: members.map(({ id }) => id),
  ...spanOfCopies(copies, ranges),
  hasZones: members[0]?.zone !== undefined,
  mark: ringHashOf({ version, follows, members }),
});

/**
 * Hashes a ring. The first ring excludes addresses, so they may differ at each start. In later rings, changing an
 * address is a membership change.
 */
export function ringHashOf({ version, follows, members }: RingPlan): bigint {
  const shown = members.map(({ id, zone = null, weight = 1, address, url }) => [
    id,
    zone,
    weight,
    ...(version === 1 ? [] : [address ?? null, url ?? null]),
  ]);
  return xxh64(JSON.stringify([version, `${follows}`, shown]));
}

/** Extracts the part of a ring that is stored and sent to peers. The rest is derived from it. */
export const planOf = ({ version, follows, members }: RingPlan): RingPlan => ({ version, follows, members });

/**
 * Returns the successor of `before` with the given members. Throws a `RangeError` or `TypeError` that names the option.
 */
export const ringAfter = (before: Placement, nodes: readonly QuorumMember[]): Placement =>
  checkRing(placementOf(before, { version: before.version + 1, follows: before.mark, members: checkMembers(nodes) }));

/**
 * Throws if a new ID or zone begins or ends with whitespace, as after `'a, b'.split(',')`. Two spellings of one zone would
 * count as two zones. The names in `stored` pass, because trimming them would move keys.
 */
export function checkNewNames(nodes: readonly QuorumMember[], stored: readonly QuorumMember[] = []): void {
  for (const [i, node] of nodes.entries()) {
    for (const field of ['id', 'zone'] as const) {
      const name = node[field];
      if (name === name?.trim() || node.allowWhitespace === true) continue;
      if (stored.some((member) => member[field] === name)) continue;
      throw outOfRange(`nodes[${i}].${field}`, TRIMMED, name);
    }
  }
}

const TRIMMED =
  'free of whitespace at its ends (if the store already has this name, set allowWhitespace: true on the node)';

/** Validates the members and sorts them by ID. */
function checkMembers(nodes: readonly QuorumMember[]): readonly QuorumMember[] {
  if (!Array.isArray(nodes)) throw wrongType('nodes', 'an array of { id }', maskArgument(nodes));
  if (nodes.length === 0 || nodes.length > MAX_NODES) {
    throw outOfRange('nodes', `1 to ${MAX_NODES} nodes`, nodes.length);
  }

  const members = Array.from(nodes, checkMember).sort((a, b) => (a.id < b.id ? -1 : 1));
  for (const [i, { id }] of members.entries()) {
    if (id === members[i + 1]?.id) throw outOfRange('nodes', 'a list without duplicate IDs', id);
  }

  const withZone = members.filter(({ zone }) => zone !== undefined).length;
  if (withZone > 0 && withZone < members.length) {
    throw outOfRange('nodes', 'a list in which all nodes or no nodes have a zone', withZone);
  }
  return members;
}

/** Cache of recent preference lists, with one entry per shard. One request looks up its key several times. */
const PREFERENCE_LIST_CACHE: (
  | { readonly placement: Placement; readonly key: string; readonly replicas: readonly NodeId[] }
  | undefined
)[] = /* @__PURE__ */ new Array(SHARDS);

/** Returns the key's preference list: its N replicas, primary first. */
export function preferenceListOf(placement: Placement, key: string): readonly NodeId[] {
  const shard = shardOf(key);
  const known = PREFERENCE_LIST_CACHE[shard];
  if (known?.key === key && known.placement === placement) return known.replicas;
  const replicas = listOf(placement, key, copiesOf(placement, key));
  PREFERENCE_LIST_CACHE[shard] = { placement, key, replicas };
  return replicas;
}

/** Returns the key's replicas in any order. If every node has every key, this needs no lookup in the ring. */
export const replicasOf = (placement: Placement, key: string): readonly NodeId[] =>
  placement.minCopies >= placement.ids.length ? placement.ids : preferenceListOf(placement, key);

/** Returns the fallback nodes, which can hold hints for an unreachable replica. */
export const fallbackNodesOf = (placement: Placement, key: string): readonly NodeId[] =>
  listOf(placement, key, placement.ids.length).slice(copiesOf(placement, key));

/** Returns the identity that is written to a node's storage. */
export const identityOf = ({ cluster }: Placement, id: NodeId, incarnation: number): Identity => ({
  cluster,
  group: 0,
  id,
  incarnation,
});

function listOf(placement: Placement, key: string, n: number): readonly NodeId[] {
  const owners = pointsOf(placement).owners(key, placement.hasZones ? { n, spread: 'zone' } : { n });
  return owners.map(({ id }) => id);
}

/**
 * Cache of recent hash rings. Building one takes about a millisecond, so it is done on first use: a node receives many
 * rings that it never queries.
 */
const RINGS: Map<bigint, Ring<QuorumMember>> = /* @__PURE__ */ new Map();
const MAX_RINGS = 8;

function pointsOf({ mark, members }: Placement): Ring<QuorumMember> {
  const known = RINGS.get(mark);
  if (known !== undefined) return known;
  // The members may come from a stored topology, so the ring must not refuse their names or the scale of their weights.
  const ring = Ring.of(
    members.map((member) => ({ ...member, allowWhitespace: true })),
    { weightUnit: 1 },
  );
  for (const [oldest] of RINGS) if (RINGS.size >= MAX_RINGS) RINGS.delete(oldest);
  RINGS.set(mark, ring);
  return ring;
}

/** Builds the hash ring, which throws if the weights are unusable. */
function checkRing(placement: Placement): Placement {
  pointsOf(placement);
  return placement;
}

function checkMember(member: QuorumMember, i: number): QuorumMember {
  const option = `nodes[${i}]`;
  if (typeof member !== 'object' || member === null) throw wrongType(option, '{ id }', member);

  const { id, zone, weight, address, url } = checkOptions(option, member, MEMBER_OPTION_NAMES);
  checkNodeId(`${option}.id`, id);
  if (zone !== undefined) checkText(`${option}.zone`, zone, MAX_KEY_BYTES);
  if (weight !== undefined && typeof weight !== 'number') throw wrongType(`${option}.weight`, 'a number', weight);
  if (weight !== undefined && !(weight > 0 && weight <= MAX_WEIGHT)) {
    throw outOfRange(`${option}.weight`, 'above 0, at most 1,000,000', weight);
  }

  for (const [name, text] of Object.entries({ address, url })) {
    if (text !== undefined) checkText(`${option}.${name}`, text, MAX_KEY_BYTES);
  }

  return {
    id,
    ...(zone !== undefined && { zone }),
    ...(weight !== undefined && { weight }),
    ...(address !== undefined && { address }),
    ...(url !== undefined && { url }),
  };
}
