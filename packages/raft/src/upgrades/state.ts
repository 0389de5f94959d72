/** The state of format version negotiation, which allows rolling upgrades. */
import type { VersionAt } from './version.ts';

/** The fields of a node's state for format versions. */
export interface VersionFields {
  /** @internal The format version from the snapshot or the start of the log, followed by the versions in the log. */
  versions: readonly VersionAt[];
  /** @internal The last of `versions`. */
  version: VersionAt;
  /** @internal The highest format version that this release reads. */
  readonly highestVersion: number;
  /** @internal The format version that this node announces: the lower of `highestVersion` and `maxVersion`. */
  readonly announcedVersion: number;
  /** @internal A format version that the leader requires and this release cannot read, or 0. */
  unsupportedVersion: number;
}
