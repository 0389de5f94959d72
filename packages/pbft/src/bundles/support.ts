/**
 * Negotiation of bundles. A peer may have disabled them, or be unable to read them, so a replica admits bundled
 * requests only after *all* peers have confirmed that they accept them. A quorum would not do, because it may include
 * Byzantine replicas that confirm and then withhold their votes. A replica that never confirms costs only speed: clients
 * then sign each request.
 */
import type { Request } from '../message.ts';
import type { PbftState } from '../state.ts';
import type { Outputs } from '../types.ts';
import { withoutBundles } from './bundle.ts';

/** Number of STATUS messages that a peer may send without confirming again. */
const MAX_UNCONFIRMED = 8;

const unconfirmedPeers = ({ cluster, replica, bundleSupport }: Readonly<PbftState>): readonly string[] =>
  cluster.ids.filter((_, i) => i !== replica && bundleSupport[i] === null);

/** Whether this replica admits bundled requests. If not, it queries the peers, at most once per `resendMs`. */
export function admitsBundles(s: PbftState, out: Outputs): boolean {
  if (!s.settings.acceptBundles) return false;
  const to = unconfirmedPeers(s);
  if (to.length === 0) return true;
  if (!s.hasQueriedBundles) out.push({ type: 'send', to, message: { type: 'bundleQuery' } });
  s.hasQueriedBundles = true;
  return false;
}

/** A query is also a confirmation. The first one makes this replica query the others, as clients will soon reach it. */
export function onBundleQuery(s: PbftState, from: number, out: Outputs): void {
  if (!s.settings.acceptBundles) return;
  const isFirst = s.bundleSupport[from] === null;
  onBundleReply(s, from);
  out.push({ type: 'send', to: s.cluster.ids[from]!, message: { type: 'bundleReply' } });
  if (isFirst) admitsBundles(s, out);
}

export function onBundleReply(s: PbftState, from: number): void {
  s.bundleSupport[from] = 0;
}

/**
 * Called for each STATUS. A peer that was rolled back drops proposals and keeps sending STATUS, so it must confirm
 * again. A peer that is down sends nothing, and stays confirmed. Returns whether the confirmation has just lapsed.
 */
export function hasSupportLapsed(s: PbftState, from: number, out: Outputs): boolean {
  const count = s.bundleSupport[from]!;
  if (count === null) return false;
  const hasLapsed = count >= MAX_UNCONFIRMED;
  s.bundleSupport[from] = hasLapsed ? null : count + 1;
  if (count > 0) out.push({ type: 'send', to: s.cluster.ids[from]!, message: { type: 'bundleQuery' } });
  return hasLapsed;
}

/** Returns a batch in a form that the peer can read. It must be one that the peer accepts for its digest alone. */
export const readableBy = (s: PbftState, peer: number, batch: readonly Request[]): readonly Request[] =>
  s.bundleSupport[peer] === null ? withoutBundles(batch) : batch;
