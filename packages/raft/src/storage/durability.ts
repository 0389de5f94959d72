/**
 * Tracks which state is durable and which writes are in flight.
 *
 *     memory      term 5, votedFor n2, log ..12      what the node acts on
 *     in flight   term 5, votedFor n2, log ..12
 *                 term 5, votedFor n2, log ..9
 *     durable     term 4, votedFor n1, log ..9       what it may report to other nodes
 *
 * There is no write queue. At the end of a step, `persistChanges` compares memory with the last write and writes the
 * difference. Rejected writes are retried by the same comparison. When a write becomes durable, `after-persist.ts`
 * derives what is allowed from then on: votes, vote requests, acknowledgements, and counting this node toward a quorum.
 */
import { assert } from '@dsys/codec';
import { hungDiskMsOf, recordFlush } from '@dsys/core';
import { addCompactionPoint } from '@dsys/core/snapshots';
import type { Position } from '@dsys/wal';
import { uidAt, uidInName } from '../membership/cluster-uid.ts';
import { configurationsTruncated } from '../membership/membership.ts';
import { dropFirst, type Outputs, type RaftState } from '../state.ts';
import { versionsTruncated } from '../upgrades/version.ts';
import type { RaftRecord } from './record.ts';
import type { Mark } from './replay.ts';
import type { InFlight, Saved } from './state.ts';

/** Returns the state that the disk will have once all in-flight writes are durable. */
export const lastSaved = (s: RaftState): Saved =>
  // Check the length first: reading an array at index −1 costs more than the rest of `persistChanges`.
  s.inFlight.length === 0 ? s.durable : s.inFlight[s.inFlight.length - 1]!;

/** Writes all changes that are neither durable nor in flight. Called at the end of each step. */
export function persistChanges(s: RaftState, now: number, out: Outputs): void {
  if (s.isEssentialRefused && s.writeRetryAt !== null) return;

  let last = lastSaved(s);
  if (!last.isSound) last = rewriteCorruptedLog(s, now, out);
  if (isBootstrapping(s, last)) last = persistInitialEntry(s, now, out);
  if (s.snapshot !== null && last.snapshotName !== s.snapshot.name) last = persistSnapshot(s, last, now, out);

  const isSaved = last.term === s.term && last.votedFor === s.votedFor && last.hasIdentity;
  const isRecoverySaved = last.isInDoubt === (s.recovery !== null);
  const isComplete = last.lastIndex >= s.log.lastIndex || s.writeRetryAt !== null;
  if (!isSaved || !isRecoverySaved || !isComplete || mustPersistUid(s, last)) {
    persistLog(s, last, !isComplete, now, out);
  }
}

/**
 * Returns whether the cluster UID is settled and its entry is on disk, but the disk does not mark it as settled yet.
 */
const mustPersistUid = (s: RaftState, last: Saved): boolean =>
  s.settledUid !== 0 && !last.hasNumber && uidAt(s, last.lastIndex) === s.settledUid;

/**
 * Returns whether this node is bootstrapping and has not written the initial configuration yet. A stored later term
 * shows that it was initialized before.
 */
const isBootstrapping = ({ settings, recovery, log }: RaftState, last: Saved): boolean =>
  settings.bootstrap !== null &&
  recovery === null &&
  log.baseIndex === 0 &&
  log.lastIndex > 0 &&
  last.writtenIndex === 0 &&
  last.term <= log.termAt(1);

/**
 * Writes the first entry before any vote, as an essential write that succeeds even on a full disk. A node that had
 * stored only the vote would restart without a configuration, and could neither bootstrap again nor continue.
 */
function persistInitialEntry(s: RaftState, now: number, out: Outputs): Saved {
  const { term, votedFor } = s;
  const first = s.log.at(1);
  const writes: RaftRecord[] = [
    { type: 'identity', identity: s.identity },
    { type: 'hardState', term: first.term, votedFor: null },
    { type: 'entries', entries: [first] },
  ];
  if (term > first.term) writes.push({ type: 'hardState', term, votedFor });

  const saved = { lastIndex: 1, writtenIndex: 1, snapshotIndex: 0, hasNumber: false, isEssential: true };
  issue(s, saved, writes, null, now, out);
  return lastSaved(s);
}

/**
 * Writes the term, the vote and the entries. A write without entries is essential: it must succeed even on a full disk.
 */
function persistLog(s: RaftState, last: Saved, withEntries: boolean, now: number, out: Outputs): void {
  const { log } = s;
  const { lastIndex, writtenIndex, snapshotIndex } = last;
  let writes: RaftRecord[] = [];
  const hasNumber = last.hasNumber || mustPersistUid(s, last);
  if (hasNumber && !last.hasNumber) {
    writes.push({ type: 'identity', identity: s.identity }, { type: 'identity', identity: s.identity });
  }

  if (!last.hasIdentity) writes.push({ type: 'identity', identity: s.identity });
  if (last.term !== s.term || last.votedFor !== s.votedFor || !last.hasIdentity) {
    writes.push({ type: 'hardState', term: s.term, votedFor: s.votedFor });
  }

  if (last.isInDoubt !== (s.recovery !== null)) writes.push(recoveryRecord(s));
  if (!withEntries) {
    return issue(s, { lastIndex, writtenIndex, snapshotIndex, hasNumber, isEssential: true }, writes, null, now, out);
  }

  if (writtenIndex > lastIndex) writes.push({ type: 'truncate', fromIndex: lastIndex + 1 });
  for (let from = Math.max(lastIndex, log.baseIndex) + 1; from <= log.lastIndex; writes = []) {
    const end = log.batchEnd(from, PERSIST_BYTES, Number.MAX_SAFE_INTEGER);
    writes.push(...entriesWithin(s, from, end));
    const saved = { lastIndex: end, writtenIndex: end, snapshotIndex, hasNumber, isEssential: false };
    issue(s, saved, writes, null, now, out);
    from = end + 1;
  }
}

/** Splits the entries `from..to` into records that fit the storage's size limit, if it has one. */
function entriesWithin({ log, settings }: RaftState, from: number, to: number): RaftRecord[] {
  const records: RaftRecord[] = [];
  for (let first = from; first <= to;) {
    const end = Math.min(to, log.batchEnd(first, settings.entryBytes ?? Number.POSITIVE_INFINITY, to));
    records.push({ type: 'entries', entries: log.slice(first, end) });
    first = end + 1;
  }
  return records;
}

/** Maximum entry bytes per write. A backlog from a full disk can exceed what the log accepts at once. */
export const PERSIST_BYTES: number = 4 << 20;

/** Writes the record of a new snapshot, and repeats the state from the records that compaction frees. */
function persistSnapshot(s: RaftState, last: Saved, now: number, out: Outputs): Saved {
  const snapshot = s.snapshot!;
  const { index } = snapshot;
  const writes: RaftRecord[] = [
    { type: 'identity', identity: s.identity },
    { type: 'hardState', term: s.term, votedFor: s.votedFor },
  ];
  if (s.recovery !== null || last.isInDoubt) writes.push(recoveryRecord(s));

  let { lastIndex, writtenIndex } = last;
  if (lastIndex < index) {
    // The snapshot replaced the log. Stored entries after the snapshot belong to another history and must be truncated.
    // Earlier entries may have been acknowledged, so they stay until the snapshot record is written, because a crash
    // can tear this write.
    if (writtenIndex > index) writes.push({ type: 'truncate', fromIndex: index + 1 });
    lastIndex = index;
    writtenIndex = index;
  }

  writes.push({ type: 'snapshot', snapshot });

  // The record that marks the UID as settled is freed only together with the UID's entry. From then on, the snapshot
  // name carries the UID.
  const hasNumber = last.hasNumber || uidInName(snapshot.name) !== 0;
  const saved = { lastIndex, writtenIndex, snapshotIndex: index, hasNumber, isEssential: true };
  issue(s, saved, writes, freeable(s, index), now, out);
  return lastSaved(s);
}

/**
 * The first write after corruption replaces the whole log. It repeats everything that survived, and records that the
 * node is recovering. `recover` keeps only as many entries as fit in one write.
 */
function rewriteCorruptedLog(s: RaftState, now: number, out: Outputs): Saved {
  const { log, snapshot } = s;
  const { lastIndex } = log;
  const writes: RaftRecord[] = [
    { type: 'identity', identity: s.identity },
    { type: 'hardState', term: s.term, votedFor: s.votedFor },
    recoveryRecord(s),
  ];
  if (snapshot !== null) writes.push({ type: 'snapshot', snapshot });

  const snapshotIndex = snapshot?.index ?? 0;
  // Memory may still hold entries that the snapshot covers. They must not be written after the snapshot record.
  const from = Math.max(snapshotIndex, log.baseIndex) + 1;
  if (from <= lastIndex) writes.push(...entriesWithin(s, from, lastIndex));

  const hasNumber = snapshot !== null && uidInName(snapshot.name) !== 0;
  const saved = { lastIndex, writtenIndex: lastIndex, snapshotIndex, hasNumber, isEssential: true };
  issue(s, saved, writes, s.resumePosition, now, out);
  return lastSaved(s);
}

const recoveryRecord = ({ recovery }: RaftState): RaftRecord => ({
  type: 'doubt',
  keptIndex: recovery?.keptIndex ?? null,
});

/** Returns the position before which records hold only entries up to `index` and state that compaction repeats. */
function freeable(s: RaftState, index: number): Position | null {
  let position: Position | null = null;
  for (const mark of s.compactionPoints) if (mark.index <= index) position = mark.position;
  return position === null ? null : position + 1;
}

function issue(
  s: RaftState,
  saved: Pick<InFlight, 'lastIndex' | 'writtenIndex' | 'snapshotIndex' | 'hasNumber' | 'isEssential'>,
  writes: readonly RaftRecord[],
  compactTo: Position | null,
  now: number,
  out: Outputs,
): void {
  const last = lastSaved(s);
  assert(
    last.term < s.term || (last.term === s.term && (last.votedFor === null || last.votedFor === s.votedFor)),
    'a stored vote changes only in a later term',
  );

  const id = ++s.lastId;
  const { lastIndex, writtenIndex, snapshotIndex, hasNumber, isEssential } = saved;
  s.inFlight.push({
    id,
    since: now,
    term: s.term,
    votedFor: s.votedFor,
    lastIndex,
    writtenIndex,
    snapshotIndex,
    snapshotName: s.snapshot?.name,
    hasIdentity: true,
    hasNumber,
    isInDoubt: s.recovery !== null,
    isSound: true,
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

/** Marks all writes up to `id` as durable. Returns the previous durable state, or null if nothing changed. */
export function onPersisted(s: RaftState, id: number, position: Position, now: number): Saved | null {
  const before = s.durable;
  const { inFlight } = s;
  let done = 0;
  while (done < inFlight.length && inFlight[done]!.id <= id) if (!inFlight[done++]!.isEssential) s.isDiskFull = false;
  if (done === 0) return null;

  recordFlush(s, now - inFlight[0]!.since);
  s.durable = inFlight[done - 1]!;
  dropFirst(inFlight, done);
  if (inFlight.length > 0) inFlight[0]!.since = now;
  s.isEssentialRefused = false;
  s.compactionPoints = addCompactionPoint(s.compactionPoints, { index: s.durable.lastIndex, position });
  return before;
}

/**
 * Handles a full disk, which rejected this write and all later ones. The changes stay in memory and are not
 * acknowledged. Essential writes are retried immediately, and entries after a delay. Until then, the leader's
 * flow-control window bounds a follower's backlog.
 */
export function onRefused(s: RaftState, id: number, now: number): void {
  const kept = s.inFlight.filter((each) => each.id < id);
  s.isEssentialRefused = s.inFlight[kept.length]?.isEssential ?? false;
  s.inFlight = kept;
  s.isDiskFull = true;
  s.writeRetryAt = now + s.settings.heartbeatMs;
}

/** Allows `persistChanges` to retry the rejected writes. */
export function retryRefused(s: RaftState): void {
  s.writeRetryAt = null;
  s.isEssentialRefused = false;
  if (lastSaved(s).lastIndex >= s.log.lastIndex) s.isDiskFull = false;
}

/** Returns whether the current flush has taken at least `hungDiskMs`, plus the backoff. */
export function isDiskHung(s: RaftState, now: number): boolean {
  return s.inFlight.length > 0 && now - s.inFlight[0]!.since >= hungDiskMsOf(s);
}

/** Removes the entries from `index` on, to replace them with another leader's entries. */
export function truncateLog(s: RaftState, index: number, out: Outputs): void {
  assert(index > s.commitIndex, 'committed entries are never truncated');
  assert(s.role !== 'leader', 'a leader never truncates its log');
  s.log.truncateFrom(index);
  lowerDurableIndex(s, index - 1);
  if (s.matchedIndex >= index) s.matchedIndex = index - 1;
  if (s.ackedIndex >= index) s.ackedIndex = index - 1;
  configurationsTruncated(s, index, out);
  versionsTruncated(s, index, out);
}

/**
 * Lowers the durable and in-flight indices to `lastIndex`, so that a late write completion does not count for entries
 * that replaced the written ones.
 */
export function lowerDurableIndex(s: RaftState, lastIndex: number): void {
  if (s.durable.lastIndex > lastIndex) s.durable.lastIndex = lastIndex;
  for (const each of s.inFlight) if (each.lastIndex > lastIndex) each.lastIndex = lastIndex;
  const { compactionPoints } = s;
  for (let i = compactionPoints.length - 1; i >= 0 && compactionPoints[i]!.index > lastIndex; i--) {
    compactionPoints[i] = { index: lastIndex, position: compactionPoints[i]!.position } satisfies Mark;
  }
}
