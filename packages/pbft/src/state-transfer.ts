/**
 * A replica that is too far behind fetches the state of a checkpoint (PBFT §4.6), with proof: a quorum has signed the digest of the snapshot,
 * so its bytes may come from anybody. They come in parts from one replica at a time. One that is silent, or whose bytes have another digest,
 * is left for the next.
 *
 * The cluster goes on meanwhile, and may reach the next checkpoints before the last part is there. So the source keeps a snapshot for as long as
 * somebody asks for its parts, and the one that fetches keeps what is decided behind it:
 *
 *     others  128 ═══ 256 ═══ 384 ═══ 512 ══►        the snapshot at 128 stays while it is lent
 *     late    128 ◄── part ── part ── last part      then 129..512, which it has collected
 */
import { chunkWritten, giveUpReceiving, sha256, snapshotName, takeChunk } from '@dsys/core/snapshots';
import type { SnapshotInfo } from '@dsys/wal';
import { isStable } from './certificates.js';
import { adoptStable, CHUNK_BYTES, letGo } from './checkpoints.js';
import type { PbftMessage, StableCheckpoint } from './message.js';
import { forgetAll } from './requests.js';
import { endOf } from './slots.js';
import type { Base, PbftState } from './state.js';
import type { Outputs } from './types.js';

const TERM = 1;
/** After so many times `resendMs` without a part another replica is asked. */
const PATIENCE = 4;
/** After so many times `resendMs` without a question a snapshot is no longer kept for the replica that fetched it. */
const LENT_TIMES = 16;

/** The sender has nothing before this checkpoint any more. */
export function onStable(s: PbftState, from: number, stable: StableCheckpoint, now: number, out: Outputs): void {
  if (!isStable(s.cluster, stable)) return;
  adoptStable(s, stable);
  if (stable.sequence <= s.handed) return;
  const { transfer } = s;
  if (transfer === null || (transfer.source !== from && isStalled(s, now)))
    s.transfer = { stable, source: from, checksum: null, movedAt: now };
  // Its source has let go of that state. To say so is no progress, or a liar would say nothing else. Once parts have come, they are not given up
  // for a newer state: under load there is always one.
  else if (transfer.source === from && transfer.checksum === null && transfer.stable.sequence < stable.sequence)
    s.transfer = { ...transfer, stable, checksum: null };
  else return;
  askOn(s, out);
}

const isStalled = ({ transfer, settings }: PbftState, now: number): boolean =>
  transfer !== null && now - transfer.movedAt >= PATIENCE * settings.resendMs;

/** Called now and then: another replica is asked where nothing comes, and nobody once the state is reached otherwise. */
export function watchTransfer(s: PbftState, now: number, out: Outputs): void {
  if (s.transfer === null) return;
  if (s.transfer.stable.sequence <= s.handed) {
    s.transfer = null;
    giveUpReceiving(s, out);
  } else if (isStalled(s, now)) askNext(s, now, out);
  else if (now - s.transfer.movedAt >= s.settings.resendMs) askOn(s, out); // Question or answer got lost.
}

function askNext(s: PbftState, now: number, out: Outputs): void {
  const { transfer, cluster, replica } = s;
  const n = cluster.ids.length;
  let source = (transfer!.source + 1) % n;
  if (source === replica) source = (source + 1) % n;
  s.transfer = { ...transfer!, source, checksum: null, movedAt: now };
  askOn(s, out);
}

function askOn(s: PbftState, out: Outputs): void {
  const { stable, source } = s.transfer!;
  const { sequence } = stable;
  const isSame = s.receiving?.point.index === endOf(sequence);
  const offset = isSame ? s.receiving!.offset : 0;
  out.push({ type: 'send', to: s.cluster.ids[source]!, message: { type: 'fetchState', sequence, offset } });
}

/** A part of the snapshot. Only the replica that was asked is listened to. */
export function onState(
  s: PbftState,
  from: number,
  { sequence, checksum, offset, bytes }: Extract<PbftMessage, { type: 'state' }>,
  now: number,
  out: Outputs,
): void {
  const { transfer } = s;
  if (transfer === null || transfer.source !== from || transfer.stable.sequence !== sequence) return;
  const { stable } = transfer;
  // A source that changes its mind would have this replica begin anew for ever.
  if (transfer.checksum !== null && transfer.checksum !== checksum) return;
  // Parts are as large as they can be: with a byte at a time a liar would keep this replica busy for years.
  if (bytes.length !== Math.min(CHUNK_BYTES, stable.bytes - offset)) return;
  const isLast = offset + bytes.length === stable.bytes;
  const index = endOf(sequence);
  const snapshot = { name: '', index, term: TERM, bytes: stable.bytes, checksum, digest: stable.digest };
  const name = () => snapshotName('received', index, s.boot, ++s.snapshotNumber);
  const before = out.length;
  const goOnAt = takeChunk(s, { term: TERM, snapshot, offset, bytes, isLast }, { name, digest: sha256 }, out);
  const isTaken = out.slice(before).some(({ type }) => type === 'writeSnapshot');
  s.transfer = { ...transfer, checksum, movedAt: isTaken ? now : transfer.movedAt };
  if (goOnAt !== null) askOn(s, out);
}

/** A part is on disk. With the last one the digest is compared (B13). */
export function onSnapshotWritten(
  s: PbftState,
  written: { readonly name: string; readonly offset: number | null; readonly info: SnapshotInfo | null },
  now: number,
  out: Outputs,
): void {
  const next = chunkWritten(s, written, out);
  if (next === null) return;
  const { transfer } = s;
  const { sequence } = transfer?.stable ?? { sequence: 0 };
  if (transfer === null || sequence <= s.handed || next.snapshot.index !== endOf(sequence)) {
    // The state was reached otherwise, or that of a later checkpoint is fetched now.
    if (next.offset === null) out.push({ type: 'removeSnapshot', name: next.snapshot.name });
    return;
  }
  if (next.offset === 0) return askNext(s, now, out); // Its bytes were not those that were signed.
  if (next.offset !== null) return askOn(s, out);
  const { name, checksum } = next.snapshot;
  s.transfer = null;
  s.toWrite.push({ type: 'base', base: { stable: transfer.stable, name, checksum } });
}

/** The record that names the snapshot is on disk: older ones may go, and a state that lies ahead is taken over. */
export function onBaseDurable(s: PbftState, base: Base, out: Outputs): void {
  const { sequence } = base.stable;
  if (s.base !== null) s.outdated = [...s.outdated, s.base.name];
  s.base = base;
  removeOutdated(s, out);
  if (sequence <= s.handed) return;
  s.handed = sequence;
  out.push({ type: 'install', index: endOf(sequence), name: base.name });
  forgetAll(s, out);
  letGo(s);
}

/** Snapshots go once a newer one is named on disk, but for those that somebody is fetching. */
function removeOutdated(s: PbftState, out: Outputs): void {
  const isInUse = (name: string) => name === s.base?.name || s.lent.some(({ base }) => base.name === name);
  for (const name of s.outdated) if (!isInUse(name)) out.push({ type: 'removeSnapshot', name });
  s.outdated = s.outdated.filter((name) => name !== s.base?.name && isInUse(name));
}

/** Called now and then: a replica that asks no more has its state, or gets it elsewhere. */
export function watchLent(s: PbftState, now: number, out: Outputs): void {
  if (s.lent.length === 0) return;
  s.lent = s.lent.filter(({ askedAt }) => now - askedAt < LENT_TIMES * s.settings.resendMs);
  removeOutdated(s, out);
}

/** Somebody is behind. */
export function onFetchState(
  s: PbftState,
  from: number,
  { sequence, offset }: Extract<PbftMessage, { type: 'fetchState' }>,
  now: number,
  out: Outputs,
): void {
  const base = [s.base, ...s.lent.map((each) => each.base)].find((each) => each?.stable.sequence === sequence);
  if (!base) {
    const stable = s.base?.stable;
    if (stable !== undefined && stable.sequence > sequence)
      out.push({ type: 'send', to: s.cluster.ids[from]!, message: { type: 'stable', stable } });
    return;
  }
  // One part at a time: who asks for many would have as many read.
  if (offset > base.stable.bytes || s.reads.some(({ to }) => to.includes(from))) return;
  s.lent = [...s.lent.filter(({ to }) => to !== from), { to: from, base, askedAt: now }];
  const { name } = base;
  const same = s.reads.find((read) => read.name === name && read.offset === offset);
  if (same === undefined) {
    s.reads = [...s.reads, { name, offset, to: [from] }];
    out.push({ type: 'readSnapshot', name, offset, maxBytes: CHUNK_BYTES });
  } else s.reads = s.reads.map((read) => (read === same ? { ...read, to: [...read.to, from] } : read));
}

/** A part of the own snapshot was read for others. */
export function passOn(
  s: PbftState,
  read: { readonly name: string; readonly offset: number; readonly bytes: Uint8Array | null },
  out: Outputs,
): void {
  const { name, offset, bytes } = read;
  const asked = s.reads.find((each) => each.name === name && each.offset === offset);
  if (asked === undefined) return;
  s.reads = s.reads.filter((each) => each !== asked);
  const base = [s.base, ...s.lent.map((each) => each.base)].find((each) => each?.name === name);
  if (bytes === null || !base) return;
  const { checksum, stable } = base;
  const message = { type: 'state', sequence: stable.sequence, checksum, offset, bytes } as const;
  out.push({ type: 'send', to: asked.to.map((replica) => s.cluster.ids[replica]!), message, lane: 'bulk' });
}
