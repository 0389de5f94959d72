/** A mock next release of CASPaxos for upgrade tests. */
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

/** CASPaxos in this release and in a mock next release. */
export interface MockCasUpgrade {
  /** This release. */
  readonly older: Protocol<CasTypes>;
  /** The mock next release, which reads both format versions. */
  readonly newer: Protocol<CasTypes>;
}

/**
 * Like {@link mockUpgrade}, for CASPaxos. Throws like `casPaxos`.
 *
 * @example
 * ```ts
 * import { mockCasUpgrade } from '@dsys/paxos/upgrade-testing';
 *
 * const { older, newer } = mockCasUpgrade({ cluster: 'flags', members: [{ id: 'n1' }, { id: 'n2' }, { id: 'n3' }] });
 * ```
 */
export function mockCasUpgrade(of: CasGroup): MockCasUpgrade {
  const older = casPaxos(of);
  // The older release decodes a version 2 frame as an empty message.
  const decodeMessage: typeof older.decodeMessage = (bytes) =>
    bytes[0] === NEXT_VERSION ? { parts: [] } : older.decodeMessage(bytes);
  return { older: { ...older, decodeMessage }, newer: casPaxosOf(of, NEXT) };
}
