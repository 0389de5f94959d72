/**
 * Finds the ranges that contain a key. It is an AVL tree of the distinct ranges, ordered by their start and then their
 * end. Each node also records the highest end in its subtree, so that a search skips subtrees that end before the key.
 *
 * With n distinct ranges, adding and deleting take O(log n) time. A search takes that once, and at most again per match.
 */
import { compareBytes, isOpenEnded } from '../../keys.ts';
import type { KeyRange } from '../../model.ts';

/** The exclusive end of a range, or `null` if it has none. */
type End = Uint8Array | null;

interface Interval {
  readonly start: Uint8Array;
  readonly end: End;
}

interface TreeNode<T> extends Interval {
  /** The values that were added with this range. There is at least one. */
  readonly values: Set<T>;
  left: Subtree<T>;
  right: Subtree<T>;
  height: number;
  maxEnd: End;
}

type Subtree<T> = TreeNode<T> | null;

export class IntervalTree<T> {
  private root: Subtree<T> = null;

  get isEmpty(): boolean {
    return this.root === null;
  }

  /** The range must not be a single key. The tree keeps its bytes, so they must not change. */
  add(range: KeyRange, value: T): void {
    this.root = insert(this.root, intervalOf(range), value);
  }

  delete(range: KeyRange, value: T): void {
    this.root = remove(this.root, intervalOf(range), value);
  }

  /** Returns the values of all ranges that contain the key. */
  containing(key: Uint8Array): T[] {
    const found: T[] = [];
    search(this.root, key, found);
    return found;
  }
}

const intervalOf = (range: KeyRange): Interval => ({ start: range.key, end: isOpenEnded(range) ? null : range.end! });

function compareEnds(a: End, b: End): number {
  if (a === null) return b === null ? 0 : 1;
  return b === null ? -1 : compareBytes(a, b);
}

const compareIntervals = (a: Interval, b: Interval): number =>
  compareBytes(a.start, b.start) || compareEnds(a.end, b.end);

const isBefore = (a: End, b: End): boolean => compareEnds(a, b) < 0;

function search<T>(node: Subtree<T>, key: Uint8Array, found: T[]): void {
  if (node === null || !isBefore(key, node.maxEnd)) return;
  search(node.left, key, found);
  if (isBefore(key, node.start)) return;
  if (isBefore(key, node.end)) for (const value of node.values) found.push(value);
  search(node.right, key, found);
}

// Each of the functions that change a subtree returns its new root.

function insert<T>(node: Subtree<T>, interval: Interval, value: T): TreeNode<T> {
  const { start, end } = interval;
  if (node === null) return { start, end, values: new Set([value]), left: null, right: null, height: 1, maxEnd: end };

  const order = compareIntervals(interval, node);
  if (order < 0) {
    node.left = insert(node.left, interval, value);
  } else if (order > 0) {
    node.right = insert(node.right, interval, value);
  } else {
    node.values.add(value);
  }

  return rebalance(node);
}

function remove<T>(node: Subtree<T>, interval: Interval, value: T): Subtree<T> {
  if (node === null) return null;
  const order = compareIntervals(interval, node);
  if (order < 0) {
    node.left = remove(node.left, interval, value);
  } else if (order > 0) {
    node.right = remove(node.right, interval, value);
  } else {
    node.values.delete(value);
  }
  return node.values.size === 0 ? removeRoot(node) : rebalance(node);
}

function removeRoot<T>({ left, right }: TreeNode<T>): Subtree<T> {
  if (right === null) return left;
  let successor = right;
  while (successor.left !== null) successor = successor.left;
  successor.right = removeFirst(right);
  successor.left = left;
  return rebalance(successor);
}

function removeFirst<T>(node: TreeNode<T>): Subtree<T> {
  if (node.left === null) return node.right;
  node.left = removeFirst(node.left);
  return rebalance(node);
}

const heightOf = <T>(node: Subtree<T>): number => node?.height ?? 0;
const balanceOf = <T>({ left, right }: TreeNode<T>): number => heightOf(right) - heightOf(left);

/** Restores the invariant that the heights of a node's subtrees differ by at most one. */
function rebalance<T>(node: TreeNode<T>): TreeNode<T> {
  const balance = balanceOf(node);
  if (balance > 1) {
    if (balanceOf(node.right!) < 0) node.right = rotateRight(node.right!);
    return rotateLeft(node);
  }
  if (balance < -1) {
    if (balanceOf(node.left!) > 0) node.left = rotateLeft(node.left!);
    return rotateRight(node);
  }
  return refresh(node);
}

function rotateLeft<T>(node: TreeNode<T>): TreeNode<T> {
  const root = node.right!;
  node.right = root.left;
  root.left = refresh(node);
  return refresh(root);
}

function rotateRight<T>(node: TreeNode<T>): TreeNode<T> {
  const root = node.left!;
  node.left = root.right;
  root.right = refresh(node);
  return refresh(root);
}

/** Recomputes the fields that depend on a node's children. */
function refresh<T>(node: TreeNode<T>): TreeNode<T> {
  const { left, right } = node;
  node.height = 1 + Math.max(heightOf(left), heightOf(right));
  node.maxEnd = node.end;
  if (left !== null && isBefore(node.maxEnd, left.maxEnd)) node.maxEnd = left.maxEnd;
  if (right !== null && isBefore(node.maxEnd, right.maxEnd)) node.maxEnd = right.maxEnd;
  return node;
}
