// Adds the names on its command line, and prints the guest list.
import { connect } from '@dsys/raft/service';

const { env } = process;
const client = await connect({
  name: env.CLUSTER,
  members: Object.fromEntries(env.MEMBERS.split(',').map((member) => member.split('='))),
  secret: env.CLIENT_SECRET,
});
for (const name of process.argv.slice(2)) await client.call.add(name);
console.log((await client.query.list()).join('\n'));
await client.close();
