/** Much work that a node does at once: each function returns the longest step of all nodes that take part, in one process. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { StateMachine } from '@dsys/core';
import { memoryNetwork } from '@dsys/transport';
import { openLog } from '@dsys/wal/file';
import { RaftNode, type RestartOptions } from '../src/driver/index.js';
import { type Standstill, watchLoop } from './watching.js';

const memberOf = (n: number) => ({ id: `n${n}`, address: `10.0.0.${n}:1`, incarnation: 1 });
const VOTERS = [memberOf(1)];

/** Counts what comes, and has a state of so many MiB. */
export const counter = (mebibytes = 0): StateMachine & { applied: number; restored: number } => ({
  applied: 0,
  restored: 0,
  apply(entries) {
    this.applied += entries.length;
    return entries.map(() => new Uint8Array());
  },
  async *snapshot() {
    for (let sent = 0; sent < mebibytes; sent++) yield new Uint8Array(1 << 20).fill(sent);
  },
  async restore(chunks) {
    this.restored = 0;
    for await (const chunk of chunks) this.restored += chunk.length;
  },
});

export async function leads(node: RaftNode): Promise<void> {
  while ((await node.read()).outcome !== 'readable');
}

/** Commands of 16 bytes, one after the other. */
export async function fill(node: RaftNode, commands: number): Promise<void> {
  const command = new Uint8Array(16);
  for (let sent = 0; sent < commands; sent += 1000)
    await Promise.all(Array.from({ length: 1000 }, () => node.propose(command)));
}

/** Two nodes with disks in files, of which the second has not begun. */
async function onDisks<T>(
  work: (optionsOf: (n: number, more: Partial<RestartOptions>) => Promise<RestartOptions>) => Promise<T>,
): Promise<T> {
  const folder = mkdtempSync(join(tmpdir(), 'growth-'));
  const network = memoryNetwork();
  try {
    return await work(async (n, more) => {
      const id = `n${n}`;
      const storage = await openLog(join(folder, id));
      return { cluster: 'growth', id, transport: network.join(id), storage, stateMachine: counter(), ...more };
    });
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** A node starts again and joins another to it: both have, or get, a log of so many entries. */
export const ofEntries = (entries: number): Promise<{ restart: Standstill; resent: Standstill }> =>
  onDisks(async (optionsOf) => {
    const more = { snapshotAfterBytes: null };
    const before = await RaftNode.bootstrap({ ...(await optionsOf(1, more)), members: VOTERS });
    await leads(before);
    await fill(before, entries);
    await before.close();
    const restarted = watchLoop();
    const leader = await RaftNode.restart(await optionsOf(1, more));
    await leads(leader);
    const restart = restarted();
    const machine = counter();
    const joining = await RaftNode.join(await optionsOf(2, { ...more, stateMachine: machine }));
    const sent = watchLoop();
    await leader.changeMembers({ voters: VOTERS, learners: [memberOf(2)] });
    await leads(joining);
    const resent = sent();
    await Promise.all([leader.close(), joining.close()]);
    if (machine.applied < entries) throw new Error(`${machine.applied} of ${entries} entries were applied`);
    return { restart, resent };
  });

/** A node takes a snapshot, and a node that joins is sent it. */
export const ofSnapshot = (mebibytes: number): Promise<{ taken: Standstill; sent: Standstill }> =>
  onDisks(async (optionsOf) => {
    const more = { stateMachine: counter(mebibytes), keepBytes: 0 };
    const first = await RaftNode.bootstrap({ ...(await optionsOf(1, more)), members: VOTERS });
    await leads(first);
    await first.propose(new Uint8Array(1));
    const taking = watchLoop();
    await first.takeSnapshot();
    while (first.status().snapshotIndex === 0) await new Promise((resolve) => setTimeout(resolve, 1));
    const taken = taking();
    await first.close();
    const leader = await RaftNode.restart(await optionsOf(1, more)); // Its log begins behind the snapshot now.
    await leads(leader);
    const sending = watchLoop();
    const machine = counter();
    const joining = await RaftNode.join(await optionsOf(2, { ...more, stateMachine: machine }));
    await leader.changeMembers({ voters: VOTERS, learners: [memberOf(2)] });
    await leads(joining);
    const sent = sending();
    await Promise.all([leader.close(), joining.close()]);
    if (machine.restored !== mebibytes << 20) throw new Error(`${machine.restored} bytes were restored`);
    return { taken, sent };
  });
