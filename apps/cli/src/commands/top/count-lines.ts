import type { SpaceSaving } from '@dsys/cms';
import type { KeySource, KeysRead } from '../../shared/keys.ts';
import { allFit, LinePacker } from '../../shared/packed-lines.ts';

/** Longest key that TopK keeps. */
export const MAX_WATCHED_BYTES = 65_536;

/** `addMany` is fastest on a batch that is much larger than the list, so lines are collected up to this size. */
const BATCH_BYTES = 2 << 20;

export interface Counted {
  readonly read: KeysRead;
  /** The number of lines that were skipped because they are too long to track. */
  readonly longLines: number;
}

/** Adds all keys to the list, in input order. */
export async function countLines(top: SpaceSaving, source: KeySource): Promise<Counted> {
  const collected = new LinePacker();

  const flush = (): void => {
    top.addMany(collected.lines);
    collected.clear();
  };

  let longLines = 0;
  const read = await source.each((batch) => {
    const { forSketch, sizes } = batch;
    if ('offsets' in forSketch && allFit(forSketch, MAX_WATCHED_BYTES)) {
      collected.addAll(forSketch);
      if (collected.byteLength >= BATCH_BYTES) flush();
      return;
    }

    flush();
    for (const [i, key] of batch.keys.entries()) {
      if (typeof key === 'bigint' || key.length <= MAX_WATCHED_BYTES) {
        top.add(key, sizes?.[i] ?? 1);
      } else {
        longLines++;
      }
    }
  });

  flush();
  return { read, longLines };
}
