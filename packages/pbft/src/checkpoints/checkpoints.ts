/**
 * Checkpoints (PBFT §4.3). Every `checkpointSlots` slots, each replica takes a snapshot and signs its digest. Once a
 * quorum has signed the same digest, earlier slots are discarded, and a lagging replica must fetch the snapshot.
 *
 *     slot 128 executed ─► snapshot ─► SHA-256 ─► CHECKPOINT ─► quorum: stable ─► persist, then compact the log
 */
import { BrandedError } from '@dsys/codec';
import { type Digest, sha256, snapshotName } from '@dsys/core/snapshots';
import type { SnapshotInfo } from '@dsys/wal';
import { isStable } from '../authentication/certificates.ts';
import { sha256Text } from '../authentication/sha256.ts';
import { type Checkpoint, type StableCheckpoint, UNSIGNED } from '../message.ts';
import { endOf } from '../ordering/slots.ts';
import { lowWatermark, type PbftState, peersOf } from '../state.ts';
import type { Outputs, PbftEvent } from '../types.ts';
import type { LocalSnapshot } from './state.ts';

/** Size of the chunks in which snapshots are read and transferred. */
export const CHUNK_BYTES: number = 256 << 10;

/**
 * This replica's snapshot differs from the stable checkpoint. Either the state machine is not deterministic, or more
 * than `f` replicas are Byzantine.
 */
export class StateDiverged extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/pbft StateDiverged';
  override readonly name: string = 'StateDiverged';
  /**
   * The replica computed a different state than a quorum has signed. Restart it with the same deterministic state
   * machine as the others. Keep its storage, because it cannot vote again without it.
   */
  readonly code = 'state-diverged';

  constructor(sequence: number) {
    super(
      `The snapshot at slot ${sequence} differs from the checkpoint that a quorum has signed. ` +
        'Restart this replica on its existing storage, with the same deterministic code as the others. ' +
        'Do not erase the storage, or the replica cannot vote again. See "Recover a halted service" in the guide "PBFT services".',
    );
  }
}

/** Requests a snapshot immediately after the last entry of the slot. */
export function takeCheckpoint(s: PbftState, sequence: number, out: Outputs): void {
  const name = snapshotName('taken', endOf(sequence), s.boot, ++s.snapshotNumber);
  if (endOf(sequence) < s.appliedIndexAtStart) return; // The state machine is already past this slot.
  s.unstableSnapshots = [...s.unstableSnapshots, { sequence, name, bytes: 0, checksum: '', digest: null }];
  out.push({ type: 'snapshot', index: endOf(sequence), name });
}

/**
 * Handles a finished snapshot. A failed one (`info` is null) is dropped: the other replicas can still make the
 * checkpoint stable.
 */
export function onSnapshotted(s: PbftState, name: string, info: SnapshotInfo | null, out: Outputs): void {
  s.unstableSnapshots = s.unstableSnapshots.flatMap((taken) => {
    if (taken.name !== name) return [taken];
    return info === null ? [] : [{ ...taken, bytes: info.bytes, checksum: info.checksum }];
  });
  digestNext(s, out);
}

/**
 * Retries a failed snapshot if the replica is still at the checkpoint's slot. The window advances only with
 * checkpoints, so otherwise a temporarily full disk on several replicas would halt the cluster permanently.
 */
export function retryCheckpoint(s: PbftState, out: Outputs): void {
  const { lastExecuted, cluster, unstableSnapshots } = s;
  if (lastExecuted <= lowWatermark(s) || lastExecuted % cluster.checkpointSlots !== 0) return;
  if (!unstableSnapshots.some(({ sequence }) => sequence === lastExecuted)) takeCheckpoint(s, lastExecuted, out);
}

const INITIAL_DIGEST: Digest = /* @__PURE__ */ sha256();

/** Starts hashing the next snapshot. Only one is hashed at a time. */
function digestNext(s: PbftState, out: Outputs): void {
  if (s.digesting !== null) return;
  const taken = s.unstableSnapshots.find(({ digest, checksum }) => digest === null && checksum !== '');
  if (taken === undefined) return;
  s.digesting = { taken, offset: 0, digest: INITIAL_DIGEST };
  out.push({ type: 'readSnapshot', name: taken.name, offset: 0, maxBytes: CHUNK_BYTES });
}

/** Hashes a chunk that was read, if it belongs to the snapshot that is being hashed. */
export function continueDigest(
  s: PbftState,
  read: { readonly name: string; readonly offset: number; readonly bytes: Uint8Array | null; readonly isLast: boolean },
  out: Outputs,
): void {
  const { digesting } = s;
  if (digesting === null || digesting.taken.name !== read.name || digesting.offset !== read.offset) return;

  const { taken } = digesting;
  s.digesting = null;
  if (read.bytes === null || (read.bytes.length === 0 && !read.isLast)) {
    s.unstableSnapshots = s.unstableSnapshots.filter(({ name }) => name !== taken.name);
    s.obsoleteSnapshots = [...s.obsoleteSnapshots, taken.name];
    return digestNext(s, out);
  }

  const offset = digesting.offset + read.bytes.length;
  if (read.isLast) {
    // Most snapshots fit in one chunk and need no incremental hash.
    const digest = digesting.offset === 0 ? sha256Text(read.bytes) : digesting.digest.update(read.bytes).hex();
    const whole: LocalSnapshot = { ...taken, digest };
    s.unstableSnapshots = s.unstableSnapshots.map((each) => (each.name === taken.name ? whole : each));
    sendCheckpoint(s, whole, out);
    return digestNext(s, out);
  }

  s.digesting = { taken, offset, digest: digesting.digest.update(read.bytes) };
  out.push({ type: 'readSnapshot', name: taken.name, offset, maxBytes: CHUNK_BYTES });
}

/** Broadcasts a CHECKPOINT. It needs no log record, because it only reports the state machine's deterministic state. */
function sendCheckpoint(s: PbftState, { sequence, bytes, digest, name, checksum }: LocalSnapshot, out: Outputs): void {
  if (s.stableCheckpoint !== null && sequence <= s.stableCheckpoint.sequence) return keepOwn(s, s.stableCheckpoint);

  if (s.pendingChange !== null && sequence === s.lastExecuted) {
    // The last checkpoint of an epoch is signed only together with the change, so that no replica can skip the change.
    s.queuedWrites.push({
      type: 'finalSnapshot',
      snapshot: { checkpoint: { sequence, bytes, digest: digest! }, name, checksum },
    });
    return;
  }

  if (s.abstainReason !== null) return;

  const checkpoint: Checkpoint = { sequence, bytes, digest: digest!, replica: s.replica, signature: UNSIGNED };
  out.push({ type: 'send', to: peersOf(s), message: { type: 'checkpoint', checkpoint } });
  recordCheckpoint(s, checkpoint, out);
}

export function onCheckpoint(s: PbftState, from: number, checkpoint: Checkpoint, out: Outputs): void {
  const { sequence, replica } = checkpoint;
  const { checkpointSlots, windowSlots, ids } = s.cluster;
  if (replica === s.replica || replica >= ids.length || sequence % checkpointSlots !== 0) return;
  // A replica that restarts with a corrected state machine signs another digest. Only the replica itself may replace
  // its vote, because a Byzantine one could replay the old vote.
  if (from !== replica && s.checkpointVotes.get(sequence)?.[replica]) return;
  // A lagging replica may receive checkpoints far beyond its window. It keeps the latest from each sender, so that it
  // can still see a quorum.
  if (sequence > lowWatermark(s) + windowSlots) forgetOlder(s, checkpoint);
  recordCheckpoint(s, checkpoint, out);
}

/** Bounds memory by keeping only one checkpoint per replica beyond the window. */
function forgetOlder(s: PbftState, { replica }: Checkpoint): void {
  const high = lowWatermark(s) + s.cluster.windowSlots;
  for (const [sequence, votes] of s.checkpointVotes) {
    if (sequence <= high) continue;
    votes[replica] = null;
    if (votes.every((vote) => vote === null)) s.checkpointVotes.delete(sequence);
  }
}

/** Logs a CHECKPOINT. A quorum with the same digest makes the checkpoint stable, and is its proof (§4.3). */
function recordCheckpoint(s: PbftState, checkpoint: Checkpoint, out: Outputs): void {
  const { sequence, bytes, digest, replica } = checkpoint;
  if (sequence <= lowWatermark(s)) return;

  let votes = s.checkpointVotes.get(sequence);
  if (votes === undefined) {
    votes = new Array<Checkpoint | null>(s.cluster.ids.length).fill(null);
    s.checkpointVotes.set(sequence, votes);
  }

  votes[replica] = checkpoint;
  const same = votes.filter((each) => each !== null && each.digest === digest && each.bytes === bytes);
  if (same.length < s.cluster.quorum) return reportDivergence(s, out);

  const signatures = same.map((each) => ({ replica: each!.replica, signature: each!.signature }));
  adoptStable(s, { sequence, bytes, digest, signatures });
}

/**
 * Returns the latest unstable checkpoint for which f + 1 replicas have signed another snapshot than this replica, or
 * null. One of them is honest, so the state machines have diverged.
 */
export function divergenceOf(s: PbftState): Divergence | null {
  let latest: Divergence | null = null;
  for (const [sequence, votes] of s.checkpointVotes) {
    const own = votes[s.replica];
    if (!own || sequence < (latest?.sequence ?? 0)) continue;
    const replicas = s.cluster.ids.filter((_, i) => votes[i] && votes[i].digest !== own.digest);
    if (replicas.length > s.cluster.f) latest = { type: 'stateDiverged', sequence, replicas };
  }
  return latest;
}

type Divergence = Extract<PbftEvent, { type: 'stateDiverged' }>;

function reportDivergence(s: PbftState, out: Outputs): void {
  const event = divergenceOf(s);
  if (event === null || event.sequence <= s.divergedAtSlot) return;
  s.divergedAtSlot = event.sequence;
  out.push({ type: 'event', event });
}

/** Advances the watermarks to a stable checkpoint, even if this replica has not executed that far. */
export function adoptStable(s: PbftState, stable: StableCheckpoint): void {
  if (stable.sequence <= lowWatermark(s) || !isStable(s.cluster, stable)) return;

  s.stableCheckpoint = stable;
  s.deferredWrites.push({ type: 'checkpoint' }); // Persisted before any slot is prepared in the new window.
  for (const sequence of s.checkpointVotes.keys()) if (sequence <= stable.sequence) s.checkpointVotes.delete(sequence);
  s.nextSequence = Math.max(s.nextSequence, stable.sequence + 1);
  discardOldSlots(s);
  keepOwn(s, stable);
}

/**
 * Discards old slots. One checkpoint interval below the low watermark is retained, so that a slightly lagging peer
 * needs no state transfer. A replica that is far behind keeps all unexecuted slots up to a memory limit; beyond it, the
 * replica needs a later checkpoint's state.
 */
export function discardOldSlots(s: PbftState): void {
  const low = lowWatermark(s);
  const upTo =
    (s.lastExecuted >= low || fitsInMemory(s) ? Math.min(low, s.lastExecuted) : low) - s.cluster.checkpointSlots;
  for (const sequence of s.slots.keys()) if (sequence <= upTo) s.slots.delete(sequence);
}

/** Memory limit for slots that are buffered during a state transfer. */
const WAITING_BYTES = 256 << 20;
/** Approximate memory for one replica's votes on a slot, and for a request without its operation. */
const VOTES_BYTES = 600;
const REQUEST_BYTES = 300;

function fitsInMemory({ slots, cluster }: PbftState): boolean {
  let bytes = slots.size * cluster.ids.length * VOTES_BYTES;
  for (const { bodies } of slots.values()) {
    for (const { batch } of bodies) for (const { operation } of batch) bytes += REQUEST_BYTES + operation.length;
  }
  return bytes <= WAITING_BYTES;
}

/** Makes this replica's snapshot at the stable checkpoint the base for its next restart. */
export function keepOwn(s: PbftState, stable: StableCheckpoint): void {
  const own = s.unstableSnapshots.find(({ sequence, digest }) => sequence === stable.sequence && digest !== null);
  if (own === undefined) return;
  if (own.digest !== stable.digest || own.bytes !== stable.bytes) throw new StateDiverged(stable.sequence);
  const older = s.unstableSnapshots.filter(({ sequence }) => sequence < stable.sequence).map(({ name }) => name);
  s.unstableSnapshots = s.unstableSnapshots.filter(({ sequence }) => sequence > stable.sequence);
  s.obsoleteSnapshots = [...s.obsoleteSnapshots, ...older];
  s.queuedWrites.push({ type: 'base', base: { stable, name: own.name, checksum: own.checksum } });
}

/** Returns the checkpoint of the snapshot that this replica serves. One from an earlier epoch cannot be verified. */
export const servedCheckpoint = ({ baseSnapshot, cluster }: PbftState): StableCheckpoint | null =>
  baseSnapshot !== null && baseSnapshot.stable.sequence >= (cluster.start?.sequence ?? 0) ? baseSnapshot.stable : null;
