/**
 * Versions that show which writes have seen which (dotted version vectors: Preguiça et al., 2012; the form for sets of
 * siblings: Almeida et al., 2014).
 *
 * Each write of a key gets a *dot*: the name of the replica that took it, and how many of the key's writes it has taken.
 * `seen` has the highest count of each name, and stands for all dots up to it. A write that is seen and no sibling was
 * overwritten.
 *
 *     n1 takes a, then b without a context    seen n1:2          siblings a(n1:1) b(n1:2)
 *     n2 takes c by a client that read both   seen n1:2 n2:1     siblings c(n2:1)
 *     n1's old record comes to n2             a and b are seen, and stay away
 */
import type { NodeId } from '@dsys/transport';
import type { ReplicaHistory } from './disk-record.js';

/** The `count`-th write of one key that this replica has taken. */
export interface Dot {
  /** The replica's name in versions, see `versionName`. */
  readonly by: string;
  readonly count: number;
}

/** A write that no other has replaced. Its value is null where the key was deleted. */
export interface Sibling extends Dot {
  readonly value: Uint8Array | null;
}

/** Both lists are in the order of their dots. */
export interface Versions {
  readonly type: 'versions';
  readonly seen: readonly Dot[];
  readonly siblings: readonly Sibling[];
}

/**
 * The name of a replica in versions. A replica that has forgotten writes takes another one: under its old name it would count
 * from 1 again, and new writes would pass for seen ones (Q1).
 */
export const versionName = (
  id: NodeId,
  incarnation: number,
  { life, losses }: Pick<ReplicaHistory, 'life' | 'losses'>,
): string => `${incarnation}.${life}.${losses}@${id}`;

/** The name with another id in it. */
export const renamed = (name: string, rename: (id: NodeId) => NodeId): string => {
  const at = name.indexOf('@') + 1;
  return name.slice(0, at) + rename(name.slice(at));
};

/** How many writes of this replica are seen. */
export const countOf = (seen: readonly Dot[], by: string): number => seen.find((each) => each.by === by)?.count ?? 0;

export const isSeen = (seen: readonly Dot[], dot: Dot): boolean => countOf(seen, dot.by) >= dot.count;

/** All that either has seen. */
export function joinSeen(a: readonly Dot[], b: readonly Dot[]): readonly Dot[] {
  if (b.every((dot) => isSeen(a, dot))) return a;
  const counts = new Map(a.map(({ by, count }) => [by, count]));
  for (const { by, count } of b) counts.set(by, Math.max(count, counts.get(by) ?? 0));
  return Array.from(counts, ([by, count]) => ({ by, count })).sort(compareDots);
}

/**
 * The versions after a write by a client that had seen `context`. The write replaces the siblings that its client has seen, and
 * no others (Q5).
 */
export function withWrite(
  of: Versions | null,
  {
    by,
    context,
    value,
    floor = 0,
  }: {
    readonly by: string;
    readonly context: readonly Dot[];
    readonly value: Uint8Array | null;
    /** The write gets a higher count than this one. */
    readonly floor?: number;
  },
): Versions {
  const before = joinSeen(of?.seen ?? [], context);
  const dot = { by, count: Math.max(countOf(before, by), floor) + 1 };
  const siblings = (of?.siblings ?? []).filter((sibling) => !isSeen(context, sibling));
  return {
    type: 'versions',
    seen: joinSeen(before, [dot]),
    siblings: [...siblings, { ...dot, value }].sort(compareDots),
  };
}

/** The versions of two replicas together. A sibling that only one of them has, and that the other has seen, was overwritten. */
export function mergeVersions(a: Versions, b: Versions): Versions {
  const siblings: Sibling[] = [];
  for (let i = 0, j = 0; i < a.siblings.length || j < b.siblings.length; ) {
    const [mine, theirs] = [a.siblings[i], b.siblings[j]];
    const order = mine === undefined ? 1 : theirs === undefined ? -1 : compareDots(mine, theirs);
    if (order === 0 || (order < 0 && !isSeen(b.seen, mine!))) siblings.push(mine!);
    if (order > 0 && !isSeen(a.seen, theirs!)) siblings.push(theirs!);
    if (order <= 0) i++;
    if (order >= 0) j++;
  }
  const seen = joinSeen(a.seen, b.seen);
  return seen === a.seen && siblings.length === a.siblings.length ? a : { type: 'versions', seen, siblings };
}

export const compareDots = (a: Dot, b: Dot): number => (a.by === b.by ? a.count - b.count : a.by < b.by ? -1 : 1);
