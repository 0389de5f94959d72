/**
 * The encoding of log entries and their results. An entry is JSON, in one of two formats:
 *
 *     1    [name, argument]                                             written by the example of release 0.7
 *     2    ["format 2", { name, argument, sqliteVersion, checksum }]
 *
 * Code that knows only format 1 takes "format 2" for an unknown operation, and stops instead of misreading the entry.
 */

/** A call of an operation. */
export interface Command {
  readonly name: string;
  readonly argument: unknown;
  /** The proposer's version of SQLite. Format 1 has none. */
  readonly sqliteVersion?: string;
  /** The checksum of the operation's source code on the proposer. Built-in operations have none. */
  readonly checksum?: string | undefined;
}

const FORMAT_2 = 'format 2';

export const encodeCommand = (command: Command): Uint8Array => encode([FORMAT_2, command]);

export function decodeCommand(bytes: Uint8Array): Command {
  const text = new TextDecoder().decode(bytes);
  if (text.startsWith(`["${FORMAT_2}",`)) return JSON.parse(text, untag)[1];

  const [name, argument] = JSON.parse(text);
  return { name, argument };
}

/** Encodes a JSON value that may also contain bytes and bigints. */
export const encode = (value: unknown): Uint8Array => new TextEncoder().encode(JSON.stringify(value, tag));
export const decode = <T>(bytes: Uint8Array): T => JSON.parse(new TextDecoder().decode(bytes), untag);

/** Bytes become `$b` and base64, and a bigint becomes `$i` and digits. A text that starts with `$` gets the tag `$t`. */
function tag(this: Record<string, unknown>, key: string, value: unknown): unknown {
  // For a Buffer, `value` is already the result of its toJSON().
  const original = this[key];
  if (original instanceof Uint8Array) return `$b${original.toBase64()}`;
  if (typeof original === 'bigint') return `$i${original}`;
  return typeof value === 'string' && value.startsWith('$') ? `$t${value}` : value;
}

function untag(_key: string, value: unknown): unknown {
  if (typeof value !== 'string' || !value.startsWith('$')) return value;

  const content = value.slice(2);
  if (value[1] === 'b') return Buffer.from(content, 'base64');
  return value[1] === 'i' ? BigInt(content) : content;
}
