/** Serves a store at the given address in two workers of `node:cluster`, and prints the outcome of each. */
import cluster from 'node:cluster';
import { once } from 'node:events';
import { serveEtcd } from '../../../src/etcd-server.ts';
import { openKv } from '../../../src/index.ts';

if (cluster.isPrimary) {
  for (let i = 0; i < 2; i++) {
    const [outcome] = await once(cluster.fork(), 'message');
    process.stdout.write(`${outcome}\n`);
  }
  for (const worker of Object.values(cluster.workers!)) worker!.process.kill('SIGKILL');
} else {
  await serveEtcd(await openKv({ log() {} }), { listen: process.argv[2]! }).then(
    () => process.send!('listening'),
    (error) => process.send!(error.code),
  );
}
