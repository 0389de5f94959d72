/** Stores on virtual time. Unlike `testCluster`, it can reach each node's disk and wall clock, and a node that is starting. */
import { nextUint32, seededRandom } from '@dsys/core';
import type { Clock } from '@dsys/core/driver';
import * as shared from '@dsys/core/service/internal';
import { memoryNetwork, type Transport } from '@dsys/transport';
import { MemoryDisk, type MemoryStorage, openMemory } from '@dsys/wal';
import { onTestFinished } from 'vitest';
import { Member } from '../../src/service/member.ts';
import { settingsOf } from '../../src/service/options.ts';
import { storeOf } from '../../src/service/store.ts';
import { virtualTime } from './cluster.ts';

export const THREE = ['n1', 'n2', 'n3'];

/** `common` has the options of all nodes. `wrap` can replace each node's transport. */
export function scenario(common: object = {}, wrap = (transport: Transport, _clock: Clock) => transport) {
  const time = virtualTime();
  const { clock, log, run } = time;
  const peers = memoryNetwork();
  const generator = seededRandom(1);
  const random = () => nextUint32(generator);
  const disks = new Map<string, MemoryDisk>();
  const processes = new Map<string, { member: Member; storage: MemoryStorage; transport: Transport }>();
  const wallOffsetMs: Record<string, number> = {};
  const operator = shared.networkOver(peers.join('operator'), 1);

  async function crash(id: string) {
    const process = processes.get(id);
    if (process === undefined) return;
    processes.delete(id);
    await process.transport.close();
    if (process.storage.status().state !== 'closed') process.storage.crash();
    await process.member.abandon();
  }

  async function start(id: string, listed = THREE, options: object = {}) {
    await crash(id);
    if (!disks.has(id)) disks.set(id, new MemoryDisk());
    const members = shared.addressesOf(listed);
    const settings = settingsOf({ name: 'test', create: 'if-all-empty', log, id, members, ...common, ...options });
    const [storage, transport] = [openMemory(disks.get(id)), wrap(peers.join(id), clock)];
    const ownClock: Clock = {
      now: () => clock.now(),
      wallNow: () => clock.wallNow() + (wallOffsetMs[id] ?? 0),
      wakeAfter: (delayMs, wake) => clock.wakeAfter(delayMs, wake),
      nextTurn: (turn) => clock.nextTurn(turn),
    };
    const network = shared.networkOver(transport, random());
    const member = new Member(settings, { storage, clock: ownClock, random, network });
    processes.set(id, { member, storage, transport });
    await member.start();
    return storeOf(member, undefined);
  }

  const member = (id: string) => processes.get(id)!.member;
  const db = (id: string) => storeOf(member(id), undefined);
  async function until(condition: () => boolean) {
    for (let steps = 0; !condition(); steps++) {
      if (steps > 1_200) throw new Error(`still false after a virtual minute: ${condition}`);
      await time.advance(50);
    }
  }
  const states = (via: string) =>
    member(via)
      .list()
      .map(({ id, state }) => `${id} ${state}`);

  onTestFinished(async () => void (await run(Promise.all([...processes.keys()].map(crash)))));
  return {
    ...time,
    peers,
    disks,
    wallOffsetMs,
    start,
    crash,
    member,
    db,
    until,
    states,
    storage: (id: string) => processes.get(id)!.storage,
    startAll: (ids = THREE) => run(Promise.all(ids.map((id) => start(id, ids)))),
    async wipe(id: string) {
      await run(crash(id));
      disks.delete(id);
    },
    /** Adds a node through n1, and waits until it has its keys. */
    async grow(id: string, options: object = {}) {
      await run(db('n1').members.add(id, id));
      await run(start(id, ['n1', id], options));
      await until(() => states('n1').includes(`${id} active`) && states(id).includes(`${id} active`));
    },
    async ask(id: string, body: Parameters<typeof shared.askAll>[2]) {
      const sender = { name: 'test', network: operator, clock, signal: new AbortController().signal };
      return (await run(shared.askAll(sender, [{ id, address: id }], body))).get(id);
    },
  };
}
