/** Crash recovery. Restores all votes from the log, so that the replica never contradicts them. */
import { BrandedError, outOfRange, resolveOptions } from '@dsys/codec';
import { type Identity, isSameIdentity, type Recovered, type Recovery, WrongDisk } from '@dsys/core';
import type { StoredRecord } from '@dsys/wal';
import { broadcastStatus } from '../checkpoints/catch-up.ts';
import { type Cluster, checkpointSlotsOf } from '../cluster.ts';
import { PbftCore } from '../core.ts';
import { PBFT_OPTION_NAMES, PBFT_SUGGESTIONS, type PbftOptions, withDefaults } from '../options.ts';
import { execute } from '../ordering/execution.ts';
import { advance } from '../ordering/normal-case.ts';
import { endOf, slotUpTo } from '../ordering/slots.ts';
import { nextCluster } from '../reconfiguration/change.ts';
import { asBase, isMember, withEpoch } from '../reconfiguration/epoch-change.ts';
import type { Transition } from '../reconfiguration/types.ts';
import { lowWatermark, type PbftState, slotAt } from '../state.ts';
import type { Outputs, PbftTypes } from '../types.ts';
import { adoptProposals, sendViewChange } from '../view-change/view-change.ts';
import { write } from './durability.ts';
import { type ReplayedSlot, type ReplayedState, replay } from './replay.ts';

/** The storage was initialized for a cluster with the same name but different replicas, keys or limits. */
export class OtherCluster extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/pbft OtherCluster';
  override readonly name: string = 'OtherCluster';
  /**
   * The replicas, keys or limits differ from the stored ones. Restart with the initial cluster configuration, even
   * after a reconfiguration.
   */
  readonly code = 'other-cluster';

  /** @param checkpointSlots - The stored value, if nothing else differs. */
  constructor({ cluster, id }: Identity, checkpointSlots: number | null = null) {
    const difference =
      checkpointSlots === null
        ? 'different replicas, keys or limits. Restart with the initial cluster configuration, even after a reconfiguration'
        : `another checkpoint interval, which cannot change. Set "checkpointSlots": ${checkpointSlots} in the cluster configuration of all members and clients`;
    super(`The storage of replica ${id} was initialized for cluster ${JSON.stringify(cluster)} with ${difference}.`);
  }
}

/** A replica's keys, and what it knows about reconfigurations apart from its log. */
export interface ReplicaContext {
  /**
   * Verified transitions. A replica that has joined in a later epoch needs them for its first start.
   *
   * @defaultValue those in the log
   */
  readonly history?: readonly Transition[];
  /**
   * The public keys for which the authenticator can sign. The replica votes only while one of them is its member key.
   *
   * @defaultValue every key of the replica's ID
   */
  readonly publicKeys?: readonly string[];
}

export function recover(
  initial: Cluster,
  context: ReplicaContext,
  options: PbftOptions,
  recovery: Recovery,
  records: readonly StoredRecord[],
  now: number,
): Recovered<PbftTypes> {
  const settings = withDefaults(resolveOptions('pbft', options, PBFT_OPTION_NAMES, { suggestions: PBFT_SUGGESTIONS }));
  const { id, damage } = recovery;
  const identity: Identity = { cluster: initial.name, group: 0, id, incarnation: settings.incarnation };
  const logged = replay(records);
  const { history: given = [], publicKeys = null } = context;
  const history = given.length > logged.history.length ? given : logged.history;
  let cluster = initial;
  let replica = cluster.ids.indexOf(id);

  for (const transition of history) {
    cluster = nextCluster(cluster, transition);
    if (cluster.ids.includes(id)) replica = cluster.ids.indexOf(id);
  }

  if (replica === -1) throw outOfRange('id', `one of ${cluster.ids.join(', ')}`, id);

  const past = inEpochOf(cluster, logged, recovery);
  if (past.identity !== null) {
    if (!isSameIdentity(past.identity, identity)) throw new WrongDisk(past.identity, identity);
    if (past.mark!.some((byte, i) => byte !== cluster.mark[i])) {
      throw new OtherCluster(identity, checkpointSlotsOf(past.mark!, initial));
    }
  }

  const isDamaged = damage !== null || past.hasLostState;
  const isReplaced = settings.incarnation > 1 || !isMember(cluster, id, publicKeys);
  const abstainReason = isDamaged ? 'damaged' : isReplaced ? 'replaced' : null;
  const s = initialState(
    { cluster, settings, identity, replica, abstainReason, publicKeys, transitions: history },
    recovery,
    past,
    now,
  );
  if (damage === null) {
    for (const transition of history.slice(logged.history.length)) {
      s.queuedWrites.push({ type: 'transition', transition });
    }
  }

  const out: Outputs = [];
  if (abstainReason !== null) out.push({ type: 'event', event: { type: 'abstains', reason: abstainReason } });
  if (past.identity === null || damage !== null) s.queuedWrites.push({ type: 'head' });

  for (const name of recovery.snapshots) {
    if (name !== s.baseSnapshot?.name && name !== s.finalSnapshot?.name) out.push({ type: 'removeSnapshot', name });
  }

  if (s.baseSnapshot !== null && s.baseSnapshot.stable.sequence > s.lastExecuted) {
    s.lastExecuted = s.baseSnapshot.stable.sequence;
    out.push({ type: 'install', index: endOf(s.lastExecuted), name: s.baseSnapshot.name });
  }

  resume(s, past, now, out);
  return { core: new PbftCore(s), outputs: withEpoch(s, out) };
}

/** Keeps the parts of the log that are valid in the configuration with which the replica starts. */
function inEpochOf({ epoch, start }: Cluster, past: ReplayedState, { snapshots }: Recovery): ReplayedState {
  const votes = past.epoch === epoch ? past : { ...past, view: 0, newView: null, slots: new Map() };
  // A corrupted log can lose transitions. A checkpoint of a later epoch would let the replica skip their changes.
  if (past.epoch > epoch) return { ...votes, base: null, stable: start, finalSnapshot: null };

  const low = start?.sequence ?? 0;
  const final = past.finalSnapshot !== null && snapshots.includes(past.finalSnapshot.name) ? past.finalSnapshot : null;
  return {
    ...votes,
    base: (past.base?.stable.sequence ?? 0) < low ? (asBase(final, start) ?? past.base) : past.base,
    stable: (past.stable?.sequence ?? 0) > low ? past.stable : start,
    finalSnapshot: (final?.checkpoint.sequence ?? 0) > low ? final : null,
  };
}

/** Resends the votes in the log, because it is unknown which of them were sent before the crash. */
function resume(s: PbftState, past: ReplayedState, now: number, out: Outputs): void {
  if (s.isActive && past.newView !== null) {
    const missing = past.newView.proposals.filter(
      ({ sequence }) => (s.slots.get(sequence)?.proposal?.view ?? -1) < s.view,
    );
    adoptProposals(s, { ...past.newView, proposals: missing });
  }

  s.nextSequence = Math.max(lowWatermark(s), s.lastExecuted, ...s.slots.keys()) + 1;
  for (const slot of s.slots.values()) advance(s, slot, out);
  sendViewChange(s, now, out);
  execute(s, now, out);
  s.lastProgressAt = now - 10 * s.settings.resendMs; // Broadcast STATUS immediately to catch up.
  if (past.identity !== null) broadcastStatus(s, now, out);
  write(s, now, out);
}

type Given = Pick<
  PbftState,
  'cluster' | 'settings' | 'identity' | 'replica' | 'abstainReason' | 'publicKeys' | 'transitions'
>;

function initialState(given: Given, recovery: Recovery, past: ReplayedState, now: number): PbftState {
  const { id, boot, appliedIndex, nextPosition, damage, snapshots } = recovery;
  const { cluster, settings, identity, replica, abstainReason, publicKeys, transitions } = given;
  const base = past.base !== null && snapshots.includes(past.base.name) ? past.base : null;

  // List every field instead of spreading: a spread gives each state its own hidden class, which forces the engine to
  // recompile.
  const s: PbftState = {
    cluster,
    settings,
    identity,
    replica,
    abstainReason,
    publicKeys,
    transitions,
    isEpochNew: false,
    bundleSupport: cluster.ids.map(() => null),
    hasQueriedBundles: false,
    pendingChange: null,
    finalSnapshot: past.finalSnapshot,
    finalCheckpoints: [],
    padding: null,
    id,
    peers: cluster.ids.filter((_, i) => i !== replica),
    boot,
    view: past.view,
    isActive: past.view === (past.newView?.view ?? 0),
    durableView: past.view,
    serviceVersion: past.serviceVersion,
    newView: past.newView,
    isNewViewDurable: past.newView !== null,
    pastNewViews: [],
    viewChanges: cluster.ids.map(() => null),
    suspicions: cluster.ids.map(() => null),
    equivocators: [],
    viewChangeAttempts: 0,
    overloadDoublings: 0,
    overloadUntil: null,
    writeLatencyMs: 0,
    verifyLatencyMs: 0,
    slots: new Map(),
    nextSequence: 1,
    partialBatchAt: null,
    lastExecuted: slotUpTo(appliedIndex),
    lastApplied: slotUpTo(appliedIndex),
    appliedIndexAtStart: appliedIndex,
    pendingRequests: new Map(),
    quotaUsage: new Map(),
    proposalQueue: [],
    callersByIndex: new Map(),
    bundleResults: new Map(),
    recentRequests: new Map(),
    recentResults: new Map(),
    recentBytes: 0,
    lastTimestamps: new Map(),
    replayCounts: cluster.ids.map(() => 0),
    viewChangeAt: null,
    viewEnteredAt: now,
    executedAt: null,
    proposedAt: null,
    resendAt: now + settings.resendMs,
    statusSentAt: null,
    resentSlotCounts: [...cluster.ids.map(() => 0), 0],
    inTransit: new Map(),
    links: new Map(),
    lastProgressAt: now,
    // The stable checkpoint can be ahead of the local snapshot. The replica must not vote on slots up to it.
    stableCheckpoint: past.stable,
    checkpointVotes: new Map(),
    divergedAtSlot: 0,
    unstableSnapshots: [],
    digesting: null,
    baseSnapshot: base,
    obsoleteSnapshots: [],
    snapshotNumber: 0,
    stateTransfer: null,
    receiving: null,
    pinnedSnapshots: [],
    chunkReads: [],
    queuedWrites: [],
    deferredWrites: [],
    writesInFlight: [],
    lastId: 0,
    position: nextPosition - 1,
    resumePosition: damage?.resumeAt ?? null,
    writeRetryAt: null,
    isEssentialRefused: false,
  };

  // A corrupted log is discarded, and its slots are fetched from the other replicas.
  if (damage === null) for (const slot of past.slots.values()) restoreSlot(s, slot);
  return s;
}

function restoreSlot(s: PbftState, { sequence, proposal, prepared, decided, batches, since }: ReplayedSlot): void {
  const slot = slotAt(s, sequence);
  slot.bodies = Array.from(batches, ([digest, batch]) => ({ digest, batch, isDurable: true }));
  slot.since = since;
  slot.proposal = proposal;
  slot.isProposalDurable = proposal !== null;
  slot.prepared = prepared;
  slot.isPreparedDurable = prepared !== null;
  slot.decided = decided;
}
