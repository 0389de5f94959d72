import { writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { EXIT } from './bad-input.ts';
import { type InjectedBug, page, tryVariants } from './bug-variants.ts';
import { bundle } from './bundle.ts';
import type { Io } from './io.ts';
import type { Options } from './options.ts';
import type { Place } from './systems.ts';

/** Operations after which faults end: most runs are over before by time. */
export const TABLE_OPERATIONS = 300;

/**
 * Runs all buggy variants of these systems, and prints or writes the table. Returns 1 if any variant was never
 * detected.
 */
export async function writeTable(io: Io, places: readonly Place[], options: Options): Promise<number> {
  const tried = { seeds: options.seeds!, from: options.from, workers: options.workers };
  const operations = options.operations ?? TABLE_OPERATIONS;
  const rows: InjectedBug[] = [];
  for (const place of places) {
    if (io.signal.aborted) return EXIT.interrupted;
    using loaded = await bundle(io.root, place);
    rows.push(...(await tryVariants(io, place, loaded, { ...tried, operations })));
  }

  if (io.signal.aborted) return EXIT.interrupted;

  const text = page(rows, { seeds: tried.seeds, operations });
  if (options.out !== null) {
    writeFileSync(resolve(io.cwd, options.out), text);
  } else {
    io.stdout.write(options.json ? `${JSON.stringify(rows)}\n` : text);
  }

  const missed = rows.filter(({ found }) => (found['harsh'] ?? 0) + (found['mild'] ?? 0) === 0);
  for (const { system, variant } of missed) io.stderr.write(`No seed finds ${variant} of ${system}.\n`);
  return missed.length === 0 ? EXIT.held : EXIT.broken;
}
