/**
 * One of three processes. The Raft leader runs the jobs, and another process takes over if it appears to have failed.
 *
 * A paused leader does not know that it was replaced, and completes its write when it resumes. Checking the clock or
 * its role first does not help, because the pause can occur after the check. Each write therefore carries the leader's
 * term as a fencing token. A term has at most one leader and terms increase, so the receiver rejects any term lower
 * than the highest it has seen.
 *
 *     npx tsx job-runner/worker.ts n1 http://localhost:8000 n1=127.0.0.1:7001 n2=127.0.0.1:7002 n3=127.0.0.1:7003
 */
import type { StateMachine } from '@dsys/core';
import { RaftNode } from '@dsys/raft/driver';
import { openTcp } from '@dsys/transport/tcp';
import { openMemory } from '@dsys/wal';

const [id, target, ...nodes] = process.argv.slice(2) as [string, string, ...string[]];
const peers = new Map(nodes.map((node) => node.split('=') as [string, string]));

/** The next job number (replicated state). */
let next = 1;
const progress: StateMachine = {
  apply: (entries) =>
    entries.map(({ bytes }) => {
      next = Math.max(next, Number(Buffer.from(bytes).toString()) + 1);
      return new Uint8Array(0);
    }),
  async *snapshot() {
    yield Buffer.from(`${next}`);
  },
  async restore(chunks) {
    let text = '';
    for await (const chunk of chunks) text += Buffer.from(chunk).toString();
    next = Number(text);
  },
};

// In-memory storage suffices because no process restarts here. Otherwise, use `openLog` from `@dsys/wal/file`.
const storage = openMemory();
const about = { self: id, clusterId: 'jobs', incarnation: 1, boot: storage.boot, protocol: { min: 1, max: 1 } };
const transport = await openTcp({ ...about, listen: peers.get(id)!, peers });
const members = [...peers].map(([member, address]) => ({ id: member, address }));
const node = await RaftNode.bootstrap({
  cluster: 'jobs',
  id,
  members,
  transport,
  storage,
  stateMachine: progress,
  electionTimeoutMs: { min: 1000, max: 2000 },
});

let isWorking = false;
node.on('role', ({ role }) => {
  if (role === 'leader' && !isWorking) void work();
});
console.log(`${id} is up`);

/** Runs jobs while this node is the leader. */
async function work(): Promise<void> {
  isWorking = true;
  while (node.status().role === 'leader') {
    const { term } = node.status(); // read before the leadership check, so that the check covers this term
    if ((await node.read()).outcome !== 'readable' || node.status().term !== term) continue;
    const job = next;
    const input = await (await fetch(`${target}/jobs/${job}?worker=${id}`)).text();
    const result = input.toUpperCase(); // this may be slow, and leadership may change meanwhile
    const written = await fetch(`${target}/results/${job}?worker=${id}&token=${term}`, { method: 'PUT', body: result });
    if (written.ok) await node.propose(Buffer.from(`${job}`));
  }
  isWorking = false;
}
