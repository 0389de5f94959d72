/**
 * Dotted version vectors (Preguiça et al., 2012), in the form for sets of siblings (Almeida et al., 2014).
 *
 * Each write of a key gets a *dot*: the actor ID of the replica that applied it, and that replica's write count for the key.
 * `seen` is the version vector: it has the highest count of each actor, and covers all dots up to it. A write that `seen` covers
 * but that is not a sibling has been overwritten.
 *
 *     n1 applies a, then b without a context       seen n1:2          siblings a(n1:1) b(n1:2)
 *     n2 applies c from a client that read both    seen n1:2 n2:1     siblings c(n2:1)
 *     n2 receives the old record of n1             a and b are covered, so they are discarded
 */
import type { NodeId } from '@dsys/transport';
import type { ReplicaHistory } from '../storage/disk-record.ts';

/** Identifies one write of a key, or one entry of a version vector. */
export interface Dot {
  /** Actor ID of the replica that applied the write. */
  readonly by: string;
  /** That replica's write count for the key. */
  readonly count: number;
}

/** A write that no other write has replaced. */
export interface Sibling extends Dot {
  /** The value, or null for a tombstone. */
  readonly value: Uint8Array | null;
}

/** The record of a `siblings` or CRDT key: a dotted version vector set. */
export interface Versions {
  /** Discriminant of {@link KeyRecord}. */
  readonly type: 'versions';
  /** The version vector, sorted by actor ID. */
  readonly seen: readonly Dot[];
  /** The concurrent writes, sorted by dot. */
  readonly siblings: readonly Sibling[];
}

/**
 * Returns the actor ID of a replica. A replica that has lost data gets a new one. Under the old ID it would count from
 * 1 again, and its new writes would look overwritten.
 */
export const versionName = (
  id: NodeId,
  incarnation: number,
  { life, losses }: Pick<ReplicaHistory, 'life' | 'losses'>,
): string => `${incarnation}.${life}.${losses}@${id}`;

/** Replaces the node ID within an actor ID. */
export const renamed = (name: string, rename: (id: NodeId) => NodeId): string => {
  const at = name.indexOf('@') + 1;
  return name.slice(0, at) + rename(name.slice(at));
};

/** Returns an actor's count in a version vector, or 0. */
export function countOf(seen: readonly Dot[], by: string): number {
  for (const dot of seen) if (dot.by === by) return dot.count;
  return 0;
}

/** Whether the version vector covers the dot. */
export const isSeen = (seen: readonly Dot[], dot: Dot): boolean => countOf(seen, dot.by) >= dot.count;

/** Returns the pointwise maximum of two version vectors. */
export function joinSeen(a: readonly Dot[], b: readonly Dot[]): readonly Dot[] {
  if (b.every((dot) => isSeen(a, dot))) return a;
  const joined = a.filter((dot) => !isSeen(b, dot));
  for (const { by, count } of b) if (countOf(a, by) <= count) joined.push({ by, count });
  return sorted(joined);
}

/**
 * Applies a write. It replaces exactly the siblings that the client's `context` covers, so concurrent writes survive.
 * It also replaces earlier tombstones, which have no value to preserve and would count toward the sibling limit.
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
    /** The write's count must exceed this value. */
    readonly floor?: number;
  },
): Versions {
  const before = joinSeen(of?.seen ?? [], context);
  const dot = { by, count: Math.max(countOf(before, by), floor) + 1 };
  const siblings = (of?.siblings ?? []).filter((sibling) => sibling.value !== null && !isSeen(context, sibling));
  siblings.push({ by, count: dot.count, value });
  return { type: 'versions', seen: joinSeen(before, [dot]), siblings: sorted(siblings) };
}

/** Merges two records. A sibling that only one record has is dropped if the other's version vector covers it. */
export function mergeVersions(a: Versions, b: Versions): Versions {
  const siblings: Sibling[] = [];
  for (let i = 0, j = 0; i < a.siblings.length || j < b.siblings.length;) {
    const ours = a.siblings[i];
    const theirs = b.siblings[j];
    const order = ours === undefined ? 1 : theirs === undefined ? -1 : compareDots(ours, theirs);
    if (order === 0 || (order < 0 && !isSeen(b.seen, ours!))) siblings.push(ours!);
    if (order > 0 && !isSeen(a.seen, theirs!)) siblings.push(theirs!);
    if (order <= 0) i++;
    if (order >= 0) j++;
  }

  const seen = joinSeen(a.seen, b.seen);
  return seen === a.seen && siblings.length === a.siblings.length ? a : { type: 'versions', seen, siblings };
}

/** Sorts in place. `sort` allocates its work space even for one element, which is the usual case. */
const sorted = <T extends Dot>(dots: T[]): T[] => (dots.length > 1 ? dots.sort(compareDots) : dots);

/** Orders dots by actor ID, then by count. */
export const compareDots = (a: Dot, b: Dot): number => (a.by === b.by ? a.count - b.count : a.by < b.by ? -1 : 1);
