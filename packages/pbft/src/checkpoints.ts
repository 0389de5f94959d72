/**
 * Checkpoints (PBFT §4.3): every so many slots each replica takes a snapshot and signs its digest. Once a quorum has signed the same one,
 * the slots before it are let go of, and whoever is far behind fetches the snapshot.
 *
 *     slot 128 handed on ─► snapshot ─► read for its SHA-256 ─► CHECKPOINT ─► a quorum: stable ─► record, then free the log before it
 */
import { type Digest, sha256, snapshotName } from '@dsys/core/snapshots';
import type { SnapshotInfo } from '@dsys/wal';
import { isStable } from './certificates.js';
import { type Checkpoint, type StableCheckpoint, UNSIGNED } from './message.js';
import { sha256Text } from './sha256.js';
import { endOf } from './slots.js';
import { lowWatermark, othersOf, type PbftState, type Taken } from './state.js';
import type { Outputs } from './types.js';

export const CHUNK_BYTES: number = 256 << 10;

/** The snapshots of honest replicas at one checkpoint differ: the state machine is not deterministic, or more than `f` replicas lie. */
export class StateDiverged extends Error {
  override readonly name: string = 'StateDiverged';
  readonly code = 'state-diverged';

  constructor(sequence: number) {
    super(
      `The snapshot at slot ${sequence} is not the one that a quorum has signed. The state machine must give the same bytes on all replicas; start this one anew on an empty disk.`,
    );
  }
}

/** Asks for a snapshot right behind the last entry of this slot. */
export function takeCheckpoint(s: PbftState, sequence: number, out: Outputs): void {
  const name = snapshotName('taken', endOf(sequence), s.boot, ++s.snapshotNumber);
  if (endOf(sequence) < s.appliedBefore) return; // Its state machine is past that point.
  s.taken = [...s.taken, { sequence, name, bytes: 0, checksum: '', digest: null }];
  out.push({ type: 'snapshot', index: endOf(sequence), name });
}

/** The snapshot is on disk, or has failed: then others' snapshots will do. */
export function onSnapshotted(s: PbftState, name: string, info: SnapshotInfo | null, out: Outputs): void {
  s.taken = s.taken.flatMap((taken) => {
    if (taken.name !== name) return [taken];
    return info === null ? [] : [{ ...taken, bytes: info.bytes, checksum: info.checksum }];
  });
  digestNext(s, out);
}

/**
 * A snapshot has failed, and the replica still stands where it was to be taken. Without this a disk that was full at some replicas would end the
 * cluster: the window moves only with checkpoints.
 */
export function retryCheckpoint(s: PbftState, out: Outputs): void {
  const { handed, cluster, taken } = s;
  if (handed <= lowWatermark(s) || handed % cluster.checkpointSlots !== 0) return;
  if (!taken.some(({ sequence }) => sequence === handed)) takeCheckpoint(s, handed, out);
}

const NOTHING_READ: Digest = /* @__PURE__ */ sha256();

/** Reads one snapshot after the other. */
function digestNext(s: PbftState, out: Outputs): void {
  if (s.digesting !== null) return;
  const taken = s.taken.find(({ digest, checksum }) => digest === null && checksum !== '');
  if (taken === undefined) return;
  s.digesting = { taken, offset: 0, digest: NOTHING_READ };
  out.push({ type: 'readSnapshot', name: taken.name, offset: 0, maxBytes: CHUNK_BYTES });
}

/** A part of a snapshot was read, perhaps to find out its digest. */
export function goOnDigesting(
  s: PbftState,
  read: { readonly name: string; readonly offset: number; readonly bytes: Uint8Array | null; readonly isLast: boolean },
  out: Outputs,
): void {
  const { digesting } = s;
  if (digesting === null || digesting.taken.name !== read.name || digesting.offset !== read.offset) return;
  const { taken } = digesting;
  s.digesting = null;
  if (read.bytes === null || (read.bytes.length === 0 && !read.isLast)) {
    s.taken = s.taken.filter(({ name }) => name !== taken.name);
    s.outdated = [...s.outdated, taken.name];
    return digestNext(s, out);
  }
  const offset = digesting.offset + read.bytes.length;
  if (read.isLast) {
    // Most snapshots are read at once, and need no digest that can go on.
    const digest = digesting.offset === 0 ? sha256Text(read.bytes) : digesting.digest.update(read.bytes).hex();
    const whole: Taken = { ...taken, digest };
    s.taken = s.taken.map((each) => (each.name === taken.name ? whole : each));
    sayCheckpoint(s, whole, out);
    return digestNext(s, out);
  }
  s.digesting = { taken, offset, digest: digesting.digest.update(read.bytes) };
  out.push({ type: 'readSnapshot', name: taken.name, offset, maxBytes: CHUNK_BYTES });
}

/** A checkpoint claims no more than the state machine's answer: it needs no record. */
function sayCheckpoint(s: PbftState, { sequence, bytes, digest }: Taken, out: Outputs): void {
  if (s.stable !== null && sequence <= s.stable.sequence) return keepOwn(s, s.stable);
  if (s.abstains !== null) return;
  const checkpoint: Checkpoint = { sequence, bytes, digest: digest!, replica: s.replica, signature: UNSIGNED };
  out.push({ type: 'send', to: othersOf(s), message: { type: 'checkpoint', checkpoint } });
  count(s, checkpoint);
}

export function onCheckpoint(s: PbftState, checkpoint: Checkpoint): void {
  const { sequence, replica } = checkpoint;
  const { checkpointSlots, windowSlots, ids } = s.cluster;
  if (replica === s.replica || replica >= ids.length || sequence % checkpointSlots !== 0) return;
  // A replica that lags may hear of checkpoints far ahead. It keeps the latest of each, so that a quorum shows it the way.
  if (sequence > lowWatermark(s) + windowSlots) forgetOlder(s, checkpoint);
  count(s, checkpoint);
}

/** One checkpoint of each replica beyond the window is enough. */
function forgetOlder(s: PbftState, { replica }: Checkpoint): void {
  const high = lowWatermark(s) + s.cluster.windowSlots;
  for (const [sequence, votes] of s.checkpoints) {
    if (sequence <= high) continue;
    votes[replica] = null;
    if (votes.every((vote) => vote === null)) s.checkpoints.delete(sequence);
  }
}

function count(s: PbftState, checkpoint: Checkpoint): void {
  const { sequence, bytes, digest, replica } = checkpoint;
  if (sequence <= lowWatermark(s)) return;
  let votes = s.checkpoints.get(sequence);
  if (votes === undefined) {
    votes = new Array<Checkpoint | null>(s.cluster.ids.length).fill(null);
    s.checkpoints.set(sequence, votes);
  }
  votes[replica] ??= checkpoint;
  const same = votes.filter((each) => each !== null && each.digest === digest && each.bytes === bytes);
  if (same.length < s.cluster.quorum) return;
  const signatures = same.map((each) => ({ replica: each!.replica, signature: each!.signature }));
  adoptStable(s, { sequence, bytes, digest, signatures });
}

/** A quorum has signed this checkpoint: the window moves behind it, also where this replica has yet to catch up. */
export function adoptStable(s: PbftState, stable: StableCheckpoint): void {
  if (stable.sequence <= lowWatermark(s) || !isStable(s.cluster, stable)) return;
  s.stable = stable;
  s.toWriteLater.push({ type: 'checkpoint' }); // On disk before any slot is prepared in the new window.
  for (const sequence of s.checkpoints.keys()) if (sequence <= stable.sequence) s.checkpoints.delete(sequence);
  s.nextSequence = Math.max(s.nextSequence, stable.sequence + 1);
  letGo(s);
  keepOwn(s, stable);
}

/**
 * Slots stay one checkpoint longer than they are voted on: a replica that is a little late gets them singly. One that is far behind keeps all that
 * it has yet to execute, as long as there is room. Without room it needs the state of a later checkpoint.
 */
export function letGo(s: PbftState): void {
  const low = lowWatermark(s);
  const upTo = (s.handed >= low || hasRoom(s) ? Math.min(low, s.handed) : low) - s.cluster.checkpointSlots;
  for (const sequence of s.slots.keys()) if (sequence <= upTo) s.slots.delete(sequence);
}

/** Memory for slots that wait for a state. */
const WAITING_BYTES = 256 << 20;
/** The votes of a replica for a slot, and what a request takes beside its operation: about so much. */
const VOTES_BYTES = 600;
const REQUEST_BYTES = 300;

function hasRoom({ slots, cluster }: PbftState): boolean {
  let bytes = slots.size * cluster.ids.length * VOTES_BYTES;
  for (const { bodies } of slots.values())
    for (const { batch } of bodies) for (const { operation } of batch) bytes += REQUEST_BYTES + operation.length;
  return bytes <= WAITING_BYTES;
}

/** This replica's own snapshot at the checkpoint is what it starts from next time. */
function keepOwn(s: PbftState, stable: StableCheckpoint): void {
  const own = s.taken.find(({ sequence, digest }) => sequence === stable.sequence && digest !== null);
  if (own === undefined) return;
  if (own.digest !== stable.digest || own.bytes !== stable.bytes) throw new StateDiverged(stable.sequence);
  const older = s.taken.filter(({ sequence }) => sequence < stable.sequence).map(({ name }) => name);
  s.taken = s.taken.filter(({ sequence }) => sequence > stable.sequence);
  s.outdated = [...s.outdated, ...older];
  s.toWrite.push({ type: 'base', base: { stable, name: own.name, checksum: own.checksum } });
}
