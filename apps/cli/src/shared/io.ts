import type { Readable, Writable } from 'node:stream';

/**
 * Streams, environment, signal and clock for a command. They are handed in, so that tests can run commands in their own
 * process. `cli.ts` makes one from `process`.
 */
export interface Io {
  readonly stdin: Readable;
  /** Whether stdin is a pipe or a redirected file. Then a command reads keys from it without being told to. */
  readonly stdinIsPiped: boolean;
  readonly stdout: OutputStream;
  readonly stderr: OutputStream;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Aborted by Ctrl-C. */
  readonly signal: AbortSignal;
  /** Milliseconds since any fixed moment. */
  now(): number;
}

/** A stream to write to. `isTTY` is true when it is a terminal. */
export type OutputStream = Writable & { readonly isTTY?: boolean | undefined; readonly columns?: number | undefined };
