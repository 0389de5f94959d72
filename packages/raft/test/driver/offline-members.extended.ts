/** Uses TCP, which rejects nodes that are not configured as peers. */
import { freePort } from '@dsys/machine-kit/ports';
import { openTcp } from '@dsys/transport/tcp';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { expect, test } from 'vitest';
import { RaftNode } from '../../src/driver/index.ts';

const OLD = ['n1', 'n2', 'n3'];
const stateMachine = { apply: () => new Uint8Array(), snapshot: () => new Uint8Array(), restore: () => undefined };
/** Only guards against a hang; no machine is this slow. */
const PATIENT = { timeout: 500_000 };

test('a member that was down while all others were replaced rejoins once it has them as peers', async () => {
  const at = new Map();
  for (const id of [...OLD, 'n4', 'n5']) at.set(id, `127.0.0.1:${await freePort()}`);
  const membersOf = (ids) => ids.map((id) => ({ id, address: at.get(id) }));
  const disk = new MemoryDisk();
  async function partsOf(id, peers, own = new MemoryDisk()) {
    const storage = openMemory(own);
    const transport = await openTcp({
      ...{ clusterId: 'c', incarnation: 1, boot: storage.boot, protocol: { min: 1, max: 1 } },
      ...{ self: id, listen: at.get(id), peers: new Map(peers.map((peer) => [peer, at.get(peer)])) },
    });
    return { cluster: 'c', id, transport, storage, stateMachine };
  }
  const begin = async (id) =>
    RaftNode.bootstrap({ ...(await partsOf(id, OLD, id === 'n1' ? disk : undefined)), members: membersOf(OLD) });
  const [n1, ...others] = await Promise.all(OLD.map(begin));
  const leaderAmong = (nodes) => nodes.find((node) => node.status().role === 'leader');
  await expect.poll(() => leaderAmong([n1, ...others]), PATIENT).toBeDefined();
  await n1.close();
  const joined = await Promise.all(['n4', 'n5'].map(async (id) => RaftNode.join(await partsOf(id, OLD))));
  const voters = membersOf(['n1', 'n4', 'n5']).map((member) => ({ ...member, incarnation: 1 }));
  // The leader may have changed by the time of the request.
  const change = async () => (await leaderAmong(others)?.changeMembers({ voters, learners: [] }))?.outcome;
  await expect.poll(change, PATIENT).toBe('changed');
  await expect.poll(() => leaderAmong(joined), PATIENT).toBeDefined();
  for (const node of others) await node.close();

  const back = await RaftNode.restart(await partsOf('n1', ['n4', 'n5'], disk));
  const ids = () => back.status().members.voters.map(({ id }) => id);
  await expect.poll(ids, PATIENT).toEqual(['n1', 'n4', 'n5']);
  for (const node of [back, ...joined]) await node.close();
});
