/** The latest release and the current code give each other's disks large incarnations, in a Multi-Paxos service after slot 2^32. */

import { memoryNetwork } from '@dsys/transport';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { expect, onTestFinished, test } from 'vitest';
import { apis, type Version } from './apis.ts';
import { NO_TIMEOUT_MS, THREE, until } from './clusters-0.0.0-beta.ts';
import { FIRST_LARGE_SLOT, LIST, restoreAt, upTo } from './clusters-0.8.0.ts';
import { RELEASED_LEVEL } from './releases.ts';

/** A Multi-Paxos service on memory disks. */
function clusterOn(disks: Map<string, MemoryDisk>, name = 'old') {
  const network = memoryNetwork();
  const members = new Map<string, Awaited<ReturnType<typeof start>>>();
  const stopping = new AbortController();
  let fail!: (error: Error) => void;
  /** Rejects when a member stops by itself. */
  const failure = new Promise<never>((_, reject) => (fail = reject));

  async function start(id: string, version: Version, listed = [...new Set([...THREE, id])]) {
    await stop(id);
    if (!disks.has(id)) disks.set(id, new MemoryDisk());
    const member = await apis[version].replicateOnPaxos({
      ...LIST,
      name,
      id,
      members: listed,
      transport: network.join(id),
      storage: openMemory(disks.get(id)),
      create: 'if-all-empty',
      replaceDisk: true,
      maxFormatLevel: RELEASED_LEVEL,
      timeoutMs: NO_TIMEOUT_MS,
      signal: stopping.signal,
      log: () => undefined,
    });
    member.on('closed', ({ error }) => error && fail(error));
    members.set(id, member);
    return member;
  }

  async function stop(id: string) {
    await members.get(id)?.close();
    members.delete(id);
  }

  async function close() {
    await Promise.all([...members.keys()].map(stop));
    stopping.abort();
  }

  return { failure, start, close };
}

/** Returns the disk of n1, restored from a backup of the release whose index is moved to `index`. */
async function oldDisk(index: number): Promise<MemoryDisk> {
  const young = clusterOn(new Map(), 'young');
  const { bytes } = await (await young.start('n1', 'released', ['n1'])).node.backup();
  const disk = new MemoryDisk();
  await restoreAt(index, bytes, openMemory(disk), { cluster: 'old', member: { id: 'n1', address: 'n1' } });
  await young.close();
  return disk;
}

test.each([
  ['current', 'released'],
  ['released', 'current'],
] as const)('a leader that is %s adds members that are %s, whose disks then change versions', async (own, other) => {
  const cluster = clusterOn(new Map([['n1', await oldDisk(2 ** 32)]]));
  onTestFinished(cluster.close);

  async function run(): Promise<void> {
    const n1 = await cluster.start('n1', own, ['n1']);
    for (const [i, id] of ['n2', 'n3'].entries()) {
      await n1.members.add(id, id);
      await (await cluster.start(id, other)).call.push(i);
    }
    await until(() => n1.node.status().members!.voters.length === 3);
    const { voters } = n1.node.status().members!;
    expect(voters.map(({ incarnation }) => incarnation >= FIRST_LARGE_SLOT)).toEqual([false, true, true]);

    for (const [i, id] of THREE.entries()) {
      const member = await cluster.start(id, id === 'n1' ? other : own);
      await member.call.push(2 + i);
      expect(await member.read(({ items }) => items), id).toEqual(upTo(3 + i));
      expect(member.node.status().members!.voters, id).toEqual(voters);
    }
  }

  await Promise.race([run(), cluster.failure]);
});
