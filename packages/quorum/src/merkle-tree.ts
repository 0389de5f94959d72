/**
 * Two replicas with a million keys find the few that differ by comparing sums (Merkle trees, Dynamo §4.7).
 *
 *     256 branches ── 256 leaves each ── the keys with that hash
 *
 * A leaf's sum is that of the digests of its records, modulo 2^48. Sums are kept up to date by adding and subtracting, and for
 * each peer apart: only keys that the peer has too may count.
 */
import { xxh32, xxh64Lanes } from '@dsys/hash';
import type { NodeId } from '@dsys/transport';
import { homeOf, type Placement } from './cluster.js';
import type { TreeNodeHash } from './message.js';
import type { KeyRecord } from './record.js';
import type { Dot } from './version-vector.js';

/** The leaves that have keys, by their places. */
export type Tree = Map<number, Leaf>;

/** One leaf. The few peers that share its keys are found sooner in a list than in a map. */
export interface Leaf {
  /** Its keys, with the digests that are in the sums. */
  readonly keys: Map<string, number>;
  readonly sums: { readonly peer: NodeId; sum: number }[];
}

export const cloneTree = (tree: Tree): Tree =>
  new Map(
    Array.from(tree, ([place, { keys, sums }]) => [
      place,
      { keys: new Map(keys), sums: sums.map((each) => ({ ...each })) },
    ]),
  );

/** Branches of the tree, and leaves of a branch. */
export const FAN_OUT = 256;

const MODULUS = 2 ** 48;

/** Keys that crowd one range of the ring are spread over all leaves: this seed is not the ring's. */
const SEED = 1;

const leafOf = (key: string): number => xxh32(key, SEED) >>> 16;

const lanes = /* @__PURE__ */ new Uint32Array(2);

/** 48 bits that differ where the versions do. Values need not be looked at: a version has one value. */
export function digestOf(key: string, record: KeyRecord): number {
  xxh64Lanes(`${key}\n${versionsAsText(record)}`, lanes);
  return lanes[0]! + (lanes[1]! & 0xffff) * 2 ** 32;
}

/** Counts a record of this node in, and out the one whose place it takes. Null: there is none any more. */
export function count(
  tree: Tree,
  { placement, self }: { readonly placement: Placement; readonly self: NodeId },
  key: string,
  record: KeyRecord | null,
): void {
  const home = homeOf(placement, key);
  // While nodes change, a node has keys of which it is no home yet, or no home any more.
  if (!home.includes(self)) return;
  const place = leafOf(key);
  let leaf = tree.get(place);
  if (leaf === undefined) tree.set(place, (leaf = { keys: new Map(), sums: [] }));
  const { keys, sums } = leaf;
  const before = keys.get(key) ?? 0;
  const digest = record === null ? 0 : digestOf(key, record);
  if (record === null) keys.delete(key);
  else keys.set(key, digest);
  if (keys.size === 0) return void tree.delete(place);
  for (const peer of home) {
    if (peer === self) continue;
    const shared = sums.find((each) => each.peer === peer);
    if (shared === undefined) sums.push({ peer, sum: digest });
    else shared.sum = (shared.sum + digest - before + MODULUS) % MODULUS;
  }
}

/** The sums of all branches that have one. */
export function branchSums(tree: Tree, peer: NodeId): TreeNodeHash[] {
  const all = new Map<number, number>();
  for (const [place, leaf] of tree) {
    const branch = Math.floor(place / FAN_OUT);
    all.set(branch, ((all.get(branch) ?? 0) + sumOf(leaf, peer)) % MODULUS);
  }
  return placed((place) => all.get(place) ?? 0);
}

/** The sums of the leaves of one branch. */
export const leafSums = (tree: Tree, peer: NodeId, branch: number): TreeNodeHash[] =>
  placed((place) => sumOf(tree.get(branch * FAN_OUT + place), peer));

/** The sum of one leaf, over the keys that the peer shares. */
export const leafSum = (tree: Tree, peer: NodeId, leaf: number): number => sumOf(tree.get(leaf), peer);

const sumOf = (leaf: Leaf | undefined, peer: NodeId): number => leaf?.sums.find((each) => each.peer === peer)?.sum ?? 0;

/** The places at which two replicas have different sums. Both lists are in the order of their places. */
export function differing(a: readonly TreeNodeHash[], b: readonly TreeNodeHash[]): number[] {
  const places: number[] = [];
  for (let i = 0, j = 0; i < a.length || j < b.length; ) {
    const [mine, theirs] = [a[i]?.place ?? FAN_OUT, b[j]?.place ?? FAN_OUT];
    if (mine !== theirs || a[i]!.sum !== b[j]!.sum) places.push(Math.min(mine, theirs));
    if (mine <= theirs) i++;
    if (theirs <= mine) j++;
  }
  return places;
}

function placed(sumAt: (place: number) => number): TreeNodeHash[] {
  const sums: TreeNodeHash[] = [];
  for (let place = 0; place < FAN_OUT; place++) {
    const sum = sumAt(place);
    if (sum !== 0) sums.push({ place, sum });
  }
  return sums;
}

/** The keys of a leaf that the peer should have too, in their order. */
export const keysIn = (tree: Tree, placement: Placement, peer: NodeId, leaf: number): string[] =>
  [...(tree.get(leaf)?.keys.keys() ?? [])].filter((key) => homeOf(placement, key).includes(peer)).sort();

function versionsAsText(record: KeyRecord): string {
  if (record.type === 'register') {
    const { count: place, incarnation, boot, number, id } = record.stamp;
    return `${place} ${incarnation} ${boot} ${number} ${id}`;
  }
  const shown = (dots: readonly Dot[]) => dots.map(({ by, count: place }) => `${place}:${by}`).join('\n');
  return `${shown(record.seen)}\n\n${shown(record.siblings)}`;
}
