/** Factories for the two top-k algorithms. */
import { type BytesJson, fromBytesJson } from '@dsys/codec';
import { decodeTopK } from '../formats/top-k-binary.ts';
import type { ErrorOptions, ShapeOptions } from '../sketch/base-count-min.ts';
import { CountMinTopK, type KOption } from './count-min-top-k.ts';
import { SpaceSaving, type SpaceSavingOptions } from './space-saving.ts';

/** A top-k list. `algorithm` distinguishes the two kinds. */
export type TopK = SpaceSaving | CountMinTopK;

/**
 * Creates and restores lists of the most frequent keys (heavy hitters). {@link SpaceSaving} has deterministic bounds
 * and uses the least memory. {@link CountMinTopK} also estimates keys that are not on its list.
 *
 * @example
 * ```ts
 * import { TopK } from '@dsys/cms';
 *
 * const top = TopK.spaceSaving({ capacity: 1000 });
 * top.addMany(['a', 'b', 'a']);
 * console.log(top.top(10).map(({ key, estimate }) => `${key}: ${estimate}`)); // → [ 'a: 2', 'b: 1' ]
 * ```
 */
export const TopK: {
  /** Creates a Space-Saving list that tracks `capacity` keys. Throws `RangeError` for an invalid option. */
  spaceSaving(options: SpaceSavingOptions): SpaceSaving;
  /** Creates a list of k keys, backed by a count-min sketch. Throws `RangeError` for an invalid option. */
  countMin(options: KOption & (ErrorOptions | ShapeOptions)): CountMinTopK;
  /** Restores either kind of list from the output of `toBytes`. Throws `DecodeError` for invalid bytes. */
  fromBytes(bytes: Uint8Array): TopK;
  /** Restores either kind of list from the parsed output of `toJSON`. Throws `TypeError` or `DecodeError` if it is invalid. */
  fromJSON(json: BytesJson): TopK;
} = {
  spaceSaving: (options) => SpaceSaving.create(options),
  countMin: (options) => ('epsilon' in options ? CountMinTopK.forError(options) : CountMinTopK.create(options)),
  fromJSON: (json) => TopK.fromBytes(fromBytesJson('dsys-top-k', json)),
  fromBytes(bytes) {
    const { candidates, total, table } = decodeTopK(bytes);
    return table === null ? new SpaceSaving(candidates, total) : new CountMinTopK(candidates, table);
  },
};
