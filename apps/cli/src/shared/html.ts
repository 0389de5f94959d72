/** Writes drawings into files. */
import { Option } from 'commander';
import type { Context } from './context.js';
import { inputError } from './exit.js';
import { writeWhole } from './file.js';

/** The option `--html`, with a description of the drawing. */
export const htmlOption = (description: string): Option => new Option('--html <file>', description);

/**
 * Writes a drawing completely or not at all, and says so on stderr. For `-` it goes to stdout. Throws `CommandError`
 * when the file can't be written.
 */
export async function writeHtml(context: Context, path: string, html: string): Promise<void> {
  if (path === '-') return context.write(html);
  try {
    await writeWhole(path, html);
  } catch (error) {
    throw inputError(`${path} can't be written: ${(error as Error).message}`, 'Name a file in a folder that exists.');
  }
  context.note(`the drawing is in ${path}`);
}
