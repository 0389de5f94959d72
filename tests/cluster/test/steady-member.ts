/** A member of one of the services, for `steady-state.ts`. Its calls overwrite a fixed set of keys. */
import { setImmediate, setTimeout as sleep } from 'node:timers/promises';
import { openKv } from '@dsys/kv';
import * as paxos from '@dsys/paxos/service';
import { openQuorum } from '@dsys/quorum/service';
import * as raft from '@dsys/raft/service';
import { connectSharded, defineSharded, replicateShard } from '@dsys/raft/shards';

export interface MemberOptions {
  readonly service: keyof typeof SERVICES;
  readonly id: string;
  readonly dir: string;
  /** Two lists of members. A service without shards uses the first. */
  readonly shards: Record<string, string>[];
  readonly logOptions: { readonly snapshotAfterEntries?: number };
}

export interface Usage {
  readonly heapBytes: number;
  readonly bufferBytes: number;
  readonly cpuMs: number;
  /** The number of entries in the log since the cluster was created, if the service has a log. */
  readonly entries: number | null;
}

interface Member {
  call(n: number, signal: AbortSignal): Promise<unknown>;
  entries(): number | null;
  /** Time for which a completed call still takes memory. That memory depends on the machine's speed, so it is not measured. */
  readonly lingerMs?: number;
}

const KEYS = 1_000;
const CALLERS = 250;

const { service, id, dir, shards, logOptions }: MemberOptions = JSON.parse(process.argv[2]!);
const common = { name: 'steady', id, dir, timeoutMs: 120_000 };
const members = shards[0]!;
const nodeOptions = { ...logOptions, electionTimeoutMs: { min: 1_000, max: 2_000 } };
const keyOf = (n: number): string => `key/${n % KEYS}`;

async function startCounter(replicate: typeof raft.replicate): Promise<Member> {
  const counter = raft.defineService({ state: { count: 0 }, commands: { add: (state) => ++state.count } });
  const db = await replicate({ ...counter, ...common, members, nodeOptions });
  return { call: (_, signal) => db.with({ signal }).call.add(), entries: () => db.node.status().appliedIndex };
}

const SERVICES = {
  raft: () => startCounter(raft.replicate),
  paxos: () => startCounter(paxos.replicate as unknown as typeof raft.replicate),
  async kv(): Promise<Member> {
    // The history is live data, so it must be full after the warm-up.
    const kv = await openKv({ ...common, members, nodeOptions, history: { maxBytes: 2 ** 16 } });
    return { call: (n, signal) => kv.put(keyOf(n), `${n}`, { signal }), entries: () => kv.node.status().appliedIndex };
  },
  async shards(): Promise<Member> {
    const counters = defineSharded({
      initial: () => ({ count: 0 }),
      commands: { add: (values) => values.map((value) => ++value.count) },
    });
    const own = await Promise.all(
      [0, 1].map((shard) =>
        replicateShard(counters, { ...common, dir: `${dir}/${shard}`, shards, shard, nodeOptions }),
      ),
    );
    const db = await connectSharded(counters, { name: common.name, timeoutMs: common.timeoutMs, shards });
    return {
      call: (n, signal) =>
        db
          .with({ signal })
          .at(...(n % 10 === 0 ? [n, n + 1] : [n]).map(keyOf))
          .add(),
      entries: () => own.reduce((sum, { node }) => sum + node.status().appliedIndex, 0),
    };
  },
  async quorum(): Promise<Member> {
    const settings = { prefixes: { 'key/': 'last-write-wins' }, nodeOptions: { requestTimeoutMs: 4_000 } } as const;
    const db = await openQuorum({ ...common, members, ...settings });
    // A coordinator awaits the missing replica's acknowledgement for half of the timeout.
    return { call: (n, signal) => db.put(keyOf(n), n, { signal }), entries: () => null, lingerMs: 2_100 };
  },
};

process.on('disconnect', () => process.exit());
const member = await SERVICES[service]();
let started = 0;

/** Calls with different signals get a log entry each, like calls that arrive one at a time. */
async function callUpTo(total: number): Promise<void> {
  const { signal } = new AbortController();
  while (started < total) await member.call(started++, signal);
}

async function report(): Promise<void> {
  const { user, system } = process.cpuUsage();
  if (started > 0) await sleep(member.lingerMs ?? 0);
  // The buffers that one collection finds are certain to be freed only by the next.
  gc!();
  await setImmediate();
  gc!();
  // Unlike `arrayBuffers`, `external` omits the shared buffers of the I/O threads, whose number depends on timing.
  const { heapUsed: heapBytes, external: bufferBytes } = process.memoryUsage();
  process.send!({ heapBytes, bufferBytes, cpuMs: (user + system) / 1_000, entries: member.entries() } satisfies Usage);
}

process.on('message', (total: number) => {
  void Promise.all(Array.from({ length: CALLERS }, () => callUpTo(total))).then(report);
});
await report();
