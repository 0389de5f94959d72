/** The current code recovers all data from directories that a killed process of release 0.0.0-alpha left behind. */

import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { encodeCommand, withSessions } from '@dsys/raft';
import { RaftNode } from '@dsys/raft/driver';
import { memoryNetwork } from '@dsys/transport';
import { openLog } from '@dsys/wal/file';
import { beforeEach, expect, test } from 'vitest';
import { extractCluster } from './archive.ts';
import { decode, encode, Store } from './json-store.ts';

let folder: string;
beforeEach(async ({ onTestFinished }) => {
  const { path, remove } = await mkdtempDisposable(join(tmpdir(), 'released-data-'));
  folder = path;
  onTestFinished(() => remove());
});

test('a compacted log recovers its snapshot and every record since the compaction', async () => {
  await extractCluster('0.0.0-alpha', 'log', folder);
  const log = await openLog(folder);
  const records: string[] = [];
  for await (const { position, bytes } of log.load()) records.push(`${position} ${Buffer.from(bytes)}`);
  const expected = Array.from({ length: 20 }, (_, i) => `${i + 41} record ${i + 41}`);
  expect(records).toEqual(['40 carried', ...expected]);
  expect(log.status()).toMatchObject({ damage: null, tornTail: null });
  expect(log.boot).toBe(3);
  const state: Uint8Array[] = [];
  for await (const chunk of log.snapshots.read('state')) state.push(chunk);
  expect(`${Buffer.concat(state)}`).toBe('what the first 39 records came to');
  expect(await log.append([Buffer.from('record 61')])).toEqual({ first: 61, last: 61 });
  await log.close();
});

test.each(['n1,n2,n3', 'n2,n3'])(
  'a Raft cluster restarts on %s with its state, members and sessions',
  async (running) => {
    const network = memoryNetwork();
    const stores = running.split(',').map((id) => ({ id, store: new Store() }));
    const nodes = await Promise.all(
      stores.map(async ({ id, store }) => {
        await extractCluster('0.0.0-alpha', id, join(folder, id));
        const storage = await openLog(join(folder, id), { create: 'never' });
        const parts = { cluster: 'released', id, transport: network.join(id), storage, commandBytes: 1000 };
        return RaftNode.restart({ ...parts, stateMachine: withSessions(store) });
      }),
    );
    const leader = await new Promise<RaftNode>((resolve) => {
      for (const node of nodes) {
        // Two nodes can elect a leader while the third still starts.
        if (node.status().role === 'leader') resolve(node);
        node.on('role', ({ role }) => role === 'leader' && resolve(node));
      }
    });
    for (const [i, node] of nodes.entries()) {
      while ((await node.read()).outcome !== 'readable');
      expect(stores[i]!.store.get('total')).toBe(5050);
      expect(stores[i]!.store.get('last')).toBe(7);
    }
    expect(leader.status().members.voters).toMatchObject([
      { id: 'n1', address: '127.0.0.1:7001' },
      { id: 'n2', address: '127.0.0.1:7002' },
      { id: 'n3', address: '127.0.0.1:7003' },
    ]);
    const payload = encode({ op: 'add', key: 'total', value: 1 });
    const again = { type: 'command', session: 2, sequence: 100, firstUnanswered: 100, payload } as const;
    await leader.propose(encodeCommand(again));
    expect(stores.find(({ id }) => id === leader.id)!.store.get('total')).toBe(5050);
    const fresh = await leader.propose(payload);
    expect(fresh.outcome === 'applied' && decode<number>(fresh.answer)).toBe(5051);
    await Promise.all(nodes.map((node) => node.close()));
  },
);
