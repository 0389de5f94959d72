/**
 * A mock next release for testing rolling upgrades. It supports format version 1 and a mock version 2, which appends a
 * checksum byte to every message and record. Use it in simulations, tests and demos, not in production.
 *
 * @module
 */
import type { Protocol } from '@dsys/core';
import { ignoringNextVersion, mockNextCodec } from '@dsys/core/format';
import { FAST_BALLOT } from './ballot.ts';
import { CAS_CODEC } from './cas/codec/versioned-codec.ts';
import type { CasGroup } from './cas/group.ts';
import { casPaxos, casPaxosOf } from './cas/protocol.ts';
import type { CasTypes } from './cas/types.ts';
import type { PaxosInstance } from './instance.ts';
import { LOG_CODEC } from './multi/codec/versioned-codec.ts';
import type { MultiPaxosGroup } from './multi/membership/group.ts';
import type { LogMessage } from './multi/message.ts';
import { multiPaxos, multiPaxosOf } from './multi/protocol.ts';
import type { MultiPaxosTypes } from './multi/types.ts';
import { CODEC } from './single/codec/versioned-codec.ts';
import type { PaxosMessage } from './single/message.ts';
import { paxos, paxosOf } from './single/protocol.ts';
import type { PaxosTypes } from './single/types.ts';

export { needsNewer } from '@dsys/codec/upgrade-testing';

/** Single-decree Paxos in this release and in a mock next release. */
export interface MockUpgrade {
  /** This release. */
  readonly older: Protocol<PaxosTypes>;
  /** The mock next release, which reads both format versions. */
  readonly newer: Protocol<PaxosTypes>;
}

/** A no-op message: a rejection at the fast ballot never raises a proposer's round. */
const NOTHING: PaxosMessage = { type: 'refused', ballot: FAST_BALLOT, promised: FAST_BALLOT };

/**
 * Returns two releases of single-decree Paxos for the `software` option of a simulated system. A node can start as
 * either release, unless its storage requires the newer one (`needsNewer`).
 *
 * A production node drops frames that it cannot decode, but the simulator treats them as failures. The older release
 * therefore decodes a version 2 frame as a no-op. Throws like `paxos`.
 *
 * @example
 * ```ts
 * import { mockUpgrade } from '@dsys/paxos/upgrade-testing';
 *
 * const { older, newer } = mockUpgrade({ name: 'leader', acceptors: ['n1', 'n2', 'n3'] });
 * ```
 */
export function mockUpgrade(of: PaxosInstance): MockUpgrade {
  const older = paxos(of);
  return { older: ignoringNextVersion(older, NOTHING), newer: paxosOf(of, mockNextCodec(CODEC)) };
}

/** Multi-Paxos in this release and in a mock next release. */
export interface MockLogUpgrade {
  /** This release. */
  readonly older: Protocol<MultiPaxosTypes>;
  /** The mock next release, which reads both format versions. */
  readonly newer: Protocol<MultiPaxosTypes>;
}

const BALLOT = { round: 1, incarnation: 1, boot: 1, id: 'nobody' };
/** A no-op message: it rejects a ballot that no node has started. */
const LOG_NOTHING: LogMessage = { mark: 0, disk: 1, type: 'refused', ballot: BALLOT, promised: BALLOT };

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
  return { older: ignoringNextVersion(older, LOG_NOTHING), newer: multiPaxosOf(of, mockNextCodec(LOG_CODEC)) };
}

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
  return { older: ignoringNextVersion(casPaxos(of), { parts: [] }), newer: casPaxosOf(of, mockNextCodec(CAS_CODEC)) };
}
