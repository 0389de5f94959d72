/**
 * A mock next release, for testing rolling upgrades in `@dsys/sim`, tests and demos. Do not use it in production.
 *
 * The mock release supports format version 1 and a mock version 2, which differs as follows:
 *
 *     message    as in version 1, followed by a checksum of all preceding bytes
 *     record     as in version 1, but `hardState` is replaced by kind 7, which has the same bytes reversed
 *
 * @module
 */
import { ByteReader } from '@dsys/codec';
import type { Protocol } from '@dsys/core';
import { checkRecords, ignoringNextVersion, mockNextCodec } from '@dsys/core/format';
import type { StoredRecord } from '@dsys/wal';
import { CODEC, type VersionedCodec } from '../codec/versioned-codec.ts';
import type { RaftMessage } from '../message.ts';
import type { RaftGroup } from '../options.ts';
import { raft, raftOf } from '../protocol.ts';
import type { RaftRecord } from '../storage/record.ts';
import { NewerDisk, replay } from '../storage/replay.ts';
import type { RaftTypes } from '../types.ts';

const HARD_STATE = 2;
const BALLOT = 7;

const NEXT: VersionedCodec = {
  ...mockNextCodec(CODEC),
  encodeRecords: (records) => records.flatMap(encodeRecord),
  decodeRecord(bytes): RaftRecord {
    if (bytes[0] !== 2) return CODEC.decodeRecord(bytes);
    const first = bytes.slice();
    first[0] = 1;
    if (first[1] === BALLOT) {
      first[1] = HARD_STATE;
      first.subarray(2).reverse();
    } else if (first[1] === HARD_STATE) {
      throw new ByteReader(bytes).invalid('kind', 'a kind other than 2', HARD_STATE);
    }
    return { ...CODEC.decodeRecord(first), version: 2 };
  },
};

function encodeRecord(record: RaftRecord): Uint8Array[] {
  const encoded = CODEC.encodeRecords([record]);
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

/** The protocols of two consecutive releases for the same group. */
export interface MockUpgrade {
  /** This release. */
  readonly older: Protocol<RaftTypes>;
  /** The mock next release, which reads both format versions. */
  readonly newer: Protocol<RaftTypes>;
}

/** A message that has no effect, because no member has incarnation 0. */
const NOTHING: RaftMessage = { type: 'preVoteResult', term: 0, incarnation: 0, granted: false };

/**
 * Returns this release and a mock next release, for the `software` of a simulated system. A node can be started with
 * either, unless {@link needsNewer} is true for its storage.
 *
 * In the simulator, unlike on a real connection, a frame can outlive a restart. So the older release ignores version 2
 * frames that were sent to the newer one.
 *
 * @throws RangeError or TypeError if the group is invalid.
 * @example
 * ```ts
 * import { mockUpgrade } from '@dsys/raft/upgrade-testing';
 *
 * const { older, newer } = mockUpgrade({ cluster: 'shop' });
 * const frame = older.encodeMessage({ type: 'vote', term: 2, incarnation: 1, granted: true });
 * console.log(newer.decodeMessage(frame).type); // → vote
 * ```
 */
export function mockUpgrade(of: RaftGroup): MockUpgrade {
  const older = raft(of);
  return { older: ignoringNextVersion(older, NOTHING), newer: raftOf(of, NEXT) };
}

/**
 * Returns whether the older release would reject this storage, because it has version 2 records or its node has agreed
 * to read them.
 *
 * @example
 * ```ts
 * import { needsNewer } from '@dsys/raft/upgrade-testing';
 *
 * console.log(needsNewer([])); // → false
 * ```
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
