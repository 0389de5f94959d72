/**
 * Receives a snapshot (Raft §7, Figure 13). Chunks are written to disk sequentially, and are never kept in the core's
 * state. A snapshot that was truncated, resumed at a wrong offset or read from a corrupt disk has the wrong size or
 * checksum, and is rejected at the end.
 */
import type { SnapshotInfo } from '@dsys/wal';
import type { Digest } from './digest.ts';
import { isSameSnapshot, type SnapshotHead, type SnapshotOutputs } from './snapshot-head.ts';

/** An incoming snapshot transfer. It is replaced, never mutated. */
export interface Receiving<S extends SnapshotHead = SnapshotHead> {
  /** The snapshot's metadata, as announced by the sender. */
  readonly point: S;
  /** The leader's term in the last chunk. */
  readonly term: number;
  /** The snapshot's name on this disk. */
  readonly name: string;
  /** All bytes before this offset are written. */
  readonly offset: number;
  /** Whether a chunk is being written. */
  readonly isWriting: boolean;
  /** Whether the latest chunk ends the snapshot. */
  readonly isLast: boolean;
  /** The digest of the accepted bytes, if the options request one. In a fingerprint, use `hex()`. */
  readonly digest?: Digest;
}

/** The state that a core needs in order to receive snapshots. */
export interface Receiver<S extends SnapshotHead = SnapshotHead> {
  /** The transfer in progress, or null. */
  receiving: Receiving<S> | null;
}

/** One chunk of a snapshot, from a message. */
export interface Chunk<S extends SnapshotHead = SnapshotHead> {
  /** The term of the leader that sends it. */
  readonly term: number;
  /** The metadata of the whole snapshot. */
  readonly snapshot: S;
  /** The start of the chunk, in bytes. */
  readonly offset: number;
  /** The chunk's bytes. */
  readonly bytes: Uint8Array;
  /** Whether this chunk ends the snapshot. */
  readonly isLast: boolean;
}

/** Options of {@link receiveChunk}. */
export interface ReceivingOptions {
  /**
   * Returns a name that is new on this disk, such as one from {@link snapshotName}. It is called once per incoming
   * snapshot.
   */
  readonly name: () => string;
  /**
   * Creates a digest. If set, a snapshot is accepted only if it announces a digest and matches it. Set it if senders
   * may be Byzantine.
   *
   * @defaultValue none
   */
  readonly digest?: () => Digest;
}

/**
 * Handles an incoming chunk, and writes it if it is the next one.
 *
 * @returns The offset from which the sender must resume, or null if no response is due yet. That is the case if the
 * chunk is stale or invalid, or a write is in flight, which {@link chunkWritten} will acknowledge.
 * @example
 * ```ts
 * import type { Output, ProtocolTypes } from '@dsys/core';
 * import { type Chunk, type Receiver, receiveChunk, snapshotName } from '@dsys/core/snapshots';
 *
 * declare const chunk: Chunk;
 * const state: Receiver = { receiving: null };
 * const outputs: Output<ProtocolTypes>[] = [];
 * const name = () => snapshotName('received', chunk.snapshot.index, 1, 1);
 * const resumeAt = receiveChunk(state, chunk, { name }, outputs);
 * ```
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
    // Within one term, an older snapshot means a delayed chunk. The leader of a later term may have an older snapshot.
    if (receiving !== null && term === receiving.term && snapshot.index < receiving.point.index) return null;
    abortReceiving(receiver, out);
    receiving = { point: snapshot, term, name: name(), offset: 0, isWriting: false, isLast: false };
    if (digest !== undefined) receiving = { ...receiving, digest: digest() };
    receiver.receiving = receiving;
  }

  if (receiving.isWriting) return null;
  if (offset !== receiving.offset) return receiving.offset;

  // Never write more than the announced size, or a sender could fill the disk.
  if (offset + bytes.length > snapshot.bytes) return null;

  receiver.receiving = { ...receiving, term, isWriting: true, isLast };
  if (receiving.digest !== undefined) {
    receiver.receiving = { ...receiver.receiving, digest: receiving.digest.update(bytes) };
  }

  out.push({ type: 'writeSnapshot', name: receiving.name, offset, bytes, isLast });
  return null;
}

/**
 * Handles a `snapshotWritten` input.
 *
 * @returns The snapshot and the offset to respond with: the next offset, or 0 if verification failed. An `offset` of
 * null means that the snapshot is complete, and `snapshot` then has its local name. The protocol must name it in a
 * record or remove it. The result is null if no response is due, so that after a failed write the sender retries later
 * rather than immediately.
 */
export function chunkWritten<S extends SnapshotHead>(
  receiver: Receiver<S>,
  written: { readonly name: string; readonly offset: number | null; readonly info: SnapshotInfo | null },
  out: SnapshotOutputs,
): { readonly snapshot: S; readonly offset: number | null } | null {
  const { name, offset, info } = written;
  const { receiving } = receiver;
  if (receiving === null || receiving.name !== name) {
    if (info !== null) out.push({ type: 'removeSnapshot', name }); // It completed after it was aborted.
    return null;
  }

  const { point: snapshot } = receiving;
  if (offset !== null && !receiving.isLast) {
    receiver.receiving = { ...receiving, offset, isWriting: false };
    return { snapshot, offset };
  }

  receiver.receiving = null;
  if (offset === null) return null;
  if (isComplete(receiving, info)) return { snapshot: { ...snapshot, name }, offset: null };

  out.push({ type: 'removeSnapshot', name });
  return { snapshot, offset: 0 };
}

/** Whether the written snapshot matches the sender's metadata. */
function isComplete({ point, digest }: Receiving, info: SnapshotInfo | null): boolean {
  const isIntact = info !== null && info.bytes === point.bytes && info.checksum === point.checksum;
  return isIntact && (digest === undefined || digest.hex() === point.digest);
}

/** Aborts the incoming transfer, and removes the partial snapshot. */
export function abortReceiving(receiver: Receiver, out: SnapshotOutputs): void {
  if (receiver.receiving === null) return;
  out.push({ type: 'removeSnapshot', name: receiver.receiving.name });
  receiver.receiving = null;
}
