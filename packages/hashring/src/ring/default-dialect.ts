import { xxh32, xxh32Series } from '@dsys/hash';
import { MAX_WEIGHT } from '../node.ts';
import { RING_SEED, type RingDialect } from './dialect.ts';
import { withMinPoints } from './point-limit.ts';
import { checkPointCount } from './points.ts';

/**
 * The default placement rules, based on XXH32 with a fixed seed. The point of virtual node k is the hash of these
 * bytes:
 *
 *     id in UTF-8 ‖ 00 ‖ k as u32 little-endian        "a", k = 258:   61 00 02 01 00 00
 *
 * A node of weight w has max(1, round(w · (pointsPerNode / weightUnit))) points, numbered from 0. A higher weight only
 * appends points, so reweighting moves keys only to or from that node. XXH32 is used because XXH64 took more than twice
 * as long in benchmarks.
 */
export const defaultDialect: RingDialect = {
  name: 'dsys',
  bits: 32,
  search: 'at-or-above',
  ties: 'id',
  independent: true,
  pointsPerNode: { default: 512, min: 1, max: 65_536 },
  weight: { min: 0, max: MAX_WEIGHT, integer: false },
  position: (key) => xxh32(key, RING_SEED),
  points: /* @__PURE__ */ withMinPoints(pointCountOf, (members, pointsPerNode) => {
    const counts = members.map(({ weight }) => pointCountOf(weight, pointsPerNode));
    checkPointCount(counts.reduce((sum, count) => sum + count, 0));
    return members.map((member, i) => xxh32Series(`${member.id}\0`, counts[i]!, RING_SEED));
  }),
};

function pointCountOf(weight: number, pointsPerNode: number): number {
  return Math.max(1, Math.round(weight * pointsPerNode));
}
