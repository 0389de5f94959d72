import { type DecodeError, isDecodeError } from '@dsys/codec';
import { Option } from 'commander';
import type { Context } from './context.ts';
import { type CommandError, inputError } from './exit.ts';
import { writeWhole } from './file.ts';
import { showKey } from './key.ts';
import { peekSource } from './peek.ts';
import { shellWord } from './shell-word.ts';
import { Source } from './source.ts';

/** Largest sketch that is read, in bytes. A Bloom filter of 2^32 bits has half a gigabyte. */
export const MAX_SKETCH_BYTES: number = 1024 * 2 ** 20;

/** The option `--out`, for a command to add. */
export const outOption = (): Option =>
  new Option('--out <file>', 'write the sketch to this file, to merge later or load in a program');

/**
 * Reads a sketch from a file (`-` for stdin). Throws an input error if `read` rejects it. `forLines` is the command
 * that reads lines, which the error suggests for a text file.
 */
export async function readSketch<S>(
  context: Context,
  path: string,
  forLines: string,
  read: (bytes: Uint8Array) => S,
): Promise<S> {
  const source = new Source(context, path);
  const { name } = source;
  const { head, all } = await peekSource(source.bytes(), MAGIC.length);

  // Reject a file early if it cannot be a sketch, because a device such as /dev/zero never ends.
  const isSketch = MAGIC.every((byte, i) => byte === head[i]);
  const bytes = isSketch ? await source.whole(all, MAX_SKETCH_BYTES) : head;
  await all.return();

  const explainHint = `To see what the file is: dsys explain ${shellWord(path)}.`;
  if (!isSketch) {
    throw inputError(
      `${name} is not a dsys sketch: the file begins "${showKey(head.subarray(0, 12))}"`,
      `For the lines of a file, write ${forLines} --keys ${shellWord(path)}. ${explainHint}`,
    );
  }

  return decoded(bytes, read, (error) => inputError(`${name}: ${error.message}`, explainHint)).value;
}

/** The first bytes of every envelope of `@dsys/codec`. */
const MAGIC = [0xe4, 0x73, 0x79, 0x73];

/**
 * Decodes the bytes with `read`. If it refuses them, the function tries again without the line end that `redis-cli
 * --raw GET` adds. Throws the error of `refusal` for a `DecodeError`.
 */
export function decoded<T>(
  bytes: Uint8Array,
  read: (bytes: Uint8Array) => T,
  refusal: (error: DecodeError) => CommandError,
): { readonly value: T; readonly hadLineEnd: boolean } {
  try {
    return { value: read(bytes), hadLineEnd: false };
  } catch (error) {
    if (!isDecodeError(error)) throw error;
    const end = bytes.at(-1) === 0x0a ? (bytes.at(-2) === 0x0d ? 2 : 1) : 0;
    for (let cut = 1; cut <= end; cut++) {
      try {
        return { value: read(bytes.subarray(0, -cut)), hadLineEnd: true };
      } catch {
        // The first error is more informative.
      }
    }
    throw refusal(error as DecodeError);
  }
}

/** Writes a sketch completely or not at all. Throws `CommandError` when it can't be written. */
export async function writeSketch(path: string, bytes: Uint8Array): Promise<void> {
  try {
    await writeWhole(path, bytes);
  } catch (error) {
    throw inputError(
      `${path} can't be written: ${(error as Error).message}`,
      'Free up disk space, or write to another location.',
    );
  }
}
