/**
 * Compares CASPaxos with leader-based logs. Each cluster has three nodes in one process, an in-memory network and
 * storage, and 256-byte values under 1,000 keys. Each client has one request in flight. Logs receive requests at the
 * leader. CASPaxos receives each key at one node (no contention) or at all nodes (contention). Rates are per second of
 * CPU time, as in `multi.ts`.
 */
import { Bench } from '@dsys/bench-kit';
import { CasRegister, MultiPaxosNode } from '@dsys/paxos/driver';
import { RaftNode } from '@dsys/raft/driver';
import { startLog, startNodes } from './in-memory.ts';
import { takeTurns } from './turns.ts';

/** Each workload has separate keys, because keys changed by several nodes carry a longer ballot history. */
const keysOf = (whose: string): string[] => Array.from({ length: 1_000 }, (_, i) => `${whose}-${i}`);
const [OWN, SHARED, FEW] = [keysOf('own'), keysOf('shared'), keysOf('few')];
const VALUE = new Uint8Array(256).fill(7);
const quick = process.argv.includes('--quick');
const TURNS = { turns: quick ? 8 : 25, warmUp: 4 };
const REQUESTS = 10_000;

/**
 * Runs the given number of clients and requests. Returns the number of `unknown` outcomes, which heavy contention can
 * cause. Throws on any other outcome than `applied`.
 */
async function load(
  clients: number,
  requests: number,
  ask: (request: number, client: number) => Promise<{ readonly outcome: string }>,
): Promise<number> {
  let next = 0;
  let unknown = 0;
  const client = async (own: number): Promise<void> => {
    while (next < requests) {
      const { outcome } = await ask(next++, own);
      if (outcome === 'unknown') unknown++;
      else if (outcome !== 'applied') throw new Error(`a request returned ${outcome}`);
    }
  };
  await Promise.all(Array.from({ length: clients }, (_, own) => client(own)));
  return unknown;
}

const TITLE = '1,000 keys, 256 clients, one process with three nodes in memory, by processor time';

async function compare(): Promise<void> {
  const paxos = await startLog(MultiPaxosNode.bootstrap, 4 << 20);
  const raft = await startLog(RaftNode.bootstrap, 4 << 20);
  const registers = await startNodes(CasRegister.bootstrap);

  const contenders = {
    'CasRegister, each key at one node': (request: number) =>
      registers[(request % OWN.length) % 3]!.set(OWN[request % OWN.length]!, VALUE),
    'CasRegister, each key at all nodes': (request: number, client: number) =>
      registers[client % 3]!.set(SHARED[(request * 7) % SHARED.length]!, VALUE),
    'CasRegister, ten keys at all nodes': (request: number, client: number) =>
      registers[client % 3]!.set(FEW[request % 10]!, VALUE),
    'MultiPaxosNode, at its leader': () => paxos.leader.propose(VALUE),
    'RaftNode, at its leader': () => raft.leader.propose(VALUE),
  };
  const unknowns = Object.keys(contenders).map(() => 0);
  const seconds = await takeTurns(
    Object.values(contenders).map((ask, i) => async (requests) => {
      unknowns[i]! += await load(256, requests, ask);
    }),
    { ...TURNS, requests: REQUESTS },
  );
  bench.table(
    TITLE,
    Object.keys(contenders).map((contender, i) => ({
      contender,
      'changes/s': Math.round((REQUESTS * TURNS.turns) / seconds[i]!),
      'relative to Raft': `${(seconds.at(-1)! / seconds[i]!).toFixed(2)} x`,
      'unknown outcomes per million': Math.round(
        (unknowns[i]! / (REQUESTS * 1.25 * (TURNS.turns + TURNS.warmUp))) * 1_000_000,
      ),
    })),
  );
  for (const node of [...paxos.nodes, ...raft.nodes, ...registers]) await node.close();
}

const bench = new Bench('paxos', { peers: [], from: import.meta.url });
if (!bench.skips(TITLE)) await compare();
bench.end();
