/**
 * One process of `catching-up.ts`: a node with TCP and a file log. The leader runs the clients and reports its
 * progress.
 */
import { noOpMachine } from '@dsys/bench-kit';
import { RaftNode } from '@dsys/raft/driver';
import { openTcp } from '@dsys/transport/tcp';
import { openMemory } from '@dsys/wal';
import { openLog } from '@dsys/wal/file';
import { load } from './load.ts';

/** The leader's current progress. */
export interface Progress {
  readonly atMs: number;
  /** CPU time of its process, in µs. */
  readonly cpuUs: number;
  readonly lastIndex: number;
  /** The match index of each follower. */
  readonly matchIndex: Readonly<Record<string, number>>;
}

/**
 * An `idle` node never leads. Its log is in memory, because in production it would not share a disk with the other
 * nodes.
 */
const [id, folder, addresses, how] = process.argv.slice(2) as [string, string, string, 'idle' | 'busy'];
const peers = new Map(Object.entries(JSON.parse(addresses) as Record<string, string>));
const storage = how === 'idle' ? openMemory() : await openLog(folder);
const same = { self: id, clusterId: 'bench', incarnation: 1, boot: storage.boot, protocol: { min: 1, max: 1 } };
const transport = await openTcp({ ...same, listen: peers.get(id)!, peers });
const members = [...peers].map(([member, address]) => ({ id: member, address }));
const node = await RaftNode.bootstrap({
  ...{ cluster: 'bench', id, members, transport, storage, stateMachine: noOpMachine },
  // Keep the leader stable, however busy the machine is.
  electionTimeoutMs: how === 'idle' ? { min: 30_000, max: 30_000 } : { min: 1500, max: 3000 },
});

node.on('role', ({ role }) => role === 'leader' && process.send!('leads'));
process.on('message', ({ clients }: { readonly clients?: number }) => {
  if (clients !== undefined) return void load(node, clients, Number.POSITIVE_INFINITY);
  const { lastIndex, followers } = node.status();
  const matchIndex = Object.fromEntries(followers.map((follower) => [follower.id, follower.matchIndex]));
  const { user, system } = process.cpuUsage();
  process.send!({ atMs: performance.now(), cpuUs: user + system, lastIndex, matchIndex } satisfies Progress);
});
process.on('disconnect', () => process.exit(0));
