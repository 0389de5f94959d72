/** Runs the members as child processes, in place of systemd or Kubernetes. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts } from '../../advanced/http-kv/free-ports.ts';

export const IDS = ['n1', 'n2', 'n3'];

export async function processCluster(program: string) {
  const folder = await mkdtemp(join(tmpdir(), 'order-service-'));
  const ports = await freePorts(IDS.length);
  const members = Object.fromEntries(IDS.map((id, i) => [id, `127.0.0.1:${ports[i]}`]));
  const adminOf = (id: string) => `127.0.0.1:${ports[IDS.indexOf(id)]! + 1000}`;
  const running = new Map<string, { child: ChildProcess; exited: Promise<unknown> }>();

  async function stop(id: string, signal: NodeJS.Signals): Promise<void> {
    running.get(id)?.child.kill(signal);
    await running.get(id)?.exited;
  }

  return {
    members,
    /** Replaces a member's process. It resolves when the new one is ready, and rejects with its last message if it exits. */
    async deploy(id: string, release: number): Promise<void> {
      await stop(id, 'SIGTERM');
      const args = [`${release}`, id, join(folder, id), JSON.stringify(members), adminOf(id)];
      const child = spawn(process.execPath, [...process.execArgv, program, ...args]);
      const exited = once(child, 'close');
      running.set(id, { child, exited });
      let errors = '';
      child.stderr.on('data', (chunk: Buffer) => (errors += chunk));
      const isReady = await Promise.race([once(child.stdout, 'data').then(() => true), exited.then(() => false)]);
      if (!isReady) throw new Error(errors.trim().split('\n').at(-1));
    },
    /** Sends the same request as `dsys raft activate`. Returns the active release as JSON. */
    async activate(): Promise<string> {
      const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{}' };
      const response = await fetch(`http://${adminOf('n1')}/activate`, request);
      if (!response.ok) throw new Error(await response.text());
      return JSON.stringify(((await response.json()) as { active: object }).active);
    },
    async close(): Promise<void> {
      await Promise.all(IDS.map((id) => stop(id, 'SIGKILL')));
      await rm(folder, { recursive: true });
    },
  };
}
