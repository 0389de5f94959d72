/**
 * Two customers withdraw the same balance of 100 on opposite sides of a partition. Raft replicates the account, so only
 * the majority side pays. The call on the minority side is retried until the partition heals, and is applied once.
 *
 * The three branches run in one process. To deploy them, pass the same `state` and `commands` to `replicate()`.
 *
 *     node services/bank-balance.ts
 */
import { testCluster } from '@dsys/raft/service-testing';

const bank = await testCluster({
  strict: true,
  members: ['berlin', 'paris', 'rome'],
  state: { balance: 100 },
  commands: {
    withdraw(account, amount: number) {
      if (amount > account.balance) return 'refused';
      account.balance -= amount;
      return 'paid';
    },
  },
  queries: { balance: (account) => account.balance },
});
const [berlin, paris] = [bank.member('berlin'), bank.member('paris')];

bank.partition('berlin');
const inBerlin = berlin.call.withdraw(100);
console.log(`Paris, with the majority: ${await paris.call.withdraw(100)}`);
console.log(`Berlin is cut off, and a stale read still shows ${await berlin.with({ stale: true }).query.balance()}`);

bank.heal();
console.log(`Berlin, after the partition: ${await inBerlin}`);
console.log(`balance: ${await berlin.query.balance()}`);
await bank.close();
