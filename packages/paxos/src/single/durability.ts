/** Tracks durable and in-flight writes. `sendDurable` in acceptor.ts sends the messages that depend on them. */
import type { Position } from '@dsys/wal';
import { compareBallots } from '../ballot.ts';
import { identityOf } from '../instance.ts';
import type { PaxosRecord } from './record.ts';
import type { Outputs, PaxosState, Saved } from './state.ts';

/** The fields of a node's state for its disk. */
export interface StorageFields {
  durable: Saved;
  inFlight: readonly { readonly id: number; readonly saved: Saved }[];
  /** The ID of the latest requested write. */
  lastId: number;
  /** The position of the last durable record. */
  position: Position;
  /** The position at which a corrupted log resumes. */
  readonly resumeAt: Position | null;
  /** When to retry a write that failed because the disk was full. */
  writeAgainAt: number | null;
}

/** The state of empty storage. */
export const NOTHING: Saved = { hasIdentity: false, hasLostState: false, promised: null, vote: null, chosen: null };

/** The log is compacted once per this many rounds. */
const ROUNDS_KEPT = 64;

/** Issues a write for all changes since the last one. */
export function persistChanges(s: PaxosState, out: Outputs): void {
  const { saved } = s;
  const last = s.inFlight.at(-1)?.saved ?? s.durable;
  if (saved === last || s.writeAgainAt !== null) return;
  const compactTo = freeable(s, last);
  const writes = recordsBetween(s, compactTo === null ? last : NOTHING);
  s.inFlight = [...s.inFlight, { id: ++s.lastId, saved }];
  // Essential writes succeed on a nearly full disk. Values are not essential, because they can be large. The two kinds
  // never share a flush, so promises that queue behind a vote are not essential either: a full disk would discard them
  // with the vote. Otherwise each ballot would cost two flushes, and a slow disk could fall ever further behind.
  const followsVote = last.vote !== s.durable.vote;
  const essential = !followsVote && writes.every(({ type }) => type !== 'vote' && type !== 'chosen');
  out.push({ type: 'persist', id: s.lastId, writes, essential, ...(compactTo !== null && { compactTo }) });
}

/** Returns the position to compact to after rewriting the state, or `null` if no compaction is due. */
function freeable({ saved, resumeAt, position }: PaxosState, last: Saved): Position | null {
  if (!last.hasIdentity) return resumeAt;
  const periodOf = ({ promised }: Saved) => Math.floor((promised?.round ?? 0) / ROUNDS_KEPT);
  return periodOf(saved) > periodOf(last) ? position + 1 : null;
}

function recordsBetween({ instance, id, settings, saved }: PaxosState, last: Saved): PaxosRecord[] {
  const records: PaxosRecord[] = [];
  const { promised, vote, chosen } = saved;
  if (!last.hasIdentity) {
    const identity = identityOf(instance, id, settings.incarnation);
    records.push({ type: 'identity', identity, mark: instance.mark });
  }

  if (saved.hasLostState && !last.hasLostState) records.push({ type: 'forgot' });
  if (chosen !== null && last.chosen === null) records.push({ type: 'chosen', value: chosen });
  if (vote !== null && vote !== last.vote) records.push({ type: 'vote', ...vote });

  const isImpliedByVote = vote !== null && promised !== null && compareBallots(vote.ballot, promised) === 0;
  if (promised !== null && !isImpliedByVote) records.push({ type: 'promise', ballot: promised });
  return records;
}

/** Marks all writes up to `id` as durable. Returns whether the durable state changed. */
export function onPersisted(s: PaxosState, id: number, position: Position): boolean {
  const done = s.inFlight.findLast((each) => each.id <= id);
  if (done === undefined) return false;
  s.durable = done.saved;
  s.inFlight = s.inFlight.filter((each) => each.id > id);
  s.position = position;
  return true;
}

/**
 * Handles a full disk, which rejected this write and all later ones. No message depends on them yet, so their promises
 * and votes are rolled back as in a crash. Otherwise a vote waiting for space would block later promises, which still
 * fit. Other records are retried later.
 */
export function onWriteRefused(s: PaxosState, id: number, now: number): void {
  s.inFlight = s.inFlight.filter((each) => each.id < id);
  s.writeAgainAt = now + s.settings.retryMs.min;
  if (s.saved.chosen !== null) return;
  const last = s.inFlight.at(-1)?.saved ?? s.durable;
  s.saved = last.hasIdentity ? last : { ...s.saved, promised: null, vote: null };
}
