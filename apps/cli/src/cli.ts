#!/usr/bin/env node
import { fstatSync } from 'node:fs';
import { constants } from 'node:os';
import { main } from './main.ts';
import { EXIT } from './shared/exit.ts';
import type { Io } from './shared/io.ts';

/** Runs `main` with this process's streams and signals, and sets the exit code. */
async function run(): Promise<void> {
  const interrupt = new AbortController();
  let signalCode: number | undefined;
  let onHangup: (() => void) | undefined;

  const onSignal = (signal: NodeJS.Signals): void => {
    if (signal === 'SIGHUP' && onHangup !== undefined) return onHangup();

    // Closing a terminal can send SIGHUP twice, once from the shell and once from the kernel.
    if (signal === 'SIGHUP' && interrupt.signal.aborted) return;

    const code = 128 + constants.signals[signal];
    // A second Ctrl-C ends the process at once. The bar may have hidden the cursor and turned off line wrapping.
    if (interrupt.signal.aborted) {
      if (process.stderr.isTTY) process.stderr.write('\u001b[?25h\u001b[?7h\n');
      process.exit(code);
    }

    signalCode = code;
    interrupt.abort();
  };

  process.on('SIGINT', onSignal).on('SIGTERM', onSignal).on('SIGHUP', onSignal);

  // `main` handles stream errors while it runs. Later errors, such as a closed pipe, are ignored.
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined);
  const io: Io = {
    // The stream is created lazily, because an unread stdin would keep the process alive.
    get stdin() {
      return process.stdin;
    },
    stdinIsPiped: stdinIsPiped(),
    stdout: process.stdout,
    stderr: process.stderr,
    env: process.env,
    signal: interrupt.signal,
    onHangup(listener) {
      onHangup = listener;
      return () => (onHangup = undefined);
    },
    now: () => performance.now(),
  };

  const code = await main(process.argv.slice(2), io);
  process.exitCode = code === EXIT.interrupted ? (signalCode ?? code) : code;
}

/**
 * Whether stdin is a shell's pipe or a redirected file. It is false for a terminal, for /dev/null, and for a socket,
 * which a parent process may have left open for ever. In those cases only `--keys -` reads stdin.
 */
function stdinIsPiped(): boolean {
  try {
    const stats = fstatSync(0);
    return stats.isFIFO() || stats.isFile();
  } catch {
    return false;
  }
}

void run();
