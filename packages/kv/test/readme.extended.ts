/** Runs the README's quick start in three processes. Only its ports are replaced. */
import { type ChildProcess, spawn } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { Bundles, newFolder } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { beforeEach, expect, onTestFinished, test } from 'vitest';

beforeEach(({ skip }) => skip(process.platform === 'win32', 'needs SIGSTOP'));

const readme = readFileSync(join(import.meta.dirname, '../README.md'), 'utf8');
const example = /## Quick start\n[\s\S]*?```js.*\n([\s\S]*?)\n```/.exec(readme)![1]!;

/** Bundles the example in a project that has this package installed. */
async function install() {
  let source = example;
  for (const port of ['7001', '7002', '7003']) source = source.replace(`:${port}'`, `:${await freePort()}'`);
  const project = newFolder('kv-readme-');
  mkdirSync(join(project, 'node_modules/@dsys'), { recursive: true });
  symlinkSync(join(import.meta.dirname, '..'), join(project, 'node_modules/@dsys/kv'), 'junction');
  writeFileSync(join(project, 'job.mjs'), source);
  return { project, argv: new Bundles(project, ['job.mjs']).argv('job.mjs') };
}

test('the quick start has at most 15 lines', () => {
  expect(example).toContain('kv.every(');
  expect(example.split('\n').length).toBeLessThanOrEqual(15);
});

test('the quick start runs each tick in one process, through SIGSTOP and kill -9', async () => {
  const { project, argv } = await install();
  const runs: { id: string; tick: number; token: number }[] = [];
  const output = new EventEmitter();
  const processes = new Map<string, ChildProcess>();
  for (const id of ['n1', 'n2', 'n3']) {
    const child = spawn(process.execPath, [...argv, id], { cwd: project, stdio: ['ignore', 'pipe', 'pipe'] });
    processes.set(id, child);
    let errors = '';
    child.stderr.on('data', (chunk) => (errors += chunk));
    const closed = once(child, 'close').then(([, signal]) => {
      if (signal !== 'SIGKILL') output.emit('error', new Error(`${id} exited: ${errors}`));
    });
    onTestFinished(() => {
      child.kill('SIGKILL');
      return closed;
    });
    createInterface(child.stdout).on('line', (line) => {
      const [tick, token] = line.slice(id.length).match(/\d+/g)!.map(Number);
      runs.push({ id, tick: tick!, token: token! });
      output.emit('run', id);
    });
  }
  /** Resolves at the start of a run, while its process holds the lock. */
  async function nextRunner(except?: string): Promise<string> {
    const [id] = await once(output, 'run');
    return id === except ? nextRunner(except) : id;
  }

  await nextRunner();
  const paused = await nextRunner();
  processes.get(paused)!.kill('SIGSTOP');
  const killed = await nextRunner(paused);
  // From here on, a majority needs the process that was paused.
  processes.get(paused)!.kill('SIGCONT');
  processes.get(killed)!.kill('SIGKILL');
  await nextRunner(killed);
  await nextRunner(killed);

  expect(new Set(runs.map(({ tick }) => tick)).size).toBe(runs.length);
  const tokens = runs.sort((a, b) => a.tick - b.tick).map(({ token }) => token);
  expect(tokens).toEqual([...new Set(tokens)].sort((a, b) => a - b));
});
