import { murmur64aLanes, xxh64Lanes } from '@dsys/hash';
import { outOfRange, resolveStructureOptions } from '../errors.ts';
import type { Member } from '../node.ts';
import type { Key } from '../ring/dialect.ts';
import { checkPointCount } from '../ring/points.ts';
import { type CompatDialect, fixedPoints } from './rules.ts';

/** The options of Envoy's `RingHashLbConfig`. */
export interface EnvoyRingOptions {
  /**
   * Envoy's `minimum_ring_size`, in points.
   *
   * @defaultValue 1,024
   */
  readonly minimumRingSize?: number | undefined;
  /**
   * Envoy's `maximum_ring_size`, in points.
   *
   * @defaultValue 8,388,608
   */
  readonly maximumRingSize?: number | undefined;
  /**
   * Envoy's `hash_function`, used for points. Keys are always hashed with XXH64.
   *
   * @defaultValue `'XX_HASH'`
   */
  readonly hashFunction?: 'XX_HASH' | 'MURMUR_HASH_2' | undefined;
}

/**
 * Envoy's `ring_hash` load balancer: a ring of 64-bit positions.
 *
 * - Node id: the host's address, `10.0.0.1:8080`, or its hostname with `use_hostname_for_hashing`, or its `hash_key`
 *   metadata.
 * - Label `id_k`. Hash of points: XXH64 with seed 0 (or MurmurHash64A). Search: first point at or above.
 * - Points: the ring size is `scale = min(⌈w · minimum⌉ / w, maximum)`, where w is the smallest host's share of the
 *   total weight. This gives that host a whole number of points. In list order, each host then gets points until the
 *   total reaches the running sum of scale · share, computed in double precision.
 * - Key hash: XXH64 with seed 0, of the header value that the route's hash policy selects. Combining several policies
 *   is not covered.
 * - Equal points: Envoy's order is unspecified because it uses `std::sort`, but collisions are not expected among
 *   64-bit positions. In this implementation, the host listed first wins.
 *
 * This implementation is checked against the positions in Envoy's tests, but not against a running Envoy. Locality
 * weights are not supported.
 *
 * Known defects: the ring size is divided among the hosts, so changing one host changes every host's point count and
 * moves keys between the others. An eleventh host moves 7 % of all keys in addition to the 9 % that it receives. With
 * 1,024 points and 100 hosts, the largest share is 1.9 times the mean. With unequal weights, a host's points also
 * depend on the hosts listed before it.
 *
 * Migration: raise `minimum_ring_size` before anything else, and measure with `compare(envoyRing(), envoyRing({
 * minimumRingSize: … }), nodes)`.
 *
 * @example
 * ```ts
 * import { Ring } from '@dsys/hashring';
 * import { envoyRing } from '@dsys/hashring/compat';
 *
 * const ring = Ring.of(['10.0.0.1:8080', '10.0.0.2:8080'], { dialect: envoyRing({ minimumRingSize: 4096 }) });
 * console.log(ring.owner('user:42')); // → 10.0.0.1:8080
 * ```
 */
export function envoyRing(options: EnvoyRingOptions = {}): CompatDialect {
  const {
    minimumRingSize = 1024,
    maximumRingSize = 8_388_608,
    hashFunction = 'XX_HASH',
  } = resolveStructureOptions('envoyRing', options, {
    minimumRingSize: true,
    maximumRingSize: true,
    hashFunction: true,
  });
  checkSize('minimumRingSize', minimumRingSize);
  checkSize('maximumRingSize', maximumRingSize);

  if (minimumRingSize > maximumRingSize) {
    throw outOfRange('minimumRingSize', `at most maximumRingSize (${maximumRingSize})`, minimumRingSize);
  }

  const pointHash = POINT_HASHES[hashFunction];
  if (pointHash === undefined) throw outOfRange('hashFunction', 'XX_HASH or MURMUR_HASH_2', hashFunction);

  return {
    name: `envoy-ring(${minimumRingSize},${maximumRingSize},${hashFunction})`,
    bits: 64,
    search: 'at-or-above',
    ties: 'first',
    independent: false,
    pointsPerNode: fixedPoints(minimumRingSize),
    weight: { min: 1, max: 1_000_000, integer: true },
    position: (key) => half(key, 1),
    positionLow: (key) => half(key, 0),
    points: (members) =>
      envoyCounts(members, minimumRingSize, maximumRingSize).map((count, i) =>
        pointsOf(members[i]!.id, count, pointHash),
      ),
    rules: {
      program: 'Envoy ring_hash',
      keyHash: 'XXH64',
      pointHash: hashFunction === 'XX_HASH' ? 'XXH64' : 'MurmurHash64A (seed 0xc70f6907)',
      labelOf: (id) => id,
    },
  };
}

/**
 * Returns the point count of each host. With four equal hosts and a ring size of 6, the running sums are 1.5, 3, 4.5
 * and 6. Each is rounded up, so the hosts get 2, 1, 2 and 1 points.
 */
export function envoyCounts(
  members: readonly Pick<Member, 'weight'>[],
  minimumRingSize: number,
  maximumRingSize: number,
): number[] {
  const total = members.reduce((sum, { weight }) => sum + weight, 0);
  const shares = members.map(({ weight }) => weight / total);
  const minShare = shares.reduce((min, share) => Math.min(min, share), 1);
  const scale = Math.min(Math.ceil(minShare * minimumRingSize) / minShare, maximumRingSize);
  checkPointCount(Math.ceil(scale));

  let current = 0;
  let target = 0;
  return shares.map((share) => {
    target += scale * share;
    const before = current;
    // Envoy increments `current` while it is below `target`. Rounding up gives the same result.
    current = Math.max(before, Math.ceil(target));
    return current - before;
  });
}

type PointHash = (label: string, out: Uint32Array) => void;

const POINT_HASHES: Readonly<Record<'XX_HASH' | 'MURMUR_HASH_2', PointHash>> = {
  XX_HASH: (label, out) => xxh64Lanes(label, out),
  // libstdc++'s std::hash of text is MurmurHash64A with this seed.
  MURMUR_HASH_2: (label, out) => murmur64aLanes(label, out, 0xc70f6907),
};

const lanes = /* @__PURE__ */ new Uint32Array(2);

function half(key: Key, lane: 0 | 1): number {
  xxh64Lanes(key, lanes);
  return lanes[lane]!;
}

function pointsOf(id: string, count: number, hash: PointHash): Uint32Array {
  const points = new Uint32Array(2 * count);
  for (let k = 0; k < count; k++) {
    hash(`${id}_${k}`, lanes);
    points[2 * k] = lanes[1]!;
    points[2 * k + 1] = lanes[0]!;
  }
  return points;
}

function checkSize(option: string, size: number): void {
  if (!(Number.isInteger(size) && size >= 1 && size <= 8_388_608)) {
    throw outOfRange(option, 'an integer, 1..8388608', size);
  }
}
