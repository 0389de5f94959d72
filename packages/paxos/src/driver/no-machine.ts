import type { StateMachine } from '@dsys/core';

/** A no-op state machine for single-decree Paxos and CASPaxos, which have no log to apply. */
export const NO_MACHINE: StateMachine = {
  apply: (entries) => entries.map(() => new Uint8Array(0)),
  async *snapshot() {
    yield* [];
  },
  restore: () => Promise.resolve(),
};
