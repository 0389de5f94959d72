/** Workloads that could stall the event loop. Each returns the longest stall of all nodes, which share one process. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { StateMachine } from '@dsys/core';
import { memoryNetwork } from '@dsys/transport';
import { openLog } from '@dsys/wal/file';
import { RaftNode, type RestartOptions } from '../src/driver/index.ts';
import { type Stall, watchLoop } from './watching.ts';

const memberOf = (n: number) => ({ id: `n${n}`, address: `10.0.0.${n}:1`, incarnation: 1 });
const VOTERS = [memberOf(1)];

/** A state machine that counts commands and has a state of this many MiB. */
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

/** Proposes consecutive 16-byte commands. */
export async function fill(node: RaftNode, commands: number): Promise<void> {
  const command = new Uint8Array(16);
  for (let sent = 0; sent < commands; sent += 1000)
    await Promise.all(Array.from({ length: 1000 }, () => node.propose(command)));
}

/** Runs two nodes with file logs. The second is not initialized. */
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

/** Restarts a node with a log of this many entries, and adds a second node. */
export const ofEntries = (entries: number): Promise<{ restart: Stall; resent: Stall }> =>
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

/** Takes a snapshot and sends it to a joining node. */
export const ofSnapshot = (mebibytes: number): Promise<{ taken: Stall; sent: Stall }> =>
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
    const leader = await RaftNode.restart(await optionsOf(1, more)); // The restart drops the entries that the snapshot covers.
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
