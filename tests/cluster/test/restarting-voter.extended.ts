/**
 * The one known stall of a running majority, and the remedy that the health code `no-leader` names. The majority has slow
 * disks. The other voter wins each election after its start, and crashes before they have stored its first entry.
 */
import { MultiPaxosNode } from '@dsys/paxos/driver';
import { RaftNode } from '@dsys/raft/driver';
import { ManualTime } from '@dsys/scenario-kit/manual-time';
import { memoryNetwork } from '@dsys/transport';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { expect, test } from 'vitest';
import { log } from './node-classes.ts';

const IDS = ['n1', 'n2', 'n3'];
const [FLUSH_MS, UP_MS, DOWN_MS, STEP_MS] = [1_000, 1_500, 500, 25];

test.each([
  ['Raft', RaftNode],
  ['Multi-Paxos', MultiPaxosNode],
])('on %s, voters with slow disks commit once a voter that keeps restarting is stopped', async (_, Node) => {
  const { clock } = new ManualTime();
  const network = memoryNetwork();
  const disks = new Map(IDS.map((id) => [id, new MemoryDisk()]));
  const running = new Map();
  let [slow, seed, applied] = [[], 0, 0];

  async function start(id: string, how: 'bootstrap' | 'restart') {
    const flushTakes = () =>
      new Promise<void>((done) => (slow.includes(id) ? clock.wakeAfter(FLUSH_MS, done) : done()));
    const parts = { transport: network.join(id), storage: openMemory(disks.get(id), { flushTakes }) };
    const members = IDS.map((each) => ({ id: each }));
    const node = await Node[how]({ ...log, ...parts, id, members, clock, seed: ++seed, log() {} });
    node.on('failed', () => undefined);
    running.set(id, { node, ...parts });
  }

  async function crash(id: string) {
    const { transport, storage } = running.get(id);
    running.delete(id);
    storage.crash();
    await transport.close();
  }

  const leader = () => [...running.values()].find(({ node }) => node.status().role === 'leader')?.node;

  /** Returns the number of writes that succeed in this time. */
  async function writeFor(durationMs: number) {
    const before = applied;
    for (let ms = 0; ms < durationMs; ms += STEP_MS) {
      if (ms % 250 === 0) {
        leader()
          ?.propose(Uint8Array.of(1))
          .then(
            ({ outcome }) => outcome === 'applied' && applied++,
            () => undefined,
          );
      }
      clock.advance(STEP_MS);
      await clock.settle();
    }
    return applied - before;
  }

  for (const id of IDS) await start(id, 'bootstrap');
  await writeFor(2_000);
  const restarting = leader().id;
  slow = IDS.filter((id) => id !== restarting);
  expect(await writeFor(10_000)).toBeGreaterThan(0);

  await crash(restarting);
  let writes = 0;
  for (let i = 0; i < 15; i++) {
    writes += await writeFor(DOWN_MS);
    await start(restarting, 'restart');
    writes += await writeFor(UP_MS);
    await crash(restarting);
  }
  expect(writes).toBe(0);

  // The remedy: the voter stays down.
  expect(await writeFor(30_000)).toBeGreaterThan(0);
});
