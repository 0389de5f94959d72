/**
 * Transfers records during a membership change or a refill, while the store keeps serving requests:
 *
 *     old replica              new replica
 *      ── keys, digests ────►   responds with the keys that it is missing
 *      ── a record ─────────►   acknowledges once it is durable
 *
 * A node scans its records a few shards at a time, and offers each one to the nodes that `transfer-plan.ts` names. Once all of
 * them have acknowledged, a second scan deletes the copies that the node no longer needs. The data in flight is limited, so
 * that it does not delay client requests.
 */
import { assert } from '@dsys/codec';
import type { NodeId } from '@dsys/transport';
import { digestIn } from '../anti-entropy/anti-entropy.ts';
import { digestOf } from '../anti-entropy/digest.ts';
import { purge } from '../anti-entropy/tombstone-gc.ts';
import { isGovernedBy } from '../configuration/prefix-config.ts';
import type { MessageBody, MessageOf } from '../message.ts';
import { compareRequestIds, valueBytesOf } from '../records/record.ts';
import { endTransfer, pacedBytesOf, startTransfer, type Transfer, windowOf } from '../replication/flow-control.ts';
import { mergeIn } from '../replication/replica.ts';
import { requestIdOf } from '../replication/requests.ts';
import type { Outputs, QuorumState } from '../state.ts';
import { replyWhenDurable } from '../storage/durability.ts';
import { SHARDS } from '../storage/shards.ts';
import { durableOf, peekDurable, pendingOf, queueWrite, scan } from '../storage/store.ts';
import { MOVING } from './ring-transition.ts';
import { mayRelease, targetsOf } from './transfer-plan.ts';

/** Identifies a stored record: the node's own copy, or a hint for `home`. */
type Kept = readonly [home: NodeId, key: string];

/** A batch of records to offer to one new replica, or one record that it is missing. */
export interface Task {
  readonly to: NodeId;
  readonly records: readonly Kept[];
  readonly isLacking: boolean;
  /** The task's share of the window. */
  readonly weight: number;
}

/** The transfers that a node must still complete. */
export interface Rebalance {
  /** A stack of unsent tasks. */
  readonly tasks: Task[];
  /** Tasks that await a response, by request number, with their retry time. Only a large record has a `transfer`. */
  readonly sent: Map<number, Task & { readonly at: number; readonly transfer: Transfer | null }>;
  /** Total weight of `sent`. */
  load: number;
  /** Total bytes of the transfers in `sent`. */
  bytes: number;
  /** The current scan, and its next shard. */
  phase: 'offer' | 'release';
  shard: number;
  /** When the scan continues. */
  scanAt: number;
  /** Whether the release scan has deleted a record. */
  hasReleased: boolean;
}

/** The window holds 32 offers or large records, or 512 small records. */
const WINDOW = 512;
const MAX_WEIGHT = 16;
const BYTES_PER_WEIGHT = 4_096;
/** Maximum number of keys per offer. */
const KEYS = 64;
/** The scan pauses while this many tasks are queued. */
const MAX_QUEUED = 64;

/** Starts this node's transfers for the current epoch. */
export function startRebalance(s: QuorumState, now: number, out: Outputs): void {
  s.rebalance = {
    tasks: [],
    sent: new Map(),
    load: 0,
    bytes: 0,
    phase: 'offer',
    shard: 0,
    scanAt: now,
    hasReleased: false,
  };
  continueScan(s, now, out);
}

/** Returns the time at which the transfers need a `timeout` input. */
export function transferDeadline({ rebalance, writeRetryAt }: QuorumState): number | null {
  if (rebalance === null) return null;
  const retryAt = rebalance.sent.values().next().value?.at ?? null;
  const mayScan =
    rebalance.shard < SHARDS &&
    rebalance.tasks.length < MAX_QUEUED &&
    (rebalance.phase === 'offer' || writeRetryAt === null);
  return mayScan ? Math.min(rebalance.scanAt, retryAt ?? rebalance.scanAt) : retryAt;
}

/** Scans the next shards if that is due, and continues the transfers. */
export function continueScan(s: QuorumState, now: number, out: Outputs): void {
  const { rebalance } = s;
  if (rebalance === null) return;

  if (now >= rebalance.scanAt && rebalance.shard < SHARDS && rebalance.tasks.length < MAX_QUEUED) {
    rebalance.scanAt = now + 1;
    if (rebalance.phase === 'offer') {
      queueOffers(s, rebalance);
    } else if (s.writeRetryAt === null) {
      release(s, rebalance);
    }
  }

  continueTransfers(s, now, out);
}

function queueOffers(s: QuorumState, rebalance: Rebalance): void {
  const reserved = s.rings.topology?.reserved ?? null;
  const offers = new Map<NodeId, Kept[]>();
  rebalance.shard = scan(s, rebalance.shard, (home, key) => {
    if (reserved !== null && isGovernedBy(s.placement, reserved, key)) s.control.isPrefixUsed = true;
    for (const to of targetsOf(s, home, key)) {
      if (!offers.has(to)) offers.set(to, []);
      offers.get(to)!.push([home, key]);
    }
  });

  for (const [to, all] of offers) {
    for (let i = 0; i < all.length; i += KEYS) {
      rebalance.tasks.push({ to, records: all.slice(i, i + KEYS), isLacking: false, weight: MAX_WEIGHT });
    }
  }
}

/** Deletes the records in the next shards that their replicas have acknowledged. A leftover could resurrect an old value. */
function release(s: QuorumState, rebalance: Rebalance): void {
  assert(rebalance.sent.size === 0, 'old copies are deleted only after every transfer is acknowledged');
  const keys: string[] = [];
  rebalance.shard = scan(s, rebalance.shard, (home, key) => {
    if (!mayRelease(s, home, key)) return;
    rebalance.hasReleased = true;
    if (pendingOf(s, home, key)?.record === null) return;
    if (home === s.id) {
      keys.push(key);
    } else {
      queueWrite(s, { home, key, record: null });
    }
  });
  purge(s, keys);
}

/** Repeats the release scan, because a full disk has discarded writes that may include its deletions. */
export function onDeletionsRefused({ rebalance }: QuorumState): void {
  if (rebalance?.phase === 'release') rebalance.shard = 0;
}

/** Retries expired tasks, sends more until the window is full, and finishes when nothing is left. */
export function continueTransfers(s: QuorumState, now: number, out: Outputs): void {
  const { rebalance } = s;
  if (rebalance === null) return;

  for (const [number, { at, transfer, ...task }] of rebalance.sent) {
    if (at > now) break;
    removeSent(rebalance, number);
    if (transfer !== null) endTransfer(s, task.to, transfer, now);
    rebalance.tasks.push(task);
  }

  while (
    rebalance.load < WINDOW &&
    rebalance.tasks.length > 0 &&
    rebalance.bytes < windowOf(s, rebalance.tasks.at(-1)!.to)
  ) {
    const task = rebalance.tasks.pop()!;
    if (s.rings.lost.includes(task.to)) continue;

    const number = ++s.lastRequestNumber;
    const message = messageOf(s, number, task);
    if (message === null) continue;

    const bytes = message.type === 'move' ? pacedBytesOf(message.record) : 0;
    const transfer = startTransfer(s, task.to, bytes, now, rebalance.bytes);
    rebalance.sent.set(number, { ...task, at: transfer.expiresAt, transfer: bytes > 0 ? transfer : null });
    rebalance.bytes += bytes;
    rebalance.load += task.weight;
    out.push({ type: 'send', to: [task.to], message, lane: 'bulk' });
  }

  if (rebalance.sent.size > 0 || rebalance.shard < SHARDS) return;

  if (rebalance.phase === 'offer' && needsRelease(s)) {
    rebalance.phase = 'release';
    rebalance.shard = 0;
    if (s.writeRetryAt === null) release(s, rebalance);
  }
  if (rebalance.shard === SHARDS && !(rebalance.hasReleased && hasPendingDeletions(s))) s.rebalance = null;
}

function removeSent(rebalance: Rebalance, number: number): void {
  const { weight, transfer } = rebalance.sent.get(number)!;
  rebalance.sent.delete(number);
  rebalance.load -= weight;
  rebalance.bytes -= transfer?.bytes ?? 0;
}

const needsRelease = ({ rings }: QuorumState): boolean => rings.topology === undefined || rings.step !== MOVING;

const hasPendingDeletions = ({ pendingRecords }: QuorumState): boolean =>
  [...pendingRecords.values()].some((records) => [...records.values()].some(({ record }) => record === null));

const weightOf = (s: QuorumState, [home, key]: Kept): number => {
  const record = peekDurable(s, home, key);
  return Math.min(MAX_WEIGHT, 1 + Math.floor((record === null ? 0 : valueBytesOf(record)) / BYTES_PER_WEIGHT));
};

/** Resends the tasks for a peer that has just reached this epoch, because it has ignored them so far. */
export function resendTo(s: QuorumState, peer: NodeId, now: number, out: Outputs): void {
  const { rebalance } = s;
  if (rebalance === null) return;
  for (const [number, { at: _at, transfer: _transfer, ...task }] of rebalance.sent) {
    if (task.to !== peer) continue;
    removeSent(rebalance, number);
    rebalance.tasks.push(task);
  }
  continueTransfers(s, now, out);
}

function messageOf(s: QuorumState, number: number, { records, isLacking }: Task): MessageBody | null {
  const ticket = requestIdOf(s, number);
  const stored = records.flatMap(([home, key]) => {
    // An offer has no values, so it needs no copy of them.
    const record = (isLacking ? durableOf : peekDurable)(s, home, key);
    return record === null ? [] : [{ key, record }];
  });
  const [first] = stored;
  if (first === undefined) return null;
  if (isLacking) return { type: 'move', ticket, ...first };
  return { type: 'offer', ticket, keys: stored.map(({ key, record }) => ({ key, digest: digestOf(key, record) })) };
}

/** Returns the nodes that have not acknowledged a transfer yet. */
export const receiversOf = ({ rebalance }: QuorumState): NodeId[] =>
  Array.from(rebalance?.sent.values() ?? [], ({ to }) => to);

/** Responds to an offer with the keys whose digests differ. */
export function onOffer(s: QuorumState, from: NodeId, { ticket, keys }: MessageOf<'offer'>, out: Outputs): void {
  const missing = keys.filter(({ key, digest }) => digestIn(s, key) !== digest).map(({ key }) => key);
  out.push({ type: 'send', to: [from], message: { type: 'lacks', ticket, keys: missing }, lane: 'bulk' });
}

/** Stores a transferred record. If it does not fit, no response is sent, and the sender retries. */
export function onMove(s: QuorumState, from: NodeId, { ticket, key, record }: MessageOf<'move'>, out: Outputs): void {
  if (typeof mergeIn(s, s.id, { key, record }, 'repair', out) === 'string') return;
  replyWhenDurable(s, { home: s.id, key }, { to: from, message: { type: 'lacks', ticket, keys: [] } }, out);
}

/** Completes a task, and queues a transfer for each key that the new replica is missing. */
export function onMissingKeys(
  s: QuorumState,
  from: NodeId,
  { ticket, keys }: MessageOf<'lacks'>,
  now: number,
  out: Outputs,
): void {
  const { rebalance } = s;
  const task = rebalance?.sent.get(ticket.number);
  if (task?.to !== from || compareRequestIds(ticket, requestIdOf(s, ticket.number)) !== 0) return;

  removeSent(rebalance!, ticket.number);
  if (task.transfer !== null) endTransfer(s, from, task.transfer, now);
  const missing = new Set(keys);
  if (!task.isLacking) {
    for (const kept of task.records) {
      if (missing.has(kept[1])) {
        rebalance!.tasks.push({ to: from, records: [kept], isLacking: true, weight: weightOf(s, kept) });
      }
    }
  }

  continueTransfers(s, now, out);
}
