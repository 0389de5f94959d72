import { backupOf, inChunks } from '@dsys/machine-kit';
import { memoryNetwork } from '@dsys/transport';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { afterEach, expect, test } from 'vitest';
import { CasRegister, restoreRegisters } from '../../src/driver/index.ts';
import { openRegisterBackup, WrongRegisterBackup } from '../../src/index.ts';
import frozen from './frozen-v1.json' with { type: 'json' };

const bytes = (text) => new TextEncoder().encode(text);
const text = ({ value }) => value && new TextDecoder().decode(value);

const running = [];
afterEach(async () => {
  for (const node of running.splice(0)) await node.close();
});

async function start(network, id, how, { storage = openMemory(), ...options }) {
  const node = await CasRegister[how]({ id, transport: network.join(id), storage, ...options });
  running.push(node);
  return node;
}

async function threeNodes() {
  const network = memoryNetwork();
  const options = { cluster: 'old', members: ['n1', 'n2', 'n3'].map((id) => ({ id })) };
  return Promise.all(options.members.map(({ id }) => start(network, id, 'bootstrap', options)));
}

test('a restored cluster has the old values, accepts changes, and migrates keys to joining nodes', {
  tags: 'extended',
}, async () => {
  const [a, b, c] = await threeNodes();
  await a.set('flag', bytes('on'));
  await b.add('hits', 3);
  await c.set('gone', bytes('old'));
  await a.delete('gone');
  for (let i = 0; i < 300; i++) await b.set(`many/${i}`, new Uint8Array(1_000).fill(i));
  const backup = await openRegisterBackup(inChunks(await backupOf([a, c]), 10_007));
  expect(backup).toMatchObject({ cluster: 'old', from: ['n1', 'n3'] });
  expect(backup.registers.size).toBe(302);

  const storage = openMemory();
  await restoreRegisters(storage, { cluster: 'new', member: { id: 'n1' } }, backup);
  const network = memoryNetwork();
  const node = await start(network, 'n1', 'restart', { cluster: 'new', storage });
  expect(text(await node.add('hits', 1))).toBe('4');
  const [, other] = await Promise.all(['n2', 'n3'].map((id) => start(network, id, 'join', { cluster: 'new' })));
  const voters = ['n1', 'n2', 'n3'].map((id) => ({ id }));
  expect(await node.changeMembers({ voters })).toMatchObject({ outcome: 'changed' });
  await running.splice(running.indexOf(node), 1)[0].close();
  expect(text(await other.get('flag'))).toBe('on');
  expect(text(await other.add('hits', 1))).toBe('5');
  expect((await other.get('gone')).value).toBe(null);
  expect((await other.get('many/77')).value).toEqual(new Uint8Array(1_000).fill(77));
});

test('a backup needs a majority and includes values chosen while one of its nodes was down', async () => {
  const nodes = await threeNodes();
  const [a, b, c] = nodes;
  await a.set('k', bytes('1'));
  const before = await backupOf([c]);
  await a.set('k', bytes('2'));
  const backup = await openRegisterBackup(inChunks(Buffer.concat([before, await backupOf([b])]), 100));
  expect(text({ value: backup.registers.get('k') })).toBe('2');
  await expect(openRegisterBackup(inChunks(await backupOf([a]), 100))).rejects.toThrow(/1 of 3 members/);
  await expect(openRegisterBackup(inChunks(await backupOf([a, a]), 100))).rejects.toThrow(/twice: n1,n1/);
});

test('a stopped node provides no backup part, because its storage may have changed since', async () => {
  const disk = new MemoryDisk();
  const options = { cluster: 'old', members: [{ id: 'n1' }] };
  const ended = await start(memoryNetwork(), 'n1', 'bootstrap', { ...options, storage: openMemory(disk) });
  await ended.set('k', bytes('1'));
  await ended.close();
  const node = await start(memoryNetwork(), 'n1', 'restart', { ...options, storage: openMemory(disk) });
  await node.set('k', bytes('2'));
  expect((await ended.backup()).outcome).toBe('unavailable');
  expect(ended.status().isVoter).toBe(false);
});

test('backup format version 1 is stable, and any truncation or corruption is rejected', async () => {
  const node = await start(memoryNetwork(), 'n1', 'bootstrap', { cluster: 'frozen', members: [{ id: 'n1' }] });
  await node.set('flag', bytes('Zürich'));
  const all = await backupOf([node]);
  expect(all.toString('hex')).toBe(frozen.backup);
  const read = (of) => openRegisterBackup(inChunks(of, 100));
  expect(text({ value: (await read(all)).registers.get('flag') })).toBe('Zürich');
  for (let length = 0; length < all.length; length++)
    await expect(read(all.subarray(0, length)), `${length} bytes`).rejects.toThrow(WrongRegisterBackup);
  for (let at = 0; at < all.length; at++) {
    const spoilt = Uint8Array.from(all);
    spoilt[at] ^= 1;
    await expect(read(spoilt), `byte ${at}`).rejects.toThrow(WrongRegisterBackup);
  }
});

test('a restore works with small log segments and long keys', async () => {
  const registers = new Map(Array.from({ length: 500 }, (_, i) => [`${i}/`.padEnd(500, 'ü'), bytes('on')]));
  const disk = new MemoryDisk({ maxRecordBytes: 1 << 17, maxAppendBytes: 1 << 18 });
  const storage = openMemory(disk);
  await restoreRegisters(
    storage,
    { cluster: 'new', member: { id: 'n1' } },
    { cluster: 'old', voters: [], from: [], registers },
  );
  const node = await start(memoryNetwork(), 'n1', 'restart', { cluster: 'new', storage });
  expect(node.status().keys).toBe(500);
});

test('a restore rejects the old cluster name and non-empty storage', async () => {
  const backup = await openRegisterBackup(inChunks(await backupOf(await threeNodes()), 100));
  const founder = { cluster: 'new', member: { id: 'n1' } };
  await expect(restoreRegisters(openMemory(), { ...founder, cluster: 'old' }, backup)).rejects.toThrow(
    /different from "old"/,
  );
  await expect(restoreRegisters(openMemory(), founder, { registers: [] })).rejects.toThrow(TypeError);
  const used = openMemory();
  await restoreRegisters(used, founder, backup);
  await expect(restoreRegisters(used, founder, backup)).rejects.toThrow(/storage must be empty/);
});
