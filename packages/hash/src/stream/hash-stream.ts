import { abortable } from '../abortable.ts';
import { withCode } from '../errors.ts';
import { isUint8Array } from '../keys/is-uint8-array.ts';
import { createXxh32, createXxh64, type StreamingHash } from './streaming-hash.ts';

/** A source of bytes: an array of chunks, a Node stream, an async generator, a web stream (`response.body`). */
export type ByteChunks = Iterable<Uint8Array> | AsyncIterable<Uint8Array> | ReadableBytes;

/**
 * The subset of the web `ReadableStream` interface that this package uses. Not every runtime supports iterating over a
 * stream.
 */
export interface ReadableBytes {
  /** Locks the stream and returns its reader. */
  getReader(): ReadableBytesReader;
}

/** The part of a web `ReadableStreamDefaultReader` that is used here. */
export interface ReadableBytesReader {
  /** The next chunk, or `done`. */
  read(): Promise<{ done: boolean; value?: Uint8Array | undefined }>;
  /** Cancels the stream. */
  cancel(reason?: unknown): Promise<void>;
}

/** Options for the hash of a stream. */
export interface StreamOptions<Seed> {
  /**
   * The hash seed.
   *
   * @defaultValue 0
   */
  readonly seed?: Seed | undefined;
  /** Aborts hashing: the promise rejects with the signal's reason, and the source is closed. */
  readonly signal?: AbortSignal | undefined;
  /** Called after each chunk with the number of bytes hashed so far. */
  readonly onProgress?: ((bytes: number) => void) | undefined;
}

/**
 * Computes the XXH32 of a stream. Rejects with the source's error, the signal's reason, or a `TypeError` if a chunk is
 * not a `Uint8Array`.
 *
 * @example
 * ```ts
 * import { xxh32Stream } from '@dsys/hash/stream';
 *
 * const checksum = await xxh32Stream([Uint8Array.of(1, 2), Uint8Array.of(3)]);
 * ```
 */
export async function xxh32Stream(chunks: ByteChunks, options: StreamOptions<number> = {}): Promise<number> {
  return consume(await createXxh32(checked(options).seed), chunks, options);
}

/**
 * Computes the XXH64 of a stream. Rejects with the source's error, the signal's reason, or a `TypeError` if a chunk is
 * not a `Uint8Array`.
 *
 * @example
 * ```ts
 * import { xxh64Stream } from '@dsys/hash/stream';
 *
 * declare const chunks: AsyncIterable<Uint8Array>;
 * const checksum = await xxh64Stream(chunks, { onProgress: (bytes) => console.log(bytes) });
 * ```
 */
export async function xxh64Stream(chunks: ByteChunks, options: StreamOptions<bigint> = {}): Promise<bigint> {
  return consume(await createXxh64(checked(options).seed), chunks, options);
}

const OPTION_NAMES = ['seed', 'signal', 'onProgress'];

/** Checks the options without `resolveOptions`, because `@dsys/codec` depends on this package. */
function checked<T extends object>(options: T): T {
  if (typeof options !== 'object' || options === null) {
    throw withCode(new TypeError(`options must be an object, got ${String(options)}`), 'options-type');
  }

  for (const [option, value] of Object.entries(options)) {
    if (OPTION_NAMES.includes(option) || value === undefined) continue;
    const message = `unknown option ${JSON.stringify(option.slice(0, 64))}. The options are: ${OPTION_NAMES.join(', ')}.`;
    throw withCode(Object.assign(new RangeError(message), { option }), 'bad-option');
  }
  return options;
}

const ITERABLE = ['getReader', Symbol.asyncIterator, Symbol.iterator] as const;

async function consume<T>(
  hasher: StreamingHash<T>,
  chunks: ByteChunks,
  { signal, onProgress }: StreamOptions<unknown>,
): Promise<T> {
  const source = open(chunks);
  let bytes = 0;
  try {
    signal?.throwIfAborted();
    for (;;) {
      const { done, value } = await abortable(source.next(), signal);
      if (done === true) return hasher.digest();
      if (!isUint8Array(value)) {
        const hint = typeof value === 'string' ? '; pipe text through a TextEncoderStream first' : '';
        throw withCode(new TypeError(`a chunk must be a Uint8Array, got ${typeof value}${hint}`), 'chunk-type');
      }
      hasher.update(value);
      bytes += value.length;
      onProgress?.(bytes);
    }
  } catch (error) {
    source.stop(error);
    throw error;
  }
}

interface Source {
  next(): Promise<{ done?: boolean | undefined; value?: unknown }>;
  /** Closes the source without waiting, so that a hung source cannot delay an abort. */
  stop(reason: unknown): void;
}

function open(chunks: ByteChunks): Source {
  if (typeof chunks !== 'object' || chunks === null || !ITERABLE.some((name) => name in chunks)) {
    throw withCode(
      new TypeError(`chunks must be a stream or a list of Uint8Arrays, got ${typeof chunks}`),
      'chunk-type',
    );
  }

  if ('getReader' in chunks) {
    const reader = chunks.getReader();
    return { next: () => reader.read(), stop: (reason) => void reader.cancel(reason).catch(ignore) };
  }

  const iterator = Symbol.asyncIterator in chunks ? chunks[Symbol.asyncIterator]() : chunks[Symbol.iterator]();
  return {
    next: async () => iterator.next(),
    stop: () => {
      // Destroy a Node stream explicitly. Its iterator does not close it before the first read or while a read is
      // pending.
      (chunks as Destroyable).destroy?.();
      void (async () => iterator.return?.())().catch(ignore);
    },
  };
}

/** A source that may have the `destroy` method of a Node stream. */
interface Destroyable {
  destroy?(): void;
}

/** Ignores errors from closing the source, because the caller receives the original error. */
const ignore = (): undefined => undefined;
