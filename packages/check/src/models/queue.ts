import { ILLEGAL, type Model, same } from '../model.ts';

/** A FIFO queue with `enqueue` and `dequeue`. `dequeue` returns `null` if the queue is empty. */
export const queue: Model<readonly unknown[]> = {
  name: 'queue',
  init: [],
  step(state, { f, input, output }) {
    switch (f) {
      case 'enqueue':
        return [...state, input];
      case 'dequeue': {
        const [head = null, ...rest] = state;
        return output === undefined || same(output, head) ? rest : ILLEGAL;
      }
      default:
        throw new RangeError(`the queue model has no operation "${f}"`);
    }
  },
};
