/**
 * A state's checksum is the first half of the SHA-256 of its encoding. From format level 6, `cbor/content-hasher.ts`
 * computes that hash.
 *
 * Releases 0.1 and 0.2 hash the bits that each NaN happens to have, and its sign depends on how it was computed. To
 * compare with them, a member computes a checksum for every combination of signs.
 */
import { type Digest, sha256 } from '../snapshots/digest.ts';

/** Each NaN doubles the cost of hashing. */
const MAX_VARIANTS = 8;
/** The first byte of a NaN with each sign. */
const FIRST_BYTES = [0x7f, 0xff];

export const toChecksum = (sha256Hex: string): string => sha256Hex.slice(0, 32);

export class StateChecksum {
  private variants: Digest[] = [sha256()];

  /** @param nanOffsets - The offsets in `bytes` of the NaNs whose sign is unknown, in ascending order. */
  update(bytes: Uint8Array, nanOffsets: readonly number[]): void {
    if (this.variants.length * 2 ** nanOffsets.length > MAX_VARIANTS) this.variants = [];
    let from = 0;
    for (const offset of nanOffsets) {
      this.append(bytes.subarray(from, offset));
      this.variants = this.variants.flatMap((each) => FIRST_BYTES.map((byte) => each.update(Uint8Array.of(byte))));
      from = offset + 1;
    }
    this.append(bytes.subarray(from));
  }

  /** Returns the possible checksums, or none if there are too many. */
  finish(): string[] {
    return this.variants.map((each) => toChecksum(each.hex()));
  }

  private append(bytes: Uint8Array): void {
    this.variants = this.variants.map((each) => each.update(bytes));
  }
}
