/** A sharded bank whose accounts also hold lists, so that one history serves both the total and the transaction checker. */
import type { ListStep } from '@dsys/chaos';
import { defineSharded } from '@dsys/raft/shards';

export const bank = defineSharded({
  initial: () => ({ balance: 0, list: [] as number[] }),
  commands: {
    /** Runs step `i` on account `i`. With each append, that account pays the first one, so the total stays zero. */
    transact: (accounts, steps: readonly ListStep[]) =>
      steps.map((step, i) => {
        const account = accounts[i]!;
        if (step.f === 'read') return [...account.list];
        account.list.push(step.element);
        account.balance -= step.element;
        accounts[0].balance += step.element;
        return null;
      }),
    /** Appends a new ID to each account, and returns it. */
    stamp(accounts) {
      for (const { list } of accounts) list.push(this.index);
      return this.index;
    },
  },
  queries: { lists: (accounts) => accounts.map(({ list }) => list) },
});
