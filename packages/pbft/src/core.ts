/**
 * The replica's state machine. It dispatches inputs to these modules:
 *
 *     ordering/requests.ts           pending requests and batching
 *     ordering/forwarding.ts         retransmission of requests, and vouching
 *     ordering/normal-case.ts        PRE-PREPARE, PREPARE, COMMIT
 *     ordering/execution.ts          execution of decided slots
 *     ordering/recent-results.ts     answers to requests that arrive after their execution
 *     view-change/timeouts.ts        the view change timer
 *     view-change/suspicion.ts       agreeing that the primary has failed
 *     view-change/view-change.ts     replacing the primary
 *     checkpoints/checkpoints.ts     stable checkpoints and log garbage collection
 *     checkpoints/state-transfer.ts  snapshots for lagging replicas
 *     checkpoints/catch-up.ts        retransmission of votes and decisions
 *     checkpoints/pacing.ts          pauses between the copies of a large payload
 *     checkpoints/padding.ts         checkpoints on demand
 *     reconfiguration/               epoch changes
 *     bundles/                       requests that share a signature
 *     storage/durability.ts          log writes
 *
 * The core holds no keys. It only receives messages whose signatures have been verified.
 */

import { unreachable } from '@dsys/codec';
import type { CoreOf, Input, Output, Rename } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import { hasSupportLapsed, onBundleQuery, onBundleReply } from './bundles/support.ts';
import { broadcastStatus, onBatch, onDecided, onFetchBatch, onStatus } from './checkpoints/catch-up.ts';
import { continueDigest, onCheckpoint, onSnapshotted } from './checkpoints/checkpoints.ts';
import { forgetDelivered, paced } from './checkpoints/pacing.ts';
import { onRequestCheckpoint, padSlots, requestCheckpoint } from './checkpoints/padding.ts';
import {
  onBaseDurable,
  onFetchState,
  onSnapshotWritten,
  onStable,
  onState,
  sendChunk,
} from './checkpoints/state-transfer.ts';
import { fingerprintState } from './fingerprint.ts';
import type { PbftMessage } from './message.ts';
import { execute, onApplied } from './ordering/execution.ts';
import { needsVouches, onVouches, resendRequests, sendVouchedProposal } from './ordering/forwarding.ts';
import { advance, onCommit, onPrePrepare, onPrepare, sendProposal } from './ordering/normal-case.ts';
import { fillSlots, forgetBundled, onRequests, propose } from './ordering/requests.ts';
import {
  enterEpoch,
  onFinalCheckpoint,
  onFinalSnapshotDurable,
  onOtherEpoch,
  sendFinalCheckpoint,
  withEpoch,
} from './reconfiguration/epoch-change.ts';
import { type PbftState, peersOf } from './state.ts';
import { onPersisted, onWriteRefused, write, writeServiceVersion } from './storage/durability.ts';
import type { PendingWrite } from './storage/state.ts';
import type { Outputs, PbftTypes } from './types.ts';
import { onSuspicions, resendSuspicions, suspect } from './view-change/suspicion.ts';
import { armTimer, decayBackoff } from './view-change/timeouts.ts';
import { onNewView, onViewChange, sendNewView, sendViewChange } from './view-change/view-change.ts';

/**
 * The deterministic core of a PBFT replica, created by `recover` of the {@link pbft} protocol. It does no I/O and holds
 * no keys, so the signatures of every message must be verified before it reaches `step`.
 */
export class PbftCore implements CoreOf<PbftTypes> {
  private readonly s: PbftState;

  /**
   * Wraps a recovered state.
   *
   * @internal
   */
  constructor(state: PbftState) {
    this.s = state;
  }

  /** Processes one input at time `now`, in milliseconds, and returns the outputs for the driver. */
  step(input: Input<PbftTypes>, now: number): Output<PbftTypes>[] {
    const { s } = this;
    const out: Outputs = [];
    const { lastExecuted } = s;
    dispatch(s, input, now, out);
    execute(s, now, out);
    fillSlots(s, now);
    padSlots(s);
    if (s.lastExecuted !== lastExecuted && s.viewChangeAt !== null) armTimer(s, now);
    write(s, now, out);
    return withEpoch(s, paced(s, out, now));
  }

  /** Returns the time at which the core next needs a `timeout` input. */
  deadline(): number | null {
    const { resendAt, viewChangeAt, writeRetryAt, partialBatchAt, proposalQueue } = this.s;
    const batchAt = proposalQueue.length > 0 ? partialBatchAt : null;
    return Math.min(resendAt, viewChangeAt ?? Infinity, writeRetryAt ?? Infinity, batchAt ?? Infinity);
  }

  /**
   * The complete state, for monitors, visualizations and `statementsOf`. Do not modify it.
   *
   * @internal
   */
  get state(): Readonly<PbftState> {
    return this.s;
  }

  /** Returns an independent copy. */
  clone(): this {
    const { s } = this;
    const slots = new Map(
      Array.from(s.slots, ([sequence, slot]) => [
        sequence,
        { ...slot, prepares: [...slot.prepares], commits: [...slot.commits] },
      ]),
    );

    const copy: PbftState = {
      ...s,
      slots,
      viewChanges: [...s.viewChanges],
      suspicions: [...s.suspicions],
      resentSlotCounts: [...s.resentSlotCounts],
      inTransit: new Map(s.inTransit),
      links: new Map(s.links),
      replayCounts: [...s.replayCounts],
      recentRequests: new Map(s.recentRequests),
      recentResults: new Map(s.recentResults),
      lastTimestamps: new Map(s.lastTimestamps),
      pendingRequests: new Map(s.pendingRequests),
      quotaUsage: new Map(s.quotaUsage),
      proposalQueue: [...s.proposalQueue],
      callersByIndex: new Map(s.callersByIndex),
      bundleResults: new Map(Array.from(s.bundleResults, ([ref, results]) => [ref, [...results]])),
      bundleSupport: [...s.bundleSupport],
      checkpointVotes: new Map(Array.from(s.checkpointVotes, ([sequence, votes]) => [sequence, [...votes]])),
      queuedWrites: [...s.queuedWrites],
      deferredWrites: [...s.deferredWrites],
    };
    return new PbftCore(copy) as this;
  }

  /** Returns a string that is equal for equivalent states, for model checking. */
  fingerprint(now: number, _rename?: Rename): string {
    return fingerprintState(this.s, now);
  }
}

function dispatch(s: PbftState, input: Input<PbftTypes>, now: number, out: Outputs): void {
  switch (input.type) {
    case 'receive':
      return receive(s, input.from, input.message, now, out);
    case 'propose':
      return propose(s, input.commands, now, out);
    case 'requestCheckpoint':
      return requestCheckpoint(s, input.sequence, now, out);
    case 'queryVersions':
      out.push({ type: 'send', to: s.peers, message: { type: 'versionQuery' } });
      return;
    case 'serviceVersion':
      return writeServiceVersion(s, input.version);
    case 'slowVerification':
      s.verifyLatencyMs = Math.max(s.verifyLatencyMs, input.delayMs);
      return;
    case 'timeout':
      return onTimeout(s, now, out);
    case 'persisted':
      for (const mark of onPersisted(s, input.id, input.position, now)) sendAfterPersist(s, mark, now, out);
      return;
    case 'refused':
      return onWriteRefused(s, input.id, now);
    case 'applied':
      return onApplied(s, input.index, input.entries ?? [], input.results ?? [], out);
    case 'snapshotted':
      return onSnapshotted(s, input.name, input.info, out);
    case 'snapshotRead':
      continueDigest(s, input, out);
      return sendChunk(s, input, out);
    case 'snapshotWritten':
      return onSnapshotWritten(s, input, now, out);
    default:
      return unreachable(input);
  }
}

function receive(s: PbftState, from: NodeId, message: PbftMessage, now: number, out: Outputs): void {
  if ((message.epoch ?? 0) !== s.cluster.epoch) return onOtherEpoch(s, from, message, out);

  // A transition proves itself, so it is also accepted from a sender that is a member of later epochs only.
  if (message.type === 'transition') return enterEpoch(s, message.transition, now, out);
  if (message.type === 'finalCheckpoint') return onFinalCheckpoint(s, from, message, now, out);

  const replica = s.cluster.ids.indexOf(from);
  if (replica === -1 || replica === s.replica) return;

  switch (message.type) {
    case 'requests':
      return onRequests(s, replica, message.requests, [], now, out);
    case 'vouch':
      onRequests(s, replica, message.requests, message.vouches, now, out);
      return onVouches(s, message.vouches);
    case 'prePrepare':
    case 'vouchedPrePrepare':
      return onPrePrepare(s, message.vote, message.batch, out);
    case 'prepare':
      return onPrepare(s, message.vote, out);
    case 'commit':
      return onCommit(s, message.vote, out);
    case 'checkpoint':
      return onCheckpoint(s, replica, message.checkpoint, out);
    case 'suspect':
      return onSuspicions(s, message.suspicions, now, out);
    case 'viewChange':
      return onViewChange(s, message.viewChange, now, out);
    case 'newView':
      return onNewView(s, message.newView, now, out);
    case 'status':
      if (hasSupportLapsed(s, replica, out)) forgetBundled(s, out);
      return onStatus(s, replica, message, out);
    case 'decided':
      return onDecided(s, message.certificate, message.batch);
    case 'requestCheckpoint':
      return onRequestCheckpoint(s, message.sequence, now);
    case 'versionQuery':
      out.push({ type: 'send', to: from, message: { type: 'versionReply' } });
      return;
    case 'versionReply':
      return; // Only a backup in progress waits for it, in the driver.
    case 'bundleQuery':
      return onBundleQuery(s, replica, out);
    case 'bundleReply':
      return onBundleReply(s, replica);
    case 'fetchBatch':
      return onFetchBatch(s, replica, message.sequence, message.digest, out);
    case 'batch':
      return onBatch(s, message.sequence, message.batch, out);
    case 'stable':
      return onStable(s, replica, message.stable, now, out);
    case 'fetchState':
      return onFetchState(s, replica, message, now, out);
    case 'state':
      return onState(s, replica, message, now, out);
    default:
      return unreachable(message);
  }
}

/** Sends the messages that were waiting for this record to become durable. */
function sendAfterPersist(s: PbftState, mark: PendingWrite, now: number, out: Outputs): void {
  switch (mark.type) {
    case 'view':
      return sendViewChange(s, now, out);
    case 'newView':
      return sendNewView(s, out);
    case 'proposal':
    case 'prepared': {
      const slot = s.slots.get(mark.sequence);
      if (slot === undefined) return;
      if (mark.type === 'proposal') {
        const sent = sendProposal(s, slot, mark.view, peersOf(s), out);
        if (sent !== null && needsVouches(s, sent.batch)) sendVouchedProposal(s, sent, peersOf(s), out);
      }
      return advance(s, slot, out);
    }
    case 'finalSnapshot':
      return onFinalSnapshotDurable(s, mark.snapshot, out);
    case 'base':
      return onBaseDurable(s, mark.base, out);
    default:
      return;
  }
}

function onTimeout(s: PbftState, now: number, out: Outputs): void {
  s.isEpochNew = false;
  if (now >= s.resendAt) {
    s.replayCounts.fill(0);
    s.hasQueriedBundles = false;
    decayBackoff(s, now);
    forgetDelivered(s, now);
    resendRequests(s, now, out);
    resendSuspicions(s, out);
    sendFinalCheckpoint(s, out);
    broadcastStatus(s, now, out);
  }

  armTimer(s, now);
  if (s.viewChangeAt !== null && now >= s.viewChangeAt) suspect(s, now, out);
}
