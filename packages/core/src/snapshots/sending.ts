/**
 * Sends a snapshot to a peer whose next entry has been compacted (Raft §7, Figure 13). The next chunk is read from disk
 * only after the peer acknowledges the previous one, so at most one chunk per peer is in memory.
 *
 * On a narrow link, a large chunk can take longer than `retryMs`, and each copy delays the next chunk. Its timeout
 * therefore follows the duration of the previous chunk, and doubles on each retry. It is also not resent until the peer
 * has acknowledged a later heartbeat, because until then it may be waiting in a queue.
 */
import type { NodeId } from '@dsys/transport';
import { maxTransferMs } from '../algorithms/slow-links.ts';
import { type ChunkSize, firstSize, sizeAfterAck, sizeAfterLoss } from './chunk-size.ts';
import type { SnapshotHead, SnapshotOutputs } from './snapshot-head.ts';

/** An outgoing snapshot transfer. It is replaced, never mutated. */
export interface Sending<S extends SnapshotHead = SnapshotHead> {
  /** The snapshot that is being sent. */
  readonly point: S;
  /** The peer has acknowledged all bytes before this offset. */
  readonly offset: number;
  /** Whether the current chunk is being read from disk or has been sent. */
  readonly stage: 'reading' | 'sent';
  /** When the current stage started, in milliseconds. */
  readonly since: number;
  /** When the transfer last made progress, in milliseconds. */
  readonly movedAt: number;
  /**
   * Set once a large chunk has been sent: the extension of `retryMs`, and the heartbeat round of the latest chunk.
   *
   * @internal
   */
  readonly backoff?: { readonly ms: number; readonly round: number | null };
  /** @internal Set if the chunks of this transfer may grow. */
  readonly size?: ChunkSize;
}

/** The replication state of one peer. */
export interface PeerProgress<S extends SnapshotHead = SnapshotHead> {
  /** The snapshot transfer to this peer, or null. */
  sending: Sending<S> | null;
  /** The highest log index that is durable on the peer. */
  readonly matchIndex: number;
  /** The latest heartbeat round that the peer has acknowledged, if the protocol numbers its heartbeats. */
  readonly ackedRound?: number;
}

/** The sending state that all peers share. */
export interface Sender {
  /** Chunks that are being read from the disk. Peers that need the same one share its read. */
  chunkReads: readonly { readonly name: string; readonly offset: number }[];
}

/** Options for sending a snapshot. */
export interface SendingOptions {
  /** Size of a chunk, in bytes. Only `maxChunkBytes` allows larger ones. */
  readonly chunkBytes: number;
  /**
   * Size up to which chunks grow while the round trip, and not the bandwidth, limits the transfer, in bytes.
   *
   * @defaultValue `chunkBytes`
   */
  readonly maxChunkBytes?: number;
  /**
   * Timeout after which an unacknowledged chunk is resent, in milliseconds. After 20 times as long without progress,
   * the transfer restarts. Both times grow on a narrow link.
   */
  readonly retryMs: number;
}

/** @internal A `snapshotRead` input. */
export interface ChunkRead {
  readonly name: string;
  readonly offset: number;
  readonly bytes: Uint8Array | null;
  readonly isLast: boolean;
  readonly isRefused?: boolean;
}

/** Returns whether a chunk was read, and agrees with the snapshot's length. */
export const isValidChunk = (point: SnapshotHead, { offset, bytes, isLast }: ChunkRead): boolean =>
  bytes !== null && isLast === (offset + bytes.length === point.bytes) && (isLast || bytes.length > 0);

const STALLED_RETRIES = 20;

/**
 * Returns the transfer with another extension of its timeout, if it has large chunks. The extension is at most twice a
 * chunk's time on the narrowest link, and the next fast chunk ends it.
 */
function withBackoff<S extends SnapshotHead>(sending: Sending<S>, ms: number, options: SendingOptions): Sending<S> {
  if (sending.backoff === undefined) return sending;
  return { ...sending, backoff: { ...sending.backoff, ms: Math.min(ms, 2 * maxTransferMs(options.chunkBytes)) } };
}

/**
 * Starts sending the newest snapshot to a peer. If `newest` is null, nothing is sent until {@link retrySending} finds a
 * snapshot.
 *
 * @example
 * ```ts
 * import type { Output, ProtocolTypes } from '@dsys/core';
 * import { type PeerProgress, type Sender, type SnapshotHead, startSending } from '@dsys/core/snapshots';
 *
 * declare const newest: SnapshotHead;
 * const sender: Sender = { chunkReads: [] };
 * const peer: PeerProgress = { sending: null, matchIndex: 0 };
 * const outputs: Output<ProtocolTypes>[] = [];
 * startSending(sender, peer, newest, { chunkBytes: 65_536, retryMs: 500 }, 0, outputs);
 * ```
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
  if (peer.sending === null) return;

  const size = firstSize(peer.sending.point.bytes, options);
  if (size !== undefined) peer.sending = { ...peer.sending, size };
  readChunk(sender, peer.sending, options, out);
}

/** Resends a lost chunk, and restarts a stalled transfer with the newest snapshot. Call it on each heartbeat. */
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
  const { ms: backoffMs = 0, round = null } = sending?.backoff ?? {};
  if (sending === null || now - sending.movedAt >= STALLED_RETRIES * retryMs + 2 * backoffMs) {
    return startSending(sender, peer, newest, options, now, out);
  }
  if (sending.stage === 'reading' || now - sending.since < retryMs + backoffMs) return;
  if (round !== null && peer.ackedRound! <= round) return;

  peer.sending = { ...withBackoff(sending, 2 * backoffMs + retryMs, options), stage: 'reading', since: now };
  if (sending.size !== undefined) peer.sending = { ...peer.sending, size: sizeAfterLoss(sending.size, options) };
  readChunk(sender, peer.sending, options, out);
}

function readChunk(
  sender: Sender,
  { point, offset, size }: Sending,
  options: SendingOptions,
  out: SnapshotOutputs,
): void {
  const { name } = point;
  if (sender.chunkReads.some((read) => read.name === name && read.offset === offset)) return;
  sender.chunkReads = [...sender.chunkReads, { name, offset }];
  out.push({ type: 'readSnapshot', name, offset, maxBytes: size?.bytes ?? options.chunkBytes });
}

/**
 * Handles a `snapshotRead` input. Returns the snapshot and the peers that should get the chunk, or null if there are
 * none. A chunk is never sent if it is unreadable or shows that the file has the wrong length.
 *
 * @param round - The current heartbeat round, if the peers have an `ackedRound`.
 */
export function chunkRead<S extends SnapshotHead>(
  sender: Sender,
  peers: Iterable<readonly [NodeId, PeerProgress<S>]>,
  read: { readonly name: string; readonly offset: number; readonly bytes: Uint8Array | null; readonly isLast: boolean },
  now: number,
  round: number | null = null,
): { readonly point: S; readonly to: readonly NodeId[] } | null {
  const { name, offset, bytes } = read;
  sender.chunkReads = sender.chunkReads.filter((each) => each.name !== name || each.offset !== offset);
  const to: NodeId[] = [];
  let sent: S | null = null;
  for (const [id, peer] of peers) {
    const { sending } = peer;
    if (sending?.stage !== 'reading' || sending.point.name !== name || sending.offset !== offset) continue;

    const { point } = sending;
    if (!isValidChunk(point, read)) {
      peer.sending = null; // `retrySending` restarts the transfer.
      continue;
    }

    peer.sending = { ...sending, stage: 'sent', since: now };
    if (maxTransferMs(bytes!.length) > 0) {
      peer.sending = { ...peer.sending, backoff: { ms: sending.backoff?.ms ?? 0, round } };
    }

    sent = point;
    to.push(id);
  }
  return sent && { point: sent, to };
}

/**
 * Handles a peer's response, whose `offset` is where to resume, or null if the peer has the whole snapshot. Returns
 * whether the transfer is complete.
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

  // Ignore the response to a duplicate chunk: the next chunk is already being read or has been sent.
  if (sending.stage !== 'sent' || offset > sending.point.bytes || offset === sending.offset) return false;

  peer.sending = { ...sending, offset, stage: 'reading', since: now, movedAt: now };
  peer.sending = withBackoff(peer.sending, 2 * (now - sending.movedAt), options);
  if (sending.size !== undefined) {
    peer.sending = { ...peer.sending, size: sizeAfterAck(sending.size, now - sending.since, options) };
  }
  readChunk(sender, peer.sending, options, out);
  return false;
}
