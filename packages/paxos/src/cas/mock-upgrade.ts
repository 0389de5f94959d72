/** Registers as two releases keep them: see `../upgrade-testing.ts`. */
import { NEXT_VERSION, toVersion, toVersion1 } from '@dsys/codec/upgrade-testing';
import type { Protocol } from '@dsys/core';
import { CAS_SPELLING, type CasSpelling } from './codec/versioned-codec.js';
import type { CasGroup } from './group.js';
import { casPaxos, casPaxosOf } from './protocol.js';
import type { CasTypes } from './types.js';

const NEXT: CasSpelling = {
  highest: NEXT_VERSION,
  encodeMessage: (of, message) => toVersion(message.version, CAS_SPELLING.encodeMessage(of, message)),
  decodeMessage(of, bytes) {
    if (bytes[0] !== NEXT_VERSION) return CAS_SPELLING.decodeMessage(of, bytes);
    return { ...CAS_SPELLING.decodeMessage(of, toVersion1(bytes)), version: NEXT_VERSION };
  },
  encodeRecords: (records) => CAS_SPELLING.encodeRecords(records).map((bytes) => toVersion(records[0]!.version, bytes)),
  decodeRecords(bytes) {
    if (bytes[0] !== NEXT_VERSION) return CAS_SPELLING.decodeRecords(bytes);
    return CAS_SPELLING.decodeRecords(toVersion1(bytes)).map((record) => ({ ...record, version: NEXT_VERSION }));
  },
};

/** The same registers as two releases keep them. */
export interface MockCasUpgrade {
  /** This release. */
  readonly older: Protocol<CasTypes>;
  /** The next release, which reads the bytes of both. */
  readonly newer: Protocol<CasTypes>;
}

/**
 * Both releases, for `software` of a system, as `mockUpgrade` has them for a single decision: each node can be started as either, as far as its
 * disk allows (`needsNewer`). Throws as `casPaxos`.
 */
export function mockCasUpgrade(of: CasGroup): MockCasUpgrade {
  const older = casPaxos(of);
  // A frame of version 2 says nothing to the older release.
  const decodeMessage: typeof older.decodeMessage = (bytes) =>
    bytes[0] === NEXT_VERSION ? { parts: [] } : older.decodeMessage(bytes);
  return { older: { ...older, decodeMessage }, newer: casPaxosOf(of, NEXT) };
}
