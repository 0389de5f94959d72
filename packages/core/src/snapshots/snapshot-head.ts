import type { ReadSnapshot, RemoveSnapshot, TakeSnapshot, WriteSnapshot } from '../protocol/output.ts';

/** The metadata of a snapshot. Protocols add their own fields, such as the membership at its last entry. */
export interface SnapshotHead {
  /** The snapshot's name on this disk. Each node uses its own name for the same snapshot. */
  readonly name: string;
  /** The index of the last entry in the snapshot. */
  readonly index: number;
  /** The term of that entry. A protocol without terms uses a constant. */
  readonly term: number;
  /** The snapshot's size, in bytes. */
  readonly bytes: number;
  /** The checksum from `SnapshotInfo`, which detects accidental corruption. */
  readonly checksum: string;
  /** A cryptographic digest of the snapshot, for protocols whose senders may be Byzantine. See {@link sha256}. */
  readonly digest?: string;
}

/** The output list of a step, to which the snapshot functions append. */
export interface SnapshotOutputs {
  /** Appends an output. */
  push(output: TakeSnapshot | ReadSnapshot | WriteSnapshot | RemoveSnapshot): unknown;
}

/** Whether two snapshots have the same contents, regardless of their names. */
export const isSameSnapshot = (a: SnapshotHead, b: SnapshotHead): boolean =>
  a.index === b.index && a.term === b.term && a.bytes === b.bytes && a.checksum === b.checksum && a.digest === b.digest;
