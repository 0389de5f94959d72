/**
 * Fingerprints of states, messages and logs. Two values have equal fingerprints if a core cannot distinguish them.
 * Replicas appear by index, so IDs need no renaming.
 */
import { context, omit, structural, time } from '@dsys/core/fingerprint';
import type { Digest } from '@dsys/core/snapshots';
import type { StoredRecord } from '@dsys/wal';
import type { PbftMessage } from './message.ts';
import type { PbftState } from './state.ts';
import { replay } from './storage/replay.ts';

/** Omits signatures, log positions (`since`) and the configuration hash. */
const value = structural({
  signature: omit,
  since: omit,
  mark: omit,
  overloadUntil: time,
  digest: (digest: Digest | string | null) => `${typeof digest === 'string' ? digest : digest?.hex()}`,
});

/** Replaces the replica ID at the start of each key with its index. */
function byReplicaIndex(map: ReadonlyMap<string, unknown>, { cluster: { ids } }: PbftState): Map<string, unknown> {
  return new Map(
    Array.from(map, ([key, entry]) => {
      const index = ids.findIndex((id) => `${key} `.startsWith(`${id} `));
      return [`${index}:${key.slice(ids[index]?.length)}`, entry];
    }),
  );
}

const state = structural<PbftState>(
  {
    id: omit,
    cluster: omit,
    peers: omit,
    settings: omit,
    identity: omit,
    boot: omit,
    position: omit,
    resumePosition: omit,
    lastId: omit,
    inTransit: (payloads, at, s) => value(byReplicaIndex(payloads, s), at),
    links: (links, at, s) => value(byReplicaIndex(links, s), at),
    writesInFlight: (writes, at, { lastId }) =>
      value(
        writes.map((write) => ({ ...write, id: write.id - lastId })),
        at,
      ),
  },
  value,
);

export const fingerprintState = (s: PbftState, now: number): string => state(s, context(undefined, now));

export const fingerprintMessage = (message: PbftMessage): string => value(message, context());

/** Fingerprints the state that `recover` derives from the records, regardless of their history. */
export function fingerprintRecords(records: readonly StoredRecord[]): string {
  const { identity, ...past } = replay(records);
  return value([identity?.incarnation ?? 0, past], context());
}
