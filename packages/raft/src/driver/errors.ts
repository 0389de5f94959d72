/** The startup errors from `@dsys/core/driver`, with Raft's error codes. */
import { AlreadyInitialized as BaseAlreadyInitialized, NotInitialized as BaseNotInitialized } from '@dsys/core/driver';

/** Thrown by `bootstrap` and `join` if the storage is already initialized. Its `name` is `'AlreadyBegun'`. */
export class AlreadyInitialized extends BaseAlreadyInitialized {
  override readonly code = 'raft-already-begun';

  constructor(id: string) {
    super(id, 'RaftNode');
  }
}

/** Thrown by `restart` if the storage is empty, or a crash interrupted its first write. Its `name` is `'NotBegun'`. */
export class NotInitialized extends BaseNotInitialized {
  override readonly code = 'raft-not-begun';

  constructor(id: string) {
    super(id, 'RaftNode');
  }
}
