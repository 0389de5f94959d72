/** Offline inspection of a Multi-Paxos node's storage. */
import type { Identity } from '@dsys/core';
import { checkRecords } from '@dsys/core/format';
import type { StoredRecord } from '@dsys/wal';
import type { Ballot } from '../../ballot.ts';
import { decodeChange } from '../codec/members.ts';
import type { LogMembers } from '../membership/configuration.ts';
import type { LogSnapshot } from '../replication/entry.ts';
import { replay } from './replay.ts';

/** The state that a Multi-Paxos node would recover from its storage. */
export interface LogDiskState {
  /** The node that owns this storage, or `null` if it is uninitialized. */
  readonly identity: Identity | null;
  /** The boot number at which the node last detected log corruption, or 0 if it never has. */
  readonly since: number;
  /** The highest promised ballot. */
  readonly promised: Ballot | null;
  /** The highest slot that the storage records as chosen. */
  readonly chosenIndex: number;
  /** The last slot with a vote. */
  readonly lastIndex: number;
  /** The last slot before the first one without a vote. A recovery from this storage keeps the slots up to it. */
  readonly consecutiveIndex: number;
  /** Number of slots between the snapshot and `lastIndex` that have no vote. */
  readonly holes: number;
  /** Metadata of the latest snapshot, or `null`. */
  readonly snapshot: LogSnapshot | null;
  /** The latest configuration that the storage records as chosen, or `null` if none has been received. */
  readonly members: LogMembers | null;
}

/**
 * Summarizes the storage of a stopped `MultiPaxosNode`.
 *
 * @param records - The records from `Storage.load`, which end at the first corruption.
 * @throws {@link NewerDisk} if a newer release wrote the records.
 * @throws `WrongProtocolLog` if another protocol wrote them.
 * @example
 * ```ts
 * import { readLogDisk } from '@dsys/paxos';
 * import type { StoredRecord } from '@dsys/wal';
 *
 * declare const records: StoredRecord[];
 *
 * const { chosenIndex, members } = readLogDisk(records);
 * ```
 */
export function readLogDisk(records: readonly StoredRecord[]): LogDiskState {
  checkRecords('records', records);
  const { identity, since, founders, promised, chosenIndex, snapshot, votes } = replay(records);
  const before = snapshot?.index ?? 0;
  let lastIndex = before;
  for (const index of votes.keys()) lastIndex = Math.max(lastIndex, index);

  let consecutiveIndex = before;
  while (votes.has(consecutiveIndex + 1)) consecutiveIndex++;

  let members = snapshot?.eras.at(-1)?.members ?? founders;
  for (let index = before + 1; index <= chosenIndex; index++) {
    const vote = votes.get(index);
    if (vote?.kind === 'members') members = decodeChange(vote.bytes, index).members;
  }

  const holes = lastIndex - before - votes.size;
  return { identity, since, promised, chosenIndex, lastIndex, consecutiveIndex, holes, snapshot, members };
}
