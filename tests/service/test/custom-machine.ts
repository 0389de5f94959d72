/** Returns the options of a member whose custom state machine has these methods, and otherwise does nothing. */
export const customMachine = (methods: object = {}) => ({
  state: undefined,
  commands: undefined,
  queries: undefined,
  stateMachine: {
    apply: (entries) => entries.map(() => new Uint8Array(0)),
    async *snapshot() {},
    async restore() {},
    ...methods,
  },
});
