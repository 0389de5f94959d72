/** A replica's identity in version vectors. A *dot* is an actor ID with a count, and must identify only one write. */

import type { KeyRecord } from '../records/record.ts';
import { countOf, type Versions, versionName } from '../records/version-vector.ts';
import type { Outputs, QuorumState } from '../state.ts';

/** Returns the node's actor ID, under which its writes appear in version vectors. */
export const actorIdOf = ({ id, incarnation, history }: QuorumState): string => versionName(id, incarnation, history);

/**
 * Switches to a new actor ID if an incoming record or context has dots of this replica that its own disk does not have.
 * This happens when the disk is an old copy, and reusing those dots would make new writes look overwritten. Only a
 * sibling with such a dot proves data loss. A higher count in a version vector does not, because a client may pass a
 * context from another cluster.
 */
export function maybeChangeActorId(
  s: QuorumState,
  latest: KeyRecord | null,
  { seen, siblings }: Pick<Versions, 'seen' | 'siblings'>,
  out: Outputs,
): void {
  const own = latest?.type === 'versions' ? latest.seen : [];
  const { life, hasForgotten } = s.history;
  let { losses } = s.history;
  let isProven = hasForgotten;
  for (;;) {
    const name = versionName(s.id, s.incarnation, { life, losses });
    const count = Math.max(countOf(own, name), s.gcState.floor);
    if (countOf(seen, name) <= count) break;
    isProven ||= siblings.some((sibling) => sibling.by === name && sibling.count > count);
    losses++;
  }

  if (losses === s.history.losses) return;

  s.history = { life, losses, hasForgotten: isProven };
  if (isProven && !hasForgotten) out.push({ type: 'event', event: { type: 'forgot', reason: 'outdated' } });
}
