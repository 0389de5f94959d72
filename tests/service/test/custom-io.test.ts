/** The options `transport`, `clientTransport` and `storage`. `tests/cluster` runs them on real networks. */
import { readRecord } from '@dsys/core/service/internal';
import { connect, replicate } from '@dsys/raft/service';
import { replicateShard } from '@dsys/raft/shards';
import { memoryNetwork } from '@dsys/transport';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { expect, test } from 'vitest';
import { bank } from '../sharded-bank.ts';
import { counter, secretOf } from './tcp-cluster.ts';

const optionsOf = (disk = new MemoryDisk()) => ({
  ...counter,
  name: 'shop',
  id: 'n1',
  members: ['n1', 'n2'],
  transport: memoryNetwork().join('n1'),
  clientTransport: memoryNetwork().join('n1'),
  storage: openMemory(disk),
});
const shared = memoryNetwork().join('n1');

test.each([
  [{ secret: secretOf('node') }, /^secret must be omitted if transport is set(?!.*node-0)/],
  [{ tls: {} }, /^tls must be omitted/],
  [{ listen: '127.0.0.1:7000' }, /^listen must be omitted/],
  [{ clientSecret: secretOf('client') }, /^clientSecret must be omitted/],
  [{ dir: 'data' }, /^dir must be omitted if storage/],
  [{ storage: undefined }, /^dir must be/],
  [{ storage: Promise.resolve() }, /^storage must be an open Storage/],
  [{ transport: Promise.resolve() }, /^transport must be an open Transport/],
  [{ transport: undefined }, /^transport must be set if clientTransport/],
  [{ transport: memoryNetwork({ maxFrameBytes: 65_536 }).join('n1') }, /^transport.maxFrameBytes must be at least/],
  [{ transport: shared, clientTransport: shared }, /clients could act as members/],
  [{ id: 'n2' }, /equal to transport.self/],
  [{ clientTransport: memoryNetwork().join('n2') }, /equal to clientTransport.self/],
  [{ members: { n1: '127.0.0.1:7000' } }, /^members must be an array/],
  [{ members: ['n1', 'n1'] }, /^members\[1\] must be different/],
  [{ random: () => 1 }, /random/],
])('invalid options %# are refused, and the resources are closed', async (change, message) => {
  const options = optionsOf();
  await expect(replicate({ ...options, ...(change as object) })).rejects.toThrow(message);
  for (const name of ['transport', 'clientTransport'] as const)
    if (!(name in change)) expect(options[name].send('n2', Uint8Array.of(1))).toBe('closed');
  if (!('storage' in change)) expect(options.storage.status().state).toBe('closed');
});

test("a client cannot have a member's ID or a secret", async () => {
  const options = (id: string) => ({ name: 'shop', members: ['n1'], transport: memoryNetwork().join(id) });
  await expect(connect(options('n1'))).rejects.toThrow(/^transport.self must be different/);
  await expect(connect({ ...options('c1'), secret: secretOf('client') })).rejects.toThrow(/^secret must be omitted/);
});

test('a shard refuses a transport', async () => {
  await expect(replicateShard(bank, { transport: shared } as never)).rejects.toThrow(/shards use TCP/);
});

test.each(['transport', 'storage'])('nodeOptions.%s is refused with the option to use', async (name) => {
  const options = { ...optionsOf(), nodeOptions: { [name]: {} } };
  await expect(replicate(options)).rejects.toThrow(`the top-level option ${name} replaces it`);
});

test('two empty disks get different IDs from equal options', async () => {
  async function diskId(): Promise<string> {
    const [disk, network, stopping] = [new MemoryDisk(), memoryNetwork(), new AbortController()];
    network.join('n2').receive(() => stopping.abort());
    const options = { ...optionsOf(disk), transport: network.join('n1'), signal: stopping.signal };
    await expect(replicate(options)).rejects.toThrow(/abort/);
    return (await readRecord(openMemory(disk).snapshots))!.diskId;
  }
  expect(await diskId()).not.toBe(await diskId());
});

test.each([
  ['claimed-twice', 'n1', 'duplicate-id'],
  ['claimed-twice', 'n2', 'create-required'],
  ['certificate', 'n1', 'create-required'],
])('with the warning %s about %s, the start of n1 ends with %s', async (kind, peer, code) => {
  const options = { ...optionsOf(), members: ['n1'] };
  Object.assign(options.transport, { warnings: () => [{ kind, peer }] });
  await expect(replicate(options)).rejects.toMatchObject({ code });
});
