/** Crash recovery. Promises, votes and the decision are restored from storage; all other state is reset. */
import { outOfRange } from '@dsys/codec';
import { isSameIdentity, type Recovered, type Recovery, seededRandom, split, WrongDisk } from '@dsys/core';
import type { StoredRecord } from '@dsys/wal';
import { QuorumConfigMismatch } from '../errors.ts';
import { type Instance, identityOf } from '../instance.ts';
import type { VersionedCodec } from './codec/versioned-codec.ts';
import { PaxosCore } from './core.ts';
import { NOTHING, persistChanges } from './durability.ts';
import { type PaxosCoreOptions, withDefaults } from './options.ts';
import { replay } from './replay.ts';
import type { Outputs, PaxosState, Saved } from './state.ts';
import type { PaxosTypes } from './types.ts';

export function recover(
  instance: Instance,
  options: PaxosCoreOptions,
  { id, boot, nextPosition, damage }: Recovery,
  records: readonly StoredRecord[],
  now: number,
  codec: VersionedCodec,
): Recovered<PaxosTypes> {
  const settings = withDefaults(options);
  const { acceptors, audience } = instance;
  if (!acceptors.includes(id) && !audience.includes(id)) {
    throw outOfRange('id', `an acceptor, proposer or learner of ${JSON.stringify(instance.name)}`, id);
  }

  const replayed = replay(records, codec);
  const identity = identityOf(instance, id, settings.incarnation);
  if (replayed.identity !== null) {
    if (!isSameIdentity(replayed.identity, identity)) throw new WrongDisk(replayed.identity, identity);
    if (replayed.mark !== instance.mark) throw new QuorumConfigMismatch(identity);
  }

  const hasLostState = replayed.saved.hasLostState || damage !== null;
  const saved: Saved = {
    ...replayed.saved,
    hasIdentity: true,
    hasLostState,
    ...(hasLostState && { promised: null, vote: null }),
  };

  const isOnDisk = replayed.saved.hasIdentity && damage === null;
  const s: PaxosState = {
    id,
    boot,
    instance,
    settings,
    random: split(seededRandom(settings.seed), `${id} ${boot}`),
    saved,
    durable: isOnDisk ? saved : NOTHING,
    inFlight: [],
    lastId: 0,
    position: nextPosition - 1,
    resumeAt: damage?.resumeAt ?? null,
    writeAgainAt: null,
    own: null,
    waiting: null,
    attempt: null,
    attempts: 0,
    round: 0,
    retryAt: now,
    votes: new Map(),
    learnAt: now,
    highestVersion: codec.highest,
    versions: new Map(),
  };

  const out: Outputs = [];
  if (acceptors.includes(id) && (hasLostState || settings.incarnation > 1)) {
    out.push({ type: 'event', event: { type: 'abstains', reason: hasLostState ? 'damaged' : 'replaced' } });
  }

  persistChanges(s, out);
  return { core: new PaxosCore(s), outputs: out };
}
