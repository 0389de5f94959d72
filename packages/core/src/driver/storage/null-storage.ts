/**
 * Placeholders for a node without storage or a state machine. If the core uses one anyway, the node stops with
 * `MissingPart`, so that a write can never appear durable when it is not.
 */
import { BrandedError } from '@dsys/codec';
import type { Storage, StorageStatus } from '@dsys/wal';
import type { StateMachine } from '../../protocol/state-machine.ts';

/** The core used storage or a state machine, but the node was started without one. */
export class MissingPart extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/core MissingPart';
  override readonly name: string = 'MissingPart';
  /**
   * The core needs a part that the node was not given. Start the node with the storage or state machine that the
   * message names.
   */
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

/** Storage that is always empty, so every start is a first start. */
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
    // There are no records.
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

/** A state machine that throws on every call. */
export const NO_STATE_MACHINE: StateMachine = {
  apply: refuse('applies entries'),
  snapshot: refuse('takes a snapshot'),
  restore: refuse('installs a snapshot'),
};
