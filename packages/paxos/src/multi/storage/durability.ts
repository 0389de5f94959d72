/**
 * Persists promises, votes and snapshot metadata. There is no write queue: at the end of each step, `persistChanges`
 * writes whatever has changed in memory since the last write was issued. Once a write is durable, `sendDurable` derives
 * the responses from the state.
 */

import { hungDiskMsOf, recordFlush } from '@dsys/core';
import { addCompactionPoint } from '@dsys/core/snapshots';
import type { Position } from '@dsys/wal';
import type { Ballot } from '../../ballot.ts';
import { activeEpochStart } from '../membership/configuration.ts';
import { partsOf } from '../membership/disk-generation.ts';
import { isSameBallot, type LogState, type Outputs, snapshotIndexOf } from '../state.ts';
import type { LogRecord } from './record.ts';

/** The fields of a node's state for its disk. */
export interface StorageFields {
  durable: Written;
  /** The durable counterpart of `acceptedIndex`. */
  durableIndex: number;
  inFlight: InFlight[];
  /** The ID of the latest requested write. */
  lastId: number;
  /** The ID of the latest durable write. */
  persistedId: number;
  /** The estimated flush duration by which timeouts are extended, in ms. 0 while the disk is fast. */
  diskBackoffMs: number;
  /** When the backoff expires. It is absent until there has been one. */
  diskBackoffUntil?: number | null;
  compactionPoints: Mark[];

  /** Whether votes were rejected because the disk is full. */
  isDiskFull: boolean;
  /** Whether even an essential write was rejected. */
  isEssentialRefused: boolean;
  /** When to retry rejected writes. */
  writeRetryAt: number | null;

  /** This node's disk generation (see `diskOf`). */
  readonly diskGeneration: number;
  /**
   * The position at which a corrupted log resumes, or `null` if the log was intact. The first write discards everything
   * before it.
   */
  readonly resumePosition: Position | null;
}

/**
 * The on-disk state other than votes. Immutable.
 *
 * @internal
 */
export interface Written {
  /** The configuration hash in the identity record, or `null` if there is no such record. */
  readonly mark: number | null;
  readonly promised: Ballot | null;
  /** 0 for none. */
  readonly snapshotIndex: number;
  /** The name of that snapshot. The replacement of an unreadable snapshot can have the same index. */
  readonly snapshotName?: string | undefined;
  /** The slot at which the current configuration took effect, as far as the persisted chosen index shows. */
  readonly inForce: number;
}

/**
 * An in-flight write, and the on-disk state after it.
 *
 * @internal
 */
export interface InFlight extends Written {
  readonly id: number;
  /** When the write was issued, or when the flush that it waited for ended. */
  readonly since: number;
  /** The highest slot in it, 0 for none. */
  readonly highestSlot: number;
  readonly isEssential: boolean;
}

/**
 * A compaction point: no record up to `position` has a slot above `highestSlot`.
 *
 * @internal
 */
export interface Mark {
  readonly highestSlot: number;
  readonly position: number;
}

/** Maximum vote bytes per write. The backlog after a full disk can exceed what the log accepts at once. */
const PERSIST_BYTES = 4 << 20;

/** A joining node persists the configuration hash only once it also knows the members. */
const storedConfigurationHash = ({ epochs, configurationHash }: LogState): number =>
  epochs.length === 0 ? 0 : configurationHash;

/** Returns the disk state after all in-flight writes complete. */
const lastWritten = ({ inFlight, durable }: LogState): Written =>
  inFlight.length === 0 ? durable : inFlight[inFlight.length - 1]!;

/** Issues writes for all changes since the last one. Called last in every step. */
export function persistChanges(s: LogState, now: number, out: Outputs): void {
  if (s.isEssentialRefused) return;
  const last = lastWritten(s);
  if (last.snapshotName !== s.snapshot?.name) {
    persistSnapshot(s, now, out);
  } else if (last.mark !== storedConfigurationHash(s) || last.promised !== s.promised) {
    issue(s, headOf(s, last), 0, null, now, out);
  }
  if (s.epochs.length > 1) persistChosen(s, now, out);
  if (s.writeRetryAt !== null) return;
  while (s.log.unaskedFrom <= s.log.lastIndex) persistVotes(s, now, out);
}

/** Writes votes. Unlike all other writes, these are not essential and can fail on a full disk. */
function persistVotes(s: LogState, now: number, out: Outputs): void {
  const writes: LogRecord[] = [];
  // Never record a slot as chosen before its value is on this disk.
  const chosenIndex = Math.min(s.chosenIndex, s.durableIndex);
  let highest = 0;
  for (let bytes = 0; bytes < PERSIST_BYTES;) {
    const entries = s.log.takeUnasked(s.lastId + 1, PERSIST_BYTES - bytes);
    if (entries.length === 0) break;
    for (let i = 0; i < entries.length; i++) bytes += entries[i]!.bytes.length + 32;
    highest = entries[entries.length - 1]!.index;
    writes.push({ type: 'votes', chosenIndex, entries });
  }
  if (writes.length > 0) issue(s, writes, highest, null, now, out);
}

/**
 * Persists the chosen index as soon as a new configuration takes effect, instead of with the next votes. The old
 * members may be stopped soon, and a node that restarts without this record would wait for a quorum of the old members.
 */
function persistChosen(s: LogState, now: number, out: Outputs): void {
  const index = Math.min(s.chosenIndex, s.durableIndex);
  const inForce = activeEpochStart(s.epochs, index);
  if (inForce > lastWritten(s).inForce) issue(s, [{ type: 'chosen', index }], 0, null, now, out, inForce);
}

/**
 * Records a new snapshot. Also rewrites the identity and promise records, because compaction may delete the originals.
 */
function persistSnapshot(s: LogState, now: number, out: Outputs): void {
  const snapshot = s.snapshot!;
  const head = headOf(s, { mark: null, promised: null, snapshotIndex: 0, inForce: 0 });
  const mark = s.compactionPoints.findLast(({ highestSlot }) => highestSlot <= snapshot.index);
  const inForce = Math.max(lastWritten(s).inForce, activeEpochStart(snapshot.eras, snapshot.index));
  const compactTo = mark === undefined ? null : mark.position + 1;
  issue(s, [...head, { type: 'snapshot', snapshot }], 0, compactTo, now, out, inForce);
}

/** Returns the identity and promise records that the disk is missing. */
function headOf(s: LogState, last: Written): LogRecord[] {
  const { identity, epochs, promised } = s;
  const mark = storedConfigurationHash(s);
  const records: LogRecord[] = [];
  const [first] = epochs;
  if (last.mark !== mark) {
    records.push({
      type: 'identity',
      identity,
      since: partsOf(s.diskGeneration).since,
      mark,
      founders: first?.index === 0 ? first.members : null,
    });
  }

  if (promised !== null && !isSameBallot(last.promised, promised)) records.push({ type: 'promise', ballot: promised });
  return records;
}

function issue(
  s: LogState,
  writes: readonly LogRecord[],
  highestSlot: number,
  upTo: Position | null,
  now: number,
  out: Outputs,
  inForce: number = lastWritten(s).inForce,
): void {
  const id = ++s.lastId;
  // The first write after corruption discards the entire old log.
  const compactTo = s.inFlight.length === 0 && s.durable.mark === null ? (s.resumePosition ?? upTo) : upTo;
  const isEssential = highestSlot === 0;
  const { promised } = s;
  const snapshotIndex = snapshotIndexOf(s);

  s.inFlight.push({
    id,
    since: now,
    mark: storedConfigurationHash(s),
    promised,
    snapshotIndex,
    snapshotName: s.snapshot?.name,
    inForce,
    highestSlot,
    isEssential,
  });

  if (compactTo !== null) {
    out.push({ type: 'persist', id, writes, essential: true, compactTo });
  } else if (isEssential) {
    out.push({ type: 'persist', id, writes, essential: true });
  } else {
    out.push({ type: 'persist', id, writes });
  }
}

/** Marks all writes up to `id` as durable. Returns the previous durable state, or `null` if nothing changed. */
export function onPersisted(s: LogState, id: number, position: Position, now: number): Written | null {
  const { inFlight, durable: before } = s;
  let done = 0;
  let highestSlot = s.compactionPoints.at(-1)?.highestSlot ?? 0;
  let last: InFlight | null = null;
  for (; done < inFlight.length && inFlight[done]!.id <= id; done++) {
    last = inFlight[done]!;
    if (last.highestSlot > highestSlot) highestSlot = last.highestSlot;
    if (!last.isEssential) s.isDiskFull = false;
  }

  if (last === null) return null;

  recordFlush(s, now - inFlight[0]!.since);
  s.durable = last;
  inFlight.splice(0, done);
  if (inFlight.length > 0) inFlight[0] = { ...inFlight[0]!, since: now };
  s.persistedId = id;
  s.compactionPoints = addCompactionPoint(s.compactionPoints, { highestSlot, position });
  advanceDurable(s);
  return before;
}

/** Advances `durableIndex` over consecutive durable slots, up to `acceptedIndex`. */
export function advanceDurable(s: LogState): void {
  const { log, acceptedIndex, persistedId } = s;
  let index = Math.max(s.durableIndex, s.durable.snapshotIndex);
  if (index < log.baseIndex) return; // The record of a new snapshot is not durable yet.
  while (index < acceptedIndex && log.isDurable(index + 1, persistedId)) index++;
  s.durableIndex = index;
}

/**
 * Handles a full disk, which rejected this write and all later ones. No message depends on them yet. Votes are retried
 * after a delay. Essential writes are retried immediately, unless the first rejected write was itself essential.
 */
export function onRefused(s: LogState, id: number, now: number): void {
  const first = s.inFlight.findIndex((each) => each.id >= id);
  if (first !== -1) {
    s.isEssentialRefused = s.inFlight[first]!.isEssential;
    s.inFlight.length = first;
  }
  s.log.refuse(id);
  s.isDiskFull = true;
  s.writeRetryAt = now + s.settings.heartbeatMs;
}

/** Whether the current flush has taken at least `hungDiskMs`, plus the backoff. */
export const isDiskHung = (s: LogState, now: number): boolean =>
  s.inFlight.length > 0 && now - s.inFlight[0]!.since >= hungDiskMsOf(s);
