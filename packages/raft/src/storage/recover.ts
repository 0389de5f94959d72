/**
 * Restores a node from its storage: term, vote, log and latest snapshot. The commit index is not stored, and the node
 * learns it from the leader (Raft §5.3). At startup, only entries in a snapshot or in a durable state machine are known
 * to be committed.
 */
import { assert, BrandedError, mustBe } from '@dsys/codec';
import {
  type Identity,
  isSameIdentity,
  type Recovering,
  type Recovery,
  seededRandom,
  split,
  WrongDisk as WrongDiskOfAny,
} from '@dsys/core';
import type { StoredRecord } from '@dsys/wal';
import { encodeConfiguration } from '../codec/configuration.ts';
import { RaftCore } from '../core.ts';
import { resetElectionTimer } from '../election/follower.ts';
import { stateWith } from '../election/leader-state.ts';
import { uidAt, uidInName } from '../membership/cluster-uid.ts';
import type { Configuration } from '../membership/configuration.ts';
import { appendEntry, applyMetadata, EMPTY_CONFIGURATION, updatePeers } from '../membership/membership.ts';
import { hasQuorum } from '../membership/quorum.ts';
import type { RaftGroup, RaftOptions, Settings } from '../options.ts';
import { withDefaults } from '../options.ts';
import type { LogEntry } from '../replication/entry.ts';
import { type RaftLog, sizeOf } from '../replication/log.ts';
import type { SnapshotPoint } from '../snapshots/snapshot-point.ts';
import type { Outputs, RaftState } from '../state.ts';
import type { RaftTypes } from '../types.ts';
import { applyWriteVersion, INITIAL_VERSION } from '../upgrades/version.ts';
import { lastSaved, PERSIST_BYTES, persistChanges } from './durability.ts';
import { ImpossibleLog, logOf, type RecordDecoder, type ReplayedState, replaying, THIS_RELEASE } from './replay.ts';

/**
 * Thrown when the storage belongs to another node, cluster or incarnation.
 *
 * @example
 * ```ts
 * import { WrongDisk } from '@dsys/raft';
 * import { RaftNode } from '@dsys/raft/driver';
 *
 * declare const options: Parameters<typeof RaftNode.restart>[0];
 * try {
 *   await RaftNode.restart(options);
 * } catch (error) {
 *   if (!(error instanceof WrongDisk)) throw error;
 *   console.error('Check the data directory:', error.message);
 * }
 * ```
 */
export class WrongDisk extends WrongDiskOfAny {
  protected static override readonly errorBrand: string = '@dsys/raft WrongDisk';
  /**
   * The identity in the storage differs from the node's options. Give the node its own storage, or start a new member
   * on empty storage.
   */
  override readonly code = 'raft-wrong-disk';
}

/**
 * Thrown when the log refers to a snapshot that is not in the storage.
 *
 * @example
 * ```ts
 * import { MissingSnapshot } from '@dsys/raft';
 * import { RaftNode } from '@dsys/raft/driver';
 *
 * declare const options: Parameters<typeof RaftNode.restart>[0];
 * try {
 *   await RaftNode.restart(options);
 * } catch (error) {
 *   if (!(error instanceof MissingSnapshot)) throw error;
 *   console.error(`The snapshot at index ${error.snapshot.index} is missing.`);
 * }
 * ```
 */
export class MissingSnapshot extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/raft MissingSnapshot';
  override readonly name: string = 'MissingSnapshot';
  /**
   * The snapshot that precedes the log was deleted, or was not copied with it. Restore that snapshot, or start a new
   * member on empty storage. `jest -u` deletes the `*.snap` files of a data directory inside a project, unless Jest's
   * `modulePathIgnorePatterns` excludes that directory.
   */
  readonly code = 'raft-missing-snapshot';
  /** The missing snapshot. */
  readonly snapshot: SnapshotPoint;

  constructor(snapshot: SnapshotPoint) {
    super(
      `The log continues after snapshot "${snapshot.name}" (up to index ${snapshot.index}), but that snapshot is missing. ` +
        'Restore it, or start a new member on empty storage. "jest -u" can delete snapshots: see the guide "Backups and recovery".',
    );
    this.snapshot = snapshot;
  }
}

/**
 * Restores a node from its records incrementally, yielding so that the event loop is not blocked. Throws `WrongDisk`,
 * `NewerDisk`, `ImpossibleLog`, `MissingSnapshot`, and option or decoding errors.
 */
export function* recovering(
  of: Required<RaftGroup>,
  options: RaftOptions,
  recovery: Recovery,
  records: readonly StoredRecord[],
  codec: RecordDecoder = THIS_RELEASE,
): Recovering<RaftTypes> {
  const settings = withDefaults(options);
  const { id } = recovery;
  const identity: Identity = { cluster: of.cluster, group: of.group, id, incarnation: settings.incarnation };
  const isDamaged = recovery.damage !== null;
  const replayed = yield* replaying(records, isDamaged, codec);

  if (replayed.identity === null) {
    if (records.length > 0 && !isDamaged) {
      throw new ImpossibleLog(records[0]!.position, 'the log has no identity record');
    }
  } else if (!isSameIdentity(replayed.identity, identity)) {
    throw new WrongDisk(replayed.identity, identity);
  }

  if (isDamaged) dropUnwritableEntries(replayed, recovery.snapshots);
  const { log, metadataEntries } = yield* logOf(replayed);
  return (now) => {
    const s = stateFrom(replayed, log, identity, settings, recovery, codec.highest, now);
    const out: Outputs = [];
    if (isUninitialized(s)) {
      bootstrap(s, settings.bootstrap, out);
    } else {
      readConfigurations(s, metadataEntries, out);
    }

    restoreUid(s, replayed.settledIndex);
    install(s, recovery, out);
    emitDamage(s, out);

    // An earlier boot may have responded to a leader before anything was durable.
    beginWaiting(s, recovery.boot > 1 || records.length > 0 || isDamaged, now);
    persistChanges(s, now, out);
    applyWriteVersion(s, null, out);
    return { core: new RaftCore(s), outputs: out };
  };
}

function stateFrom(
  replayed: ReplayedState,
  log: RaftLog,
  identity: Identity,
  settings: Settings,
  { id, boot, appliedIndex, damage }: Recovery,
  highestVersion: number,
  now: number,
): RaftState {
  const { term, votedFor, snapshot } = replayed;
  const covered = snapshot?.index ?? 0;
  const { lastIndex } = log;
  const isKnown = replayed.identity !== null;
  const wasRecovering = replayed.damagedAfterIndex !== null;
  const version =
    snapshot === null
      ? INITIAL_VERSION
      : { index: snapshot.index, ...snapshot.version, clusterNumber: uidInName(snapshot.name) };
  const isRecovering = (damage !== null || wasRecovering) && !settings.acceptLoss;

  // After corruption, the state machine may have applied entries that the log has lost. They are not applied again, and
  // they do not prove that the entries that replace them are committed.
  if (appliedIndex > lastIndex && !isRecovering) {
    throw new RangeError(
      `${mustBe('appliedIndex', `at most ${lastIndex}, the end of the log on this disk`, appliedIndex)}. Either the state machine belongs to another log, or this log has lost entries. Restart with an empty state machine`,
    );
  }

  return stateWith({
    id,
    boot,
    identity,
    settings,
    random: split(seededRandom(settings.seed), `${id} ${boot}`),
    role: 'follower',
    leader: null,
    term,
    votedFor,
    log,
    commitIndex: isRecovering ? covered : Math.max(covered, appliedIndex),
    applyingIndex: appliedIndex,
    appliedIndex,
    snapshot,
    configurations: [
      snapshot === null
        ? { index: 0, configuration: EMPTY_CONFIGURATION }
        : { index: snapshot.configurationIndex, configuration: snapshot.configuration },
    ],
    configuration: EMPTY_CONFIGURATION,
    versions: [version],
    version,
    settledUid: 0,
    foreignLeader: null,
    highestVersion,
    announcedVersion: Math.min(highestVersion, settings.maxVersion ?? highestVersion),
    unsupportedVersion: 0,
    recovery: isRecovering
      ? { keptIndex: damage === null ? replayed.damagedAfterIndex! : lastIndex, point: null }
      : null,
    resumePosition: damage?.resumeAt ?? null,
    durable: {
      term,
      votedFor,
      lastIndex,
      writtenIndex: lastIndex,
      snapshotIndex: covered,
      snapshotName: replayed.snapshot?.name,
      hasIdentity: isKnown,
      hasNumber: false,
      isInDoubt: wasRecovering,
      isSound: damage === null,
    },
    inFlight: [],
    lastId: 0,
    diskBackoffMs: 0,
    diskBackoffUntil: null,
    compactionPoints: damage === null ? replayed.marks : [],
    isDiskFull: false,
    writeRetryAt: null,
    isEssentialRefused: false,
    votes: [],
    isTransferTarget: false,
    electionAt: now,
    heardAt: now,
    hintedTerm: null,
    matchedIndex: 0,
    ackedIndex: 0,
    receivedRound: 0,
    ackedRound: 0,
    receiving: null,
    sizeLimitReportAt: now,
    logGap: null,
    leading: null,
    chunkReads: [],
    transfer: null,
    orphanedProposals: [],
    confirmedReads: [],
    pendingReads: [],
    readNumber: 0,
    requestedReadNumber: 0,
    readRequestedAt: now,
    taking: null,
    snapshotRetryAt: now,
    snapshotNumber: 0,
    outdated: [],
  });
}

/**
 * Returns whether the storage is uninitialized. A crash may have left part of the first write, but until its entry is
 * durable, the node has sent nothing.
 */
const isUninitialized = ({ log, snapshot, term, recovery }: RaftState): boolean =>
  log.lastIndex === 0 && snapshot === null && term <= 1 && recovery === null;

/** Creates the first entry. It is the same on all initial members, as if a leader of term 1 had sent it. */
function bootstrap(s: RaftState, configuration: Configuration | null, out: Outputs): void {
  if (configuration === null) return;
  s.term = 1;
  appendEntry(
    s,
    { index: 1, term: 1, kind: 'configuration', timeMs: 0, bytes: encodeConfiguration(configuration) },
    out,
  );
}

/**
 * Drops the entries that do not fit in one write, because the intact part of a corrupted log is rewritten in a single
 * write. The leader resends them along with the lost entries. If the snapshot is also gone, all entries are dropped.
 */
function dropUnwritableEntries(replayed: ReplayedState, snapshots: readonly string[]): void {
  if (replayed.snapshot !== null && !snapshots.includes(replayed.snapshot.name)) {
    replayed.snapshot = null;
    replayed.entries = [];
  }
  let bytes = 0;
  let kept = 0;
  while (kept < replayed.entries.length && bytes < PERSIST_BYTES) bytes += sizeOf(replayed.entries[kept++]!);
  replayed.entries.length = kept;
}

/** Emits an event if the log is corrupted or has not been repaired yet. */
function emitDamage({ recovery, resumePosition, settings, log }: RaftState, out: Outputs): void {
  if (recovery !== null) {
    out.push({ type: 'event', event: { type: 'damage', what: 'damaged', index: recovery.keptIndex } });
  } else if (resumePosition !== null && settings.acceptLoss) {
    out.push({ type: 'event', event: { type: 'damage', what: 'ignored', index: log.lastIndex } });
  }
}

/** Adds the configurations in the entries to the one from the snapshot. The last one is current. */
function readConfigurations(s: RaftState, metadataEntries: readonly LogEntry[], out: Outputs): void {
  s.configuration = s.configurations[0]!.configuration;
  const initialOutputs: Outputs = [];
  for (const entry of metadataEntries) applyMetadata(s, entry, initialOutputs);
  updatePeers(s, out);
}

/** Restores the settled cluster UID from its marker record or from the snapshot. */
function restoreUid(s: RaftState, settledIndex: number): void {
  s.settledUid = uidAt(s, Math.max(s.commitIndex, settledIndex));
  s.durable = { ...s.durable, hasNumber: s.settledUid !== 0 };
}

/** Installs the latest snapshot if it is ahead of the state machine, and removes all other snapshots. */
function install(s: RaftState, { snapshots }: Recovery, out: Outputs): void {
  const { snapshot } = s;
  for (const name of snapshots) if (name !== snapshot?.name) out.push({ type: 'removeSnapshot', name });
  if (snapshot === null || snapshot.index <= s.applyingIndex) return;
  if (!snapshots.includes(snapshot.name)) throw new MissingSnapshot(snapshot);
  s.applyingIndex = snapshot.index;
  out.push({ type: 'install', index: snapshot.index, name: snapshot.name });
}

/**
 * A restarted node does not vote for a full election timeout, because a leader's lease may depend on its last
 * acknowledgement. A single voter campaigns immediately.
 */
function beginWaiting(s: RaftState, isRestart: boolean, now: number): void {
  s.heardAt = isRestart ? now : now - s.settings.electionTimeoutMs.min;
  if (hasQuorum(s.configuration, (id) => id === s.id)) {
    s.electionAt = now;
  } else {
    resetElectionTimer(s, now);
  }
  assert(lastSaved(s) === s.durable, 'no write is in flight at startup');
}
