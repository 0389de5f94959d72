/** Packs unsigned integers of up to 24 bits, highest bit first. The last byte is padded with zeros. */
import type { ByteReader } from '@dsys/codec';

export class BitWriter {
  readonly #bytes: Uint8Array;
  #at = 0;
  /** Buffer whose low `#count` bits have not been written yet. Between calls, `#count` is at most 7. */
  #bits = 0;
  #count = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  write(value: number, width: number): void {
    this.#bits = (this.#bits << width) | value;
    this.#count += width;
    while (this.#count >= 8) {
      this.#count -= 8;
      this.#bytes[this.#at++] = this.#bits >>> this.#count;
    }
  }

  /** Pads the last byte with zeros. */
  end(): void {
    if (this.#count > 0) this.write(0, 8 - this.#count);
  }
}

export class BitReader {
  readonly #bytes: Uint8Array;
  #at = 0;
  /** Buffer whose low `#count` bits have not been returned yet. Between calls, `#count` is at most 7. */
  #bits = 0;
  #count = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  /** Reads a `width`-bit number. The caller must ensure that enough input remains. */
  read(width: number): number {
    while (this.#count < width) {
      this.#bits = (this.#bits << 8) | this.#bytes[this.#at++]!;
      this.#count += 8;
    }
    this.#count -= width;
    return (this.#bits >>> this.#count) & ((1 << width) - 1);
  }

  /** Throws unless the padding bits of the last byte are zero. */
  end(reader: ByteReader): void {
    if (this.read(this.#count) !== 0) throw reader.invalid('padding', 'zeros', 'ones', 'decode-not-canonical');
  }
}
