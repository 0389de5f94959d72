/**
 * View changes (PBFT §4.4). A replica that leaves its view reports the slots that it has prepared, and never votes in
 * that view again. The next primary proposes those slots again, so no decision is lost.
 *
 *     view 0: timeout ─► SUSPECT 0 ─► f + 1 agree ─► VIEW-CHANGE 1 ─► n2 collects a quorum ─► NEW-VIEW 1 ─► view 1
 *
 * The timer is in `timeouts.ts`. In the paper it starts the view change directly; `suspicion.ts` explains the extra
 * step. The functions below follow the rest of the diagram.
 */

import { assert } from '@dsys/codec';
import { adoptStable } from '../checkpoints/checkpoints.ts';
import { primaryOf } from '../cluster.ts';
import { type Certificate, type NewView, UNSIGNED, type ViewChange, type Vote } from '../message.ts';
import { forwardToNewPrimary } from '../ordering/forwarding.ts';
import { acceptProposal, advance } from '../ordering/normal-case.ts';
import { dropReplays, requeuePending } from '../ordering/requests.ts';
import { isPrimary, lowWatermark, type PbftState, peersOf, slotAt } from '../state.ts';
import type { Outputs } from '../types.ts';
import { highestStable, isValidNewView, isValidViewChange, proposalsFrom } from './new-view.ts';
import { backOffIfOverloaded, newViewTimeout, resetTimer } from './timeouts.ts';

/** Number of past NEW-VIEWs that are kept as evidence. */
const PAST_VIEWS = 8;

/** Number of executed slots on which a replica votes again, so that a peer just behind it need not ask for them. */
export const REPEATED_SLOTS = 16;

/**
 * Moves to the highest view that f + 1 replicas request, with a suspicion or a VIEW-CHANGE. One of them is honest, so
 * this replica need not wait for its own timer, and faulty replicas cannot force a view change (§4.5.2).
 */
export function leaveIfRequested(s: PbftState, now: number, out: Outputs): void {
  const requested = s.suspicions.map((each, i) => Math.max((each?.view ?? -1) + 1, s.viewChanges[i]?.view ?? 0));
  const view = requested.sort((a, b) => b - a)[s.cluster.f]!;
  if (view > s.view) startViewChange(s, view, now, out);
}

/** Leaves the current view. `sendViewChange` follows once the new view number is durable. */
function startViewChange(s: PbftState, view: number, now: number, out: Outputs): void {
  assert(view > s.view, 'a view change leads to a later view');
  if (s.isActive) backOffIfOverloaded(s, now);
  dropReplays(s, out);

  // Stop voting.
  s.view = view;
  s.isActive = false;
  s.queuedWrites.push({ type: 'view', view });

  // Stop the timer. Each failed attempt doubles its timeout (§4.5.2).
  s.viewChangeAt = null;
  s.viewChangeAttempts++;

  out.push({ type: 'event', event: { type: 'viewChange', view } });
}

/**
 * Broadcasts the VIEW-CHANGE if the new view number is durable, so that the replica cannot vote in an earlier view
 * after a restart.
 */
export function sendViewChange(s: PbftState, now: number, out: Outputs): void {
  const { view, replica } = s;
  if (s.isActive || s.abstainReason !== null || s.durableView < view) return;

  // Report the stable checkpoint with its proof (C in the paper), and the prepared certificates after it (P).
  let viewChange = s.viewChanges[replica]!;
  if (viewChange?.view !== view) {
    viewChange = { view, replica, stable: s.stableCheckpoint, prepared: preparedSlots(s), signature: UNSIGNED };
    s.viewChanges[replica] = viewChange;
  }
  out.push({ type: 'send', to: peersOf(s), message: { type: 'viewChange', viewChange } });

  advanceViewChange(s, now, out);
}

function preparedSlots(s: PbftState): readonly Certificate[] {
  const low = lowWatermark(s);
  const prepared: Certificate[] = [];
  for (const slot of s.slots.values()) if (slot.sequence > low && slot.prepared !== null) prepared.push(slot.prepared);
  return prepared.sort((a, b) => a.sequence - b.sequence);
}

/** Handles a peer's VIEW-CHANGE. */
export function onViewChange(s: PbftState, viewChange: ViewChange, now: number, out: Outputs): void {
  const { view, replica } = viewChange;
  if (replica === s.replica || view < s.view || !isValidViewChange(s.cluster, viewChange)) return;

  // Keep the latest one of each replica. A delayed message must not replace it.
  if ((s.viewChanges[replica]?.view ?? -1) >= view) return;
  s.viewChanges[replica] = viewChange;

  leaveIfRequested(s, now, out);
  advanceViewChange(s, now, out);
}

/** Applies the two rules that wait for a quorum of VIEW-CHANGE messages. */
function advanceViewChange(s: PbftState, now: number, out: Outputs): void {
  const { view, cluster, viewChanges, replica } = s;

  // The timer for the new primary starts only with a quorum, so an isolated replica never runs ahead (§4.5.2).
  if (s.isActive || !hasQuorumJoined(s)) return;
  s.viewChangeAt ??= now + newViewTimeout(s);

  // The new primary starts the view once a quorum that includes itself has requested exactly this view.
  if (!isPrimary(s) || viewChanges[replica]?.view !== view) return;
  const forView = viewChanges.filter((each): each is ViewChange => each?.view === view);
  if (forView.length >= cluster.quorum) startView(s, forView, now, out);
}

/** Whether a quorum has sent a VIEW-CHANGE for this view or a later one. */
export const hasQuorumJoined = ({ view, cluster, viewChanges }: PbftState): boolean =>
  viewChanges.filter((each) => each !== null && each.view >= view).length >= cluster.quorum;

/** Builds the NEW-VIEW from the VIEW-CHANGE messages (V in the paper) and the proposals that follow from them (O). */
function startView(s: PbftState, viewChanges: readonly ViewChange[], now: number, out: Outputs): void {
  assert(isPrimary(s), 'only its primary starts a view');
  const proposals = proposalsFrom(viewChanges).map((each) => ({ ...each, signature: UNSIGNED }));
  enterView(s, { view: s.view, viewChanges, proposals, signature: UNSIGNED }, now, out);
}

/** On the primary, broadcasts the NEW-VIEW after it has become durable. */
export function sendNewView(s: PbftState, out: Outputs): void {
  // After a full disk, the record that has become durable may be that of an earlier view.
  if (s.newView === null || !s.isNewViewDurable) return;
  if (!s.isActive || !isPrimary(s) || s.abstainReason !== null) return;
  out.push({ type: 'send', to: peersOf(s), message: { type: 'newView', newView: s.newView } });
}

/** Handles a NEW-VIEW on a backup. */
export function onNewView(s: PbftState, newView: NewView, now: number, out: Outputs): void {
  const { view } = newView;
  if (view < s.view || (view === s.view && s.isActive) || primaryOf(s.cluster, view) === s.replica) return;

  // The backup repeats the primary's computation before it follows.
  if (isValidNewView(s.cluster, newView)) enterView(s, newView, now, out);
}

/** Enters the view of a valid NEW-VIEW, as its primary or as a backup. */
function enterView(s: PbftState, newView: NewView, now: number, out: Outputs): void {
  const { view, proposals, viewChanges } = newView;
  assert(s.isActive ? view > s.view : view >= s.view, 'views are entered once each, in order');
  assert(viewChanges.length >= s.cluster.quorum, 'a quorum requests a new view');
  keepNewViewAsEvidence(s);
  resetTimer(s, now);
  if (view > s.view) dropReplays(s, out); // This replica has missed the view change.

  s.view = view;
  s.isActive = true;
  s.newView = newView;
  s.isNewViewDurable = false;
  s.lastProgressAt = now;
  s.queuedWrites.push({ type: 'newView', view });

  // Adopt the latest stable checkpoint in V (min-s), if it is ahead of this replica's.
  const stable = highestStable(viewChanges);
  if (stable !== null) adoptStable(s, stable);

  // Log the proposals in O, and repeat the prepare and commit phases for them.
  adoptProposals(s, newView);
  for (const { sequence } of proposals) advance(s, slotAt(s, sequence), out);

  const primary = primaryOf(s.cluster, view);
  out.push({ type: 'event', event: { type: 'view', view, primary: s.cluster.ids[primary]! } });

  // Resume the normal case. Pending requests get the sequence numbers after O.
  if (isPrimary(s)) {
    s.nextSequence = Math.max(lowWatermark(s), s.lastExecuted, proposals.at(-1)?.sequence ?? 0) + 1;
    requeuePending(s);
  }
  forwardToNewPrimary(s, now, out);
}

/**
 * Accepts the proposals of a NEW-VIEW as the first slots of the view. It skips those that this replica executed long
 * ago. That is safe, because it keeps their certificates for later view changes, and sends the decisions to any peer that
 * lacks them.
 */
export function adoptProposals(s: PbftState, { view, proposals }: NewView): void {
  const replica = primaryOf(s.cluster, view);
  for (const { sequence, digest, signature } of proposals) {
    if (sequence <= lowWatermark(s)) continue;
    if (sequence <= s.lastExecuted - REPEATED_SLOTS) continue;
    const vote: Vote = { view, sequence, digest, replica, signature };
    acceptProposal(s, slotAt(s, sequence), vote);
  }
}

/** Keeps the NEW-VIEW that is about to be replaced, because its signed statements may prove an equivocation. */
function keepNewViewAsEvidence(s: PbftState): void {
  if (s.newView !== null) s.pastNewViews = [...s.pastNewViews, s.newView].slice(-PAST_VIEWS);
}
