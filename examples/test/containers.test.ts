/**
 * Tests the guide's systemd unit and container file. A PID namespace replaces Docker, because that is what affects a
 * restart.
 */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { MOUNTS, pathOf, SYSTEMD, testWith } from '@dsys/machine-kit';
import { build } from 'esbuild';
import { afterAll, expect } from 'vitest';
import { Client } from '../http-kv/client.js';
import { freePorts } from '../http-kv/free-ports.js';

const page = readFileSync(new URL('../../apps/docs/guide/containers.md', import.meta.url), 'utf8');
const fence = (language: string): string => new RegExp(`^\`\`\`${language}\\n(.*?)^\`\`\``, 'ms').exec(page)![1]!;
const folder = mkdtempSync(join(tmpdir(), 'containers-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

testWith([SYSTEMD], 'systemd accepts the unit file', () => {
  const file = join(folder, 'http-kv.service');
  writeFileSync(file, fence('ini').replace('/usr/bin/node', process.execPath));
  const said = execFileSync(pathOf(SYSTEMD), ['verify', '--man=no', file], { encoding: 'utf8', stdio: 'pipe' });
  expect(said).toBe('');
});

testWith([MOUNTS], 'a killed container restarts on its volume, becomes healthy and shuts down cleanly', async () => {
  const [port] = await freePorts(1);
  const container = new Container(fence('dockerfile'), port!);
  await container.build();
  const client = new Client({ n1: `http://127.0.0.1:${port! + 1000}` });
  const first = await container.run('bootstrap');
  expect(await client.put('visits', 7)).toBe(7);
  container.check();
  first.kill('SIGKILL');
  await once(first, 'exit');
  // Simulates another container in between, so that the next one has different process IDs and a different namespace.
  const between = spawn('unshare', ['-pf', '--kill-child', 'sleep', '60']);
  const again = await container.run('restart');
  between.kill('SIGKILL');
  expect(await client.get('visits')).toBe(7);
  container.check();
  const ended = once(again, 'exit');
  const node = readFileSync(`/proc/${again.pid}/task/${again.pid}/children`, 'utf8').trim();
  process.kill(Number(node), 'SIGTERM');
  expect(await ended).toEqual([0, null]);
});

/** Emulates the container as its process would see it. */
class Container {
  private readonly file: string;
  private readonly port: number;

  constructor(file: string, port: number) {
    this.file = file;
    this.port = port;
  }

  /** Builds the bundle with the guide's command. */
  async build(): Promise<void> {
    expect(page).toContain('esbuild http-kv/node.ts --bundle --platform=node --format=esm --outfile=node.mjs');
    await build({
      entryPoints: [fileURLToPath(new URL('../http-kv/node.ts', import.meta.url))],
      bundle: true,
      platform: 'node',
      format: 'esm',
      outfile: join(folder, 'node.mjs'),
      conditions: ['@dsys/source'],
    });
  }

  /** Starts the container with the guide's arguments, and resolves once the node is up. */
  async run(how: 'bootstrap' | 'restart'): Promise<ChildProcess> {
    const [, args] = new RegExp(`^docker run .* http-kv (${how} .*)$`, 'm').exec(page)!;
    const command = [...this.words('ENTRYPOINT'), ...args!.split(' ')];
    const child = spawn('unshare', ['-pf', '--mount-proc', '--kill-child', ...command.map((word) => this.here(word))], {
      cwd: folder,
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    const ended = once(child, 'exit').then(() => Promise.reject(new Error('the container ended')));
    ended.catch(() => undefined);
    await Promise.race([once(child.stdout, 'data'), ended]);
    return child;
  }

  /** Throws if the health check fails. */
  check(): void {
    const [program, ...args] = this.words('HEALTHCHECK .* CMD').map((word) => this.here(word));
    execFileSync(program!, args);
  }

  private words(instruction: string): string[] {
    return JSON.parse(new RegExp(`^${instruction} (\\[.*\\])$`, 'm').exec(this.file)![1]!) as string[];
  }

  /** Maps the volume, address and ports to local equivalents. */
  private here(word: string): string {
    return word
      .replace('/data/', `${folder}/data-`)
      .replace('=10.0.0.1:7001', `=127.0.0.1:${this.port}`)
      .replace(':9001', `:${this.port + 2000}`);
  }
}
