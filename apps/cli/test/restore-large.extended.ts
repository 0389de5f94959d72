/** Nodes whose logs take larger records than those of `openLog` by default. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CasRegister } from '@dsys/paxos/driver';
import { QuorumNode } from '@dsys/quorum/driver';
import { memoryNetwork } from '@dsys/transport';
import { openLog } from '@dsys/wal/file';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { dsys } from './dsys.ts';

const SEGMENT_BYTES = 40 << 20;
const VALUE = new Uint8Array(4_300_000).fill(7);

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'dsys-large-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

const partsIn = async (name: string) => ({
  id: 'n1',
  transport: memoryNetwork({ maxFrameBytes: 16 << 20 }).join('n1'),
  storage: await openLog(join(folder, name), { segmentBytes: SEGMENT_BYTES, maxRecordBytes: 9 << 20 }),
});

async function restored(family: string, chunks: AsyncIterable<Uint8Array>, ...more: string[]): Promise<void> {
  const pieces: Uint8Array[] = [];
  for await (const piece of chunks) pieces.push(piece);
  const file = join(folder, 'old.backup');
  writeFileSync(file, Buffer.concat(pieces));
  const call = [family, 'restore', file, join(folder, 'new'), '--cluster', 'new', '--id', 'n1', ...more];
  // By default no log takes such a record, and the node would not start on one with smaller segments.
  expect(await dsys(call)).toMatchObject({ code: 3, err: expect.stringContaining('with --segment-bytes') });
  const { code, err } = await dsys([...call, '--segment-bytes', `${SEGMENT_BYTES}`]);
  expect([code, err]).toEqual([0, '']);
}

test('a store with large values is made from its backup, and its node starts with the log that it had', async () => {
  const cluster = { nodes: [{ id: 'n1' }], n: 1 };
  const old = await QuorumNode.bootstrap({
    ...(await partsIn('old')),
    ...cluster,
    maxValueBytes: VALUE.length,
    cluster: 'old',
  });
  await old.put('k', VALUE);
  const backup = await old.backup();
  await restored('quorum', 'bytes' in backup ? backup.bytes : (undefined as never));
  await old.close();
  const node = await QuorumNode.restart({
    ...(await partsIn('new')),
    ...cluster,
    maxValueBytes: VALUE.length,
    cluster: 'new',
  });
  const read = await node.get('k');
  await node.close();
  expect(read).toMatchObject({ outcome: 'found', values: [{ length: VALUE.length }] });
});

test('registers with large values are made from their backup, and the node starts with the log that it had', async () => {
  const old = await CasRegister.bootstrap({
    ...(await partsIn('old')),
    valueBytes: VALUE.length,
    members: [{ id: 'n1' }],
    cluster: 'old',
  });
  await old.set('k', VALUE);
  const backup = await old.backup();
  await restored('paxos', 'bytes' in backup ? backup.bytes : (undefined as never), '--address', 'n1:7000');
  await old.close();
  const node = await CasRegister.restart({ ...(await partsIn('new')), valueBytes: VALUE.length, cluster: 'new' });
  const read = await node.get('k');
  await node.close();
  expect(read).toMatchObject({ outcome: 'applied', value: { length: VALUE.length } });
});
