#!/usr/bin/env node
import { fstatSync } from 'node:fs';
import { main } from './main.js';
import { EXIT } from './shared/exit.js';
import type { Io } from './shared/io.js';

/** Runs `main` with this process's streams and signals, and sets the exit code. */
async function run(): Promise<void> {
  const interrupt = new AbortController();
  let signalCode: number | undefined;
  const onSignal = (signal: NodeJS.Signals): void => {
    const code = signal === 'SIGINT' ? EXIT.interrupted : SIGTERM;
    // A second Ctrl-C ends the process at once. The bar may have hidden the cursor and turned off line wrapping.
    if (interrupt.signal.aborted) {
      if (process.stderr.isTTY) process.stderr.write('\u001b[?25h\u001b[?7h\n');
      process.exit(code);
    }
    signalCode = code;
    interrupt.abort();
  };
  process.on('SIGINT', onSignal).on('SIGTERM', onSignal);
  // `main` handles errors of the streams while it runs. Later ones, when a reader has gone, are ignored.
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined);
  const io: Io = {
    // The stream is made only when it is used, since an unread stdin would keep the process alive.
    get stdin() {
      return process.stdin;
    },
    stdinIsPiped: stdinIsPiped(),
    stdout: process.stdout,
    stderr: process.stderr,
    env: process.env,
    signal: interrupt.signal,
    now: () => performance.now(),
  };
  const code = await main(process.argv.slice(2), io);
  process.exitCode = code === EXIT.interrupted ? (signalCode ?? code) : code;
}

const SIGTERM = 143;

/**
 * Whether stdin is a shell's pipe or a redirected file. It is false for a terminal, for /dev/null, and for a socket,
 * which a parent process may have left open for ever. In those cases only `--keys -` reads stdin.
 *
 * The call asks for `bigint`, since Node 20 keeps other results in one shared buffer. There the result for a pipe
 * misleads the next `realpathSync`, and with it the loading of modules.
 */
function stdinIsPiped(): boolean {
  try {
    const stats = fstatSync(0, { bigint: true });
    return stats.isFIFO() || stats.isFile();
  } catch {
    return false;
  }
}

void run();
