/**
 * A *disk generation* combines a member's `incarnation` and `since` into one safe integer, which every message carries.
 * It is 1 for a first, intact disk. A higher generation has lost the promises and votes of all lower ones, so generations
 * are ordered by `incarnation`, and then by `since`.
 *
 *     incarnation             since         generations
 *     small, below 2^26       below 2^26    from 1 to about 2^52
 *     large, to about 2^40    below 2^12    the rest, up to 2^53
 *
 * A service uses a log index as the incarnation of a new disk, so an old service has large ones.
 *
 * `docs/decisions/0135-large-incarnations.md` has the reasons and the rejected alternatives.
 */

interface Parts {
  readonly incarnation: number;
  readonly since: number;
}

const FIRST_LARGE_INCARNATION = 2 ** 26;
export const MAX_INCARNATION: number = FIRST_LARGE_INCARNATION + 2 ** 40 - 1;

/** The numbers of generations per small and per large incarnation. */
const SMALL_SPAN = 2 ** 26;
const LARGE_SPAN = 2 ** 12;
const FIRST_LARGE_GENERATION = (FIRST_LARGE_INCARNATION - 1) * SMALL_SPAN + 1;

/** Returns the last boot at which a disk with this incarnation can recover from log corruption. */
export const maxSinceOf = (incarnation: number): number =>
  (incarnation < FIRST_LARGE_INCARNATION ? SMALL_SPAN : LARGE_SPAN) - 1;

export const diskOf = ({ incarnation, since }: Parts): number =>
  incarnation < FIRST_LARGE_INCARNATION
    ? 1 + (incarnation - 1) * SMALL_SPAN + since
    : FIRST_LARGE_GENERATION + (incarnation - FIRST_LARGE_INCARNATION) * LARGE_SPAN + since;

/** The inverse of `diskOf`. */
export function partsOf(disk: number): Parts {
  if (disk < FIRST_LARGE_GENERATION) {
    return { incarnation: 1 + Math.floor((disk - 1) / SMALL_SPAN), since: (disk - 1) % SMALL_SPAN };
  }
  const offset = disk - FIRST_LARGE_GENERATION;
  return { incarnation: FIRST_LARGE_INCARNATION + Math.floor(offset / LARGE_SPAN), since: offset % LARGE_SPAN };
}
