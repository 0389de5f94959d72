/**
 * The snapshot file format. Each block has a separate checksum, so a read can start at any block and still verify every byte. The snapshot's digest chains those checksums, so it needs no second pass or extra memory.
 *
 *     0        8      12       16     24         32
 *     │ magic  │ ver. │ block  │  0   │ checksum │ 64 KiB │ sum │ 64 KiB │ sum │ the rest │ sum │ trailer (32 bytes)
 *
 *     trailer    │ magic │ bytes (u64) │ digest │ checksum │
 *
 * The checksum of block i is XXH64 of its bytes, seeded with i. The digest starts at 0. For each block, it becomes
 * XXH64 of the block's checksum, seeded with the previous digest. A final step hashes the snapshot's length (u64) in
 * the same way.
 */
import { wrongType } from '@dsys/codec';
import { xxh64Bytes } from '@dsys/hash';
import { FORMAT_VERSION, getU64, setU64 } from './segment.ts';

/** Size of a checksummed snapshot block, in bytes. */
export const SNAPSHOT_BLOCK_BYTES: number = 64 * 1024;
export const SNAPSHOT_HEADER_BYTES = 32;
export const SNAPSHOT_TRAILER_BYTES = 32;
const SUM_BYTES = 8;

const HEADER_MAGIC = 'dsyssnap';
const TRAILER_MAGIC = 'dsyssend';

/** Computes a snapshot's checksum incrementally. The result does not depend on the chunk boundaries. */
export class SnapshotDigest {
  private readonly block: Uint8Array<ArrayBuffer> = new Uint8Array(SNAPSHOT_BLOCK_BYTES + SUM_BYTES);
  private readonly view: DataView<ArrayBuffer> = new DataView(this.block.buffer);
  private filled = 0;
  private index = 0;
  private readonly chain = new Chain();
  /** Number of bytes processed so far. */
  bytes = 0;

  /**
   * Adds a chunk. `onBlock` receives each completed block followed by its checksum, as stored in the file. The argument
   * is a view that is valid only during the call.
   */
  update(chunk: Uint8Array, onBlock?: (sealed: Uint8Array) => void): void {
    checkChunk(chunk);
    let at = 0;
    while (at < chunk.length) {
      const taken = Math.min(chunk.length - at, SNAPSHOT_BLOCK_BYTES - this.filled);
      this.block.set(chunk.subarray(at, at + taken), this.filled);
      this.filled += taken;
      at += taken;
      if (this.filled === SNAPSHOT_BLOCK_BYTES) this.seal(onBlock);
    }
    this.bytes += chunk.length;
  }

  /** Emits the final block, and returns the digest as 16 hexadecimal digits. */
  finish(onBlock?: (sealed: Uint8Array) => void): string {
    if (this.filled > 0) this.seal(onBlock);
    return this.chain.finish(this.bytes);
  }

  private seal(onBlock: ((sealed: Uint8Array) => void) | undefined): void {
    const sum = blockSum(this.block, this.filled, this.index);
    this.view.setUint32(this.filled, sum[0]!, true);
    this.view.setUint32(this.filled + 4, sum[1]!, true);
    onBlock?.(this.block.subarray(0, this.filled + SUM_BYTES));
    this.chain.add(sum);
    this.filled = 0;
    this.index++;
  }
}

/** Throws unless the value is a Uint8Array. */
export function checkChunk(chunk: Uint8Array): void {
  if (chunk?.BYTES_PER_ELEMENT !== 1) throw wrongType('chunk', 'a Uint8Array', chunk);
}

/**
 * Computes the same digest as `SnapshotDigest` for data that is already in memory. It avoids allocating a block buffer,
 * which takes ten times as long as hashing a small snapshot.
 */
export function snapshotChecksum(bytes: Uint8Array): string {
  const chain = new Chain();
  for (let at = 0, index = 0; at < bytes.length; at += SNAPSHOT_BLOCK_BYTES, index++) {
    const block = bytes.subarray(at, at + SNAPSHOT_BLOCK_BYTES);
    chain.add(blockSum(block, block.length, index));
  }
  return chain.finish(bytes.length);
}

/** Combines block checksums into the snapshot's digest. */
class Chain {
  private readonly digest = new Uint32Array(2);
  private readonly scratch = new Uint8Array(8);
  private readonly view = new DataView(this.scratch.buffer);

  add(sum: Uint32Array): void {
    this.view.setUint32(0, sum[0]!, true);
    this.view.setUint32(4, sum[1]!, true);
    this.mix();
  }

  finish(byteCount: number): string {
    setU64(this.view, 0, byteCount);
    this.mix();
    return hex(this.digest);
  }

  private mix(): void {
    xxh64Bytes(this.scratch, 0, 8, this.digest, this.digest[0]!, this.digest[1]!);
  }
}

/** The first bytes of a snapshot's file. */
export function encodeSnapshotHeader(): Uint8Array {
  const bytes = new Uint8Array(SNAPSHOT_HEADER_BYTES);
  const view = new DataView(bytes.buffer);
  setText(bytes, HEADER_MAGIC);
  view.setUint32(8, FORMAT_VERSION, true);
  view.setUint32(12, SNAPSHOT_BLOCK_BYTES, true);
  return sealed(bytes);
}

/** Validates a snapshot header. Returns a description of the problem, or `null`. */
export function snapshotHeaderFault(bytes: Uint8Array): string | null {
  if (!isSealed(bytes, SNAPSHOT_HEADER_BYTES, HEADER_MAGIC)) return 'its header is invalid';
  const view = new DataView(bytes.buffer, bytes.byteOffset);
  const version = view.getUint32(8, true);
  if (version > FORMAT_VERSION) return `it was written by a newer release (format version ${version})`;
  return view.getUint32(12, true) === SNAPSHOT_BLOCK_BYTES ? null : 'its block size is not supported';
}

/** The last bytes of a snapshot's file. */
export function encodeSnapshotTrailer(byteCount: number, checksum: string): Uint8Array {
  const bytes = new Uint8Array(SNAPSHOT_TRAILER_BYTES);
  const view = new DataView(bytes.buffer);
  setText(bytes, TRAILER_MAGIC);
  setU64(view, 8, byteCount);
  view.setUint32(16, Number.parseInt(checksum.slice(8), 16), true);
  view.setUint32(20, Number.parseInt(checksum.slice(0, 8), 16), true);
  return sealed(bytes);
}

/** Decodes a trailer. Returns `null` if it is invalid or does not match the file size. */
export function decodeSnapshotTrailer(
  bytes: Uint8Array,
  fileBytes: number,
): { readonly bytes: number; readonly checksum: string } | null {
  if (!isSealed(bytes, SNAPSHOT_TRAILER_BYTES, TRAILER_MAGIC)) return null;
  const view = new DataView(bytes.buffer, bytes.byteOffset);
  const byteCount = getU64(view, 8);
  if (fileBytes !== snapshotFileBytes(byteCount)) return null;
  return { bytes: byteCount, checksum: hex([view.getUint32(16, true), view.getUint32(20, true)]) };
}

/** Size of the file of a snapshot with `byteCount` bytes. */
export function snapshotFileBytes(byteCount: number): number {
  const blocks = Math.ceil(byteCount / SNAPSHOT_BLOCK_BYTES);
  return SNAPSHOT_HEADER_BYTES + byteCount + blocks * SUM_BYTES + SNAPSHOT_TRAILER_BYTES;
}

/** Returns a block's file offset and its length including the checksum, for a snapshot of `byteCount` bytes. */
export function snapshotBlockAt(
  index: number,
  byteCount: number,
): { readonly offset: number; readonly length: number } {
  const offset = SNAPSHOT_HEADER_BYTES + index * (SNAPSHOT_BLOCK_BYTES + SUM_BYTES);
  const length = Math.min(SNAPSHOT_BLOCK_BYTES, byteCount - index * SNAPSHOT_BLOCK_BYTES) + SUM_BYTES;
  return { offset, length };
}

/** Verifies a block that was read from the file. Returns its data, or `null` if the block is corrupted. */
export function openSnapshotBlock(sealedBlock: Uint8Array, index: number): Uint8Array | null {
  const length = sealedBlock.length - SUM_BYTES;
  const sum = blockSum(sealedBlock, length, index);
  const view = new DataView(sealedBlock.buffer, sealedBlock.byteOffset + length);
  if (view.getUint32(0, true) !== sum[0] || view.getUint32(4, true) !== sum[1]) return null;
  return sealedBlock.subarray(0, length);
}

function blockSum(bytes: Uint8Array, length: number, index: number): Uint32Array {
  const sum = new Uint32Array(2);
  xxh64Bytes(bytes, 0, length, sum, index);
  return sum;
}

function sealed(bytes: Uint8Array): Uint8Array {
  const sum = new Uint32Array(2);
  xxh64Bytes(bytes, 0, 24, sum);
  const view = new DataView(bytes.buffer, bytes.byteOffset);
  view.setUint32(24, sum[0]!, true);
  view.setUint32(28, sum[1]!, true);
  return bytes;
}

function isSealed(bytes: Uint8Array, length: number, magic: string): boolean {
  if (bytes.length !== length) return false;
  const sum = new Uint32Array(2);
  xxh64Bytes(bytes, 0, 24, sum);
  const view = new DataView(bytes.buffer, bytes.byteOffset);
  let same = view.getUint32(24, true) === sum[0] && view.getUint32(28, true) === sum[1];
  for (let i = 0; i < magic.length; i++) same &&= bytes[i] === magic.charCodeAt(i);
  return same;
}

function setText(bytes: Uint8Array, text: string): void {
  for (let i = 0; i < text.length; i++) bytes[i] = text.charCodeAt(i);
}

const hex = (lanes: ArrayLike<number>): string =>
  lanes[1]!.toString(16).padStart(8, '0') + lanes[0]!.toString(16).padStart(8, '0');
