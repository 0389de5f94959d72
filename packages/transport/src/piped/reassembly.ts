/**
 * Reassembles frames from their fragments. A pipe shows nothing of a message until its last byte has arrived, so a large
 * frame in one message would look like silence on a slow link.
 */
import { type ByteReader, joinBytes, readFixedBytes, readVarint } from '@dsys/codec';
import type { Lane } from '../transport.ts';
import type { LanedFrame } from './wire.ts';

/** Size of every fragment of a frame but the last. It is part of the wire format. */
export const FRAGMENT_BYTES: number = 64 * 1024;

/** Holds at most one incomplete frame per lane, and only the bytes that have arrived. */
export class Reassembly {
  private readonly partial = new Map<
    Lane,
    { readonly length: number; readonly startedAt: number; readonly parts: Uint8Array[] }
  >();

  /** Reads a fragment. Returns the complete frame, or the time since its first fragment. Throws `DecodeError`. */
  add(reader: ByteReader, maxFrameBytes: number, now: number): LanedFrame | { readonly unfinishedMs: number } {
    const head = readVarint(reader, 'length', maxFrameBytes * 2 + 1);
    const lane = head % 2 === 1 ? 'bulk' : 'control';
    const length = Math.floor(head / 2);
    const partial = this.partial.get(lane) ?? { length, startedAt: now, parts: [] };
    if (length !== partial.length) {
      throw reader.invalid('length', `${partial.length}, as in the first fragment`, length);
    }

    const missing = length - partial.parts.length * FRAGMENT_BYTES;
    partial.parts.push(readFixedBytes(reader, 'fragment', Math.min(missing, FRAGMENT_BYTES)));
    reader.end();

    if (missing > FRAGMENT_BYTES) {
      this.partial.set(lane, partial);
      return { unfinishedMs: now - partial.startedAt };
    }

    this.partial.delete(lane);
    return { lane, frame: joinBytes(partial.parts) };
  }
}
