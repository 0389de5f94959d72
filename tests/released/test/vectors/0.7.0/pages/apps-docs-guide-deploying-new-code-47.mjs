import { testCluster } from '@dsys/raft/service-testing';

const free = (account, cents) => (account.cents += cents);
const withFee = (account, cents) => (account.cents += cents - 1);
const cluster = await testCluster({ state: { cents: 0 }, commands: { deposit: free } });

const release = { commands: { deposit: [free, withFee] }, activation: 'manual' };
for (const id of ['n1', 'n2', 'n3']) await cluster.restart(id, release);
const db = cluster.member('n3');
console.log(await db.call.deposit(100)); // → 100

await db.activate();
console.log(await db.call.deposit(100)); // → 199
await cluster.close();
