import { crc32 } from '@dsys/hash';
import type { Member } from '../node.ts';
import { withMinPoints } from '../ring/point-limit.ts';
import { type CompatDialect, fixedPoints } from './rules.ts';

/**
 * nginx (1.22.1), `upstream { hash KEY consistent; }`. Perl's Cache::Memcached::Fast uses the same ring. Each point is
 * a hash of the address and the previous point:
 *
 *     point 0 = crc32(host 00 port  00 00 00 00)
 *     point k = crc32(host 00 port  point k - 1, little-endian)
 *
 * - Node id: the address as written in the `server` directive: `10.0.0.1:8080`, `backend.example`, `[::1]:80`,
 *   `unix:/run/app.sock`. The port is the digits after the last colon. If there are none, an empty port is hashed, even
 *   though nginx connects to port 80.
 * - Points: 160 · weight, independent of the other servers. Key hash: CRC-32. Search: first point at or above.
 * - Equal points: the first in the list wins on glibc, whose `qsort` is a stable merge sort; elsewhere it is undefined.
 *
 * Known defects: with 100 equal servers, the largest share is 1.2 times the mean; an empty key is not hashed (nginx
 * uses round robin); a hostname that resolves to several addresses counts as one server, and nginx balances between
 * those addresses with round robin.
 *
 * Migration: rarely needed, because a change moves keys only to or from the changed server. {@link compare} reports how
 * many keys another dialect would move.
 *
 * @example
 * ```ts
 * import { Ring } from '@dsys/hashring';
 * import { nginx } from '@dsys/hashring/compat';
 *
 * const ring = Ring.of(['10.0.0.1:8080', '10.0.0.2:8080'], { dialect: nginx() });
 * console.log(ring.owner('/index.html')); // → 10.0.0.1:8080
 * ```
 */
export function nginx(): CompatDialect {
  return {
    name: 'nginx-consistent',
    bits: 32,
    search: 'at-or-above',
    ties: 'first',
    independent: true,
    pointsPerNode: fixedPoints(160),
    weight: { min: 1, max: MAX_WEIGHT, integer: true },
    position: (key) => crc32(key),
    points: withMinPoints(
      (weight) => 160 * weight,
      (members) => members.map(pointsOf),
    ),
    rules: {
      program: 'nginx 1.22.1, hash … consistent',
      keyHash: 'CRC-32',
      pointHash: 'CRC-32, chained through the points of a server',
      labelOf: (id) => splitServer(id).join('\\0'),
    },
  };
}

/** nginx does not limit weights. This limit allows about a million points per server. */
const MAX_WEIGHT = 6_553;

function pointsOf({ id, weight }: Member): Uint32Array {
  const points = new Uint32Array(160 * weight);
  const base = crc32(splitServer(id).join('\0'));
  const previous = new Uint8Array(4);
  for (let k = 0; k < points.length; k++) {
    // CRC-32 is incremental, so the address is hashed only once.
    const point = crc32(previous, base);
    points[k] = point;
    for (let byte = 0; byte < 4; byte++) previous[byte] = point >>> (8 * byte);
  }
  return points;
}

/** Splits an address into host and port as `ngx_http_upstream_update_chash` does. */
function splitServer(id: string): [host: string, port: string] {
  if (/^unix:/i.test(id)) return [id.slice(5), ''];
  const [, host, port] = /^(.*):(\d*)$/s.exec(id) ?? [];
  return host === undefined ? [id, ''] : [host, port!];
}
