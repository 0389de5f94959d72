import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { configDefaults, defineConfig, type ViteUserConfig } from 'vitest/config';

/**
 * How every workspace tests: sources through the `@dsys/source` condition (no build needed), results as JSON
 * for the totals that `npm test` prints. Which files, and where the results go, follows from the script that runs:
 *
 *     test         test/**\/*.test.ts     .results/test.json
 *     test:built   test/**\/*.built.ts    .results/test-built.json    what needs `dist`: packed, browsers, commands
 *     test:long    test/**\/*.long.ts     .results/long.json          also `soak`; both set DSYS_SCALE
 *
 * DSYS_PART chooses some of the long ones, and `npm run test:long` sets it by its flags:
 *
 *     more         *.more.long.ts       seconds each: what `npm test` has no time for, and CI runs
 *     mutants      mutants*.long.ts     mutation tests
 *     others       neither of them
 */
export function tests(more: ViteUserConfig['test'] = {}): ViteUserConfig {
  const long = process.env['DSYS_SCALE'] !== undefined;
  const built = process.env['npm_lifecycle_event'] === 'test:built';
  const [kind, results] = long ? ['long', 'long'] : built ? ['built', 'test-built'] : ['test', 'test'];
  const part = long ? process.env['DSYS_PART'] : undefined;
  const parts = { mutants: 'test/mutants*.long.ts', more: 'test/**/*.more.long.ts' };
  return defineConfig({
    // All workspaces share one root, because it is part of the `fsModuleCache` key. Watch mode uses the workspace
    // instead, to watch fewer files.
    root: process.argv.includes('run') ? import.meta.dirname : process.cwd(),
    resolve: { conditions: ['@dsys/source'] },
    ssr: { resolve: { conditions: ['@dsys/source'] } },
    test: {
      dir: process.cwd(),
      include: [part === 'mutants' || part === 'more' ? parts[part] : `test/**/*.${kind}.ts`],
      exclude: [...configDefaults.exclude, ...(part === 'others' ? Object.values(parts) : [])],
      passWithNoTests: long,
      reporters: ['default', 'json'],
      outputFile: { json: join(process.cwd(), `.results/${results}.json`) },
      // These limits only stop hung tests. No test comes near them, even on a busy machine.
      testTimeout: 600_000,
      hookTimeout: 600_000,
      // Files share a worker's modules: to load and compile them for each file took a third of the time.
      isolate: false,
      // Packages load the sources of each other: each is compiled once, and kept below `node_modules` of the root.
      experimental: { fsModuleCache: true, fsModuleCachePath: keptModules() },
      ...more,
    },
  });
}

/**
 * Returns a cache folder per compiler configuration. With a shared folder, vitest would clear it on a lockfile change,
 * even during another run.
 */
function keptModules(): string {
  const hash = createHash('sha1');
  for (const name of ['pnpm-lock.yaml', 'tsconfig.base.json']) {
    const path = join(import.meta.dirname, name);
    if (existsSync(path)) hash.update(readFileSync(path));
  }
  return join(import.meta.dirname, 'node_modules', '.compiled', hash.digest('hex').slice(0, 12));
}
