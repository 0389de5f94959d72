/** Turns the library's errors into the command's. */
import { KvError, NotApplied, OutcomeUnknown } from '@dsys/kv';
import { inputError, usageError } from '../../shared/exit.ts';

/** The flag for each option of the library, and a hint in terms of flags if the library's message names other options. */
export type Flags = Readonly<Record<string, string | readonly [flag: string, hint: string]>>;

/** Returns other errors as they are. */
export function commandErrorOf(error: unknown, flags: Flags): unknown {
  if (error instanceof KvError || error instanceof NotApplied || error instanceof OutcomeUnknown) {
    return inputError(error.message);
  }
  const { code, option, message } = Object(error) as { code?: unknown; option: string; message: string };
  if (code !== 'bad-option') return error;
  const [flag = option, hint] = [flags[option] ?? flags[option.split(/[.[]/)[0]!]].flat();
  return usageError(message.startsWith(option) ? flag + message.slice(option.length) : message, hint);
}
