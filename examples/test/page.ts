/**
 * Runs a page's commands in one shell and compares their output with the page. Ports are mapped to free local ports.
 * Numbers match any number, except in responses to `curl`, and `…` matches any text.
 */
import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import type { Readable, Writable } from 'node:stream';
import { freePorts } from '../advanced/http-kv/free-ports.ts';

export interface Call {
  readonly line: string;
  readonly printed: string;
}

/** Returns the `$ …` commands of a Markdown file with their expected output. */
export const callsOf = (page: URL): Call[] => callsIn(readFileSync(page, 'utf8'));

/** Returns the `$ …` commands of a Markdown text with their expected output. */
export function callsIn(text: string): Call[] {
  const blocks = [...text.matchAll(/^```console\n([\s\S]*?)^```/gm)].map(([, block]) => block!);
  return blocks.flatMap((block) =>
    block
      .split(/^\$ /m)
      .filter((part) => part !== '')
      .map((part) => {
        const [line, ...rest] = part.split('\n');
        return { line: line!, printed: rest.join('\n') };
      }),
  );
}

export class Shell {
  private readonly shell: ChildProcessByStdio<Writable, Readable, Readable>;
  private readonly ports: readonly number[];
  private said = '';
  private errors = '';
  private count = 0;
  private isLost = false;

  /** Opens a shell in `folder`. `setup` provides the commands that a reader would have installed. */
  static async open(folder: string, setup = ''): Promise<Shell> {
    return new Shell(folder, setup, await freePorts(6));
  }

  private constructor(folder: string, setup: string, ports: readonly number[]) {
    this.ports = ports;
    // Use a separate process group, so that child processes exit with the shell.
    this.shell = spawn('bash', [], { cwd: folder, detached: true, stdio: ['pipe', 'pipe', 'pipe'] });
    this.shell.stdout.on('data', (chunk: Buffer) => (this.said += chunk));
    this.shell.stderr.on('data', (chunk: Buffer) => (this.errors += chunk));
    this.shell.stdin.write(setup);
  }

  /** Runs a command and returns its actual and expected output, with numbers and whitespace normalized. */
  async run({ line, printed }: Call): Promise<{ readonly found: string; readonly expected: string }> {
    if (this.isLost) throw new Error('a line before this one has failed');
    const end = `end of ${++this.count}.`;
    this.said = '';
    this.shell.stdin.write(`${this.withPorts(line)}\necho '${end}'\n`);
    const plain = line.startsWith('curl ') ? (text: string) => text.trim() : alike;
    const expected = plain(printed);
    // The prompt returns before a background node is ready, so wait for its startup message.
    const isDone = (): boolean =>
      this.said.includes(end) && (!line.endsWith('&') || plain(this.said.replace(end, '')) === expected);
    for (let tries = 0; !isDone() && tries < 4000; tries++) await new Promise((resolve) => setTimeout(resolve, 10));
    const found = plain(this.said.replace(end, ''));
    this.isLost = !this.said.includes(end) || !patternOf(expected).test(found);
    return { found: this.isLost ? `${found}\n(differs or has not ended)\n${this.errors}` : expected, expected };
  }

  close(): void {
    process.kill(-this.shell.pid!, 'SIGKILL');
  }

  /** Replaces the page's ports with free local ports. */
  withPorts(text: string): string {
    return text.replace(/\b([789])00([1-6])\b/g, (_, kind: string, n: string) => {
      return `${this.ports[Number(n) - 1]! + (Number(kind) - 7) * 1000}`;
    });
  }
}

const alike = (text: string): string =>
  text
    .replace(/\bnode [a-z]?\d|\b[nr]\d\b|kv-\d/g, (name) =>
      name.replace(/\d/g, (digit) => 'abcdefghij'[Number(digit)]!),
    )
    .replace(/[\d,]*\d/g, 'N')
    .replace(/ +/g, ' ')
    .trim();

function patternOf(expected: string): RegExp {
  const literals = expected.split('…').map((text) => text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'));
  return new RegExp(`^${literals.join('.*')}$`, 's');
}
