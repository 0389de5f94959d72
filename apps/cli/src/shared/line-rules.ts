/** The bytes that a line must not have, because they show that its file is not what the command takes it for. */
import { isUtf8 } from 'node:buffer';
import { type CommandError, inputError } from './exit.ts';
import { showText } from './key.ts';
import { CARRIAGE_RETURN } from './packed-lines.ts';
import { NOT_TEXT_HINT } from './text.ts';

export interface LineRules {
  /** What a line may have: any bytes (the default), any except NUL, or UTF-8 without NUL. */
  readonly content?: 'bytes' | 'text' | 'utf-8';
  /** Whether the lines are keys. In text, a carriage return or byte order mark within a key is then an error too. */
  readonly areKeys?: boolean;
}

const MARK = Buffer.from('\ufeff');

const viewOf = (bytes: Uint8Array): Buffer => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);

/** Whether the bytes contain a byte order mark. */
export const hasMark = (bytes: Uint8Array): boolean => viewOf(bytes).includes(MARK);

/** Returns the error for a line that breaks a rule. Its message begins with `name` and `lineNumber`. */
export function lineError(
  line: Uint8Array,
  { content = 'bytes', areKeys = false }: LineRules,
  name: string,
  lineNumber: number,
): CommandError | undefined {
  if (content === 'bytes') return undefined;

  const error = (problem: string, remedy: string): CommandError =>
    inputError(
      `${name}:${lineNumber}: ${problem}`,
      areKeys ? `${remedy} If the keys do have these bytes, pass --key-type bytes.` : remedy,
    );

  if (line.includes(0)) {
    const remedy = areKeys ? `${NOT_TEXT_HINT} If NULs end the keys, convert them: tr '\\0' '\\n'.` : NOT_TEXT_HINT;
    return error('the line has a NUL byte, so this is not text', remedy);
  }
  if (content === 'utf-8' && !isUtf8(line)) {
    const start = showText(viewOf(line).toString('latin1', 0, 40));
    return error(`"${start}" is not in UTF-8`, 'Save the file as UTF-8; Excel calls it CSV UTF-8.');
  }
  if (areKeys && line.includes(CARRIAGE_RETURN)) {
    return error('the line has a carriage return within it', 'Use one kind of line end in the whole file.');
  }
  if (areKeys && line.includes(MARK[0]!) && hasMark(line)) {
    return error('the line has a byte order mark within it', 'If files were joined, put a line end between them.');
  }
  return undefined;
}
