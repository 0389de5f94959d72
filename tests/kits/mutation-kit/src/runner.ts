/** Runs a package's tests with each of the mutants that come in on standard input; the outcome goes to descriptor 3. */
import { mkdtempSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Plugin } from 'vitest/config';
import { createVitest, type TestCase } from 'vitest/node';
import type { Mutant } from './mutation-tests.ts';
import type { Exhibited } from './run-mutants.ts';

async function main(folder: string): Promise<void> {
  let input = '';
  for await (const chunk of process.stdin) input += String(chunk);
  const mutants = JSON.parse(input) as Mutant[];
  const loaded = new Set<string>();

  // The mutants share the compiled form of every file that they leave unchanged.
  const moduleCache = { fsModuleCache: true, fsModuleCachePath: mkdtempSync(join(tmpdir(), 'dsys-mutants-')) };
  process.once('exit', () => rmSync(moduleCache.fsModuleCachePath, { recursive: true, force: true }));

  const vitest = await createVitest({
    root: folder,
    config: false,
    watch: false,
    reporters: [{}],
    maxWorkers: 2,
    bail: 0,
    ...moduleCache,
    projects: mutants.map((mutant) => ({
      root: folder,
      plugins: [mutating(folder, mutant, () => loaded.add(mutant.id))],
      resolve: { conditions: ['@dsys/source'] },
      ssr: { resolve: { conditions: ['@dsys/source'] } },
      test: {
        name: mutant.id,
        root: folder,
        include: [...mutant.killedBy],
        testTimeout: 10_000,
        strictTags: false,
        ...moduleCache,
      },
    })),
  });

  await vitest.start();
  const modules = vitest.state.getTestModules();
  const outcome = mutants.map(({ id }): Exhibited => {
    const own = modules.filter(({ project }) => project.name === id);
    const tests = own.flatMap((module) => [...module.children.allTests()]);
    const failed = tests.filter((test) => test.result().state === 'failed');
    return {
      id,
      isLoaded: loaded.has(id),
      ran: tests.filter((test) => ['passed', 'failed'].includes(test.result().state)).length,
      failed: failed.filter((test) => !isLate(test)).map(({ fullName }) => fullName),
      late: failed.filter(isLate).map(({ fullName }) => fullName),
      errors: own.flatMap((module) => module.errors().map(({ message }) => message)),
    };
  });

  writeSync(3, JSON.stringify(outcome));
  await vitest.close();
}

/** Returns the plugin that applies a mutant to its file. */
function mutating(folder: string, { file, find, replace }: Mutant, onLoaded: () => void): Plugin {
  const isTarget = (moduleId: string): boolean => moduleId.split('?')[0] === join(folder, file);
  return {
    name: 'mutant',
    enforce: 'pre',
    configureVitest({ project, defineCacheKeyGenerator }) {
      // Every project calls this. `false` disables the caching of a file (`CacheKeyIdGenerator` in `vitest/node`).
      defineCacheKeyGenerator(({ id, environment }) =>
        isTarget(id) && environment === project.vite.environments[environment.name] ? false : undefined,
      );
    },
    transform(code, moduleId) {
      if (!isTarget(moduleId)) return undefined;
      onLoaded();
      return { code: code.replace(find, () => replace), map: null };
    },
  };
}

const isLate = (test: TestCase): boolean =>
  test.result().errors?.every(({ message }) => message.startsWith('Test timed out in')) ?? false;

main(process.argv[2]!).then(
  () => process.exit(0),
  (error: unknown) => {
    console.error(error);
    process.exit(1);
  },
);
