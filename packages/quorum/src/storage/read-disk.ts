/** Offline inspection of a node's storage. */
import { wrongType } from '@dsys/codec';
import type { Identity } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import type { StoredRecord } from '@dsys/wal';
import type { RingPlan } from '../configuration/cluster.ts';
import { type RingStep, STEPS } from '../rebalancing/ring-transition.ts';
import { replay } from './replay.ts';

/** Summary of a stopped node's storage. */
export interface DiskState {
  /** The node's identity, or null if the storage was never initialized. */
  readonly identity: Identity | null;
  /** Whether the node has lost stored writes, and has not been refilled since. */
  readonly hasForgotten: boolean;
  /** The node's view of the membership, or null if the storage was never initialized. */
  readonly ring: {
    readonly version: number;
    readonly nodes: readonly NodeId[];
    readonly next: readonly NodeId[] | null;
    readonly step: RingStep;
    readonly standing: 'new' | 'member' | 'left';
  } | null;
  /** Number of keys, including tombstones. */
  readonly keys: number;
  /** Number of hints held for other replicas. */
  readonly hints: number;
}

/**
 * Summarizes the log records of a stopped node.
 *
 * @throws `DecodeError` if the records were written by another program.
 * @example
 * ```ts
 * import { readDisk } from '@dsys/quorum';
 * import type { StoredRecord } from '@dsys/wal';
 *
 * declare const records: readonly StoredRecord[];
 * const { identity, keys, hints } = readDisk(records);
 * console.log(identity?.id, keys, hints);
 * ```
 */
export function readDisk(records: readonly StoredRecord[]): DiskState {
  if (!Array.isArray(records)) throw wrongType('records', 'an array of records', records);

  const { identity, memory, rings, kept } = replay(records);
  let hints = 0;
  for (const [home, table] of kept) if (home !== null) hints += table.size;

  const idsOf = (ring: RingPlan) => ring.members.map(({ id }) => id);
  return {
    identity,
    hasForgotten: memory?.hasForgotten ?? false,
    ring: rings && {
      version: rings.now.version,
      nodes: idsOf(rings.now),
      next: rings.next && idsOf(rings.next),
      step: STEPS[rings.step]!,
      standing: rings.standing,
    },
    keys: kept.get(null)?.size ?? 0,
    hints,
  };
}
