/** Recovery errors that the Paxos variants share. */
import { BrandedError } from '@dsys/codec';
import type { Identity } from '@dsys/core';

/** The storage contains records in a format that only a newer release can read. */
export class NewerDisk extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/paxos NewerDisk';
  override readonly name: string = 'NewerDisk';
  /** A newer release has written to this storage, which is left unchanged. Start the node with that release again. */
  readonly code = 'paxos-newer-disk';
  /** Format version of the records. */
  readonly version: number;
  /** Highest format version that this release can read. */
  readonly highest: number;

  constructor(version: number, highest: number) {
    super(
      `The records on this disk use format version ${version}, but this release reads only up to version ${highest}. Nothing was changed: start the newer release again.`,
    );
    this.version = version;
    this.highest = highest;
  }
}

/** The storage was initialized with different acceptors or quorums. */
export class QuorumConfigMismatch extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/paxos QuorumConfigMismatch';
  override readonly name: string = 'QuorumConfigMismatch';
  /**
   * The acceptors or quorums differ from the stored ones, and cannot change. Start the node with the original values.
   */
  readonly code = 'other-quorums';

  constructor({ cluster, id }: Identity) {
    super(
      `Node ${id} initialized ${JSON.stringify(cluster)} with other acceptors or quorums, and these options cannot change. Start the node with the original values.`,
    );
  }
}
