/**
 * Measures running nodes under closed-loop clients with 256-byte requests:
 *
 *     one process       three nodes with an in-memory network and storage
 *     three processes   `examples/advanced/lin-kv` with TCP and `fdatasync`, and clients in a separate process; alternates
 *                       with etcd, if installed, and with the raw rate of the same disk
 *     catch-up          three `node-process.ts` processes: throughput during a follower's catch-up and before it
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { Bench, median, noOpMachine } from '@dsys/bench-kit';
import { compareServed, etcd, startLinKv } from '@dsys/bench-kit/served';
import { RaftNode } from '@dsys/raft/driver';
import { memoryNetwork } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import { catchUp, type Stretch } from './catching-up.ts';
import { load, type Pace } from './load.ts';

const bench = new Bench('raft-node', { peers: [], from: import.meta.url });
const quick = bench.isQuick;
const ROUNDS = quick ? 2 : 7;
const SECONDS = quick ? 1 : 2;

const rounded = (value: number): number => Number(value.toPrecision(3));
const of = <T>(rounds: readonly T[], pick: (round: T) => number): number => median(rounds.map(pick));
const figures = (paces: readonly Pace[]): Record<string, number> => ({
  'requests/s': Math.round(of(paces, (pace) => pace.perSecond)),
  'p50 ms': rounded(of(paces, (pace) => pace.p50Ms)),
  'p99 ms': rounded(of(paces, (pace) => pace.p99Ms)),
});

const IN_MEMORY = 'one process, three nodes in memory';
if (!bench.skips(IN_MEMORY)) bench.table(IN_MEMORY, await inMemory());
await inProcesses();
const MISSED = quick ? 20_000 : 100_000;
const BACK = `one of three processes catches up on ${MISSED} entries`;
if (!bench.skips(BACK)) bench.table(BACK, await comingBack());
bench.end();

async function inMemory(): Promise<Record<string, unknown>[]> {
  const network = memoryNetwork();
  const ids = ['n1', 'n2', 'n3'];
  const members = ids.map((id) => ({ id }));
  const parts = { cluster: 'bench', stateMachine: noOpMachine, members, snapshotAfterBytes: 16 << 20 };
  const nodes = await Promise.all(
    ids.map((id) => RaftNode.bootstrap({ ...parts, id, transport: network.join(id), storage: openMemory() })),
  );
  const leader = await new Promise<RaftNode>((resolve) => {
    for (const node of nodes) node.on('role', ({ role }) => role === 'leader' && resolve(node));
  });
  const rows: Record<string, unknown>[] = [];
  for (const clients of [1, 64, 256, 4096]) {
    const commands = clients === 1 ? 5_000 : 60_000;
    await load(leader, clients, commands); // Warm up.
    const paces: Pace[] = [];
    for (let round = 0; round < ROUNDS; round++) paces.push(await load(leader, clients, commands));
    rows.push({ clients, ...figures(paces) });
  }
  for (const node of nodes) await node.close();
  return rows;
}

function inProcesses(): Promise<void> {
  return compareServed(bench, {
    title: 'three processes, TCP and fdatasync',
    contenders: [{ name: 'lin-kv', start: (folder) => startLinKv(folder, 'raft') }, ...etcd()],
    loads: [
      { what: 'put', clients: 1 },
      { what: 'put', clients: 64 },
      { what: 'get', clients: 1 },
      { what: 'get', clients: 64 },
    ],
    rounds: ROUNDS,
    seconds: SECONDS,
    baseline: 'etcd',
  });
}

async function comingBack(): Promise<Record<string, unknown>[]> {
  const folder = await mkdtemp(join(process.cwd(), '.bench-'));
  try {
    const rounds = await catchUp(folder, { clients: 64, entries: MISSED, rounds: ROUNDS });
    const stretches = { 'with all': 'withAll', 'one away': 'without', 'it catches up': 'catchingUp' } as const;
    return Object.entries(stretches).map(([name, stretch]) => {
      const figure = (pick: (stretch: Stretch) => number): number =>
        rounded(of(rounds, (round) => pick(round[stretch])));
      const beside = of(rounds, (round) => round[stretch].perSecond / round.withAll.perSecond);
      const took = { 'requests/s': figure(({ perSecond }) => perSecond), 'relative to all up': `${rounded(beside)} x` };
      return { name, ...took, 'leader µs/request': figure(({ costUs }) => costUs), ms: figure(({ tookMs }) => tookMs) };
    });
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}
