/**
 * The version of the bytes that a cluster speaks. It comes from the log, like the configuration: in force when its
 * entry is appended, gone when that falls. All nodes can read the spoken version, so the readable one rises first and
 * falls last:
 *
 *     spoken  readable
 *       1        1        software of both releases may run; all but one announce 2, then all do
 *       1        2        a node that takes this entry reads 2, and so does all software on its disk
 *       2        2        every member has the entry before: nobody is told what it can't read
 *       1        2        the way back: a member announces 1
 *       1        1        every member has the entry before: nobody speaks 2 any more, older software may run again
 *
 * An entry that says more than this software reads is not taken: the node stays behind and says why. The leader's half is in
 * `upgrading.ts`; why all this is so is in `docs/decisions/0041-raft-versions.md`.
 */
import type { Input } from '@dsys/core';
import { numberInName, numberOf } from './cluster-uid.js';
import { decodeVersion } from './codec/version.js';
import type { LogEntry } from './entry.js';
import type { RaftMessage } from './message.js';
import type { Progress } from './progress.js';
import type { SnapshotPoint } from './snapshot-point.js';
import type { Outputs, RaftState } from './state.js';
import type { RaftTypes } from './types.js';

/** The version that nodes write to each other and to their disks, and the highest that each must be able to read. */
export interface Version {
  readonly spoken: number;
  /** At least `spoken`. */
  readonly readable: number;
}

/** A version and the entry that says it, or the end of the snapshot that it came with. */
export interface VersionAt extends Version {
  readonly index: number;
  /** The number of the cluster, from the entry on that repeats a version: see `cluster-uid.ts`. 0 for none. */
  readonly clusterNumber: number;
}

/** The version that every release reads, and with which every log begins. */
export const FIRST_VERSION = 1;

/** The version in force before any entry says another. */
export const AT_FIRST: VersionAt = {
  index: 0,
  spoken: FIRST_VERSION,
  readable: FIRST_VERSION,
  clusterNumber: 0,
};

/** An entry of kind `version` has been appended. */
export function versionAppended(s: RaftState, { index, bytes, timeMs }: LogEntry, out: Outputs): void {
  const version = decodeVersion(bytes);
  const clusterNumber = isSameVersion(version, s.version) ? numberOf(timeMs) : s.version.clusterNumber;
  s.versions = [...s.versions, { index, ...version, clusterNumber }];
  enforce(s, 'appended', out);
}

/** Whether both say the same. An entry that repeats the version in force gives the cluster its number. */
export const isSameVersion = (a: Version, b: Version): boolean => a.spoken === b.spoken && a.readable === b.readable;

/** The entries from `index` on have fallen. */
export function versionsTruncated(s: RaftState, index: number, out: Outputs): void {
  if (s.version.index < index) return;
  s.versions = s.versions.filter((each) => each.index < index);
  enforce(s, 'fallen', out);
}

/** A snapshot has taken the place of the log up to `index`; entries above `keptAbove` stay. */
export function versionsCovered(
  s: RaftState,
  { index, version, name }: SnapshotPoint,
  keptAbove: number,
  out: Outputs,
): void {
  const covered = { index, ...version, clusterNumber: numberInName(name) };
  s.versions = [covered, ...s.versions.filter((each) => each.index > keptAbove)];
  enforce(s, 'appended', out);
}

/** The version in force at index `at`, where a snapshot may end. */
export function versionAt(s: RaftState, at: number): Version {
  const { spoken, readable } = s.versions.findLast(({ index }) => index <= at) ?? AT_FIRST;
  return { spoken, readable };
}

function enforce(s: RaftState, what: 'appended' | 'fallen', out: Outputs): void {
  const before = s.version;
  s.version = s.versions.at(-1)!;
  const { index, spoken, readable } = s.version;
  if (!isSameVersion(before, s.version))
    out.push({ type: 'event', event: { type: 'version', what, index, spoken, readable } });
}

/**
 * Whether this software can't read a version that the log demands. The node says so once, and takes no entry from there
 * on.
 */
export function isTooNew(s: RaftState, { spoken, readable }: Version, index: number, out: Outputs): boolean {
  if (readable <= s.highestVersion) return false;
  if (s.missedVersion !== readable)
    out.push({ type: 'event', event: { type: 'version', what: 'refused', index, spoken, readable } });
  s.missedVersion = readable;
  return true;
}

/**
 * Leader: the index of an entry that this member has yet to take, and may not be able to, since it demands a higher
 * version than the member speaks. Later entries are sent once the member has it. Otherwise a node that waits for newer
 * software would be sent all of them over and over.
 */
export function doubtfulVersion(s: RaftState, { speaks, matchIndex }: Progress): number {
  if (speaks > 0)
    for (const { index, readable } of s.versions) if (index > matchIndex && readable > speaks) return index;
  return Number.POSITIVE_INFINITY;
}

/**
 * Puts the messages and records of a step into the version in force; this ends the step. In the first version nothing
 * need be done: a message that names no version is of that one.
 */
export function speakInVersion(s: RaftState, input: Input<RaftTypes> | null, out: Outputs): void {
  const { spoken: version } = s.version;
  if (version === FIRST_VERSION) return;
  for (let i = out.length - 1; i >= 0; i--) {
    const output = out[i]!;
    if (output.type === 'persist') {
      const writes = output.writes.map((record) => ({ ...record, version }));
      out[i] = { ...output, writes };
    } else if (output.type === 'send') out.splice(i, 1, ...inVersion(s, input, output, version));
  }
}

type Send = Extract<Outputs[number], { type: 'send' }>;

/** The message in this version for nodes that are known to read it, and unchanged for the others. */
function inVersion(s: RaftState, input: Input<RaftTypes> | null, output: Send, version: number): Send[] {
  const message: RaftMessage = { ...output.message, version };
  const to = [output.to].flat();
  const able = to.filter((id) => (s.role === 'leader' ? hasVersion(s, id) : !asksInLess(s, input, id)));
  if (able.length === to.length) return [{ ...output, message }];
  if (able.length === 0) return [output];
  const others = to.filter((id) => !able.includes(id));
  return [
    { ...output, to: able, message },
    { ...output, to: others },
  ];
}

/**
 * Whether a peer has the entry with the version in force. A new member may run older software until then, and a removed
 * one for ever.
 */
function hasVersion(s: RaftState, id: string): boolean {
  const progress = s.progress.get(id);
  return progress !== undefined && progress.matchIndex >= s.version.index;
}

/**
 * Whether this answers a message in a lower version. Nodes that don't lead write to voters and to their leader, which
 * know the version in force, and answer messages. A node that was away, and removed meanwhile, may have missed that the
 * version was lowered. If it answered in the former one, an older leader would never learn from where to feed it.
 */
const asksInLess = (s: RaftState, input: Input<RaftTypes> | null, id: string): boolean =>
  input?.type === 'receive' && input.from === id && (input.message.version ?? FIRST_VERSION) < s.version.spoken;
