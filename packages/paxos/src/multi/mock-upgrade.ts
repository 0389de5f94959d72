/** A mock next release of Multi-Paxos for upgrade tests. */
import { NEXT_VERSION, toVersion, toVersion1 } from '@dsys/codec/upgrade-testing';
import type { Protocol } from '@dsys/core';
import { LOG_CODEC, type LogCodec } from './codec/versioned-codec.js';
import type { MultiPaxosGroup } from './group.js';
import type { LogMessage } from './message.js';
import { multiPaxos, multiPaxosOf } from './protocol.js';
import type { MultiPaxosTypes } from './types.js';

const NEXT: LogCodec = {
  highest: NEXT_VERSION,
  encodeMessage: (of, message) => toVersion(message.version, LOG_CODEC.encodeMessage(of, message)),
  decodeMessage(of, bytes) {
    if (bytes[0] !== NEXT_VERSION) return LOG_CODEC.decodeMessage(of, bytes);
    return { ...LOG_CODEC.decodeMessage(of, toVersion1(bytes)), version: NEXT_VERSION };
  },
  // A record with many votes can be split into several.
  encodeRecords: (records) =>
    records.flatMap((record) => LOG_CODEC.encodeRecords([record]).map((bytes) => toVersion(record.version, bytes))),
  decodeRecord(bytes) {
    if (bytes[0] !== NEXT_VERSION) return LOG_CODEC.decodeRecord(bytes);
    return { ...LOG_CODEC.decodeRecord(toVersion1(bytes)), version: NEXT_VERSION };
  },
};

/** Multi-Paxos in this release and in a mock next release. */
export interface MockLogUpgrade {
  /** This release. */
  readonly older: Protocol<MultiPaxosTypes>;
  /** The mock next release, which reads both format versions. */
  readonly newer: Protocol<MultiPaxosTypes>;
}

const BALLOT = { round: 1, incarnation: 1, boot: 1, id: 'nobody' };
/** A no-op message: it rejects a ballot that no node has started. */
const NOTHING: LogMessage = { mark: 0, disk: 1, type: 'refused', ballot: BALLOT, promised: BALLOT };

/**
 * Like {@link mockUpgrade}, for Multi-Paxos. Throws like `multiPaxos`.
 *
 * @example
 * ```ts
 * import { mockLogUpgrade } from '@dsys/paxos/upgrade-testing';
 *
 * const { older, newer } = mockLogUpgrade({ cluster: 'visits', members: [{ id: 'n1' }, { id: 'n2' }, { id: 'n3' }] });
 * ```
 */
export function mockLogUpgrade(of: MultiPaxosGroup): MockLogUpgrade {
  const older = multiPaxos(of);
  return {
    older: { ...older, decodeMessage: (bytes) => (bytes[0] === NEXT_VERSION ? NOTHING : older.decodeMessage(bytes)) },
    newer: multiPaxosOf(of, NEXT),
  };
}
