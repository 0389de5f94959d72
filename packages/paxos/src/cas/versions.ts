/**
 * Format version negotiation. A node uses a newer version only after all members of the epoch have advertised it. Until
 * then, any node can roll back.
 *
 * `prepare` and all membership messages always use version 1. They start an exchange, so a peer that has rolled back
 * can decode them and advertise its version in the response.
 */

import { commonVersion, FIRST_VERSION, stampOutputs } from '@dsys/core/format';
import type { NodeId } from '@dsys/transport';
import type { CasMessage, CasPart } from './message.ts';
import type { CasState, Outputs } from './state.ts';

/** The fields of a node's state for format versions. */
export interface VersionFields {
  /** The highest format version that this release reads. */
  readonly highestVersion: number;
  /** The highest format version that each peer has advertised. */
  readonly versions: Map<NodeId, number>;
}

const OPENING: readonly CasPart['type'][] = ['prepare', 'greeting', 'members', 'adopted'];

/** Records the version that a peer advertises. */
export function recordPeerVersion({ highestVersion, versions }: CasState, from: NodeId, { reads }: CasMessage): void {
  if (highestVersion > FIRST_VERSION) versions.set(from, reads ?? FIRST_VERSION);
}

/**
 * Stamps a step's messages and records with the negotiated version. A no-op if this release supports only version 1.
 */
export function applyWriteVersion(s: CasState, out: Outputs): void {
  const { highestVersion: reads } = s;
  if (reads === FIRST_VERSION) return;
  const version = commonVersion(s, s.nodes);
  stampOutputs(out, version, ({ parts }) =>
    version === FIRST_VERSION || parts.some(({ type }) => OPENING.includes(type)) ? { reads } : { reads, version },
  );
}
