/**
 * The format of the file `digests`, which has the digest of each log entry with calls; see `replicated/digest.ts`.
 *
 * The file is a ring with one record per log index, so it is never trimmed. A record has two big-endian 32-bit integers:
 * the digest, and a *seal*, which is a hash of the digest, its version, the entry, and the disk's ID. A record with a wrong
 * seal is no evidence, so the file may be missing, stale, torn or from another disk.
 */
import { DIGEST_VERSION, withBytes, withValue } from '../../../replicated/digest.ts';
import type { TimedEntry } from '../../../replicated/service-machine.ts';

export const DIGESTS_FILE = 'digests';
export const RING_RECORDS: number = 2 ** 20;
export const RECORD_BYTES = 8;

/** The start of an entry is enough to tell it from one with the same index, time and length in another history. */
const SEALED_BYTES = 64;

export const offsetOf = (index: number): number => (index % RING_RECORDS) * RECORD_BYTES;

/** A seal is odd, unlike that of an empty record. */
export function sealOf(diskId: string, { index, wallMs, bytes }: TimedEntry, digest: number): number {
  let seal = withValue(DIGEST_VERSION, diskId);
  for (const number of [index, wallMs, bytes.length, digest]) seal = withValue(seal, number);
  return withBytes(seal, bytes.subarray(0, SEALED_BYTES)) | 1;
}

/** The contents of the file. */
export class DigestRecords {
  private readonly diskId: string;
  private readonly file: DataView;

  constructor(diskId: string, { buffer, byteOffset, length }: Uint8Array) {
    this.diskId = diskId;
    this.file = new DataView(buffer, byteOffset, length);
  }

  /** Returns the digest that this disk has recorded for an entry, or null. */
  find(entry: TimedEntry): number | null {
    const offset = offsetOf(entry.index);
    if (offset + RECORD_BYTES > this.file.byteLength) return null;

    const digest = this.file.getInt32(offset);
    return this.file.getInt32(offset + 4) === sealOf(this.diskId, entry, digest) ? digest : null;
  }
}
