/**
 * Runs each workload at 1, 10 and 100 times its size. The cost per item must not grow; if it does, something is copied
 * or searched per item. `--quick` skips the largest size.
 */
import { Bench } from '@dsys/bench-kit';
import { type HistoryEvent, linearizable, register } from '@dsys/check';
import type { StateMachine } from '@dsys/core';
import { simulate } from '@dsys/sim';
import { memoryNetwork } from '@dsys/transport';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { RUN, raftSystem } from '../sim/cluster.ts';
import { RaftNode } from '../src/driver/index.ts';
import { counter, fill, leads, ofEntries, ofSnapshot } from './stalls.ts';
import type { Stall } from './watching.ts';

const TIMES = [1, 10, 100];
const bench = new Bench('raft-growth', { from: import.meta.url });

/** Measures a workload at each size. `measure` returns µs per item. */
async function grow(
  title: string,
  sizes: readonly number[],
  measure: (size: number) => number | Promise<number>,
): Promise<void> {
  if (bench.skips(title)) return;
  const rows: Record<string, unknown>[] = [];
  let first: number | null = null;
  await measure(sizes[0]!); // Warm up.
  for (const [i, size] of (bench.isQuick ? sizes.slice(0, 2) : sizes).entries()) {
    const us = await measure(size);
    first ??= us;
    rows.push({
      size: `${TIMES[i]} × (${size.toLocaleString('en')})`,
      'µs a piece': us.toFixed(2),
      'relative to the first': (us / first).toFixed(2),
    });
  }
  bench.table(title, rows);
}

const took = async (work: () => unknown): Promise<number> => {
  const from = performance.now();
  await work();
  return (performance.now() - from) * 1000;
};

await grow('entries applied at restart', [10_000, 100_000, 1_000_000], async (size) => {
  const disk = new MemoryDisk();
  const options = (machine: StateMachine) => ({
    cluster: 'growth',
    id: 'n1',
    transport: memoryNetwork().join('n1'),
    storage: openMemory(disk),
    stateMachine: machine,
    snapshotAfterBytes: Number.MAX_SAFE_INTEGER,
    snapshotAfterEntries: Number.MAX_SAFE_INTEGER,
  });
  const before = await RaftNode.bootstrap({ ...options(counter()), members: [{ id: 'n1', address: '' }] });
  await leads(before);
  await fill(before, size);
  await before.close();
  const machine = counter();
  const us = await took(async () => {
    const node = await RaftNode.restart(options(machine));
    await leads(node);
    await node.close();
  });
  if (machine.applied < size) throw new Error(`${machine.applied} of ${size} entries were applied`);
  return us / size;
});

await grow('simulation events, by cluster size', [3, 30, 100], (nodes) => {
  const system = raftSystem({ nodes, monitors: [] });
  const most = { operations: 1e9, maxEvents: 30_000, maxUs: 1e12, recoveryUs: 0 };
  return took(() => simulate(system, { ...RUN, seed: 1, ...most })).then((us) => us / 30_000);
});

await grow('all-to-all frames in memory, by cluster size', [4, 40, 200], async (size) => {
  const network = memoryNetwork({ delivery: 'manual' });
  const ids = Array.from({ length: size }, (_, i) => `n${i}`);
  const nodes = ids.map((id) => network.join(id));
  let received = 0;
  for (const node of nodes) node.receive(() => void received++);
  await new Promise((resolve) => setImmediate(resolve));
  const frame = new Uint8Array(8);
  const us = await took(() => {
    for (const node of nodes) for (const to of ids) if (to !== node.self) node.send(to, frame);
    network.deliver();
  });
  if (received !== size * (size - 1)) throw new Error(`${received} frames came`);
  return us / received;
});

const STEPS = 'longest event-loop stall';
if (!bench.skips(STEPS)) {
  const rows: Record<string, unknown>[] = [];
  const note = (work: string, { cpu, wall }: Stall): void =>
    void rows.push({ work, 'processor time, ms (target: 50)': cpu.toFixed(0), 'by the clock, ms': wall.toFixed(0) });
  for (const entries of bench.isQuick ? [10_000, 100_000] : [10_000, 100_000, 1_000_000]) {
    const { restart, resent } = await ofEntries(entries);
    note(`a start with ${entries.toLocaleString('en')} entries`, restart);
    note('they are sent to a joining node', resent);
  }
  for (const mebibytes of bench.isQuick ? [5, 50] : [5, 50, 500]) {
    const { taken, sent } = await ofSnapshot(mebibytes);
    note(`a snapshot of ${mebibytes} MiB is taken`, taken);
    note('it is sent to a joining node', sent);
  }
  bench.table(STEPS, rows);
}

/** Builds a history of twenty concurrent clients whose requests complete in order. */
function history(operations: number): HistoryEvent[] {
  const events: HistoryEvent[] = [];
  let state: number | null = null;
  for (let at = 0; at < operations; at += 20) {
    const calls = Array.from({ length: 20 }, (_, process) => ({ process, f: process % 2 ? 'write' : 'read' }));
    for (const { process, f } of calls) events.push({ process, type: 'invoke', f, value: at + process });
    for (const { process, f } of calls) {
      events.push({ process, type: 'ok', f, value: f === 'read' ? state : null });
      if (f === 'write') state = at + process;
    }
  }
  return events;
}

await grow(
  'linearizability check of 20 clients on one register, by operations',
  [10_000, 100_000, 1_000_000],
  async (size) => {
    const events = history(size);
    return (await took(() => linearizable(events, register))) / size;
  },
);
