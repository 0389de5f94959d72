/**
 * Epoch changes. Each configuration runs its own instance of PBFT, called an *epoch*, which starts in view 0 from the
 * final checkpoint of the previous one.
 *
 *     slot 130 holds a reconfiguration ─► skip to slot 256 ─► snapshot ─► persist ─► FINAL-CHECKPOINT
 *                                                                                    │ quorum
 *     epoch + 1 continues at slot 257 ◄── persist ◄── transition ◄───────────────────┘
 *
 * Slots are executed in order, so every replica stops at the same one. Later slots of the old epoch may be decided, but
 * they are never executed, and their clients retry. A replica that has missed the end of an epoch receives the
 * transition from any peer, and fetches the final checkpoint by state transfer.
 *
 * `docs/decisions/0077-pbft-reconfiguration.md` has the reasons and the rejected alternatives.
 */

import { abortReceiving } from '@dsys/core/snapshots';
import type { NodeId } from '@dsys/transport';
import { mayRespond } from '../checkpoints/catch-up.ts';
import { keepOwn } from '../checkpoints/checkpoints.ts';
import type { BaseSnapshot } from '../checkpoints/state.ts';
import type { Cluster } from '../cluster.ts';
import { type Checkpoint, type PbftMessage, type StableCheckpoint, UNSIGNED } from '../message.ts';
import { forgetAll } from '../ordering/requests.ts';
import type { PbftState } from '../state.ts';
import type { PendingWrite } from '../storage/state.ts';
import type { Outputs } from '../types.ts';
import { resetTimer } from '../view-change/timeouts.ts';
import { endsEpoch, isSameChange, nextCluster } from './change.ts';
import type { FinalSnapshot } from './state.ts';
import type { Transition } from './types.ts';

/** Whether a replica is a member of this configuration and holds its key. With `publicKeys` null, it holds any key. */
export const isMember = ({ replicas }: Cluster, id: NodeId, publicKeys: readonly string[] | null): boolean =>
  replicas.some((each) => each.id === id && (publicKeys?.includes(each.publicKey) ?? true));

/** Returns the final snapshot as a base, if it holds the state from which this epoch starts. */
export function asBase(snapshot: FinalSnapshot | null, start: StableCheckpoint | null): BaseSnapshot | null {
  if (snapshot === null || snapshot.checkpoint.sequence !== start?.sequence) return null;
  const { checkpoint, name, checksum } = snapshot;
  return checkpoint.digest === start.digest ? { stable: start, name, checksum } : null;
}

/**
 * Called when the record of the final snapshot is durable. A replica signs only then, because the next epoch discards
 * the old slots, and the signers' snapshots are the only remaining copies of the state.
 */
export function onFinalSnapshotDurable(s: PbftState, snapshot: FinalSnapshot, out: Outputs): void {
  if (s.finalSnapshot !== null) s.obsoleteSnapshots = [...s.obsoleteSnapshots, s.finalSnapshot.name]; // From before a restart.
  s.finalSnapshot = snapshot;
  sendFinalCheckpoint(s, out);
}

/** Broadcasts this replica's FINAL-CHECKPOINT, if it has one. Repeated every `resendMs`. */
export function sendFinalCheckpoint(s: PbftState, out: Outputs): void {
  const { pendingChange, finalSnapshot, replica } = s;
  // A snapshot from before a restart is not signed again, because the state machine may have been corrected since.
  if (
    pendingChange === null ||
    s.abstainReason !== null ||
    !s.unstableSnapshots.some(({ name }) => name === finalSnapshot?.name)
  ) {
    return;
  }
  const checkpoint: Checkpoint = { ...finalSnapshot!.checkpoint, replica, signature: UNSIGNED };
  // The replica also sends it to itself, to obtain the signature. A placeholder would not outlive a key rotation.
  out.push({
    type: 'send',
    to: s.cluster.ids,
    message: { type: 'finalCheckpoint', checkpoint, change: pendingChange },
  });
}

/** Counts a FINAL-CHECKPOINT, and starts the next epoch once a quorum agrees. */
export function onFinalCheckpoint(
  s: PbftState,
  from: NodeId,
  { checkpoint, change }: Extract<PbftMessage, { type: 'finalCheckpoint' }>,
  now: number,
  out: Outputs,
): void {
  const { sequence, bytes, digest, replica } = checkpoint;
  if (s.cluster.ids[replica] !== from) return;

  s.finalCheckpoints = [...s.finalCheckpoints.filter((each) => each.replica !== replica), { ...checkpoint, change }];
  const same = s.finalCheckpoints.filter(
    (each) =>
      each.sequence === sequence && each.bytes === bytes && each.digest === digest && isSameChange(each.change, change),
  );
  if (same.length < s.cluster.quorum) return;

  const signatures = same
    .map((each) => ({ replica: each.replica, signature: each.signature.toHex() }))
    .sort((a, b) => a.replica - b.replica);
  enterEpoch(s, { epoch: s.cluster.epoch, change, checkpoint: { sequence, bytes, digest }, signatures }, now, out);
}

/** Adds the current epoch to the messages of a step. */
export function withEpoch({ cluster: { epoch } }: PbftState, out: Outputs): Outputs {
  if (epoch === 0) return out;
  return out.map((each) =>
    each.type === 'send' && each.message.type !== 'transition'
      ? { ...each, message: { ...each.message, epoch } }
      : each,
  );
}

/** Handles a message of another epoch. It has not been verified, so it can only request a transition. */
export function onOtherEpoch(s: PbftState, from: NodeId, { type, epoch = 0 }: PbftMessage, out: Outputs): void {
  const transition = s.transitions[epoch];
  if (type !== 'status' || transition === undefined) return;
  // A retired replica also needs the transition, to learn that it was replaced. All non-members share one quota.
  const { ids } = s.cluster;
  if (mayRespond(s, ids.includes(from) ? ids.indexOf(from) : ids.length, 1)) {
    out.push({ type: 'send', to: from, message: messageOf(transition) });
  }
}

/** A transition belongs to the epoch that it ends, because that epoch's keys verify it. */
const messageOf = (transition: Transition): PbftMessage =>
  transition.epoch === 0
    ? { type: 'transition', transition }
    : { type: 'transition', transition, epoch: transition.epoch };

/** Starts the next epoch, if the transition is valid. It must be the first action of a step. */
export function enterEpoch(s: PbftState, transition: Transition, now: number, out: Outputs): void {
  if (!endsEpoch(s.cluster, transition)) return;

  out.push({ type: 'send', to: s.peers, message: messageOf(transition) });

  // The keys that verified the pending requests may have been revoked. Their clients send them again.
  forgetAll(s, out);
  abortReceiving(s, out);
  dropWrites(s);
  s.transitions = [...s.transitions, transition];
  s.cluster = nextCluster(s.cluster, transition);
  resetProtocol(s, now);

  // Writes reach the disk in order, so this one precedes every vote of the new epoch.
  s.queuedWrites.push({ type: 'transition', transition });
  keepFinalSnapshot(s);
  const { epoch, ids } = s.cluster;
  out.push({ type: 'event', event: { type: 'reconfigured', epoch, change: transition.change } });
  if (ids.includes(s.id)) s.replica = ids.indexOf(s.id);
  s.peers = ids.filter((_, i) => i !== s.replica);
  if (s.abstainReason === 'damaged' || s.settings.incarnation > 1) return;

  const abstainReason = isMember(s.cluster, s.id, s.publicKeys) ? null : 'replaced';
  if (abstainReason !== null && s.abstainReason === null) {
    out.push({ type: 'event', event: { type: 'abstains', reason: abstainReason } });
  }
  s.abstainReason = abstainReason;
}

/** Forgets the old epoch's writes, so that they cannot be mistaken for those of the same slot or view in the new one. */
function dropWrites(s: PbftState): void {
  const isKept = ({ type }: PendingWrite) => type === 'head' || type === 'transition' || type === 'serviceVersion';
  for (const mark of [...s.queuedWrites, ...s.writesInFlight.flatMap(({ marks }) => marks)]) {
    if (mark.type === 'base') s.obsoleteSnapshots = [...s.obsoleteSnapshots, mark.base.name];
  }
  s.writesInFlight = s.writesInFlight.map((write) => ({ ...write, marks: write.marks.filter(isKept) }));
  s.queuedWrites = s.queuedWrites.filter(isKept);
  s.deferredWrites = [];
}

function resetProtocol(s: PbftState, now: number): void {
  const { ids, start } = s.cluster;
  s.isEpochNew = true;
  s.pendingChange = null;
  s.finalCheckpoints = [];
  s.view = 0;
  s.isActive = true;
  s.durableView = 0;
  s.newView = null;
  s.isNewViewDurable = false;
  s.pastNewViews = [];
  s.viewChanges = ids.map(() => null);
  s.suspicions = ids.map(() => null);
  s.bundleSupport = ids.map(() => null);

  // A proof of equivocation stays valid until its key is retired.
  s.equivocators = s.equivocators.filter(
    (replica) => ids[replica] !== s.transitions.at(-1)!.change.replaceReplica?.newId,
  );
  s.viewChangeAttempts = 0;
  s.slots = new Map();
  s.nextSequence = start!.sequence + 1;
  resetTimer(s, now);
  s.stableCheckpoint = start;
  s.checkpointVotes = new Map();
  s.stateTransfer = null;
  s.inTransit = new Map();

  // Broadcast STATUS immediately, because this replica may be several epochs behind.
  s.resendAt = now;
  s.lastProgressAt = now - 10 * s.settings.resendMs;
}

/** Makes this replica's final snapshot its base. Without one, the replica needs a state transfer. */
function keepFinalSnapshot(s: PbftState): void {
  const { finalSnapshot, stableCheckpoint } = s;
  s.finalSnapshot = null;
  const own = s.unstableSnapshots.find(({ sequence }) => sequence === stableCheckpoint!.sequence);
  const recovered = own === undefined ? asBase(finalSnapshot, stableCheckpoint) : null;
  if (recovered !== null) {
    s.queuedWrites.push({ type: 'base', base: recovered });
  } else if (finalSnapshot !== null && finalSnapshot.name !== own?.name) {
    s.obsoleteSnapshots = [...s.obsoleteSnapshots, finalSnapshot.name];
  }
  keepOwn(s, stableCheckpoint!);
}
