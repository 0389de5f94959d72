/** Runs the metadata service in an in-memory cluster, and crashes its leader. `node.ts` runs it in production. */
import { CommandFailed } from '@dsys/raft/service';
import { testCluster } from '@dsys/raft/service-testing';
import { metadata } from './metadata.ts';

const cluster = await testCluster({ ...metadata, strict: true });
const { call, query } = await cluster.connect();

for (const server of ['a', 'b', 'c']) await call.addServer(server);
await call.mkdir('/logs');
await call.create('/logs/today');
await call.addChunk('/logs/today');

await cluster.crash(cluster.member('n1').leader ?? 'n1');
await call.addChunk('/logs/today');
await call.rename('/logs', '/archive');
console.log(`after the leader crashed, / contains: ${await query.list('/')}`);

const replicas = async (): Promise<string> =>
  (await query.locations('/archive/today')).map(({ servers }) => servers.join('+')).join(', ');
console.log(`chunk locations: ${await replicas()}`);
console.log(`server a fails: ${(await call.removeServer('a')).length} chunks need a new replica`);
console.log(`chunk locations: ${await replicas()}`);

await call.rename('/archive', '/archive/old').catch((error: unknown) => {
  if (!(error instanceof CommandFailed)) throw error;
  console.log(`${error.cause.code}: ${error.cause.message}`);
});
await cluster.close();
