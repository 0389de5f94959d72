/**
 * Format version negotiation:
 *
 *     accepted { reads: 2 } ──► leader: all members read 2 ──► accept { readable: 2 } ──► all nodes send and write 2
 *
 * Until then, any node can roll back. Heartbeats, `prepare` and `refused` always use version 1, so a node that has
 * rolled back can decode them and advertise its version in the response.
 */
import { FIRST_VERSION, stampOutputs } from '@dsys/core/format';
import type { LogMessage } from '../message.ts';
import type { LogState, Outputs } from '../state.ts';

/** The fields of a node's state for format versions. */
export interface VersionFields {
  /** The highest format version that this release reads. */
  readonly highestVersion: number;
  /** The highest format version that all members read, according to the leader. */
  clusterVersion: number;
  /** The highest format version that the latest candidate reads. */
  candidateVersion: number;
}

/** The highest version that all members read, as far as this node knows. */
export function readableVersion({ leading, highestVersion, clusterVersion }: LogState): number {
  if (leading === null) return clusterVersion;
  let all = highestVersion;
  for (const { reads } of leading.peers.values()) all = Math.min(all, reads);
  return Math.max(all, FIRST_VERSION);
}

/**
 * Stamps a step's messages and records with the negotiated version. A no-op if this release supports only version 1.
 */
export function applyWriteVersion(s: LogState, out: Outputs): void {
  if (s.highestVersion === FIRST_VERSION) return;
  const version = Math.min(s.highestVersion, readableVersion(s));
  if (version === FIRST_VERSION) return;
  stampOutputs(out, version, (message) => (isOpening(message) ? {} : { version: versionOf(message, version, s) }));
}

const isOpening = (message: LogMessage): boolean =>
  message.type === 'prepare' ||
  message.type === 'refused' ||
  (message.type === 'accept' && message.entries.length === 0);

/** A candidate may have rolled back since the last leader negotiated the version. */
const versionOf = ({ type }: LogMessage, version: number, { candidateVersion }: LogState): number =>
  type === 'promise' || type === 'behind' ? Math.min(version, candidateVersion) : version;
