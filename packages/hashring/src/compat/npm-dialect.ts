import { outOfRange, resolveStructureOptions } from '../errors.ts';
import { withMinPoints } from '../ring/point-limit.ts';
import { ketamaPoints, MD5_KEY, MD5_POINTS, md5Position } from './ketama.ts';
import { minMeanDigests, npmHashringDigests, sharesOf } from './point-count.ts';
import { type CompatDialect, fixedPoints } from './rules.ts';

/** The npm `hashring` options that affect key placement. */
export interface NpmDialectOptions {
  /**
   * The original's `'vnode count'`: digests per server of average weight.
   *
   * @defaultValue 40
   */
  readonly vnodeCount?: number | undefined;
  /**
   * Points per digest. Use 3 for the original's `compatibility: 'hash_ring'`.
   *
   * @defaultValue 4
   */
  readonly replicas?: 3 | 4 | undefined;
  /** The original's `'default port'`. For a server on this port, only the host is hashed. */
  readonly defaultPort?: number | undefined;
}

/**
 * The MD5 ring of npm `hashring` 3.2.0 as a dialect, for use with `Ring`, `diff` and {@link compare}. See
 * {@link NpmHashring} for its rules and defects. Per-server `vnodes` are not supported, because a node has only a
 * weight.
 *
 * @example
 * ```ts
 * import { Ring } from '@dsys/hashring';
 * import { npmHashringDialect } from '@dsys/hashring/compat';
 *
 * const dialect = npmHashringDialect({ defaultPort: 11211 });
 * const ring = Ring.of(['10.0.0.1:11211', '10.0.0.2:11211'], { dialect });
 * console.log(ring.owner('user:42')); // → 10.0.0.1:11211
 * ```
 */
export function npmHashringDialect(options: NpmDialectOptions = {}): CompatDialect {
  const {
    vnodeCount = 40,
    replicas = 4,
    defaultPort,
  } = resolveStructureOptions('npmHashringDialect', options, { vnodeCount: true, replicas: true, defaultPort: true });
  if (!(Number.isInteger(vnodeCount) && vnodeCount >= 1 && vnodeCount <= 65_536)) {
    throw outOfRange('vnodeCount', 'an integer, 1..65536', vnodeCount);
  }
  if (replicas !== 3 && replicas !== 4) throw outOfRange('replicas', '3 or 4', replicas);

  // The original splits at colons and uses the first two parts as host and port.
  const labelOf = (id: string): string => {
    const [host, port] = id.split(':');
    return defaultPort !== undefined && Number(port) === defaultPort ? host! : id;
  };

  return {
    name: `npm-hashring(${vnodeCount},${replicas}${defaultPort === undefined ? '' : `,${defaultPort}`})`,
    bits: 32,
    search: 'at-or-above',
    ties: 'first',
    independent: false,
    pointsPerNode: fixedPoints(vnodeCount * replicas),
    weight: { min: 0, max: 1_000_000, integer: false },
    position: md5Position,
    points: withMinPoints(
      () => replicas * minMeanDigests(vnodeCount),
      (members) =>
        sharesOf(members).map((share, i) =>
          ketamaPoints(labelOf(members[i]!.id), npmHashringDigests(share, vnodeCount), replicas),
        ),
    ),
    rules: {
      program: 'npm hashring 3.2.0',
      keyHash: MD5_KEY,
      pointHash: replicas === 4 ? MD5_POINTS : 'MD5 (3 words a digest)',
      labelOf,
    },
  };
}
