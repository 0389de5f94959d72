/**
 * State transfer. A replica that is far behind fetches the snapshot of a stable checkpoint. A quorum has signed its
 * digest, so the source need not be trusted. Chunks come from one replica at a time. If the source stalls or the digest
 * does not match, the next replica is tried.
 *
 * The cluster may pass further checkpoints before the transfer ends. The source therefore retains a snapshot while its
 * chunks are being requested, and the receiver buffers the slots that are decided after it:
 *
 *     others   128 ═══ 256 ═══ 384 ═══ 512 ══►         the snapshot at 128 is retained during the transfer
 *     lagging  128 ◄── chunk ── chunk ── last chunk    then executes the buffered slots 129..512
 *
 * `docs/decisions/0065-pbft-state-transfer-and-upgrades.md` has the reasons.
 */
import { assert } from '@dsys/codec';
import { abortReceiving, chunkWritten, receiveChunk, sha256, snapshotName } from '@dsys/core/snapshots';
import type { SnapshotInfo } from '@dsys/wal';
import { isStable } from '../authentication/certificates.ts';
import type { PbftMessage, StableCheckpoint } from '../message.ts';
import { forgetAll } from '../ordering/requests.ts';
import { endOf } from '../ordering/slots.ts';
import { slowTransferMs } from '../slow-link.ts';
import type { PbftState } from '../state.ts';
import type { Outputs } from '../types.ts';
import { adoptStable, CHUNK_BYTES, discardOldSlots, servedCheckpoint } from './checkpoints.ts';
import type { BaseSnapshot } from './state.ts';

const TERM = 1;
/** Number of `resendMs` intervals without a chunk after which the next replica is tried. */
const STALL_INTERVALS = 4;
/** Number of `resendMs` intervals without a request after which a snapshot is no longer retained for a receiver. */
const RETENTION_INTERVALS = 16;

/** Adopts a stable checkpoint, and starts a state transfer if this replica is behind it. */
export function onStable(s: PbftState, from: number, stable: StableCheckpoint, now: number, out: Outputs): void {
  if (!isStable(s.cluster, stable)) return;

  adoptStable(s, stable);
  if (stable.sequence <= s.lastExecuted) return;

  const { stateTransfer } = s;
  if (stateTransfer === null || (stateTransfer.source !== from && isStalled(s, now))) {
    s.stateTransfer = { stable, source: from, checksum: null, movedAt: now };
  }
  // The source has discarded the requested snapshot. Switch to the newer one, but do not count this as progress, or a
  // Byzantine source could stall forever. Never switch once chunks have arrived, because under load there is always a
  // newer snapshot.
  else if (
    stateTransfer.source === from &&
    stateTransfer.checksum === null &&
    stateTransfer.stable.sequence < stable.sequence
  ) {
    s.stateTransfer = { ...stateTransfer, stable, checksum: null };
  } else {
    return;
  }

  requestChunk(s, out);
}

function isStalled({ stateTransfer, settings }: PbftState, now: number): boolean {
  const { stable, movedAt } = stateTransfer!;
  // A chunk from the previous source is discarded, so on a slow link, an early switch would never complete one.
  const chunkMs = slowTransferMs(Math.min(CHUNK_BYTES, stable.bytes));
  return now - movedAt >= Math.max(STALL_INTERVALS * settings.resendMs, chunkMs);
}

/**
 * Called periodically. Retries or switches the source of a stalled transfer, and aborts a transfer that is no longer
 * needed.
 */
export function watchTransfer(s: PbftState, now: number, out: Outputs): void {
  if (s.stateTransfer === null) return;
  if (s.stateTransfer.stable.sequence <= s.lastExecuted) {
    s.stateTransfer = null;
    abortReceiving(s, out);
  } else if (isStalled(s, now)) {
    fetchFromNextSource(s, now, out);
  } else if (now - s.stateTransfer.movedAt >= s.settings.resendMs) {
    requestChunk(s, out); // The request or response was lost.
  }
}

function fetchFromNextSource(s: PbftState, now: number, out: Outputs): void {
  const { stateTransfer, cluster, replica } = s;
  const n = cluster.ids.length;
  let source = (stateTransfer!.source + 1) % n;
  if (source === replica) source = (source + 1) % n;
  s.stateTransfer = { ...stateTransfer!, source, checksum: null, movedAt: now };
  requestChunk(s, out);
}

function requestChunk(s: PbftState, out: Outputs): void {
  const { stable, source } = s.stateTransfer!;
  const { sequence } = stable;
  const isSame = s.receiving?.point.index === endOf(sequence);
  const offset = isSame ? s.receiving!.offset : 0;
  out.push({ type: 'send', to: s.cluster.ids[source]!, message: { type: 'fetchState', sequence, offset } });
}

/** Handles a snapshot chunk. Only chunks from the current source are accepted. */
export function onState(
  s: PbftState,
  from: number,
  { sequence, checksum, offset, bytes }: Extract<PbftMessage, { type: 'state' }>,
  now: number,
  out: Outputs,
): void {
  const { stateTransfer } = s;
  if (stateTransfer === null || stateTransfer.source !== from || stateTransfer.stable.sequence !== sequence) return;

  const { stable } = stateTransfer;
  // A source that changes the checksum could otherwise restart the transfer forever.
  if (stateTransfer.checksum !== null && stateTransfer.checksum !== checksum) return;

  // Require full chunks. Otherwise a Byzantine source could send one byte at a time.
  if (bytes.length !== Math.min(CHUNK_BYTES, stable.bytes - offset)) return;

  const isLast = offset + bytes.length === stable.bytes;
  const index = endOf(sequence);
  const snapshot = { name: '', index, term: TERM, bytes: stable.bytes, checksum, digest: stable.digest };
  const name = () => snapshotName('received', index, s.boot, ++s.snapshotNumber);
  const before = out.length;
  const nextOffset = receiveChunk(s, { term: TERM, snapshot, offset, bytes, isLast }, { name, digest: sha256 }, out);
  const isTaken = out.slice(before).some(({ type }) => type === 'writeSnapshot');
  s.stateTransfer = { ...stateTransfer, checksum, movedAt: isTaken ? now : stateTransfer.movedAt };
  if (nextOffset !== null) requestChunk(s, out);
}

/** Handles a written chunk. After the last one, the snapshot's digest must match the checkpoint. */
export function onSnapshotWritten(
  s: PbftState,
  written: { readonly name: string; readonly offset: number | null; readonly info: SnapshotInfo | null },
  now: number,
  out: Outputs,
): void {
  const next = chunkWritten(s, written, out);
  if (next === null) return;

  const { stateTransfer } = s;
  const { sequence } = stateTransfer?.stable ?? { sequence: 0 };
  if (stateTransfer === null || sequence <= s.lastExecuted || next.snapshot.index !== endOf(sequence)) {
    // The replica has caught up without this snapshot, or is fetching a later one.
    if (next.offset === null) out.push({ type: 'removeSnapshot', name: next.snapshot.name });
    return;
  }

  if (next.offset === 0) return fetchFromNextSource(s, now, out); // The digest did not match.
  if (next.offset !== null) return requestChunk(s, out);

  const { name, checksum } = next.snapshot;
  s.stateTransfer = null;
  s.queuedWrites.push({ type: 'base', base: { stable: stateTransfer.stable, name, checksum } });
}

/**
 * Handles a durable snapshot record: removes older snapshots, and installs this one if it is ahead of the state
 * machine.
 */
export function onBaseDurable(s: PbftState, base: BaseSnapshot, out: Outputs): void {
  const { sequence } = base.stable;
  if (s.baseSnapshot !== null) s.obsoleteSnapshots = [...s.obsoleteSnapshots, s.baseSnapshot.name];
  s.baseSnapshot = base;
  removeOutdated(s, out);
  if (sequence <= s.lastExecuted) return;
  s.lastExecuted = sequence;
  assert(sequence > s.lastApplied, 'a snapshot never rolls back the state machine');
  out.push({ type: 'install', index: endOf(sequence), name: base.name });
  forgetAll(s, out);
  discardOldSlots(s);
}

/** Removes superseded snapshots, except those that another replica is fetching. */
function removeOutdated(s: PbftState, out: Outputs): void {
  const isInUse = (name: string) =>
    name === s.baseSnapshot?.name || s.pinnedSnapshots.some(({ base }) => base.name === name);
  for (const name of s.obsoleteSnapshots) if (!isInUse(name)) out.push({ type: 'removeSnapshot', name });
  s.obsoleteSnapshots = s.obsoleteSnapshots.filter((name) => name !== s.baseSnapshot?.name && isInUse(name));
}

/** Called periodically. Releases snapshots whose receivers have stopped requesting chunks. */
export function releaseIdleSnapshots(s: PbftState, now: number, out: Outputs): void {
  if (s.pinnedSnapshots.length === 0) return;
  s.pinnedSnapshots = s.pinnedSnapshots.filter(
    ({ askedAt }) => now - askedAt < RETENTION_INTERVALS * s.settings.resendMs,
  );
  removeOutdated(s, out);
}

/** Serves a chunk request. If the snapshot is gone, responds with the newer stable checkpoint. */
export function onFetchState(
  s: PbftState,
  from: number,
  { sequence, offset }: Extract<PbftMessage, { type: 'fetchState' }>,
  now: number,
  out: Outputs,
): void {
  const base = [s.baseSnapshot, ...s.pinnedSnapshots.map((each) => each.base)].find(
    (each) => each?.stable.sequence === sequence,
  );
  if (!base) {
    const stable = servedCheckpoint(s);
    if (stable !== null && stable.sequence > sequence) {
      out.push({ type: 'send', to: s.cluster.ids[from]!, message: { type: 'stable', stable } });
    }
    return;
  }

  // Allow one read per replica at a time, so that a flood of requests cannot cause unbounded reads.
  if (offset > base.stable.bytes || s.chunkReads.some(({ to }) => to.includes(from))) return;

  s.pinnedSnapshots = [...s.pinnedSnapshots.filter(({ to }) => to !== from), { to: from, base, askedAt: now }];
  const { name } = base;
  const same = s.chunkReads.find((read) => read.name === name && read.offset === offset);
  if (same === undefined) {
    s.chunkReads = [...s.chunkReads, { name, offset, to: [from] }];
    out.push({ type: 'readSnapshot', name, offset, maxBytes: CHUNK_BYTES });
  } else {
    s.chunkReads = s.chunkReads.map((read) => (read === same ? { ...read, to: [...read.to, from] } : read));
  }
}

/** Sends a chunk that was read to the replicas that requested it. */
export function sendChunk(
  s: PbftState,
  read: { readonly name: string; readonly offset: number; readonly bytes: Uint8Array | null },
  out: Outputs,
): void {
  const { name, offset, bytes } = read;
  const pendingRead = s.chunkReads.find((each) => each.name === name && each.offset === offset);
  if (pendingRead === undefined) return;
  s.chunkReads = s.chunkReads.filter((each) => each !== pendingRead);
  const base = [s.baseSnapshot, ...s.pinnedSnapshots.map((each) => each.base)].find((each) => each?.name === name);
  if (bytes === null || !base) return;
  const { checksum, stable } = base;
  const message = { type: 'state', sequence: stable.sequence, checksum, offset, bytes } as const;
  out.push({ type: 'send', to: pendingRead.to.map((replica) => s.cluster.ids[replica]!), message, lane: 'bulk' });
}
