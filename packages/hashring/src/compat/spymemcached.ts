import { resolveStructureOptions } from '../errors.ts';
import { withMinPoints } from '../ring/point-limit.ts';
import { fullAddress } from './address.ts';
import { ketamaPoints, MD5_KEY, MD5_POINTS, md5Position } from './ketama.ts';
import { weightedPoints } from './libmemcached.ts';
import { minKetamaPoints } from './point-count.ts';
import { type CompatDialect, fixedPoints, INTEGER_WEIGHTS } from './rules.ts';

/** Options of `spymemcached`. */
export interface SpymemcachedOptions {
  /**
   * The implementation to match: libmemcached's `CONSISTENT_KETAMA_SPY` mode, or the Java client itself. They place
   * keys differently.
   *
   * @defaultValue `'libmemcached'`
   */
  readonly client?: 'libmemcached' | 'java' | undefined;
}

/**
 * The ring of the Java client spymemcached, in two versions.
 *
 * `client: 'libmemcached'`, libmemcached (1.1.4) `KETAMA_WEIGHTED` with distribution `CONSISTENT_KETAMA_SPY`:
 *
 * - Node id: the server's address. Label `/host:port-k`, which always includes the port. Points, hashes and search as
 *   in `libmemcachedWeighted()`.
 * - Equal points: the order of the list.
 *
 * `client: 'java'`, spymemcached (2.12.3) `KetamaConnectionFactory` with its own label format. This mode follows the
 * client's source code, but has not been tested against the running client:
 *
 * - Node id: the text of the `InetSocketAddress`, `host/10.0.0.1:11211` for a name, `10.0.0.1:11211` for an address.
 *   Label `id-k`, without a leading slash.
 * - Points: 160 per server. If any weight differs from 1, they are computed as in `libmemcachedWeighted()`.
 * - Equal points: the server listed last wins.
 *
 * Known defects: spymemcached dropped the leading slash in 2010, so libmemcached's mode matches no later release. The
 * label of a named server contains its resolved address, so its points move when the address changes. The defects of
 * `libmemcachedWeighted()` also apply.
 *
 * Migration: specify servers by IP address, so that labels do not depend on DNS. spymemcached's `LIBMEMCACHED` format
 * uses the same labels as `libmemcachedWeighted()`.
 *
 * @example
 * ```ts
 * import { Ring } from '@dsys/hashring';
 * import { spymemcached } from '@dsys/hashring/compat';
 *
 * const ring = Ring.of(['10.0.0.1:11211', '10.0.0.2:11211'], { dialect: spymemcached({ client: 'java' }) });
 * console.log(ring.owner('user:42')); // → 10.0.0.1:11211
 * ```
 */
export function spymemcached(options: SpymemcachedOptions = {}): CompatDialect {
  const { client = 'libmemcached' } = resolveStructureOptions('spymemcached', options, { client: true });
  const common = {
    bits: 32,
    search: 'at-or-above',
    pointsPerNode: fixedPoints(160),
    weight: INTEGER_WEIGHTS,
    position: md5Position,
  } as const;

  if (client === 'libmemcached') {
    const labelOf = (id: string): string => `/${fullAddress(id)}`;
    return {
      name: 'libmemcached-ketama-spy',
      ...common,
      ties: 'first',
      independent: false,
      points: withMinPoints(minKetamaPoints, (members) => weightedPoints(members, labelOf)),
      rules: { program: 'libmemcached 1.1.4, CONSISTENT_KETAMA_SPY', keyHash: MD5_KEY, pointHash: MD5_POINTS, labelOf },
    };
  }

  const labelOf = (id: string): string => id.replace(/^\//, '');
  return {
    name: 'spymemcached',
    ...common,
    ties: 'last',
    independent: false,
    points: withMinPoints(minKetamaPoints, (members) =>
      members.some(({ weight }) => weight !== 1)
        ? weightedPoints(members, labelOf)
        : members.map(({ id }) => ketamaPoints(labelOf(id), 40)),
    ),
    rules: { program: 'spymemcached 2.12.3', keyHash: MD5_KEY, pointHash: MD5_POINTS, labelOf },
  };
}
