/**
 * Stand-ins for a storage and a state machine, for a core that has no use for them. A core that uses one all the same
 * is at fault, and its node ends with `MissingPart`: nothing may look durable that is not.
 */
import type { Storage, StorageStatus } from '@dsys/wal';
import type { StateMachine } from '../state-machine.js';

/** A core has asked for a part that its node was started without. */
export class MissingPart extends Error {
  override readonly name: string = 'MissingPart';
  readonly code = 'missing-part';

  constructor(part: 'storage' | 'stateMachine', asked: string) {
    super(`the core ${asked}, and the node was started without a ${part}`);
  }
}

const reject = (asked: string) => () => Promise.reject(new MissingPart('storage', asked));

const STATUS: StorageStatus = {
  state: 'open',
  full: false,
  firstPosition: 1,
  nextPosition: 1,
  durablePosition: 0,
  recordedPosition: 0,
  pendingRecords: 0,
  flushingMs: 0,
  flushes: 0,
  segments: 0,
  spareSegments: 0,
  bytes: 0,
  tornTail: null,
  damage: null,
  failure: null,
};

/** A storage that remembers nothing, so that every start is the first. */
export const NO_STORAGE: Storage = {
  maxRecordBytes: Number.MAX_SAFE_INTEGER,
  maxAppendBytes: Number.MAX_SAFE_INTEGER,
  boot: 1,
  snapshots: {
    create: reject('writes a snapshot'),
    read() {
      throw new MissingPart('storage', 'reads a snapshot');
    },
    list: () => Promise.resolve([]),
    remove: reject('removes a snapshot'),
  },
  async *load() {
    // There is nothing.
  },
  append: reject('persists'),
  compact: reject('persists'),
  status: () => STATUS,
  close: () => Promise.resolve(),
  [Symbol.asyncDispose]: () => Promise.resolve(),
};

const refuse = (asked: string) => (): never => {
  throw new MissingPart('stateMachine', asked);
};

/** A state machine that applies nothing. */
export const NO_STATE_MACHINE: StateMachine = {
  apply: refuse('applies entries'),
  snapshot: refuse('takes a snapshot'),
  restore: refuse('installs a snapshot'),
};
