import { builtinModule } from '@dsys/codec';

const STREAMS = ['Inflate', 'BrotliCompress', 'BrotliDecompress', 'ZstdCompress', 'ZstdDecompress'];

/** The native half of a zlib stream. `write` runs on the thread pool, and then calls the function that `init` got. */
export type ZlibHandle = Record<'init' | 'write' | 'writeSync', (...args: unknown[]) => unknown>;

let prototypes: ZlibHandle[] | undefined;

/**
 * Returns the prototypes of the handles behind `node:zlib` and `CompressionStream`. They are not a documented API, but
 * unlike the module's exports, they also see a call through a saved reference, such as `promisify(gzip)`.
 */
export function zlibHandlePrototypes(): ZlibHandle[] {
  const zlib = builtinModule('node:zlib');
  prototypes ??= STREAMS.flatMap((name) => {
    const stream = (zlib?.[`create${name}`] as (() => { _handle?: ZlibHandle; close(): void }) | undefined)?.();
    const found = stream?._handle?.writeSync === undefined ? [] : [Object.getPrototypeOf(stream._handle)];
    stream?.close();
    return found;
  });
  return prototypes;
}
