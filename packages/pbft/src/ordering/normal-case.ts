/**
 * The normal case (PBFT §4.2): a batch is ordered in three phases.
 *
 *     primary ── PRE-PREPARE ──► backups ── PREPARE ──► all: prepared ── COMMIT ──► all: decided ──► executed in order
 *
 * A *slot* is the log entry for one sequence number, and its *proposal* is the accepted PRE-PREPARE. Once a batch is
 * *prepared*, no other batch can be prepared in that view and slot. Once it is *decided* (committed), every later view
 * keeps it. The authenticator has verified all signatures before a message arrives here.
 *
 * A replica persists each vote before sending it, so that it cannot contradict the vote after a restart. There is no
 * outgoing queue: `advance` derives the messages from a slot's durable state.
 */

import { assert } from '@dsys/codec';
import type { NodeId } from '@dsys/transport';
import { certify, isPrepared } from '../authentication/certificates.ts';
import { batchDigest } from '../authentication/digest.ts';
import { reportEquivocation } from '../authentication/equivocation.ts';
import { primaryOf } from '../cluster.ts';
import { type Certificate, type PbftMessage, type Request, UNSIGNED, type Vote } from '../message.ts';
import { isInWindow, isPrimary, lowWatermark, mayVote, type PbftState, peersOf, type Slot, slotAt } from '../state.ts';
import { maybeWriteProposal } from '../storage/durability.ts';
import type { Outputs } from '../types.ts';
import { addBody, bodyOf, isWithinLimits } from './batches.ts';

/** On the primary, assigns the next sequence number to a batch. `sendProposal` follows once that is durable. */
export function proposeBatch(s: PbftState, digest: string, batch: readonly Request[]): void {
  assert(isPrimary(s) && mayVote(s), 'only the primary of an active view proposes');
  const { view, replica } = s;
  const sequence = s.nextSequence++;
  const slot = slotAt(s, sequence);

  // Use the verified copies. A Byzantine replica may have sent the same batch with invalid signatures, which backups
  // would reject.
  slot.bodies = slot.bodies.filter((body) => body.digest !== digest);
  addBody(slot, digest, batch);

  acceptProposal(s, slot, { view, sequence, digest, replica, signature: UNSIGNED });
}

/** Sends the primary's durable PRE-PREPARE, unless the NEW-VIEW already carried it. Returns the message, or null. */
export function sendProposal(
  s: PbftState,
  slot: Slot,
  view: number,
  to: NodeId | readonly NodeId[],
  out: Outputs,
): Extract<PbftMessage, { type: 'prePrepare' }> | null {
  const { proposal, sequence } = slot;
  if (proposal === null || view !== s.view || proposal.view !== view || !isPrimary(s) || !mayVote(s)) return null;
  if (sequence <= (s.newView?.proposals.at(-1)?.sequence ?? 0)) return null;

  const message = { type: 'prePrepare', vote: proposal, batch: bodyOf(slot, proposal.digest)! } as const;
  out.push({ type: 'send', to, message });
  return message;
}

/** Handles a PRE-PREPARE on a backup. The paper lists four conditions for accepting it. */
export function onPrePrepare(s: PbftState, vote: Vote, batch: readonly Request[], out: Outputs): void {
  const { cluster, replica } = s;
  if (!mayBuffer(s, vote) || !isWithinLimits(s, batch)) return;

  // Condition 1: the primary of the view has signed it, and the digest matches the batch.
  if (vote.replica === replica || vote.replica !== primaryOf(cluster, vote.view)) return;
  if (batchDigest(cluster, batch) !== vote.digest) return;

  // Keep the batch even if another condition fails, in order to execute it if the other replicas decide it.
  const slot = slotAt(s, vote.sequence);
  addBody(slot, vote.digest, batch);

  // Conditions 2 and 4: this replica is in that view, and the sequence number is between the watermarks.
  if (!s.isActive || vote.view !== s.view || !isInWindow(s, vote.sequence)) return;

  // Condition 3: only the first proposal for a view and slot is accepted. A repeat may have brought its missing batch.
  if (slot.proposal !== null && slot.proposal.view >= vote.view) {
    reportEquivocation(s, { type: 'prePrepare', ...slot.proposal }, { type: 'prePrepare', ...vote }, out);
    return maybeWriteProposal(s, slot);
  }

  if (contradictsDecision(slot, vote)) return;

  acceptProposal(s, slot, vote);
  advance(s, slot, out);
}

/** Adds a PRE-PREPARE to the log. This replica votes for it once the proposal and its batch are durable. */
export function acceptProposal(s: PbftState, slot: Slot, vote: Vote): void {
  assert(s.isActive && vote.view === s.view, 'a proposal is accepted only in its view');
  slot.proposal = vote;
  slot.isProposalDurable = false;
  maybeWriteProposal(s, slot);
}

/** Handles a PREPARE. */
export function onPrepare(s: PbftState, vote: Vote, out: Outputs): void {
  // It must be between the watermarks, and from a backup: the primary's vote in this phase is its PRE-PREPARE.
  if (vote.replica === primaryOf(s.cluster, vote.view) || !isInWindow(s, vote.sequence)) return;

  const slot = recordVote(s, 'prepare', vote, out);
  if (slot !== null) advance(s, slot, out);
}

/** Handles a COMMIT. It also counts below the low watermark, so that a lagging replica can finish its slots. */
export function onCommit(s: PbftState, vote: Vote, out: Outputs): void {
  if (!mayBuffer(s, vote)) return;

  const slot = recordVote(s, 'commit', vote, out);
  if (slot === null) return;

  maybeDecide(s, slot, vote);
  advance(s, slot, out);
}

/** Takes a slot through the phases, as far as its state allows. Called after every change to the slot. */
export function advance(s: PbftState, slot: Slot, out: Outputs): void {
  const { proposal } = slot;
  if (proposal === null || proposal.view !== s.view || !mayVote(s) || slot.sequence <= lowWatermark(s)) return;

  // Prepare phase: a backup that has accepted the PRE-PREPARE broadcasts a PREPARE.
  if (slot.isProposalDurable) sendPrepare(s, slot, proposal, out);

  // The predicate *prepared*: the PRE-PREPARE and the matching PREPAREs (2f in the paper) form a quorum.
  if (slot.prepared?.view !== s.view) {
    // The primary may since have voted as a backup in a later view. Its PRE-PREPARE still counts.
    const certificate = certify(proposal, slot.prepares, s.cluster.quorum, proposal);
    if (certificate === null) return;
    markPrepared(s, slot, certificate);
  }

  // Commit phase: a replica that has prepared the batch broadcasts a COMMIT.
  if (slot.isPreparedDurable) sendCommit(s, slot, out);
}

/** Broadcasts a backup's PREPARE, once per view. */
function sendPrepare(s: PbftState, slot: Slot, { view, sequence, digest }: Vote, out: Outputs): void {
  assert(slot.isProposalDurable, 'a PREPARE is sent only after its proposal is durable');
  const { replica } = s;
  if (isPrimary(s) || slot.prepares[replica]?.view === view) return;

  const vote: Vote = { view, sequence, digest, replica, signature: UNSIGNED };
  slot.prepares[replica] = vote;
  out.push({ type: 'send', to: peersOf(s), message: { type: 'prepare', vote } });
}

/** Stores the prepared certificate, which this replica must report in a later VIEW-CHANGE. */
function markPrepared(s: PbftState, slot: Slot, certificate: Certificate): void {
  assert(isPrepared(s.cluster, certificate), 'a prepared slot has the vote of its primary');
  slot.prepared = certificate;
  slot.isPreparedDurable = false;
  s.queuedWrites.push({ type: 'prepared', sequence: slot.sequence, view: s.view });
}

/** Broadcasts this replica's COMMIT, once per view, and counts it. */
function sendCommit(s: PbftState, slot: Slot, out: Outputs): void {
  const { replica, view } = s;
  assert(slot.prepared?.view === view, 'a replica commits only what it has prepared in this view');
  assert(slot.isPreparedDurable, 'a COMMIT is sent only after its certificate is durable');
  if (slot.commits[replica]?.view === view) return;

  const { sequence, digest } = slot.prepared;
  const vote: Vote = { view, sequence, digest, replica, signature: UNSIGNED };
  slot.commits[replica] = vote;
  out.push({ type: 'send', to: peersOf(s), message: { type: 'commit', vote } });

  maybeDecide(s, slot, vote);
}

/**
 * The predicate *committed-local*: a quorum of matching COMMITs from one view decides the slot. Unlike in the paper,
 * this replica need not have prepared the batch, because the quorum proves that f + 1 honest replicas have.
 */
function maybeDecide(s: PbftState, slot: Slot, vote: Vote): void {
  if (slot.decided !== null) return;
  const certificate = certify(vote, slot.commits, s.cluster.quorum);
  if (certificate !== null) decide(s, slot, certificate);
}

/** Records a decision for `execute`. Conflicting decisions are only possible with more than `f` Byzantine replicas. */
export function decide(s: PbftState, slot: Slot, certificate: Certificate): void {
  assert(certificate.sequence === slot.sequence, 'a certificate decides its own slot');
  assert(certificate.signatures.length >= s.cluster.quorum, 'a quorum signs a decision');
  if (slot.decided !== null) return;

  slot.decided = certificate;
  s.deferredWrites.push({ type: 'decided', sequence: slot.sequence });
}

/**
 * Adds a peer's vote to the log and returns its slot, or returns null if the vote is ignored. Unlike in the paper, a
 * vote for another view is kept too, because it may have overtaken the NEW-VIEW. `certify` never mixes views.
 */
function recordVote(s: PbftState, type: 'prepare' | 'commit', vote: Vote, out: Outputs): Slot | null {
  if (vote.replica === s.replica || vote.replica >= s.cluster.ids.length) return null;
  const slot = slotAt(s, vote.sequence);
  const votes = type === 'prepare' ? slot.prepares : slot.commits;

  // Only the first vote of each replica in a view counts.
  const before = votes[vote.replica];
  if (before !== null && before !== undefined && before.view >= vote.view) {
    reportEquivocation(s, { type, ...before }, { type, ...vote }, out);
    return null;
  }

  votes[vote.replica] = vote;
  return slot;
}

/** Whether the vote's slot is not executed yet, and is close enough to be buffered. */
const mayBuffer = (s: PbftState, { sequence }: Vote): boolean =>
  sequence > s.lastExecuted && sequence <= Math.max(s.lastExecuted, lowWatermark(s)) + s.cluster.windowSlots;

/** Whether the slot is already decided for another batch. A decision can arrive before any proposal. */
const contradictsDecision = ({ decided }: Slot, vote: Vote): boolean =>
  decided !== null && decided.digest !== vote.digest;
