/**
 * The deterministic state machine of one node. It dispatches inputs to these modules:
 *
 *     replication/coordinator.ts       runs quorum reads and writes for clients
 *     replication/retries.ts           handles their timeouts and rejections
 *     replication/replica.ts           stores records
 *     replication/listing.ts           lists the keys of the whole store
 *     replication/hinted-handoff.ts    delivers hints
 *     replication/failure-detector.ts  tracks which peers are down
 *     replication/flow-control.ts      paces large records on slow links
 *     anti-entropy/tombstone-gc.ts     garbage-collects tombstones
 *     anti-entropy/anti-entropy.ts     synchronizes replicas
 *     storage/store.ts                 the keys and hints in memory, in the tables of record-table.ts
 *     storage/durability.ts            tracks durable and pending writes
 *     storage/compaction.ts            compacts the log
 *     topology/                        agrees on the members and their disks
 *     rebalancing/rebalance.ts         transfers records to new replicas and new disks
 *
 * A coordinator that is also a replica sends itself the same messages as its peers. They are delivered within the same step.
 *
 * `docs/decisions/0058-quorum-store.md` has the reasons for the store's design.
 */

import { unreachable } from '@dsys/codec';
import type { CoreOf, Input, Output, Rename } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import {
  isComparable,
  maybeStartAntiEntropy,
  onKeys,
  onRepairsReceived,
  onTreeHashes,
  onWant,
} from './anti-entropy/anti-entropy.ts';
import { isBehindFence, maybeCollect, onCollect, onCollected } from './anti-entropy/tombstone-gc.ts';
import { VERSION } from './codec/limits.ts';
import { fingerprintState } from './fingerprint.ts';
import { readsVersion2, recordPeerVersion, withHeader } from './format-version.ts';
import type { MessageBody, MessageOf, QuorumMessage } from './message.ts';
import {
  continueScan,
  continueTransfers,
  onDeletionsRefused,
  onMissingKeys,
  onMove,
  onOffer,
  transferDeadline,
} from './rebalancing/rebalance.ts';
import { acceptsMessage, isReplicaAt, isServing, placeOf, type RingPosition } from './rebalancing/ring-transition.ts';
import type { KeyRecord } from './records/record.ts';
import { get, onFound, onStored, put } from './replication/coordinator.ts';
import { maybeSendHeartbeats, onPeerAlive, sendsHeartbeats } from './replication/failure-detector.ts';
import { noteProgress } from './replication/flow-control.ts';
import { maybeHandOff } from './replication/hinted-handoff.ts';
import { list, onList, onListed, onListingTimeouts } from './replication/listing.ts';
import { hintCountOf } from './replication/record-limits.ts';
import { isReserved, matchesRule, onRead, onStore, onUpdate, usesVersionVectors } from './replication/replica.ts';
import { renewRequestMap } from './replication/requests.ts';
import { onRefused, onRequestTimeouts } from './replication/retries.ts';
import { cloneState, type Outputs, type QuorumState } from './state.ts';
import { onPersisted, onWriteRefused, persistChanges } from './storage/durability.ts';
import { continueReindex } from './storage/store.ts';
import { maybeLeaveAlone, maybeRenewDisk, onMembershipPersisted } from './topology/adoption.ts';
import { isPolling, maybePoll, peersOf, sendProgress } from './topology/barrier.ts';
import { hold, release } from './topology/first-epoch.ts';
import { maybeForgetPeers } from './topology/peers.ts';
import { dropAgain, isChanging, maybeAdvance, maybeAsk, onRing, sendRings } from './topology/pre-epoch-changes.ts';
import { advanceRefill, isRefilling, onPeerHashes, onRefillPersisted } from './topology/pre-epoch-refill.ts';
import { maybePropose } from './topology/proposer.ts';
import { isTopologyMessage, onMismatch, onTopologyMessage } from './topology/receive.ts';
import { divertRequests, submit } from './topology/requests.ts';
import type { HeldRequest } from './topology/state.ts';
import type { QuorumTypes } from './types.ts';

/** The state machine of one node. The protocol's `recover` creates it. */
export class QuorumCore implements CoreOf<QuorumTypes> {
  private readonly s: QuorumState;

  constructor(state: QuorumState) {
    this.s = state;
  }

  step(input: Input<QuorumTypes>, now: number): Output<QuorumTypes>[] {
    const { s } = this;
    const out: Outputs = [];
    const { rebalance } = s;
    dispatch(s, input, now, out);
    return finishStep(s, out, now, { wasMoving: rebalance !== null, mayPropose: !isRoutine(s, input) });
  }

  deadline(): number | null {
    const { s } = this;
    const at = Math.min(
      firstOf(s.requests)?.at ?? NEVER,
      s.writeRetryAt ?? NEVER,
      s.placement.ids.length > 1 ? s.antiEntropyAt : NEVER,
      hintCountOf(s) > 0 ? s.handoffAt : NEVER,
      s.tombstones.size > 0 ? s.tombstoneGcAt : NEVER,
      s.gcRound?.at ?? NEVER,
      firstOf(s.listings)?.at ?? NEVER,
      transferDeadline(s) ?? NEVER,
      s.reindex?.at ?? NEVER,
      isChanging(s) || isPolling(s) ? s.pollAt : NEVER,
      sendsHeartbeats(s) ? s.heartbeatAt : NEVER,
      s.control.proposeAt ?? NEVER,
      s.control.releaseAt ?? NEVER,
      s.forgetPeersAt ?? NEVER,
      isRefilling(s) && s.reindex === null ? s.refill!.retryAt : NEVER,
    );
    return at === NEVER ? null : at;
  }

  /** Read-only view of the state, for monitors and visualizations. */
  get state(): Readonly<QuorumState> {
    return this.s;
  }

  clone(): this {
    return new QuorumCore(cloneState(this.s)) as this;
  }

  fingerprint(now: number, rename?: Rename): string {
    return fingerprintState(this.s, now, rename);
  }
}

const NEVER = Number.POSITIVE_INFINITY;

const firstOf = <T>(all: ReadonlyMap<unknown, T>): T | undefined => all.values().next().value;

/** Whether the input cannot give this node anything to propose. Most inputs of a busy node are of this kind. */
const isRoutine = ({ rings, control }: QuorumState, input: Input<QuorumTypes>): boolean =>
  input.type === 'get' ||
  input.type === 'put' ||
  (input.type === 'persisted' &&
    rings.isSettled === true &&
    control.requests.length === 0 &&
    control.attempt === null) ||
  (input.type === 'receive' && input.message.type !== 'ring' && !isTopologyMessage(input.message));

/**
 * Completes a step: delivers the messages that this node sent to itself, does what they have enabled, adds the header to
 * all other messages, and persists the changes.
 */
export function finishStep(
  s: QuorumState,
  pending: Outputs,
  now: number,
  { wasMoving, mayPropose }: { readonly wasMoving: boolean; readonly mayPropose: boolean },
): Output<QuorumTypes>[] {
  const outputs: Output<QuorumTypes>[] = [];
  if (s.control.isUnconfirmed || s.control.held !== null) {
    for (const request of release(s, now)) serve(s, request, now, pending);
  }

  advanceRefill(s, now, pending);
  deliverToSelf(s, pending, now, outputs);
  const hasFinished = wasMoving && s.rebalance === null && s.rings.topology !== undefined;
  if (hasFinished) sendProgress(s, peersOf(s), pending);

  if (mayPropose || hasFinished) {
    do {
      deliverToSelf(s, pending, now, outputs);
      divertRequests(s, pending);
      maybePropose(s, now, pending);
    } while (pending.length > 0);
  }

  maybeAdvance(s);
  maybeRenewDisk(s);
  persistChanges(s, outputs as Outputs);
  return outputs;
}

function dispatch(s: QuorumState, input: Input<QuorumTypes>, now: number, out: Outputs): void {
  switch (input.type) {
    case 'receive':
      return onMessage(s, input.from, input.message, now, out);
    case 'get':
    case 'put':
    case 'list':
      return hold(s, input, now) ? undefined : serve(s, input, now, out);
    case 'changeNodes':
    case 'addPrefix':
      return submit(s, input, out);
    case 'timeout':
      return onTimeout(s, now, out);
    case 'persisted':
      onPersisted(s, input.id, input.position, out);
      onRefillPersisted(s, now);
      onMembershipPersisted(s, input.id, now, out);
      return continueTransfers(s, now, out);
    case 'refused':
      onDeletionsRefused(s);
      return onWriteRefused(s, input.id, now, out);
    default: // The store has no replicated log, so it ignores proposals.
      return;
  }
}

function serve(s: QuorumState, request: HeldRequest, now: number, out: Outputs): void {
  renewRequestMap(s);
  if (request.type === 'get') {
    get(s, request, now, out);
  } else if (request.type === 'put') {
    put(s, request, now, out);
  } else {
    list(s, request, now, out);
  }
}

function onTimeout(s: QuorumState, now: number, out: Outputs): void {
  if (s.writeRetryAt !== null && now >= s.writeRetryAt) {
    s.writeRetryAt = null;
    dropAgain(s);
  }

  onRequestTimeouts(s, now, out);
  onListingTimeouts(s, now, out);
  maybeHandOff(s, now, out);
  maybeCollect(s, now, out);
  continueReindex(s, now);
  continueScan(s, now, out);
  maybeAsk(s, now, out);
  maybePoll(s, now, out);
  maybeSendHeartbeats(s, now, out);
  maybeLeaveAlone(s, now);
  maybeForgetPeers(s, now, out);
  maybeStartAntiEntropy(s, now, out);
}

/**
 * Handles a peer's message. If the peer uses another ring or disk, or is more than one step ahead or behind in a
 * membership change, responds with this node's view of the membership instead.
 */
function onMessage(s: QuorumState, from: NodeId, message: QuorumMessage, now: number, out: Outputs): void {
  const { at } = message;
  onPeerAlive(s, from);
  noteProgress(s, from, message, now);
  recordPeerVersion(s, from, message);
  if (isTopologyMessage(message)) return onTopologyMessage(s, from, message, at, now, out);
  if (message.type !== 'ring' && isServing(s) && acceptsMessage(s, from, at)) {
    return receive(s, from, message, at, now, out);
  }

  if (s.latestMembership.topology === null) {
    if (message.type === 'ring') {
      onRing(s, from, message, out);
    } else if (!at.epoch) {
      sendRings(s, [from], out);
    }
  }

  if (s.highestVersion > VERSION && readsVersion2(message)) onMismatch(s, from, at, out);
}

function receive(
  s: QuorumState,
  from: NodeId,
  message: MessageBody,
  at: RingPosition,
  now: number,
  out: Outputs,
): void {
  const { stage } = at;
  switch (message.type) {
    case 'read':
      return onRead(s, from, message, out);
    case 'update':
      if (acceptsUpdate(s, from, message, stage)) onUpdate(s, from, message, out);
      return;
    case 'store':
      if (acceptsStore(s, from, message, stage)) onStore(s, from, message, out);
      return;
    case 'found':
      return onFound(s, from, message, now, out);
    case 'stored':
      return onStored(s, from, message, now, out);
    case 'refused':
      return onRefused(s, from, message, now, out);
    case 'list':
      return onList(s, from, message, out);
    case 'listed':
      return onListed(s, from, message, out);
    case 'sums':
      if (!isComparable(s)) return;
      onPeerHashes(s, from, message, stage, now);
      return onTreeHashes(s, from, message, now, out);
    case 'keys':
      return isComparable(s) ? onKeys(s, from, message, now, out) : undefined;
    case 'want':
      return onWant(s, from, message, now, out);
    case 'collect':
      return onCollect(s, from, message, out);
    case 'collected':
      return onCollected(s, from, message, now, out);
    case 'offer':
      return isOfThisEpoch(s, at) ? onOffer(s, from, message, out) : undefined;
    case 'move':
      return isOfThisEpoch(s, at) &&
        isReplicaAt(s, stage, s.id, message.key) &&
        matchesRule(s, message.key, message.record)
        ? onMove(s, from, message, out)
        : undefined;
    case 'lacks':
      onRepairsReceived(s, from, message, now, out);
      return onMissingKeys(s, from, message, now, out);
    case 'ring':
      return;
    default:
      return isTopologyMessage(message) ? onTopologyMessage(s, from, message, at, now, out) : unreachable(message);
  }
}

/** Whether this node may store the record. One from behind a fence could resurrect a key whose tombstone is gone. */
function acceptsStore(s: QuorumState, from: NodeId, message: MessageOf<'store'>, stage: number): boolean {
  if (from !== s.id && isBehindFence(s, from, message.sentAt)) return false;
  return mayWrite(s, stage, message.home ?? s.id, message.key, message.record);
}

/** Whether this node may apply the update. It is never resent, so its request ID takes the place of `sentAt`. */
function acceptsUpdate(s: QuorumState, from: NodeId, message: MessageOf<'update'>, stage: number): boolean {
  if (message.over !== null && from !== s.id && isBehindFence(s, from, message.ticket)) return false;
  return mayWrite(s, stage, s.id, message.key, message.over) && usesVersionVectors(s, message.key);
}

const mayWrite = (s: QuorumState, stage: number, home: NodeId, key: string, record: KeyRecord | null): boolean =>
  isReplicaAt(s, stage, home, key) && matchesRule(s, key, record) && !isReserved(s, key);

/** Transfers bypass the fences of tombstone collection, which pauses for their epoch. A delayed one must be rejected. */
const isOfThisEpoch = ({ rings }: QuorumState, { epoch = 0 }: RingPosition): boolean =>
  epoch === (rings.topology?.epoch ?? 0);

/** Empties `pending`: delivers the messages for this node, and moves everything else to `outputs`. */
function deliverToSelf(s: QuorumState, pending: Outputs, now: number, outputs: Output<QuorumTypes>[]): void {
  if (pending.length === 0) return;

  const at = placeOf(s.rings);
  // Delivering a message can append more outputs to `pending` during this loop.
  for (const output of pending) {
    if (output.type !== 'send') {
      outputs.push(output);
      continue;
    }

    const { message } = output;
    const all = output.to as readonly NodeId[];
    const to = all.includes(s.id) ? all.filter((id) => id !== s.id) : all;
    if (to.length > 0) {
      const sent = withHeader(s, message, at);
      outputs.push(output.lane === undefined ? { type: 'send', to, message: sent } : { ...output, to, message: sent });
    }

    if (to.length < all.length) receive(s, s.id, message, at, now, pending);
  }

  pending.length = 0;
}
