/** Runs the deployment example's programs on this machine. Addresses become loopback ports, and volumes become folders. */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { newFolder } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { build } from 'esbuild';
import { onTestFailed, onTestFinished } from 'vitest';
import { EXAMPLE, type Probe, type Program, read, type Variables, variablesIn } from './deployment-platforms.ts';

export const POLLING = { timeout: 240_000, interval: 100 };
export const execute = promisify(execFile);

const ADDRESS = /(guests-\d\.guests[\w.]*|10\.0\.0\.\d|n\d|\[::\]|0\.0\.0\.0|127\.0\.0\.1):(7000|9001|9002)\b/g;
const RESTART_DELAY_MS = 1_000;
const PORTS = [7000, 9001, 9002];

const ADD = '(names, name) => names.add(name).size';
const addWithTime = (time: string) => `function (names, name) { return names.add(name + '@' + ${time}).size; }`;

/** Returns code that follows the example's service with a migration, which sets the new field `host` to a value. */
const withManualMigration = (code: string, host: string) => `${code.replace('export const guests', 'const previous')}
  export const guests = {
    stateVersion: 2,
    previous,
    migrate: (names) => ({ names, host: ${host} }),
    state: { names: new Set(), host: '' },
    commands: { add: ({ names }, name) => names.add(name).size },
    queries: { list: ({ names, host }) => [host, ...names] },
    activation: 'manual',
  };`;

/** The edit that each release makes to the example's service. */
const EDITS = {
  correct: (code: string) => code,
  /** It changes a command in place. */
  edited: (code: string) => code.replace('add(name)', "add(name + '!')"),
  /** It stores the start of its process, which a trial cannot notice. */
  'local-time': (code: string) => code.replace(ADD, addWithTime('performance.timeOrigin')),
  'cluster-time': (code: string) =>
    code.replace(ADD, `[${addWithTime('performance.timeOrigin')}, ${addWithTime('this.now')}]`),
  manual: (code: string) => withManualMigration(code, "'grace'"),
  /** Its migration fails, because it does not set the new field. */
  'manual-undefined': (code: string) => withManualMigration(code, 'undefined'),
};

export type Release = keyof typeof EDITS;

/** Bundles the sources of `@dsys/raft/service` and of the `dsys` command into a `node_modules` folder. */
export async function installPackages(): Promise<string> {
  const modules = join(newFolder('deployment-packages-'), 'node_modules');
  const raft = join(modules, '@dsys/raft');
  await build({
    absWorkingDir: fileURLToPath(new URL('..', import.meta.url)),
    entryPoints: { service: '@dsys/raft/service', cli: '../apps/cli/src/cli.ts' },
    outdir: join(raft, 'dist'),
    bundle: true,
    platform: 'node',
    format: 'esm',
    conditions: ['@dsys/source'],
    banner: {
      js: "import { createRequire as requireFrom } from 'node:module'; const require = requireFrom(import.meta.url);",
    },
  });
  const manifest = { version: '0.0.0', type: 'module', exports: { './service': './dist/service.js' } };
  writeFileSync(join(raft, 'package.json'), JSON.stringify(manifest));
  writeScript(join(modules, '.bin/dsys'), `exec '${process.execPath}' '${raft}/dist/cli.js' "$@"`);
  return modules;
}
let packages: Promise<string> | undefined;

export function writeScript(file: string, line: string): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, `#!/bin/sh\n${line}\n`, { mode: 0o755 });
}

/** Starts a server that ends with the test. */
export function startServer(program: string, args: readonly string[]): void {
  const child = spawn(program, args, { env: {}, stdio: ['ignore', 'ignore', 'pipe'] });
  let log = '';
  child.stderr.on('data', (chunk) => (log = (log + chunk).slice(-2000)));
  onTestFailed(() => console.error(`${program}:\n${log}`));
  onTestFinished(() => void child.kill('SIGKILL'));
}

export class Site {
  readonly folder = newFolder('deployment-');
  secrets: Variables = {};
  /** The output of all supervised programs. */
  log = '';
  /** The number of times that each member has exited. */
  readonly exits = [0, 0, 0, 0];
  private readonly ports: number[] = [];
  private readonly running = new Set<Supervised>();

  static async open(): Promise<Site> {
    const site = new Site();
    while (site.ports.length < 4 * PORTS.length) site.ports.push(await freePort());
    packages ??= installPackages();
    for (const release of Object.keys(EDITS) as Release[]) {
      cpSync(EXAMPLE, site.project(release), { recursive: true });
      symlinkSync(await packages, join(site.project(release), 'node_modules'), 'junction');
      writeFileSync(join(site.project(release), 'guests.mjs'), EDITS[release](read('guests.mjs')));
    }
    await execute('./create-secrets.sh', { cwd: site.project() });
    site.secrets = variablesIn(readFileSync(join(site.project(), 'secret.env'), 'utf8'));
    onTestFailed(() => console.error(site.log.slice(-12_000)));
    onTestFinished(async () => void (await Promise.all([...site.running].map((each) => each.stop('SIGKILL')))));
    return site;
  }

  project(release: Release = 'correct'): string {
    return join(this.folder, release);
  }

  volume(name: string): string {
    mkdirSync(join(this.folder, name), { recursive: true });
    return join(this.folder, name);
  }

  /** A wildcard or loopback address is that of `own`. */
  withLocalAddresses(text: string, own = 0): string {
    return text.replace(ADDRESS, (_, host: string, port: string) => {
      const [, fromZero, fromOne] = /^(?:guests-(\d).*|(?:10\.0\.0\.|n)(\d))$/.exec(host) ?? [];
      const member = Number(fromZero ?? (fromOne === undefined ? own : Number(fromOne) - 1));
      return `127.0.0.1:${this.ports[member * PORTS.length + PORTS.indexOf(Number(port))]}`;
    });
  }

  /** Also shortens the delays. The trial of the edited release lasts until it fails. */
  localize({ member, command, env, workingDirectory, mounts }: Program, release: Release = 'correct') {
    const cwd = this.project(release);
    const local = (value: string) =>
      Object.hasOwn(mounts, value) ? this.volume(mounts[value]!) : this.withLocalAddresses(value, member);
    const variables: Variables = {
      ...Object.fromEntries(Object.entries(env).map(([name, value]) => [name, local(value)])),
      PATH: env['PATH']!.replace(workingDirectory, cwd),
      TRIAL_SECONDS: release === 'edited' ? '3600' : '0.2',
      RESTART_DELAY_SECONDS: '0',
    };
    const addresses =
      Object.values(variables)
        .join()
        .match(/[\w.:[\]-]+:\d+/g) ?? [];
    const foreign = addresses.find((address) => !address.startsWith('127.0.0.1:'));
    if (foreign !== undefined) throw new Error(`${foreign} has no local replacement`);
    const words = command.map((word) => (/^(\/usr\/bin\/)?node$/.test(word) ? process.execPath : word));
    return { command: words, env: variables, cwd };
  }

  /** Runs a program to its end, and returns its output. It rejects if the program fails. */
  async run(program: Program): Promise<string> {
    const { command, ...options } = this.localize(program);
    return (await execute(command[0]!, command.slice(1), options)).stdout;
  }

  /** Runs the example's client with a member's environment, and returns the guest list. */
  async runClient(member: Program, names: readonly string[] = []): Promise<string[]> {
    return (await this.run({ ...member, command: ['node', 'client.mjs', ...names] })).trim().split('\n');
  }

  /** Starts a program, and again whenever it exits. Like a supervisor, it reads the environment anew each time. */
  supervise(programOf: () => Program, release: Release = 'correct'): Supervised {
    const supervised = new Supervised(() => {
      const program = programOf();
      const { command, ...options } = this.localize(program, release);
      const child = spawn(command[0]!, command.slice(1), options);
      for (const output of [child.stdout, child.stderr])
        output.on('data', (chunk) => (this.log += `[${program.member}] ${chunk}`));
      return child.on('exit', () => this.exits[program.member]!++);
    });
    this.running.add(supervised);
    return supervised;
  }

  /** Returns the status of an HTTP request, or 0 if the member is down. */
  async statusOf(member: number, probe: Probe): Promise<number> {
    return (await this.get(member, probe)).status;
  }

  async get(member: number, { port, path }: Probe): Promise<{ status: number; text: string }> {
    try {
      const response = await fetch(this.withLocalAddresses(`http://127.0.0.1:${port}${path}`, member));
      return { status: response.status, text: await response.text() };
    } catch {
      return { status: 0, text: '' };
    }
  }
}

export class Supervised {
  starts = 0;
  private child!: ChildProcess;
  private isStopped = false;
  private readonly ended: Promise<void>;

  constructor(start: () => ChildProcess) {
    this.ended = this.repeat(start);
  }

  stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    this.isStopped = true;
    this.child.kill(signal);
    return this.ended;
  }

  private async repeat(start: () => ChildProcess): Promise<void> {
    while (!this.isStopped) {
      this.starts++;
      this.child = start();
      await once(this.child, 'exit');
      if (!this.isStopped) await sleep(RESTART_DELAY_MS);
    }
  }
}
