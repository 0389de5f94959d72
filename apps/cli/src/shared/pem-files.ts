/** The certificate and key files of the flags `--cert`, `--key` and `--ca`. */
import { usageError } from './exit.ts';
import { readText } from './text-file.ts';

type PemName = 'cert' | 'key' | 'ca';

/** Reads the files that are given, or returns undefined if there are none. `prefix` starts their flags. */
export function readPemFiles(
  paths: Readonly<Partial<Record<PemName, string | undefined>>>,
  required: readonly PemName[],
  prefix = '--',
): Partial<Record<PemName, Buffer>> | undefined {
  const given = (['cert', 'key', 'ca'] as const).filter((name) => paths[name] !== undefined);
  if (given.length === 0) return undefined;
  const pair = given.includes('cert') || given.includes('key') ? (['cert', 'key'] as const) : [];
  const missing = [...pair, ...required].find((name) => !given.includes(name));
  if (missing !== undefined) throw usageError(`${prefix}${given[0]} requires ${prefix}${missing}`);
  return Object.fromEntries(given.map((name) => [name, Buffer.from(readText(paths[name]!))]));
}
