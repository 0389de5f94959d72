/**
 * Measures how long a writer on a follower waits after `kill -9` of the leader, with default options. It then repeats
 * this with an application that blocks every member's event loop half of the time, and counts the elections that such
 * an application causes by itself. Another built checkout takes a turn in every second round.
 *
 * With `--frozen`, it instead freezes the leader with SIGSTOP, over TLS. Three clusters take turns: an undisturbed one,
 * and two in which the receiver or the sender of a large write was paused shortly before.
 *
 *     npm run bench:failover -- --frozen [--baseline FOLDER] [--rounds 20] [kv|raft|paxos …]
 *     npm run bench:failover -- [--baseline FOLDER] [--rounds 20] [--busy-rounds 5] [--busy-seconds 4] [kv|raft|paxos …]
 */
import { randomBytes } from 'node:crypto';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { median } from '@dsys/bench-kit';
import { FailoverCluster, IDS } from '../src/failover-cluster.ts';
import { sleep } from '../src/waiting.ts';

/** The default minimum election timeout, and the target for the median wait as a share of it. */
const SERVICES = {
  kv: { timeoutMs: 1_000, target: 0.1 },
  raft: { timeoutMs: 300, target: 0.33 },
  paxos: { timeoutMs: 300, target: 0.33 },
};
type Service = keyof typeof SERVICES;

const SHORT_BLOCK_MS = 50;
/** Longer than the minimum election timeout of `replicate()`, and shorter than that of kv. */
const LONG_BLOCK_MS = 500;
const SIDES = ['this checkout', 'baseline'];

const PAUSES = ['no pause', 'receiver paused', 'sender paused'] as const;
/** A slow link could need the first duration for the large write, and the second for one of its TLS records. */
const PAUSES_MS = [1_100, 250];
const SETTLE_MS = 230;
const LARGE_BYTES = 60_000;
/** Election timeouts are random, so the medians of equal clusters differ too. */
const MAX_PAUSE_RATIO = 1.5;

const { values, positionals } = parseArgs({
  options: {
    baseline: { type: 'string' },
    frozen: { type: 'boolean', default: false },
    rounds: { type: 'string', default: '20' },
    'busy-rounds': { type: 'string', default: '5' },
    'busy-seconds': { type: 'string', default: '4' },
  },
  allowPositionals: true,
});

const keepBusy = (cluster: FailoverCluster, blockMs: number) =>
  Promise.all(IDS.map((id) => cluster.run(id, 'keepBusy', blockMs)));

async function waitAfterKill(cluster: FailoverCluster, blockMs: number, turn: number): Promise<number> {
  for (const id of IDS) await cluster.run(id, 'write');
  await keepBusy(cluster, blockMs);
  const leader = await cluster.leader();
  const writer = IDS.filter((id) => id !== leader)[turn % 2]!;
  const waitMs = await cluster.run(writer, 'writeThroughKill', cluster.pid(leader));
  for (const id of IDS) if (id !== leader) await cluster.run(id, 'keepBusy', 0);
  await cluster.start(leader);
  return waitMs;
}

/** Prints the waits of each side, and returns the median of this checkout in election timeouts. */
async function reportWaits(service: Service, clusters: FailoverCluster[], blockMs: number, rounds: number) {
  const waits = clusters.map((): number[] => []);
  for (let round = 0; round < rounds; round++)
    for (const [side, own] of waits.entries())
      if (side === 0 || round % 2 === 0) own.push(await waitAfterKill(clusters[side]!, blockMs, own.length));
  const ratios = waits.map((own) => median(own) / SERVICES[service].timeoutMs);
  for (const [side, own] of waits.entries()) {
    const [middle, min, max] = [median(own), Math.min(...own), Math.max(...own)].map(Math.round);
    const title = `${service}, ${blockMs === 0 ? 'idle' : `blocks of ${blockMs} ms`}, ${SIDES[side]}`;
    console.log(`${title}: ${ratios[side]!.toFixed(2)} timeouts, ${middle} ms (${min} to ${max}, ${own.length} kills)`);
  }
  if (ratios.length > 1) console.log(`  ${(ratios[1]! / ratios[0]!).toFixed(2)} × the speed of the baseline`);
  return ratios[0]!;
}

async function spuriousElections(cluster: FailoverCluster, blockMs: number, seconds: number): Promise<number> {
  const total = async () => (await cluster.statuses()).reduce((sum, { electionsWon }) => sum + electionsWon, 0);
  const before = await total();
  await keepBusy(cluster, blockMs);
  await sleep(1_000 * seconds);
  return (await total()) - before;
}

const followerOf = (leader: string) => IDS.find((id) => id !== leader)!;

async function waitAfterFreeze(cluster: FailoverCluster, pause: (typeof PAUSES)[number]): Promise<number> {
  for (const id of IDS) await cluster.run(id, 'write');

  for (const pauseMs of PAUSES_MS) {
    const sender = await cluster.leader();
    const pid = cluster.pid(pause === 'sender paused' ? sender : followerOf(sender));
    if (pause !== 'no pause') process.kill(pid, 'SIGSTOP');
    const writing = cluster.run(sender, 'write', LARGE_BYTES);
    await sleep(pauseMs);
    process.kill(pid, 'SIGCONT');
    await writing;
    await sleep(SETTLE_MS);
  }

  const leader = await cluster.leader();
  const waitMs = await cluster.run(followerOf(leader), 'writeThroughKill', cluster.pid(leader), 'SIGSTOP');
  await cluster.start(leader);
  return waitMs;
}

/** Prints the waits after each kind of pause, and returns the highest ratio to the undisturbed cluster. */
async function reportFreezes(service: Service, checkout?: string): Promise<number> {
  const secret = randomBytes(32).toString('hex');
  const clusters = await Promise.all(PAUSES.map(() => FailoverCluster.create(service, checkout, secret)));
  const waits = PAUSES.map((): number[] => []);
  try {
    await Promise.all(clusters.flatMap((cluster) => IDS.map((id) => cluster.start(id))));
    for (let round = 0; round < Number(values.rounds); round++) {
      for (const [i, pause] of PAUSES.entries()) waits[i]!.push(await waitAfterFreeze(clusters[i]!, pause));
    }
  } finally {
    await Promise.all(clusters.map((cluster) => cluster.close()));
  }

  const ratios = waits.map((own) => median(own) / median(waits[0]!));
  for (const [i, own] of waits.entries()) {
    const [middle, min, max] = [median(own), Math.min(...own), Math.max(...own)].map(Math.round);
    const title = `${service}, ${PAUSES[i]}, ${SIDES[checkout === undefined ? 0 : 1]}`;
    console.log(`${title}: ${middle} ms (${min} to ${max}), ${ratios[i]!.toFixed(2)} × the wait without a pause`);
  }
  return Math.max(...ratios);
}

for (const service of (positionals.length > 0 ? positionals : Object.keys(SERVICES)) as Service[]) {
  if (!(service in SERVICES)) throw new Error(`Unknown service "${service}". Use ${Object.keys(SERVICES).join(', ')}.`);
  if (values.frozen) {
    if ((await reportFreezes(service)) > MAX_PAUSE_RATIO) process.exitCode = 1;
    if (values.baseline !== undefined) await reportFreezes(service, resolve(values.baseline));
    continue;
  }

  const clusters = [await FailoverCluster.create(service)];
  if (values.baseline !== undefined) clusters.push(await FailoverCluster.create(service, resolve(values.baseline)));
  try {
    await Promise.all(clusters.flatMap((cluster) => IDS.map((id) => cluster.start(id))));
    const ratio = await reportWaits(service, clusters, 0, Number(values.rounds));
    if (ratio > SERVICES[service].target) process.exitCode = 1;
    await reportWaits(service, clusters, SHORT_BLOCK_MS, Number(values['busy-rounds']));
    for (const blockMs of [SHORT_BLOCK_MS, LONG_BLOCK_MS]) {
      const seconds = Number(values['busy-seconds']);
      const counts = await Promise.all(clusters.map((cluster) => spuriousElections(cluster, blockMs, seconds)));
      const sides = counts.map((count, side) => `${SIDES[side]} ${count}`).join(', ');
      console.log(`${service}, blocks of ${blockMs} ms, spurious elections in ${seconds} s: ${sides}`);
    }
  } finally {
    await Promise.all(clusters.map((cluster) => cluster.close()));
  }
}
