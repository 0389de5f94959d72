/**
 * Format version negotiation. Every message advertises the highest version that its sender reads. A node sends and
 * writes a newer version only after all nodes of the instance have advertised it. Until then, any node can roll back.
 *
 * `prepare` and `learn` always use version 1. They start an exchange, so a peer that has rolled back can decode them
 * and advertise its version in the response. Any other message that such a peer cannot decode counts as lost.
 */
import { commonVersion, FIRST_VERSION, stampOutputs } from '@dsys/core/format';
import type { NodeId } from '@dsys/transport';
import type { PaxosMessage } from './message.ts';
import { type Outputs, type PaxosState, withEntry } from './state.ts';

/** The fields of a node's state for format versions. */
export interface VersionFields {
  /** The highest format version that this release reads. */
  readonly highestVersion: number;
  /** The highest format version that each peer has advertised. */
  versions: ReadonlyMap<NodeId, number>;
}

/** Records the version that a peer advertises. */
export function recordPeerVersion(s: PaxosState, from: NodeId, { reads = FIRST_VERSION }: PaxosMessage): void {
  if (s.highestVersion > FIRST_VERSION && s.versions.get(from) !== reads) {
    s.versions = withEntry(s.versions, from, reads);
  }
}

/**
 * Stamps a step's messages and records with the negotiated version. A no-op if this release supports only version 1.
 */
export function applyWriteVersion(s: PaxosState, out: Outputs): void {
  const { highestVersion: reads } = s;
  if (reads === FIRST_VERSION) return;
  const version = commonVersion(s, [...s.instance.acceptors, ...s.instance.audience]);
  stampOutputs(out, version, ({ type }) => ({
    reads,
    version: type === 'prepare' || type === 'learn' ? FIRST_VERSION : version,
  }));
}
