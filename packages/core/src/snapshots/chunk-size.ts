/**
 * Chooses the size of a transfer's next chunk. One chunk moves per round trip, so a fixed size limits a fast link to a
 * distant peer: 256 KiB per 70 ms is 3.6 MB/s. Large chunks, however, would delay the heartbeats on a narrow link.
 *
 * The transfer therefore starts with a small *probe*, whose duration is the round trip. The size then doubles while a
 * chunk takes little longer than that, and halves when it takes twice as long. The estimate ends with the transfer.
 *
 * `docs/decisions/0141-catch-up-speed.md` has the reason for each rule.
 */

/**
 * The size up to which the node classes let chunks grow.
 *
 * @internal
 */
export const MAX_GROWN_CHUNK_BYTES: number = 4 << 20;

/** A snapshot of fewer chunks cannot make up for the round trip of the probe. */
const MIN_CHUNKS = 8;
const PROBES_PER_CHUNK = 32;
/** Durations relative to the round trip. */
const GROW_BELOW = 1.5;
const SHRINK_ABOVE = 2;

/** @internal The chunk size of one transfer. */
export interface ChunkSize {
  /** The size of the current chunk. */
  readonly bytes: number;
  /** The limit for this transfer, which is below every grown chunk that was lost. */
  readonly maxBytes: number;
  /** The shortest time that a chunk has taken, in ms, or null until a probe is acknowledged. */
  readonly roundTripMs: number | null;
  /** Whether the current chunk was resent. Its duration is then unknown, because either copy may be acknowledged. */
  readonly isResent: boolean;
}

interface Limits {
  readonly chunkBytes: number;
  readonly maxChunkBytes?: number;
  readonly retryMs: number;
}

/** Returns the size of the probe, or undefined if all chunks of this transfer have `chunkBytes`. */
export function firstSize(snapshotBytes: number, { chunkBytes, maxChunkBytes = 0 }: Limits): ChunkSize | undefined {
  if (maxChunkBytes <= chunkBytes || snapshotBytes < MIN_CHUNKS * chunkBytes) return undefined;
  const bytes = Math.ceil(chunkBytes / PROBES_PER_CHUNK);
  return { bytes, maxBytes: maxChunkBytes, roundTripMs: null, isResent: false };
}

/** Returns the size after a chunk that was acknowledged `tookMs` after it was last sent. */
export function sizeAfterAck(size: ChunkSize, tookMs: number, { chunkBytes, retryMs }: Limits): ChunkSize {
  if (size.isResent) return { ...size, isResent: false };
  if (size.roundTripMs === null) return { ...size, bytes: chunkBytes, roundTripMs: tookMs };

  const roundTripMs = Math.min(size.roundTripMs, tookMs);
  let { bytes } = size;
  // The second bound covers a probe that was delayed, and so overstates the round trip.
  if (tookMs < Math.min(GROW_BELOW * roundTripMs, retryMs / 2)) {
    bytes = Math.min(2 * bytes, size.maxBytes);
  } else if (tookMs > SHRINK_ABOVE * roundTripMs) {
    bytes = halved(bytes, chunkBytes);
  }
  return { ...size, bytes, roundTripMs };
}

/** Returns the size for resending a chunk. A grown chunk may have exceeded the receiver's frame limit. */
export function sizeAfterLoss(size: ChunkSize, { chunkBytes }: Limits): ChunkSize {
  if (size.bytes <= chunkBytes) return { ...size, isResent: true };
  return { ...size, bytes: chunkBytes, maxBytes: halved(size.bytes, chunkBytes), isResent: true };
}

const halved = (bytes: number, minBytes: number): number => Math.max(Math.floor(bytes / 2), minBytes);
