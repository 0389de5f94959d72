/**
 * Receiving a snapshot (Raft §7, Figure 13): chunks go to the disk one at a time, each where the last one ended. A
 * snapshot that was cut short, went on at a wrong offset or was read from a damaged disk has another size or checksum
 * than the sender named, and is refused at the end (R38). Bytes never stay in the state.
 */
import type { SnapshotInfo } from '@dsys/wal';
import type { Digest } from './digest.js';
import { isSameSnapshot, type SnapshotHead, type SnapshotOutputs } from './snapshot-head.js';

/** A snapshot on its way here. Plain data, replaced and never changed. */
export interface Receiving<S extends SnapshotHead = SnapshotHead> {
  /** The snapshot as the sender names it, and the leader's term in the last chunk. */
  readonly point: S;
  readonly term: number;
  /** The snapshot's name on this disk. */
  readonly name: string;
  /** All bytes before this offset are written. */
  readonly offset: number;
  readonly isWriting: boolean;
  readonly isLast: boolean;
  /**
   * The digest of all bytes that were taken, where the options ask for it. It belongs into a fingerprint of the state,
   * as `hex()`.
   */
  readonly digest?: Digest;
}

/** The protocol's state of a snapshot that a peer sends. */
export interface Receiver<S extends SnapshotHead = SnapshotHead> {
  receiving: Receiving<S> | null;
}

/** A part of a snapshot, as a message brings it. */
export interface Chunk<S extends SnapshotHead = SnapshotHead> {
  /** The term of the leader that sends it. */
  readonly term: number;
  readonly snapshot: S;
  readonly offset: number;
  readonly bytes: Uint8Array;
  readonly isLast: boolean;
}

/** How a snapshot is taken in. */
export interface ReceivingOptions {
  /** A name that this disk has not seen (`snapshotName`). Asked for once for each snapshot that comes. */
  readonly name: () => string;
  /** Given where the sender may lie: then only snapshots are taken that say their digest, and have it. */
  readonly digest?: () => Digest;
}

/**
 * Writes the chunk if it is the next one. Otherwise gives the offset at which the sender must go on, or null where nothing is to be
 * said: the chunk is late, or the one before is still being written, and `chunkWritten` will tell.
 */
export function receiveChunk<S extends SnapshotHead>(
  receiver: Receiver<S>,
  { term, snapshot, offset, bytes, isLast }: Chunk<S>,
  { name, digest }: ReceivingOptions,
  out: SnapshotOutputs,
): number | null {
  if (digest !== undefined && snapshot.digest === undefined) return null;
  let { receiving } = receiver;
  if (receiving === null || !isSameSnapshot(receiving.point, snapshot)) {
    // One leader sends newer snapshots later, so an older one is a late chunk. A later leader may have an older snapshot.
    if (receiving !== null && term === receiving.term && snapshot.index < receiving.point.index) return null;
    abortReceiving(receiver, out);
    receiving = { point: snapshot, term, name: name(), offset: 0, isWriting: false, isLast: false };
    if (digest !== undefined) receiving = { ...receiving, digest: digest() };
    receiver.receiving = receiving;
  }
  if (receiving.isWriting) return null;
  if (offset !== receiving.offset) return receiving.offset;
  // No more is written than was announced: a sender that goes on for ever would fill the disk.
  if (offset + bytes.length > snapshot.bytes) return null;
  receiver.receiving = { ...receiving, term, isWriting: true, isLast };
  if (receiving.digest !== undefined)
    receiver.receiving = { ...receiver.receiving, digest: receiving.digest.update(bytes) };
  out.push({ type: 'writeSnapshot', name: receiving.name, offset, bytes, isLast });
  return null;
}

/**
 * A chunk is on the disk, or writing has failed. Gives the snapshot and the offset to answer with: the next one, or 0
 * where the bytes here are not those of the sender. With `offset` null the snapshot is whole and `snapshot` has its
 * name on this disk; the protocol then names it in a record or removes it. Gives null where no answer is due: after a
 * failure the sender asks again later, and not at once.
 */
export function chunkWritten<S extends SnapshotHead>(
  receiver: Receiver<S>,
  written: { readonly name: string; readonly offset: number | null; readonly info: SnapshotInfo | null },
  out: SnapshotOutputs,
): { readonly snapshot: S; readonly offset: number | null } | null {
  const { name, offset, info } = written;
  const { receiving } = receiver;
  if (receiving === null || receiving.name !== name) {
    if (info !== null) out.push({ type: 'removeSnapshot', name }); // Finished after it was given up.
    return null;
  }
  const { point: snapshot } = receiving;
  if (offset !== null && !receiving.isLast) {
    receiver.receiving = { ...receiving, offset, isWriting: false };
    return { snapshot, offset };
  }
  receiver.receiving = null;
  if (offset === null) return null;
  if (isWhole(receiving, info)) return { snapshot: { ...snapshot, name }, offset: null };
  out.push({ type: 'removeSnapshot', name });
  return { snapshot, offset: 0 };
}

/** Whether the snapshot on this disk is the one that the sender named. */
function isWhole({ point, digest }: Receiving, info: SnapshotInfo | null): boolean {
  const isIntact = info !== null && info.bytes === point.bytes && info.checksum === point.checksum;
  return isIntact && (digest === undefined || digest.hex() === point.digest);
}

/** Gives up the snapshot that is on its way, and removes its part on this disk. */
export function abortReceiving(receiver: Receiver, out: SnapshotOutputs): void {
  if (receiver.receiving === null) return;
  out.push({ type: 'removeSnapshot', name: receiver.receiving.name });
  receiver.receiving = null;
}
