import type { ByteSign } from '@dsys/hash';
import { resolveStructureOptions } from '../errors.ts';
import type { Member } from '../node.ts';
import { withMinPoints } from '../ring/point-limit.ts';
import { shortAddress } from './address.ts';
import { ketamaPoints, MD5_POINTS } from './ketama.ts';
import { hashNamed, LIBMEMCACHED_HASHES, type LibmemcachedHash } from './libhashkit.ts';
import { float32Digests, minKetamaPoints, sharesOf } from './point-count.ts';
import { type CompatDialect, fixedPoints, INTEGER_WEIGHTS } from './rules.ts';

/** Options for {@link libmemcached} and {@link libmemcachedWeighted}. */
export interface LibmemcachedOptions {
  /**
   * The value of `MEMCACHED_BEHAVIOR_HASH`, in lower case.
   *
   * @defaultValue `'default'` for `libmemcached`, `'md5'` for `libmemcachedWeighted`.
   */
  readonly hash?: LibmemcachedHash | undefined;
  /**
   * Signedness of C's `char` on the client's machine: `signed` on x86, `unsigned` on ARM. It affects only non-ASCII
   * keys, and does not affect MD5.
   *
   * @defaultValue `'signed'`
   */
  readonly char?: ByteSign | undefined;
}

/**
 * libmemcached (1.1.4) with `MEMCACHED_BEHAVIOR_KETAMA`, and clients built on it that enable this behavior.
 *
 * - Node id: the server's address, `10.0.0.1:11211` or `10.0.0.1` (also `[fe80::1]:11211` or `/run/mc.sock`). For a
 *   socket added with PHP's `addServer`, use `/run/mc.sock:11211`.
 * - Label `host-k`, or `host:port-k` when the port is not 11211. Points: 100, one per label. Points and keys are hashed
 *   with Jenkins one-at-a-time, with bytes from 0x80 up sign-extended. The `hash` option changes the function for both,
 *   and `char` changes the signedness. Search: first point at or above.
 * - If any weight is above 1, the points are computed with MD5 as in `libmemcachedWeighted()`, but the key hash stays
 *   the same. In libmemcached, this depends on the order of calls: enabling KETAMA after adding the servers discards
 *   their weights.
 * - Equal points: the order of the list.
 *
 * Known defects: 100 points balance worse than 160. The first server with a weight above 1 changes all points, so
 * nearly every key moves. After that, each server's point count depends on the total weight and the server count, so
 * changing one server moves keys between others.
 *
 * Migration: no other dialect hashes keys like this, so nearly all keys move. Warm a new cache alongside the old one.
 *
 * @example
 * ```ts
 * import { Ring } from '@dsys/hashring';
 * import { libmemcached } from '@dsys/hashring/compat';
 *
 * const ring = Ring.of(['10.0.0.1:11211', '10.0.0.2:11211'], { dialect: libmemcached() });
 * console.log(ring.owner('user:42')); // → 10.0.0.2:11211
 * ```
 */
export function libmemcached(options: LibmemcachedOptions = {}): CompatDialect {
  const { hash = 'default', char = 'signed' } = resolveStructureOptions('libmemcached', options, {
    hash: true,
    char: true,
  });
  const { name: keyHashName, hash: keyHash } = hashNamed(LIBMEMCACHED_HASHES, hash, char);
  const weighted = (members: readonly Member[]): boolean => members.some(({ weight }) => weight > 1);
  return {
    name: dialectName('libmemcached-ketama', 'default', hash, char),
    ...KETAMA,
    position: keyHash,
    points: withMinPoints(
      () => 100,
      (members) =>
        weighted(members)
          ? weightedPoints(members, shortAddress)
          : members.map(({ id }) => Uint32Array.from({ length: 100 }, (_, k) => keyHash(`${shortAddress(id)}-${k}`))),
    ),
    rules: {
      program: 'libmemcached 1.1.4, KETAMA',
      keyHash: keyHashName,
      pointHash: `${keyHashName}; ${MD5_POINTS} once a weight is above 1`,
      labelOf: shortAddress,
    },
  };
}

/**
 * libmemcached (1.1.4) with `MEMCACHED_BEHAVIOR_KETAMA_WEIGHTED`, and clients built on it that enable this behavior
 * (PHP's `OPT_LIBKETAMA_COMPATIBLE`, pylibmc's `ketama_weighted`).
 *
 * - Node id: the server's address, as for `libmemcached()`.
 * - Label `host-k`, or `host:port-k` when the port is not 11211. Points: `4 · floor(f(f(f(f(w / W) · 160) / 4) · n) +
 *   1e-10))`, where f rounds to float32. Hash: MD5, four little-endian words per digest. A key's position is the first
 *   word of its digest. The `hash` option changes only the key hash. Search: first point at or above.
 * - Equal points: the order of the list.
 *
 * Known defects: every server's number of points depends on the total weight and the server count, so changing one
 * server moves keys between others. This happens even with equal weights, because of float32 rounding: pools of 25, 47,
 * 50, 55, 61 … servers have 156 points per server instead of 160. Growing from 24 to 25 servers therefore moves 2.2 %
 * of all keys unnecessarily. A server with a very low weight gets no points. With `hash: 'crc'`, all keys fall into the
 * first 1/131072 of the ring, so in practice they go to one server. Debian's build aborts when there are more than 100
 * servers.
 *
 * Migration: `twemproxy({ hash: 'md5' })` is the same ring, so a proxy can replace the clients without moving keys. For
 * other dialects, {@link compare} reports how many keys would move.
 *
 * @example
 * ```ts
 * import { Ring } from '@dsys/hashring';
 * import { libmemcachedWeighted } from '@dsys/hashring/compat';
 *
 * const ring = Ring.of(['10.0.0.1:11211', '10.0.0.2:11211'], { dialect: libmemcachedWeighted() });
 * console.log(ring.owner('user:42')); // → 10.0.0.1:11211
 * ```
 */
export function libmemcachedWeighted(options: LibmemcachedOptions = {}): CompatDialect {
  const { hash = 'md5', char = 'signed' } = resolveStructureOptions('libmemcachedWeighted', options, {
    hash: true,
    char: true,
  });
  const keyHash = hashNamed(LIBMEMCACHED_HASHES, hash, char);
  return {
    name: dialectName('libmemcached-ketama-weighted', 'md5', hash, char),
    ...KETAMA,
    position: keyHash.hash,
    points: withMinPoints(minKetamaPoints, (members) => weightedPoints(members, shortAddress)),
    rules: {
      program: 'libmemcached 1.1.4, KETAMA_WEIGHTED',
      keyHash: keyHash.name,
      pointHash: MD5_POINTS,
      labelOf: shortAddress,
    },
  };
}

/** Builds the dialect's name, which is stored in serialized rings. Options with default values are omitted. */
function dialectName(base: string, defaultHash: LibmemcachedHash, hash: LibmemcachedHash, char: ByteSign): string {
  const options = [...(hash === defaultHash ? [] : [hash]), ...(char === 'signed' ? [] : [char])];
  return options.length === 0 ? base : `${base}(${options.join(',')})`;
}

/** The rules shared by both libmemcached dialects. */
const KETAMA = {
  bits: 32,
  search: 'at-or-above',
  ties: 'first',
  independent: false,
  pointsPerNode: /* @__PURE__ */ fixedPoints(160),
  weight: INTEGER_WEIGHTS,
} as const;

/** The weighted points of libmemcached and twemproxy. */
export function weightedPoints(
  members: readonly Member[],
  labelOf: (id: string) => string,
  maxBytes?: number,
): Uint32Array[] {
  return sharesOf(members).map((share, i) => ketamaPoints(labelOf(members[i]!.id), float32Digests(share), 4, maxBytes));
}
