/**
 * Key encoders that match PostgreSQL's `hll_hash_…` functions. Pass `text` as a string, `bytea` as bytes, and `bigint`
 * as a number or bigint. Narrower types are hashed from fewer bytes, so they need these encoders.
 */
import { outOfRange, wrongType } from '../../errors.ts';

/**
 * Encodes a 32-bit signed integer as the key that `hll_hash_integer` hashes. A plain number is hashed as a bigint.
 *
 * @example
 * ```ts
 * import { integer, PostgresHyperLogLog } from '@dsys/hll/postgres';
 *
 * const users = PostgresHyperLogLog.create();
 * users.add(integer(42));
 * console.log(users.estimate()); // → 1
 * ```
 */
export function integer(value: number): Uint8Array {
  if (typeof value !== 'number' || (value | 0) !== value) throw outOfRange('integer', '-2^31..2^31-1', value);
  return littleEndian(value, 4);
}

/**
 * Encodes a 16-bit signed integer as the key that `hll_hash_smallint` hashes.
 *
 * @example
 * ```ts
 * import { PostgresHyperLogLog, smallint } from '@dsys/hll/postgres';
 *
 * const shops = PostgresHyperLogLog.create();
 * shops.add(smallint(42));
 * console.log(shops.estimate()); // → 1
 * ```
 */
export function smallint(value: number): Uint8Array {
  if (typeof value !== 'number' || (value << 16) >> 16 !== value) throw outOfRange('smallint', '-32768..32767', value);
  return littleEndian(value, 2);
}

/**
 * Encodes a boolean as the key that `hll_hash_boolean` hashes.
 *
 * @example
 * ```ts
 * import { boolean, PostgresHyperLogLog } from '@dsys/hll/postgres';
 *
 * const flags = PostgresHyperLogLog.create();
 * flags.add(boolean(true));
 * console.log(flags.estimate()); // → 1
 * ```
 */
export function boolean(value: boolean): Uint8Array {
  if (typeof value !== 'boolean') throw wrongType('boolean', 'true or false', value);
  return Uint8Array.of(value ? 1 : 0);
}

const littleEndian = (value: number, byteCount: number): Uint8Array =>
  Uint8Array.from({ length: byteCount }, (_, i) => value >>> (8 * i));
