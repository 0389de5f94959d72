/**
 * Fingerprints for model checking. Record positions are omitted because they affect only how much compaction frees. The
 * random generator is omitted when it has no effect.
 */

import type { Rename } from '@dsys/core';
import {
  byWrite,
  context,
  entry,
  labeled,
  node,
  omit,
  onlyIf,
  structural,
  time,
  unordered,
} from '@dsys/core/fingerprint';
import type { StoredRecord } from '@dsys/wal';
import { ballot } from '../fingerprint.ts';
import { CODEC, type VersionedCodec } from './codec/versioned-codec.ts';
import { learnDeadline } from './learner.ts';
import type { PaxosMessage } from './message.ts';
import { replay } from './replay.ts';
import { type Attempt, type PaxosState, refsOf } from './state.ts';

const RULES = { id: node, ballot, promised: ballot };
const value = structural(RULES);
const message = labeled(RULES);
const byNode = unordered(entry(node, value));

const isRandom = ({ settings }: PaxosState): boolean => settings.retryMs.min !== settings.retryMs.max;

const state = structural<PaxosState>(
  {
    id: node,
    instance: omit,
    settings: omit,
    position: omit,
    resumeAt: omit,
    lastId: omit,
    inFlight: byWrite(structural({ id: omit }, value)),
    random: onlyIf(isRandom, value),
    attempts: (attempts, _, s) => `${isRandom(s) ? attempts : attempts > 0}`,
    attempt: structural<Attempt>({ ballot, promises: onlyIf((it) => it.value === null, byNode) }, value),
    retryAt: onlyIf((s) => s.attempt !== null, time),
    learnAt: (_, at, s) => time(learnDeadline(s), at),
    waiting: (waiting) => refsOf(waiting).join(),
    votes: byNode,
    versions: byNode,
  },
  value,
);

/** Once the decision is known, only the state of the disk has an effect. */
function relevant(s: PaxosState): Partial<PaxosState> {
  const { id, saved, durable, inFlight, lastId, writeAgainAt } = s;
  return saved.chosen === null ? s : { id, saved, durable, inFlight, lastId, writeAgainAt };
}

/** Returns the fingerprint of a state at time `now`. */
export const fingerprintState = (s: PaxosState, now: number, rename?: Rename): string =>
  state(relevant(s), context(rename, now));

/** Returns the fingerprint of an in-flight message. */
export const fingerprintMessage = (sent: PaxosMessage, rename?: Rename): string => message(sent, context(rename));

/** Returns the fingerprint of the state that recovery reconstructs from these records. */
export const fingerprintRecords = (
  records: readonly StoredRecord[],
  rename?: Rename,
  codec: VersionedCodec = CODEC,
): string => value(replay(records, codec), context(rename));
