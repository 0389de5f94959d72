import { crc32, djb2, haproxyAvalanche, sdbm, wt6, xxh64 } from '@dsys/hash';
import { outOfRange, resolveStructureOptions, wrongType } from '../errors.ts';
import type { Key } from '../ring/dialect.ts';
import { withMinPoints } from '../ring/point-limit.ts';
import { type CompatDialect, fixedPoints } from './rules.ts';

/** The functions of `hash-type consistent FUNCTION`. */
export type HaproxyHash = 'sdbm' | 'djb2' | 'wt6' | 'crc32';

/** The options of HAProxy's line `hash-type consistent`. */
export interface HaproxyOptions {
  /**
   * The key hash function.
   *
   * @defaultValue `'sdbm'`
   */
  readonly hash?: HaproxyHash | undefined;
  /**
   * Whether to apply HAProxy's `avalanche` modifier, which mixes the key's hash again.
   *
   * @defaultValue As in HAProxy: true if `hash` is omitted, otherwise false.
   */
  readonly avalanche?: boolean | undefined;
  /**
   * The source of a server's numeric `id`, which determines the positions of its points:
   *
   * - `'numeric'` (default): each node ID is the number as a string (`'1'`, or `nodesOf([{ id: 1, … }])`);
   * - `'listed'`: 1, 2, 3 … in list order, which is how HAProxy numbers servers without a configured `id`;
   * - a record: the number for each node id.
   */
  readonly ids?: 'numeric' | 'listed' | Readonly<Record<string, number>> | undefined;
}

/**
 * HAProxy (2.6.12), `balance …` with `hash-type consistent`.
 *
 * - Points: 16 · weight, weights 1 to 256. Point k of server `id` is at mix(id · 4096 + k), where mix is Bob Jenkins'
 *   32-bit integer hash times 3,221,225,473. The address is not hashed (`hash-key addr`, added in 3.0, is not
 *   supported).
 * - Key hash: sdbm, djb2, wt6 or crc32, followed by the same mix if `avalanche` is set. Search: the nearest point in
 *   either direction, by distance modulo 2^32. At equal distances, the lower point wins.
 * - `balance source` is not supported, because it uses the address as a number instead of these hashes.
 * - Equal points: these occur only if IDs differ by a multiple of 2^20. The server listed first wins.
 *
 * Known defects: 16 points per server balance poorly; with 100 servers, the largest share is 1.5 times the mean.
 * Multiplying all weights by 10 fixes this, but moves keys once. Without `avalanche`, sdbm and djb2 cluster similar
 * keys: djb2 sends 900 of `key-0` … `key-999` to one of 10 servers. With `ids: 'listed'`, removing a server renumbers
 * and therefore moves all later servers. Omit servers of weight 0, which receive no keys. HAProxy uses round robin for
 * requests without a key.
 *
 * Migration: first give every server its current number as an explicit `id`. Later changes then move the minimum number
 * of keys, which `diff` lists.
 *
 * @example
 * ```ts
 * import { Ring } from '@dsys/hashring';
 * import { haproxy } from '@dsys/hashring/compat';
 *
 * const ring = Ring.of(['web-1', 'web-2'], { dialect: haproxy({ ids: 'listed' }) });
 * console.log(ring.owner('/index.html')); // → web-2
 * ```
 */
export function haproxy(options: HaproxyOptions = {}): CompatDialect {
  const {
    hash = 'sdbm',
    avalanche = options.hash === undefined,
    ids = 'numeric',
  } = resolveStructureOptions('haproxy', options, { hash: true, avalanche: true, ids: true });
  if (!Object.hasOwn(KEY_HASHES, hash)) throw outOfRange('hash', 'one of sdbm, djb2, wt6, crc32', hash);

  const keyHash = KEY_HASHES[hash];
  const function_ = `${hash}${avalanche ? ',avalanche' : ''}`;
  return {
    name: `haproxy(${function_}${nameOfIds(ids)})`,
    bits: 32,
    search: 'nearest',
    ties: 'first',
    independent: ids !== 'listed',
    pointsPerNode: fixedPoints(16),
    weight: { min: 1, max: 256, integer: true },
    position: avalanche ? (key) => haproxyAvalanche(keyHash(key)) : keyHash,
    points: withMinPoints(
      (weight) => 16 * weight,
      (members) =>
        members.map(({ id, weight }, i) => pointsOf(ids === 'listed' ? i + 1 : numberOf(id, ids), 16 * weight)),
    ),
    rules: {
      program: 'HAProxy 2.6.12, hash-type consistent',
      keyHash: `${hash === 'crc32' ? 'CRC-32' : hash}${avalanche ? ' and avalanche' : ''}`,
      pointHash: 'avalanche mix of id · 4096 + k',
      labelOf: (id) => (ids === 'listed' ? 'its place in the list' : String(numberOf(id, ids))),
    },
  };
}

const KEY_HASHES: Readonly<Record<HaproxyHash, (key: Key) => number>> = { sdbm, djb2, wt6, crc32: (key) => crc32(key) };

function pointsOf(id: number, count: number): Uint32Array {
  const points = new Uint32Array(count);
  // 4096 is the maximum weight, 256, times 16. The inputs of different servers do not overlap as long as IDs are below
  // 2^20.
  for (let k = 0; k < count; k++) points[k] = haproxyAvalanche(Math.imul(id, 4096) + k);
  return points;
}

function numberOf(id: string, ids: 'numeric' | 'listed' | Readonly<Record<string, number>>): number {
  const known = typeof ids === 'string' ? /^\d{1,10}$/.test(id) : Object.hasOwn(ids, id);
  if (!known) {
    throw wrongType('id', "the server's numeric HAProxy id as a string, or a key of the `ids` option", id);
  }
  const number = typeof ids === 'string' ? Number(id) : ids[id]!;
  if (!(Number.isInteger(number) && number >= 1 && number < 2 ** 31)) {
    throw outOfRange(`number of ${id}`, 'an integer, 1..2147483647', number);
  }
  return number;
}

/** Encodes the `ids` option for the dialect's name, since it affects placement. A record is encoded as a hash. */
function nameOfIds(ids: 'numeric' | 'listed' | Readonly<Record<string, number>>): string {
  if (ids === 'numeric') return '';
  if (ids === 'listed') return ',listed';
  const entries = Object.entries(ids).sort(([a], [b]) => (a < b ? -1 : 1));
  return `,ids=${xxh64(JSON.stringify(entries)).toString(16)}`;
}
