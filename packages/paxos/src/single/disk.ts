/** Offline inspection of a single-decree node's storage. */
import type { Identity } from '@dsys/core';
import { checkRecords } from '@dsys/core/format';
import type { StoredRecord } from '@dsys/wal';
import type { Ballot } from '../ballot.ts';
import type { Vote } from './choose.ts';
import { CODEC } from './codec/versioned-codec.ts';
import { replay } from './replay.ts';

/** The state that a single-decree node would recover from its storage. */
export interface DiskState {
  /** The node that owns this storage, or `null` if it is uninitialized. `cluster` is the instance name. */
  readonly identity: Identity | null;
  /** The chosen value, or `null` if this node has not learned it. */
  readonly decision: Uint8Array | null;
  /** The highest promised ballot. `null` once the decision is known or state has been lost. */
  readonly promised: Ballot | null;
  /** The acceptor's latest vote. `null` once the decision is known or state has been lost. */
  readonly vote: Vote | null;
  /** Whether records were ever lost. If so, the acceptor never votes again. */
  readonly hasLostState: boolean;
}

/**
 * Summarizes the storage of a stopped `PaxosNode`.
 *
 * @param records - The records from `Storage.load`, which end at the first corruption.
 * @throws {@link NewerDisk} if a newer release wrote the records.
 * @throws `WrongProtocolLog` if another protocol wrote them.
 * @example
 * ```ts
 * import { readDisk } from '@dsys/paxos';
 * import type { StoredRecord } from '@dsys/wal';
 *
 * declare const records: StoredRecord[];
 *
 * const { decision, promised } = readDisk(records);
 * ```
 */
export function readDisk(records: readonly StoredRecord[]): DiskState {
  checkRecords('records', records);
  const { identity, saved } = replay(records, CODEC);
  const { chosen: decision, promised, vote, hasLostState } = saved;
  return { identity, decision, promised, vote, hasLostState };
}
