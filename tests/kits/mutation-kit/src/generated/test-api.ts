/**
 * Replaces the `vitest` module in the bundle, so that any single test can run many times in one thread. Assertions and
 * mocks are vitest's own. Only the parts that need vitest's runner are implemented here.
 */
import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { expect as vitestExpect } from 'vitest';

export { vi } from 'vitest';

// Custom matchers and `vi` read the state of vitest's worker, and `vi.stubEnv` writes to its `metaEnv`.
Object.assign(globalThis, { __vitest_worker__: { config: {}, environment: { name: 'node' }, metaEnv: process.env } });

type Body = (...values: unknown[]) => unknown;
type Register = (title: string, ...rest: unknown[]) => void;

interface Suite {
  readonly title: string;
  readonly before: Body[];
  readonly after: Body[];
}

export interface Test {
  readonly title: string;
  readonly file: string;
  readonly suites: readonly Suite[];
  readonly body: Body;
}

let file = '';
let suites: Suite[] = [];
let collected: Test[] = [];
let cleanups: Body[] = [];

/** Loads a test file and returns its tests. */
export async function collect(path: string, load: () => Promise<unknown>): Promise<Test[]> {
  file = path;
  suites = [{ title: '', before: [], after: [] }];
  collected = [];
  await load();
  return collected;
}

/** The argument of tests and hooks. A skipped test fails even without a mutant, so it is reported and ignored. */
const CONTEXT = {
  skip(condition: unknown = true, reason: unknown = condition): void {
    if (condition) throw new Error(`skipped: ${reason}`);
  },
};

/** Runs a test with all its hooks. Rejects with the first error. */
export async function runTest(test: Test): Promise<void> {
  file = test.file;
  cleanups = [];
  const errors: unknown[] = [];
  try {
    for (const hook of test.suites.flatMap(({ before }) => before)) {
      const cleanup = await hook(CONTEXT);
      if (typeof cleanup === 'function') cleanups.push(cleanup as Body);
    }
    await test.body(CONTEXT);
  } catch (error) {
    errors.push(error);
  }

  for (const hook of [...cleanups, ...test.suites.flatMap(({ after }) => after)].reverse()) {
    try {
      await hook();
    } catch (error) {
      errors.push(error);
    }
  }

  if (errors.length > 0) throw errors[0];
}

function titleOf(template: string, values: readonly unknown[]): string {
  const show = (value: unknown): string => (typeof value === 'object' ? '…' : String(value).slice(0, 100));
  let next = 0;
  return template
    .replace(/%[sdifjo]/g, () => show(values[next++]))
    .replace(/\$(\w+)/g, (_, name: string) => show((values[0] as Record<string, unknown> | undefined)?.[name]));
}

/** Whether a test's options have the tag `extended`. Only short tests count, because `npm test` must kill the mutant. */
function isExtended(options: unknown): boolean {
  return [(options as { tags?: string | string[] }).tags].flat().includes('extended');
}

function withModifiers(add: (title: string, body: Body) => void) {
  const bodyIn = (rest: unknown[]): Body => rest.find((each) => typeof each === 'function') as Body;

  const register: Register = (title, ...rest) => {
    if (!isExtended(rest[0])) add(title, bodyIn(rest));
  };

  const each =
    (rows: readonly unknown[]): Register =>
    (title, ...rest) => {
      if (isExtended(rest[0])) return;
      for (const row of rows) {
        const values: unknown[] = rows.every(Array.isArray) ? (row as unknown[]) : [row];
        add(titleOf(title, values), () => bodyIn(rest)(...values));
      }
    };

  return Object.assign(register, { each, skipIf: (skip: unknown): Register => (skip ? () => {} : register) });
}

export const test = withModifiers((title, body) => {
  const path = [...suites.slice(1).map((suite) => suite.title), title];
  collected.push({ title: path.join(' > '), file, suites, body });
});

export const describe = withModifiers((title, body) => {
  const outer = suites;
  suites = [...outer, { title, before: [], after: [] }];
  body();
  suites = outer;
});

export const beforeEach = (hook: Body): void => void suites.at(-1)!.before.push(hook);
export const afterEach = (hook: Body): void => void suites.at(-1)!.after.push(hook);
export const onTestFinished = (hook: Body): void => void cleanups.push(hook);
/** These hooks print diagnostics, which would be noise for the failures that mutants cause. */
export const onTestFailed = (): void => undefined;
// Each test runs alone, so the hooks of its suite run around it.
export { afterEach as afterAll, beforeEach as beforeAll };

/** Retries an assertion without a time limit, because a timeout on a busy machine would count as a detection. */
function poll(read: () => unknown): unknown {
  const retry = async (matcher: string, expected: unknown[]): Promise<unknown> => {
    for (;;) {
      try {
        return (vitestExpect(await read()) as unknown as Record<string, Body>)[matcher]!(...expected);
      } catch {
        await new Promise((done) => setTimeout(done, 10));
      }
    }
  };

  return new Proxy(
    {},
    {
      get:
        (_, matcher: string) =>
        (...expected: unknown[]) =>
          retry(matcher, expected),
    },
  );
}

vitestExpect.extend({
  toMatchFileSnapshot: (actual: string, path: string) => ({
    pass: actual.trim() === readFileSync(resolve(dirname(file), path), 'utf8').trim(),
    message: () => `the text differs from ${path}`,
  }),
});

export const expect = Object.assign(vitestExpect, { poll, soft: vitestExpect });
