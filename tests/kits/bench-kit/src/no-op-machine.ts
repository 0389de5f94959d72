const EMPTY = new Uint8Array(0);

/** A state machine that discards its commands, so that a benchmark measures only the protocol. */
export const noOpMachine = {
  apply: (entries: readonly unknown[]): Uint8Array[] => entries.map(() => EMPTY),
  async *snapshot(): AsyncGenerator<Uint8Array> {},
  async restore(): Promise<void> {},
};
