/**
 * Compares Multi-Paxos with Raft. Each cluster has three nodes in one process with an in-memory network and storage.
 * Each client has one 256-byte command in flight. Nothing waits for I/O, so rates are per second of CPU time, which
 * excludes other programs on the machine.
 */
import { Bench } from '@dsys/bench-kit';
import { MultiPaxosNode } from '@dsys/paxos/driver';
import { RaftNode } from '@dsys/raft/driver';
import { startLog } from './in-memory.ts';
import { takeTurns } from './turns.ts';

const COMMAND = new Uint8Array(256).fill(7);
const quick = process.argv.includes('--quick');
const TURNS = { turns: quick ? 10 : 30, warmUp: 4 };
const COMMANDS = 20_000;

/** Runs the given number of clients and commands. Throws if a command is not applied. */
async function load(leader: MultiPaxosNode | RaftNode, clients: number, commands: number): Promise<void> {
  let left = commands;
  const client = async (): Promise<void> => {
    while (left-- > 0) {
      const { outcome } = await leader.propose(COMMAND);
      if (outcome !== 'applied') throw new Error(`a command returned ${outcome}`);
    }
  };
  await Promise.all(Array.from({ length: clients }, client));
}

const TITLE = 'one process, three nodes in memory, by processor time';

async function compare(): Promise<void> {
  const logs = [
    await startLog(MultiPaxosNode.bootstrap, 16 << 20),
    await startLog(RaftNode.bootstrap, 16 << 20),
  ] as const;
  const rows: Record<string, unknown>[] = [];
  for (const clients of [1, 64, 256]) {
    const commands = clients === 1 ? COMMANDS / 10 : COMMANDS;
    const [paxos, raft] = (await takeTurns(
      logs.map((log) => (count) => load(log.leader, clients, count)),
      { ...TURNS, requests: commands },
    )) as [number, number];
    rows.push({
      clients,
      'MultiPaxosNode, commands/s': Math.round((commands * TURNS.turns) / paxos),
      'RaftNode, commands/s': Math.round((commands * TURNS.turns) / raft),
      'relative to Raft (target: 0.9)': `${(raft / paxos).toFixed(2)} x`,
    });
  }
  bench.table(TITLE, rows);
  for (const { nodes } of logs) for (const node of nodes) await node.close();
}

const bench = new Bench('paxos', { peers: [], from: import.meta.url });
if (!bench.skips(TITLE)) await compare();
bench.end();
