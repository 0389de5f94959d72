/**
 * Runs replicas and clients in one process with in-memory network and storage, so that their total CPU time can be
 * measured. Signatures dominate it. Each table reports the cost of the necessary signing and verification, measured
 * immediately before and after each round, and its share of the total.
 *
 *     n replicas, a slot of b requests    signed: b + 2n    verified: b·n + 2n(q − 1), with quorums of q
 *
 * It also measures log flush latency (idle, with the verifier threads, and with Node's shared thread pool) and the
 * simulator's speed.
 */
import { createPublicKey, verify } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { Bench, median, noOpMachine, quantile } from '@dsys/bench-kit';
import { PbftClient } from '@dsys/pbft/clients';
import { PbftNode, serveClients } from '@dsys/pbft/driver';
import { SigningKey } from '@dsys/pbft/keys';
import { NO_FAULTS, type Profile, simulate } from '@dsys/sim';
import { memoryNetwork } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import { openLog } from '@dsys/wal/file';
import { pbftSystem, RUN } from '../sim/cluster.ts';
import { Verifiers } from '../src/driver/verifiers.ts';
import { measureLoads } from './load.ts';

const bench = new Bench('pbft', { peers: ['@noble/curves'], from: import.meta.url });
const quick = bench.isQuick;
const ROUNDS = quick ? 2 : 5;
const SIZES = quick ? [4] : [4, 7, 10];
/** Requests per round, by batch size and number of replicas. A round takes two to three seconds on two processors. */
const REQUESTS: Readonly<Record<number, Readonly<Record<number, number>>>> = {
  1: { 4: 320, 7: 120, 10: 64 },
  100: { 4: 3_200, 7: 2_400, 10: 1_600 },
};
const OPERATION = new Uint8Array(256);

const rounded = (value: number): number => Number(value.toPrecision(3));
const keyOf = (n: number) => SigningKey.from(new Uint8Array(32).fill(n));
const cpuUs = () => {
  const { user, system } = process.cpuUsage();
  return user + system;
};

await measureLoads(bench);
for (const batch of [1, 100]) {
  const title = `requests of 256 bytes, replicas in memory, batches up to ${batch}`;
  if (bench.skips(title)) continue;
  const rows: Record<string, unknown>[] = [];
  for (const n of SIZES) rows.push(await order(n, batch));
  bench.table(title, rows);
}
const FLUSHING = 'log flush while 3,200 signatures are being verified';
if (!bench.skips(FLUSHING)) bench.table(FLUSHING, await flush());
const EVENTS = quick ? 100_000 : 200_000;
const four = pbftSystem({ name: 'pbft' });
function run(profile?: Profile): void {
  const most = { operations: 1e9, maxEvents: EVENTS, maxUs: 1e12, recoveryUs: 0 };
  const { violation } = simulate(four, { ...RUN, seed: 1, ...(profile && { profile }), ...most });
  if (violation !== null) throw new Error(`${violation.invariant}: ${violation.detail}`);
}
await bench.compare({
  title: 'four simulated replicas, one thread',
  unit: 'events',
  operations: EVENTS,
  rounds: 5,
  clock: 'cpu',
  contenders: [
    { name: 'no faults, all monitors (target: 100,000/s)', run: () => run(NO_FAULTS) },
    { name: 'harsh faults, all monitors', run: () => run() },
  ],
});
bench.end();

async function order(n: number, batch: number): Promise<Record<string, unknown>> {
  const [network, clientNetwork] = [
    memoryNetwork({ delivery: setImmediate }),
    memoryNetwork({ delivery: setImmediate }),
  ];
  const replicas = Array.from({ length: n }, (_, i) => ({ id: `n${i + 1}`, publicKey: `${keyOf(i + 1).publicKey}` }));
  const cluster = { name: 'bench', replicas, batchRequests: batch };
  // Enough clients to fill each batch. Each client has 64 requests in flight.
  const keys = [101, 102, 103, 104, 105, 106, 107, 108].map(keyOf);
  const nodes: PbftNode[] = [];
  for (const [i, { id }] of replicas.entries()) {
    const node = await PbftNode.bootstrap({
      ...{ cluster, id, key: keyOf(i + 1), clients: keys.map((key) => `${key.publicKey}`) },
      ...{ transport: network.join(id), storage: openMemory(), stateMachine: noOpMachine },
      // A short pipeline fills the batches. Long timeouts prevent retransmissions and view changes on a busy machine.
      ...{ pipeline: batch === 1 ? 64 : 2, resendMs: 5_000, viewChangeTimeoutMs: 600_000, threads: 1 },
      acceptBundles: false, // The formula above counts one signature per request.
    });
    serveClients(node, clientNetwork.join(id));
    nodes.push(node);
  }
  const clients = keys.map((key) =>
    PbftClient.open({ cluster, key, transport: clientNetwork.join(`${key.publicKey}`), broadcastAfterMs: 600_000 }),
  );
  const rounds: { perSecond: number; ms: number[]; cost: number; limit: number; slots: number }[] = [];
  const requests = REQUESTS[batch]![n]!;
  for (let round = 0; round <= ROUNDS; round++) {
    const earlier = signatures();
    const before = { slots: nodes[0]!.status().executed, cpu: cpuUs(), at: performance.now() };
    const ms = (await Promise.all(clients.map((client) => ask(client, requests / clients.length)))).flat();
    const seconds = (performance.now() - before.at) / 1_000;
    const cost = (cpuUs() - before.cpu) / requests;
    const later = signatures();
    const [makeUs, checkUs] = [(earlier.makeUs + later.makeUs) / 2, (earlier.checkUs + later.checkUs) / 2];
    const slots = nodes[0]!.status().executed - before.slots;
    const { quorum } = nodes[0]!.status();
    const made = requests + slots * 2 * n;
    const checked = requests * n + slots * 2 * n * (quorum - 1);
    const limit = (made * makeUs + checked * checkUs) / requests;
    // The first round is a warm-up.
    if (round > 0) rounds.push({ perSecond: requests / seconds, ms, cost, limit, slots });
  }
  for (const client of clients) await client.close();
  for (const node of nodes) await node.close();
  const of = (pick: (round: (typeof rounds)[number]) => number) => rounded(median(rounds.map(pick)));
  return {
    replicas: n,
    'signatures / all': of(({ cost, limit }) => limit / cost),
    'requests per slot': of(({ slots }) => requests / slots),
    'requests/s': of(({ perSecond }) => perSecond),
    'p50 ms': of(({ ms }) => quantile(ms, 0.5)),
    'p99 ms': of(({ ms }) => quantile(ms, 0.99)),
    'µs/request': of(({ cost }) => cost),
    'signature time': of(({ limit }) => limit),
  };
}

/** Submits `count` requests at the client's maximum concurrency, and returns their latencies. */
async function ask(client: PbftClient, count: number): Promise<number[]> {
  const took: number[] = [];
  let left = count;
  const one = async () => {
    while (left-- > 0) {
      const began = performance.now();
      const { outcome } = await client.propose(OPERATION);
      if (outcome !== 'applied') throw new Error(`a request was ${outcome}`);
      took.push(performance.now() - began);
    }
  };
  await Promise.all(Array.from({ length: 64 }, one));
  return took;
}

/** Measures the CPU time of one signature and of one verification. */
function signatures(): { readonly makeUs: number; readonly checkUs: number } {
  const key = keyOf(1);
  const signature = key.sign(OPERATION);
  const timed = (run: () => unknown) => {
    const before = cpuUs();
    for (let i = 0; i < 500; i++) run();
    return (cpuUs() - before) / 500;
  };
  return { makeUs: timed(() => key.sign(OPERATION)), checkUs: timed(() => key.publicKey.verify(OPERATION, signature)) };
}

async function flush(): Promise<Record<string, unknown>[]> {
  // Avoid /tmp, which may be in memory.
  const folder = await mkdtemp(join(process.cwd(), '.bench-'));
  const log = await openLog(folder);
  const verifiers = new Verifiers({ threads: 1 });
  const key = keyOf(1);
  const signed = { key: key.publicKey, message: OPERATION, signature: key.sign(OPERATION) };
  const der = Buffer.concat([Buffer.from('302a300506032b6570032100', 'hex'), key.publicKey.bytes]);
  const publicKey = createPublicKey({ key: der, format: 'der', type: 'spki' });
  const COUNT = 3_200;
  const works = {
    alone: () => Promise.resolve(),
    'with verifier threads': () => verifiers.verify(new Array(COUNT).fill(signed)),
    'with the callback form of crypto.verify': () =>
      Promise.all(
        Array.from({ length: COUNT }, () => {
          return new Promise((resolve) => verify(null, OPERATION, publicKey, signed.signature, resolve));
        }),
      ),
  };
  try {
    const took = new Map(Object.keys(works).map((name) => [name, [] as number[]]));
    for (let round = 0; round <= ROUNDS; round++)
      for (const [name, work] of Object.entries(works)) {
        const working = work();
        await new Promise(setImmediate);
        const began = performance.now();
        await log.append([OPERATION]);
        if (round > 0) took.get(name)!.push(performance.now() - began);
        await working;
      }
    const alone = median(took.get('alone')!);
    return Array.from(took, ([name, ms]) => ({
      flush: name,
      slowdown: rounded(median(ms) / alone),
      'median ms': rounded(median(ms)),
      'slowest ms': rounded(Math.max(...ms)),
    }));
  } finally {
    verifiers.close();
    await log.close();
    await rm(folder, { recursive: true, force: true });
  }
}
