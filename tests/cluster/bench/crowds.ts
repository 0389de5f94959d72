/**
 * Measures the failover of `@dsys/kv` with thousands of watches or leases, with real processes and default options. Each
 * run has a new cluster, and the sides take turns. It exits with 1 if this checkout misses a target.
 *
 *     npm run bench:crowds -- [--baseline FOLDER] [--rounds 5] [--busy 4] [--clients 30] [watches|embedded|remote …]
 *
 * `--busy` is the number of processes that compete for the cores while there are leases.
 */
import { spawn } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { median } from '@dsys/bench-kit';
import { buildGoClient } from '@dsys/bench-kit/served';
import type { Lease } from '@dsys/kv';
import type * as EtcdClient from '@dsys/kv/etcd-client';
import { FailoverCluster, IDS, THIS_CHECKOUT } from '../src/failover-cluster.ts';
import { sleep } from '../src/waiting.ts';
import { type ServedCluster, startEtcd, startKv } from './served-clusters.ts';

const WATCHES = 3_000;
const OTHER_CHANGES = 50_000;
const EMBEDDED_LEASES = 10_000;
const REMOTE_LEASES = 3_000;
/** The interval between the renewals of a lease with the default TTL. */
const RENEWAL_MS = 3_333;
/** A lease that is not renewed after a fault is lost within this time. */
const SETTLE_MS = 11_000;

const { values, positionals } = parseArgs({
  options: {
    baseline: { type: 'string' },
    rounds: { type: 'string', default: '5' },
    busy: { type: 'string', default: '4' },
    clients: { type: 'string', default: '30' },
  },
  allowPositionals: true,
});

interface Side {
  readonly name: string;
  /** The source of the members, or of the client alone if the members are etcd's. */
  readonly checkout: string;
  start(): Promise<ServedCluster>;
}

const sideOf = (name: string, checkout: string): Side => ({ name, checkout, start: () => startKv(checkout) });
const CHECKOUTS = [sideOf('this checkout', THIS_CHECKOUT)];
if (values.baseline !== undefined) CHECKOUTS.push(sideOf('baseline', resolve(values.baseline)));
const SIDES = [...CHECKOUTS, { name: 'etcd', checkout: THIS_CHECKOUT, start: startEtcd }];

/** Returns the results of each contender, in the order of the rounds. */
async function inTurns<C, R>(contenders: readonly C[], run: (contender: C) => Promise<R>): Promise<R[][]> {
  const results = contenders.map((): R[] => []);
  for (let round = 0; round < Number(values.rounds); round++) {
    for (const [i, contender] of contenders.entries()) results[i]!.push(await run(contender));
  }
  return results;
}

const durationOf = (ms: readonly number[]): string => {
  const [middle, min, max] = [median(ms), Math.min(...ms), Math.max(...ms)].map(Math.round);
  return `${middle} ms (${min} to ${max})`;
};

/** Returns all URLs, starting with that of a member. */
const urlsFrom = ({ urls }: ServedCluster, first: number): string[] => [...urls.slice(first), ...urls.slice(0, first)];

async function besideBusyProcesses<T>(work: () => Promise<T>): Promise<T> {
  // Each also ends by itself, in case this process is killed.
  const spin = 'for (const end = Date.now() + 120_000; Date.now() < end; );';
  const children = Array.from({ length: Number(values.busy) }, () => spawn(process.execPath, ['-e', spin]));
  return work().finally(() => children.map((child) => child.kill('SIGKILL')));
}

/** Kills the leader, which serves all watches. Returns the time until each has reported a new change. */
async function resumeWatches(side: Side, program: string): Promise<number> {
  const cluster = await side.start();
  try {
    const leader = await cluster.leader();
    const args = [urlsFrom(cluster, leader).join(), `${WATCHES}`, `${OTHER_CHANGES}`];
    const client = spawn(program, args, { stdio: ['pipe', 'pipe', 'ignore'] });
    const lines = createInterface(client.stdout)[Symbol.asyncIterator]();
    await lines.next();
    if ((await cluster.leader()) !== leader) throw new Error(`The leader of ${side.name} changed before the fault.`);

    void cluster.stop(leader, 'SIGKILL');
    client.stdin.write('\n');
    const { value, done } = await lines.next();
    if (done) throw new Error(`The watches of ${side.name} failed.`);
    return Number(value);
  } finally {
    await cluster.close();
  }
}

/** Freezes the leader, while a follower holds the leases and writes. */
async function freezeLeader({ checkout }: Side, leases: number): Promise<{ waitMs: number; lost: number }> {
  const cluster = await FailoverCluster.create('kv', checkout);
  try {
    await Promise.all(IDS.map((id) => cluster.start(id)));
    const leader = await cluster.leader();
    const holder = IDS.find((id) => id !== leader)!;
    await cluster.run(holder, 'holdLeases', leases);

    return await besideBusyProcesses(async () => {
      await sleep(RENEWAL_MS);
      const waitMs = await cluster.run(holder, 'writeThroughKill', cluster.pid(leader), 'SIGSTOP');
      if (leases > 0) await sleep(SETTLE_MS - waitMs);
      return { waitMs, lost: await cluster.run(holder, 'lostLeases') };
    });
  } finally {
    await cluster.close();
  }
}

/** Stops the member through which `connectKv` renews the leases. Returns the number of lost ones. */
async function stopRenewingMember(side: Side, victim: 'leader' | 'follower'): Promise<number> {
  const entry = pathToFileURL(join(side.checkout, 'packages/kv/dist/etcd-client.js')).href;
  const { connectKv } = (await import(entry)) as typeof EtcdClient;
  const cluster = await side.start();
  const clients: EtcdClient.EtcdClient[] = [];
  try {
    const member = ((await cluster.leader()) + (victim === 'leader' ? 0 : 1)) % IDS.length;
    const options = { endpoints: urlsFrom(cluster, member), log() {} };
    while (clients.length < Number(values.clients)) clients.push(await connectKv(options));

    const grant = async (_: unknown, i: number): Promise<Lease> => {
      await sleep((RENEWAL_MS * i) / REMOTE_LEASES);
      return clients[i % clients.length]!.lease();
    };
    const leases = await Promise.all(Array.from({ length: REMOTE_LEASES }, grant));

    return await besideBusyProcesses(async () => {
      await sleep(RENEWAL_MS);
      const stopped = cluster.stop(member, victim === 'leader' ? 'SIGKILL' : 'SIGTERM');
      await Promise.all([sleep(SETTLE_MS), victim === 'leader' ? stopped : stopped.then(() => cluster.start(member))]);
      return leases.filter(({ signal }) => signal.aborted).length;
    });
  } finally {
    await Promise.all(clients.map((client) => client.close({ drainTimeoutMs: 0 })));
    await cluster.close();
  }
}

/** Each prints its figures, and returns whether this checkout has reached the target. */
const CROWDS: Record<string, () => Promise<boolean>> = {
  async watches() {
    const folder = await mkdtemp(join(tmpdir(), 'dsys-watches-'));
    const program = buildGoClient(fileURLToPath(new URL('watches', import.meta.url)), folder);
    const results = await inTurns(SIDES, (side) => resumeWatches(side, program)).finally(() =>
      rm(folder, { recursive: true }),
    );

    for (const [i, { name }] of SIDES.entries()) console.log(`${WATCHES} watches, ${name}: ${durationOf(results[i]!)}`);
    return median(results[0]!) <= median(results.at(-1)!);
  },

  async embedded() {
    const contenders = CHECKOUTS.flatMap((side) => [0, EMBEDDED_LEASES].map((leases) => ({ side, leases })));
    const results = await inTurns(contenders, ({ side, leases }) => freezeLeader(side, leases));
    const waits = results.map((runs) => runs.map(({ waitMs }) => waitMs));

    for (const [i, { side, leases }] of contenders.entries()) {
      const lost = results[i]!.map((run) => run.lost).join(', ');
      console.log(`${leases} embedded leases, ${side.name}: first write in ${durationOf(waits[i]!)}, lost ${lost}`);
    }
    return median(waits[1]!) <= 2 * median(waits[0]!) && results[1]!.every(({ lost }) => lost === 0);
  },

  async remote() {
    let isReached = true;
    for (const victim of ['leader', 'follower'] as const) {
      const results = await inTurns(SIDES, (side) => stopRenewingMember(side, victim));
      const fault = victim === 'leader' ? 'the leader is killed' : 'a follower restarts';
      for (const [i, { name }] of SIDES.entries()) {
        console.log(`${REMOTE_LEASES} leases of connectKv, ${fault}, ${name}: lost ${results[i]!.join(', ')}`);
      }
      isReached &&= results[0]!.every((lost) => lost === 0);
    }
    return isReached;
  },
};

for (const name of positionals.length > 0 ? positionals : Object.keys(CROWDS)) {
  const measure = CROWDS[name];
  if (measure === undefined) throw new Error(`Unknown crowd "${name}". Use ${Object.keys(CROWDS).join(', ')}.`);
  if (!(await measure())) process.exitCode = 1;
}
