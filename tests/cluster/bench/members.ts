/** Starts three member processes of a service, or four on PBFT. The first leads, and makes the calls. */
import { type ChildProcess, execFileSync, fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { freePort } from '@dsys/machine-kit/ports';
import type { ClusterFile } from '@dsys/pbft/service';
import { build } from 'esbuild';
import type { Jobs } from './member-process.ts';
import { SERVICES, type Setup } from './services.ts';

const IDS = ['n1', 'n2', 'n3'];
export const THIS_CHECKOUT = fileURLToPath(new URL('../../..', import.meta.url));

export async function startMembers(service: string, checkout: string, execArgv: string[] = []) {
  if (!(service in SERVICES)) throw new Error(`Unknown service "${service}". Use ${Object.keys(SERVICES).join(', ')}.`);
  const folder = await mkdtemp(join(process.cwd(), '.bench-'));
  // The members run without a TypeScript loader, which would resolve packages to their sources.
  const outfile = join(folder, 'member.mjs');
  const entryPoints = [fileURLToPath(new URL('member-process.ts', import.meta.url))];
  await build({ entryPoints, outfile, bundle: true, platform: 'node', format: 'esm' });
  const clusters: Setup['clusters'] = [{}, {}];
  for (const addresses of clusters) for (const id of IDS) addresses[id] = `127.0.0.1:${await freePort()}`;
  const ids = service.startsWith('pbft') ? await initPbft(checkout, folder) : IDS;
  const children = ids.map((id) =>
    fork(outfile, [service, JSON.stringify({ checkout, id, dir: join(folder, id), clusters })], { execArgv }),
  );
  const exits = children.map((child) => once(child, 'exit'));

  async function close(): Promise<void> {
    for (const child of children) child.kill('SIGKILL');
    await Promise.all(exits);
    await rm(folder, { recursive: true, force: true });
  }
  async function replyOf(child: ChildProcess): Promise<unknown> {
    const reply = await Promise.race([once(child, 'message'), Promise.race(exits).then(() => null)]);
    if (reply !== null) return reply[0].result;
    await close();
    throw new Error(`A member of ${service} has exited.`);
  }
  const runOn =
    (child: ChildProcess) =>
    <Name extends keyof Jobs>(name: Name, ...args: Parameters<Jobs[Name]>) => {
      child.send([name, ...args]);
      return replyOf(child) as ReturnType<Jobs[Name]>;
    };

  await Promise.all(children.map(replyOf));
  for (const child of children.slice(1)) await runOn(child)('transferLeadership', 'n1');
  const run = runOn(children[0]!);
  await run('connect');

  /** Returns the processor time that all members have used. */
  async function cpuUs(): Promise<number> {
    const times = await Promise.all(children.map((child) => runOn(child)('cpuUs')));
    return times.reduce((sum, time) => sum + time);
  }
  const signalFollower = (signal: NodeJS.Signals): boolean => children[2]!.kill(signal);
  return { run, cpuUs, signalFollower, close };
}

/** Creates the directories and the cluster file of a PBFT cluster on free ports, and returns the members' IDs. */
async function initPbft(checkout: string, folder: string): Promise<string[]> {
  const cli = join(checkout, 'apps/cli/dist/cli.js');
  execFileSync(process.execPath, [cli, 'pbft', 'init', '--local', '4', '--dir', folder]);

  const path = join(folder, 'cluster.json');
  const cluster = JSON.parse(await readFile(path, 'utf8')) as ClusterFile;
  const replicas = [];
  for (const replica of cluster.replicas) replicas.push({ ...replica, address: `127.0.0.1:${await freePort()}` });
  await writeFile(path, JSON.stringify({ ...cluster, replicas }));
  return replicas.map(({ id }) => id);
}
