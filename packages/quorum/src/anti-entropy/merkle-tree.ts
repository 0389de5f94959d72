/**
 * A two-level Merkle tree, with which two replicas find the few keys that differ among millions (Dynamo §4.7).
 *
 *     256 branches ── 256 leaves each ── the keys with that hash
 *
 * A leaf's hash is the sum of its records' digests modulo 2^48, so it can be updated incrementally. Each peer has separate hashes,
 * which cover only the keys that both nodes replicate.
 */
import { xxh32 } from '@dsys/hash';
import type { NodeId } from '@dsys/transport';
import { type Placement, replicasOf } from '../configuration/cluster.ts';
import type { KeyDigest, TreeNodeHash } from '../message.ts';
import type { KeyRecord } from '../records/record.ts';
import { NO_SLOT } from '../storage/hash-table.ts';
import type { KeyIndex } from '../storage/key-index.ts';
import { Rows } from '../storage/rows.ts';
import { digestOf } from './digest.ts';

/** The hashes of one node's keys. A key is identified by its slot in the node's `RecordTable`. */
export interface Tree {
  /** One row per slot. The rows of a leaf form a doubly linked list. */
  readonly rows: Rows;
  /** For each branch that has had a key, the first slot of each leaf. */
  readonly heads: (Uint32Array | undefined)[];
  /** The distinct sets of peers that share a key with this node, and the index of each set by its name. */
  readonly groups: (readonly NodeId[])[];
  readonly groupIndexes: Map<string, number>;
  readonly hashes: Map<NodeId, PeerHashes>;
}

/** The hashes for one peer. They take up to 512 KiB, but adding them up for each comparison would block the event loop. */
interface PeerHashes {
  readonly branches: Float64Array;
  /** For each branch that has had a shared key, the hashes of its leaves. */
  readonly leaves: (Float64Array | undefined)[];
}

/** The columns of a row: the two parts of the record's digest, the key's index in `groups`, and its neighbors in the leaf. */
const DIGEST_LOW = 0;
const DIGEST_HIGH = 1;
const GROUP = 2;
const NEXT = 3;
const PREVIOUS = 4;
const WIDTH = 5;
/** The group of a slot that is not in the tree. */
const NO_GROUP = 0;

/** Returns a tree without keys. */
export const emptyTree = (): Tree => ({
  rows: new Rows(WIDTH),
  heads: [],
  groups: [[]],
  groupIndexes: new Map(),
  hashes: new Map(),
});

/** Returns a deep copy of a tree. */
export const cloneTree = (tree: Tree): Tree => ({
  rows: tree.rows.clone(),
  heads: tree.heads.map((slots) => slots?.slice()),
  groups: [...tree.groups],
  groupIndexes: new Map(tree.groupIndexes),
  hashes: new Map(
    Array.from(tree.hashes, ([peer, { branches, leaves }]) => [
      peer,
      { branches: branches.slice(), leaves: leaves.map((sums) => sums?.slice()) },
    ]),
  ),
});

/** Number of branches in the tree, and of leaves in a branch. */
export const FAN_OUT = 256;

const MODULUS = 2 ** 48;

/** Differs from the ring's seed, so that keys from one range of the ring spread over all leaves. */
const SEED = 1;

/** Returns the index of the key's leaf, counted over all branches. */
export const leafOf = (key: string): number => xxh32(key, SEED) >>> 16;

/** Updates the tree for a key whose record was replaced, or removed if `record` is null. */
export function updateTree(
  tree: Tree,
  { placement, id }: { readonly placement: Placement; readonly id: NodeId },
  key: string,
  slot: number,
  record: KeyRecord | null,
): void {
  const leaf = leafOf(key);
  tree.rows.reserve(slot);
  if (tree.rows.get(slot, GROUP) === NO_GROUP) {
    const replicas = replicasOf(placement, key);
    // During a membership change, a node can hold keys for which it is not yet, or no longer, a replica.
    if (!replicas.includes(id)) return;
    link(tree, leaf, slot);
    const name = replicas === placement.ids ? 'all' : JSON.stringify(replicas);
    tree.rows.set(slot, GROUP, tree.groupIndexes.get(name) ?? addGroup(tree, name, replicas, id));
  }

  const digest = record === null ? 0 : digestOf(key, record);
  const change = digest - digestAt(tree, slot) + MODULUS;
  tree.rows.set(slot, DIGEST_LOW, digest);
  tree.rows.set(slot, DIGEST_HIGH, digest / 2 ** 32);

  const branch = Math.floor(leaf / FAN_OUT);
  for (const peer of peersAt(tree, slot)) {
    const { branches, leaves } = tree.hashes.get(peer)!;
    branches[branch] = wrapped(branches[branch]! + change);
    const sums = (leaves[branch] ??= new Float64Array(FAN_OUT));
    sums[leaf % FAN_OUT] = wrapped(sums[leaf % FAN_OUT]! + change);
  }

  if (record === null) unlink(tree, leaf, slot);
}

/** The same as `sum % MODULUS`, which is slow for numbers of more than 32 bits. */
const wrapped = (sum: number): number => sum - Math.floor(sum / MODULUS) * MODULUS;

const digestAt = ({ rows }: Tree, slot: number): number =>
  rows.get(slot, DIGEST_LOW) + rows.get(slot, DIGEST_HIGH) * 2 ** 32;

const peersAt = ({ rows, groups }: Tree, slot: number): readonly NodeId[] => groups[rows.get(slot, GROUP)]!;

function addGroup(tree: Tree, name: string, replicas: readonly NodeId[], self: NodeId): number {
  const peers = replicas.filter((id) => id !== self);
  for (const peer of peers) {
    if (!tree.hashes.has(peer)) tree.hashes.set(peer, { branches: new Float64Array(FAN_OUT), leaves: [] });
  }
  tree.groupIndexes.set(name, tree.groups.length);
  return tree.groups.push(peers) - 1;
}

function link(tree: Tree, leaf: number, slot: number): void {
  const { rows } = tree;
  const heads = (tree.heads[Math.floor(leaf / FAN_OUT)] ??= new Uint32Array(FAN_OUT));
  const next = heads[leaf % FAN_OUT]!;
  rows.set(slot, NEXT, next);
  rows.set(slot, PREVIOUS, NO_SLOT);
  if (next !== NO_SLOT) rows.set(next, PREVIOUS, slot);
  heads[leaf % FAN_OUT] = slot;
}

function unlink({ rows, heads }: Tree, leaf: number, slot: number): void {
  rows.set(slot, GROUP, NO_GROUP);
  const next = rows.get(slot, NEXT);
  const previous = rows.get(slot, PREVIOUS);
  if (next !== NO_SLOT) rows.set(next, PREVIOUS, previous);
  if (previous === NO_SLOT) {
    heads[Math.floor(leaf / FAN_OUT)]![leaf % FAN_OUT] = next;
  } else {
    rows.set(previous, NEXT, next);
  }
}

/** Returns the slots of a leaf's keys that the peer shares. */
function slotsIn(tree: Tree, peer: NodeId, leaf: number): number[] {
  const slots: number[] = [];
  const first = tree.heads[Math.floor(leaf / FAN_OUT)]?.[leaf % FAN_OUT] ?? NO_SLOT;
  for (let slot = first; slot !== NO_SLOT; slot = tree.rows.get(slot, NEXT)) {
    if (peersAt(tree, slot).includes(peer)) slots.push(slot);
  }
  return slots;
}

/** Returns the nonzero hashes of all branches. */
export function branchHashes(tree: Tree, peer: NodeId): TreeNodeHash[] {
  const sums = tree.hashes.get(peer)?.branches;
  return placed((place) => sums?.[place] ?? 0);
}

/** Returns the nonzero hashes of the leaves of one branch. */
export const leafHashes = (tree: Tree, peer: NodeId, branch: number): TreeNodeHash[] =>
  placed((place) => leafHash(tree, peer, branch * FAN_OUT + place));

/** The sum of one leaf, over the keys that the peer shares. */
export const leafHash = (tree: Tree, peer: NodeId, leaf: number): number =>
  tree.hashes.get(peer)?.leaves[Math.floor(leaf / FAN_OUT)]?.[leaf % FAN_OUT] ?? 0;

/** Returns the indexes at which two hash lists differ. Both lists must be sorted by index. */
export function differing(a: readonly TreeNodeHash[], b: readonly TreeNodeHash[]): number[] {
  const places: number[] = [];
  for (let i = 0, j = 0; i < a.length || j < b.length;) {
    const [ours, theirs] = [a[i]?.place ?? FAN_OUT, b[j]?.place ?? FAN_OUT];
    if (ours !== theirs || a[i]!.sum !== b[j]!.sum) places.push(Math.min(ours, theirs));
    if (ours <= theirs) i++;
    if (theirs <= ours) j++;
  }
  return places;
}

function placed(hashAt: (place: number) => number): TreeNodeHash[] {
  const sums: TreeNodeHash[] = [];
  for (let place = 0; place < FAN_OUT; place++) {
    const sum = hashAt(place);
    if (sum !== 0) sums.push({ place, sum });
  }
  return sums;
}

/** Returns the keys of a leaf for which the peer is also a replica, with their digests, sorted by key. */
export const digestsIn = (tree: Tree, index: Pick<KeyIndex, 'keyAt'>, peer: NodeId, leaf: number): KeyDigest[] =>
  slotsIn(tree, peer, leaf)
    .map((slot) => ({ key: index.keyAt(slot), digest: digestAt(tree, slot) }))
    .sort((a, b) => (a.key < b.key ? -1 : 1));
