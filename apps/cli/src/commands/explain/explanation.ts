/** A description of a file. Its fields are those of `--json`. */
export interface Explanation {
  /** The format in a few words. */
  readonly format: string;
  /** The parameters that the file holds. */
  readonly facts: Readonly<Record<string, string | number | boolean>>;
  /** The estimated count; null for a structure that doesn't count. */
  readonly estimate: {
    readonly of: string;
    readonly value: number;
    readonly lower: number;
    readonly upper: number;
  } | null;
  /** Sentences about the uses and the limits of the sketch. */
  readonly notes: readonly string[];
}

/** A format, recognized by its first bytes. */
export interface Format {
  /**
   * Whether a file that starts with these bytes may have this format. If omitted, `isLike` needs only the first bytes.
   */
  mayBegin?(head: Uint8Array): boolean;
  /**
   * Whether the file may have this format. If so, `explain` parses it and reports any error as corruption of this
   * format.
   */
  isLike(bytes: Uint8Array): boolean;
  /** Throws `DecodeError`. */
  explain(bytes: Uint8Array): Explanation;
}

/** The estimate of any HyperLogLog. */
export function cardinality(sketch: {
  bounds(sigmas?: number): { readonly lower: number; readonly estimate: number; readonly upper: number };
}): Explanation['estimate'] {
  const { lower, estimate, upper } = sketch.bounds(2);
  return { of: 'different items', value: estimate, lower: Math.floor(lower), upper: Math.ceil(upper) };
}

/** A count that is exact. */
export const exactly = (of: string, value: number): Explanation['estimate'] => ({
  of,
  value,
  lower: value,
  upper: value,
});
