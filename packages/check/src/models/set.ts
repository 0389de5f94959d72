import { ILLEGAL, type Model, same, textOf } from '../model.ts';

/** The state of the {@link set} model: its members as sorted canonical strings. */
export type Members = readonly string[];

/** A set with `add`, `remove`, `contains` (returns a boolean) and `read` (returns all members in any order). */
export const set: Model<Members> = {
  name: 'set',
  init: [],
  step(state, { f, input, output }) {
    const value = textOf(input);
    switch (f) {
      case 'add':
        return state.includes(value) ? state : [...state, value].sort();
      case 'remove':
        return state.filter((each) => each !== value);
      case 'contains':
        return output === undefined || output === state.includes(value) ? state : ILLEGAL;
      case 'read':
        if (output === undefined) return state;
        if (!Array.isArray(output)) throw new RangeError('the result of "read" on a set must be an array');
        return same(output.map(textOf).sort(), state) ? state : ILLEGAL;
      default:
        throw new RangeError(`the set model has no operation "${f}"`);
    }
  },
  isRead: ({ f }) => f === 'contains' || f === 'read',
};
