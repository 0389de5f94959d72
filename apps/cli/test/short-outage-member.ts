/** A member for `short-outage.extended.ts`. Its releases differ only in an edit of `deposit`, which charges `fee`. */
import * as paxos from '@dsys/paxos/service';
import * as raft from '@dsys/raft/service';

const { family, fee, ...options } = JSON.parse(process.argv[2]!);
const db = await { raft, paxos }[family].replicate({
  ...options,
  state: { cents: 0 },
  commands: { deposit: (account, cents) => (account.cents += cents - fee) },
});

process.once('SIGTERM', () => db.close().then(() => process.exit(0)));
process.once('disconnect', () => process.exit(1));
process.on('message', async () => {
  process.send!({ cents: await db.read(({ cents }) => cents), isLeader: db.leader === db.id });
});
process.send!('ready');
