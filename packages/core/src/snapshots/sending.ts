/**
 * Sending a snapshot to a peer whose next entry is gone from the log (Raft §7, Figure 13). The bytes are the disk's: a chunk is
 * read, sent, and the next one read when the peer says where it goes on. So one chunk for each peer is in memory, at most.
 */
import type { NodeId } from '@dsys/transport';
import type { SnapshotHead, SnapshotOutputs } from './snapshot-head.js';

/** A snapshot on its way to a peer. Plain data, replaced and never changed. */
export interface Sending<S extends SnapshotHead = SnapshotHead> {
  readonly point: S;
  /** All bytes before this offset have arrived. */
  readonly offset: number;
  /** `reading`: the chunk is being read. `sent`: it is out. */
  readonly stage: 'reading' | 'sent';
  /** When the stage began, ms, and when anything last moved on. */
  readonly since: number;
  readonly movedAt: number;
}

/** The protocol's state of each peer. */
export interface PeerProgress<S extends SnapshotHead = SnapshotHead> {
  sending: Sending<S> | null;
  /** Up to here the peer has the log on its disk. */
  readonly matchIndex: number;
}

/** The protocol's state for all peers together. */
export interface Sender {
  /** Chunks that are being read from the disk. Peers that need the same one share its read. */
  chunkReads: readonly { readonly name: string; readonly offset: number }[];
}

/** How a snapshot is sent. */
export interface SendingOptions {
  /** Most bytes of one chunk. */
  readonly chunkBytes: number;
  /**
   * After so long without an answer, ms, a chunk is sent again. After 20 times as long without progress, the transfer
   * begins anew.
   */
  readonly retryMs: number;
}

const STALLED_RETRIES = 20;

/**
 * Sends the newest snapshot from its beginning. `newest` is null where this node has no snapshot: then `retrySending`
 * looks again.
 */
export function startSending<S extends SnapshotHead>(
  sender: Sender,
  peer: PeerProgress<S>,
  newest: S | null,
  options: SendingOptions,
  now: number,
  out: SnapshotOutputs,
): void {
  peer.sending = newest && { point: newest, offset: 0, stage: 'reading', since: now, movedAt: now };
  if (newest !== null) readChunk(sender, newest.name, 0, options, out);
}

/**
 * Called with each heartbeat: a chunk that was lost is read again, and a transfer that stands still begins anew with
 * the newest snapshot.
 */
export function retrySending<S extends SnapshotHead>(
  sender: Sender,
  peer: PeerProgress<S>,
  newest: S | null,
  options: SendingOptions,
  now: number,
  out: SnapshotOutputs,
): void {
  const { sending } = peer;
  const { retryMs } = options;
  if (sending === null || now - sending.movedAt >= STALLED_RETRIES * retryMs)
    return startSending(sender, peer, newest, options, now, out);
  if (sending.stage === 'reading' || now - sending.since < retryMs) return;
  peer.sending = { ...sending, stage: 'reading', since: now };
  readChunk(sender, sending.point.name, sending.offset, options, out);
}

function readChunk(
  sender: Sender,
  name: string,
  offset: number,
  { chunkBytes: maxBytes }: SendingOptions,
  out: SnapshotOutputs,
): void {
  if (sender.chunkReads.some((read) => read.name === name && read.offset === offset)) return;
  sender.chunkReads = [...sender.chunkReads, { name, offset }];
  out.push({ type: 'readSnapshot', name, offset, maxBytes });
}

/**
 * A chunk was read: gives the snapshot, and the peers to send the chunk to. Null where nothing is to be sent. A chunk that can't be
 * read, or with which the file ends too early or too late, is never sent as if it were right (R38, R41).
 */
export function chunkRead<S extends SnapshotHead>(
  sender: Sender,
  peers: Iterable<readonly [NodeId, PeerProgress<S>]>,
  read: { readonly name: string; readonly offset: number; readonly bytes: Uint8Array | null; readonly isLast: boolean },
  now: number,
): { readonly point: S; readonly to: readonly NodeId[] } | null {
  const { name, offset, bytes, isLast } = read;
  sender.chunkReads = sender.chunkReads.filter((each) => each.name !== name || each.offset !== offset);
  const to: NodeId[] = [];
  let sent: S | null = null;
  for (const [id, peer] of peers) {
    const { sending } = peer;
    if (sending?.stage !== 'reading' || sending.point.name !== name || sending.offset !== offset) continue;
    const { point } = sending;
    const isRight =
      bytes !== null && isLast === (offset + bytes.length === point.bytes) && (isLast || bytes.length > 0);
    if (!isRight) {
      peer.sending = null; // `retrySending` begins anew.
      continue;
    }
    peer.sending = { ...sending, stage: 'sent', since: now };
    sent = point;
    to.push(id);
  }
  return sent && { point: sent, to };
}

/**
 * The peer has answered with the offset at which it goes on, or null once it has the whole. Returns whether it has:
 * then the transfer is over.
 */
export function continueSending<S extends SnapshotHead>(
  sender: Sender,
  peer: PeerProgress<S>,
  answer: { readonly index: number; readonly term: number; readonly offset: number | null },
  options: SendingOptions,
  now: number,
  out: SnapshotOutputs,
): boolean {
  const { sending } = peer;
  if (sending === null || sending.point.index !== answer.index || sending.point.term !== answer.term) return false;
  const { offset } = answer;
  if (offset === null) {
    peer.sending = null;
    return true;
  }
  // The answer to a chunk that came twice: the next chunk is being read, or is out.
  if (sending.stage !== 'sent' || offset > sending.point.bytes || offset === sending.offset) return false;
  peer.sending = { ...sending, offset, stage: 'reading', since: now, movedAt: now };
  readChunk(sender, sending.point.name, offset, options, out);
  return false;
}
