/** The fast path of `Ring.owners`: a short preference list in the default dialect, which allocates only its result. */
import { xxh32 } from '@dsys/hash';
import type { RingNode } from '../node.js';
import type { OwnersOptions } from '../placement.js';
import { checkOwnersOptions } from '../preference.js';
import type { CoreRing } from './core-ring.js';
import { defaultDialect } from './default-dialect.js';
import { type Key, RING_SEED } from './dialect.js';

const MAX_OWNERS = 8;
/** The indices of the nodes found so far. Calls can share it, because no user code runs during the search. */
const chosen = /* @__PURE__ */ new Uint32Array(MAX_OWNERS);

/** Returns the same nodes as `preferenceList`, or undefined if the options need that function or are invalid. */
export function fewOwners<N extends RingNode>(ring: CoreRing<N>, key: Key, options: OwnersOptions<N>): N[] | undefined {
  const { table, dialect } = ring;
  const { nodes } = ring.roster;
  const { n, spread, skip } = checkOwnersOptions(options);
  if (dialect !== defaultDialect || spread !== undefined || skip) return undefined;
  if (!(Number.isInteger(n) && n >= 1 && n <= MAX_OWNERS && n <= nodes.length)) return undefined;

  const found = new Array<N>(n);
  // Every node has a point in this dialect, so the search ends within one turn.
  for (let i = table.atOrAbove(xxh32(key, RING_SEED)), count = 0; count < n; i++) {
    if (i === table.count) i = 0;
    const index = table.owners[i]!;
    let at = 0;
    while (at < count && chosen[at] !== index) at++;
    if (at < count) continue;
    chosen[count] = index;
    found[count++] = nodes[index]!;
  }

  return found;
}
