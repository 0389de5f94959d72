/** A node's disk, for those who look at it while the node is stopped. */
import { wrongType } from '@dsys/codec';
import type { Identity } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import type { StoredRecord } from '@dsys/wal';
import type { RingPlan } from './cluster.js';
import { replay } from './replay.js';
import { type RingStep, STEPS } from './ring-transition.js';

/** The state in which a node left its disk. */
export interface DiskState {
  /** Null where nobody has begun. */
  readonly identity: Identity | null;
  /** The node has forgotten writes once, and doesn't count in linearizable ranges any more. */
  readonly hasForgotten: boolean;
  /** Null where nobody has begun. */
  readonly ring: {
    readonly version: number;
    readonly nodes: readonly NodeId[];
    readonly next: readonly NodeId[] | null;
    readonly step: RingStep;
    readonly standing: 'new' | 'member' | 'left';
  } | null;
  /** How many keys the node has, deleted ones included, and how many it keeps for others. */
  readonly keys: number;
  readonly hints: number;
}

/** Reads the records of a node that is stopped. Throws `DecodeError` for those of another program. */
export function readDisk(records: readonly StoredRecord[]): DiskState {
  if (!Array.isArray(records)) throw wrongType('records', 'an array of records', records);
  const { identity, memory, rings, kept } = replay(records);
  const keys = [...kept.values()].filter(({ home }) => home === null).length;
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
    keys,
    hints: kept.size - keys,
  };
}
