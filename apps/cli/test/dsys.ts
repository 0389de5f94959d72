/** Runs the command in this process, with in-memory streams. */
import { writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable, Writable } from 'node:stream';
import { newFolder } from '@dsys/machine-kit';
import { type Io, main } from '../src/index.ts';

export interface Given {
  /** The contents of stdin. If omitted, stdin is not a pipe. */
  readonly stdin?: string | Uint8Array | Readable;
  readonly env?: Record<string, string>;
  /** Both outputs are a terminal. */
  readonly isTTY?: boolean;
  /** The width of both outputs. */
  readonly columns?: number;
  readonly signal?: AbortSignal;
  readonly now?: () => number;
  readonly stdout?: Writable;
}

export interface Ended {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

/** Arguments by spaces; `${…}` is never split. */
export function dsys(call: string | readonly string[], given: Given = {}): Promise<Ended> {
  return run(typeof call === 'string' ? call.split(' ').filter((word) => word !== '') : call, given);
}

async function run(
  argv: readonly string[],
  { stdin, env = {}, isTTY = false, columns = 100, signal, now = () => 0, stdout }: Given,
): Promise<Ended> {
  const [out, err] = [new Sink(isTTY, columns), new Sink(isTTY, columns)];
  const io: Io = {
    stdin: stdin instanceof Readable ? stdin : Readable.from(stdin === undefined ? [] : [Buffer.from(stdin)]),
    stdinIsPiped: stdin !== undefined,
    stdout: stdout ?? out,
    stderr: err,
    env,
    signal: signal ?? new AbortController().signal,
    now,
  };
  const code = await main(argv, io);
  return { code, out: out.text, err: err.text };
}

class Sink extends Writable {
  text = '';
  readonly isTTY: boolean;
  readonly columns: number;

  constructor(isTTY: boolean, columns: number) {
    super({ decodeStrings: false });
    this.isTTY = isTTY;
    this.columns = columns;
  }

  override _write(chunk: string | Buffer, _encoding: string, done: () => void): void {
    this.text += String(chunk);
    done();
  }
}

let folder: string | undefined;

/** Creates a file in a temporary folder, which test files share and which is removed on exit. */
export function file(name: string, content: string | Uint8Array): string {
  folder ??= newFolder('dsys-cli-');
  const path = join(folder, name);
  writeFileSync(path, content);
  return path;
}

/** Returns an unused path in the same folder. */
export const missing = (name: string): string => join(folder ?? tmpdir(), 'not-there', name);
