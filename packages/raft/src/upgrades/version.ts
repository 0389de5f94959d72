/**
 * The cluster's format version. Like the configuration, it is a log entry that takes effect when appended and is rolled
 * back when truncated. `spoken` is the version that nodes write, and `readable` is the version that all nodes must be
 * able to read. `readable` rises first and drops last:
 *
 *     write  read
 *       1      1     either release may run, until all members announce version 2
 *       1      2     a node that accepts this entry can no longer start with the older release
 *       2      2     every member has the previous entry, so all can read version 2
 *       1      2     rollback: a member announces version 1
 *       1      1     every member has the previous entry, so the older release may run again
 *
 * A node does not accept an entry that requires a version that it cannot read. It stays behind and reports the reason.
 * The leader's side is in `version-negotiation.ts`, and the rationale is in `docs/decisions/0041-raft-versions.md`.
 */
import type { Input } from '@dsys/core';
import { decodeVersion } from '../codec/version.ts';
import { uidFromTime, uidInName } from '../membership/cluster-uid.ts';
import type { RaftMessage } from '../message.ts';
import type { LogEntry } from '../replication/entry.ts';
import type { Progress } from '../replication/progress.ts';
import type { SnapshotPoint } from '../snapshots/snapshot-point.ts';
import type { Outputs, RaftState } from '../state.ts';
import type { RaftTypes } from '../types.ts';

/** The wire and storage format version of a cluster. */
export interface Version {
  /** The version in which nodes write messages and records. */
  readonly spoken: number;
  /**
   * The version that every node must be able to read. It is at least the write version: it is raised first and lowered
   * last, so that no node receives data that it cannot read.
   */
  readonly readable: number;
}

/** @internal A version, with the index of its entry or of the snapshot that contained it. */
export interface VersionAt extends Version {
  readonly index: number;
  /** The cluster UID in effect from this index on, or 0. */
  readonly clusterNumber: number;
}

/** The version that every release reads and every log starts with. */
export const FIRST_VERSION = 1;

/** The version in effect before the first version entry. */
export const INITIAL_VERSION: VersionAt = {
  index: 0,
  spoken: FIRST_VERSION,
  readable: FIRST_VERSION,
  clusterNumber: 0,
};

/** Applies an appended `version` entry. */
export function versionAppended(s: RaftState, { index, bytes, timeMs }: LogEntry, out: Outputs): void {
  const version = decodeVersion(bytes);
  const clusterNumber = isSameVersion(version, s.version) ? uidFromTime(timeMs) : s.version.clusterNumber;
  s.versions = [...s.versions, { index, ...version, clusterNumber }];
  enforce(s, 'appended', out);
}

/** Returns whether two versions are equal. An entry that repeats the current version assigns the cluster UID. */
export const isSameVersion = (a: Version, b: Version): boolean => a.spoken === b.spoken && a.readable === b.readable;

/** Rolls back the versions in the truncated entries, from `index` on. */
export function versionsTruncated(s: RaftState, index: number, out: Outputs): void {
  if (s.version.index < index) return;
  s.versions = s.versions.filter((each) => each.index < index);
  enforce(s, 'fallen', out);
}

/** Adopts the version of a snapshot that has replaced the log up to `index`. Entries above `keptAbove` remain. */
export function versionsCovered(
  s: RaftState,
  { index, version, name }: SnapshotPoint,
  keptAbove: number,
  out: Outputs,
): void {
  const covered = { index, ...version, clusterNumber: uidInName(name) };
  s.versions = [covered, ...s.versions.filter((each) => each.index > keptAbove)];
  enforce(s, 'appended', out);
}

/** Returns the version in effect at index `at`, for a snapshot. */
export function versionAt(s: RaftState, at: number): Version {
  const { spoken, readable } = s.versions.findLast(({ index }) => index <= at) ?? INITIAL_VERSION;
  return { spoken, readable };
}

function enforce(s: RaftState, what: 'appended' | 'fallen', out: Outputs): void {
  const before = s.version;
  s.version = s.versions.at(-1)!;
  const { index, spoken, readable } = s.version;
  if (!isSameVersion(before, s.version)) {
    out.push({ type: 'event', event: { type: 'version', what, index, spoken, readable } });
  }
}

/**
 * Returns whether this release cannot read a version that the log requires. If so, the node emits one event and accepts
 * no further entries.
 */
export function isTooNew(s: RaftState, { spoken, readable }: Version, index: number, out: Outputs): boolean {
  if (readable <= s.highestVersion) return false;
  if (s.unsupportedVersion !== readable) {
    out.push({ type: 'event', event: { type: 'version', what: 'refused', index, spoken, readable } });
  }
  s.unsupportedVersion = readable;
  return true;
}

/**
 * Returns the index of a version entry that this member has not accepted yet and that requires a higher version than
 * the member announced. The leader holds back later entries, or it would resend them endlessly to a node that is
 * waiting for an upgrade.
 */
export function unsupportedVersionIndex(s: RaftState, { speaks, matchIndex }: Progress): number {
  if (speaks > 0) {
    for (const { index, readable } of s.versions) if (index > matchIndex && readable > speaks) return index;
  }
  return Number.POSITIVE_INFINITY;
}

/**
 * Sets the current version on the messages and records of a step. Version 1 needs no work, because it is the default.
 */
export function applyWriteVersion(s: RaftState, input: Input<RaftTypes> | null, out: Outputs): void {
  const { spoken: version } = s.version;
  if (version === FIRST_VERSION) return;

  for (let i = out.length - 1; i >= 0; i--) {
    const output = out[i]!;
    if (output.type === 'persist') {
      const writes = output.writes.map((record) => ({ ...record, version }));
      out[i] = { ...output, writes };
    } else if (output.type === 'send') {
      out.splice(i, 1, ...withVersion(s, input, output, version));
    }
  }
}

type Send = Extract<Outputs[number], { type: 'send' }>;

/**
 * Sets the version on a message for the recipients that are known to read it, and leaves it unchanged for the others.
 */
function withVersion(s: RaftState, input: Input<RaftTypes> | null, output: Send, version: number): Send[] {
  const message: RaftMessage = { ...output.message, version };
  const to = [output.to].flat();
  const capable = to.filter((id) => (s.role === 'leader' ? hasVersion(s, id) : !requestedInOlderVersion(s, input, id)));
  if (capable.length === to.length) return [{ ...output, message }];
  if (capable.length === 0) return [output];
  const others = to.filter((id) => !capable.includes(id));
  return [
    { ...output, to: capable, message },
    { ...output, to: others },
  ];
}

/**
 * Returns whether a peer has the current version entry. Until then, a new member may run an older release, and a
 * removed member may do so indefinitely.
 */
function hasVersion(s: RaftState, id: string): boolean {
  const progress = s.progress.get(id);
  return progress !== undefined && progress.matchIndex >= s.version.index;
}

/**
 * Returns whether this step responds to a message in a lower version. Apart from responses, non-leaders send only to
 * voters and their leader, which know the current version. But a node that was removed while it was down may have
 * missed a rollback. If it responded in the newer version, a leader on the older release could never learn where to
 * resume replication.
 */
const requestedInOlderVersion = (s: RaftState, input: Input<RaftTypes> | null, id: string): boolean =>
  input?.type === 'receive' && input.from === id && (input.message.version ?? FIRST_VERSION) < s.version.spoken;
