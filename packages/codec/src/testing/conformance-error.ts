import { BrandedError } from '../branded-error.ts';
import { spacedHex } from '../spaced-hex.ts';
import type { CheckOptions } from './codec-under-test.ts';

/** The details of a `CodecLawBroken`. */
export interface BrokenDetails {
  /** Name of the violated property. */
  readonly law: string;
  /** ID of the failing case. */
  readonly case: string;
  /** Description of the failure. */
  readonly what: string;
  /** The options of the failing run. */
  readonly options: CheckOptions;
  /** The failing input, if the case has one. */
  readonly bytes: Uint8Array | null;
}

/** Thrown when a codec violates a property. The message includes the case, its input, and a call that reproduces it. */
export class CodecLawBroken extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/codec CodecLawBroken';
  override readonly name: string = 'CodecLawBroken';
  /**
   * The codec failed one of the generated cases. Reproduce it with the call in the message, and fix the encoder or
   * decoder.
   */
  readonly code = 'codec-law-broken';
  /** Name of the violated property. */
  readonly law: string;
  /** ID of the failing case. To reproduce it, pass it as `only` with the same seed. */
  readonly case: string;
  /** Seed of the failing run. */
  readonly seed: number;
  /** The failing input, if the case has one. */
  readonly bytes: Uint8Array | null;

  constructor({ law, case: id, what, options, bytes }: BrokenDetails) {
    const lines = [
      `${law}: broken`,
      `  what    ${what}`,
      `  case    ${id}`,
      ...(bytes === null ? [] : [`  bytes   ${toHex(bytes)}`]),
      `  seed    ${options.seed}`,
      `  replay  checkCodec(codec, ${JSON.stringify({ ...options, only: id })})`,
    ];

    super(lines.join('\n'));
    this.law = law;
    this.case = id;
    this.seed = options.seed ?? 0;
    this.bytes = bytes;
  }
}

/** Shows the first bytes in hexadecimal, and the count if there are more. */
export function toHex(bytes: Uint8Array): string {
  const shown = spacedHex(bytes.subarray(0, 256));
  return bytes.length > 256 ? `${shown} … (${bytes.length} bytes)` : shown || 'none';
}
