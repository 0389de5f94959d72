/** Fingerprints for model checking. Record positions and counts are omitted because they affect only compaction. */

import type { Rename } from '@dsys/core';
import {
  byWrite,
  cached,
  context,
  entry,
  labeled,
  node,
  nodes,
  omit,
  onlyIf,
  ordered,
  structural,
  time,
  unordered,
} from '@dsys/core/fingerprint';
import type { StoredRecord } from '@dsys/wal';
import { ballot } from '../fingerprint.ts';
import { CAS_CODEC, type CasCodec } from './codec/versioned-codec.ts';
import type { CasWrite } from './durability.ts';
import type { CasMessage } from './message.ts';
import { type CasReplayedState, replay } from './replay.ts';
import { type CasAttempt, type CasState, type CasTry, hasChanged, type Slot, type Work } from './state.ts';

/** In simulations, a node's address is its ID. */
const voters = unordered(labeled({ id: node, address: node }));
const members = cached(labeled({ voters, next: voters, floor: ballot }));
const BALLOTS = { ballot, promised: ballot, floor: ballot, forgotten: ballot };
const vote = cached(labeled(BALLOTS));

const probe = structural({ voters: nodes, retryAtMs: time });

const RULES = { ...BALLOTS, vote, members, probe, id: node, from: node, target: voters, untilMs: time };
const value = structural(RULES);
const message = labeled(RULES);
const byNode = unordered(entry(node, value));
const byKey = unordered(entry(value, value));

const tried = ordered(structural<CasTry>({ ballot, before: omit, after: omit }, value));

const work = structural<Work>(
  {
    atMs: time,
    yieldedTo: ballot,
    // A try that left the value as it was is never looked up again.
    requests: ordered(
      structural({ untilMs: time, tries: (tries: CasTry[], at) => tried(tries.filter(hasChanged), at) }, value),
    ),
    attempt: structural<CasAttempt>(
      { ballot, vote, sinceMs: time, promises: unordered(value), refusals: nodes, voters: nodes },
      value,
    ),
  },
  value,
);

const slot = structural<Slot>(
  { key: omit, asked: omit, written: omit, durable: onlyIf(({ saved, durable }) => saved !== durable, value) },
  value,
);

const isChanging = (s: CasState): boolean =>
  s.members.next !== null || s.change !== null || s.membershipPollAtMs !== null;

const state = structural<CasState>(
  {
    id: node,
    group: omit,
    settings: ({ incarnation }) => `${incarnation}`,
    members,
    nodes: omit,
    removedMembers: voters,
    floor: ballot,
    versions: byNode,
    backoffUntilMs: time,
    epochReports: onlyIf(isChanging, byNode),
    epochSinceMs: onlyIf(isChanging, time),
    slots: unordered(entry(value, slot)),
    cachedVotes: unordered(entry(value, vote)),
    tombstones: ordered(entry(value, time)),
    proposals: ordered(entry(value, work)),
    pendingDeletes: ordered(entry(value, structural({ vote, voters: nodes }))),
    inFlight: byWrite(
      structural<CasWrite>({ id: omit, wordCount: omit, byteCount: omit, compactTo: (to) => `${to !== null}` }, value),
    ),
    lastId: omit,
    position: omit,
    resumePosition: omit,
    written: omit,
    recordCount: omit,
    freedRecordCount: omit,
    byteCount: omit,
    liveBytes: omit,
    compactingTo: omit,
    rewrittenCount: omit,
  },
  value,
);

const isIntact = ({ hasLostState }: CasReplayedState): boolean => !hasLostState;

const stored = structural<CasReplayedState>(
  {
    members,
    floor: onlyIf(isIntact, ballot),
    cells: onlyIf(isIntact, byKey),
    wordCount: omit,
    byteCount: omit,
    written: omit,
    places: omit,
  },
  value,
);

/** Returns the fingerprint of a state at time `now`. */
export const fingerprintState = (s: CasState, now: number, rename?: Rename): string => state(s, context(rename, now));

/** Returns the fingerprint of an in-flight message. */
export const fingerprintMessage = (sent: CasMessage, rename?: Rename): string => message(sent, context(rename));

/** Returns the fingerprint of the state that recovery reconstructs from these records. */
export const fingerprintRecords = (
  records: readonly StoredRecord[],
  rename?: Rename,
  codec: CasCodec = CAS_CODEC,
): string => stored(replay(records, codec), context(rename));
