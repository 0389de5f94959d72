/**
 * Limits on the number of keys. Tombstones have their own limit, because they cannot be collected while a member is down
 * and must not take the place of live keys.
 */
import { type CasRequest, isRemovalOrRead } from './request.ts';
import type { CasState } from './state.ts';

const liveKeys = ({ slots, tombstones }: Readonly<CasState>): number => slots.size - tombstones.size;

const isLive = ({ slots, tombstones }: CasState, key: string): boolean => slots.has(key) && !tombstones.has(key);

/** Returns a function that decides, for each request of one step, whether its key fits. It counts admitted keys. */
export function keyAdmission(s: CasState): (request: CasRequest) => boolean {
  const { slots, tombstones, proposals, settings } = s;
  let pending: { readonly creations: Set<string>; slots: number } | null = null;
  return (request) => {
    const { key } = request;
    // Pending keys are examined only near a limit.
    const isFarFromLimits =
      liveKeys(s) + proposals.size < settings.maxKeys && tombstones.size + proposals.size < settings.maxTombstones;
    if (isFarFromLimits || isLive(s, key)) return true;

    pending ??= pendingKeys(s);
    const needsSlot = !slots.has(key) && !proposals.has(key);
    if (needsSlot && tombstones.size + pending.slots >= settings.maxTombstones) return false;

    if (!isRemovalOrRead(request) && !pending.creations.has(key)) {
      if (liveKeys(s) + pending.creations.size >= settings.maxKeys) return false;
      pending.creations.add(key);
    }

    if (needsSlot) pending.slots++;
    return true;
  };
}

/** Returns the keys that pending requests may create, and the number of pending keys that have no slot yet. */
function pendingKeys(s: CasState): { readonly creations: Set<string>; slots: number } {
  const pending = { creations: new Set<string>(), slots: 0 };
  for (const [key, { requests }] of s.proposals) {
    if (!s.slots.has(key)) pending.slots++;
    if (!isLive(s, key) && !requests.every(isRemovalOrRead)) pending.creations.add(key);
  }
  return pending;
}

/** Describes the limit that makes this node refuse new keys, or returns `null` if there is none. */
export function exhaustedLimit(s: Readonly<CasState>): string | null {
  const { maxKeys, maxTombstones } = s.settings;
  if (liveKeys(s) >= maxKeys) {
    return `new keys are refused because the node holds ${liveKeys(s)} keys and maxKeys is ${maxKeys}: delete keys or raise the limit`;
  }
  if (s.tombstones.size >= maxTombstones) {
    return `new keys are refused because ${s.tombstones.size} tombstones await collection and maxTombstones is ${maxTombstones}: restart or remove any member that is down, or raise the limit`;
  }
  return null;
}
