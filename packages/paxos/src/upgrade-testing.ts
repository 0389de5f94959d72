/**
 * Rehearses an upgrade before there is one. A made-up next release reads and writes version 1 as this one does, and a version
 * 2 of its own: each message and record has one byte more, the sum of those before. It is for worlds of `@dsys/sim`, tests
 * and demos; a node in service has no use for it.
 *
 * @module
 */
import { NEXT_VERSION, toVersion, toVersion1 } from '@dsys/codec/upgrade-testing';
import type { Protocol } from '@dsys/core';
import { FAST_BALLOT } from './ballot.js';
import { SPELLING, type Spelling } from './codec/versioned-codec.js';
import type { PaxosInstance } from './instance.js';
import type { PaxosMessage } from './message.js';
import { paxos, paxosOf } from './protocol.js';
import type { PaxosTypes } from './types.js';

export { needsNewer } from '@dsys/codec/upgrade-testing';
export { type MockCasUpgrade, mockCasUpgrade } from './cas/mock-upgrade.js';
export { type MockLogUpgrade, mockLogUpgrade } from './multi/mock-upgrade.js';

const NEXT: Spelling = {
  highest: NEXT_VERSION,
  encodeMessage: (of, message) => toVersion(message.version, SPELLING.encodeMessage(of, message)),
  decodeMessage(of, bytes) {
    if (bytes[0] !== NEXT_VERSION) return SPELLING.decodeMessage(of, bytes);
    return { ...SPELLING.decodeMessage(of, toVersion1(bytes)), version: NEXT_VERSION };
  },
  encodeRecords: (records) => SPELLING.encodeRecords(records).map((bytes, i) => toVersion(records[i]!.version, bytes)),
  decodeRecord(bytes) {
    if (bytes[0] !== NEXT_VERSION) return SPELLING.decodeRecord(bytes);
    return { ...SPELLING.decodeRecord(toVersion1(bytes)), version: NEXT_VERSION };
  },
};

/** The same instance as two releases run it. */
export interface MockUpgrade {
  /** This release. */
  readonly older: Protocol<PaxosTypes>;
  /** The next release, which reads the bytes of both. */
  readonly newer: Protocol<PaxosTypes>;
}

/** A message without effect: nobody has to pass the fast round. */
const NOTHING: PaxosMessage = { type: 'refused', ballot: FAST_BALLOT, promised: FAST_BALLOT };

/**
 * Both releases, for `software` of a system: each node can be started as either, as far as its disk allows (`needsNewer`). A
 * node in service drops a frame that it can't read. In a simulated world that is a fault, so here the older release takes a
 * frame of version 2 for one that says nothing. Throws as `paxos`.
 */
export function mockUpgrade(of: PaxosInstance): MockUpgrade {
  const older = paxos(of);
  return {
    older: { ...older, decodeMessage: (bytes) => (bytes[0] === NEXT_VERSION ? NOTHING : older.decodeMessage(bytes)) },
    newer: paxosOf(of, NEXT),
  };
}
