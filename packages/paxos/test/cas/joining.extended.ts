/** Joining over TCP, where a transport rejects nodes that are not configured peers. */
import { freePort } from '@dsys/machine-kit/ports';
import { openTcp } from '@dsys/transport/tcp';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { expect, test } from 'vitest';
import { CasRegister } from '../../src/driver/index.ts';

async function partsOf(id: string, listen: string, peers: Readonly<Record<string, string>>, disk = new MemoryDisk()) {
  const storage = openMemory(disk);
  const tcp = { clusterId: 'c', incarnation: 1, boot: storage.boot, protocol: { min: 1, max: 1 } };
  const transport = await openTcp({ ...tcp, self: id, listen, peers: new Map(Object.entries(peers)) });
  return { cluster: 'c', id, transport, storage };
}

test('a node unknown to all members joins and receives all keys', async () => {
  const [n1, n2] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];
  await using first = await CasRegister.bootstrap({
    ...(await partsOf('n1', n1, {})),
    members: [{ id: 'n1', address: n1 }],
  });
  await using second = await CasRegister.join(await partsOf('n2', n2, { n1 }));
  await first.add('count', 7);
  expect(await first.changeMembers({ voters: [{ id: 'n2', address: n2 }] })).toMatchObject({ outcome: 'changed' });
  expect(await second.add('count', 1)).toEqual({ outcome: 'applied', value: new TextEncoder().encode('8') });
});

test('nodes restarted without a member list find their peers from storage', async () => {
  const nodes = [];
  for (const id of ['n1', 'n2']) nodes.push({ id, address: `127.0.0.1:${await freePort()}`, disk: new MemoryDisk() });
  const peers = Object.fromEntries(nodes.map(({ id, address }) => [id, address]));
  const members = nodes.map(({ id, address }) => ({ id, address }));
  const begun = await Promise.all(
    nodes.map(async ({ id, address, disk }) =>
      CasRegister.bootstrap({ ...(await partsOf(id, address, peers, disk)), members }),
    ),
  );
  await begun[0]!.add('count', 1);
  await Promise.all(begun.map((node) => node.close()));
  const [first, second] = await Promise.all(
    nodes.map(async ({ id, address, disk }) => CasRegister.restart(await partsOf(id, address, {}, disk))),
  );
  expect(await first!.add('count', 1)).toEqual({ outcome: 'applied', value: new TextEncoder().encode('2') });
  await Promise.all([first!.close(), second!.close()]);
});
