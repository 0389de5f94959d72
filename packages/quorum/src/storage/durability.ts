/** Tracks durable and pending writes. An acknowledgement is held back until the record is durable. */
import type { NodeId } from '@dsys/transport';
import type { Position } from '@dsys/wal';
import { TOPOLOGY_VERSION } from '../codec/limits.ts';
import { identityOf, planOf } from '../configuration/cluster.ts';
import type { Outputs, QuorumState } from '../state.ts';
import { advanceCompaction, maxLoggedBytes, memoryBytesOf } from './compaction.ts';
import { NOTHING_COLLECTED, type QuorumRecord } from './disk-record.ts';
import type { Change, DeferredReply } from './state.ts';
import { applyDurable, changeBytes, largestRecord, pendingOf, recordOf, setPending } from './store.ts';

const NO_CHANGES: readonly Change[] = [];

/** Sends the reply once the latest record of the key is durable. */
export function replyWhenDurable(
  s: QuorumState,
  of: Pick<Change, 'home' | 'key'>,
  reply: Omit<DeferredReply, 'id' | 'of'>,
  out: Outputs,
): void {
  const pending = pendingOf(s, of.home, of.key);
  if (pending === undefined) {
    out.push({ type: 'send', to: [reply.to], message: reply.message });
  } else {
    s.deferredReplies.push({ to: reply.to, message: reply.message, of, id: pending.id });
  }
}

/** Sends a message once the current tombstone collection state is durable. */
export function sendWhenDurable(s: QuorumState, to: NodeId, message: DeferredReply['message'], out: Outputs): void {
  if (s.gcState === s.issuedGcState) {
    out.push({ type: 'send', to: [to], message });
  } else {
    s.deferredReplies.push({ id: s.lastId + 1, of: null, to, message });
  }
}

/**
 * Emits `persist` outputs for all queued changes. They are split into several writes if they exceed the log's append
 * limit.
 */
export function persistChanges(s: QuorumState, out: Outputs): void {
  if (s.queuedWrites.length === 0) {
    persist(s, NO_CHANGES, out);
  } else if (s.queuedWrites.length === 1) {
    persist(s, takeChanges(s), out);
  } else {
    persistBatches(s, out);
  }
  s.isCompactionRequested = false;
}

function takeChanges(s: QuorumState): Change[] {
  const { queuedWrites } = s;
  s.queuedWrites = [];
  return queuedWrites;
}

function persistBatches(s: QuorumState, out: Outputs): void {
  const batches = batchesOf(s, takeChanges(s));
  // `queueWrite` assigned every change to the first write, so renumber those of later batches.
  const first = s.lastId + 1;
  for (const [i, changes] of batches.entries()) {
    if (i > 0) for (const change of changes) setPending(s, change, first + i);
  }

  if (batches.length > 1) {
    s.deferredReplies = s.deferredReplies.map((reply) =>
      reply.id < first || reply.of === null ? reply : { ...reply, id: pendingOf(s, reply.of.home, reply.of.key)!.id },
    );
  }
  for (const changes of batches) persist(s, changes, out);
}

/** Splits this step's changes into batches that fit one append, skipping superseded changes. */
function batchesOf(s: QuorumState, changes: readonly Change[]): Change[][] {
  const batches: Change[][] = [];
  let remainingBytes = 0;
  for (const change of changes) {
    const { home, key, record } = change;
    if (pendingOf(s, home, key)?.record !== record) continue;
    const bytes = changeBytes(change);
    if (bytes > remainingBytes) {
      batches.push([]);
      remainingBytes = largestRecord(s);
    }
    batches.at(-1)!.push(change);
    remainingBytes -= bytes;
  }
  return batches;
}

function persist(s: QuorumState, changes: readonly Change[], out: Outputs): void {
  const { history } = s;
  const isMembershipNew = s.latestRings !== s.issuedRings || s.latestMembership !== s.issuedMembership;
  const isMemoryNew = isMembershipNew || history !== s.issuedHistory || s.gcState !== s.issuedGcState;
  if (changes.length === 0 && !(isMemoryNew && s.writeRetryAt === null)) return;

  const resumePosition = s.issuedHistory === null ? s.resumePosition : null;
  const writes = changes.map((change) => recordOf(s, change));
  const compactTo = changes.length > 0 || s.isCompactionRequested ? advanceCompaction(s, changes, writes) : null;
  const essential = writes.length === 0 && compactTo === null;
  if (isMemoryNew && compactTo === null) s.loggedBytes += memoryBytesOf(s);
  if (isMemoryNew || compactTo !== null) writes.unshift(...metadataOf(s));

  const id = ++s.lastId;
  if (isMembershipNew) s.membershipWriteId = id;
  s.writesInFlight.push({ id, changes });
  s.issuedHistory = history;
  s.issuedGcState = s.gcState;
  s.issuedRings = s.latestRings;
  s.issuedMembership = s.latestMembership;

  // Key removals that the disk rejected are not part of this write, so their retry timer must stay set.
  if (!s.areDropsRefused) s.writeRetryAt = null;
  const upTo = resumePosition ?? compactTo;
  const output = { type: 'persist', id, writes, essential } as const;
  out.push(upTo === null ? output : { ...output, compactTo: upTo });
}

/** Returns the records that every compaction keeps. */
function metadataOf({
  id,
  placement,
  settings,
  history,
  latestMembership: stored,
  latestRings,
  gcState,
}: QuorumState): QuorumRecord[] {
  const { now, next, step, choice, lost, standing } = latestRings;
  // The topology record has format version 2, so it is written only once all members have advertised that. It precedes
  // the rings: after a torn write, they must not be newer than the epoch that they are derived from.
  const hasTopology = stored.topology !== null || stored.promised !== null;
  return [
    {
      type: 'identity',
      identity: identityOf(placement, id, settings.incarnation),
      mark: placement.rules,
      memory: history,
    },
    ...(hasTopology ? [{ type: 'topology', version: TOPOLOGY_VERSION, stored } as const] : []),
    { type: 'rings', rings: { now: planOf(now), next: next && planOf(next), step, choice, lost, standing } },
    ...(gcState === NOTHING_COLLECTED ? [] : [{ type: 'collected', collected: gcState } as const]),
  ];
}

/** Handles the notification that all writes up to `id` are durable. */
export function onPersisted(s: QuorumState, id: number, position: Position, out: Outputs): void {
  s.position = position;
  const kept = s.writesInFlight.findIndex((each) => each.id > id);
  const durable = s.writesInFlight.splice(0, kept === -1 ? s.writesInFlight.length : kept);
  for (const each of durable) for (const change of each.changes) applyDurable(s, change);

  // Deleting most entries of a map is slower than building a new one, because the map shrinks repeatedly.
  if (s.writesInFlight.length <= 2 * durable.length) {
    rebuildPending(s);
  } else {
    for (const each of durable) {
      for (const { home, key } of each.changes) {
        if (pendingOf(s, home, key)?.id === each.id) s.pendingRecords.get(home)!.delete(key);
      }
    }
  }

  for (const { id: awaited, to, message } of s.deferredReplies) {
    if (awaited <= id) out.push({ type: 'send', to: [to], message });
  }
  s.deferredReplies = s.deferredReplies.filter((each) => each.id > id);
}

function rebuildPending(s: QuorumState): void {
  s.pendingRecords = new Map();
  for (const each of s.writesInFlight) for (const change of each.changes) setPending(s, change, each.id);
}

/** Handles a full disk: discards this write and all later ones. This is safe because none of them was acknowledged. */
export function onWriteRefused(s: QuorumState, id: number, now: number, out: Outputs): void {
  s.areDropsRefused ||= s.writesInFlight.some(
    (each) => each.id >= id && each.changes.some(({ home, record }) => home === s.id && record === null),
  );

  const refused = s.writesInFlight.findIndex((each) => each.id >= id);
  if (refused !== -1) s.writesInFlight.length = refused;
  rebuildPending(s);

  for (const { id: awaited, to, message } of s.deferredReplies) {
    if (awaited >= id) {
      out.push({ type: 'send', to: [to], message: { type: 'refused', ticket: message.ticket, reason: 'full' } });
    }
  }

  s.deferredReplies = s.deferredReplies.filter((each) => each.id < id);

  // The discarded writes may have included metadata, or records that the compaction relies on.
  s.issuedHistory = null;
  s.issuedRings = null;
  s.issuedMembership = null;
  s.writeRetryAt = now + s.settings.requestTimeoutMs;
  s.compaction = null;
  s.loggedBytes = maxLoggedBytes(s) + 1;
}
