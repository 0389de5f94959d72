/** Quoting for the commands that the CLI suggests. */
import { showText } from './key.ts';

/** Formats a text as one argument for a POSIX shell. */
export const shellWord = (text: string): string =>
  /^[\w./:=@-]+$/.test(text) ? text : `'${showText(text, Number.POSITIVE_INFINITY).replaceAll("'", "'\\''")}'`;
