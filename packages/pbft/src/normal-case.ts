/**
 * The normal case (PBFT §4.2): a batch gets its place in the order in three steps.
 *
 *     primary ── PRE-PREPARE ──► backups ── PREPARE ──► all: prepared ── COMMIT ──► all: decided ──► executed in order
 *               its record first     its record first        its record first
 *
 * Prepared means: no other batch can be prepared here in this view. Decided means: every later view begins with it. Nothing is queued to
 * be said: `advance` says what follows from a slot, and only what is on disk (B17).
 */
import { assert } from '@dsys/codec';
import type { NodeId } from '@dsys/transport';
import { certify, isPrepared, isQuorum } from './certificates.js';
import { primaryOf } from './cluster.js';
import { batchDigest, EMPTY_BATCH, EMPTY_DIGEST } from './digest.js';
import { contradict, type EquivocationProof, type Statement } from './evidence.js';
import { type Certificate, type Request, UNSIGNED, type Vote } from './message.js';
import {
  isInWindow,
  isPrimary,
  lowWatermark,
  type Mark,
  othersOf,
  type PbftState,
  type Slot,
  slotAt,
  takesPart,
} from './state.js';
import type { Outputs } from './types.js';

export function onPrePrepare(s: PbftState, vote: Vote, batch: readonly Request[], out: Outputs): void {
  const { cluster, replica } = s;
  if (vote.replica === replica || vote.replica !== primaryOf(cluster, vote.view) || !isAhead(s, vote)) return;
  if (!isWithinLimits(s, batch) || batchDigest(cluster, batch) !== vote.digest) return;
  const slot = slotAt(s, vote.sequence);
  addBody(slot, vote.digest, batch);
  // A replica that has given up its view alone has no vote in it, but executes what the others decide there.
  if (!s.isActive || vote.view !== s.view || !isInWindow(s, vote.sequence)) return;
  // A primary that tells two stories is believed the first one (PBFT §4.2).
  if (slot.proposal !== null && slot.proposal.view >= vote.view) {
    compare(s, { type: 'prePrepare', ...slot.proposal }, { type: 'prePrepare', ...vote }, out);
    return maybeWriteProposal(s, slot);
  }
  if (slot.decided !== null && slot.decided.digest !== vote.digest) return;
  accept(s, slot, vote);
  advance(s, slot, out);
}

/** Takes the proposal as that of the present view. It may be answered once it is on disk together with its batch. */
export function accept(s: PbftState, slot: Slot, vote: Vote): void {
  slot.proposal = vote;
  slot.isProposalDurable = false;
  maybeWriteProposal(s, slot);
}

/** Asks for the record as soon as the batch is known. */
export function maybeWriteProposal(s: PbftState, { sequence, proposal, isProposalDurable, bodies }: Slot): void {
  if (proposal === null || isProposalDurable || !hasBody(bodies, proposal.digest)) return;
  const { view } = proposal;
  if (isAsked(s.toWrite, sequence, view)) return;
  for (const { marks } of s.inFlight) if (isAsked(marks, sequence, view)) return;
  s.toWrite.push({ type: 'proposal', sequence, view });
}

function isAsked(marks: readonly Mark[], sequence: number, view: number): boolean {
  for (const mark of marks)
    if (mark.type === 'proposal' && mark.sequence === sequence && mark.view === view) return true;
  return false;
}

export function onPrepare(s: PbftState, vote: Vote, out: Outputs): void {
  // The primary's vote is its PRE-PREPARE: it has one only.
  if (vote.replica === primaryOf(s.cluster, vote.view) || !isInWindow(s, vote.sequence)) return;
  count(s, 'prepares', vote, out);
}

export function onCommit(s: PbftState, vote: Vote, out: Outputs): void {
  if (isAhead(s, vote)) count(s, 'commits', vote, out);
}

/** Whether the slot is yet to be executed here, and near enough to be kept. */
const isAhead = (s: PbftState, { sequence }: Vote): boolean =>
  sequence > s.handed && sequence <= Math.max(s.handed, lowWatermark(s)) + s.cluster.windowSlots;

/** One vote of each replica counts in a view: the first. Votes of a view that has not begun here are kept for it. */
function count(s: PbftState, kind: 'prepares' | 'commits', vote: Vote, out: Outputs): void {
  if (vote.replica === s.replica || vote.replica >= s.cluster.ids.length) return;
  const slot = slotAt(s, vote.sequence);
  const before = slot[kind][vote.replica];
  if (before !== null && before !== undefined && before.view >= vote.view) {
    const type = kind === 'prepares' ? 'prepare' : 'commit';
    return compare(s, { type, ...before }, { type, ...vote }, out);
  }
  slot[kind][vote.replica] = vote;
  if (kind === 'commits') maybeDecide(s, slot, vote);
  advance(s, slot, out);
}

/** Two votes of a replica in one view are for the same batch, or it lies. */
function compare(s: PbftState, first: Statement, second: Statement, out: Outputs): void {
  const { replica } = first;
  if (s.accused.includes(replica) || !contradict(first, second)) return;
  s.accused = [...s.accused, replica];
  const accusation: EquivocationProof = { replica: s.cluster.ids[replica]!, statements: [first, second] };
  out.push({ type: 'event', event: { type: 'liar', accusation } });
}

/** COMMITs of a quorum decide, in whatever view, also where the slot was not prepared. */
function maybeDecide(s: PbftState, slot: Slot, vote: Vote): void {
  if (slot.decided !== null) return;
  const certificate = certify(vote, slot.commits, s.cluster.quorum);
  if (certificate !== null) decide(s, slot, certificate);
}

/** Notes a decision. Two for one slot mean that more than `f` replicas lie. */
export function decide(s: PbftState, slot: Slot, certificate: Certificate): void {
  if (slot.decided !== null) return;
  slot.decided = certificate;
  s.toWriteLater.push({ type: 'decided', sequence: slot.sequence });
}

/** Says what follows from a slot and was not said yet. Called whenever something about it has changed. */
export function advance(s: PbftState, slot: Slot, out: Outputs): void {
  const { proposal } = slot;
  if (proposal === null || proposal.view !== s.view || !takesPart(s) || slot.sequence <= lowWatermark(s)) return;
  if (slot.isProposalDurable) prepare(s, slot, proposal, out);
  if (slot.prepared?.view !== s.view) {
    // The primary may have voted in a later view meanwhile, as a backup: its PRE-PREPARE counts all the same.
    const certificate = certify(proposal, slot.prepares, s.cluster.quorum, proposal);
    if (certificate === null) return;
    assert(isPrepared(s.cluster, certificate), 'a prepared slot has the vote of its primary');
    slot.prepared = certificate;
    slot.isPreparedDurable = false;
    s.toWrite.push({ type: 'prepared', sequence: slot.sequence, view: s.view });
  }
  if (slot.isPreparedDurable) commit(s, slot, out);
}

/** The primary's disk has its proposal. Those of a NEW-VIEW were said with it. */
export function sayProposal(
  s: PbftState,
  slot: Slot,
  view: number,
  to: NodeId | readonly NodeId[],
  out: Outputs,
): void {
  const { proposal, sequence } = slot;
  if (proposal === null || view !== s.view || proposal.view !== view || !isPrimary(s) || !takesPart(s)) return;
  if (sequence <= (s.newView?.proposals.at(-1)?.sequence ?? 0)) return;
  const batch = bodyOf(slot, proposal.digest)!;
  out.push({ type: 'send', to, message: { type: 'prePrepare', vote: proposal, batch } });
}

/** The answer to a PRE-PREPARE. The primary has said its own with it. */
function prepare(s: PbftState, slot: Slot, { view, sequence, digest }: Vote, out: Outputs): void {
  const { replica } = s;
  if (isPrimary(s) || slot.prepares[replica]?.view === view) return;
  const vote: Vote = { view, sequence, digest, replica, signature: UNSIGNED };
  slot.prepares[replica] = vote;
  out.push({ type: 'send', to: othersOf(s), message: { type: 'prepare', vote } });
}

function commit(s: PbftState, slot: Slot, out: Outputs): void {
  const { replica, view } = s;
  if (slot.commits[replica]?.view === view) return;
  const { sequence, digest } = slot.prepared!;
  const vote: Vote = { view, sequence, digest, replica, signature: UNSIGNED };
  slot.commits[replica] = vote;
  out.push({ type: 'send', to: othersOf(s), message: { type: 'commit', vote } });
  maybeDecide(s, slot, vote);
}

/** Takes a decision from a replica that has it. Its certificate stands for itself. */
export function onDecided(s: PbftState, certificate: Certificate, batch: readonly Request[]): void {
  const { sequence, digest } = certificate;
  // A replica that fetches a state collects what is decided behind it.
  const high = Math.max(s.handed, s.transfer === null ? 0 : lowWatermark(s)) + s.cluster.windowSlots;
  if (sequence <= s.handed || sequence > high) return;
  if (!isQuorum(s.cluster, certificate.signatures) || batchDigest(s.cluster, batch) !== digest) return;
  const slot = slotAt(s, sequence);
  decide(s, slot, certificate);
  addBody(slot, digest, batch);
}

/** The batch with this digest, if it was heard for the slot. */
export function bodyOf({ bodies }: Slot, digest: string): readonly Request[] | null {
  if (digest === EMPTY_DIGEST) return EMPTY_BATCH;
  for (const body of bodies) if (body.digest === digest) return body.batch;
  return null;
}

function hasBody(bodies: Slot['bodies'], digest: string): boolean {
  if (digest === EMPTY_DIGEST) return true;
  for (const body of bodies) if (body.digest === digest) return true;
  return false;
}

/**
 * A second batch for a slot replaces one that nothing refers to: a liar can't fill the memory. One that is on disk was accepted here, and stays
 * until a checkpoint covers it. Somebody may hold a certificate for it, and show it only some views later.
 */
export function addBody(slot: Slot, digest: string, batch: readonly Request[]): void {
  if (hasBody(slot.bodies, digest)) return;
  const kept = slot.bodies.filter((body) => body.isDurable || isOfUse(slot, body.digest));
  kept.push({ digest, batch, isDurable: false });
  slot.bodies = kept;
}

const isOfUse = ({ proposal, prepared, decided }: Slot, digest: string): boolean =>
  digest === proposal?.digest || digest === prepared?.digest || digest === decided?.digest;

/** The limits of the cluster hold for the primary too: a slot may not grow beyond what all have agreed to keep. */
export function isWithinLimits({ cluster }: PbftState, batch: readonly Request[]): boolean {
  let bytes = 0;
  for (const { operation } of batch) {
    if (operation.length > cluster.requestBytes) return false;
    bytes += operation.length;
  }
  return batch.length <= cluster.batchRequests && bytes <= cluster.batchBytes;
}
