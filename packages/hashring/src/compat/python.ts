import { withMinPoints } from '../ring/point-limit.ts';
import { ketamaPoints, MD5_KEY, MD5_POINTS, md5Position } from './ketama.ts';
import { hashRingDigests, minKetamaPoints, minMeanDigests, sharesOf, uhashringDigests } from './point-count.ts';
import { type CompatDialect, fixedPoints } from './rules.ts';

/**
 * Python's hash_ring (Doist, commit 22c91ce): ketama with three points per digest instead of four.
 *
 * - Node id: any string, hashed verbatim. Weights may be fractions.
 * - Label `node-k`. Points: `3 · floor(40 · n · w / W)`. Hash: MD5, three words per digest. Search: first point
 *   strictly above (`bisect_right`).
 * - Equal points: the node listed last wins, because it overwrites the dictionary entry.
 *
 * Known defects: 120 points balance worse than 160; every node's number of points depends on W and n, so with unequal
 * weights a change of one node moves keys between others.
 *
 * Migration: switching to `libketama()`, which uses a fourth point per digest, moves 22 % of the keys with 10 nodes.
 *
 * @example
 * ```ts
 * import { Ring } from '@dsys/hashring';
 * import { pythonHashRing } from '@dsys/hashring/compat';
 *
 * const ring = Ring.of(['cache-1', 'cache-2'], { dialect: pythonHashRing() });
 * console.log(ring.owner('user:42')); // → cache-1
 * ```
 */
export function pythonHashRing(): CompatDialect {
  return {
    name: 'python-hash_ring',
    ...PYTHON,
    pointsPerNode: fixedPoints(120),
    points: withMinPoints(
      () => 3 * minMeanDigests(),
      (members) => sharesOf(members).map((share, i) => ketamaPoints(members[i]!.id, hashRingDigests(share), 3)),
    ),
    rules: {
      program: 'Doist/hash_ring 22c91ce',
      keyHash: MD5_KEY,
      pointHash: 'MD5 (3 words a digest)',
      labelOf: (id) => id,
    },
  };
}

/**
 * Python's uhashring (commit 9c0e25c) with `hash_fn="ketama"`. Its default mode, a 128-bit MD5 ring, places keys
 * differently and is not supported.
 *
 * - Node id: the node's name, hashed verbatim. Weights are integers.
 * - Label `node-k`. Points: `4 · ((40 · n · w) // W)`, exact in integers. Hash: MD5, four words per digest. Search:
 *   first point strictly above.
 * - Equal points: the node listed last wins, because it overwrites the dictionary entry.
 *
 * Known defects: the same as `libketama()`. The two agree for equal servers, except at counts where float32 rounding
 * differs (61, 122, 237 …).
 *
 * Migration: `compare(uhashring(), libketama(), nodes)` shows whether the two agree for your servers.
 *
 * @example
 * ```ts
 * import { Ring } from '@dsys/hashring';
 * import { uhashring } from '@dsys/hashring/compat';
 *
 * const ring = Ring.of(['cache-1', 'cache-2'], { dialect: uhashring() });
 * console.log(ring.owner('user:42')); // → cache-1
 * ```
 */
export function uhashring(): CompatDialect {
  return {
    name: 'uhashring-ketama',
    ...PYTHON,
    weight: { min: 1, max: 1_000_000, integer: true },
    pointsPerNode: fixedPoints(160),
    points: withMinPoints(minKetamaPoints, (members) =>
      sharesOf(members).map((share, i) => ketamaPoints(members[i]!.id, uhashringDigests(share))),
    ),
    rules: {
      program: 'ultrabug/uhashring 9c0e25c, hash_fn="ketama"',
      keyHash: MD5_KEY,
      pointHash: MD5_POINTS,
      labelOf: (id) => id,
    },
  };
}

/** The rules shared by both Python dialects. */
const PYTHON = {
  bits: 32,
  search: 'above',
  ties: 'last',
  independent: false,
  weight: { min: 1e-6, max: 1_000_000, integer: false },
  position: md5Position,
} as const;
