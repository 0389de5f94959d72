/**
 * A replicated log with a fixed leader and no elections. The leader orders the commands. An entry is committed once it
 * is durable on a majority that includes the leader:
 *
 *     propose ──► leader's disk ──► append {entries} ──► follower's disk ──► stored {index} ──► apply, answer
 *
 * The leader only sends entries that are on its own disk. A follower's log is therefore always a prefix of the
 * leader's, no entry is ever truncated, and delayed messages remain valid. Nothing commits while the leader is down,
 * and the log cannot survive the loss of the leader's disk.
 */
import type { Command, CoreOf, Input, Protocol, Rename } from '@dsys/core';
import * as snapshots from '@dsys/core/snapshots';
import type { NodeId } from '@dsys/transport';
import { decodeMessage, encodeMessage, encodeRecord } from './bytes.ts';
import { begin, type Follower, plain, replay, type State } from './state.ts';
import type { FixedLeaderWords, LogEntry, LogRecord, Message, Outputs, Snapshot } from './types.ts';

const HEARTBEAT_MS = 50;
const TERM = 1;
/** Approximate size limit for the entries of one message. */
const APPEND_BYTES = 256 * 1024;
const SIZES = { chunkBytes: APPEND_BYTES, retryMs: 200, keepBytes: APPEND_BYTES, snapshotAfterBytes: null };

export const fixedLeader: Protocol<FixedLeaderWords> = {
  name: 'fixed-leader',
  recover(options, recovery, records, now) {
    const state = begin(options, recovery, records, now);
    const outputs: Outputs = [];
    goOn(state, outputs);
    return { core: new FixedLeaderCore(state), outputs };
  },
  encodeMessage,
  decodeMessage,
  encodeRecords: (records) => records.map(encodeRecord),
  fingerprintMessage: (message) => JSON.stringify(message, plain),
  fingerprintRecords: (records) => JSON.stringify(replay(records), plain),
};

export class FixedLeaderCore implements CoreOf<FixedLeaderWords> {
  readonly state: State;

  constructor(state: State) {
    this.state = state;
  }

  step(input: Input<FixedLeaderWords>, now: number): Outputs {
    const s = this.state;
    const out: Outputs = [];
    const elsewhere = { outcome: 'not-leader', hint: s.leader } as const;
    switch (input.type) {
      case 'propose':
        if (s.isLeader) number(s, input.commands, now, out);
        else for (const { ref } of input.commands) out.push({ type: 'answer', ref, answer: elsewhere });
        break;
      case 'read': // Every acknowledged entry is on the leader's disk.
        if (s.isLeader) s.reads = [...s.reads, { ref: input.ref, index: s.durable.lastIndex }];
        else out.push({ type: 'answer', ref: input.ref, answer: elsewhere });
        break;
      case 'receive':
        if (s.isLeader) hearFollower(s, input.from, input.message, now, out);
        else if (input.from === s.leader) hearLeader(s, input.message, out);
        break;
      case 'persisted':
        s.durable = s.inFlight.findLast(({ id }) => id <= input.id)!.stored;
        s.inFlight = s.inFlight.filter(({ id }) => id > input.id);
        s.marks = [...s.marks, { index: s.durable.lastIndex, position: input.position }];
        sayStored(s, out);
        break;
      case 'refused':
        forget(s, input.id, out);
        break;
      case 'applied':
        s.appliedIndex = input.index;
        if (s.handedIndex - baseIndex(s) >= s.snapshotAfter) takeSnapshot(s, out);
        break;
      case 'takeSnapshot':
        takeSnapshot(s, out);
        break;
      case 'snapshotted':
        if (snapshots.snapshotTaken(s, input, out) === 'taken')
          logOf(s).trimTo(snapshots.retentionIndex(logOf(s), s.snapshot!, s.followers.values(), SIZES));
        break;
      case 'snapshotRead': {
        const sent = snapshots.chunkRead(s, s.followers, input, now);
        const { offset, bytes } = input;
        if (sent === null || bytes === null) break;
        const message = { type: 'chunk', snapshot: sent.point, offset, bytes } as const;
        out.push({ type: 'send', to: sent.to, message, lane: 'bulk' });
        break;
      }
      case 'snapshotWritten': {
        const written = snapshots.chunkWritten(s, input, out);
        if (written?.offset === null) cover(s, written.snapshot, out);
        else if (written !== null) sayStored(s, out);
        break;
      }
      case 'timeout':
        s.heartbeatAt = now + HEARTBEAT_MS;
        for (const [id, follower] of s.followers)
          if (isFed(s, follower)) feed(s, id, follower, out);
          else snapshots.retrySending(s, follower, s.snapshot, SIZES, now, out);
        break;
    }
    goOn(s, out);
    return out;
  }

  deadline(): number | null {
    return this.state.heartbeatAt;
  }

  clone(): this {
    const followers = new Map(Array.from(this.state.followers, ([id, follower]) => [id, { ...follower }]));
    return new FixedLeaderCore({ ...this.state, followers }) as this;
  }

  /** Persist IDs and times are relative, so that equivalent states have equal fingerprints. */
  fingerprint(now: number, rename: Rename = (id) => id): string {
    const { identity, leader, followers, inFlight, lastId, clock, heartbeatAt, refs, ...rest } = this.state;
    const peers = Array.from(followers, ([id, { sending, ...follower }]) => {
      const { since = now, movedAt = now, ...sent } = sending ?? {};
      return [rename(id), follower, sent, now - since, now - movedAt] as const;
    }).sort(([a], [b]) => (a < b ? -1 : 1));
    const times = [clock.timeMs + now - clock.at, heartbeatAt && heartbeatAt - now];
    const pending = inFlight.map(({ id, stored }) => [id - lastId, stored]);
    return JSON.stringify([rename(identity.id), rename(leader), peers, pending, times, [...refs], rest], plain);
  }
}

/** Runs after every step: persists a new snapshot's record, and replicates, commits and applies entries. */
function goOn(s: State, out: Outputs): void {
  const { identity, snapshot, durable } = s;
  const base = baseIndex(s);
  if (newest(s).baseIndex < base) {
    const end = s.marks.findLast(({ index }) => index <= base);
    s.marks = s.marks.slice(end && s.marks.indexOf(end));
    persist(s, [{ type: 'base', identity, snapshot }], base, out, end?.position);
  }
  if (snapshot !== null && durable.baseIndex === base) {
    snapshots.removeOutdated(s, s.followers.values(), out);
    if (base > s.handedIndex) out.push({ type: 'install', index: base, name: snapshot.name });
    s.handedIndex = Math.max(s.handedIndex, base);
  }
  for (const [id, follower] of s.followers)
    if (!follower.isAsked && isFed(s, follower) && follower.matchIndex < durable.lastIndex) feed(s, id, follower, out);
  if (s.isLeader) {
    const stored = [durable.lastIndex, ...Array.from(s.followers.values(), ({ matchIndex }) => matchIndex)];
    s.decidedIndex = Math.max(s.decidedIndex, stored.sort((a, b) => b - a)[Math.floor(stored.length / 2)]!);
  }
  const upTo = Math.min(s.decidedIndex, durable.lastIndex);
  if (upTo > s.handedIndex && s.handedIndex >= s.startIndex) {
    const entries = s.entries.slice(s.handedIndex - s.startIndex, upTo - s.startIndex);
    out.push({ type: 'apply', index: upTo, entries, refs: entries.map(({ index }) => s.refs.get(index) ?? null) });
    s.refs = new Map([...s.refs].filter(([index]) => index > upTo));
    s.handedIndex = upTo;
  }
  for (const { ref, index } of s.reads)
    if (index <= s.appliedIndex)
      out.push({ type: 'answer', ref, answer: { outcome: 'readable', index: s.appliedIndex } });
  s.reads = s.reads.filter(({ index }) => index > s.appliedIndex);
}

/** Assigns indexes to commands and persists them. They are replicated once durable. */
function number(s: State, commands: readonly Command[], now: number, out: Outputs): void {
  const timeMs = s.clock.timeMs + now - s.clock.at;
  const first = lastIndex(s) + 1;
  s.refs = new Map([...s.refs, ...commands.map(({ ref }, i) => [first + i, ref] as const)]);
  const entries = commands.map(({ bytes }, i) => ({ index: first + i, timeMs, bytes }));
  append(s, entries, out);
}

function append(s: State, entries: readonly LogEntry[], out: Outputs): void {
  s.entries = [...s.entries, ...entries];
  const writes = entries.map((entry) => ({ type: 'entry', entry }) as const);
  persist(s, writes, newest(s).baseIndex, out);
}

/** Records up to position `freeTo` become obsolete after this write. */
function persist(s: State, writes: readonly LogRecord[], base: number, out: Outputs, freeTo = 0): void {
  s.inFlight = [...s.inFlight, { id: ++s.lastId, stored: { lastIndex: lastIndex(s), baseIndex: base } }];
  const compaction = freeTo > 0 && { compactTo: freeTo + 1 };
  out.push({ type: 'persist', id: s.lastId, writes, essential: writes[0]!.type === 'base', ...compaction });
}

/** Rolls the log back to before this write, because the disk is full. No follower has seen the dropped entries. */
function forget(s: State, firstId: number, out: Outputs): void {
  s.inFlight = s.inFlight.filter(({ id }) => id < firstId);
  const end = Math.max(newest(s).lastIndex, s.startIndex);
  s.entries = s.entries.slice(0, end - s.startIndex);
  for (const [index, ref] of s.refs) if (index > end) out.push({ type: 'answer', ref, answer: { outcome: 'busy' } });
  s.refs = new Map([...s.refs].filter(([index]) => index <= end));
}

function hearFollower(s: State, from: NodeId, message: Message, now: number, out: Outputs): void {
  const follower = s.followers.get(from);
  if (follower === undefined || message.type !== 'stored') return;
  const { index, snapshotIndex, offset } = message;
  if (index > s.durable.lastIndex) return; // Ignore a log that came from a different leader disk.
  follower.isAsked = false;
  follower.matchIndex = index; // This can decrease if the follower rejoined or the message was delayed.
  if (index >= (follower.sending?.point.index ?? 0)) follower.sending = null;
  snapshots.continueSending(s, follower, { index: snapshotIndex, term: TERM, offset }, SIZES, now, out);
}

function hearLeader(s: State, message: Message, out: Outputs): void {
  if (message.type === 'append') {
    s.decidedIndex = Math.max(s.decidedIndex, message.decidedIndex);
    const missing = message.entries.filter(({ index }) => index > lastIndex(s));
    const isNext = missing.length > 0 && missing.every(({ index }, i) => index === lastIndex(s) + 1 + i);
    if (isNext) return append(s, missing, out);
  } else if (message.type === 'chunk' && message.snapshot.index > lastIndex(s)) {
    const { snapshot, offset, bytes } = message;
    const chunk = { ...message, term: TERM, isLast: offset + bytes.length === snapshot.bytes };
    if (snapshots.receiveChunk(s, chunk, { name: () => nameOf(s, 'received', snapshot.index) }, out) === null) return;
  }
  if (s.inFlight.length === 0) sayStored(s, out); // Otherwise `persisted` does.
}

function sayStored({ isLeader, leader, durable, receiving }: State, out: Outputs): void {
  const progress = { snapshotIndex: receiving?.point.index ?? 0, offset: receiving?.offset ?? 0 };
  const message = { type: 'stored', index: durable.lastIndex, ...progress } as const;
  if (!isLeader) out.push({ type: 'send', to: leader, message });
}

/** Sends the follower's missing entries, once it has reported its last index. */
function feed(s: State, to: NodeId, follower: Follower, out: Outputs): void {
  const { startIndex, durable, decidedIndex } = s;
  const first = (follower.matchIndex < 0 ? durable.lastIndex : follower.matchIndex) - startIndex;
  let end = first;
  for (let bytes = 0; end < durable.lastIndex - startIndex && bytes < APPEND_BYTES; end++)
    bytes += sizeOf(s.entries[end]!);
  follower.isAsked = true;
  out.push({ type: 'send', to, message: { type: 'append', decidedIndex, entries: s.entries.slice(first, end) } });
}

function takeSnapshot(s: State, out: Outputs): void {
  const { handedIndex: index, startIndex, taking } = s;
  if (taking !== null || index <= baseIndex(s)) return;
  const { timeMs } = s.entries[index - startIndex - 1]!;
  snapshots.takeSnapshot(s, { name: nameOf(s, 'taken', index), index, term: TERM, timeMs }, out);
}

/** Installs a complete snapshot from the leader. The log continues after it, and `goOn` records it on disk. */
function cover(s: State, snapshot: Snapshot, out: Outputs): void {
  if (snapshot.index <= lastIndex(s)) return void out.push({ type: 'removeSnapshot', name: snapshot.name });
  snapshots.compactLog(s, logOf(s), snapshot);
  s.decidedIndex = Math.max(s.decidedIndex, snapshot.index);
}

/** The in-memory log, in the form that `@dsys/core/snapshots` compacts. */
const logOf = (s: State) => ({
  matches: (index: number) => index <= lastIndex(s),
  trimTo: (index: number) => beginAt(s, index, s.entries.slice(index - s.startIndex)),
  restart: ({ index }: Snapshot) => beginAt(s, index, []),
  keepFrom(upTo: number, bytes: number) {
    let index = upTo;
    for (let left = bytes; index > s.startIndex; index--)
      if ((left -= sizeOf(s.entries[index - s.startIndex - 1]!)) < 0) break;
    return index;
  },
});

/** False if the follower needs a snapshot, because its next entry has been compacted. */
const isFed = (s: State, { matchIndex }: Follower): boolean => matchIndex < 0 || matchIndex >= s.startIndex;
const beginAt = (s: State, startIndex: number, entries: readonly LogEntry[]) =>
  void Object.assign(s, { startIndex, entries });
const lastIndex = ({ startIndex, entries }: State): number => startIndex + entries.length;
const baseIndex = ({ snapshot }: State): number => snapshot?.index ?? 0;
/** The disk state after all pending writes complete. */
const newest = ({ inFlight, durable }: State): State['durable'] => inFlight.at(-1)?.stored ?? durable;
const sizeOf = ({ bytes }: LogEntry): number => bytes.length + 16;
const nameOf = (s: State, what: 'taken' | 'received', index: number): string =>
  snapshots.snapshotName(what, index, s.boot, ++s.snapshotNumber);
