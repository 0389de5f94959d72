import { Readable } from 'node:stream';
import { openMemory } from '@dsys/wal';
import { expect, test } from 'vitest';
import { type LogSurvivor, recoverLog } from '../src/driver/index.ts';
import { multiPaxos, readLogDisk } from '../src/index.ts';
import { encodeRecords } from '../src/multi/codec/records.ts';
import { Harness } from './multi/harness.ts';

const TARGET = { cluster: 'new', member: { id: 'n9' } };

async function survivorOf(harness: Harness, id: string): Promise<LogSurvivor> {
  const { snapshots } = harness.node(id);
  const storage = openMemory(harness.stop(id));
  const records = [];
  for await (const record of storage.load()) records.push(record);
  return { records, snapshots: { read: (name) => Readable.from([snapshots.get(name)]) } };
}

test.each(['no snapshot', 'a snapshot'])(
  'recovery from a log with %s keeps the applied writes, but neither the old members nor votes after a gap',
  async (kind) => {
    const harness = new Harness();
    harness.elect('n1', ['n2']);
    harness.propose('n1', 'a');
    harness.pass(100, 1);
    if (kind === 'a snapshot') harness.takeSnapshot('n2');
    harness.changeMembers('n1', ['n1', 'n2']);
    harness.pass(200, 1);
    harness.propose('n1', 'b');
    harness.pass(100, 1);
    harness.propose('n1', 'lost');
    harness.drop();
    harness.propose('n1', 'after the gap');
    harness.deliver({ to: 'n2' });
    harness.flush('n2');

    const survivor = await survivorOf(harness, 'n2');
    const { consecutiveIndex, lastIndex, members } = readLogDisk(survivor.records);
    expect([lastIndex - consecutiveIndex, members!.voters.length]).toEqual([2, 2]);
    const storage = openMemory();
    await recoverLog(storage, TARGET, survivor);

    // The harness keeps a node's snapshots apart from its disk.
    harness.releases.set('n9', multiPaxos({ cluster: 'new' }));
    harness.join('n9');
    const node = harness.node('n9');
    for (const { name } of await storage.snapshots.list()) {
      node.snapshots.set(name, Buffer.concat(await Readable.from(storage.snapshots.read(name)).toArray()));
    }
    Object.assign(node, { disk: storage.disk });
    harness.restart('n9');
    harness.elect('n9', []);
    harness.propose('n9', 'c');
    harness.settle(['n9']);
    expect(harness.applied('n9')).toEqual(['a', 'b', 'c']);
  },
);

test('recovery rejects the old name, an empty log and a missing survivor, and writes nothing', async () => {
  const survivor = await survivorOf(new Harness(), 'n1');
  const storage = openMemory();

  await expect(recoverLog(storage, { ...TARGET, cluster: 'test' }, survivor)).rejects.toThrow('different from "test"');
  await expect(recoverLog(storage, TARGET, { ...survivor, records: [] })).rejects.toThrow('initialized node');
  await expect(recoverLog(storage, TARGET, undefined as never)).rejects.toThrow('{ records, snapshots }');
  expect(storage.status().nextPosition).toBe(1);
});

test('readLogDisk reads more slots than a call can have arguments', { tags: 'extended' }, () => {
  const ballot = { round: 1, incarnation: 1, boot: 1, id: 'n1' };
  const noop = { ballot, origin: ballot, kind: 'noop', timeMs: 0, bytes: new Uint8Array() } as const;
  const entries = Array.from({ length: 500_000 }, (_, i) => ({ ...noop, index: i + 1 }));
  const records = encodeRecords([{ type: 'votes', chosenIndex: 0, entries }]);
  expect(readLogDisk(records.map((bytes, i) => ({ bytes, position: i + 1 }))).lastIndex).toBe(500_000);
});
