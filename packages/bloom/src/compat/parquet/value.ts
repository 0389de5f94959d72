/**
 * Encodes keys for Parquet's filters, which hash a value's PLAIN encoding without a length prefix (BloomFilter.md).
 * This differs from the `@dsys/hash` key encoding: an INT32 takes 4 bytes instead of 8, and the DOUBLE 3 is not the
 * same key as the integer 3.
 */
import { isUint8Array, outOfRange, wrongType } from '@dsys/codec';
import { keyBytes } from '@dsys/hash';

/**
 * Parquet's physical types, which determine how a value is hashed. Each logical type, such as DATE or DECIMAL, is
 * stored as one of them.
 */
export type ParquetType =
  'BOOLEAN' | 'INT32' | 'INT64' | 'INT96' | 'FLOAT' | 'DOUBLE' | 'BYTE_ARRAY' | 'FIXED_LEN_BYTE_ARRAY';

/** The types in the order of `parquet.thrift`. */
export const PARQUET_TYPES: readonly ParquetType[] = [
  'BOOLEAN',
  'INT32',
  'INT64',
  'INT96',
  'FLOAT',
  'DOUBLE',
  'BYTE_ARRAY',
  'FIXED_LEN_BYTE_ARRAY',
];

/**
 * A column value: a number for INT32, FLOAT and DOUBLE, a number or bigint for INT64, a string or bytes for BYTE_ARRAY,
 * and bytes for the types of fixed length.
 */
export type ParquetValue = number | bigint | string | Uint8Array;

/**
 * Encodes a column value as the key that Parquet's filters use.
 *
 * It knows only the column's physical type, so pass the value as the file stores it. A filter reports any other form
 * as absent, without an error.
 *
 * | Column | Value to pass |
 * | --- | --- |
 * | Unsigned integer | The signed value with the same bits: `value \| 0` for INT32, and `BigInt.asIntN(64, value)` for INT64 |
 * | DATE | The number of days since 1970 |
 * | TIMESTAMP or TIME | An integer in the column's unit. DuckDB's default is microseconds, not milliseconds. |
 * | UUID | Its 16 bytes, not its string |
 * | DECIMAL stored as an integer | The unscaled integer, such as `2000` for 20.00 |
 * | DECIMAL stored as bytes, as is pyarrow's default | The unscaled integer in big-endian two's complement, at the column's width |
 * | FLOAT or DOUBLE | For zero, test both `0` and `-0`. For NaN, skip no row group, because its bits vary. |
 * | INT96, INTERVAL or FLOAT16 | The stored bytes |
 *
 * @throws RangeError or TypeError if the value does not fit the type, or the type is BOOLEAN, which has no filters.
 * @example
 * ```ts
 * import { parquetKey } from '@dsys/bloom/parquet';
 *
 * console.log(parquetKey('INT32', 7)); // → Uint8Array(4) [ 7, 0, 0, 0 ]
 * ```
 */
export function parquetKey(type: ParquetType, value: ParquetValue): Uint8Array {
  switch (type) {
    case 'INT32':
      return ofView(4, (view) => view.setInt32(0, integer(value, 'an INT32', -(2 ** 31), 2 ** 31 - 1), true));
    case 'INT64': {
      const wide = typeof value === 'bigint' ? value : BigInt(integer(value, 'an INT64', -(2 ** 53), 2 ** 53));
      if (BigInt.asIntN(64, wide) !== wide) throw outOfRange('value', 'an INT64', value);
      return ofView(8, (view) => view.setBigInt64(0, wide, true));
    }
    case 'FLOAT':
      return ofView(4, (view) => view.setFloat32(0, float(value), true));
    case 'DOUBLE':
      return ofView(8, (view) => view.setFloat64(0, float(value), true));
    case 'INT96':
    case 'FIXED_LEN_BYTE_ARRAY':
      // The text of a UUID, a decimal or a time is not what such a column stores.
      if (!isUint8Array(value)) {
        throw wrongType('value', `the stored bytes of the ${type} column, as a Uint8Array`, value);
      }
      return value;
    case 'BYTE_ARRAY':
      if (typeof value === 'number' || typeof value === 'bigint') {
        throw wrongType('value', 'a string or Uint8Array', value);
      }
      return keyBytes(value);
    default:
      throw outOfRange('type', 'a Parquet physical type other than BOOLEAN', type);
  }
}

function ofView(byteCount: number, write: (view: DataView) => void): Uint8Array {
  const bytes = new Uint8Array(byteCount);
  write(new DataView(bytes.buffer));
  return bytes;
}

function integer(value: ParquetValue, what: string, min: number, max: number): number {
  if (typeof value === 'bigint' && value >= BigInt(min) && value <= BigInt(max)) return Number(value);
  if (!(Number.isInteger(value) && (value as number) >= min && (value as number) <= max)) {
    throw outOfRange('value', what, value);
  }
  return value as number;
}

function float(value: ParquetValue): number {
  if (typeof value !== 'number') throw wrongType('value', 'a number', value);
  return value;
}
