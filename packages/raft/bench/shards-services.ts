/** The two services of `shards.ts`: the same accounts in a plain service and in a sharded one. */
import { defineService } from '@dsys/raft/service';
import { defineSharded } from '@dsys/raft/shards';

export const plainBank = defineService({
  state: new Map<string, { cents: number }>(),
  commands: {
    deposit(accounts, key: string, cents: number) {
      const account = accounts.get(key) ?? { cents: 0 };
      account.cents += cents;
      accounts.set(key, account);
      return account.cents;
    },
  },
});

export const shardedBank = defineSharded({
  initial: () => ({ cents: 0 }),
  commands: {
    deposit: ([account], cents: number) => (account.cents += cents),
    depositToAll(accounts, cents: number) {
      for (const account of accounts) account.cents += cents;
    },
    transfer([from, to], cents: number) {
      from.cents -= cents;
      to.cents += cents;
    },
  },
});

/** The next release, for `shard-migration.ts`. */
export const shardedBankWithCurrency = defineSharded({
  stateVersion: 2,
  previous: shardedBank,
  migrate: ({ cents }) => ({ cents, currency: 'EUR' }),
  initial: () => ({ cents: 0, currency: 'EUR' }),
  commands: shardedBank.commands,
});
