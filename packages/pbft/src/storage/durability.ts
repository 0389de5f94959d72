/**
 * Log writes. A step queues pending writes (`PendingWrite`), and their records are built from the current state when the write
 * is issued. The `persisted` input then releases the messages that depend on them.
 */

import { unreachable } from '@dsys/codec';
import type { Position } from '@dsys/wal';
import type { BaseSnapshot } from '../checkpoints/state.ts';
import { RECORDED_VERSION } from '../codec/limits.ts';
import type { Request } from '../message.ts';
import { bodyOf, hasBody } from '../ordering/batches.ts';
import type { PbftState, Slot } from '../state.ts';
import type { Outputs } from '../types.ts';
import type { PbftRecord } from './record.ts';
import type { PendingWrite } from './state.ts';

/**
 * Whether a write must be attempted even on a full disk. Identity, view and transition records are small, and a checkpoint frees
 * space.
 */
const isEssential = ({ type }: PendingWrite): boolean =>
  type === 'head' || type === 'view' || type === 'base' || type === 'transition';

/** Queues the proposal's record as soon as its batch is known. */
export function maybeWriteProposal(s: PbftState, { sequence, proposal, isProposalDurable, bodies }: Slot): void {
  if (proposal === null || isProposalDurable || !hasBody(bodies, proposal.digest)) return;
  const { view } = proposal;
  if (isQueued(s.queuedWrites, sequence, view)) return;
  for (const { marks } of s.writesInFlight) if (isQueued(marks, sequence, view)) return;
  s.queuedWrites.push({ type: 'proposal', sequence, view });
}

function isQueued(marks: readonly PendingWrite[], sequence: number, view: number): boolean {
  for (const mark of marks) {
    if (mark.type === 'proposal' && mark.sequence === sequence && mark.view === view) return true;
  }
  return false;
}

/** Queues the record of a service's format version, unless the log has it. */
export function writeServiceVersion(s: PbftState, version: number): void {
  if (version < RECORDED_VERSION || version <= s.serviceVersion) return;
  s.serviceVersion = version;
  s.queuedWrites.push({ type: 'serviceVersion' });
}

/** Issues the pending writes in as few `persist` outputs as possible. */
export function write(s: PbftState, now: number, out: Outputs): void {
  const isFull = s.writeRetryAt !== null && now < s.writeRetryAt;
  if (!isFull) s.writeRetryAt = null;
  if (s.queuedWrites.length === 0) return;

  if (s.queuedWrites.some(isBase)) {
    dropObsolete(s);
    // A compaction needs its own flush, and the other replicas set the pace of checkpoints. Issuing one at a time keeps
    // the queue of a slow disk bounded.
    if (s.writesInFlight.some(({ marks }) => marks.some(isBase))) return;
  }

  const marks = isFull ? s.queuedWrites.filter((mark) => isAttemptedWhenFull(s, mark)) : s.queuedWrites;
  s.queuedWrites = isFull ? s.queuedWrites.filter((mark) => !isAttemptedWhenFull(s, mark)) : [];
  for (let from = 0; from < marks.length;) {
    let end = from + 1;
    const isAlone = isCompaction(s, marks[from]!);
    while (end < marks.length && !isAlone && !isCompaction(s, marks[end]!) && isSameKind(marks[from]!, marks[end]!)) {
      end++;
    }
    writeTogether(s, end - from === marks.length ? marks : marks.slice(from, end), now, out);
    from = end;
  }
}

const isBase = (mark: PendingWrite): mark is Extract<PendingWrite, { type: 'base' }> => mark.type === 'base';

/** Keeps only the latest of the queued checkpoints, and drops the queued writes of discarded slots. */
function dropObsolete(s: PbftState): void {
  const bases = s.queuedWrites.filter(isBase);
  const latest = bases.reduce((a, b) => (b.base.stable.sequence > a.base.stable.sequence ? b : a));
  s.obsoleteSnapshots = [
    ...s.obsoleteSnapshots,
    ...bases.filter((mark) => mark !== latest).map(({ base }) => base.name),
  ];
  const hasSlot = (mark: PendingWrite) => 'sequence' in mark && s.slots.has(mark.sequence);
  s.queuedWrites = s.queuedWrites.filter((mark) =>
    'sequence' in mark ? hasSlot(mark) : !isBase(mark) || mark === latest,
  );
  const checkpoint = s.deferredWrites.find(({ type }) => type === 'checkpoint');
  s.deferredWrites = s.deferredWrites.filter((mark) => mark === checkpoint || hasSlot(mark));
}

/** Whether a write is attempted while the disk is full. */
const isAttemptedWhenFull = ({ isEssentialRefused }: PbftState, mark: PendingWrite): boolean =>
  isEssential(mark) && !isEssentialRefused;

/** Whether a write compacts the log. The first write to a corrupted log replaces all its remaining records. */
const isCompaction = ({ resumePosition }: PbftState, { type }: PendingWrite): boolean =>
  type === 'base' || (type === 'head' && resumePosition !== null);

const isSameKind = (a: PendingWrite, b: PendingWrite): boolean => isEssential(a) === isEssential(b);

function writeTogether(s: PbftState, noted: readonly PendingWrite[], now: number, out: Outputs): void {
  const first = noted[0]!;
  const isOrdinary = !isEssential(first);
  const marks = isOrdinary && s.deferredWrites.length > 0 ? [...s.deferredWrites, ...noted] : noted;
  if (marks !== noted) s.deferredWrites = [];

  const records: PbftRecord[] = [];
  for (const mark of marks) addRecords(s, mark, records);
  const { epoch } = s.cluster;
  const writes =
    epoch === 0 ? records : records.map((each) => (each.type === 'transition' ? each : { ...each, epoch }));
  if (writes.length === 0) return; // All of the writes are obsolete.

  s.writesInFlight = [...s.writesInFlight, { id: ++s.lastId, marks, issuedAt: now }];
  const compactTo = first.type === 'base' ? freeable(s, first.base) : first.type === 'head' ? s.resumePosition : null;
  const id = s.lastId;
  const essential = !isOrdinary;
  if (compactTo === null) {
    out.push({ type: 'persist', id, writes, essential });
  } else {
    out.push({ type: 'persist', id, writes, essential, compactTo });
  }
}

/** Appends the records for a pending write, or none if it is obsolete. */
function addRecords(s: PbftState, mark: PendingWrite, writes: PbftRecord[]): void {
  const { type } = mark;
  switch (type) {
    case 'head':
      writes.push(...(s.resumePosition === null ? headOf(s) : allRecords(s, s.baseSnapshot)));
      return;
    case 'transition':
      writes.push(mark);
      return;
    case 'finalSnapshot':
      writes.push({ type, ...mark.snapshot });
      return;
    case 'serviceVersion':
      writes.push({ type, version: s.serviceVersion });
      return;
    case 'view':
      writes.push({ type, view: mark.view });
      return;
    case 'newView':
      if (s.newView?.view === mark.view) writes.push({ type, newView: s.newView });
      return;
    case 'checkpoint':
      if (s.stableCheckpoint !== null) writes.push({ type, stable: s.stableCheckpoint });
      return;
    case 'base':
      writes.push(...allRecords(s, mark.base));
      return;
    default: {
      const slot = s.slots.get(mark.sequence);
      const record = slot === undefined ? null : slotRecord(slot, mark);
      if (record === null) return;
      slot!.since ??= s.position + 1;
      writes.push(record);
    }
  }
}

function slotRecord(slot: Slot, mark: Extract<PendingWrite, { sequence: number }>): PbftRecord | null {
  const { proposal, prepared, decided, bodies } = slot;
  switch (mark.type) {
    case 'proposal':
      return proposal?.view === mark.view
        ? { type: 'proposal', vote: proposal, batch: unwritten(bodies, proposal.digest) }
        : null;
    case 'prepared':
      return prepared?.view === mark.view ? { type: 'prepared', certificate: prepared } : null;
    case 'decided': {
      // A decision is useless after a restart without its batch. It can be fetched from other replicas.
      if (decided === null || bodyOf(slot, decided.digest) === null) return null;
      return { type: 'decided', certificate: decided, batch: unwritten(bodies, decided.digest) };
    }
    default:
      return unreachable(mark);
  }
}

/** Returns the batch if it is not yet in a durable record, and null otherwise. */
function unwritten(bodies: Slot['bodies'], digest: string): readonly Request[] | null {
  for (const body of bodies) if (body.digest === digest) return body.isDurable ? null : body.batch;
  return null;
}

const headOf = ({ identity, cluster, abstainReason }: PbftState): readonly PbftRecord[] => [
  { type: 'identity', identity, mark: cluster.mark },
  ...(abstainReason === 'damaged' ? [{ type: 'forgot' } as const] : []),
];

/** Returns the records that must survive log compaction. */
function allRecords(s: PbftState, base: BaseSnapshot | null): readonly PbftRecord[] {
  const records: PbftRecord[] = s.transitions.map((transition) => ({ type: 'transition', transition }));
  records.push(...headOf(s));
  if (s.serviceVersion > 0) records.push({ type: 'serviceVersion', version: s.serviceVersion });

  // The record may still be in flight, in which case the compaction follows it.
  const pending = s.writesInFlight.flatMap(({ marks }) => marks).findLast((mark) => mark.type === 'finalSnapshot');
  const finalSnapshot = pending?.snapshot ?? s.finalSnapshot;
  if (finalSnapshot !== null) records.push({ type: 'finalSnapshot', ...finalSnapshot });
  if (s.durableView > 0) records.push({ type: 'view', view: s.durableView });

  // Include it even if its own write is pending, because compaction deletes the previous view's record.
  if (s.newView !== null) records.push({ type: 'newView', newView: s.newView });
  if (base !== null) records.push({ type: 'stable', ...base });
  if (s.stableCheckpoint !== null && s.stableCheckpoint !== base?.stable) {
    records.push({ type: 'checkpoint', stable: s.stableCheckpoint });
  }
  return records;
}

/** Returns the position before which all records concern slots up to the checkpoint. */
function freeable(s: PbftState, { stable }: BaseSnapshot): Position {
  let position = s.position + 1;
  for (const { sequence, since } of s.slots.values()) {
    if (sequence > stable.sequence && since !== null && since < position) position = since;
  }
  return position;
}

/** Marks all writes up to `id` as durable and returns them in order, so that dependent messages can be sent. */
export function onPersisted(s: PbftState, id: number, position: Position, now: number): readonly PendingWrite[] {
  const { writesInFlight } = s;
  let count = 0;
  while (count < writesInFlight.length && writesInFlight[count]!.id <= id) count++;
  const marks = count === 1 ? writesInFlight[0]!.marks : writesInFlight.slice(0, count).flatMap((each) => each.marks);
  if (count > 0) s.writeLatencyMs = Math.max(s.writeLatencyMs, Math.floor(now - writesInFlight[0]!.issuedAt));
  s.writesInFlight = writesInFlight.slice(count);
  s.position = position;
  for (const mark of marks) noteDurable(s, mark);
  return marks;
}

function noteDurable(s: PbftState, mark: PendingWrite): void {
  switch (mark.type) {
    case 'head':
    case 'base':
    case 'checkpoint':
    case 'finalSnapshot':
    case 'serviceVersion':
    case 'transition':
      return;
    case 'view':
      s.durableView = Math.max(s.durableView, mark.view);
      return;
    case 'newView':
      s.durableView = Math.max(s.durableView, mark.view);
      if (s.newView?.view === mark.view) s.isNewViewDurable = true;
      return;
    default: {
      const slot = s.slots.get(mark.sequence);
      if (slot !== undefined) noteSlot(slot, mark);
    }
  }
}

function noteSlot(slot: Slot, mark: Extract<PendingWrite, { sequence: number }>): void {
  if (mark.type === 'prepared') {
    if (slot.prepared?.view === mark.view) slot.isPreparedDurable = true;
  } else if (mark.type === 'proposal') {
    if (slot.proposal?.view !== mark.view) return;
    slot.isProposalDurable = true;
    const { digest } = slot.proposal;
    const { bodies } = slot;
    if (bodies.length === 1 && bodies[0]!.digest === digest) {
      slot.bodies = [{ digest, batch: bodies[0]!.batch, isDurable: true }];
    } else {
      slot.bodies = bodies.map((body) => (body.digest === digest ? { ...body, isDurable: true } : body));
    }
  }
}

/**
 * Handles a full disk, which has rejected this write and all later ones. Essential writes are reissued first and
 * immediately, because one of them may free space. The others are retried after `resendMs` if they are still needed.
 */
export function onWriteRefused(s: PbftState, id: number, now: number): void {
  const refused = s.writesInFlight.filter((each) => each.id >= id).flatMap(({ marks }) => marks);
  s.isEssentialRefused = refused.slice(0, 1).some(isEssential);
  s.writesInFlight = s.writesInFlight.filter((each) => each.id < id);
  const all = [...refused, ...s.queuedWrites].filter((mark) => !('sequence' in mark) || s.slots.has(mark.sequence));
  s.queuedWrites = [...all.filter(isEssential), ...all.filter((mark) => !isEssential(mark))];
  s.writeRetryAt = now + s.settings.resendMs;
}
