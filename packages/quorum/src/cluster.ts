/**
 * The ring says which nodes keep a key. All nodes must have the same one: two rings would send a write to some nodes and its
 * reads to others. Each frame carries the ring's mark, and a node refuses those of another ring. `ring-transition.ts` says how one ring
 * follows another.
 *
 *     key ──► ring ──► n2 n5 n1 │ n4 n3
 *                      home: N  │ stand-ins, in this order
 */
import { type OptionNames, outOfRange, requireOptions, wrongType } from '@dsys/codec';
import type { Identity } from '@dsys/core';
import { xxh64 } from '@dsys/hash';
import { Ring } from '@dsys/hashring/lean';
import { checkNodeId, type NodeId } from '@dsys/transport';
import { checkText } from './check-text.js';
import { MAX_CLUSTER_BYTES, MAX_COPIES, MAX_KEY_BYTES, MAX_NODES } from './codec/limits.js';
import { withOptions } from './option-names.js';
import {
  type ConflictPolicy,
  checkCopies,
  copiesOf,
  type PlacedRange,
  type PrefixConfig,
  rangesOf,
  spanOfCopies,
} from './prefix-config.js';

/** A node of the ring. */
export interface QuorumMember {
  readonly id: NodeId;
  /** Copies of a key go to different zones first. Give it to all nodes or to none. */
  readonly zone?: string;
  /** The node's share of keys, relative to others. Default 1. */
  readonly weight?: number;
  /** Where the transports of other nodes reach it, for transports that dial. Give it to all nodes when they change. */
  readonly address?: string;
  /** Where clients reach it. They learn it from nodes that prove who they are. */
  readonly url?: string;
}

/** A cluster and the rules of its keys. Plain data, the same on all nodes. All but the nodes is fixed for good. */
export interface QuorumCluster {
  /** Tells this store from others between the same nodes. 1 to 64 bytes of UTF-8. */
  readonly cluster: string;
  /** The nodes with which the store begins. */
  readonly nodes: readonly QuorumMember[];
  /** How many nodes keep each key, up to 32, unless its range says otherwise. Default 3, or all while there are fewer. */
  readonly n?: number;
  /**
   * The rule of each range of keys, or its rule and its `n`, by the prefix that its keys have. The longest prefix alone counts. Default:
   * `siblings` for all keys.
   */
  readonly prefixes?: Readonly<Record<string, ConflictPolicy | PrefixConfig>>;
  /** @deprecated Use `prefixes`. */
  readonly ranges?: Readonly<
    Record<
      string,
      | Exclude<ConflictPolicy, 'last-write-wins'>
      | { readonly rule?: Exclude<ConflictPolicy, 'last-write-wins'>; readonly n?: number }
    >
  >;
}

export const CLUSTER_OPTION_NAMES: OptionNames<QuorumCluster> = {
  cluster: true,
  nodes: true,
  n: true,
  prefixes: true,
  ranges: 'prefixes',
};

/** Checks the option names of a cluster configuration, and calls `use` with the current names. */
export const resolveCluster = <Result>(
  caller: string,
  given: QuorumCluster,
  use: (cluster: QuorumCluster) => Result,
): Result => withOptions(caller, given, CLUSTER_OPTION_NAMES, use);

/** One of the rings that follow each other in a store. */
export interface RingPlan {
  /** The first ring has 1. */
  readonly version: number;
  /** The mark of the ring before, or 0. */
  readonly follows: bigint;
  /** In the order of their ids. */
  readonly members: readonly QuorumMember[];
}

/** A cluster with its defaults, and one of its rings. */
export interface Placement extends RingPlan {
  readonly cluster: string;
  /** In the order of the ids. */
  readonly ids: readonly NodeId[];
  /** Copies of a key whose range says nothing else, in a ring that has nodes enough. */
  readonly copies: number;
  /** The fewest and the most copies of any key, in such a ring. */
  readonly leastCopies: number;
  readonly mostCopies: number;
  readonly hasZones: boolean;
  /** The longest prefix first. */
  readonly ranges: readonly PlacedRange[];
  /** XXH64 of what is fixed for good: copies and ranges. */
  readonly rules: bigint;
  /** XXH64 of the ring, and of those before it. */
  readonly mark: bigint;
}

export const MAX_WEIGHT = 1_000_000;

/** Fills in the defaults. Throws `RangeError` or `TypeError` naming the option. */
export function checkCluster(of: QuorumCluster): Placement {
  const { cluster, nodes, prefixes = {} } = requireOptions(of);
  checkText('cluster', cluster, MAX_CLUSTER_BYTES);
  const members = checkMembers(nodes);
  const { n: copies = 3 } = of;
  checkCopies('n', copies, MAX_COPIES);
  const sorted = rangesOf(prefixes, copies);
  const rules = xxh64(JSON.stringify([copies, sorted]));
  return checkRing(placementOf({ cluster, copies, ranges: sorted, rules }, { version: 1, follows: 0n, members }));
}

/** The ring of a plan that came from a disk, or from another node. */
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
  mark: markOf({ version, follows, members }),
});

/** The mark of a ring. The first nodes may be given other addresses at each start; from then on a new address is a change of nodes. */
export function markOf({ version, follows, members }: RingPlan): bigint {
  const shown = members.map(({ id, zone = null, weight = 1, address, url }) => [
    id,
    zone,
    weight,
    ...(version === 1 ? [] : [address ?? null, url ?? null]),
  ]);
  return xxh64(JSON.stringify([version, `${follows}`, shown]));
}

/** The part of a ring that disks and other nodes are told: the rest follows from it. */
export const planOf = ({ version, follows, members }: RingPlan): RingPlan => ({ version, follows, members });

/** The ring of these nodes that follows this one. Throws `RangeError` or `TypeError` naming the option. */
export const ringAfter = (before: Placement, nodes: readonly QuorumMember[]): Placement =>
  checkRing(placementOf(before, { version: before.version + 1, follows: before.mark, members: checkMembers(nodes) }));

/** The nodes in the order of their ids. */
function checkMembers(nodes: readonly QuorumMember[]): readonly QuorumMember[] {
  if (!Array.isArray(nodes)) throw wrongType('nodes', 'an array of { id }', nodes);
  if (nodes.length === 0 || nodes.length > MAX_NODES)
    throw outOfRange('nodes', `1 to ${MAX_NODES} nodes`, nodes.length);
  const members = Array.from(nodes, checkMember).sort((a, b) => (a.id < b.id ? -1 : 1));
  for (const [i, { id }] of members.entries())
    if (id === members[i + 1]?.id) throw outOfRange('nodes', 'each node once', id);
  const withZone = members.filter(({ zone }) => zone !== undefined).length;
  if (withZone > 0 && withZone < members.length) throw outOfRange('nodes', 'all with a zone, or none', withZone);
  return members;
}

/** The latest homes of each ring. A request asks for that of its key a dozen times, and each time it would be hashed anew. */
const HOMES: WeakMap<Placement, Map<string, readonly NodeId[]>> = /* @__PURE__ */ new WeakMap();
const MAX_HOMES = 4_096;

/** The nodes that keep this key, the first of them first. */
export function homeOf(placement: Placement, key: string): readonly NodeId[] {
  let homes = HOMES.get(placement);
  if (homes === undefined) HOMES.set(placement, (homes = new Map()));
  let home = homes.get(key);
  if (home !== undefined) return home;
  if (homes.size === MAX_HOMES) homes.clear();
  home = listOf(placement, key, copiesOf(placement, key));
  homes.set(key, home);
  return home;
}

/** The nodes that may keep a copy for a home node that can't be reached. */
export const standInsOf = (placement: Placement, key: string): readonly NodeId[] =>
  listOf(placement, key, placement.ids.length).slice(copiesOf(placement, key));

/** The name on a node's disk. */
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

/** The latest rings, by their marks. To place the points of one takes a millisecond, and a node is told of many that it never asks. */
const RINGS: Map<bigint, Ring<QuorumMember>> = /* @__PURE__ */ new Map();
const MAX_RINGS = 8;

function pointsOf({ mark, members }: Placement): Ring<QuorumMember> {
  const known = RINGS.get(mark);
  if (known !== undefined) return known;
  const ring = Ring.of(members);
  for (const [oldest] of RINGS) if (RINGS.size >= MAX_RINGS) RINGS.delete(oldest);
  RINGS.set(mark, ring);
  return ring;
}

/** Refuses weights with which nodes can't share a ring. */
function checkRing(placement: Placement): Placement {
  pointsOf(placement);
  return placement;
}

function checkMember(member: QuorumMember, i: number): QuorumMember {
  const option = `nodes[${i}]`;
  if (typeof member !== 'object' || member === null) throw wrongType(option, '{ id }', member);
  const { id, zone, weight, address, url } = member;
  checkNodeId(`${option}.id`, id);
  if (zone !== undefined) checkText(`${option}.zone`, zone, MAX_KEY_BYTES);
  if (weight !== undefined && typeof weight !== 'number') throw wrongType(`${option}.weight`, 'a number', weight);
  if (weight !== undefined && !(weight > 0 && weight <= MAX_WEIGHT))
    throw outOfRange(`${option}.weight`, 'above 0, at most 1,000,000', weight);
  for (const [name, text] of Object.entries({ address, url }))
    if (text !== undefined) checkText(`${option}.${name}`, text, MAX_KEY_BYTES);
  return {
    id,
    ...(zone !== undefined && { zone }),
    ...(weight !== undefined && { weight }),
    ...(address !== undefined && { address }),
    ...(url !== undefined && { url }),
  };
}
