/** Raft's codes for the refusals that all nodes with a log share: see `errors.ts` of `@dsys/core/driver`. */
import { AlreadyBegun as BaseAlreadyInitialized, NotBegun as BaseNotInitialized } from '@dsys/core/driver';

/** `bootstrap` or `join` was given a disk on which this node has begun before. */
export class AlreadyInitialized extends BaseAlreadyInitialized {
  override readonly code = 'raft-already-begun';

  constructor(id: string) {
    super(id, 'RaftNode');
  }
}

/** `restart` was given a disk on which no node has begun: an empty one, or one whose first write a crash cut short. */
export class NotInitialized extends BaseNotInitialized {
  override readonly code = 'raft-not-begun';

  constructor(id: string) {
    super(id, 'RaftNode');
  }
}
