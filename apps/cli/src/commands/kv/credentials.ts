/** No flag holds a secret, because other users can see a process's arguments. */
import type { Context } from '../../shared/context.ts';
import { linesOf } from '../../shared/secret-file.ts';

/** Returns the file's text without blank lines and its last line break, or else the variable's value. */
export const secretFrom = ({ io }: Context, file: string | undefined, variable: string): string | undefined =>
  file === undefined
    ? io.env[variable]
    : linesOf(file)
        .map(({ text }) => text)
        .join('\n');
