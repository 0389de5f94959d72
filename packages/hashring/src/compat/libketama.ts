import { withMinPoints } from '../ring/point-limit.ts';
import { ketamaPoints, MD5_KEY, MD5_POINTS, md5Position } from './ketama.ts';
import { libketamaDigests, minKetamaPoints, sharesOf } from './point-count.ts';
import { type CompatDialect, fixedPoints, INTEGER_WEIGHTS } from './rules.ts';

/**
 * The dialect of RJ's libketama (commit 18cf9a7), the original ketama, and of the PHP, Lua, Python and Erlang bindings
 * in its repository.
 *
 * - Node ID: `host:port` exactly as in the server file. Weight: the file's second column (MB of memory).
 * - Label `host:port-k`. Points: `4 · floor(f32(f32(w / W) · 40.0 · n))`, with the product in double precision. Hash:
 *   MD5, four words per digest. Search: first point at or above.
 * - Equal points: list order with glibc's stable `qsort`; undefined elsewhere.
 *
 * Known defects: each server's point count depends on the total weight W and the server count n, so changing one server
 * moves keys between others. With weights from 1 to 4, an eleventh server moves 3.6 % of all keys in addition to the 10
 * % that it receives. A very low weight gets no points. With 100 equal servers, the largest share is 1.2 times the
 * mean.
 *
 * Migration: first switch every client to a `Ring` with this dialect, which moves no keys. Then use {@link compare} to
 * see how many keys another dialect would move. On ports other than 11211, {@link libmemcachedWeighted} differs only in
 * rounding.
 *
 * @example
 * ```ts
 * import { Ring } from '@dsys/hashring';
 * import { libketama } from '@dsys/hashring/compat';
 *
 * const ring = Ring.of(['10.0.0.1:11211', '10.0.0.2:11211'], { dialect: libketama() });
 * console.log(ring.owner('user:42')); // → 10.0.0.1:11211
 * ```
 */
export function libketama(): CompatDialect {
  return {
    name: 'libketama',
    bits: 32,
    search: 'at-or-above',
    ties: 'first',
    independent: false,
    pointsPerNode: fixedPoints(160),
    weight: INTEGER_WEIGHTS,
    position: md5Position,
    points: withMinPoints(minKetamaPoints, (members) =>
      sharesOf(members).map((share, i) => ketamaPoints(members[i]!.id, libketamaDigests(share))),
    ),
    rules: { program: 'RJ/ketama libketama 18cf9a7', keyHash: MD5_KEY, pointHash: MD5_POINTS, labelOf: (id) => id },
  };
}
