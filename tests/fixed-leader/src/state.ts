/**
 * Node state as plain data, and its recovery from disk. Except in `followers`, values are replaced rather than mutated.
 */
import { outOfRange } from '@dsys/codec';
import { type Identity, isSameIdentity, type Recovery, type Ref, WrongDisk } from '@dsys/core';
import type { PeerProgress, Receiver, Sender, SnapshotState } from '@dsys/core/snapshots';
import type { NodeId } from '@dsys/transport';
import type { StoredRecord } from '@dsys/wal';
import { decodeRecord } from './bytes.ts';
import type { FixedLeaderOptions, LogEntry, LogRecord, Snapshot } from './types.ts';

export type State = ReturnType<typeof begin>;

/** While `isAsked` is set, the next message waits for a response or a heartbeat. */
export type Follower = PeerProgress<Snapshot> & { matchIndex: number; isAsked: boolean };

/**
 * The last index on disk, and the snapshot index in the last `base` record: 0 for none, −1 for an uninitialized disk.
 */
type Stored = Readonly<{ lastIndex: number; baseIndex: number }>;

/** Replays the last `base` record and the entries after its snapshot. */
export function replay(records: readonly StoredRecord[]) {
  const all = records.map(({ bytes }) => decodeRecord(bytes));
  const base = all.findLast((record): record is LogRecord & { type: 'base' } => record.type === 'base');
  const startIndex = base?.snapshot?.index ?? 0;
  const entries = all.flatMap((record) => (record.type === 'entry' ? [record.entry] : []));
  return { base, startIndex, entries: entries.filter(({ index }) => index > startIndex) };
}

export function begin(options: FixedLeaderOptions, recovery: Recovery, records: readonly StoredRecord[], now: number) {
  const { cluster, nodes, leader, incarnation = 1 } = options;
  const { id, boot, appliedIndex } = recovery;
  for (const [option, node] of Object.entries({ id, leader }))
    if (!nodes.includes(node)) throw outOfRange(option, `one of the nodes: ${nodes.join(', ')}`, node);
  if (recovery.damage !== null) throw new Error(`The log of ${id} is damaged: a follower joins anew on an empty disk.`);
  const identity: Identity = { cluster, group: 0, id, incarnation };
  const { base, startIndex, entries } = replay(records);
  if (base !== undefined && !isSameIdentity(base.identity, identity)) throw new WrongDisk(base.identity, identity);
  const { snapshot = null } = base ?? {};
  const lastIndex = startIndex + entries.length;
  const isLeader = id === leader;
  const followers = new Map<NodeId, Follower>();
  for (const node of nodes)
    if (isLeader && node !== id) followers.set(node, { matchIndex: -1, isAsked: false, sending: null });
  return {
    identity,
    leader,
    isLeader,
    boot,
    snapshotAfter: options.snapshotAfter ?? 10_000,
    /** Entries in memory follow `startIndex`. */
    startIndex,
    entries: entries as readonly LogEntry[],
    durable: { lastIndex, baseIndex: base === undefined ? -1 : startIndex } as Stored,
    inFlight: [] as readonly { readonly id: number; readonly stored: Stored }[],
    lastId: 0,
    /** Maps log indexes to disk positions. */
    marks: [{ index: lastIndex, position: recovery.nextPosition - 1 }],
    decidedIndex: Math.max(appliedIndex, startIndex),
    handedIndex: appliedIndex,
    appliedIndex,
    clock: { timeMs: entries.at(-1)?.timeMs ?? snapshot?.timeMs ?? 0, at: now },
    heartbeatAt: isLeader ? now : null,
    refs: new Map<number, Ref>() as ReadonlyMap<number, Ref>,
    reads: [] as readonly { readonly ref: Ref; readonly index: number }[],
    followers,
    snapshot: snapshot as Snapshot | null,
    outdated: recovery.snapshots.filter((name) => name !== snapshot?.name),
    taking: null as SnapshotState<Snapshot>['taking'],
    receiving: null as Receiver<Snapshot>['receiving'],
    chunkReads: [] as Sender['chunkReads'],
    snapshotNumber: 0,
  };
}

/** Bytes as text. */
export const plain = (_key: string, value: unknown): unknown => (value instanceof Uint8Array ? value.join() : value);
