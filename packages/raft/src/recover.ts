/**
 * How a node comes back from its disk. Everything that it has promised is there: its term and vote, its log, its newest
 * snapshot. The commit index is not there: a leader will say it (Raft §5.3). Only entries in a snapshot, or in a
 * durable state machine, are known to be committed.
 */
import { assert, mustBe } from '@dsys/codec';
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
import { numberAt, numberInName } from './cluster-uid.js';
import { encodeConfiguration } from './codec/configuration.js';
import type { Configuration } from './configuration.js';
import { RaftCore } from './core.js';
import { lastSaved, PERSIST_BYTES, persistChanges } from './durability.js';
import type { LogEntry } from './entry.js';
import { waitAnew } from './follower.js';
import { stateWith } from './leader-state.js';
import { type RaftLog, sizeOf } from './log.js';
import { appendEntry, heedEntry, NOBODY, sayPeers } from './membership.js';
import type { RaftGroup, RaftOptions, Settings } from './options.js';
import { withDefaults } from './options.js';
import { hasQuorum } from './quorum.js';
import { ImpossibleLog, logOf, type Past, type ReadsRecords, replaying, THIS_RELEASE } from './replay.js';
import type { SnapshotPoint } from './snapshot-point.js';
import type { Outputs, RaftState } from './state.js';
import type { RaftTypes } from './types.js';
import { AT_FIRST, speakInVersion } from './version.js';

/** The disk is of another node, cluster or incarnation. */
export class WrongDisk extends WrongDiskOfAny {
  override readonly code = 'raft-wrong-disk';
}

/** The log begins behind a snapshot that is not on the disk. */
export class MissingSnapshot extends Error {
  override readonly name: string = 'MissingSnapshot';
  readonly code = 'raft-missing-snapshot';
  readonly snapshot: SnapshotPoint;

  constructor(snapshot: SnapshotPoint) {
    super(
      `The log on this disk begins behind snapshot "${snapshot.name}", up to index ${snapshot.index}, and that is not there. Put it back, or start a new member on an empty disk.`,
    );
    this.snapshot = snapshot;
  }
}

/**
 * A node from the records of its disk, in pieces: see `inPieces`. Throws `WrongDisk`, `NewerDisk`, `ImpossibleLog`, `MissingSnapshot`, and the
 * errors of `withDefaults` and of decoding.
 */
export function* recovering(
  of: Required<RaftGroup>,
  options: RaftOptions,
  recovery: Recovery,
  records: readonly StoredRecord[],
  spelling: ReadsRecords = THIS_RELEASE,
): Recovering<RaftTypes> {
  const settings = withDefaults(options);
  const { id } = recovery;
  const identity: Identity = { cluster: of.cluster, group: of.group, id, incarnation: settings.incarnation };
  const isDamaged = recovery.damage !== null;
  const past = yield* replaying(records, isDamaged, spelling);
  if (past.identity === null) {
    if (records.length > 0 && !isDamaged)
      throw new ImpossibleLog(records[0]!.position, 'none of them says whose disk this is');
  } else if (!isSameIdentity(past.identity, identity)) throw new WrongDisk(past.identity, identity);
  if (isDamaged) keepWhatCanBeWritten(past, recovery.snapshots);
  const { log, telling } = yield* logOf(past);
  return (now) => {
    const s = stateFrom(past, log, identity, settings, recovery, spelling.highest, now);
    const out: Outputs = [];
    if (hasNotBegun(s)) bootstrap(s, settings.bootstrap, out);
    else readConfigurations(s, telling, out);
    recallNumber(s, past.settledIndex);
    install(s, recovery, out);
    sayDamage(s, out);
    // A first start may have answered a leader before anything was durable.
    beginWaiting(s, recovery.boot > 1 || records.length > 0 || isDamaged, now);
    persistChanges(s, now, out);
    speakInVersion(s, null, out);
    return { core: new RaftCore(s), outputs: out };
  };
}

function stateFrom(
  past: Past,
  log: RaftLog,
  identity: Identity,
  settings: Settings,
  { id, boot, appliedIndex, damage }: Recovery,
  highestVersion: number,
  now: number,
): RaftState {
  const { term, votedFor, snapshot } = past;
  const covered = snapshot?.index ?? 0;
  const { lastIndex } = log;
  const isKnown = past.identity !== null;
  const isInDoubt = past.doubtIndex !== null;
  const version =
    snapshot === null
      ? AT_FIRST
      : { index: snapshot.index, ...snapshot.version, clusterNumber: numberInName(snapshot.name) };
  const isDoubtful = (damage !== null || isInDoubt) && !settings.acceptLoss;
  // After damage the state machine may have entries that this log has lost. They are not applied again, and say nothing
  // of the entries that take their place.
  if (appliedIndex > lastIndex && !isDoubtful)
    throw new RangeError(
      `${mustBe('appliedIndex', `at most ${lastIndex}, the end of the log on this disk`, appliedIndex)}: the state machine is not of this disk, or has what was lost there: begin with an empty one`,
    );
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
    commitIndex: isDoubtful ? covered : Math.max(covered, appliedIndex),
    handedIndex: appliedIndex,
    appliedIndex,
    snapshot,
    configurations: [
      snapshot === null
        ? { index: 0, configuration: NOBODY }
        : { index: snapshot.configurationIndex, configuration: snapshot.configuration },
    ],
    configuration: NOBODY,
    versions: [version],
    version,
    settledNumber: 0,
    stranger: null,
    highestVersion,
    speaks: Math.min(highestVersion, settings.maxVersion ?? highestVersion),
    missedVersion: 0,
    doubt: isDoubtful ? { keptIndex: damage === null ? past.doubtIndex! : lastIndex, point: null } : null,
    resumeAt: damage?.resumeAt ?? null,
    durable: {
      term,
      votedFor,
      lastIndex,
      writtenIndex: lastIndex,
      snapshotIndex: covered,
      hasIdentity: isKnown,
      hasNumber: false,
      isInDoubt,
      isSound: damage === null,
    },
    inFlight: [],
    lastId: 0,
    marks: damage === null ? past.marks : [],
    isFull: false,
    retryAt: null,
    isEssentialRefused: false,
    votes: [],
    isSuccessor: false,
    electionAt: now,
    heardAt: now,
    agreedIndex: 0,
    toldIndex: 0,
    heardRound: 0,
    answeredRound: 0,
    receiving: null,
    capacityAt: now,
    leading: null,
    chunkReads: [],
    transfer: null,
    orphans: [],
    ready: [],
    asked: [],
    readNumber: 0,
    askedNumber: 0,
    askedAt: now,
    taking: null,
    takeAgainAt: now,
    snapshotNumber: 0,
    outdated: [],
  });
}

/**
 * Whether this node has yet to begin. A crash may have left any part of the first write; as long as its entry is not
 * there, the node has sent nothing.
 */
const hasNotBegun = ({ log, snapshot, term, doubt }: RaftState): boolean =>
  log.lastIndex === 0 && snapshot === null && term <= 1 && doubt === null;

/** The first start. All first members begin with the same entry, as if a leader of term 1 had sent it. */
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
 * Drops entries that don't fit into one write. The rest of a damaged disk is written anew, in one write that takes the
 * place of everything there. The leader sends the entries beyond its size, like those that are lost. Where the snapshot
 * is gone too, no entry stays.
 */
function keepWhatCanBeWritten(past: Past, snapshots: readonly string[]): void {
  if (past.snapshot !== null && !snapshots.includes(past.snapshot.name)) {
    past.snapshot = null;
    past.entries = [];
  }
  let bytes = 0;
  let kept = 0;
  while (kept < past.entries.length && bytes < PERSIST_BYTES) bytes += sizeOf(past.entries[kept++]!);
  past.entries.length = kept;
}

/** Tells that this disk has lost something, now or before. */
function sayDamage({ doubt, resumeAt, settings, log }: RaftState, out: Outputs): void {
  if (doubt !== null) out.push({ type: 'event', event: { type: 'damage', what: 'damaged', index: doubt.keptIndex } });
  else if (resumeAt !== null && settings.acceptLoss)
    out.push({ type: 'event', event: { type: 'damage', what: 'ignored', index: log.lastIndex } });
}

/** Adds the configurations of the entries to the snapshot's. The last one is in force. */
function readConfigurations(s: RaftState, telling: readonly LogEntry[], out: Outputs): void {
  s.configuration = s.configurations[0]!.configuration;
  const told: Outputs = [];
  for (const entry of telling) heedEntry(s, entry, told);
  sayPeers(s, out);
}

/** The number was settled before the restart if the disk says so, or a snapshot has it. */
function recallNumber(s: RaftState, settledIndex: number): void {
  s.settledNumber = numberAt(s, Math.max(s.commitIndex, settledIndex));
  s.durable = { ...s.durable, hasNumber: s.settledNumber !== 0 };
}

/** The state machine begins with the newest snapshot, if that has more than it has; others are not needed. */
function install(s: RaftState, { snapshots }: Recovery, out: Outputs): void {
  const { snapshot } = s;
  for (const name of snapshots) if (name !== snapshot?.name) out.push({ type: 'removeSnapshot', name });
  if (snapshot === null || snapshot.index <= s.handedIndex) return;
  if (!snapshots.includes(snapshot.name)) throw new MissingSnapshot(snapshot);
  s.handedIndex = snapshot.index;
  out.push({ type: 'install', index: snapshot.index, name: snapshot.name });
}

/**
 * A node that comes back keeps quiet for a full timeout: it may have heard a leader a moment ago, which relies on it to
 * vote for no other. A single voter has nobody to disturb.
 */
function beginWaiting(s: RaftState, isBack: boolean, now: number): void {
  s.heardAt = isBack ? now : now - s.settings.electionTimeoutMs.min;
  if (hasQuorum(s.configuration, (id) => id === s.id)) s.electionAt = now;
  else waitAnew(s, now);
  assert(lastSaved(s) === s.durable, 'nothing is in flight when a node comes back');
}
