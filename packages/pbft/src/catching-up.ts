/**
 * Messages get lost, and replicas are away for a while. Nobody keeps a list of what has to be repeated: a replica that doesn't get on says
 * how far it is, and each of the others answers with what it lacks.
 *
 *     STATUS { view, executed } ─► a view that has begun, decisions with their certificates, votes for what is under way,
 *                                  or the proof of a checkpoint where the slots are gone
 */
import type { NodeId } from '@dsys/transport';
import { retryCheckpoint } from './checkpoints.js';
import { batchDigest } from './digest.js';
import type { PbftMessage, Request } from './message.js';
import { addBody, advance, bodyOf, maybeWriteProposal, sayProposal } from './normal-case.js';
import { isOverdue, maybeTellAll } from './requests.js';
import { isPrimary, lowWatermark, othersOf, type PbftState, type Slot } from './state.js';
import { watchLent, watchTransfer } from './state-transfer.js';
import type { Outputs } from './types.js';

/** Slots, and bytes of their operations, that one STATUS is answered with. */
const ANSWERED_SLOTS = 16;
const ANSWERED_BYTES = 1 << 20;
/** Slots that one replica is told of in `resendMs`. */
const MOST_ANSWERED = 4 * ANSWERED_SLOTS;
/** A replica that lacks nothing that it knows of asks so many times less often. */
const IDLE_TIMES = 10;

/** Called every `resendMs`. */
export function askOthers(s: PbftState, now: number, out: Outputs): void {
  const { resendMs } = s.settings;
  s.resendAt = now + resendMs;
  s.answered.fill(0);
  watchLent(s, now, out);
  const to = othersOf(s);
  const { view, isActive } = s;
  const waitsFor = isUnfinished(s) ? resendMs : IDLE_TIMES * resendMs;
  const getsOn = now - s.movedAt < waitsFor;
  // Others may be served while one request waits: all must know of it, or this replica alone is out of patience.
  if (s.waiting.size > 0 && (!getsOn || !isActive || isOverdue(s, now))) maybeTellAll(s, now, out);
  if (getsOn) return;
  if (!isUnfinished(s)) s.movedAt = now;
  const executed = reached(s);
  out.push({ type: 'send', to, message: { type: 'status', view, isActive, executed, stable: lowWatermark(s) } });
  fetchBodies(s, out);
  watchTransfer(s, now, out);
  retryCheckpoint(s, out);
}

/** Whether something waits here for others. */
function isUnfinished(s: PbftState): boolean {
  if (!s.isActive || s.waiting.size > 0 || s.transfer !== null || lowWatermark(s) > s.handed) return true;
  for (const { sequence } of s.slots.values()) if (sequence > s.handed) return true;
  return false;
}

/**
 * Up to here the replica needs nothing but time. While it fetches a state, it asks for what is decided behind that one: once the state is there,
 * the others may have let go of it.
 */
function reached(s: PbftState): number {
  if (s.transfer === null) return s.handed;
  let sequence = Math.max(s.handed, s.transfer.stable.sequence);
  for (;;) {
    const slot = s.slots.get(sequence + 1);
    if (!slot?.decided || bodyOf(slot, slot.decided.digest) === null) return sequence;
    sequence++;
  }
}

/** Asks for the batches that the next slots lack. */
export function fetchBodies(s: PbftState, out: Outputs): void {
  const from = reached(s);
  for (let sequence = from + 1; sequence <= from + ANSWERED_SLOTS; sequence++) {
    const slot = s.slots.get(sequence);
    const digest = slot === undefined ? null : wantedDigest(s, slot);
    if (digest === null || bodyOf(slot!, digest) !== null) continue;
    out.push({ type: 'send', to: othersOf(s), message: { type: 'fetchBatch', sequence, digest } });
  }
}

/** The batch that a slot is about: the decided one, or else the one that is proposed. */
const wantedDigest = (s: PbftState, { decided, proposal }: Slot): string | null =>
  decided?.digest ?? (proposal?.view === s.view ? proposal.digest : null);

/**
 * A question is short and its answer long, so a replica that asks without an end would keep this one busy. One that needs more asks again a little later
 * anyway.
 */
function mayAnswer(s: PbftState, replica: number, slots: number): boolean {
  if (s.answered[replica]! + slots > MOST_ANSWERED) return false;
  s.answered[replica]! += slots;
  return true;
}

export function onFetchBatch(s: PbftState, from: number, sequence: number, digest: string, out: Outputs): void {
  const slot = s.slots.get(sequence);
  const batch = slot === undefined ? null : bodyOf(slot, digest);
  if (batch === null || !mayAnswer(s, from, 1)) return;
  out.push({ type: 'send', to: s.cluster.ids[from]!, message: { type: 'batch', sequence, batch } });
}

/** A batch is taken only where its digest is known: anybody may send it. */
export function onBatch(s: PbftState, sequence: number, batch: readonly Request[], out: Outputs): void {
  const slot = s.slots.get(sequence);
  if (slot === undefined) return;
  const digest = batchDigest(s.cluster, batch);
  if (digest !== slot.decided?.digest && digest !== slot.proposal?.digest) return;
  addBody(slot, digest, batch);
  maybeWriteProposal(s, slot);
  advance(s, slot, out);
}

export function onStatus(
  s: PbftState,
  from: number,
  { view, isActive, executed }: Extract<PbftMessage, { type: 'status' }>,
  out: Outputs,
): void {
  if (!mayAnswer(s, from, ANSWERED_SLOTS)) return;
  const to = s.cluster.ids[from]!;
  const say = (message: PbftMessage) => out.push({ type: 'send', to, message });
  const isBehind = view < s.view || (view === s.view && !isActive);
  if (isBehind && s.isActive && s.newView !== null && s.isNewViewDurable) say({ type: 'newView', newView: s.newView });
  const own = s.viewChanges[s.replica];
  if (!s.isActive && own?.view === s.view) say({ type: 'viewChange', viewChange: own });
  sayCheckpoints(s, executed, say);
  if (executed < s.handed) return sayDecisions(s, executed, say);
  if (s.isActive && s.abstains === null) sayVotes(s, to, executed, out);
}

/** The latest checkpoints of this replica, as long as they are not stable. */
function sayCheckpoints(s: PbftState, executed: number, say: (message: PbftMessage) => void): void {
  for (const votes of s.checkpoints.values()) {
    const checkpoint = votes[s.replica] ?? null;
    if (checkpoint !== null) say({ type: 'checkpoint', checkpoint });
  }
  if (s.stable !== null && executed >= s.stable.sequence) say({ type: 'stable', stable: s.stable });
}

function sayDecisions(s: PbftState, executed: number, say: (message: PbftMessage) => void): void {
  let bytes = 0;
  for (let sequence = executed + 1; sequence <= Math.min(s.handed, executed + ANSWERED_SLOTS); sequence++) {
    const slot = s.slots.get(sequence);
    const certificate = slot?.decided ?? null;
    const batch = certificate === null ? null : bodyOf(slot!, certificate.digest);
    if (certificate === null || batch === null) {
      if (s.base !== null && sequence === executed + 1) say({ type: 'stable', stable: s.base.stable });
      return;
    }
    bytes += batch.reduce((sum, { operation }) => sum + operation.length, 0);
    if (bytes > ANSWERED_BYTES && sequence > executed + 1) return;
    say({ type: 'decided', certificate, batch });
  }
}

/** Everything that this replica has said about the next slots. */
function sayVotes(s: PbftState, to: NodeId, executed: number, out: Outputs): void {
  const say = (message: PbftMessage) => out.push({ type: 'send', to, message });
  const { replica, view } = s;
  for (let sequence = executed + 1; sequence <= executed + ANSWERED_SLOTS; sequence++) {
    const slot = s.slots.get(sequence);
    if (slot === undefined) continue;
    const { isProposalDurable, prepares, commits } = slot;
    if (isProposalDurable) sayProposal(s, slot, view, to, out);
    const prepare = prepares[replica]!;
    if (prepare?.view === view && !isPrimary(s)) say({ type: 'prepare', vote: prepare });
    const commit = commits[replica]!;
    if (commit?.view === view) say({ type: 'commit', vote: commit });
  }
}
