import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { Bundles } from '@dsys/machine-kit';
import { expect, onTestFinished } from 'vitest';
import { openLog } from '../src/file/index.ts';
import { numbered } from './child.ts';

let programs: Bundles | undefined;

/** Starts `child.ts` on a folder; `within` is a command that runs it, such as one that makes a container. */
export function startChild(
  folder: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv = {},
  within: readonly string[] = [],
): Child {
  programs ??= new Bundles(import.meta.dirname, ['child.ts']);
  const [command, ...rest] = [...within, process.execPath, ...programs.argv('child.ts'), folder, ...args];
  const child = spawn(command!, rest, { env: { ...process.env, ...env } });
  return new Child(child);
}

/** A child process and its output. */
export class Child {
  readonly lines: string[] = [];
  readonly process: ChildProcessWithoutNullStreams;
  readonly ended: Promise<void>;
  private errors = '';

  constructor(child: ChildProcessWithoutNullStreams) {
    this.process = child;
    createInterface({ input: child.stdout }).on('line', (line) => this.lines.push(line));
    child.stderr.on('data', (data: Buffer) => (this.errors += data.toString()));
    child.stdin.on('error', () => undefined);
    this.ended = new Promise((resolve) => child.on('close', () => resolve()));
  }

  say(command: string): void {
    this.process.stdin.write(`${command}\n`);
  }

  /** Waits until it has printed this many lines. */
  async hasSaid(lines: number): Promise<void> {
    while (this.lines.length < lines && this.process.exitCode === null)
      await new Promise((resolve) => setTimeout(resolve, 1));
  }

  /** Waits for a line with this prefix. */
  async hears(start: string, after = 0): Promise<string> {
    for (;;) {
      const found = this.lines.slice(after).find((line) => line.startsWith(start));
      if (found !== undefined) return found;
      if (this.process.exitCode !== null) throw new Error(`the child ended: ${this.errors}`);
      await new Promise((resolve) => setTimeout(resolve, 2));
    }
  }
}

/**
 * Kills a writing child `times` times at seeded random points, and checks each time that no acknowledged record is
 * lost.
 */
export async function killAgainAndAgain(folder: string, times: number, seed: number): Promise<{ durable: number }> {
  let state = seed;
  const draw = (): number => (state = (state * 48271) % 0x7fffffff) / 0x7fffffff;
  let durable = 0;
  let compactedTo = 1;
  const ready = (): Child => {
    const child = startChild(folder, ['65536']);
    onTestFinished(() => void child.process.kill('SIGKILL'));
    return child;
  };
  let next = ready();
  for (let time = 0; time < times; time++) {
    const child = next;
    next = ready();
    child.say('go');
    await child.hears('open');
    // Wait for progress, not time, so that a slow machine does not kill idle children.
    await child.hasSaid(draw() * 60);
    await new Promise((resolve) => setTimeout(resolve, draw() * 10));
    child.process.kill('SIGKILL');
    await child.ended;
    const said = child.lines.filter((line) => /^durable \d+$/.test(line)).map((line) => Number(line.slice(8)));
    for (const line of child.lines) {
      const [word, from, last] = line.split(' ');
      if (word !== 'compacted') continue;
      compactedTo = Number(from);
      said.push(Number(last));
    }
    durable = Math.max(durable, ...said);
    const log = await openLog(folder);
    const found = new Map<number, Uint8Array>();
    for await (const { position, bytes } of log.load()) found.set(position, bytes);
    const { firstPosition, damage } = log.status();
    expect(damage, `kill ${time} of seed ${seed}`).toBeNull();
    expect(firstPosition).toBeGreaterThanOrEqual(compactedTo);
    for (let position = firstPosition; position <= durable; position++)
      expect(found.get(position), `record ${position} after kill ${time} of seed ${seed}`).toBeDefined();
    for (const bytes of found.values())
      expect(bytes).toEqual(numbered(new DataView(bytes.buffer, bytes.byteOffset).getUint32(0)));
    await log.close();
  }
  return { durable };
}
