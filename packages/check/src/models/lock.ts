import { ILLEGAL, type Model, textOf } from '../model.ts';

/**
 * A mutex with `acquire` and `release`. The result `false` means that `acquire` failed. A release by a process that
 * does not hold the lock is illegal, so a client must keep its process ID after an `info`.
 */
export const lock: Model<string | null> = {
  name: 'lock',
  init: null,
  step(holder, { f, process, output, end }) {
    const processName = textOf(process);
    switch (f) {
      case 'acquire':
        if (output === false) return holder === null ? ILLEGAL : holder;
        if (holder === null) return processName;
        return end === Number.POSITIVE_INFINITY ? holder : ILLEGAL;
      case 'release':
        if (holder === processName) return null;
        return end === Number.POSITIVE_INFINITY ? holder : ILLEGAL;
      default:
        throw new RangeError(`the lock model has no operation "${f}"`);
    }
  },
};
