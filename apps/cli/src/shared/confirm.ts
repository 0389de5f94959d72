import { Option } from 'commander';
import type { Context } from './context.ts';
import { usageError } from './exit.ts';

/** The option `--yes`, for commands that ask before an irreversible change. */
export const yesOption = (): Option => new Option('--yes', 'skip the confirmation prompt');

/** `--yes` for a command that adds members. It does not prompt, but scripts pass the flag to every membership change. */
export const unneededYesOption = (): Option =>
  new Option('--yes', 'has no effect, because this command does not prompt');

/** Prompts for confirmation. Only `y` and `yes` confirm. Throws a usage error if stderr is not a terminal. */
export async function confirm(context: Context, question: string, yes: boolean): Promise<boolean> {
  if (yes) return true;
  const { stderr } = context.io;
  if (stderr.isTTY !== true) {
    throw usageError(`${question} Confirmation requires a terminal`, 'Add --yes to make the change.');
  }
  stderr.write(`${question} [y/N] `);
  const isConfirmed = /^\s*y(?:es)?\s*$/i.test(await lineOf(context));
  if (!isConfirmed) context.note('nothing was done');
  return isConfirmed;
}

async function lineOf(context: Context): Promise<string> {
  const stdin = context.takeStdin();
  const stop = (): unknown => stdin.destroy();
  context.signal.addEventListener('abort', stop);

  let text = '';
  try {
    for await (const chunk of stdin) {
      text += String(chunk);
      if (text.includes('\n') || text.length > 100) break;
    }
  } catch (error) {
    context.throwIfStopped();
    throw error;
  } finally {
    context.signal.removeEventListener('abort', stop);
  }

  context.throwIfStopped();
  return text.split('\n')[0]!;
}
