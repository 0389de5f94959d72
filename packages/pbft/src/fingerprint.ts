/** Fingerprints of states, messages and logs. Two values have equal fingerprints if a core cannot distinguish them. */
import type { StoredRecord } from '@dsys/wal';
import type { PbftMessage } from './message.js';
import { replay } from './replay.js';
import type { PbftState } from './state.js';

/** Omits signatures, log positions and the configuration hash. Replicas appear by index, so IDs need no renaming. */
function plain(key: string, value: unknown): unknown {
  if (key === 'signature' || key === 'since' || key === 'mark') return undefined;
  if (value instanceof Uint8Array) return hex(value);
  if (value instanceof Map) return [...value];
  return value;
}

export const fingerprintMessage = (message: PbftMessage): string => JSON.stringify(message, plain);

/** Fingerprints the state that `recover` derives from the records, regardless of their history. */
export function fingerprintRecords(records: readonly StoredRecord[]): string {
  const { identity, ...past } = replay(records);
  return JSON.stringify([identity?.incarnation ?? 0, past], plain);
}

export function fingerprintState(s: PbftState, now: number): string {
  const {
    cluster: _cluster,
    settings: _settings,
    identity: _identity,
    id: _id,
    boot: _boot,
    others: _others,
    ...rest
  } = s;
  const { position: _position, resumeAt: _resumeAt, lastId, inFlight, ...state } = rest;
  const { viewChangeAt, resendAt, movedAt, writeAgainAt, transfer, receiving, digesting, lent, told, ...timeless } =
    state;
  const times = [viewChangeAt, resendAt, movedAt, writeAgainAt, transfer?.movedAt ?? null];
  return JSON.stringify(
    [
      timeless,
      times.map((at) => (at === null ? null : at - now)),
      inFlight.map(({ id, marks }) => [id - lastId, marks]),
      told && [told.oldest, told.forMs, told.until - now],
      transfer && [transfer.stable, transfer.source, transfer.checksum],
      lent.map(({ to, base, askedAt }) => [to, base, askedAt - now]),
      receiving && [{ ...receiving, digest: receiving.digest?.hex() }],
      digesting && [digesting.taken, digesting.offset, digesting.digest.hex()],
    ],
    plain,
  );
}

function hex(bytes: Uint8Array): string {
  let text = '';
  for (let i = 0; i < bytes.length; i++) text += (bytes[i]! + 0x100).toString(16).slice(1);
  return text;
}
