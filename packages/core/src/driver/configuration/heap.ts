/** The size and use of the JavaScript heap, in runtimes that report them. */

interface HeapStatistics {
  readonly heap_size_limit: number;
  readonly used_heap_size: number;
}

interface Process {
  readonly execArgv?: readonly string[];
  readonly env?: Readonly<Record<string, string | undefined>>;
  getBuiltinModule?(id: 'node:v8'): { getHeapStatistics(): HeapStatistics } | undefined;
}

const processOf = (): Process | undefined => (globalThis as { readonly process?: Process }).process;
const statistics = (): HeapStatistics | undefined => processOf()?.getBuiltinModule?.('node:v8')?.getHeapStatistics();
const usedBytes = (): number => statistics()?.used_heap_size ?? 0;

/** @internal Returns the size of the heap that long-lived objects can use, or null if the runtime does not report it. */
export function heapLimitBytes(): number | null {
  const limit = statistics()?.heap_size_limit;
  if (!limit) return null;
  // `heap_size_limit` includes the young generation, which matters if the old one is small. The flag is in MiB, and the
  // command line overrides NODE_OPTIONS: https://nodejs.org/api/cli.html#node_optionsoptions
  const { env, execArgv = [] } = processOf()!;
  const flags = [env?.['NODE_OPTIONS'] ?? '', ...execArgv].join(' ');
  const oldSpaceMiB = Number([...flags.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1)?.[1]);
  return oldSpaceMiB > 0 ? Math.min(limit, oldSpaceMiB * 2 ** 20) : limit;
}

let collections: FinalizationRegistry<null> | undefined;
let bytesAfterCollection = 0;

/**
 * Estimates the live part of the heap. The used part can be mostly garbage, so it is read after each full collection,
 * which is when V8 finalizes an unreachable object. The result is 0 until the first collection after the first call.
 */
export function liveHeapBytes(): number {
  if (collections === undefined) {
    collections = new FinalizationRegistry(() => {
      bytesAfterCollection = usedBytes();
      collections!.register({}, null);
    });
    collections.register({}, null);
  }
  return Math.min(bytesAfterCollection, usedBytes());
}
