import type { Configuration } from '../membership/configuration.ts';
import type { Version } from '../upgrades/version.ts';

/** The metadata of a snapshot. Its data stays in the storage. */
export interface SnapshotPoint {
  /** The snapshot's name in this node's storage. Other nodes store it under different names. */
  readonly name: string;
  /** The index of the last entry that the snapshot covers. */
  readonly index: number;
  /** The term of that entry. */
  readonly term: number;
  /** The log time of that entry, in ms. */
  readonly timeMs: number;
  /** The committed configuration in effect at `index`. */
  readonly configuration: Configuration;
  /** The index of the entry that held `configuration`. */
  readonly configurationIndex: number;
  /** The format version in effect at `index`. */
  readonly version: Version;
  /** The size of the snapshot data, in bytes. */
  readonly bytes: number;
  /** The checksum of the snapshot data, as the storage computed it. */
  readonly checksum: string;
}
