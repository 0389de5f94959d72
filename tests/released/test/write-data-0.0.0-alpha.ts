/**
 * Writes the data directories of release 0.0.0-alpha, then kills itself without closing them:
 *
 *     FOLDER/log           a compacted write-ahead log with a snapshot
 *     FOLDER/n1, n2, n3    a Raft cluster with a session, a snapshot and entries after the snapshot
 *
 * `make.ts` runs this program in a checkout of that release.
 */
import { join } from 'node:path';
import { encodeCommand, withSessions } from '@dsys/raft';
import { RaftNode } from '@dsys/raft/driver';
import { memoryNetwork } from '@dsys/transport';
import { openLog } from '@dsys/wal/file';
import { encode, Store } from './vectors/.programs/0.0.0-alpha/examples/http-kv/store.js';

const folder = process.argv[2]!;
const text = (line: string): Uint8Array => new TextEncoder().encode(line);

await writeLog();
await writeCluster();
process.kill(process.pid, 'SIGKILL');

/** Opens the log twice, so it has two boots. Compaction drops records 1 to 39 and writes record 40. */
async function writeLog(): Promise<void> {
  const options = { segmentBytes: 16 << 10 };
  const first = await openLog(join(folder, 'log'), options);
  for await (const _ of first.load());
  for (let i = 1; i <= 39; i++) await first.append([text(`record ${i}`.padEnd(500, '.'))]);
  await first.close();
  const second = await openLog(join(folder, 'log'), options);
  for await (const _ of second.load());
  const snapshot = await second.snapshots.create('state');
  await snapshot.write(text('what the first 39 records came to'));
  await snapshot.finish();
  await second.compact(40, [text('carried')]);
  for (let i = 41; i <= 60; i++) await second.append([text(`record ${i}`)]);
}

/** A session submits 1 + 2 + … + 100, each command twice. `last` is written after the snapshot. */
async function writeCluster(): Promise<void> {
  const ids = ['n1', 'n2', 'n3'];
  const network = memoryNetwork();
  const members = ids.map((id, i) => ({ id, address: `127.0.0.1:${7001 + i}` }));
  const nodes = await Promise.all(
    ids.map(async (id) => {
      const storage = await openLog(join(folder, id), { segmentBytes: 16 << 10 });
      const parts = { cluster: 'released', id, transport: network.join(id), storage, commandBytes: 1000 };
      return RaftNode.bootstrap({ ...parts, members, stateMachine: withSessions(new Store()) });
    }),
  );
  const leader = await until(() => nodes.find((node) => node.status().role === 'leader' && node.health().ready));
  const opened = await leader.openSession();
  if (opened.outcome !== 'opened') throw new Error(opened.outcome);
  const { session } = opened.session;
  for (let value = 1; value <= 100; value++) {
    const payload = encode({ op: 'add', key: 'total', value });
    const command = encodeCommand({ type: 'command', session, sequence: value, firstUnanswered: value, payload });
    for (let times = 0; times < 2; times++) await propose(command);
  }
  for (const node of nodes) {
    const taken = new Promise((resolve) => node.on('snapshot', resolve));
    node.takeSnapshot();
    await taken;
  }
  await propose(encode({ op: 'put', key: 'last', value: 7 }));
  const { commitIndex } = leader.status();
  await until(() => nodes.every((node) => node.status().appliedIndex >= commitIndex));

  async function propose(command: Uint8Array): Promise<void> {
    const { outcome } = await leader.propose(command);
    if (outcome !== 'applied') throw new Error(outcome);
  }
}

async function until<T>(check: () => T | undefined | false): Promise<T> {
  for (;;) {
    const result = check();
    if (result) return result;
    await new Promise((resolve) => setTimeout(resolve, 10));
  }
}
