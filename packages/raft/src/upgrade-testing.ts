/**
 * Rehearses an upgrade before there is one. A made-up next release reads and writes version 1 as this one does, and a
 * version 2 of its own. It is for worlds of `@dsys/sim`, tests and demos; a node in service has no use for it. Version
 * 2 has one more field in each message, and a record of another kind for term and vote:
 *
 *     message    as in version 1 │ check: the sum of all bytes before
 *     record     as in version 1, but for kind 7 `ballot`: what `hardState` says, backwards
 *
 * @module
 */
import { ByteReader } from '@dsys/codec';
import { toVersion, toVersion1 } from '@dsys/codec/upgrade-testing';
import type { Protocol } from '@dsys/core';
import type { StoredRecord } from '@dsys/wal';
import { SPELLING, type Spelling } from './codec/versioned-codec.js';
import type { RaftMessage } from './message.js';
import type { RaftGroup } from './options.js';
import { raft, raftOf } from './protocol.js';
import type { RaftRecord } from './record.js';
import { checkRecords, NewerDisk, replay } from './replay.js';
import type { RaftTypes } from './types.js';

const HARD_STATE = 2;
const BALLOT = 7;

const NEXT: Spelling = {
  highest: 2,
  encodeMessage: (group, message) => toVersion(message.version, SPELLING.encodeMessage(group, message)),
  decodeMessage(group, bytes): RaftMessage {
    if (bytes[0] !== 2) return SPELLING.decodeMessage(group, bytes);
    return { ...SPELLING.decodeMessage(group, toVersion1(bytes)), version: 2 };
  },
  encodeRecords: (records) => records.flatMap(encodeRecord),
  decodeRecord(bytes): RaftRecord {
    if (bytes[0] !== 2) return SPELLING.decodeRecord(bytes);
    const first = bytes.slice();
    first[0] = 1;
    if (first[1] === BALLOT) {
      first[1] = HARD_STATE;
      first.subarray(2).reverse();
    } else if (first[1] === HARD_STATE) throw new ByteReader(bytes).invalid('kind', 'another than 2', HARD_STATE);
    return { ...SPELLING.decodeRecord(first), version: 2 };
  },
};

function encodeRecord(record: RaftRecord): Uint8Array[] {
  const encoded = SPELLING.encodeRecords([record]);
  if (record.version !== 2) return encoded;
  return encoded.map((bytes) => {
    const next = bytes.slice();
    next[0] = 2;
    if (next[1] === HARD_STATE) {
      next[1] = BALLOT;
      next.subarray(2).reverse();
    }
    return next;
  });
}

/** The same group as two releases run it. */
export interface MockUpgrade {
  /** This release. */
  readonly older: Protocol<RaftTypes>;
  /** The next release, which reads the bytes of both. */
  readonly newer: Protocol<RaftTypes>;
}

/** A message without effect: its incarnation is that of no member's disk. */
const NOTHING: RaftMessage = { type: 'preVoteResult', term: 0, incarnation: 0, granted: false };

/**
 * Both releases, for `software` of a system: each node can be started as either, as far as its disk allows
 * (`needsNewer`). No connection outlives a restart, but a frame of a simulated world does. The older release ignores a
 * frame of version 2 that was on its way to the newer one. Throws as `raft`.
 */
export function mockUpgrade(of: RaftGroup): MockUpgrade {
  const older = raft(of);
  return {
    older: { ...older, decodeMessage: (bytes) => (bytes[0] === 2 ? NOTHING : older.decodeMessage(bytes)) },
    newer: raftOf(of, NEXT),
  };
}

/**
 * Whether the older release refuses this disk: it has records that only the newer one reads, or its node has promised
 * to read them.
 */
export function needsNewer(records: readonly StoredRecord[]): boolean {
  checkRecords('records', records);
  try {
    replay(records, true);
    return false;
  } catch (error) {
    if (error instanceof NewerDisk) return true;
    throw error;
  }
}
