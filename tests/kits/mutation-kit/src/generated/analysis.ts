/**
 * Decides for each mutant whether a test detects it. Every test runs once without mutants, which shows where each mutant
 * would change a value. A mutant then runs only with those tests, cheapest and likeliest first, until one fails.
 */
import { readFileSync } from 'node:fs';
import { relative } from 'node:path';
import type { Baseline, Cache } from './cache.ts';
import { type GeneratedMutant, hashOf } from './instrument.ts';
import { NO_MUTANT } from './switch.ts';
import { GENEROUS, type TestThread } from './test-thread.ts';

/**
 * - `killed`: a test fails.
 * - `uncovered`: the mutant changes no value in any test.
 * - `survived`: it changes a value, but all tests pass.
 * - `capped`: no test failed, but some did not run or finish within the mutant's budget.
 */
export type Outcome = 'killed' | 'uncovered' | 'survived' | 'capped';

interface TestCase {
  readonly file: string;
  readonly position: number;
  readonly name: string;
  readonly key: string;
}

const costOf = ({ cpuMs, idleMs }: Baseline): number => 1 + cpuMs + 3 * idleMs;

export class Analysis {
  /** Tests that fail without any mutant, with the reason. They never count as a detection. */
  readonly broken = new Map<string, string>();
  readonly #thread: TestThread;
  readonly #cache: Cache;
  readonly #mutants: readonly GeneratedMutant[];
  readonly #tests: TestCase[] = [];
  readonly #names = new Set<string>();

  constructor(thread: TestThread, cache: Cache, mutants: readonly GeneratedMutant[]) {
    this.#thread = thread;
    this.#cache = cache;
    this.#mutants = mutants;
  }

  async collect(folder: string, files: readonly string[]): Promise<void> {
    for (const file of files) {
      const version = hashOf(readFileSync(file, 'utf8'));
      for (const [position, title] of (await this.#thread.load(file)).entries()) {
        const name = `${relative(folder, file)} > ${title}`;
        this.#tests.push({ file, position, name, key: hashOf(`${version} ${position}`) });
        this.#names.add(name);
      }
    }
  }

  /** Returns the test that detected a mutant, if that test still exists. */
  killerOf({ key }: GeneratedMutant): string | null {
    const name = this.#cache.killedBy[key];
    return name !== undefined && this.#names.has(name) ? name : null;
  }

  /** Runs the tests that have no baseline for the given mutants. */
  async measure(selected: readonly GeneratedMutant[]): Promise<void> {
    const cache = this.#cache;
    const pending = selected.filter((mutant) => this.killerOf(mutant) === null);
    if (pending.length === 0) return;

    if (pending.some(({ key }) => !cache.measured.includes(key))) {
      cache.measured = this.#mutants.map(({ key }) => key);
      cache.baselines = {};
    }

    const indexes = new Map(this.#mutants.map(({ key, index }) => [key, index]));
    for (const test of this.#tests.filter(({ key }) => cache.baselines[key] === undefined)) {
      const result = await this.#thread.run({ ...test, mutant: NO_MUTANT, maxHits: Infinity }, GENEROUS);
      if (typeof result === 'string' || result.failure !== null) {
        this.broken.set(test.name, typeof result === 'string' ? result : result.failure!);
        continue;
      }
      const infected = cache.measured.map((key) => result.infected[indexes.get(key) ?? NO_MUTANT] ?? 0).join('');
      cache.baselines[test.key] = { cpuMs: result.cpuMs, idleMs: result.idleMs, hits: result.hits, infected };
    }
  }

  /** Runs a mutant with the tests that it has not passed yet, for about `budgetMs` of processor time in all runs. */
  async judge(mutant: GeneratedMutant, budgetMs: number): Promise<Outcome> {
    if (this.killerOf(mutant) !== null) return 'killed';

    const { baselines, killedBy, passed } = this.#cache;
    const candidates = this.#candidates(mutant);
    const done = new Set(passed[mutant.key]);
    let outcome: Outcome = candidates.length === 0 ? 'uncovered' : 'survived';
    let spentMs = 0;

    for (const test of candidates) {
      spentMs += costOf(baselines[test.key]!);
      if (done.has(test.key)) continue;

      const verdict = spentMs > budgetMs ? 'unknown' : await this.#try(test, mutant);
      if (verdict === 'failed') {
        killedBy[mutant.key] = test.name;
        delete passed[mutant.key];
        return 'killed';
      }

      if (verdict === 'passed') {
        done.add(test.key);
      } else {
        outcome = 'capped';
      }
      if (verdict === 'stalled') break;
    }

    passed[mutant.key] = [...done];
    return outcome;
  }

  /** Orders tests by cost. A test that detected other mutants in the same function or file moves forward. */
  #candidates(mutant: GeneratedMutant): TestCase[] {
    const { baselines, killedBy, measured } = this.#cache;
    const weights = new Map<string | undefined, number>();
    for (const { key, file, functionName } of this.#mutants) {
      const weight = file !== mutant.file ? 0 : functionName === mutant.functionName ? 4 : 0.5;
      weights.set(killedBy[key], (weights.get(killedBy[key]) ?? 1) + weight);
    }
    const rank = ({ key, name }: TestCase): number => costOf(baselines[key]!) / (weights.get(name) ?? 1);
    const column = measured.indexOf(mutant.key);
    return this.#tests.filter(({ key }) => baselines[key]?.infected[column] === '1').sort((a, b) => rank(a) - rank(b));
  }

  /** A failure counts only if the test then passes without the mutant: in the same thread, or twice in a new one. */
  async #try(test: TestCase, mutant: GeneratedMutant, isRetry = false): Promise<'passed' | 'failed' | 'stalled'> {
    const { cpuMs, idleMs, hits } = this.#cache.baselines[test.key]!;
    const limits = { cpuMs: 3000 + 10 * cpuMs, idleMs: 1000 + 3 * idleMs };
    const request = { ...test, mutant: mutant.index, maxHits: 3_000_000 + 30 * hits };
    const result = await this.#thread.run(request, limits);
    if (result === 'stalled') return result;
    if (typeof result !== 'string' && result.failure === null) return 'passed';

    const control = await this.#thread.run({ ...request, mutant: NO_MUTANT }, GENEROUS);
    if (typeof control !== 'string' && control.failure === null) {
      // A test that waits for real timers can fail by chance, so it must fail twice.
      return idleMs > 0 && !isRetry ? this.#try(test, mutant, true) : 'failed';
    }

    await this.#thread.stop();
    if (!isRetry) return this.#try(test, mutant, true);

    // The mutant may have corrupted a module's cache, which outlasts it in its thread. A new thread shows that.
    if ((await this.#passes(request)) && (await this.#passes(request))) return 'failed';

    this.#cache.baselines[test.key] = { cpuMs, idleMs, hits, infected: '' };
    this.broken.set(test.name, `when repeated: ${typeof control === 'string' ? control : control.failure}`);
    return 'passed';
  }

  async #passes(request: Parameters<TestThread['run']>[0]): Promise<boolean> {
    const result = await this.#thread.run({ ...request, mutant: NO_MUTANT }, GENEROUS);
    return typeof result !== 'string' && result.failure === null;
  }
}
