/**
 * Rehearses an upgrade before there is one. A made-up next release reads and writes version 1 as this one does, and a version 2 of its own:
 * each message and record has one byte more, the sum of those before. It is for worlds of `@dsys/sim`, tests and demos; a node in service has
 * no use for it.
 *
 * @module
 */
import { NEXT_VERSION, toVersion, toVersion1 } from '@dsys/codec/upgrade-testing';
import type { CoreOf, Input, Output, Protocol, Rename } from '@dsys/core';
import { type QuorumCluster, resolveCluster } from './cluster.js';
import { SPELLING, type Spelling } from './codec/versioned-codec.js';
import type { QuorumCore } from './core.js';
import type { QuorumMessage } from './message.js';
import { quorumOf } from './protocol.js';
import type { QuorumTypes } from './types.js';

export { needsNewer } from '@dsys/codec/upgrade-testing';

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

/** The same store as two releases run it. */
export interface MockUpgrade {
  /** This release. */
  readonly older: Protocol<QuorumTypes>;
  /** The next release, which reads the bytes of both. */
  readonly newer: Protocol<QuorumTypes>;
}

/** Stands for a frame that this release can't read. */
const UNREAD: QuorumMessage = { type: 'want', at: { stage: 0, mark: 0n }, keys: [] };

/** This release in a simulated world. A node in service drops a frame that it can't read; in a world that is a fault, so the core drops it. */
class Older implements CoreOf<QuorumTypes> {
  private readonly core: QuorumCore;

  constructor(core: QuorumCore) {
    this.core = core;
  }

  get state(): QuorumCore['state'] {
    return this.core.state;
  }

  step(input: Input<QuorumTypes>, now: number): Output<QuorumTypes>[] {
    return input.type === 'receive' && input.message.at === UNREAD.at ? [] : this.core.step(input, now);
  }

  deadline(): number | null {
    return this.core.deadline();
  }

  clone(): this {
    return new Older(this.core.clone()) as this;
  }

  fingerprint(now: number, rename?: Rename): string {
    return this.core.fingerprint(now, rename);
  }
}

/**
 * Both releases, for `software` of a system: each node can be started as either, as far as its disk allows (`needsNewer`). Throws as
 * `quorum`.
 */
export function mockUpgrade(of: QuorumCluster): MockUpgrade {
  return resolveCluster('mockUpgrade', of, releasesOf);
}

function releasesOf(of: QuorumCluster): MockUpgrade {
  const first = quorumOf(of, SPELLING);
  return {
    older: {
      ...first,
      recover(options, recovery, records, now) {
        const { core, outputs } = first.recover(options, recovery, records, now);
        return { core: new Older(core as QuorumCore), outputs };
      },
      decodeMessage: (bytes) => (bytes[0] === NEXT_VERSION ? UNREAD : first.decodeMessage(bytes)),
    },
    newer: quorumOf(of, NEXT),
  };
}
