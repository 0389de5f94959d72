/**
 * Two consecutive releases, for testing rolling upgrades in `@dsys/sim`, tests and demos: a mock of the release that had
 * only format version 1, and the current one. Do not use the mock in production.
 *
 * @module
 */
import type { CoreOf, Input, Output, Protocol, Rename } from '@dsys/core';
import { ignoringNextVersion } from '@dsys/core/format';
import { CODEC, FIRST_CODEC } from '../codec/versioned-codec.ts';
import { CLUSTER_OPTION_NAMES, type QuorumCluster } from '../configuration/cluster.ts';
import { checkOptions } from '../configuration/option-names.ts';
import type { QuorumCore } from '../core.ts';
import type { QuorumMessage } from '../message.ts';
import { quorumOf } from '../protocol.ts';
import type { QuorumTypes } from '../types.ts';

export { needsNewer } from '@dsys/codec/upgrade-testing';

/** The protocol of one cluster in two consecutive releases. */
export interface MockUpgrade {
  /** A release that reads only format version 1. */
  readonly older: Protocol<QuorumTypes>;
  /** This release, which reads both format versions. */
  readonly newer: Protocol<QuorumTypes>;
}

/** Placeholder for a frame that the older release cannot decode. */
const UNREAD: QuorumMessage = { type: 'want', at: { stage: 0, mark: 0n }, keys: [] };

/**
 * Wraps the older release for simulation. A real driver drops a frame that it cannot decode, but the simulator
 * reports it as a failure, so this core drops it instead.
 */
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
 * Returns a mock of the previous release and the current release, for the `software` of a simulated system. A node can start with
 * either one, unless its storage needs the newer release (see `needsNewer`).
 *
 * @throws RangeError or TypeError if the cluster configuration is invalid.
 * @example
 * ```ts
 * import { mockUpgrade } from '@dsys/quorum/upgrade-testing';
 *
 * const { older, newer } = mockUpgrade({ cluster: 'shop', nodes: [{ id: 'n1' }, { id: 'n2' }, { id: 'n3' }] });
 * console.log(older.name, newer.name);
 * ```
 */
export function mockUpgrade(of: QuorumCluster): MockUpgrade {
  checkOptions('mockUpgrade', of, CLUSTER_OPTION_NAMES);
  const first = quorumOf(of, FIRST_CODEC);
  return {
    older: {
      ...ignoringNextVersion(first, UNREAD),
      recover(options, recovery, records, now) {
        const { core, outputs } = first.recover(options, recovery, records, now);
        return { core: new Older(core as QuorumCore), outputs };
      },
    },
    newer: quorumOf(of, CODEC),
  };
}
