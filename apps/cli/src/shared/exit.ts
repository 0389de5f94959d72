/**
 * The exit codes. They never change, since scripts branch on them:
 *
 *     0     done, nothing to report
 *     1     done, with a finding: placements differ, or a limit of --fail-above is passed
 *     2     the call is wrong: an unknown option, a value out of range; of `dsys check` also: undecided
 *     3     the input is wrong: a missing file, a bad line, an empty list; or the output can't be written
 *     70    the command itself is wrong: a bug, please report it
 *     130   interrupted by Ctrl-C (143: by SIGTERM)
 */
export const EXIT = { ok: 0, finding: 1, usage: 2, badInput: 3, bug: 70, interrupted: 130 } as const;

/** An error that is not a bug. It is printed on stderr in one or two lines, without a stack. */
export class CommandError extends Error {
  readonly exitCode: number;
  /** The next step for the user, as a sentence. */
  readonly hint: string | undefined;

  constructor(exitCode: number, message: string, hint?: string) {
    super(message);
    this.exitCode = exitCode;
    this.hint = hint;
  }
}

/** Makes the error for a wrong call. */
export const usageError = (message: string, hint?: string): CommandError => new CommandError(EXIT.usage, message, hint);

/** Makes the error for a wrong input. Begin the message with the place (`nodes.txt:4`). */
export const inputError = (message: string, hint?: string): CommandError =>
  new CommandError(EXIT.badInput, message, hint);

/** Thrown when the context's signal was aborted. */
export class Stopped extends Error {
  constructor() {
    super('stopped');
  }
}
