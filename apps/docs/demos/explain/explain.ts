/** Detects which system wrote the bytes, and decodes them. */
import { findParquetBloomFilters } from '@dsys/bloom/parquet';
import { explainCms, isCms } from './cms.ts';
import { envelopeKindOf } from './envelope.ts';
import { type Explained, hex } from './explained.ts';
import { explainGuava, isGuava } from './guava.ts';
import { explainHll, isHll } from './hll.ts';
import { explainOurs, explainParquet, isOurs, isParquet } from './parquet.ts';
import { explainPostgres, isPostgres } from './postgres.ts';
import { explainRedis, isRedis } from './redis.ts';

const READERS: readonly (readonly [is: (bytes: Uint8Array) => boolean, explain: (bytes: Uint8Array) => Explained])[] = [
  [isRedis, explainRedis],
  [isOurs, explainOurs],
  [isHll, explainHll],
  [isCms, explainCms],
  [isPostgres, explainPostgres],
  // A Guava filter has no magic number, but its length must match.
  [isGuava, explainGuava],
  [isParquet, explainParquet],
];

/** Throws `RangeError` for an unknown format, or the package's error for a corrupt blob. */
export function explain(bytes: Uint8Array): Explained {
  const found = READERS.find(([is]) => is(bytes));
  if (found !== undefined) return found[1](bytes);

  const kind = envelopeKindOf(bytes);
  if (kind !== undefined)
    throw new RangeError(`This is a “${kind}” of @dsys. This page reads the kinds bloom, hll and cms.`);
  throw new RangeError(
    bytes.length === 0
      ? 'There is nothing in it.'
      : `It begins with ${hex(bytes.subarray(0, 4))}. The supported formats are our Bloom filter, HyperLogLog and count-min sketch (e4 73 79 73), a Redis HyperLogLog (48 59 4c 4c), a PostgreSQL hll (11 to 14), a Guava Bloom filter (00 or 01, and a matching length), a Parquet Bloom filter (15), and a Parquet file (ends with 50 41 52 31).`,
  );
}

/** A blob with a name. */
export interface Named {
  readonly name: string;
  readonly bytes: Uint8Array;
}

/** The blob in a file: all of it, or the first filter of a Parquet file. Throws `DecodeError` for a damaged footer. */
export function blobIn({ name, bytes }: Named): Named {
  if (String.fromCharCode(...bytes.subarray(-4)) !== 'PAR1') return { name, bytes };
  const [place] = findParquetBloomFilters(bytes);
  if (place === undefined) throw new RangeError(`${name} is a Parquet file without Bloom filters.`);
  const end = place.length === null ? bytes.length : place.offset + place.length;
  return { name: `${name}: ${place.path.join('.')}`, bytes: bytes.subarray(place.offset, end) };
}

/** Bytes from text: hexadecimal, with or without `\x` before it, as psql shows a value of type hll. */
export function bytesOfHex(text: string): Uint8Array {
  const digits = text
    .trim()
    .replace(/^\\x|^0x/i, '')
    .replace(/\s+/g, '');
  if (digits.length === 0 || digits.length % 2 !== 0 || /[^0-9a-f]/i.test(digits))
    throw new RangeError('This is not hexadecimal. Use two digits per byte, as psql prints a value of type hll.');
  return Uint8Array.from({ length: digits.length / 2 }, (_, i) => Number.parseInt(digits.slice(2 * i, 2 * i + 2), 16));
}
