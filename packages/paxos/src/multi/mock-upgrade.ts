/** A log as two releases run it: see `../upgrade-testing.ts`. */
import { NEXT_VERSION, toVersion, toVersion1 } from '@dsys/codec/upgrade-testing';
import type { Protocol } from '@dsys/core';
import { LOG_SPELLING, type LogSpelling } from './codec/versioned-codec.js';
import type { MultiPaxosGroup } from './group.js';
import type { LogMessage } from './message.js';
import { multiPaxos, multiPaxosOf } from './protocol.js';
import type { MultiPaxosTypes } from './types.js';

const NEXT: LogSpelling = {
  highest: NEXT_VERSION,
  encodeMessage: (of, message) => toVersion(message.version, LOG_SPELLING.encodeMessage(of, message)),
  decodeMessage(of, bytes) {
    if (bytes[0] !== NEXT_VERSION) return LOG_SPELLING.decodeMessage(of, bytes);
    return { ...LOG_SPELLING.decodeMessage(of, toVersion1(bytes)), version: NEXT_VERSION };
  },
  // A record of many votes becomes several.
  encodeRecords: (records) =>
    records.flatMap((record) => LOG_SPELLING.encodeRecords([record]).map((bytes) => toVersion(record.version, bytes))),
  decodeRecord(bytes) {
    if (bytes[0] !== NEXT_VERSION) return LOG_SPELLING.decodeRecord(bytes);
    return { ...LOG_SPELLING.decodeRecord(toVersion1(bytes)), version: NEXT_VERSION };
  },
};

/** The same log as two releases run it. */
export interface MockLogUpgrade {
  /** This release. */
  readonly older: Protocol<MultiPaxosTypes>;
  /** The next release, which reads the bytes of both. */
  readonly newer: Protocol<MultiPaxosTypes>;
}

const BALLOT = { round: 1, incarnation: 1, boot: 1, id: 'nobody' };
/** A message without effect: nobody has begun that ballot. */
const NOTHING: LogMessage = { mark: 0, disk: 1, type: 'refused', ballot: BALLOT, promised: BALLOT };

/**
 * Both releases, for `software` of a system, as `mockUpgrade` has them for a single decision: each node can be started as either, as
 * far as its disk allows (`needsNewer`). Throws as `multiPaxos`.
 */
export function mockLogUpgrade(of: MultiPaxosGroup): MockLogUpgrade {
  const older = multiPaxos(of);
  return {
    older: { ...older, decodeMessage: (bytes) => (bytes[0] === NEXT_VERSION ? NOTHING : older.decodeMessage(bytes)) },
    newer: multiPaxosOf(of, NEXT),
  };
}
