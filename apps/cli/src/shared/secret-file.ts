/** Reads files with secrets, passwords and tokens, as editors and configuration tools save them. */
import { usageError } from './exit.ts';
import { readText } from './text-file.ts';

/** A line that is not blank. `number` starts at 1. */
interface Line {
  readonly text: string;
  readonly number: number;
}

/** Returns the lines that are not blank. */
export function linesOf(file: string): Line[] {
  return readText(file)
    .split(/\r\n|\r|\n/)
    .map((text, i) => ({ text, number: i + 1 }))
    .filter(({ text }) => text.trim() !== '');
}

/** Returns the secrets in a file, one per line. Every line is a key to the cluster, so guessable text is refused. */
export function secretsIn(file: string): string[] {
  const lines = linesOf(file).filter(({ text }) => !text.trimStart().startsWith('#'));
  if (lines.length === 0) throw usageError(`${file} does not contain a secret`, REMEDY);

  return lines.map(({ text, number }) => {
    const secret = text.trim();
    // Base64 has `=` only at its end.
    const fault = /\s/.test(secret)
      ? 'contains spaces'
      : /^[A-Za-z_]\w*=[^=]/.test(secret)
        ? 'has the form NAME=value'
        : null;
    if (fault !== null) throw usageError(`line ${number} of ${file} is not a secret, because it ${fault}`, REMEDY);
    return secret;
  });
}

const REMEDY =
  'Put each secret alone on a line, such as the output of openssl rand -hex 32, and start comments with #.';
