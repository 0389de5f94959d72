/**
 * A process of `service-cluster.ts`. Its arguments are the folder, the number of records and, for a member, its ID.
 * A member answers each input line with its status, and takes a backup first if the line is `backup`.
 */
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { buffer } from 'node:stream/consumers';
import { connect, defineService, replicate } from '@dsys/pbft/service';
import { runLoads } from './closed-loop.ts';

const [folder, count, id] = process.argv.slice(2) as [string, string, string?];
const records = Number(count);
const cluster = join(folder, 'cluster.json');
/** It brings a request to about the 256 bytes of the bare node's. */
const PADDING = new Uint8Array(232);

const accounts = defineService({
  state: new Map<string, { name: string; email: string; balance: number }>(),
  commands: { credit: (users, user: string, _padding: Uint8Array) => ++users.get(user)!.balance },
});

if (id === undefined) {
  let next = 0;
  await runLoads(async (name) => {
    const db = await connect<typeof accounts>({ cluster, dir: join(folder, name) });
    return () => db.call.credit(`user-${next++ % records}`, PADDING).then(Boolean, () => false);
  });
} else {
  for (let i = 0; i < records; i++)
    accounts.state.set(`user-${i}`, { name: `Name ${i}`, email: `u${i}@example.org`, balance: 0 });
  const { node } = await replicate({
    ...{ ...accounts, cluster, dir: join(folder, id), log: () => undefined },
    accept: (_caller, _name, [user]) => typeof user === 'string',
  });
  accounts.state.clear();
  console.log(`ready\nview ${node.view}`);
  node.on('viewChange', ({ view }) => console.log(`view ${view}`));
  setInterval(() => console.log(`checkpoints ${node.status().stable / node.configuration().checkpointSlots}`), 500);
  for await (const line of createInterface(process.stdin)) {
    if (line === 'backup') {
      const backup = await node.backup();
      if (backup.outcome !== 'backed-up') throw new Error(`the backup is ${backup.outcome}`);
      await buffer(backup.bytes);
    }
    console.log(JSON.stringify(node.status()));
  }
  process.exit();
}
