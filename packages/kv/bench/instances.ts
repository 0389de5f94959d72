/**
 * Compares three instances of a Node.js application that embed the store with the same instances as clients of three
 * etcd members. Embedding saves the hop from the application to its member. Both sides flush every write, and values
 * have 256 bytes. etcd is called through `connectKv` and through npm's `etcd3`, and a ratio uses the faster one.
 *
 * V8 optimizes a function only after thousands of calls. The first puts are therefore reported separately, and every
 * application makes `--warmup-puts` more before the rounds begin.
 *
 *     npm run bench -- kv-instances [--rounds 5] [--warmup-puts 12000] [--without-etcd] [--only TEXT] [--quick]
 */
import { type ChildProcess, fork, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { alternate, Bench, median, ratioSpread, spread } from '@dsys/bench-kit';
import { etcdMembers } from '@dsys/bench-kit/served';
import { freePort } from '@dsys/machine-kit/ports';
import type { Job, Report, Settings, Status } from './instance-process.ts';
import { IDS } from './members.ts';

interface Load extends Omit<Job, 'ms'> {
  readonly title: string;
}

interface Application {
  readonly client: Settings['client'];
  readonly instances: readonly ChildProcess[];
  readonly pids: readonly number[];
}

/** A single caller runs at a follower. Several callers are divided among all instances. */
const ONE_PUT: Load = { title: 'put, 1 caller', call: 'put', callers: 1 };
const FREE_LOCK: Load = { title: 'lock, 1 caller', call: 'lock', callers: 1 };
const HANDOVERS: Load = { title: 'lock, 12 callers', call: 'lock', callers: 12 };
/** One caller per instance, so that all of them are warm. */
const WARMUP: Load = { title: 'put, 3 callers', call: 'put', callers: 3 };
const LOADS: readonly Load[] = [
  { title: 'put, 63 callers', call: 'put', callers: 63 },
  { title: 'get, 63 callers', call: 'get', callers: 63 },
  { title: 'get, 1 caller', call: 'get', callers: 1 },
  ONE_PUT,
  FREE_LOCK,
  HANDOVERS,
];

const bench = new Bench('kv-instances', { peers: ['etcd3'], from: import.meta.url });
const { values: flags } = parseArgs({
  options: { rounds: { type: 'string', default: '5' }, 'warmup-puts': { type: 'string', default: '12000' } },
  strict: false,
});
const plan = bench.isQuick
  ? { warmup: 0, rounds: 2, ms: 200, waiters: 300, coldPuts: 20, warmupPuts: 0 }
  : {
      warmup: 2,
      rounds: Number(flags.rounds),
      ms: 1_000,
      waiters: 3_000,
      coldPuts: 1_000,
      warmupPuts: Number(flags['warmup-puts']),
    };
// Avoid /tmp, which may be in memory.
const folder = mkdtempSync(join(process.cwd(), '.bench-'));
const children: ChildProcess[] = [];
process.on('exit', () => {
  for (const child of children) child.kill('SIGKILL');
  rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
});

const pidsOf = (processes: readonly ChildProcess[]): number[] => processes.map(({ pid }) => pid!);

function supervise(child: ChildProcess): ChildProcess {
  children.push(child);
  return child.on('exit', () => {
    throw new Error(`A process exited: ${child.spawnargs.join(' ')}`);
  });
}

async function startInstance(settings: Settings): Promise<ChildProcess> {
  const child = supervise(fork(new URL('instance-process.ts', import.meta.url), [JSON.stringify(settings)]));
  await once(child, 'message');
  return child;
}

async function startEmbedded(): Promise<Application> {
  const client = 'embedded';
  const members: Record<string, string> = {};
  for (const id of IDS) members[id] = `127.0.0.1:${await freePort()}`;
  const instances = await Promise.all(IDS.map((id) => startInstance({ client, id, members, dir: join(folder, id) })));
  return { client, instances, pids: pidsOf(instances) };
}

async function startEtcdClients(): Promise<Application[]> {
  const { commands, urls } = await etcdMembers(folder);
  const [program] = commands[0]!;
  if (!existsSync(program)) {
    console.error(`etcd is not measured: there is no ${program}`);
    return [];
  }
  const servers = commands.map(([, ...args]) => supervise(spawn(program, args, { stdio: 'ignore' })));
  const own = await Promise.all(urls.map((url) => startInstance({ client: 'connectKv', url })));
  const peer = await Promise.all(urls.map((url) => startInstance({ client: 'etcd3', url })));
  const pids = pidsOf([...servers, ...own, ...peer]);
  return [
    { client: 'connectKv', instances: own, pids },
    { client: 'etcd3', instances: peer, pids },
  ];
}

async function run(instance: ChildProcess, job: Job): Promise<Report> {
  instance.send(job);
  return (await once(instance, 'message'))[0] as Report;
}

/** The reads also wait for a leader. */
const statusesOf = ({ instances }: Application): Promise<Status[]> =>
  Promise.all(instances.map((each) => run(each, { call: 'get', callers: 1, ms: 0 })));

async function followerOf(app: Application): Promise<ChildProcess> {
  const statuses = await statusesOf(app);
  return app.instances.find((_, i) => !statuses[i]!.isLeader)!;
}

function sideOf(app: Application, load: Load, ms: number, minCalls = 0) {
  return {
    pids: app.pids,
    run: () => measure(app, load, ms, minCalls),
    leadership: async () => `term ${Math.max(...(await statusesOf(app)).map(({ term }) => term))}`,
  };
}

async function measure(app: Application, { call, callers }: Load, ms: number, minCalls: number) {
  const follower = await followerOf(app);
  const active = callers === 1 ? [follower] : app.instances;
  const job = { call, callers: callers / active.length, ms, minCalls };
  const reports = await Promise.all(active.map((each) => run(each, job)));
  const seconds = Math.max(...reports.map(({ elapsedMs }) => elapsedMs)) / 1_000;
  return { seconds, perSecond: reports.reduce((sum, { calls }) => sum + calls, 0) / seconds };
}

/** Has each application in turn make a number of calls, divided among the load's callers. */
async function runOnce(apps: readonly Application[], load: Load, calls: number) {
  const sides = apps.map((app) => sideOf(app, load, 0, calls / load.callers));
  return (await alternate(sides, { warmup: 0, rounds: 1 })).flat();
}

/** The processor time of all servers and clients per call, in ms. */
const processorMs = ({ cores, perSecond }: { cores: number | null; perSecond: number }): number | null =>
  cores === null ? null : (1_000 * cores) / perSecond;

const embedded = await startEmbedded();
const loads = LOADS.filter(({ title }) => !bench.skips(title));
const clients = flags['without-etcd'] || loads.length === 0 ? [] : await startEtcdClients();
const apps = [embedded, ...clients];
for (const app of apps) await followerOf(app);
const cold = await runOnce(apps, ONE_PUT, plan.coldPuts);
bench.table(
  `the first ${plan.coldPuts} puts, 1 caller`,
  cold.map((round, i) => ({
    name: apps[i]!.client,
    'calls/s': Math.round(round.perSecond),
    'processor ms/call': processorMs(round)?.toFixed(2),
  })),
);
await runOnce(apps, WARMUP, plan.warmupPuts);

const sides = apps
  .flatMap((app) => loads.map((load) => ({ app, load, ...sideOf(app, load, plan.ms) })))
  // The lock of `etcd3` has no queue: it fails if the lock is held.
  .filter(({ app, load }) => app.client !== 'etcd3' || load !== HANDOVERS);
const results = (await alternate(sides, plan)).map((rounds, i) => ({
  ...sides[i]!,
  rates: rounds.map(({ perSecond }) => perSecond),
  cores: rounds.map(({ cores }) => cores),
  costs: rounds.map(processorMs),
}));

for (const load of loads) {
  const rows = results.filter((result) => result.load === load);
  const [fastest] = rows.slice(1).sort((a, b) => median(b.rates) - median(a.rates));
  bench.table(
    load.title,
    rows.map(({ app, rates, cores, costs }) => ({
      name: app.client,
      'calls/s': spread(rates),
      cores: spread(cores),
      'processor ms/call': spread(costs),
      ...(app === embedded && fastest && { [`relative to ${fastest.app.client}`]: ratioSpread(rates, fastest.rates) }),
    })),
  );
}

const [puts, free, handovers] = [ONE_PUT, FREE_LOCK, HANDOVERS].map(
  (load) => results.find((result) => result.load === load)?.rates,
);
if (puts && free && handovers)
  bench.table("embedded locks, relative to one caller's puts", [
    { name: 'time of a free lock', ratio: ratioSpread(puts, free) },
    { name: 'rate of handovers', ratio: ratioSpread(handovers, puts) },
  ]);

const queue: Load = { title: `a queue of ${plan.waiters} waiters`, call: 'lock', callers: plan.waiters };
if (!bench.skips(queue.title)) {
  // On an overloaded machine, the waiters lose their leases and keep joining again.
  setTimeout(() => {
    throw new Error('The queue has not drained in a minute. Run the benchmark on an idle machine.');
  }, 60_000);
  const { seconds, cores } = (await alternate([sideOf(embedded, queue, 0)], { warmup: 0, rounds: 1 }))[0]![0]!;
  bench.table(queue.title, [
    { seconds: seconds.toFixed(1), 'processor seconds': cores && (cores * seconds).toFixed(1) },
  ]);
}
bench.end();
process.exit();
