/** How many answers are enough. While nodes change, a request needs its quorum in the old home of a key and in the new one. */
import type { NodeId } from '@dsys/transport';
import { homesOf } from './ring-transition.js';
import type { Heard, QuorumState, Request } from './state.js';

/** Whether the nodes that have answered are enough. Those that were asked to stand in count too, as long as there is one home. */
export function isEnough(
  s: QuorumState,
  { key, needed, to }: Pick<Request, 'key' | 'needed' | 'to'>,
  heard: Heard,
): boolean {
  const homes = homesOf(s, key);
  return homes.every((home) => {
    let counted = 0;
    for (const [id] of heard) if (home.includes(id) || (homes.length === 1 && to.includes(id))) counted++;
    return counted >= countIn(home, needed);
  });
}

/** At least one answer of each home, at most all, and for 0 a majority. */
const countIn = ({ length }: readonly NodeId[], needed: number): number =>
  needed === 0 ? Math.floor(length / 2) + 1 : Math.min(needed, length);
