/** Manages processes of one program, each with an ID and a data directory that survives restarts. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { newScratch } from '@dsys/machine-kit';
import { build } from 'esbuild';

/** Returns the command for a node. `folder` is its data directory. */
export type Command = (
  id: string,
  folder: string,
) => {
  readonly program: string;
  readonly args: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
};

/** Returns a program's arguments. `built` is a JavaScript file to run instead. */
export type Given = (
  id: string,
  folder: string,
) => { readonly args?: string[]; readonly env?: Record<string, string>; readonly built?: string };

export class Processes {
  private readonly root: string;
  private readonly command: Command;
  private readonly running = new Map<string, ChildProcessWithoutNullStreams>();
  /** Recent stderr output, shown when a run fails. */
  private readonly complaints: { readonly id: string; readonly text: string }[] = [];

  static async create(command: Command): Promise<Processes> {
    return new Processes(newScratch('cluster-'), command);
  }

  /** Bundles a TypeScript program once from the package sources, so that it starts quickly. */
  static async ofSource(file: string, given: Given): Promise<Processes> {
    const root = newScratch('cluster-');
    const program = join(root, 'program.mjs');
    await writeFile(program, await bundle(file));
    return new Processes(root, (id, folder) => {
      const { args = [], env = {}, built = program } = given(id, folder);
      return { program: process.execPath, args: ['--enable-source-maps', built, ...args], env };
    });
  }

  private constructor(root: string, command: Command) {
    this.root = root;
    this.command = command;
  }

  /** Starts a process that is not running. */
  start(id: string): ChildProcessWithoutNullStreams {
    if (this.isRunning(id)) throw new Error(`${id} runs already`);
    const { program, args, env } = this.command(id, this.folderOf(id));
    const child = spawn(program, args, { env: { ...process.env, ...env }, stdio: 'pipe' });
    child.stdin.on('error', () => undefined); // Ignore writes to a killed process.
    child.stderr.on('data', (chunk: Buffer) => {
      this.complaints.push({ id, text: String(chunk) });
      if (this.complaints.length > 500) this.complaints.shift();
    });
    child.once('exit', () => {
      if (this.running.get(id) === child) this.running.delete(id);
    });
    this.running.set(id, child);
    return child;
  }

  /** Returns whether the process has not exited. */
  isRunning(id: string): boolean {
    return this.running.has(id);
  }

  /** PIDs of the running processes, by ID. */
  get pids(): ReadonlyMap<string, number> {
    return new Map([...this.running].map(([id, child]) => [id, child.pid!]));
  }

  /** Returns the stderr output of one process, or of all with their IDs. */
  said(id?: string): string {
    if (id === undefined) return this.complaints.map((each) => `${each.id}: ${each.text}`).join('');
    return this.complaints.map((each) => (each.id === id ? each.text : '')).join('');
  }

  folderOf(id: string): string {
    return join(this.root, id);
  }

  /** Sends SIGKILL and resolves on exit. This also kills a paused process. */
  async kill(id: string): Promise<void> {
    const child = this.running.get(id);
    if (child === undefined) return;
    const gone = once(child, 'exit');
    child.kill('SIGKILL');
    await gone;
  }

  /** Suspends the process until `resume`. */
  pause(id: string): void {
    this.running.get(id)?.kill('SIGSTOP');
  }

  resume(id: string): void {
    this.running.get(id)?.kill('SIGCONT');
  }

  /** Kills the process and deletes its data. */
  async wipe(id: string): Promise<void> {
    await this.kill(id);
    await rm(this.folderOf(id), { recursive: true, force: true });
  }

  /** Kills all, and removes all folders. */
  async close(): Promise<void> {
    await Promise.all([...this.running.keys()].map((id) => this.kill(id)));
    await rm(this.root, { recursive: true, force: true });
  }
}

const bundles = new Map<string, Promise<Uint8Array>>();

function bundle(file: string): Promise<Uint8Array> {
  const known = bundles.get(file);
  if (known !== undefined) return known;
  const made = build({
    entryPoints: [file],
    write: false,
    bundle: true,
    platform: 'node',
    format: 'esm',
    conditions: ['@dsys/source'],
    // CommonJS packages such as `ws` load Node.js modules with `require`.
    banner: { js: "import { createRequire } from 'node:module'; const require = createRequire(import.meta.url);" },
    sourcemap: 'inline',
    sourcesContent: false, // Parsing them took a quarter of the startup time.
    logLevel: 'warning',
  }).then(({ outputFiles }) => outputFiles[0]!.contents);
  bundles.set(file, made);
  return made;
}
