/**
 * Compares the processor time of an idle member with etcd's. Both have three processes, heartbeats every 100 ms and an
 * election timeout of 1 s. They run at the same time, because stopping one in turn would cause elections. It needs Linux.
 *
 *     npm run bench -- kv-idle [--quick] [--baseline CHECKOUT]
 */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { entryPoints, ratioSpread, spread } from '@dsys/bench-kit';
import { etcdMembers } from '@dsys/bench-kit/served';
import { freePort } from '@dsys/machine-kit/ports';
import { IDS } from './members.ts';

const [warmupMs, roundMs] = process.argv.includes('--quick') ? [20_000, 4_000] : [60_000, 20_000];
const ROUNDS = 5;

/** A member runs without a TypeScript loader, whose thread and memory would be measured too. */
const MEMBER = `
const { openKv } = await import(process.argv[1]);
await (await openKv({ ...JSON.parse(process.argv[2]), log() {} })).put('key', 'value');
console.log('ready');`;

const folder = await mkdtemp(join(process.cwd(), '.bench-'));
const clusters: { name: string; children: ChildProcess[]; percent: number[]; wakeUps: number[] }[] = [];

function launch(name: string, commands: readonly (readonly string[])[]): ChildProcess[] {
  const children = commands.map(([file, ...args]) => spawn(file!, args, { stdio: ['ignore', 'pipe', 'inherit'] }));
  clusters.push({ name, children, percent: [], wakeUps: [] });
  return children;
}

async function startKv(name: string, url: string): Promise<void> {
  const members: Record<string, string> = {};
  for (const id of IDS) members[id] = `127.0.0.1:${await freePort()}`;
  const commands = IDS.map((id) => {
    const options = { name: 'bench', id, members, dir: join(folder, name, id) };
    return [process.execPath, '--input-type=module', '--eval', MEMBER, url, JSON.stringify(options)];
  });
  const signal = AbortSignal.timeout(60_000);
  await Promise.all(launch(name, commands).map(({ stdout }) => once(stdout!, 'data', { signal })));
}

/** Returns the mean per process. The 10 ms ticks of `/proc/PID/stat` are too coarse, so it reads the scheduler's counters. */
function usageOf(children: readonly ChildProcess[]): { cpuMs: number; timeSlices: number } {
  const usage = { cpuMs: 0, timeSlices: 0 };
  for (const { pid } of children) {
    for (const thread of readdirSync(`/proc/${pid}/task`)) {
      const [cpuNs, , timeSlices] = readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'utf8').split(' ');
      usage.cpuMs += Number(cpuNs) / 1e6 / children.length;
      usage.timeSlices += Number(timeSlices) / children.length;
    }
  }
  return usage;
}

try {
  const { commands } = await etcdMembers(folder);
  if (spawnSync(commands[0]![0], ['--version']).status === 0) {
    launch('etcd', commands);
  } else {
    console.error('etcd is not measured, because it is not installed');
  }
  for (const [name, url] of entryPoints('kv')) await startKv(name, url);
  await sleep(warmupMs);

  for (let round = 0; round < ROUNDS; round++) {
    const before = clusters.map(({ children }) => usageOf(children));
    await sleep(roundMs);
    for (const [i, { children, percent, wakeUps }] of clusters.entries()) {
      const { cpuMs, timeSlices } = usageOf(children);
      percent.push((100 * (cpuMs - before[i]!.cpuMs)) / roundMs);
      wakeUps.push((1_000 * (timeSlices - before[i]!.timeSlices)) / roundMs);
    }
  }

  for (const { name, percent, wakeUps } of clusters) {
    const ratio = `${ratioSpread(percent, clusters[0]!.percent)} ${clusters[0]!.name}`;
    console.log(`${name}, per member: ${spread(percent, ' % of a core')}, ${ratio}, ${spread(wakeUps, ' wake-ups/s')}`);
  }
} finally {
  const children = clusters.flatMap((cluster) => cluster.children);
  await Promise.all(children.map((child) => child.kill('SIGKILL') && once(child, 'exit')));
  await rm(folder, { recursive: true, force: true });
}
