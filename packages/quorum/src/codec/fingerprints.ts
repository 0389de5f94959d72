/**
 * Fingerprints of messages and storage, for model checking. Two values have the same fingerprint only if a core cannot
 * distinguish them.
 */
import type { Rename } from '@dsys/core';
import type { StoredRecord } from '@dsys/wal';
import type { RingPlan } from '../cluster.js';
import type { GcState } from '../disk-record.js';
import type { MessageBody, QuorumMessage } from '../message.js';
import type { KeyRecord } from '../record.js';
import { replay } from '../replay.js';
import type { Rings } from '../ring-transition.js';
import { type Dot, renamed } from '../version-vector.js';
import { CODEC, type VersionedCodec } from './versioned-codec.js';

const asItIs: Rename = (id) => id;

/** Returns the fingerprint of a message in flight. */
export const fingerprintMessage = ({ at, version, reads, ...said }: QuorumMessage, rename: Rename = asItIs): string =>
  `${at.stage} ${version ?? ''}/${reads ?? ''} ${shownSaid(said as MessageBody, rename)}`;

/** Returns the fingerprint of a message body. */
export function shownSaid(message: MessageBody, rename: Rename): string {
  switch (message.type) {
    case 'update':
      return `update ${JSON.stringify([message.ticket, message.key])} ${message.value} ${shownDots(message.context, rename)} ${shownRecord(message.over, rename)}`;
    case 'store': {
      const { ticket, sentAt, key, home, record } = message;
      return `store ${JSON.stringify([ticket, sentAt, key])} ${home === null ? '' : rename(home)} ${shownRecord(record, rename)}`;
    }
    case 'found':
      return `found ${JSON.stringify([message.ticket, message.above])} ${shownRecord(message.record, rename)}`;
    case 'collect': {
      const { keys, fences, ...others } = message;
      return `${JSON.stringify([others, keys.map(({ key }) => key)])} ${shownCollected({ floor: 0, stampFloor: 0, fences }, rename)}`;
    }
    case 'ring': {
      const { now, next, choice, lost, asks } = message;
      return `ring ${shownRings({ now, next, step: 0, choice, lost, standing: 'member' }, rename)} ${asks}`;
    }
    case 'move':
      return `move ${JSON.stringify([message.ticket, message.key])} ${shownRecord(message.record, rename)}`;
    default:
      return JSON.stringify(message);
  }
}

/** Returns the fingerprint of the state that these log records recover to, regardless of their history. */
export function fingerprintRecords(
  records: readonly StoredRecord[],
  rename: Rename = asItIs,
  codec: VersionedCodec = CODEC,
): string {
  const { identity, mark, memory, collected, rings, kept } = replay(records, codec);
  const whose = identity === null ? '' : JSON.stringify([{ ...identity, id: rename(identity.id) }, `${mark}`, memory]);
  const all = Array.from(
    kept.values(),
    ({ home, key, record }) =>
      `${home === null ? '' : rename(home)} ${JSON.stringify(key)} ${shownRecord(record, rename)}`,
  );
  return [
    whose,
    rings === null ? '' : shownRings(rings, rename),
    shownCollected(collected, rename),
    ...all.sort(),
  ].join('\n');
}

/** Returns the fingerprint of a key's record. */
export function shownRecord(record: KeyRecord | null, rename: Rename): string {
  if (record === null) return '-';
  if (record.type === 'register') {
    const { count, id, incarnation, boot, number } = record.stamp;
    return `${count}/${rename(id)}/${incarnation}.${boot}.${number}=${record.value}`;
  }
  const siblings = record.siblings.map(({ by, count, value }) => `${renamed(by, rename)}:${count}=${value}`);
  return `${shownDots(record.seen, rename)} {${siblings.join(' ')}}`;
}

/** Returns the fingerprint of the tombstone collection state. */
export const shownCollected = ({ floor, stampFloor, fences }: GcState, rename: Rename): string =>
  JSON.stringify([floor, stampFloor, fences.map(({ id, upTo }) => [rename(id), upTo])]);

/**
 * Returns the fingerprint of a node's rings. It omits hashes, so that rings that differ only by renaming nodes are
 * equal.
 */
export function shownRings({ now, next, step, choice, lost, standing }: Rings<RingPlan>, rename: Rename): string {
  // The first ring comes from the configuration, and is the same in all states.
  const shown = (ring: RingPlan | null) =>
    ring?.version === 1 ? 1 : ring && [ring.version, ring.members.map(({ id, ...more }) => [rename(id), more]).sort()];
  return JSON.stringify([shown(now), shown(next), step, choice, lost.map(rename).sort(), standing]);
}

const shownDots = (dots: readonly Dot[], rename: Rename): string =>
  dots.map(({ by, count }) => `${renamed(by, rename)}:${count}`).join();
