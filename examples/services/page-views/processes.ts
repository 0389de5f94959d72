/** Runs the members and collectors as child processes, in place of systemd or Kubernetes. */
import { type ChildProcess, execFileSync, fork } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { freePorts } from '../../advanced/http-kv/free-ports.ts';
import { COLLECTORS } from './collector.ts';
import type { Deployment } from './deployment.ts';

const CLIENTS = ['router', ...COLLECTORS];

/** Chooses free ports, and creates PBFT's keys. To survive one fault, PBFT needs four members, and the others three. */
export async function prepare(protocol: Deployment['protocol'], folder: string): Promise<Deployment> {
  const ids = protocol === 'pbft' ? ['n1', 'n2', 'n3', 'n4'] : ['n1', 'n2', 'n3'];
  const ports = await freePorts(ids.length + CLIENTS.length);
  const addressesOf = (names: string[]) => Object.fromEntries(names.map((id) => [id, `127.0.0.1:${ports.shift()}`]));
  const members = addressesOf(ids);
  if (protocol === 'pbft') {
    const dsys = join(createRequire(`${process.cwd()}/`).resolve('@dsys/cli/package.json'), '../dist/cli.js');
    const init = ['pbft', 'init', '--local', '4', '--clients', CLIENTS.join(), '--dir', folder, '--json'];
    const { cluster } = JSON.parse(execFileSync(process.execPath, [dsys, ...init], { encoding: 'utf8' }));
    for (const replica of cluster.replicas) replica.address = members[replica.id];
    writeFileSync(join(folder, 'cluster.json'), JSON.stringify(cluster));
  }
  return { protocol, folder, members, ingestion: addressesOf(CLIENTS) };
}

export class Processes {
  private readonly running = new Map<string, ChildProcess>();
  private readonly program: URL;

  constructor(program: URL) {
    this.program = program;
  }

  start(id: string, deployment: Deployment): Promise<unknown> {
    const child = fork(this.program, [id, JSON.stringify(deployment)]);
    this.running.set(id, child);
    child.once('exit', () => this.running.delete(id));
    return new Promise((resolve, reject) =>
      child.once('message', resolve).once('exit', () => reject(new Error(`${id} has failed to start`))),
    );
  }

  /** Returns the leader that a member knows, or that member during an election. */
  async leaderKnownTo(id: string): Promise<string> {
    const child = this.running.get(id)!;
    child.send('leader');
    const [{ leader }] = await once(child, 'message');
    return leader ?? id;
  }

  async kill(id: string): Promise<void> {
    const child = this.running.get(id);
    if (child?.kill('SIGKILL')) await once(child, 'exit');
  }

  async close(): Promise<void> {
    await Promise.all([...this.running.keys()].map((id) => this.kill(id)));
  }
}
