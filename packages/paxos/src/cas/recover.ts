/** Crash recovery. Promises, votes and the configuration are restored from storage; all other state is reset. */

import { isSameIdentity, type Recovering, type Recovery, seededRandom, split, WrongDisk } from '@dsys/core';
import type { StoredRecord } from '@dsys/wal';
import { QuorumConfigMismatch } from '../errors.ts';
import { noteDeleted } from './acceptor.ts';
import { newTurn } from './batch.ts';
import type { CasCodec } from './codec/versioned-codec.ts';
import { CasPaxosCore, settle } from './core.ts';
import { type CheckedGroup, identityOf } from './group.ts';
import { keysToMigrate } from './key-migration.ts';
import { NO_MEMBERS, nodesOf, voterIn } from './members.ts';
import { updateTransportPeers } from './membership-change.ts';
import { MEMBERS_KEY } from './message.ts';
import { type CasOptions, withDefaults } from './options.ts';
import { voteRecordBytes } from './record.ts';
import { replaying } from './replay.ts';
import type { CasState } from './state.ts';
import type { CasTypes } from './types.ts';
import { applyWriteVersion } from './versions.ts';

/** Recovers a node from its records incrementally. */
export function* recovering(
  { group, codec }: { readonly group: CheckedGroup; readonly codec: CasCodec },
  options: CasOptions,
  { id, boot, nextPosition, damage }: Recovery,
  records: readonly StoredRecord[],
): Recovering<CasTypes> {
  const settings = withDefaults(options);
  const replayed = yield* replaying(records, codec);
  const identity = identityOf(group, id, settings.incarnation);
  if (replayed.identity !== null) {
    if (!isSameIdentity(replayed.identity, identity)) throw new WrongDisk(replayed.identity, identity);
    if (replayed.mark !== group.mark && replayed.mark !== 0 && group.mark !== 0) {
      throw new QuorumConfigMismatch(identity);
    }
  }

  const hasLostState = replayed.hasLostState || damage !== null;
  // A node that is not an initial member waits to be added.
  const isInitialMember = group.founders.voters.some((each) => each.id === id);
  const members = replayed.identity === null ? (isInitialMember ? group.founders : NO_MEMBERS) : replayed.members;
  const slots: CasState['slots'] = new Map();
  let liveBytes = 0;

  // An acceptor that never votes again does not need its promises.
  if (!hasLostState) {
    for (const key of [...replayed.cells.keys()].sort()) {
      const cell = replayed.cells.get(key)!;
      slots.set(key, { key, saved: cell, asked: cell, durable: cell, written: replayed.places.get(key)! });
      liveBytes += voteRecordBytes(key, cell.vote);
      yield;
    }
  }

  return (now) => {
    const s: CasState = {
      id,
      boot,
      group,
      settings,
      random: split(seededRandom(settings.seed), `${id} ${boot}`),
      highestVersion: codec.highest,
      versions: new Map(),
      configurationHash: replayed.mark || group.mark,
      members,
      nodes: nodesOf(members),
      isVoter: voterIn(members, id, settings.incarnation) !== null,
      epochSinceMs: now,
      durableEpoch: replayed.identity === null ? -1 : members.era,
      epochReports: new Map(),
      removedMembers: [],
      keysToMigrate: null,
      change: null,
      membershipPollAtMs: members.era > 1 || replayed.cells.has(MEMBERS_KEY) ? now + settings.ballotTimeoutMs : null,
      slots,
      floor: replayed.floor,
      tombstones: new Map(),
      hasLostState,
      proposals: new Map(),
      cachedVotes: new Map(),
      pendingDeletes: new Map(),
      pendingRequestCount: 0,
      round: 0,
      backoffMs: 0,
      phaseMs: 0,
      backoffUntilMs: null,
      wakeAtMs: null,
      tombstoneGcAtMs: null,
      hasIdentity: replayed.identity !== null && damage === null,
      inFlight: [],
      lastId: 0,
      position: nextPosition - 1,
      recordCount: replayed.wordCount,
      freedRecordCount: 0,
      byteCount: replayed.byteCount,
      liveBytes,
      compactingTo: null,
      rewrittenCount: 0,
      resumePosition: damage?.resumeAt ?? null,
      written: replayed.written,
      writeRetryAtMs: null,
    };

    for (const { key, asked } of slots.values()) noteDeleted(s, now, key, asked);
    s.keysToMigrate = keysToMigrate(s);
    const t = newTurn(now);

    // If `members` was passed, the transport already knows them and may have newer addresses than the disk.
    if (members.era > 1 || group.founders.voters.length === 0) updateTransportPeers(s, t);
    if (hasLostState || (settings.incarnation > 1 && !s.isVoter && members.era > 0)) {
      t.out.push({ type: 'event', event: { type: 'abstains', reason: hasLostState ? 'damaged' : 'replaced' } });
    }

    settle(s, t);
    applyWriteVersion(s, t.out);
    return { core: new CasPaxosCore(s), outputs: t.out };
  };
}
