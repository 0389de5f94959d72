/**
 * A node's state on the disk and on its way there, and the messages that it allows.
 *
 *     memory      term 5, votedFor n2, log ..12      what this node goes by
 *     in flight   term 5, votedFor n2, log ..12
 *                 term 5, votedFor n2, log ..9
 *     durable     term 4, votedFor n1, log ..9       what it may say
 *
 * Nothing is queued. At the end of a step `persistChanges` compares memory with the last write, and writes the
 * differences. Refused writes are found again in the same way. When a write is durable, `speak` (`after-persist.ts`) derives
 * from memory and disk which messages may leave now: votes, requests for votes, acknowledgements, a node's own share of
 * a quorum.
 */
import { assert } from '@dsys/codec';
import type { Position } from '@dsys/wal';
import { numberAt, numberInName } from './cluster-uid.js';
import { configurationsTruncated } from './membership.js';
import type { RaftRecord } from './record.js';
import { addMark, type Mark } from './replay.js';
import { dropFirst, type InFlight, type Outputs, type RaftState, type Saved } from './state.js';
import { versionsTruncated } from './version.js';

/** The state of the disk once all writes under way are durable. */
export const lastSaved = (s: RaftState): Saved =>
  // The length is checked first: reading an array at −1 costs more than all the rest of a step's end.
  s.inFlight.length === 0 ? s.durable : s.inFlight[s.inFlight.length - 1]!;

/** Writes the parts of memory that the disk was not yet asked to hold. This ends each step. */
export function persistChanges(s: RaftState, now: number, out: Outputs): void {
  if (s.isEssentialRefused && s.retryAt !== null) return;
  let last = lastSaved(s);
  if (!last.isSound) last = persistWhatIsLeft(s, now, out);
  if (isFounding(s, last)) last = persistFoundation(s, now, out);
  if (s.snapshot !== null && last.snapshotIndex !== s.snapshot.index) last = persistSnapshot(s, last, now, out);
  const isTold = last.term === s.term && last.votedFor === s.votedFor && last.hasIdentity;
  const isDoubtTold = last.isInDoubt === (s.doubt !== null);
  const isComplete = last.lastIndex >= s.log.lastIndex || s.retryAt !== null;
  if (!isTold || !isDoubtTold || !isComplete || owesNumber(s, last)) persistLog(s, last, !isComplete, now, out);
}

/** Whether the number of the cluster is settled, and the disk has its entry but doesn't say yet that it is settled. */
const owesNumber = (s: RaftState, last: Saved): boolean =>
  s.settledNumber !== 0 && !last.hasNumber && numberAt(s, last.lastIndex) === s.settledNumber;

/**
 * Whether this node begins a cluster, and its disk does not have the first members yet. A node that has seen a later
 * term has begun before.
 */
const isFounding = ({ settings, doubt, log }: RaftState, last: Saved): boolean =>
  settings.bootstrap !== null &&
  doubt === null &&
  log.baseIndex === 0 &&
  log.lastIndex > 0 &&
  last.writtenIndex === 0 &&
  last.term <= log.termAt(1);

/**
 * Writes the first entry in front of any vote, as an essential write that finds room on a full disk. A node whose disk
 * had the vote alone would come back without members, and could neither begin anew nor go on (R19).
 */
function persistFoundation(s: RaftState, now: number, out: Outputs): Saved {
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

/** Writes term, vote and entries. A write without entries is essential: it must find room on a full disk. */
function persistLog(s: RaftState, last: Saved, withEntries: boolean, now: number, out: Outputs): void {
  const { log } = s;
  const { lastIndex, writtenIndex, snapshotIndex } = last;
  let writes: RaftRecord[] = [];
  const hasNumber = last.hasNumber || owesNumber(s, last);
  if (hasNumber && !last.hasNumber)
    writes.push({ type: 'identity', identity: s.identity }, { type: 'identity', identity: s.identity });
  if (!last.hasIdentity) writes.push({ type: 'identity', identity: s.identity });
  if (last.term !== s.term || last.votedFor !== s.votedFor || !last.hasIdentity)
    writes.push({ type: 'hardState', term: s.term, votedFor: s.votedFor });
  if (last.isInDoubt !== (s.doubt !== null)) writes.push(doubtRecord(s));
  if (!withEntries)
    return issue(s, { lastIndex, writtenIndex, snapshotIndex, hasNumber, isEssential: true }, writes, null, now, out);
  if (writtenIndex > lastIndex) writes.push({ type: 'truncate', fromIndex: lastIndex + 1 });
  for (let from = Math.max(lastIndex, log.baseIndex) + 1; from <= log.lastIndex; writes = []) {
    const end = log.batchEnd(from, PERSIST_BYTES, Number.MAX_SAFE_INTEGER);
    writes.push(...entriesWithin(s, from, end));
    const saved = { lastIndex: end, writtenIndex: end, snapshotIndex, hasNumber, isEssential: false };
    issue(s, saved, writes, null, now, out);
    from = end + 1;
  }
}

/** The entries `from..to` in records that the disk takes, where it says how large they may be. */
function entriesWithin({ log, settings }: RaftState, from: number, to: number): RaftRecord[] {
  const records: RaftRecord[] = [];
  for (let first = from; first <= to; ) {
    const end = Math.min(to, log.batchEnd(first, settings.entryBytes ?? Number.POSITIVE_INFINITY, to));
    records.push({ type: 'entries', entries: log.slice(first, end) });
    first = end + 1;
  }
  return records;
}

/** Most bytes of entries in one write: entries that waited for a full disk may be more than a log takes at once. */
export const PERSIST_BYTES: number = 4 << 20;

/** Writes the name of a new snapshot, and repeats everything that the records which it frees may have said. */
function persistSnapshot(s: RaftState, last: Saved, now: number, out: Outputs): Saved {
  const snapshot = s.snapshot!;
  const { index } = snapshot;
  const writes: RaftRecord[] = [
    { type: 'identity', identity: s.identity },
    { type: 'hardState', term: s.term, votedFor: s.votedFor },
  ];
  if (s.doubt !== null || last.isInDoubt) writes.push(doubtRecord(s));
  let { lastIndex, writtenIndex } = last;
  if (lastIndex < index) {
    // The log was replaced. The disk's entries behind the snapshot are of another history and must not follow it (R34).
    // Its entries in front may have been acknowledged, and stay until the snapshot is there: a crash may cut this write
    // in two.
    if (writtenIndex > index) writes.push({ type: 'truncate', fromIndex: index + 1 });
    lastIndex = index;
    writtenIndex = index;
  }
  writes.push({ type: 'snapshot', snapshot });
  // The record that says that the number is settled is freed only together with the number's entry. Then the snapshot's
  // name says it.
  const hasNumber = last.hasNumber || numberInName(snapshot.name) !== 0;
  const saved = { lastIndex, writtenIndex, snapshotIndex: index, hasNumber, isEssential: true };
  issue(s, saved, writes, freeable(s, index), now, out);
  return lastSaved(s);
}

/**
 * The first write on a damaged disk takes the place of everything there. So it repeats everything that was left, and
 * says that the node is in doubt. `recover` keeps no more entries than one write takes.
 */
function persistWhatIsLeft(s: RaftState, now: number, out: Outputs): Saved {
  const { log, snapshot } = s;
  const { lastIndex } = log;
  const writes: RaftRecord[] = [
    { type: 'identity', identity: s.identity },
    { type: 'hardState', term: s.term, votedFor: s.votedFor },
    doubtRecord(s),
  ];
  if (snapshot !== null) writes.push({ type: 'snapshot', snapshot });
  const snapshotIndex = snapshot?.index ?? 0;
  // In memory some entries may stay in front of the snapshot's end; on disk they would follow it.
  const from = Math.max(snapshotIndex, log.baseIndex) + 1;
  if (from <= lastIndex) writes.push(...entriesWithin(s, from, lastIndex));
  const hasNumber = snapshot !== null && numberInName(snapshot.name) !== 0;
  const saved = { lastIndex, writtenIndex: lastIndex, snapshotIndex, hasNumber, isEssential: true };
  issue(s, saved, writes, s.resumeAt, now, out);
  return lastSaved(s);
}

const doubtRecord = ({ doubt }: RaftState): RaftRecord => ({ type: 'doubt', keptIndex: doubt?.keptIndex ?? null });

/** The position up to which records hold nothing but entries up to `index`, and facts that a compaction repeats. */
function freeable(s: RaftState, index: number): Position | null {
  let position: Position | null = null;
  for (const mark of s.marks) if (mark.index <= index) position = mark.position;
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
    hasIdentity: true,
    hasNumber,
    isInDoubt: s.doubt !== null,
    isSound: true,
    isEssential,
  });
  if (compactTo !== null) out.push({ type: 'persist', id, writes, essential: true, compactTo });
  else if (isEssential) out.push({ type: 'persist', id, writes, essential: true });
  else out.push({ type: 'persist', id, writes });
}

/** All writes up to `id` are durable. Returns the state of the disk before that, or null where nothing is new. */
export function onPersisted(s: RaftState, id: number, position: Position): Saved | null {
  const before = s.durable;
  const { inFlight } = s;
  let done = 0;
  while (done < inFlight.length && inFlight[done]!.id <= id) if (!inFlight[done++]!.isEssential) s.isFull = false;
  if (done === 0) return null;
  s.durable = inFlight[done - 1]!;
  dropFirst(inFlight, done);
  s.isEssentialRefused = false;
  s.marks = addMark(s.marks, { index: s.durable.lastIndex, position });
  return before;
}

/**
 * The disk was full for these writes and all behind them. Memory keeps its contents, and the node says nothing of them.
 * Essential writes are repeated at once, entries after a while: a follower's leader sends no more than its window
 * meanwhile.
 */
export function onRefused(s: RaftState, id: number, now: number): void {
  const kept = s.inFlight.filter((each) => each.id < id);
  s.isEssentialRefused = s.inFlight[kept.length]?.isEssential ?? false;
  s.inFlight = kept;
  s.isFull = true;
  s.retryAt = now + s.settings.heartbeatMs;
}

/** Lets refused writes be tried again; `persistChanges` finds them. */
export function retryRefused(s: RaftState): void {
  s.retryAt = null;
  s.isEssentialRefused = false;
  if (lastSaved(s).lastIndex >= s.log.lastIndex) s.isFull = false;
}

/** The oldest write has been under way for too long: nothing that needs the disk can be promised. */
export function isDiskHung(s: RaftState, now: number): boolean {
  return s.inFlight.length > 0 && now - s.inFlight[0]!.since >= s.settings.hungDiskMs;
}

/** Entries from `index` on fall: those of another leader take their place. */
export function truncateLog(s: RaftState, index: number, out: Outputs): void {
  assert(index > s.commitIndex, 'what is committed never falls');
  assert(s.role !== 'leader', 'a leader never truncates its log');
  s.log.truncateFrom(index);
  forgetDurable(s, index - 1);
  if (s.agreedIndex >= index) s.agreedIndex = index - 1;
  if (s.toldIndex >= index) s.toldIndex = index - 1;
  configurationsTruncated(s, index, out);
  versionsTruncated(s, index, out);
}

/** Entries behind `lastIndex` that are on the disk, or on their way there, are not of this log any more (R17). */
export function forgetDurable(s: RaftState, lastIndex: number): void {
  if (s.durable.lastIndex > lastIndex) s.durable.lastIndex = lastIndex;
  for (const each of s.inFlight) if (each.lastIndex > lastIndex) each.lastIndex = lastIndex;
  const { marks } = s;
  for (let i = marks.length - 1; i >= 0 && marks[i]!.index > lastIndex; i--)
    marks[i] = { index: lastIndex, position: marks[i]!.position } satisfies Mark;
}
