/** Writes drawings into files. */
import { Option } from 'commander';
import type { Context } from './context.ts';
import { inputError } from './exit.ts';
import { writeWhole } from './file.ts';

/** The option `--html`, with a description of the drawing. */
export const htmlOption = (description: string): Option => new Option('--html <file>', description);

/**
 * Writes a drawing atomically and reports the path on stderr. `-` means stdout. Throws `CommandError` if the file
 * cannot be written.
 */
export async function writeHtml(context: Context, path: string, html: string): Promise<void> {
  if (path === '-') return context.write(html);
  try {
    await writeWhole(path, html);
  } catch (error) {
    throw inputError(`${path} can't be written: ${(error as Error).message}`, 'Choose a path in an existing folder.');
  }
  context.note(`the drawing is in ${path}`);
}
