/** A mock next release of CASPaxos for upgrade tests. */
import { NEXT_VERSION, toVersion, toVersion1 } from '@dsys/codec/upgrade-testing';
import type { Protocol } from '@dsys/core';
import { CAS_CODEC, type CasCodec } from './codec/versioned-codec.js';
import type { CasGroup } from './group.js';
import { casPaxos, casPaxosOf } from './protocol.js';
import type { CasTypes } from './types.js';

const NEXT: CasCodec = {
  highest: NEXT_VERSION,
  encodeMessage: (of, message) => toVersion(message.version, CAS_CODEC.encodeMessage(of, message)),
  decodeMessage(of, bytes) {
    if (bytes[0] !== NEXT_VERSION) return CAS_CODEC.decodeMessage(of, bytes);
    return { ...CAS_CODEC.decodeMessage(of, toVersion1(bytes)), version: NEXT_VERSION };
  },
  encodeRecords: (records) => CAS_CODEC.encodeRecords(records).map((bytes) => toVersion(records[0]!.version, bytes)),
  decodeRecords(bytes) {
    if (bytes[0] !== NEXT_VERSION) return CAS_CODEC.decodeRecords(bytes);
    return CAS_CODEC.decodeRecords(toVersion1(bytes)).map((record) => ({ ...record, version: NEXT_VERSION }));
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
