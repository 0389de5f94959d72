/** How a node comes back from its disk: its promise, its votes and its snapshot are there, all else begins anew. */
import {
  type Identity,
  isSameIdentity,
  type Recovering,
  type Recovery,
  seededRandom,
  split,
  WrongDisk,
} from '@dsys/core';
import type { StoredRecord } from '@dsys/wal';
import { FIRST_VERSION } from '../version.js';
import { advanceAgreed } from './acceptor.js';
import type { LogSpelling } from './codec/versioned-codec.js';
import { MultiPaxosCore, settle } from './core.js';
import { waitAnew } from './follower.js';
import { type Group, identityOf } from './group.js';
import { silentUntil } from './leases.js';
import { diskOf, inForceAt, isVoterIn } from './members.js';
import { learnEras } from './membership.js';
import { type MultiPaxosOptions, withDefaults } from './options.js';
import { type Past, replaying } from './replay.js';
import { SlotLog } from './slot-log.js';
import type { LogState, Outputs } from './state.js';
import type { MultiPaxosTypes } from './types.js';

/**
 * The log on this disk is sound, and something else is missing. Either the state machine has more than the log, which is then an older copy
 * or another node's; or the snapshot is gone with which the log begins.
 */
export class AcceptorStateLost extends Error {
  override readonly name: string = 'LostVotes';
  readonly code = 'lost-votes';

  constructor(id: string, what: string) {
    super(
      `The disk of node ${id} has no longer all that was on it: ${what}. Give the node an empty disk, an empty state machine and a higher incarnation. Then change the members to name it so, and it votes again.`,
    );
  }
}

/** After so many slots others may have their turn. */
const PIECE = 16_384;

/** A node from the records of its disk, in pieces: see `inPieces`. */
export function* recovering(
  group: Group,
  options: MultiPaxosOptions,
  recovery: Recovery,
  records: readonly StoredRecord[],
  spelling: LogSpelling,
): Recovering<MultiPaxosTypes> {
  const { id, appliedIndex, snapshots, damage } = recovery;
  const settings = withDefaults(options);
  const whole = yield* replaying(records, spelling);
  const past = damage === null ? whole : leftOf(whole, snapshots, recovery.boot);
  const identity = identityOf(group, id, settings.incarnation);
  if (past.identity !== null && !isSameIdentity(past.identity, identity)) throw new WrongDisk(past.identity, identity);
  const { promised, snapshot, since } = past;
  // All else is there, and a person may still have the file: nothing of the disk is thrown away.
  if (snapshot !== null && snapshot.index > appliedIndex && !snapshots.includes(snapshot.name))
    throw new AcceptorStateLost(
      id,
      `snapshot "${snapshot.name}" is gone or damaged, and must be put back if you have it`,
    );
  const log = new SlotLog(snapshot ?? undefined);
  for (const vote of [...past.votes.values()].sort((a, b) => a.index - b.index)) {
    log.put(vote, 0);
    if (vote.index % PIECE === 0) yield;
  }
  const isNew = past.identity === null && damage === null;
  const { mark, eras } = isNew ? begun(group, identity) : membersOf(past);
  // After damage the state machine may have more than this log. It is not applied again, and says nothing of the members.
  const chosenIndex = since > 0 ? past.chosenIndex : Math.max(past.chosenIndex, appliedIndex);
  if (chosenIndex > log.lastIndex)
    throw new AcceptorStateLost(id, `slot ${chosenIndex} is applied, and the log ends at ${log.lastIndex}`);
  return (now) => {
    const s: LogState = {
      id,
      boot: recovery.boot,
      identity,
      settings,
      highestVersion: spelling.highest,
      readable: FIRST_VERSION,
      candidateReads: FIRST_VERSION,
      disk: diskOf({ incarnation: identity.incarnation, since }),
      resumeAt: damage?.resumeAt ?? null,
      random: split(seededRandom(settings.seed), `${id} ${recovery.boot}`),
      mark,
      eras,
      erasIndex: log.baseIndex,
      arePeersNew: true,
      promised,
      pageFrom: 1,
      log,
      chosenIndex,
      toldIndex: 0,
      agreedIndex: chosenIndex,
      storedIndex: chosenIndex,
      durable:
        damage === null
          ? { mark: past.identity && mark, promised, snapshotIndex: snapshot?.index ?? 0, inForce: 0 }
          : { mark: null, promised: null, snapshotIndex: 0, inForce: 0 },
      inFlight: [],
      lastId: 0,
      persistedId: 0,
      marks: past.marks,
      isFull: false,
      isEssentialRefused: false,
      retryAt: null,
      handedIndex: appliedIndex,
      handedTimeMs: latestTime(log, Math.min(appliedIndex, log.lastIndex)),
      isTimeKnown: appliedIndex <= log.lastIndex,
      appliedIndex,
      role: 'follower',
      leader: null,
      heardAt: now,
      heardRound: 0,
      silentUntil: silentUntil(settings, now),
      ballotRound: promised?.round ?? 0,
      electionAt: now,
      speakAt: now,
      attempt: null,
      transfer: null,
      leading: null,
      waiting: [],
      giveUpAt: null,
      reads: [],
      readNumber: 0,
      askedNumber: 0,
      askedAt: now,
      snapshot,
      outdated: snapshots.filter((name) => name !== snapshot?.name),
      taking: null,
      takeAgainAt: now,
      receiving: null,
      chunkReads: [],
      snapshotNumber: 0,
      joinedCount: 0,
    };
    advanceAgreed(s);
    s.storedIndex = s.agreedIndex;
    waitAnew(s, now);
    const out: Outputs = [];
    learnEras(s, out);
    if (damage === null) s.durable = { ...s.durable, inForce: inForceAt(s.eras, past.chosenIndex) };
    else out.push({ type: 'event', event: { type: 'damage', index: past.chosenIndex } });
    settle(s, now, out);
    return { core: new MultiPaxosCore(s), outputs: out };
  };
}

/**
 * The part of a damaged disk that is of use. Its promises and votes may have been followed by others, so nothing of them counts. But
 * chosen slots stay chosen: the newest snapshot that is left saves the leader the sending of it.
 */
function leftOf(past: Past, snapshots: readonly string[], boot: number): Past {
  const { identity, mark } = past;
  const snapshot = past.snapshot !== null && snapshots.includes(past.snapshot.name) ? past.snapshot : null;
  const left = { identity, since: boot, founders: null, promised: null, snapshot, votes: new Map(), marks: [] };
  return snapshot === null ? { ...left, mark: 0, chosenIndex: 0 } : { ...left, mark, chosenIndex: snapshot.index };
}

/** The members with which a log begins on an empty disk. A disk that they don't name joins the log. */
function begun({ founders, mark }: Group, { id, incarnation }: Identity): Pick<LogState, 'mark' | 'eras'> {
  if (founders === null || !isVoterIn(founders, id, diskOf({ incarnation, since: 0 }))) return { mark: 0, eras: [] };
  return { mark, eras: [{ from: 1, index: 0, members: founders }] };
}

function membersOf({ mark, founders, snapshot }: Past): Pick<LogState, 'mark' | 'eras'> {
  const first = founders === null ? [] : [{ from: 1, index: 0, members: founders }];
  return { mark, eras: snapshot?.eras ?? first };
}

/** The latest time up to a slot. Where a snapshot covers it, that one is installed and brings its own. */
function latestTime(log: SlotLog, upTo: number): number {
  let { timeMs } = log.base;
  for (let index = log.baseIndex + 1; index <= upTo; index++) timeMs = Math.max(timeMs, log.at(index)?.timeMs ?? 0);
  return timeMs;
}
