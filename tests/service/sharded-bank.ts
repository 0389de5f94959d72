/** The definitions of the shard tests. They are outside `test/`, so that their inferred types are checked. */
import { defineSharded, type ShardedClient } from '@dsys/raft/shards';

/** With two shards, `ada`, `cy` and `hal` are on shard 0, and `bob`, `dan` and `eve` on shard 1. */
export const bank = defineSharded({
  initial: () => ({ balance: 0 }),
  commands: {
    deposit(accounts, amount: number) {
      for (const account of accounts) account.balance += amount;
      return accounts[0].balance;
    },
    transfer([from, to], amount: number) {
      from.balance -= amount;
      to.balance += amount;
      if (from.balance < 0) throw Object.assign(new RangeError('insufficient funds'), { code: 'overdrawn' });
    },
    remove(accounts) {
      for (const account of accounts) this.delete(account);
      return this.keys;
    },
  },
  queries: { balances: (accounts) => accounts.map(({ balance }) => balance) },
});

/** The next release. Its migration throws for a balance of 13. */
export const bankInCents = defineSharded({
  stateVersion: 2,
  previous: bank,
  migrate({ balance }, key) {
    if (balance === 13) throw new Error(`cannot convert ${key}`);
    return { cents: 100 * balance };
  },
  discards: { 2: ['state.balance'] },
  initial: () => ({ cents: 0 }),
  commands: {
    transfer([from, to], amount: number) {
      from.cents -= 100 * amount;
      to.cents += 100 * amount;
    },
  },
  queries: { balances: (accounts) => accounts.map(({ cents }) => cents / 100) },
});

type BankCalls = ReturnType<ShardedClient<typeof bank>['at']>;
true satisfies BankCalls['deposit'] extends (amount: number) => Promise<number> ? true : false;
true satisfies BankCalls['balances'] extends () => Promise<number[]> ? true : false;
false satisfies BankCalls['transfer'] extends (amount: string) => unknown ? true : false;
