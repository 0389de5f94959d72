/** Results of earlier runs. Mutants are identified by their `key`, so editing a function discards its results. */
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';

/** Measurements of one test without any mutant. */
export interface Baseline {
  readonly cpuMs: number;
  readonly idleMs: number;
  readonly hits: number;
  /** One character per entry of `Cache.measured`: `1` if that mutant would change a value in this test. */
  readonly infected: string;
}

export interface Cache {
  /** The mutants that the baselines cover. */
  measured: string[];
  /** By test key, which changes with the test's file. */
  baselines: Record<string, Baseline>;
  /** For each detected mutant, the name of the test that failed. */
  readonly killedBy: Record<string, string>;
  /** For each undetected mutant, the keys of the tests that passed. */
  readonly passed: Record<string, string[]>;
}

export const emptyCache = (): Cache => ({ measured: [], baselines: {}, killedBy: {}, passed: {} });

export const readCache = (path: string): Cache =>
  existsSync(path) ? (JSON.parse(readFileSync(path, 'utf8')) as Cache) : emptyCache();

export function writeCache(path: string, cache: Cache): void {
  writeFileSync(`${path}.${process.pid}`, JSON.stringify(cache));
  renameSync(`${path}.${process.pid}`, path);
}
