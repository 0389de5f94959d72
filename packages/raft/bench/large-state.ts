/**
 * Measures `replicate()` with a `Map` of records of five fields: `--records 1000000 --rounds 10`.
 *
 * Three processes with the default timeouts each take a snapshot and check their state in every round. Then a follower
 * loses its disk and installs a snapshot. In further rounds, they take calls during snapshots, checks and restarts.
 *
 * `v8.serialize` blocks for long enough to cause an election, so this process runs it on an equal `Map` after the members
 * have stopped. Redis is measured then too, if it is in PATH. The exit code is 1 if a figure misses its target.
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { serialize } from 'node:v8';
import { median } from '@dsys/bench-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { addOrders, type Orders } from './large-state-orders.ts';
import type { Jobs } from './large-state-process.ts';
import { redisVersion, slowestRedisWritesMs } from './large-state-redis.ts';

const { values } = parseArgs({
  options: {
    records: { type: 'string' },
    rounds: { type: 'string' },
    quick: { type: 'boolean' },
    help: { type: 'boolean' },
  },
});
const records = Number(values.records ?? (values.quick ? 100_000 : 1_000_000));
const rounds = Number(values.rounds ?? (values.quick ? 2 : 10));
if (values.help || !(records >= 100_000 && rounds >= 1)) {
  console.log('Options: --records N (at least 100000), --rounds N, --quick');
  process.exit(values.help ? 0 : 2);
}

const IDS = ['n1', 'n2', 'n3'];
const BATCH = 5_000;
/** The members check their state soon after each command. */
const CHECK_INTERVAL_MS = 100;
/** Only a request, a close and a start run a check. */
const RARE_CHECKS_MS = 3_600_000;

const addresses: Record<string, string> = {};
for (const id of IDS) addresses[id] = `127.0.0.1:${await freePort()}`;
const folder = await mkdtemp(join(process.cwd(), '.bench-'));
const kills: (() => Promise<unknown>)[] = [];

async function start(id: string, checkIntervalMs: number) {
  const args = [id, join(folder, id), JSON.stringify(addresses), `${checkIntervalMs}`];
  const execArgv = [...process.execArgv, '--expose-gc'];
  const child = fork(new URL('large-state-process.ts', import.meta.url), args, { execArgv });
  const exited = once(child, 'exit');
  const reply = () =>
    Promise.race([once(child, 'message'), exited.then(() => Promise.reject(new Error(`${id} exited`)))]);
  const kill = () => {
    child.kill('SIGKILL');
    return exited;
  };
  kills.push(kill);
  await reply();
  async function run<Name extends keyof Jobs>(name: Name, count = 0): Promise<Awaited<ReturnType<Jobs[Name]>>> {
    child.send([name, count]);
    return (await reply())[0];
  }
  return { id, run, kill };
}

function print(name: string, value: number, max?: number): void {
  const isMissed = max !== undefined && !(value <= max);
  if (isMissed) process.exitCode = 1;
  const target = max === undefined ? '' : `  ${isMissed ? 'MISSED' : 'ok'}: at most ${max}`;
  console.log(`${name.padEnd(56)}${String(Number(value.toPrecision(3))).padStart(8)}${target}`);
}

/** Fills the data directories, without checks. */
async function load(): Promise<void> {
  const members = await Promise.all(IDS.map((id) => start(id, 0)));
  for (let size = 0; size < records; size += BATCH) await members[0]!.run('add', Math.min(BATCH, records - size));
  for (const member of members) await member.run('snapshot');
  for (const member of members) await member.kill();
}

type Member = Awaited<ReturnType<typeof start>>;

/** Returns the time of the slowest call in each round, by what happens meanwhile. */
async function timeCalls(): Promise<Map<string, number[]>> {
  const members = await Promise.all(IDS.map((id) => start(id, RARE_CHECKS_MS)));
  for (const member of members) await member.run('startTraffic', records);

  const cases: Record<string, (leader: Member, follower: Member) => Promise<unknown>> = {
    'two quiet seconds': () => sleep(2_000),
    "a follower's snapshot": (_, follower) => follower.run('snapshot'),
    "the leader's snapshot": (leader) => leader.run('snapshot'),
    'a state check': (leader) => leader.run('checkState'),
    async "a follower's restart"(_, follower) {
      await follower.run('close');
      await follower.kill();
      const restarted = await start(follower.id, RARE_CHECKS_MS);
      members[members.indexOf(follower)] = restarted;
      await restarted.run('startTraffic', records);
    },
  };

  const slowestCallMs = async () => Math.max(...(await Promise.all(members.map((each) => each.run('slowestCall')))));
  const timesMs = new Map<string, number[]>();
  for (let round = 0; round < rounds; round++) {
    for (const [name, run] of Object.entries(cases)) {
      const { leader } = await members[0]!.run('report');
      await sleep(1_000);
      await slowestCallMs();
      await run(members.find(({ id }) => id === leader)!, members.find(({ id }) => id !== leader)!);
      timesMs.getOrInsert(name, []).push(await slowestCallMs());
    }
  }

  for (const member of members) if ((await member.run('report')).hasDiverged) throw new Error('the states differ');
  return timesMs;
}

/** Returns the median processor time of `v8.serialize` for the members' state, in milliseconds. */
function timeSerialize(): number {
  const orders: Orders = new Map();
  addOrders(orders, records, Date.now());
  const timesMs = Array.from({ length: 3 }, () => {
    const start = process.cpuUsage();
    serialize(orders);
    const { user, system } = process.cpuUsage(start);
    return (user + system) / 1_000;
  });
  return median(timesMs);
}

try {
  await load();
  const members = await Promise.all(IDS.map((id) => start(id, CHECK_INTERVAL_MS)));
  const onAll = <Name extends keyof Jobs>(name: Name) => Promise.all(members.map((member) => member.run(name)));
  const atRest = await onAll('reset');
  const before = await members[0]!.run('report');

  const checksMs: number[] = [];
  const snapshots: { wallMs: number; cpuMs: number }[] = [];
  for (let round = 0; round < rounds; round++) {
    await members[0]!.run('add', 1);
    checksMs.push(...(await onAll('check')));
    for (const member of members) snapshots.push(await member.run('snapshot'));
  }
  const reports = await onAll('report');

  const follower = members.find(({ id }) => id !== reports[0]!.leader)!;
  const leader = members.find(({ id }) => id === reports[0]!.leader)!;
  await follower.kill();
  await rm(join(folder, follower.id), { recursive: true });
  const installed = await (await start(follower.id, CHECK_INTERVAL_MS)).run('report');
  const all = [...reports, installed, await leader.run('report')];
  if (all.some(({ size, hasDiverged }) => hasDiverged || size !== records + rounds))
    throw new Error('the states differ');

  for (const kill of kills) await kill();
  const callsMs = await timeCalls();

  for (const kill of kills) await kill();
  const redis = redisVersion();
  const redisMs = redis === null ? null : await slowestRedisWritesMs(records, rounds, folder);
  const serializeMs = timeSerialize();

  const snapshotCpuMs = median(snapshots.map(({ cpuMs }) => cpuMs));
  const growth = (kind: 'heap' | 'rss') => Math.max(...reports.map(({ peak }, i) => peak[kind] / atRest[i]![kind]));
  console.log(`${records} records, ${rounds} rounds`);
  print('elections', installed.term - before.term, 0);
  print('longest turn in the rounds, without GC (ms)', Math.max(...reports.map(({ ownTurnMs }) => ownTurnMs)), 50);
  print('longest turn with the install, without GC (ms)', Math.max(...all.map(({ ownTurnMs }) => ownTurnMs)), 50);
  print('longest turn, with GC (ms)', Math.max(...all.map(({ turnMs }) => turnMs)));
  print('snapshot, processor time (ms)', snapshotCpuMs);
  print('snapshot / v8.serialize', snapshotCpuMs / serializeMs, 5);
  print('snapshot until durable, wall time (ms)', median(snapshots.map(({ wallMs }) => wallMs)));
  print('check, wall time (ms)', median(checksMs));
  print('start on an empty disk, wall time (ms)', installed.startMs);
  print('heap and buffers at rest (MiB)', atRest[0]!.heap / 2 ** 20);
  print('peak / rest, heap and buffers with garbage', growth('heap'), 2);
  print('peak / rest, resident memory', growth('rss'), 2);
  for (const [name, timesMs] of callsMs) print(`slowest call during ${name} (ms)`, median(timesMs));
  if (redisMs === null) {
    console.log('Redis is not measured, because redis-server is not in PATH.');
  } else {
    print(`slowest write during BGSAVE, Redis ${redis} (ms)`, median(redisMs));
  }
} finally {
  for (const kill of kills) await kill();
  await rm(folder, { recursive: true, force: true });
}
