/**
 * Crash recovery. The promise, votes and snapshot are restored from storage; all other state is reset.
 * `docs/decisions/0063-paxos-corruption-recovery.md` has the rules for a corrupted log.
 */

import { BrandedError } from '@dsys/codec';
import {
  type Identity,
  isSameIdentity,
  type Recovering,
  type Recovery,
  seededRandom,
  split,
  WrongDisk,
} from '@dsys/core';
import { FIRST_VERSION } from '@dsys/core/format';
import type { StoredRecord } from '@dsys/wal';
import { advanceAccepted } from '../acceptor.ts';
import type { LogCodec } from '../codec/versioned-codec.ts';
import { MultiPaxosCore, settle } from '../core.ts';
import { resetElectionTimer } from '../election/follower.ts';
import { startHistoryCheck } from '../history-check.ts';
import { activeEpochStart, isVoterIn } from '../membership/configuration.ts';
import { diskOf, maxSinceOf } from '../membership/disk-generation.ts';
import { type Group, identityOf } from '../membership/group.ts';
import { learnEpochs } from '../membership/membership.ts';
import { type MultiPaxosCoreOptions, withDefaults } from '../options.ts';
import { noPromisesUntil } from '../replication/leases.ts';
import { SlotLog } from '../replication/slot-log.ts';
import type { LogState, Outputs } from '../state.ts';
import type { MultiPaxosTypes } from '../types.ts';
import { type ReplayedState, replaying } from './replay.ts';

/**
 * Durable state is missing, and the node cannot regain it on this storage. The state machine is ahead of the log, which is
 * then an old copy or belongs to another node; or the snapshot that precedes the log is missing; or the log is corrupted,
 * and the storage has been started too often for a repair in place.
 *
 * @example
 * ```ts
 * import { AcceptorStateLost } from '@dsys/paxos';
 * import { MultiPaxosNode } from '@dsys/paxos/driver';
 *
 * declare const options: Parameters<typeof MultiPaxosNode.restart>[0];
 * try {
 *   await MultiPaxosNode.restart(options);
 * } catch (error) {
 *   if (!(error instanceof AcceptorStateLost)) throw error;
 *   console.error(error.message); // Names the remedy.
 * }
 * ```
 */
export class AcceptorStateLost extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/paxos AcceptorStateLost';
  override readonly name: string = 'AcceptorStateLost';
  /**
   * The node has lost durable state, so it must not vote. Start it with empty storage, an empty state machine and a
   * higher incarnation. Then list that incarnation in `changeMembers`.
   */
  readonly code = 'lost-votes';

  constructor(id: string, what: string) {
    super(
      `Node ${id} has lost durable state: ${what}. Start a member of a service on an empty directory. ` +
        'Any other node also needs an empty state machine and a higher incarnation. See "Change the members" in the guide "RaftNode".',
    );
  }
}

/** Number of slots to recover between yields. */
const SLOTS_PER_YIELD = 16_384;

/** Recovers a node from its records incrementally. */
export function* recovering(
  group: Group,
  options: MultiPaxosCoreOptions,
  recovery: Recovery,
  records: readonly StoredRecord[],
  codec: LogCodec,
): Recovering<MultiPaxosTypes> {
  const { id, appliedIndex, snapshots, damage } = recovery;
  const settings = withDefaults(options);
  const replayed = yield* replaying(records, codec);
  const stored = damage === null ? replayed : salvage(replayed, snapshots, recovery.boot);
  const identity = identityOf(group, id, settings.incarnation);
  if (stored.identity !== null && !isSameIdentity(stored.identity, identity)) {
    throw new WrongDisk(stored.identity, identity);
  }

  const { promised, snapshot, since } = stored;
  if (since > maxSinceOf(identity.incarnation)) {
    const limit = `only the first ${maxSinceOf(identity.incarnation)} starts on this disk can repair that`;
    throw new AcceptorStateLost(id, `its log is corrupted, and ${limit} (this is start ${since})`);
  }

  // Fail without discarding anything, because the operator may be able to restore the file.
  if (snapshot !== null && snapshot.index > appliedIndex && !snapshots.includes(snapshot.name)) {
    throw new AcceptorStateLost(
      id,
      `snapshot "${snapshot.name}" is missing or corrupted (restore the file if you have a copy)`,
    );
  }

  const log = new SlotLog(snapshot ?? undefined);
  for (const vote of [...stored.votes.values()].sort((a, b) => a.index - b.index)) {
    log.put(vote, 0);
    if (vote.index % SLOTS_PER_YIELD === 0) yield;
  }

  const isNew = stored.identity === null && damage === null;
  const { configurationHash, epochs } = isNew ? initialMembersOf(group, identity) : membersOf(stored);

  // After corruption, the state machine may be ahead of the log. Those slots are not applied again, but must be
  // received again to learn the configuration.
  const chosenIndex = since > 0 ? stored.chosenIndex : Math.max(stored.chosenIndex, appliedIndex);
  if (chosenIndex > log.lastIndex) {
    throw new AcceptorStateLost(id, `slot ${chosenIndex} is applied, but the log ends at ${log.lastIndex}`);
  }

  return (now) => {
    const s: LogState = {
      id,
      boot: recovery.boot,
      identity,
      settings,
      highestVersion: codec.highest,
      clusterVersion: FIRST_VERSION,
      candidateVersion: FIRST_VERSION,
      diskGeneration: diskOf({ incarnation: identity.incarnation, since }),
      resumePosition: damage?.resumeAt ?? null,
      random: split(seededRandom(settings.seed), `${id} ${recovery.boot}`),
      configurationHash,
      epochs,
      epochScanIndex: log.baseIndex,
      havePeersChanged: true,
      promised,
      pageFrom: 1,
      log,
      chosenIndex,
      leaderChosenIndex: 0,
      acceptedIndex: chosenIndex,
      durableIndex: chosenIndex,
      durable:
        damage === null
          ? {
              mark: stored.identity && configurationHash,
              promised,
              snapshotIndex: snapshot?.index ?? 0,
              snapshotName: snapshot?.name,
              inForce: 0,
            }
          : { mark: null, promised: null, snapshotIndex: 0, inForce: 0 },
      inFlight: [],
      lastId: 0,
      persistedId: 0,
      diskBackoffMs: 0,
      compactionPoints: stored.marks,
      isDiskFull: false,
      isEssentialRefused: false,
      writeRetryAt: null,
      applyingIndex: appliedIndex,
      applyingTimeMs: latestTime(log, Math.min(appliedIndex, log.lastIndex)),
      isTimeKnown: appliedIndex <= log.lastIndex,
      appliedIndex,
      role: 'follower',
      leader: null,
      heardAt: now,
      receivedRound: 0,
      noPromisesUntil: noPromisesUntil(settings, now),
      ballotRound: promised?.round ?? 0,
      electionAt: now,
      heartbeatAt: now,
      attempt: null,
      transfer: null,
      leading: null,
      pendingProposals: [],
      proposalTimeoutAt: null,
      pendingReads: [],
      readNumber: 0,
      requestedReadNumber: 0,
      readRequestedAt: now,
      snapshot,
      outdated: snapshots.filter((name) => name !== snapshot?.name),
      taking: null,
      snapshotRetryAt: now,
      receiving: null,
      chunkReads: [],
      snapshotNumber: 0,
      joinedCount: 0,
    };

    advanceAccepted(s);
    s.durableIndex = s.acceptedIndex;
    startHistoryCheck(s);
    resetElectionTimer(s, now);

    const out: Outputs = [];
    learnEpochs(s, out);
    if (damage === null) {
      s.durable = { ...s.durable, inForce: activeEpochStart(s.epochs, stored.chosenIndex) };
    } else {
      out.push({ type: 'event', event: { type: 'damage', index: stored.chosenIndex } });
    }

    settle(s, now, out);
    return { core: new MultiPaxosCore(s), outputs: out };
  };
}

/**
 * Returns the usable part of a corrupted log. Promises and votes are discarded, because later ones may have been lost.
 * The latest snapshot is kept, because it contains only chosen slots and saves a transfer from the leader.
 */
function salvage(stored: ReplayedState, snapshots: readonly string[], boot: number): ReplayedState {
  const { identity, mark } = stored;
  const snapshot = stored.snapshot !== null && snapshots.includes(stored.snapshot.name) ? stored.snapshot : null;
  const left = { identity, since: boot, founders: null, promised: null, snapshot, votes: new Map(), marks: [] };
  return snapshot === null ? { ...left, mark: 0, chosenIndex: 0 } : { ...left, mark, chosenIndex: snapshot.index };
}

/** Returns the initial configuration for empty storage. A node that it does not list starts as a joining node. */
function initialMembersOf(
  { founders, mark }: Group,
  { id, incarnation }: Identity,
): Pick<LogState, 'configurationHash' | 'epochs'> {
  if (founders === null || !isVoterIn(founders, id, diskOf({ incarnation, since: 0 }))) {
    return { configurationHash: 0, epochs: [] };
  }
  return { configurationHash: mark, epochs: [{ from: 1, index: 0, members: founders }] };
}

function membersOf({ mark, founders, snapshot }: ReplayedState): Pick<LogState, 'configurationHash' | 'epochs'> {
  const first = founders === null ? [] : [{ from: 1, index: 0, members: founders }];
  return { configurationHash: mark, epochs: snapshot?.eras ?? first };
}

/** Returns the highest timestamp up to a slot. If a snapshot covers the slot, installing it sets the timestamp. */
function latestTime(log: SlotLog, upTo: number): number {
  let { timeMs } = log.base;
  for (let index = log.baseIndex + 1; index <= upTo; index++) timeMs = Math.max(timeMs, log.at(index)?.timeMs ?? 0);
  return timeMs;
}
