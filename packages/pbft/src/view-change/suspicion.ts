/**
 * Suspicions, which the paper does not have. A replica that sends a VIEW-CHANGE must never vote in its old view again,
 * so one that timed out alone would be excluded until the next view change. A replica whose timer expires therefore
 * only *suspects* the primary, and keeps voting until f + 1 replicas agree.
 *
 * `docs/decisions/0076-pbft-suspicions-and-vouches.md` has the full rules and their reasons.
 */

import { type Suspicion, UNSIGNED } from '../message.ts';
import { type PbftState, peersOf } from '../state.ts';
import type { Outputs } from '../types.ts';
import { hasQuorumJoined, leaveIfRequested } from './view-change.ts';

/** Broadcasts a suspicion of the current primary. It restricts nothing, so it needs no log record. */
export function suspect(s: PbftState, now: number, out: Outputs): void {
  const { view, replica } = s;
  s.viewChangeAt = null;
  if (s.abstainReason !== null) return;
  const suspicion: Suspicion = { view, replica, signature: UNSIGNED };
  if (s.suspicions[replica]?.view !== view) out.push({ type: 'event', event: { type: 'suspicion', view } });
  out.push({ type: 'send', to: peersOf(s), message: { type: 'suspect', suspicions: [suspicion] } });
  onSuspicions(s, [suspicion], now, out);
}

/** Records the latest suspicion of each replica. It counts as a request for the following view. */
export function onSuspicions(s: PbftState, suspicions: readonly Suspicion[], now: number, out: Outputs): void {
  for (const suspicion of suspicions) {
    const { view, replica } = suspicion;
    if (replica < s.cluster.ids.length && view > (s.suspicions[replica]?.view ?? -1)) s.suspicions[replica] = suspicion;
  }
  leaveIfRequested(s, now, out);
}

/**
 * Called periodically. During a view change, broadcasts the statements that caused it until a quorum has joined. A
 * Byzantine replica may have sent its statement to this replica only, which would otherwise stay outside the view alone.
 */
export function resendSuspicions(s: PbftState, out: Outputs): void {
  if (s.isActive) return;

  const to = peersOf(s);
  const hasQuorum = hasQuorumJoined(s);
  const from = hasQuorum ? s.view : s.view - 1;
  const suspicions = s.suspicions.filter((each): each is Suspicion => each !== null && each.view >= from);
  if (suspicions.length > 0) out.push({ type: 'send', to, message: { type: 'suspect', suspicions } });
  if (hasQuorum || suspicions.length > s.cluster.f) return;

  for (const viewChange of s.viewChanges) {
    if (viewChange !== null && viewChange.view >= s.view && viewChange.replica !== s.replica) {
      out.push({ type: 'send', to, message: { type: 'viewChange', viewChange } });
    }
  }
}
